import { Job, Node } from "../../kube/index.ts";
import { nodesToTry, triedOn } from "../image/image-trial.ts";
import { requestedImageOf } from "../image/requested-image.ts";
import { appLabels } from "../labels.ts";
import { apps } from "../names.ts";
import { endedByOwnContainer } from "../pod/job-container.ts";
import { hostnameOf } from "../pod/schedulable-nodes.ts";
import type { BuiltDaemon } from "./observe.ts";
import type { RolloutAct, RolloutWorld } from "./world.ts";

/**
 * The daemons that are to get the cluster's image on a node that has not run it yet, each with that
 * node's hostname. Empty with `skipUpgradeChecks`.
 */
export async function untriedNodes(
  { context: { namespace, spec }, pods }: RolloutWorld,
  { kube }: RolloutAct,
  daemons: readonly BuiltDaemon[],
): Promise<ReadonlyMap<string, string>> {
  const updated = daemons.flatMap(({ daemon, wanted, found }) =>
    found !== undefined &&
    requestedImageOf(found) !== spec.image &&
    requestedImageOf(wanted) === spec.image
      ? [{ daemon, found }]
      : [],
  );
  if (updated.length === 0 || spec.upgrade.skipChecks) return new Map();
  const nodes = await kube.list(Node);
  const jobs = await kube.list(Job, { namespace, labels: appLabels(apps.version, namespace) });
  const tried = triedOn(endedByOwnContainer(jobs, pods), spec.image);
  return new Map(
    updated.flatMap(({ daemon, found }) => {
      const hostnames = nodesToTry(found, { nodes, pods }).map(hostnameOf);
      const untried = hostnames.find((hostname) => !tried.has(hostname));
      return untried === undefined ? [] : [[daemon, untried] as const];
    }),
  );
}
