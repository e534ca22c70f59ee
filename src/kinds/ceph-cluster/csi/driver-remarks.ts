import { hostPort, msgr1Port, msgr2Port } from "../../../ceph/mon-host.ts";
import { csiSecrets } from "../../../csi/chosen-secret.ts";
import { Secret } from "../../../kube/index.ts";
import { driversIn } from "../../../reconcile/csi-drivers.ts";
import { monsInCsiConfig } from "../../../reconcile/rooks-csi-config.ts";
import type { Act } from "../pass/act.ts";
import type { World } from "../pass/world.ts";
import type { ListedMon } from "./build.ts";
import { explainCsi } from "./explain.ts";

/**
 * What keeps volumes from working although the cluster is Ready: ceph-csi-operator has no Driver, or the drivers of an earlier Rook know
 * mons that no longer exist. The latter is a warning, because mons move when nodes are lost, and then the cluster is not Ready.
 * `hasKinds`: whether the kinds of ceph-csi-operator are installed.
 */
export async function driverRemarks(
  world: World,
  act: Act,
  { mons, hasKinds }: { readonly mons: readonly ListedMon[]; readonly hasKinds: boolean },
): Promise<{ readonly remarks: string[]; readonly warnings: string[] }> {
  const { operatorNamespace: namespace } = world.context;
  const drivers = hasKinds ? await driversIn(act.live, namespace) : [];
  if (drivers === undefined || drivers.length > 0) return { remarks: [], warnings: [] };
  const present = mons.map(({ address, port }) => hostPort(address, port));
  // a mon with the older port listens on both
  const known = [...present, ...mons.flatMap(({ address, port }) => (port === msgr1Port ? [hostPort(address, msgr2Port)] : []))];
  const gone = (await listedByRook(world, act)).filter((address) => !known.includes(address));
  return {
    remarks: hasKinds ? [explainCsi({ type: "noDriver", namespace })] : [],
    warnings: gone.length > 0 ? [explainCsi({ type: "staleConfig", namespace, gone, present })] : [],
  };
}

/** Only the cluster's own namespace is cached. Another one costs a request, which a cluster without CSI users does not need. */
async function listedByRook({ context }: World, { kube, live }: Act): Promise<readonly string[]> {
  const { namespace, operatorNamespace } = context;
  if (namespace === operatorNamespace) return (await monsInCsiConfig(kube, context)) ?? [];
  if ((await kube.get(Secret, { namespace, name: csiSecrets.rbdProvisioner.name })) === undefined) return [];
  return (await monsInCsiConfig(live, context)) ?? [];
}
