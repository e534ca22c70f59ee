// Which operator runs a cluster, and whether it works.

import type { Deployment } from "../../library/kube/index.ts";
import type { CephCluster } from "../../operator/api/ceph-cluster/ceph-cluster.ts";
import { isJackdaw } from "../../operator/daemons/operator-deployment.ts";
import {
  type Advice,
  advise,
  type Command,
  command,
} from "../../operator/daemons/trouble/advice.ts";
import {
  type Seen as Diagnosed,
  deploymentTrouble,
} from "../../operator/daemons/trouble/daemon-trouble.ts";
import { adviceOf, type Trouble } from "../../operator/daemons/trouble/trouble.ts";
import { type Fact, known } from "../cluster/fact.ts";
import { type OperatorObjects, operatorName } from "../cluster/operator.ts";
import { type Leader, leaderOf } from "../cluster/operator-lease.ts";
import { isStoppedByCommand } from "../cluster/stopped.ts";
import { aboutObject, type Finding } from "../findings/finding.ts";
import { isOfHelm, sourceOf } from "../findings/source.ts";
import type { Build } from "../settings/lease-holder.ts";

/**
 * An operator. `version` is the tag of its image; undefined if that has none, or if it runs outside
 * Kubernetes.
 */
export interface OperatorProgram {
  readonly name: "Jackdaw" | "Rook";
  readonly version: string | undefined;
  /** What the working operator says about itself; undefined if it does not, like Rook. */
  readonly build: Build | undefined;
}

/**
 * Whether the operator works. `unknown`: nothing shows that one has ever run, or the user may not
 * look. `isOnlyUnready`: no Pod is ready, and Kubernetes reports no error but that of a probe.
 */
export type OperatorState =
  | { readonly type: "running" | "unknown" }
  | { readonly type: "down"; readonly trouble: Trouble; readonly isOnlyUnready?: boolean };

/** The fields that configure a Pod that no spec of the operator's kinds describes. */
export const ownFields = { resources: "resources", placement: "placement" } as const;

interface Seen {
  readonly operator: OperatorObjects | undefined;
  readonly now: number;
}

function leaderSeen({ operator, now }: Seen): Fact<Leader> {
  if (operator === undefined) return { failure: "its Deployment cannot be read" };
  const { lease, pods } = operator;
  return "failure" in lease ? lease : { value: leaderOf(lease.value, pods, now) };
}

/** Undefined if no operator is installed, or the user may not look. Rook has no Lease. */
export function operatorProgram(seen: Seen): OperatorProgram | undefined {
  const { isHeldOutside, build } = known(leaderSeen(seen)) ?? {};
  if (isHeldOutside) return { name: "Jackdaw", version: undefined, build };
  const deployment = seen.operator?.deployment;
  if (deployment === undefined) return undefined;
  const [, version] =
    /^[^@]*:v?([\w.-]+)(?:@|$)/.exec(deployment.spec?.template.spec?.containers[0]?.image ?? "") ??
    [];
  return { name: isJackdaw(deployment) ? "Jackdaw" : "Rook", version, build };
}

/** Whether Rook's operator runs the cluster, which lacks some of Jackdaw's remedies. */
export const isRook = (seen: Seen): boolean => operatorProgram(seen)?.name === "Rook";

/** The command for the operator's log. */
export const operatorLog = ({ operatorNamespace }: { readonly operatorNamespace: string }) =>
  command`kubectl logs -n ${operatorNamespace} deployment/${operatorName}`;

/**
 * What an operator's Deployment and its Lease show together. `outside`: one works outside
 * Kubernetes, whatever the Deployment does. `removed`: only its Lease is left. `stopped`: it is
 * scaled to 0. `hanging`: its Pod is ready, but does not renew the Lease.
 */
export function operatorStanding(
  deployment: Deployment | undefined,
  leader: Fact<Leader>,
): "outside" | "running" | "unknown" | "removed" | "stopped" | "unready" | "hanging" {
  const { isHeldOutside, renewed, isFresh, hasPod } = known(leader) ?? {};
  if (isHeldOutside) return "outside";
  if (deployment === undefined) return renewed === undefined ? "unknown" : "removed";
  if (deployment.spec?.replicas === 0) return "stopped";
  if ((deployment.status?.readyReplicas ?? 0) === 0) return "unready";
  return hasPod && !isFresh ? "hanging" : "running";
}

