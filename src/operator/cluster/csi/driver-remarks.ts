import { Secret, type Stored } from "../../../library/kube/index.ts";
import { StorageClass } from "../../api/object-bucket-claim/storage-class.ts";
import { hostPort, msgr1Port, msgr2Port } from "../../ceph/mon-host.ts";
import { csiSecrets } from "../../csi/configure/chosen-secret.ts";
import { classesOf, type Driver, driversIn, lackOfDrivers } from "../../csi/observe/drivers.ts";
import { monsInCsiConfig } from "../../csi/observe/rooks-config.ts";
import { asRemark, asWarning, type Finding } from "../../reconciler/pass/findings.ts";
import type { Act } from "../for-steps/act.ts";
import type { World } from "../for-steps/world.ts";
import type { ListedMon } from "./build.ts";
import { explainCsi } from "./explain.ts";

/**
 * What keeps volumes from working although the cluster is Ready: a StorageClass has no driver,
 * ceph-csi-operator has no Driver, or the drivers of an earlier Rook know mons that no longer
 * exist. The last is a warning, because mons move when nodes are lost, and then the cluster is not
 * Ready. `hasKinds`: whether the kinds of ceph-csi-operator are installed.
 */
export async function driverRemarks(
  world: World,
  act: Act,
  { mons, hasKinds }: { readonly mons: readonly ListedMon[]; readonly hasKinds: boolean },
): Promise<Finding[]> {
  const { operatorNamespace: namespace } = world.context;
  const drivers = hasKinds ? await driversIn(act.kube, namespace) : [];
  if (drivers === undefined) return [];
  const ofClasses = await classRemarks(world, act, hasKinds ? drivers : undefined);
  if (drivers.length > 0) return ofClasses.map(asRemark);
  const present = mons.map(({ address, port }) => hostPort(address, port));
  // a mon with the older port listens on both
  const known = [
    ...present,
    ...mons.flatMap(({ address, port }) =>
      port === msgr1Port ? [hostPort(address, msgr2Port)] : [],
    ),
  ];
  const gone = (await listedByRook(world, act)).filter((address) => !known.includes(address));
  const remarks =
    hasKinds && ofClasses.length === 0 ? [explainCsi({ type: "noDriver", namespace })] : ofClasses;
  const warnings =
    gone.length > 0 ? [explainCsi({ type: "staleConfig", namespace, gone, present })] : [];
  return [...remarks.map(asRemark), ...warnings.map(asWarning)];
}

/**
 * A remark if StorageClasses of the cluster name a provisioner that is neither one of the `drivers`
 * nor registered on a node. `drivers` is undefined without the kinds of ceph-csi-operator. Reads
 * only the cache.
 */
export async function classRemarks(
  { context, nodes }: World,
  { kube }: Act,
  drivers: readonly Stored<Driver>[] | undefined,
): Promise<string[]> {
  const all = await kube.list(StorageClass);
  const lack = lackOfDrivers(classesOf(all, context.namespace), drivers, nodes);
  return lack === undefined
    ? []
    : [explainCsi({ type: "classWithoutDriver", ...lack, namespace: context.operatorNamespace })];
}

/**
 * Only the cluster's own namespace is cached. Another one costs a request, which a cluster without
 * CSI users does not need.
 */
async function listedByRook({ context }: World, { kube, live }: Act): Promise<readonly string[]> {
  const { namespace, operatorNamespace } = context;
  if (namespace === operatorNamespace) return monsInCsiConfig(kube, context);
  if ((await kube.get(Secret, { namespace, name: csiSecrets.rbdProvisioner.name })) === undefined)
    return [];
  return monsInCsiConfig(live, context);
}
