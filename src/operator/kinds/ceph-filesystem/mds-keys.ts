import { names } from "../../api/ceph-filesystem/ceph-filesystem.ts";
import { mdsMetadata } from "../../ceph/commands/mds.ts";
import { tendKeys } from "../../daemons/keys/tend-keys.ts";
import { selectedBy } from "../../daemons/lookups.ts";
import { isUnmanaged } from "../../daemons/pod/asleep.ts";
import { type DaemonsSeen, observeDaemons } from "../../reconciler/child-daemons/child-daemons.ts";
import { reportTendedKeys } from "../../reconciler/child-daemons/keys-result.ts";
import { releaseStuckPods } from "../../reconciler/child-daemons/release-pods.ts";
import type { Act } from "../../reconciler/pass/pass.ts";
import type { StepResult, Steps } from "../../reconciler/pass/steps.ts";
import { mdsDaemons } from "./build.ts";
import { mdsType } from "./daemon-type.ts";
import type { World } from "./observe.ts";
import type { FilesystemReason } from "./reasons.ts";

/** Commits the pending keys of the MDSs, and locks out those that run beside their successors. */
export async function tendMdsKeys(
  world: World,
  act: Act,
  { context, own, pods }: DaemonsSeen,
): Promise<StepResult> {
  const tended = await tendKeys(act, {
    type: "mds",
    context,
    fields: mdsType.fields,
    deployments: own,
    pods,
    keyring: names.keyring,
    listed: () => mdsMetadata(act.ceph),
    quorumAge: world.ceph.status.quorum_age,
    now: world.now,
  });
  return reportTendedKeys(tended);
}

/**
 * The lock-out beside an invalid spec. It restarts a successor, and Kubernetes starts the next one
 * only after the stuck Pod is released.
 */
export async function keepMdssServing(
  world: World,
  act: Act,
  { run }: Steps<FilesystemReason>,
): Promise<void> {
  await run("mds keys", async () => {
    const seen = await observeDaemons(world, act, mdsDaemons);
    const deployments = seen.own.filter((each) => !isUnmanaged(each));
    const pods = deployments.flatMap((each) => selectedBy(seen.pods, each));
    const released = await releaseStuckPods(act, { pods, deployments, now: world.now });
    const tended = await tendMdsKeys(world, act, seen);
    return { ...tended, parts: [released, tended.outcome] };
  });
}
