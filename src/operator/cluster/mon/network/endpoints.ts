import { ConfigMap, isApplied, isOwnedBy, Secret } from "../../../../library/kube/index.ts";
import { daemonIndex } from "../../../ceph/daemon-letters.ts";
import { appOf } from "../../../daemons/labels.ts";
import { applier } from "../../../daemons/names.ts";
import type { Act } from "../../for-steps/act.ts";
import { apps, names } from "../../for-steps/names.ts";
import { type PlacedMon } from "../../for-steps/placed-mon.ts";
import type { World } from "../../for-steps/world.ts";
import type { MonPlan } from "../plan.ts";
import { updateActiveMons } from "./active-mons.ts";
import { configSecret, endpointsConfigMap } from "./build-endpoints.ts";

/**
 * Milliseconds out of quorum below which a mon is not recorded: a restarted mon is back by then.
 */
export const settledQuorumMs = 10_000;

/**
 * Whether the cluster has data that is lost without its maps. OSDs prove this, because they get
 * their ids from a quorum. Mgrs do not, because the operator creates them before there is a quorum.
 * Neither do OSDs of an earlier CephCluster, which Kubernetes may still be deleting.
 */
function hasOsds({ deployments, context }: World): boolean {
  return deployments.some((each) => appOf(each) === apps.osd && isOwnedBy(each, context.owner.uid));
}

function findMonsOutOfQuorum({ objects, quorum }: MonPlan, ids: readonly string[]): string[] {
  const listed = (objects.endpoints?.data?.["outOfQuorum"] ?? "").split(",");
  const recorded = listed.filter((id) => ids.includes(id));
  // Ceph does not answer, so its last answer stays.
  if (quorum === undefined) return recorded;
  const absent = ids.filter((id) => quorum.map.has(id) && !quorum.inQuorum.has(id));
  // A mon that restarts is back within seconds, so add no mon just after an election.
  if (quorum.ageMs < settledQuorumMs) return absent.filter((id) => recorded.includes(id));
  return absent;
}

/**
 * Writes the mons' endpoints: first to the ConfigMap for users and tools, then to the Secret for
 * daemons. Both list the wanted mons in the monmap and the mons that are joining. The operator
 * never writes them based on outdated endpoints.
 *
 * @throws KubeError `conflict` if the ConfigMap has changed meanwhile
 */
export async function writeEndpoints(
  world: World,
  act: Act,
  plan: MonPlan,
  mons: readonly PlacedMon[],
): Promise<void> {
  const { objects, lastIndex } = plan;
  const { kube, live } = act;
  const ids = mons.map((mon) => mon.id);
  const outOfQuorum = findMonsOutOfQuorum(plan, ids);
  const maxMonId = Math.max(lastIndex, ...ids.map(daemonIndex));
  const endpoints = endpointsConfigMap(world.context, mons, {
    maxMonId,
    outOfQuorum,
    nodes: world.nodes,
    onHost: plan.views.filter((mon) => mon.network?.onHost === true).map((mon) => mon.id),
  });
  const isRight =
    objects.endpoints !== undefined && isApplied(endpoints, objects.endpoints, applier);
  if (!isRight) {
    await updateActiveMons(world, act, { mons, endpoints: objects.endpoints });
    const { resourceVersion } = objects.endpoints?.metadata ?? {};
    const version = resourceVersion === undefined ? {} : { resourceVersion };
    await act.apply(ConfigMap, { ...endpoints, metadata: { ...endpoints.metadata, ...version } });
  }

  const { namespace } = world.context;
  const before = await kube.get(Secret, { namespace, name: names.config });
  const secret = configSecret(world.context, mons, { exists: hasOsds(world) });
  if (before !== undefined && isApplied(secret, before, applier)) return;
  if (isRight && !plan.isLive) {
    const now = await live.get(ConfigMap, { namespace, name: names.endpoints });
    // the cache is stale: the change triggers the next pass
    if (now?.data?.["data"] !== endpoints.data?.["data"]) return;
  }
  await act.apply(Secret, secret);
}
