import {
  Deployment,
  deleteStored,
  isOwnedBy,
  isSameJson,
  type Kind,
} from "../../../library/kube/index.ts";
import { presenceOf } from "../../daemons/daemon-state.ts";
import { daemonSelector } from "../../daemons/labels.ts";
import {
  type Mirror,
  type MirrorProgram,
  mirrorDeployment,
} from "../../daemons/pod/mirror-deployment.ts";
import { sayHold } from "../../daemons/rollout/explain.ts";
import { restartsOf, whyNotRestart } from "../../daemons/rollout/guards.ts";
import { olderOf } from "../older-of.ts";
import { blocked, done, recheck, type StepOutcome, waiting } from "../pass/outcome.ts";
import type { Act, ChildWorld } from "../pass/pass.ts";
import { withRejections } from "../pass/with-rejections.ts";
import type { ChildReason } from "../status/common-reasons.ts";
import type { Meanings } from "../status/meanings.ts";
import { type ChildDaemons, observeDaemons } from "./child-daemons.ts";
import { ensureDaemons } from "./ensure-daemons.ts";
import { removalReasons, removeDaemons } from "./remove-daemons.ts";

// What CephRBDMirror and CephFilesystemMirror share. The names of their daemons do not contain the
// object's, so a namespace has one of each.

/** Reasons of the conditions of both kinds, in addition to those of every kind. */
export const mirrorDaemonReasons = {
  MirrorExists: {
    meaning: "an older object of this kind already runs the mirror daemons of the CephCluster",
    helps: "delete one of the two objects. A single object serves all pools, or all file systems",
  },
  WaitingForDaemons: {
    meaning:
      "the Ceph version of the CephCluster's mons is not known yet, so the operator cannot create mirror daemons",
    helps: "run `kubectl describe cephcluster` to see what the cluster is waiting for",
  },
  StartingMirrors: {
    meaning:
      "mirror daemons are starting, or one of them has not come back. The message says which one, and why",
    helps: "fix the problem in the message",
  },
  UpdatingMirrors: {
    meaning:
      "the operator is updating the mirror daemons one at a time; the message says what the next restart is waiting for",
    helps: "if the message describes a problem, fix it",
  },
  ...removalReasons,
} as const satisfies Meanings;

export type MirrorDaemonReason = ChildReason<keyof typeof mirrorDaemonReasons>;

/** The daemons of a mirror kind. */
export type Mirrors<T extends Mirror> = ChildDaemons<T, MirrorDaemonReason> & MirrorProgram;

/** Completes the description of a mirror kind's daemons. */
export function mirrorDaemons<T extends Mirror>(
  parts: MirrorProgram & Pick<ChildDaemons<T>, "kind" | "ids">,
): Mirrors<T> {
  return {
    ...parts,
    plural: `${parts.program} daemons`,
    reasons: {
      noImage: "WaitingForDaemons",
      starting: "StartingMirrors",
      updating: "UpdatingMirrors",
    },
    labels: () => ({}),
    keyring: (id) => `${parts.nameOf(id)}-keyring`,
    deployment: (context, object, id, image) =>
      mirrorDeployment(parts, context, { object, id, image }),
  };
}

/** Done only for the oldest object of its kind in the namespace. */
export async function checkOldestMirror<T extends Mirror>(
  { object, namespace }: ChildWorld<T>,
  reader: Act["live"],
  kind: Kind<T>,
): Promise<StepOutcome<MirrorDaemonReason>> {
  const older = olderOf(object, await reader.list(kind, { namespace }), () => "")?.metadata.name;
  if (older === undefined) return done;
  return blocked(
    "MirrorExists",
    `${kind.kind} ${older} already runs the mirror daemons of this cluster; delete one of the two`,
    recheck.repair,
  );
}

/**
 * Like `ensureDaemons`. First it deletes Deployments from Rook: their selectors, which cannot
 * change, contain the labels of the spec. That is a restart, so the guards decide when.
 */
export async function ensureMirrors<T extends Mirror>(
  world: ChildWorld<T>,
  act: Act,
  daemons: ChildDaemons<T, MirrorDaemonReason>,
): Promise<StepOutcome<MirrorDaemonReason | "StepFailed">> {
  const { namespace, owner } = world;
  const seen = await observeDaemons(world, act, daemons);
  const idOf = ({ metadata }: Deployment) => metadata.labels?.["ceph_daemon_id"] ?? "";
  const outdated = seen.own.find((found) => {
    const id = idOf(found);
    const isSelected = isSameJson(
      found.spec?.selector.matchLabels,
      daemonSelector(daemons.type, namespace, id),
    );
    return !isSelected && isOwnedBy(found, owner.uid) && !seen.unmanaged.has(id);
  });
  if (outdated === undefined || seen.oldest === undefined)
    return ensureDaemons(world, act, daemons, { seen });
  const { name } = outdated.metadata;
  const { type, updateTurn, fields } = daemons.type;
  const id = idOf(outdated);
  const wanted = daemons.deployment(seen.context, world.object, id, seen.target ?? seen.oldest);
  const change = { daemon: `${type}.${id}`, wanted, found: outdated };
  const around = { ...world, ...seen };
  const { decisive } = await whyNotRestart(await restartsOf(around, act, [change], fields), {
    world: around,
    act,
    occasion: presenceOf(outdated, seen.pods).isUp ? "running" : "cure",
    earlier: () => act.restartsBefore(updateTurn),
  });
  if (decisive?.type === "held")
    return waiting("UpdatingMirrors", sayHold(decisive.held, String), recheck.slowWork);
  if (decisive?.type === "refused")
    return withRejections(done, "UpdatingMirrors", [
      { object: `Deployment ${name}`, trouble: decisive.trouble },
    ]);
  await deleteStored(act.kube, Deployment, outdated);
  return waiting(
    "UpdatingMirrors",
    `Replacing Deployment ${name}, because its selector cannot be changed`,
    recheck.change,
  );
}

/** Removes the daemons of an object that is being deleted, unless they are an older object's. */
export async function removeMirrors<T extends Mirror>(
  world: ChildWorld<T>,
  act: Act,
  daemons: ChildDaemons<T>,
): Promise<StepOutcome<MirrorDaemonReason>> {
  return (await checkOldestMirror(world, act.live, daemons.kind)).state === "done"
    ? removeDaemons(world, act, daemons)
    : done;
}
