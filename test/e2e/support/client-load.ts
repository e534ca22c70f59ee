import { toolbox } from "./ceph-cluster.ts";
import script from "./client-load.py";
import { eventually } from "./eventually.ts";

/**
 * What a client saw: how many objects it wrote, what was not as it was written, and how many
 * seconds it waited at most, and since when.
 */
export interface ClientLoad {
  readonly written: number;
  readonly bad: readonly string[];
  readonly longestWrite: readonly [seconds: number, at: string];
  readonly longestRead: readonly [seconds: number, at: string];
}

const folder = "/tmp/client-load";

/**
 * Starts a client in the toolbox that writes to a pool and reads back what it wrote, all the time;
 * as the admin unless `user` is set.
 */
export async function startClientLoad(
  pool: string,
  user?: { readonly name: string; readonly key: string },
  pauseSeconds = 0.1,
): Promise<void> {
  await toolbox(["/bin/bash", "-c", `rm -rf ${folder}; mkdir ${folder}; cat >${folder}/load.py`], {
    input: script,
  });
  const env = user === undefined ? [] : [`CLIENT_NAME=${user.name}`, `CEPH_ARGS=--key=${user.key}`];
  await toolbox([
    "env",
    ...env,
    "/bin/bash",
    "-c",
    `cd ${folder}; nohup python3 load.py ${pool} ${folder} ${pauseSeconds} >log 2>&1 </dev/null & disown`,
  ]);
  await eventually("the client works", () => toolbox(["test", "-e", `${folder}/started`]));
}

/** Ends it, gives it `seconds` to look at everything it wrote once more, and gives what it saw. */
export async function endClientLoad(seconds = 120): Promise<ClientLoad> {
  await toolbox(["touch", `${folder}/stop`]);
  const read = `cat ${folder}/result.json || { tail ${folder}/log >&2; exit 1; }`;
  return eventually(
    "the client has looked at all it wrote",
    async () => JSON.parse(await toolbox(["/bin/bash", "-c", read])) as ClientLoad,
    { seconds },
  );
}
