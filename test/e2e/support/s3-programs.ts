import { existsSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { run } from "./run.ts";

const prefix = join(tmpdir(), "jackdaw-s3-clients");

/** The folder with `aws`, `rclone` and `restic`, once `installS3Programs` has run. */
export const s3Programs = join(prefix, "bin");

/** Installs them from conda-forge, because Debian's are older than those that users have. */
export async function installS3Programs(): Promise<void> {
  if (existsSync(join(s3Programs, "restic"))) return;
  const channel = ["--override-channels", "--channel", "conda-forge"];
  const packages = ["awscli", "rclone", "restic"];
  await run(
    "micromamba",
    ["create", "--quiet", "--yes", "--prefix", prefix, ...channel, ...packages],
    { seconds: 600 },
  );
}
