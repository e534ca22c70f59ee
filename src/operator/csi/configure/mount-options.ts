import { defineKind, type KubeObject, type KubeReader } from "../../../library/kube/index.ts";
import type { NormalizedClusterSpec } from "../../api/ceph-cluster/defaults.ts";
import { unlessKubeError } from "../../api/if-installed.ts";
import type { ClientProfile } from "../../api/shared/client-profile.ts";
import { msgr1Port } from "../../ceph/mon-host.ts";
import { type DriverSpec, driversIn } from "../observe/drivers.ts";
import type { CsiClients } from "./apply-own.ts";

/** Mount options by their names. */
export type MountOptions = Readonly<Record<string, string>>;

/** The defaults for all Drivers in a namespace; a kind of ceph-csi-operator. */
export const OperatorConfig = defineKind<
  KubeObject & { readonly spec?: { readonly driverSpecDefaults?: DriverSpec } }
>({
  apiVersion: "csi.ceph.io/v1",
  kind: "OperatorConfig",
  plural: "operatorconfigs",
  namespaced: true,
});

/**
 * The spec of an external cluster, for `mountOptionsOf`: it requires msgr2 if clients get only such
 * ports of its mons, whatever it says.
 */
export function withProtocolOf(
  mons: readonly { readonly port: number }[],
  spec: NormalizedClusterSpec,
): NormalizedClusterSpec {
  return mons.some(({ port }) => port === msgr1Port)
    ? spec
    : { ...spec, network: { ...spec.network, requiresMsgr2: true } };
}

/**
 * The mount options of the cluster's CephFS volumes, for a ClientProfile. Those for the kernel
 * client take precedence, as in Rook. Options without a value are left out, because a ClientProfile
 * cannot express them. The kernel client uses the older protocol unless `ms_mode` says otherwise,
 * so a cluster that requires msgr2 sets it. Options in a ClientProfile replace all those of the
 * Driver, so `ofDriver` are repeated next to `ms_mode`.
 */
export function mountOptionsOf(
  { csi, network }: NormalizedClusterSpec,
  ofDriver: MountOptions = {},
): Pick<NonNullable<ClientProfile["spec"]["cephFs"]>, "kernelMountOptions" | "fuseMountOptions"> {
  const mode = network.isEncrypted ? "secure" : "prefer-crc";
  const given = ofDriver["ms_mode"] ?? "legacy";
  const suffices =
    !network.requiresMsgr2 || given === "secure" || (given !== "legacy" && !network.isEncrypted);
  const kernelMountOptions =
    csi.cephfs.kernelMountOptions === ""
      ? suffices
        ? {}
        : { ...ofDriver, ms_mode: mode }
      : {
          ...(network.requiresMsgr2 ? { ms_mode: mode } : {}),
          ...optionsIn(csi.cephfs.kernelMountOptions),
        };
  const isFuse = csi.cephfs.kernelMountOptions === "" && csi.cephfs.fuseMountOptions !== "";
  return {
    ...(Object.keys(kernelMountOptions).length > 0 ? { kernelMountOptions } : {}),
    ...(isFuse ? { fuseMountOptions: optionsIn(csi.cephfs.fuseMountOptions) } : {}),
  };
}

/**
 * The kernel mount options of the CephFS Driver, for `mountOptionsOf`. Reads nothing, and returns
 * none, if they make no difference for this spec.
 */
export async function driverMountOptions(
  clients: DriverClients,
  { network, csi }: NormalizedClusterSpec,
  namespace: string,
): Promise<MountOptions> {
  if (!network.requiresMsgr2 || csi.cephfs.kernelMountOptions !== "") return {};
  return mountOptionsOfDriver(clients, namespace);
}

type DriverClients = Pick<CsiClients, "hasCsi"> & { readonly kube: KubeReader };

/**
 * The kernel mount options that the CephFS Driver has or inherits. Of several Drivers, the one with
 * Rook's name counts, else the first.
 */
export async function mountOptionsOfDriver(
  { kube, hasCsi }: DriverClients,
  namespace: string,
): Promise<MountOptions> {
  if (!(await hasCsi())) return {};
  const drivers = ((await driversIn(kube, namespace)) ?? []).filter(({ metadata }) =>
    /(^|\.)cephfs\.csi\.ceph\.com$/.test(metadata.name),
  );
  const driver =
    drivers.find(({ metadata }) => metadata.name === `${namespace}.cephfs.csi.ceph.com`) ??
    drivers[0];
  if (driver === undefined) return {};
  if (driver.spec?.kernelMountOptions !== undefined) return driver.spec.kernelMountOptions;
  return (await driverDefaults(kube, namespace)).kernelMountOptions ?? {};
}

/** The settings that a Driver in the namespace inherits if it lacks them. */
export async function driverDefaults(kube: KubeReader, namespace: string): Promise<DriverSpec> {
  const reading = kube.get(OperatorConfig, { namespace, name: "ceph-csi-operator-config" });
  const config = await unlessKubeError(reading, "notFound");
  return config?.spec?.driverSpecDefaults ?? {};
}

/** `a=1,b=2` as a map. */
function optionsIn(text: string): Record<string, string> {
  const options = text.split(",").map((option) => /^\s*([^=\s]+)\s*=(.*)$/.exec(option));
  return Object.fromEntries(
    options.flatMap((match) => (match === null ? [] : [[match[1] ?? "", (match[2] ?? "").trim()]])),
  );
}
