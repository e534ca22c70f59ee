import type { ObjectKey } from "../../../library/kube/index.ts";
import { rooksCsiConfig } from "../../csi/observe/rooks-config.ts";
import { plural, sayObjects } from "../../text.ts";
import { formatOldKernels, type NodeKernel } from "../for-steps/old-kernels.ts";
import type { HeldUser, MountHold } from "./mounts.ts";

/** Facts to report about the CSI drivers' objects. */
export type CsiFact =
  /** A user created the Secret. */
  | { readonly type: "foreignSecret"; readonly key: ObjectKey }
  /** The namespace of an external cluster has no Secret for the drivers. */
  | { readonly type: "notImported"; readonly namespace: string }
  /** ceph-csi-operator is installed, and runs no driver in the operator's namespace. */
  | { readonly type: "noDriver"; readonly namespace: string }
  /**
   * The `provisioners` of these StorageClasses do not exist. `drivers` are those in the operator's
   * namespace; undefined without that kind.
   */
  | {
      readonly type: "classWithoutDriver";
      readonly classes: readonly string[];
      readonly provisioners: readonly string[];
      readonly namespace: string;
      readonly drivers: readonly string[] | undefined;
    }
  /** The drivers of an earlier Rook know the addresses `gone`; the mons have those in `present`. */
  | {
      readonly type: "staleConfig";
      readonly namespace: string;
      readonly gone: readonly string[];
      readonly present: readonly string[];
    }
  | { readonly type: "keyTypeRefused"; readonly words: string }
  /** The spec requests keys that these nodes cannot use. */
  | { readonly type: "oldKernels"; readonly nodes: readonly NodeKernel[] }
  /** These ClientProfiles are being deleted. */
  | {
      readonly type: "profilesLeft";
      readonly namespace: string;
      readonly names: readonly string[];
    };

/** The sentence for a fact. */
export function explainCsi(fact: CsiFact): string {
  switch (fact.type) {
    case "foreignSecret":
      return `a user created Secret ${fact.key.namespace ?? ""}/${fact.key.name}, and the operator does not change it; delete it, and the operator creates its own`;
    case "notImported":
      return `namespace ${fact.namespace} has no Secret rook-csi-… with a Ceph user for the CSI drivers; for volumes, import them with jackdaw export-external`;
    case "noDriver":
      return `ceph-csi-operator is installed, but namespace ${fact.namespace} contains no Driver (drivers.csi.ceph.io), so it provides no volumes; create one for RBD or CephFS, as docs/install/drivers.md describes`;
    case "classWithoutDriver":
      return `PVCs of StorageClass ${sayObjects(fact.classes)} get no volumes, because Kubernetes has no CSI driver ${sayObjects(fact.provisioners)}; ${explainHowToGetDriver(fact.namespace, fact.drivers)}`;
    case "staleConfig":
      return `ConfigMap ${fact.namespace}/${rooksCsiConfig} lists mons that no longer exist (${fact.gone.join(", ")}), and the operator does not update it; if CSI drivers of Rook 1.19 or earlier still run, write ${fact.present.join(", ")} into it and move to ceph-csi-operator; otherwise delete it`;
    case "keyTypeRefused":
      return `Waiting for the mons to create keys of the type that the CSI drivers need: ${fact.words}`;
    case "oldKernels":
      return `security.cephx.csi.keyType ${formatOldKernels(fact.nodes)}; unless your distribution has added this type, the kernel cannot mount volumes: set aes, and raise keyGeneration if the keys exist`;
    case "profilesLeft":
      return `Waiting for ceph-csi-operator to release ClientProfile ${fact.names.join(", ")}; if it is no longer installed, run "kubectl -n ${fact.namespace} patch clientprofile ${fact.names[0] ?? ""} --type merge -p '{"metadata":{"finalizers":null}}'"`;
  }
}

/**
 * The remedy for a StorageClass without a driver. `drivers` are those in the namespace; undefined
 * without that kind.
 */
export function explainHowToGetDriver(
  namespace: string,
  drivers: readonly string[] | undefined,
): string {
  if (drivers === undefined)
    return 'install the drivers with "jackdaw manifests" or the charts, as docs/install/drivers.md describes';
  const create = `create a Driver (drivers.csi.ceph.io) of that name in namespace ${namespace}`;
  if (drivers.length === 0) return `${create}, as docs/install/drivers.md describes`;
  return `${create}, or create the class again with another provisioner: there is ${sayObjects(drivers)}`;
}

/** One sentence for the users that are kept for the same reason. */
export function explainHeldUsers(held: readonly HeldUser[]): string[] {
  const byReason = Map.groupBy(held, ({ hold }) => hold.type);
  return [...byReason].map(([reason, group]) => {
    const users = group.map(({ user }) => user);
    const subject = `${plural(users.length, "user", "users")} ${sayObjects(users)}`;
    return `the operator keeps the earlier CSI ${subject}, because ${sayHold(reason, group)}`;
  });
}

function sayHold(reason: MountHold["type"], held: readonly HeldUser[]): string {
  if (reason === "youngQuorum")
    return "mounts may not have reconnected since the last election of the mons";
  const causes = sayObjects([...new Set(held.flatMap(({ hold }) => causesOf(hold)))]);
  const commands = held.map(({ user }) => `"ceph auth rm ${user}"`).join(" or ");
  const byForce = `if a key has leaked, run ${commands}, after which mounts with it hang`;
  switch (reason) {
    case "absentMons":
      return `mounts may be waiting for a mon outside the quorum: ${causes}; ${byForce}`;
    case "connected":
      return `${plural(held.length, "it is", "they are")} in use on ${causes}; drain each node to mount its volumes again, and allow the driver 25 minutes to close idle connections; ${byForce}`;
    case "silentNodes":
      return `nodes with volumes are not Ready: ${causes}; repair or delete them; ${byForce}`;
  }
}

/** The mons, nodes or addresses for whose sake a user is kept. */
function causesOf(hold: MountHold): readonly string[] {
  if (hold.type === "youngQuorum") return [];
  return hold.type === "absentMons" ? hold.mons : hold.places;
}
