import { osdDump } from "../../ceph/commands/osd.ts";
import type { Rotation } from "../../daemons/keys/key-rotation.ts";
import { appOf } from "../../daemons/labels.ts";
import type { DaemonContext } from "../../daemons/pod/context.ts";
import type { WantedDaemon } from "../../daemons/rollout/roll-out.ts";
import type { Act } from "../for-steps/act.ts";
import { apps } from "../for-steps/names.ts";
import type { World } from "../for-steps/world.ts";
import { osdOfDeployment, withNextKey } from "../storage/placed-osd.ts";
import { osdDeployment } from "./build.ts";
import { locateOsds } from "./crush/locate-osds.ts";
import { withOwnResources } from "./resources.ts";

/** The existing OSDs with the Deployments that `ensureOsds` gives them. Changes nothing. */
export async function wantedOsds(
  world: World,
  act: Act,
  context: DaemonContext,
  rotation: Rotation | undefined,
): Promise<WantedDaemon[]> {
  const existing = world.deployments
    .filter((d) => appOf(d) === apps.osd)
    .flatMap((d) => osdOfDeployment(d) ?? []);
  const located = await locateOsds(world, act, {
    osds: existing,
    existing,
    dump: await osdDump(act.ceph),
  });
  const osds = await withOwnResources(world, act, located);
  return osds.map((osd) => ({
    daemon: `osd.${osd.id}`,
    build: (image) => osdDeployment(context, withNextKey(osd, rotation), image),
  }));
}
