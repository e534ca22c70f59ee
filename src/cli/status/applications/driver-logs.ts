// What a driver has logged about a wait whose events say only that a call hangs, or say nothing.

import { typeOf } from "../../../csi/observe/volumes.ts";
import { type Advice, advise } from "../../../daemons/diagnosis/advice.ts";
import { remedyFor } from "../../../daemons/diagnosis/last-words.ts";
import { isReady } from "../../../daemons/pod/pods.ts";
import type { Look } from "../look.ts";
import { type CsiObjects, podsOf } from "../observe/csi.ts";
import { errorsOfContainer, mostRead } from "../observe/logs.ts";
import type { Failure, Wait } from "./waits.ts";

/**
 * Errors that only say that a call hangs: an earlier attempt still runs, a time limit has passed,
 * or the network gives no answer.
 */
export const hangs =
  /an operation with the given .* already exists|DeadlineExceeded|deadline exceeded|timed out|ret=-110,|no mds (server|\(Metadata Server\)) is up|(mount error |map failed: \()(101|110|113)/i;

/** Errors of a sidecar that keep it from serving any volume. */
export const ofSidecar =
  /is forbidden: |could not find the requested resource|dial tcp|error connecting to CSI driver/;
const sidecars: Readonly<Record<string, string>> = { mount: "csi-attacher", resize: "csi-resizer" };

/** The step for such an error; none for any other. */
export function helpWithSidecar({ message }: Pick<Failure, "message">): Advice[] {
  const known = ofSidecar.test(message) ? remedyFor(message) : undefined;
  return known === undefined ? [] : [advise(known)];
}

/**
 * The waits, of which the first have the telling error of their driver as a further failure. Each
 * log is read once.
 */
export async function withDriverErrors(
  look: Look,
  csi: CsiObjects,
  waits: readonly Wait[],
): Promise<Wait[]> {
  const logs = new Map<string, Promise<string[]>>();
  const errorsOf = async (pods: ReturnType<typeof podsOf>, container: string) => {
    const asking = pods.filter(isReady).map(async (pod) => {
      const key = `${pod.metadata.name}/${container}`;
      if (!logs.has(key) && logs.size < mostRead)
        logs.set(key, errorsOfContainer(look, pod, container));
      return (await logs.get(key)) ?? [];
    });
    return (await Promise.all(asking)).flat();
  };
  const explain = async (wait: Wait): Promise<Wait> => {
    const { stage, driver, pod, claim, volume, failures } = wait;
    if (
      stage === "release" ||
      stage === "use" ||
      !failures.every(({ message }) => hangs.test(message))
    )
      return wait;
    const provisioners = podsOf(csi, driver, "provisioner");
    const plugins =
      pod &&
      podsOf(csi, driver, "plugin").filter(({ spec }) => spec?.nodeName === pod.spec?.nodeName);
    const hasReachedDriver = failures.some(({ message }) => message.includes("rpc error"));
    const [own, around] = await Promise.all([
      errorsOf(plugins ?? provisioners, `csi-${typeOf(driver)}plugin`),
      hasReachedDriver || stage === "unmount"
        ? []
        : errorsOf(provisioners, sidecars[stage] ?? "csi-provisioner"),
    ]);
    const request = `Req-ID: ${volume?.spec?.csi?.volumeHandle ?? `pvc-${claim?.metadata.uid}`} `;
    const about = own.filter(
      (line) =>
        line.includes(request) && !/already exists|DeadlineExceeded|deadline exceeded/.test(line),
    );
    const message =
      about.at(-1)?.replace(/^.*?Req-ID: \S+ /, "") ??
      around.findLast((line) => ofSidecar.test(line));
    if (message === undefined) return wait;
    return {
      ...wait,
      failures: [
        { message: `the driver logs: ${message}`, at: failures[0]?.at ?? look.clock.now() },
        ...failures,
      ],
    };
  };
  return Promise.all(waits.map(explain));
}
