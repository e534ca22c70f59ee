import { typeOf } from "../../../operator/csi/observe/volumes.ts";
import { type Advice, advise, command } from "../../../operator/daemons/trouble/advice.ts";
import { pluginOn, podsOf, type Role, workloadOf } from "../../cluster/drivers.ts";
import { type Finding, type Wording, wordsOf } from "../../findings/finding.ts";
import { restartPlugin } from "../../rules/drivers.ts";
import type { Observed } from "../observe.ts";
import type { Problem } from "../problem.ts";
import type { Topic } from "../topics.ts";
import { secretFor } from "./logins.ts";
import type { Wait } from "./waits.ts";

/** The links on the way from a claim to Ceph, in their order. */
export type LinkName =
  | "Claim"
  | "Class"
  | "Pool"
  | "Driver"
  | "Volume"
  | "Pod"
  | "Attach"
  | "Plugin"
  | "Mount"
  | "Client"
  | "Space";

/** Why a claim, a Pod or a volume waits. */
export interface Cause
  extends Pick<Problem, "code" | "help" | "follows" | "lastResort" | "detail"> {
  /**
   * The clause after "because"; undefined if only the error is known. Its subject is the node of
   * the Pod that waits.
   */
  readonly because: Wording | undefined;
  /** The link that is broken; by default the one at which the wait is. */
  readonly link?: LinkName;
  /** Set if the wait may be intended, or no matter of Ceph. */
  readonly isDoubtful?: boolean;
  /** Set if `because` is only a hint unless the error has the words of its row. */
  readonly isGuess?: boolean;
  /** Whether it ends by itself. */
  readonly isPassing?: boolean;
}

/** The cause that an error names. One that passes says what it is once the error has lasted. */
export type ErrorCause = Omit<Cause, "isPassing"> & {
  readonly ifLasting?: Pick<Cause, "because" | "help">;
};

/** The finding of a rule about the node of a Pod, as the cause for which that Pod waits. */
export function causeFrom({ code, summary, detail, help }: Finding): Cause {
  return { code, because: summary, help, ...(detail !== undefined && { detail }) };
}

/** The clause of a cause, for a Pod on this node. */
export const becauseOn = ({ because }: Pick<Cause, "because">, node?: string): string | undefined =>
  because && wordsOf(because, node);

/** The node of the Pod that waits. */
export const nodeNameOf = ({ pod }: Wait): string | undefined => pod?.spec?.nodeName;

/** The parameters of a wait's volume, or else those of its StorageClass. */
export const parametersOf = ({
  volume,
  storageClass,
}: Pick<Wait, "volume" | "storageClass">): Readonly<Record<string, string>> =>
  volume?.spec?.csi?.volumeAttributes ?? storageClass?.parameters ?? {};

/** The topic that the troubles of a driver's Pods explain. */
export const topicOf = (driver: string, role: Role, node = ""): Topic =>
  `${role} ${driver} ${role === "plugin" ? node : ""}`;

/**
 * The step that shows the log of a driver: on a node, or else in its provisioners. It has no
 * command if there is no such Pod.
 */
export function readLog(seen: Observed, driver: string, node: string | undefined): Advice {
  const { csi, operatorNamespace: namespace } = seen;
  const container = `csi-${typeOf(driver)}plugin`;
  if (node !== undefined) {
    const pod = pluginOn(seen, driver, node)?.metadata.name;
    return advise(
      `read the log of the driver on node ${node}`,
      command`kubectl -n ${namespace} logs ${pod} -c ${container} --tail=50`,
    );
  }
  const app =
    podsOf(csi, driver, "provisioner").length === 0
      ? undefined
      : workloadOf(csi, driver, "provisioner");
  return advise(
    "read the log of the driver's provisioner",
    command`kubectl -n ${namespace} logs -l app=${app} -c ${container} --tail=50`,
  );
}

/** The step that restarts the Pods in whose log `readLog` looks. `when` begins its words. */
export function restartDriver(seen: Observed, wait: Wait, when: string): Advice {
  const { csi, operatorNamespace: namespace } = seen;
  const node = nodeNameOf(wait);
  if (node !== undefined) return restartPlugin(pluginOn(seen, wait.driver, node), node, when);
  const app =
    podsOf(csi, wait.driver, "provisioner").length === 0
      ? undefined
      : workloadOf(csi, wait.driver, "provisioner");
  return advise(
    `${when}, restart the driver's provisioner, which disturbs no mount`,
    command`kubectl -n ${namespace} delete pod -l app=${app}`,
  );
}

/** The step that shows the events of the object that waits. */
export function describe({ pod, claim, object: { metadata } }: Wait): Advice {
  const shown = command`kubectl -n ${metadata.namespace} describe ${pod ? "pod" : "pvc"} ${metadata.name}`;
  return advise(
    "see its events",
    (pod ?? claim) ? shown : command`kubectl describe pv ${metadata.name}`,
  );
}

/** Words for the Secret with which the driver does what is awaited. */
export function secretIn(wait: Wait): string {
  const path = secretFor(wait);
  return path === undefined ? "its Secret" : `Secret ${path}`;
}

/** The name of the Secret that both operators create for a driver. */
export const usualSecret = (driver: string, user: "provisioner" | "node"): string =>
  `rook-csi-${typeOf(driver) === "rbd" ? "rbd" : "cephfs"}-${user}`;

/** The command that shows the volume of a wait, or else its StorageClass. */
export const showSource = ({ volume, storageClass }: Wait) =>
  volume
    ? command`kubectl get pv ${volume.metadata.name} -o yaml`
    : command`kubectl get storageclass ${storageClass?.metadata.name} -o yaml`;