/** The standing, with the reason that the operator's Pods show. */
export function operatorState(
  seen: Seen &
    Diagnosed & {
      readonly operatorNamespace: string;
      readonly cluster: CephCluster | undefined;
    },
): OperatorState {
  const { deployment, pods = [] } = seen.operator ?? {};
  const leader = leaderSeen(seen);
  const standing = operatorStanding(deployment, leader);
  if (standing === "unknown") return { type: "unknown" };
  if (standing === "running" || standing === "outside") return { type: "running" };
  const down = (trouble: Trouble) => ({ type: "down", trouble }) as const;
  const since = known(leader)?.renewed;
  if (deployment === undefined) {
    const install = adviseInstall(seen.operatorNamespace, seen.cluster ? [seen.cluster] : []);
    return down({ what: "is not installed", since, help: [install] });
  }
  const help = [advise("see", operatorLog(seen))];
  if (standing === "hanging") return down({ what: "does not renew its Lease", since, help });
  const found = deploymentTrouble(deployment, pods, { ...seen, fields: ownFields });
  const trouble = found ?? { what: "is not ready", since: undefined, help };
  return {
    ...down({ ...trouble, help: helpToStart(deployment, leader, adviceOf(trouble)) }),
    isOnlyUnready: found === undefined || found.code === "failsProbe",
  };
}

/** The `usual` remedy for an operator that does not run, unless its start may do harm. */
function helpToStart(
  deployment: Deployment,
  leader: Fact<Leader>,
  usual: readonly Advice[],
): readonly Advice[] {
  // the recovery that it waits for may be in another namespace
  if (isStoppedByCommand(deployment))
    return [
      advise(
        "do not start it yourself; this does, once no recovery is unfinished",
        command`jackdaw recover`,
      ),
    ];
  if ("value" in leader || !isJackdaw(deployment)) return usual;
  const doubt = `an operator may run outside Kubernetes instead, which is not checked: ${leader.failure}`;
  return [advise(doubt), ...usual];
}

/** The remedy for an operator that was removed. It comes from where its clusters come from. */
export function adviseInstall(namespace: string, clusters: readonly CephCluster[]): Advice {
  if (clusters.some(isOfHelm))
    return advise(
      "install its chart again, with its previous values in FILE; apply no manifests, because Helm would refuse their objects",
      command`helm -n ${namespace} install rook-ceph charts/rook-ceph --values FILE`,
    );
  if (clusters.some((cluster) => sourceOf(cluster) !== undefined))
    return advise("install it again from Git, as docs/install/gitops.md describes");
  return advise("install it, as docs/install/kubectl.md describes");
}

/**
 * When the health in the CephCluster's status was last known to be true. Undefined while Jackdaw's
 * operator runs: it keeps checking, but writes the time only together with a change.
 */
export function lastCheckOf(seen: Parameters<typeof operatorState>[0]): string | undefined {
  const isCurrent = operatorState(seen).type === "running" && !isRook(seen);
  return isCurrent ? undefined : seen.cluster?.status?.ceph?.lastChecked;
}

/** The standing as a finding, without a look at Pods; undefined if an operator works. */
export function operatorDown(deployment: Deployment, leader: Fact<Leader>): Finding | undefined {
  const subject = aboutObject(deployment);
  const { namespace = "", name } = subject;
  const down = (what: string, remedy: Command): Finding => ({
    code: "OperatorDown",
    severity: "fault",
    subject,
    summary: `it ${what} in namespace ${namespace}`,
    help: helpToStart(deployment, leader, [advise("", remedy)]),
  });
  const standing = operatorStanding(deployment, leader);
  if (standing === "stopped")
    return down(
      "is scaled to 0",
      command`kubectl -n ${namespace} scale deploy/${name} --replicas=1`,
    );
  if (standing === "unready")
    return down("has no ready Pod", command`kubectl -n ${namespace} describe pods -l app=${name}`);
  if (standing !== "hanging") return undefined;
  return down("does not renew its Lease", operatorLog({ operatorNamespace: namespace }));
}
