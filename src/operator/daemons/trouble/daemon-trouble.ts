import {
  type Deployment,
  type Node,
  namespaceOf,
  type Pod,
  type Stored,
} from "../../../library/kube/index.ts";
import { availabilitySince } from "../daemon-state.ts";
import { doNotReconcileLabel } from "../labels.ts";
import { named, selectedBy } from "../lookups.ts";
import { putToSleep, type Sleep } from "../pod/asleep.ts";
import { creationFailure, hasEnded, readySince } from "../pod/pods.ts";
import { type ScaledDown, scaledDown } from "../pod/scale.ts";
import { type Advice, advise, command } from "./advice.ts";
import { creationTrouble } from "./creation-trouble.ts";
import { podTroubleOf, type Surroundings } from "./pod-trouble.ts";
import type { SettingFields } from "./setting-fields.ts";
import type { Trouble } from "./trouble.ts";
import type { Warnings } from "./warnings.ts";

/** The objects from which daemons are diagnosed. */
export interface Seen {
  /** Milliseconds since 1970. */
  readonly now: number;
  readonly nodes: readonly Stored<Node>[];
  readonly pods: readonly Stored<Pod>[];
  readonly deployments: readonly Stored<Deployment>[];
  readonly warnings: Warnings;
}

/** What keeps the daemon of a Deployment from running; undefined if nothing is wrong (yet). */
export function daemonTrouble(
  seen: Seen,
  deploymentName: string,
  fields: SettingFields,
  instances?: number,
): Trouble | undefined {
  const [deployment] = named(seen.deployments, deploymentName);
  return deployment === undefined
    ? undefined
    : deploymentTrouble(deployment, selectedBy(seen.pods, deployment), {
        ...seen,
        fields,
        instances,
      });
}

/**
 * The same for a Deployment and its Pods. Without `nodes` no node is diagnosed; without `warnings`
 * only the status of Pods counts.
 */
export function deploymentTrouble(
  deployment: Stored<Deployment>,
  pods: readonly Stored<Pod>[],
  around: Omit<Surroundings, "warning"> & {
    readonly warnings?: Warnings;
    /** How many Pods the spec asks for; 1 if absent. */
    readonly instances?: number | undefined;
  },
): Trouble | undefined {
  const refused = creationFailure(deployment);
  if (refused !== undefined) return creationTrouble(refused.message, refused.since);
  const scaled = scaledDown(deployment);
  if (scaled !== undefined) return scaleTrouble(deployment, scaled, around.instances);
  const sleep = putToSleep(deployment);
  if (sleep !== undefined) return sleepTrouble(deployment, sleep);
  const recent = pods.filter((pod) => !hasRunAfter(deployment, pod));
  const here = recent.filter((pod) => pod.metadata.deletionTimestamp === undefined);
  const begun = here.filter((pod) => !hasEnded(pod));
  // a Pod that has ended, such as an evicted one, says nothing once it has a successor
  const staying = begun.length > 0 ? begun : here;
  // new Pods wait until the old ones are gone
  const [trouble] = (staying.length > 0 ? staying : recent).flatMap(
    (pod) =>
      podTroubleOf(pod, { ...around, warning: around.warnings?.get(pod.metadata.uid) }) ?? [],
  );
  return trouble;
}

/** Milliseconds within which a Deployment's conditions follow the end of its Pod. */
const followsWithinMs = 30_000;

/** Whether a Pod has ended, and the Deployment has been available since. Evicted Pods stay long. */
export function hasRunAfter(deployment: Deployment, pod: Pod): boolean {
  if (!hasEnded(pod)) return false;
  return (availabilitySince(deployment) ?? 0) - readySince(pod) > followsWithinMs;
}

function sleepTrouble(deployment: Stored<Deployment>, { manager, since }: Sleep): Trouble {
  const by = manager === undefined ? "" : ` by ${manager}`;
  return {
    what: `was put to sleep${by}, so the operator leaves it alone`,
    since,
    help: [
      advise(
        "when your work is done, restore its command",
        command`kubectl -n ${namespaceOf(deployment)} rollout undo deployment ${deployment.metadata.name}`,
      ),
    ],
  };
}

/**
 * Rook 1.21 stops and labels an OSD that it replaces, and destroys it. Such an OSD may no longer be
 * able to start.
 */
const isReplacementPaused = ({ metadata: { labels, annotations } }: Deployment): boolean =>
  labels?.[doNotReconcileLabel] !== undefined && annotations?.["osd.rook.io/replace"] !== undefined;

const helpToResumeReplacement = (deployment: Stored<Deployment>): Advice =>
  advise(
    "its replacement is requested, but a label that Rook or a user has set pauses it; to let the operator finish the replacement",
    command`kubectl -n ${namespaceOf(deployment)} label deployment ${deployment.metadata.name} ${doNotReconcileLabel}-`,
  );

function scaleTrouble(deployment: Stored<Deployment>, scaled: ScaledDown, instances = 1): Trouble {
  if (scaled.by === "operator" && deployment.metadata.labels?.["ceph_daemon_type"] === "mon")
    return {
      what: "is stopped so that its successor can start",
      since: undefined,
      help: "it is removed once that one is in quorum",
    };
  const { manager, since } =
    scaled.by === "operator" ? { manager: "the operator", since: undefined } : scaled;
  const by = manager === undefined ? "" : ` by ${manager}`;
  if (isReplacementPaused(deployment))
    return { what: `is scaled to 0${by}`, since, help: [helpToResumeReplacement(deployment)] };
  return {
    what: `is scaled to 0${by}`,
    since,
    help: [
      advise(
        "to start it",
        command`kubectl -n ${namespaceOf(deployment)} scale deployment ${deployment.metadata.name} --replicas=${String(instances)}`,
      ),
    ],
  };
}
