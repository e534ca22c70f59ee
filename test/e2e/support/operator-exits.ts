import { appendFile, glob, link, mkdir, readFile } from "node:fs/promises";
import { basename, dirname, join } from "node:path";

/**
 * An exit of the operator's container that neither a test nor the deletion of its Pod asked for.
 */
export interface OperatorExit {
  readonly node: string;
  readonly pod: string;
  readonly exitCode: number;
  readonly at: string;
  /** The end of its log; empty if the kubelet has removed it. */
  readonly lastWords: string;
}

/** What a node's container runtime has logged. */
interface RuntimeLogs {
  readonly containerd: string;
  /** The output of `ctr events`. */
  readonly events: string;
}

const container = "rook-ceph-operator";
/** Exit codes of a container that the kubelet stops: a clean exit, SIGKILL, SIGTERM. */
const codesOfStop = [0, 137, 143];
const read = (file: string) => readFile(file, "utf8").catch(() => "");

/** Records that a test kills a container. `state` is the folder of the test cluster. */
export const noteKill = (state: string, id: string): Promise<void> =>
  appendFile(join(state, "log/killed"), `${id}\n`);

/** Keeps the operator's present logs beyond the deletion of its Pods. */
export async function keepOperatorLogs(state: string): Promise<void> {
  await mkdir(join(state, "log/operator"), { recursive: true });
  for await (const file of glob(join(state, `node*/var-log/pods/*/${container}/*.log`))) {
    const [, pod] = basename(dirname(dirname(file))).split("_");
    // it is kept already, or has just been removed
    await link(file, join(state, `log/operator/${pod}.${basename(file)}`)).catch(() => {});
  }
}

/**
 * The unasked exits on all nodes. The runtimes know them; the API server misses those on a node
 * that is cut off, and forgets deleted Pods.
 */
export async function unaskedExits(state: string): Promise<OperatorExit[]> {
  const killed = await read(join(state, "log/killed"));
  const found: OperatorExit[] = [];
  for await (const file of glob(join(state, "log/node*-events.log"))) {
    await keepOperatorLogs(state);
    const node = basename(file, "-events.log");
    const logs = {
      events: await read(file),
      containerd: await read(join(state, `log/${node}-containerd.log`)),
    };
    for (const { attempt, ...exit } of exitsIn(logs, killed.split("\n")))
      found.push({
        node,
        ...exit,
        lastWords: (await read(join(state, `log/operator/${exit.pod}.${attempt}.log`))).slice(
          -1500,
        ),
      });
  }
  return found;
}

/**
 * The unasked exits in the logs of one node; `killed` are the containers that a test has killed.
 */
function exitsIn({ containerd, events }: RuntimeLogs, killed: readonly string[]) {
  const log = containerd.replaceAll('\\"', '"');
  // containerd follows Debian sid, and with other words in its log no exit would ever be found
  if (log.includes(" returns container id ") && !log.includes("&ContainerMetadata{Name:"))
    throw new Error("containerd logs new containers in an unknown form; adapt operator-exits.ts");
  const pods = new Map(
    [...log.matchAll(/Metadata\{Name:([^,]+),Uid.* returns sandbox id "(\w+)"/g)].map(
      ([, pod, id]) => [id, pod],
    ),
  );
  const creation = new RegExp(
    `sandbox "(\\w+)" for &ContainerMetadata\\{Name:${container},Attempt:(\\d+),\\} returns container id "(\\w+)"`,
    "g",
  );
  const created = [...log.matchAll(creation)].map(([, sandbox, attempt, id]) => ({
    pod: pods.get(sandbox) ?? "",
    attempt: Number(attempt),
    id,
  }));
  return [...events.matchAll(/ \/tasks\/exit (\{.*\})/g)].flatMap(([, json = ""]) => {
    // `id` is that of the process: a command that was run in the container has another
    const {
      id,
      exit_status: exitCode = 0,
      exited_at: { seconds },
    } = JSON.parse(json) as { id: string; exit_status?: number; exited_at: { seconds: number } };
    const at = new Date(seconds * 1000).toISOString();
    const own = created.find((each) => each.id === id);
    if (own === undefined || killed.includes(id)) return [];
    // the kubelet also stops a container that fails its liveness probe, and then starts it again
    const isRestarted = created.some(
      ({ pod, attempt }) => pod === own.pod && attempt > own.attempt,
    );
    const isAsked =
      log.includes(`StopContainer for "${id}"`) && codesOfStop.includes(exitCode) && !isRestarted;
    return isAsked ? [] : [{ pod: own.pod, attempt: own.attempt, exitCode, at }];
  });
}
