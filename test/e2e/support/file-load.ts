import { eventually } from "./eventually.ts";
import { fuseClient } from "./fuse-client.ts";

/** What a client of CephFS saw. */
export interface FileLoad {
  readonly written: number;
  /** The first errors of writes. */
  readonly errors: readonly string[];
  /** The files that are not as they were written. */
  readonly bad: readonly string[];
  /** The most seconds between two writes. */
  readonly longestPause: number;
}

/** Logs the number and the time of each file, once it is synced. */
const write = `
for ((number = 0; ; number++)); do
  echo $number | dd of=/mnt/load/$number conv=fsync status=none && echo $number $EPOCHSECONDS
  [ ! -e /tmp/load/stop ] || break
  sleep 1
done
touch /tmp/load/ended`;

/** Mounts a file system in the Pod of `fuseClient`, and writes a file to it each second. */
export async function startFileLoad(filesystem: string): Promise<void> {
  await fuseClient.mount(filesystem, "/mnt");
  await fuseClient.run(`rm -rf /mnt/load /tmp/load; mkdir /mnt/load /tmp/load; cd /tmp/load
    echo ${filesystem} >filesystem
    nohup bash -c '${write}' >written 2>errors </dev/null &`);
  await eventually("the client writes", () => fuseClient.run("grep -q '^5 ' /tmp/load/written"));
}

const linesOf = (text: string) => text.split("\n").filter((line) => line !== "");

/** Ends it, and reads all files within `seconds`, through a new mount, which has no cache. */
export async function endFileLoad(seconds = 120): Promise<FileLoad> {
  await eventually("the client has ended", () =>
    fuseClient.run("cd /tmp/load; touch stop; test -e ended"),
  );
  await fuseClient.unmount("/mnt");
  await fuseClient.mount((await fuseClient.run("cat /tmp/load/filesystem")).trim(), "/mnt");
  const errors = await fuseClient.run("head -3 /tmp/load/errors");
  const compare = `cd /tmp/load
    while read -r number _; do
      [ "$(</mnt/load/$number)" = $number ] || echo "file $number differs"
    done <written`;
  const bad = await fuseClient.run(compare, seconds);
  await fuseClient.unmount("/mnt");
  const log = await fuseClient.run("cut -d' ' -f2 /tmp/load/written");
  const times = log.trim().split("\n").map(Number);
  return {
    written: times.length,
    errors: linesOf(errors),
    bad: linesOf(bad),
    longestPause: Math.max(...times.map((time, index) => time - (times[index - 1] ?? time))),
  };
}
