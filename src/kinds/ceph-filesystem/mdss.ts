import { youngest } from "../../daemons/pod/pods.ts";
import { done, recheckDelay, type StepOutcome, waiting } from "../../reconcile/outcome.ts";
import type { Act } from "../../reconcile/pass.ts";
import { withRejections } from "../../reconcile/with-rejections.ts";
import { explainFilesystem, sayMdss } from "./explain.ts";
import { mdsKeys } from "./mds-keys.ts";
import { rollOutMdss } from "./mds-rollout.ts";
import type { MdsView } from "./mds-view.ts";
import type { View, World } from "./observe.ts";
import type { FilesystemReason } from "./reasons.ts";

type Outcome = StepOutcome<FilesystemReason>;

/**
 * Creates and updates the MDSs with their keys; done once each one is up to date and listed by Ceph. `asSeen` is called before each change.
 */
export async function ensureMdss(
  world: World,
  act: Act,
  view: View,
  asSeen: () => Promise<boolean>,
): Promise<{ readonly outcome: Outcome; readonly remarks: readonly string[] }> {
  const { oldest } = view;
  if (oldest === undefined)
    return { outcome: waiting("WaitingForDaemons", explainFilesystem(world.object, { type: "noImage" }), 2000), remarks: [] };
  const managed = view.mdss.filter(({ name }) => !view.unmanaged.has(name));
  const { remarks, rejected } = await mdsKeys(
    world,
    act,
    managed.map(({ name }) => name),
    view.plan,
  );
  const rollout = await rollOutMdss(world, act, view, { managed, oldest, asSeen });
  const open = managed.filter(({ name, isBack }) => !isBack || rollout.pending.includes(`mds.${name}`));
  const again = rollout.held?.recheckAfterMs ?? recheckDelay(newestOf(managed), world.now);
  const reason = rollout.progress === undefined ? "StartingMDSs" : "UpdatingMDSs";
  const outcome: Outcome = open.length === 0 ? done : waiting(reason, sayMdss(world, view, open, rollout), again);
  return { outcome: withRejections(outcome, reason, [...rejected, ...(rollout.rejected ?? [])]), remarks };
}

/** Time of the latest change of their Pods in milliseconds since 1970; undefined while an MDS has no Pod. */
function newestOf(mdss: readonly MdsView[]): number | undefined {
  const pods = mdss.flatMap(({ pod }) => pod ?? []);
  return pods.length < mdss.length ? undefined : youngest(pods);
}
