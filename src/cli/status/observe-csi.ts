import { unlessKubeError } from "../../api/if-installed.ts";
import { StorageClass } from "../../api/object-bucket-claim/storage-class.ts";
import { classesOf, Driver, lackOfDrivers } from "../../csi/observe/drivers.ts";
import { clusterVolumes } from "../../csi/observe/volumes.ts";
import { type Node, type PersistentVolume, PersistentVolumeClaim, Pod, type Stored } from "../../kube/index.ts";
import { type Look, read } from "./look.ts";

/** The drivers, and the volumes of the cluster. */
export interface CsiObjects {
  /** All StorageClasses. */
  readonly classes: readonly Stored<StorageClass>[];
  readonly drivers: readonly Stored<Driver>[];
  /** The Pods of these drivers. */
  readonly pods: readonly Stored<Pod>[];
  readonly volumes: readonly Stored<PersistentVolume>[];
  readonly lack: ReturnType<typeof lackOfDrivers>;
  /** The claims of the classes that lack a driver. */
  readonly stranded: readonly Stored<PersistentVolumeClaim>[];
}

/** Reads the StorageClasses, the drivers and the volumes. */
export async function observeCsi(
  look: Look,
  operatorNamespace: string,
  askingNodes: Promise<Stored<Node>[] | undefined>,
): Promise<CsiObjects> {
  const { kube, namespace } = look;
  const askingDrivers = unlessKubeError(kube.list(Driver, { namespace: operatorNamespace }), "notFound").then((found) => ({ found }));
  const [classes = [], installed, volumes = [], nodes] = await Promise.all([
    read(look, kube.list(StorageClass)),
    read(look, askingDrivers),
    read(look, clusterVolumes(kube, { namespace, operatorNamespace })),
    askingNodes,
  ]);
  const drivers = installed?.found ?? [];
  // a user who may not see a driver must not be told that it is missing
  const lack = installed && nodes && lackOfDrivers(classesOf(classes, namespace), installed.found, nodes);
  const values = drivers.flatMap(({ metadata: { name } }) => [`${name}-ctrlplugin`, `${name}-nodeplugin`]);
  const ofDrivers = { namespace: operatorNamespace, expressions: [{ key: "app", operator: "In", values } as const] };
  const [pods = [], claims = []] = await Promise.all([
    values.length === 0 ? [] : read(look, kube.list(Pod, ofDrivers)),
    lack === undefined ? [] : read(look, kube.list(PersistentVolumeClaim)),
  ]);
  const stranded = claims.filter(({ spec }) => lack?.classes.includes(spec?.storageClassName ?? ""));
  return { classes, drivers, pods, volumes, lack, stranded };
}
