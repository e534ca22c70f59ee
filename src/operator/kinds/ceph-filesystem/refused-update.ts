import type { CephFilesystem } from "../../api/ceph-filesystem/ceph-filesystem.ts";
import { heldBy } from "../../daemons/daemon-state.ts";
import { type CephImage, imageOfDeployment } from "../../daemons/image/daemon-images.ts";
import { presentPods } from "../../daemons/pod/pods.ts";
import { sayReason } from "../../daemons/rollout/explain.ts";
import { type Obstacle, restartsOf, whyNotRestart } from "../../daemons/rollout/guards.ts";
import { compared } from "../../daemons/rollout/observe.ts";
import type { Trouble, Troubled } from "../../daemons/trouble/trouble.ts";
import type { DaemonsSeen } from "../../reconciler/child-daemons/child-daemons.ts";
import type { Act, ChildWorld } from "../../reconciler/pass/pass.ts";
import { mdsDaemons } from "./build.ts";
import { mdsType } from "./daemon-type.ts";

/** An update that does not begin. `image` is the one that the MDSs keep. */
export interface RefusedUpdate {
  readonly image: CephImage;
  readonly refusal: Troubled;
}

/**
 * An update to another version costs a file system all ranks but one until its last MDS has that
 * version. So it does not begin while a guard would keep any MDS from its restart. Undefined without
 * such an update, and once an MDS has the new version.
 */
export async function refusedUpdateOf(
  world: ChildWorld<CephFilesystem>,
  act: Act,
  seen: DaemonsSeen,
): Promise<RefusedUpdate | undefined> {
  const { target, context, own, unmanaged } = seen;
  if (target === undefined) return undefined;
  const hasBegun = own.some((each) => imageOfDeployment(each)?.label === target.label);
  if (hasBegun) return undefined;
  for (const id of mdsDaemons.ids(world.object).filter((each) => !unmanaged.has(each))) {
    const daemon = `${mdsType.type}.${id}`;
    const change = compared(daemon, mdsDaemons.deployment(context, world.object, id, target), own);
    const image = change.found && imageOfDeployment(change.found);
    const hasNode = presentPods(seen.pods, change.found).some(({ spec }) => spec?.nodeName);
    // an MDS that runs nowhere gets its change without the guards, unless it is paused
    const isGuarded = hasNode || (change.found !== undefined && heldBy(change.found) === "pause");
    if (image === undefined || !isGuarded) continue;
    const asking = { world: { ...world, ...seen }, act, occasion: "running" } as const;
    const restarts = await restartsOf(asking.world, act, [change], mdsType.fields);
    const trouble = troubleOf((await whyNotRestart(restarts, asking)).decisive);
    if (trouble !== undefined)
      return { image, refusal: { object: `Deployment ${change.wanted.metadata.name}`, trouble } };
  }
  return undefined;
}

function troubleOf(obstacle: Obstacle<never> | undefined): Trouble | undefined {
  if (obstacle?.type !== "held") return obstacle?.type === "refused" ? obstacle.trouble : undefined;
  return {
    what: "is not updated",
    since: undefined,
    detail: sayReason(obstacle.held.why, String),
    help: "the file system keeps its ranks until each MDS can be updated",
  };
}
