import { toolbox } from "./ceph-cluster.ts";
import { namespace } from "./operator.ts";

/** The DNS name of a store's Service. */
export const hostOf = (store: string) => `rook-ceph-rgw-${store}.${namespace}.svc`;

/** Runs radosgw-admin for a store in the toolbox; `words` is a line of the shell. */
export function radosgwAdmin(store: string, words: string): Promise<string> {
  return toolbox([
    "bash",
    "-ec",
    `radosgw-admin --rgw-realm=${store} --rgw-zonegroup=${store} --rgw-zone=${store} ${words}`,
  ]);
}

/** Gives a store the user whose keys `withS3` uses. */
export async function createS3User(store: string): Promise<void> {
  await radosgwAdmin(
    store,
    "user create --uid=tester --display-name=tester --access-key=tester --secret-key=tester-secret",
  );
}

/** Runs a script in the toolbox, in which the command `s3` is s3cmd for the store's Service. */
export function withS3(store: string, script: string, port = 80): Promise<string> {
  const host = `${hostOf(store)}:${port}`;
  const options = `--config=/dev/null --no-ssl --host=${host} --host-bucket=${host} --region=${store} --access_key=tester --secret_key=tester-secret`;
  return toolbox(["bash", "-ec", `cd /tmp; s3() { s3cmd ${options} "$@"; }\n${script}`], {
    seconds: 90,
  });
}

/**
 * Uploads /tmp/upload into the bucket `photos` as 1, 2 and so on, without a pause and without a
 * retry. Each upload lasts about a second, so one is under way when an RGW stops. The result ends
 * them, and returns a line for each, with its status and its seconds, and then curl's errors.
 */
export async function startUploads(store: string): Promise<() => Promise<string[]>> {
  const uploads = `
cd /tmp; head -c 200000 /dev/urandom >upload
for ((n = 1; ; n++)); do
  [ ! -e stop ] || break
  curl --silent --show-error --output /dev/null --write-out '%{http_code} %{time_total}\\n' --limit-rate 200k --upload-file upload \\
    --aws-sigv4 aws:amz:${store}:s3 --user tester:tester-secret --header x-amz-content-sha256:UNSIGNED-PAYLOAD http://${hostOf(store)}/photos/$n
done >answers 2>errors
touch stopped`;
  await toolbox([
    "bash",
    "-c",
    'rm -f /tmp/stop /tmp/stopped; bash -c "$0" >/dev/null 2>&1 </dev/null &',
    uploads,
  ]);
  const stop = "cd /tmp; touch stop; until [ -e stopped ]; do sleep 1; done; cat answers errors";
  return async () => (await toolbox(["bash", "-c", stop])).trim().split("\n");
}
