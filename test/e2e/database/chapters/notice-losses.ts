// Shows that the checks of the other chapters can fail.

import { expect } from "@jest/globals";
import { execInPod, kubectl } from "../../support/kubectl.ts";
import { radosgwAdmin } from "../../support/s3-client.ts";
import { checkDatabase, inPostgres } from "../applications.ts";
import { acknowledged, lostWrites, mountAgain, startClient, witnesses } from "../witnesses.ts";

/** Changes one byte of a row on the volume. Only the page's checksum shows that. */
const damageTable = `
psql -c "CREATE TABLE damaged AS SELECT repeat('x', 100)" -c "VACUUM FREEZE damaged" -c CHECKPOINT
file=$PGDATA/$(psql -Atc "SELECT pg_relation_filepath('damaged')")
printf y | dd of="$file" bs=1 seek=8150 conv=notrunc,fsync`;

/** Takes one acknowledged write from each witness, and damages a table. */
export async function noticeLosses(): Promise<void> {
  const writes = await acknowledged();
  const victims = witnesses.map((name) => writes.find(({ witness }) => witness === name));
  const [row, file, upload] = victims.map((write) => write?.number);
  const bucket = await kubectl(["get", "configmap/photos", "-o=jsonpath={.data.BUCKET_NAME}"]);

  await inPostgres(`psql -c "DELETE FROM records WHERE number = ${row}"`);
  await execInPod("default", "files-0", ["truncate", "--size=512", `/data/${file}`]);
  await radosgwAdmin("my-store", `object rm --bucket=${bucket} --object=${upload}`);
  await inPostgres(damageTable);
  await mountAgain();

  expect(await lostWrites()).toEqual(victims);
  await expect(checkDatabase()).rejects.toThrow("invalid page");
  await inPostgres('psql -c "DROP TABLE damaged"');
  await startClient();
}
