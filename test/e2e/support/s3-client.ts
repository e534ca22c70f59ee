import { toolbox } from "./ceph-cluster.ts";
import { namespace } from "./operator.ts";

/** The DNS name of a store's Service. */
export const hostOf = (store: string) => `rook-ceph-rgw-${store}.${namespace}.svc`;

/** Runs radosgw-admin for a store in the toolbox; `words` is a line of the shell. */
export function radosgwAdmin(store: string, words: string): Promise<string> {
  return toolbox(["bash", "-ec", `radosgw-admin --rgw-realm=${store} --rgw-zonegroup=${store} --rgw-zone=${store} ${words}`]);
}

/** Gives a store the user whose keys `withS3` uses. */
export async function createS3User(store: string): Promise<void> {
  await radosgwAdmin(store, "user create --uid=tester --display-name=tester --access-key=tester --secret-key=tester-secret");
}

/** Runs a script in the toolbox, in which the command `s3` is s3cmd for the store's Service. */
export function withS3(store: string, script: string, port = 80): Promise<string> {
  const host = `${hostOf(store)}:${port}`;
  const options = `--config=/dev/null --no-ssl --host=${host} --host-bucket=${host} --region=${store} --access_key=tester --secret_key=tester-secret`;
  return toolbox(["bash", "-ec", `cd /tmp; s3() { s3cmd ${options} "$@"; }\n${script}`], { seconds: 90 });
}
