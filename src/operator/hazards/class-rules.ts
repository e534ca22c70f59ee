import type { KubeObject } from "../../library/kube/index.ts";
import type { StorageClass } from "../api/object-bucket-claim/storage-class.ts";
import { sayObjects } from "../text.ts";
import type { HazardFacts, HazardFinding, HazardRules } from "./hazard.ts";

const ofClass = {
  kinds: ["StorageClass"],
  under: "both",
  level: "remark",
  needs: "object",
} as const;

/** The hazards of a StorageClass for RBD or CephFS. */
export const classRules = {
  ClassLacksParameter: {
    ...ofClass,
    meaning:
      "A StorageClass cannot provide usable volumes, because it is missing a parameter for one of these: the cluster, the pool, the file system or a Secret.",
    remedy: "Delete the StorageClass, and create it again with the missing parameters.",
    find: lackingParameters,
  },
  ClassNamesWrongSecret: {
    ...ofClass,
    meaning:
      "A StorageClass refers to the wrong Secret. Either it specifies the wrong namespace for one of the operator's Secrets, or it confuses the Secrets of the RBD driver and the CephFS driver.",
    remedy: "Delete the class, and create it again with the right Secrets.",
    find: wrongSecrets,
  },
  ImageFeaturesRefused: {
    ...ofClass,
    meaning:
      "The RBD driver refuses the `imageFeatures` of a StorageClass. One of these is the cause: the list contains a space, a feature that another feature needs is missing, or the list contains `journaling`. Linux does not support `journaling`.",
    remedy: "Delete the class, and create it again with a corrected list.",
    find: refusedFeatures,
  },
  ClassHasPoolSetting: {
    ...ofClass,
    meaning:
      "The `parameters` of a StorageClass contain a setting of pools, such as `compression_mode`. The CSI drivers ignore it.",
    remedy: "Put the setting into the `parameters` of the pool.",
    find: poolSettings,
  },
} as const satisfies HazardRules;

const prefix = "csi.storage.k8s.io/";

const remedy = "Kubernetes cannot change parameters, so delete the class and create it again";

/** `rbd` or `cephfs`; undefined for another provisioner. */
export const driverOf = ({ provisioner }: StorageClass): string | undefined =>
  /(?:^|\.)(rbd|cephfs)\.csi\.ceph\.com$/.exec(provisioner)?.[1];

function lackingParameters(object: KubeObject): HazardFinding[] {
  const storageClass = object as StorageClass;
  const driver = driverOf(storageClass);
  if (driver === undefined) return [];
  const parameters = storageClass.parameters ?? {};
  const has = (key: string) => Boolean(parameters[key]);
  const storage =
    driver === "cephfs" ? ["fsName"] : has("topologyConstrainedPools") ? [] : ["pool"];
  const secrets = ["provisioner", "node-stage"].flatMap((use) => {
    // Kubernetes takes `secret-name` for every use that has no Secret of its own
    const own = `${prefix}${use}-secret`;
    const secret = has(`${own}-name`) || !has(`${prefix}secret-name`) ? own : `${prefix}secret`;
    return has(`${secret}-name`) ? `${secret}-namespace` : `${secret}-name`;
  });
  const lacking = ["clusterID", ...storage, ...secrets].filter((key) => !has(key));
  if (lacking.length === 0) return [];
  const message = `StorageClass ${object.metadata.name} lacks ${sayObjects(lacking)} in its parameters, so it gives no usable volume; ${remedy}`;
  return [{ field: "parameters", message }];
}

function wrongSecrets(object: KubeObject, { cluster }: HazardFacts): HazardFinding[] {
  const storageClass = object as StorageClass;
  const driver = driverOf(storageClass);
  const parameters = storageClass.parameters ?? {};
  const home = cluster?.metadata.namespace;
  const isOfCluster = home !== undefined && parameters["clusterID"] === home;
  const found = (key: string, meant: string) => ({
    field: `parameters.${key}`,
    message: `StorageClass ${object.metadata.name} has ${key}: ${parameters[key]}, but the operator's Secret for this driver needs ${meant} there; ${remedy}`,
  });
  const all = Object.entries(parameters).flatMap(([key, name]) => {
    const [, ofDriver, use] = /^rook-csi-(rbd|cephfs)-(node|provisioner)$/.exec(name) ?? [];
    if (driver === undefined || ofDriver === undefined || !key.endsWith("secret-name")) return [];
    if (ofDriver !== driver) return found(key, `rook-csi-${driver}-${use}`);
    const namespace = parameters[`${key}space`] ?? "";
    // Kubernetes replaces `${pvc.namespace}`, and Helm `{{ .Release.Namespace }}`
    const isElsewhere = isOfCluster && /^[a-z\d-]+$/.test(namespace) && namespace !== home;
    return isElsewhere ? found(`${key}space`, home) : [];
  });
  // a class names its Secrets several times, usually with the same mistake
  return all.slice(0, 1);
}

/** The driver accepts each of these features of an image only together with the other one. */
const neededFeatures: Readonly<Record<string, string>> = {
  "object-map": "exclusive-lock",
  "fast-diff": "object-map",
  journaling: "exclusive-lock",
};

function refusedFeatures(object: KubeObject): HazardFinding[] {
  const storageClass = object as StorageClass;
  const { imageFeatures = "", mounter } = storageClass.parameters ?? {};
  const why = driverOf(storageClass) === "rbd" ? whyRefused(imageFeatures, mounter) : undefined;
  if (why === undefined) return [];
  const message = `StorageClass ${object.metadata.name} has imageFeatures that the driver refuses, so PVCs remain Pending: ${why}; ${remedy}`;
  return [{ field: "parameters.imageFeatures", message }];
}

function whyRefused(list: string, mounter: string | undefined): string | undefined {
  if (list.includes(" ")) return "remove the blanks";
  const features = list.split(",");
  const lacking = Object.entries(neededFeatures).find(
    ([feature, needed]) => features.includes(feature) && !features.includes(needed),
  );
  if (lacking !== undefined) return `add ${lacking[1]}, which ${lacking[0]} needs`;
  const needsNbd = features.includes("journaling") && mounter !== "rbd-nbd";
  return needsNbd ? "remove journaling, or set mounter to rbd-nbd" : undefined;
}

/** The settings of pools that people put into a class. The drivers have no such parameters. */
const ofPools = /^(compression_\w+|pg_num(_min|_max)?|pg_autoscale_mode|target_size_\w+|bulk)$/;

function poolSettings(object: KubeObject): HazardFinding[] {
  const storageClass = object as StorageClass;
  const keys = Object.keys(storageClass.parameters ?? {}).filter((key) => ofPools.test(key));
  const [first] = keys;
  if (first === undefined || driverOf(storageClass) === undefined) return [];
  const message = `StorageClass ${object.metadata.name} has ${sayObjects(keys)} in its parameters, but the driver ignores the settings of pools; put them into the parameters of the pool`;
  return [{ field: `parameters.${first}`, message }];
}
