// What a StorageClass or a claim asks for, compared with what Kubernetes and Ceph have.

import type { Stored } from "../../../library/kube/index.ts";
import type { StorageClass } from "../../../operator/api/object-bucket-claim/storage-class.ts";
import { filesystemIn } from "../../../operator/ceph/commands/fs.ts";
import { hasFlag, type PoolDetail } from "../../../operator/ceph/commands/pool.ts";
import { claimLabels } from "../../../operator/cluster/for-commands.ts";
import { typeOf } from "../../../operator/csi/observe/volumes.ts";
import { hasEnded, timeOf } from "../../../operator/daemons/pod/pods.ts";
import { type Advice, advise, command } from "../../../operator/daemons/trouble/advice.ts";
import { sayObjects } from "../../../operator/text.ts";
import type { Code } from "../../findings/catalog.ts";
import { formatWhere } from "../../findings/source.ts";
import type { Observed } from "../observe.ts";
import { type Cause, describe, nodeNameOf, readLog, usualSecret } from "./cause.ts";
import { secretOf } from "./logins.ts";
import { awaitsDriver, isForBuckets, pathOf, patience, type Wait } from "./waits.ts";

/** Whether a pool has one of these ids. */
export const hasId = ({ pool, pool_id }: PoolDetail, ids: readonly number[]): boolean =>
  ids.includes(pool ?? pool_id ?? -1);

/**
 * The first mistake of a class for which new claims get no volume. Pools and file systems count
 * only if Ceph has listed them.
 */
export function classCause(seen: Observed, storageClass: Stored<StorageClass>): Cause | undefined {
  const { provisioner, parameters: { clusterID = "" } = {} } = storageClass;
  if (!seen.csi.ids.includes(clusterID))
    return wrongParameter(storageClass, "clusterID", {
      code: "ClusterIDUnknown",
      what: "which the driver does not know",
      choices: [seen.namespace],
      first:
        "it is the namespace of a CephCluster, or status.info.clusterID of a subvolume group or a RADOS namespace",
    });
  const inCeph =
    typeOf(provisioner) === "rbd"
      ? poolCause(seen, storageClass)
      : filesystemCause(seen, storageClass);
  return inCeph ?? secretCause(seen, storageClass, "provisioner");
}

interface Mistake {
  readonly code: Code;
  /** The clause after the wrong value. */
  readonly what: string;
  /** The values that would work. */
  readonly choices: readonly string[];
  /** What to consider before the class is changed. */
  readonly first?: string;
}

function wrongParameter(storageClass: Stored<StorageClass>, key: string, mistake: Mistake): Cause {
  const { name } = storageClass.metadata;
  const { code, what, choices, first } = mistake;
  const value = storageClass.parameters?.[key];
  return {
    code,
    link: key === "clusterID" ? "Class" : "Pool",
    because: `StorageClass ${name} ${value ? `has the ${key} ${JSON.stringify(value)}, ${what}` : `has no ${key}`}`,
    help: [
      ...(first === undefined || !value ? [] : [advise(first)]),
      ...replaceClass(storageClass, key, choices),
    ],
  };
}

/**
 * Kubernetes allows no change of a class's parameters. A command would be a guess unless there is
 * only one choice.
 */
function replaceClass(
  storageClass: Stored<StorageClass>,
  key: string,
  choices: readonly string[],
): Advice[] {
  const { name } = storageClass.metadata;
  const [only] = choices;
  if (only === undefined) return [];
  const words = `create the class again, which its volumes outlast, with the ${key} ${sayObjects(choices).replace(" and ", " or ")}, ${formatWhere(storageClass)}`;
  const patch = JSON.stringify({ parameters: { [key]: only } });
  const replace = command`kubectl patch storageclass ${name} --type=merge -p ${patch} --dry-run=client -o yaml | kubectl replace --force -f -`;
  return [
    advise(
      words,
      choices.length === 1 ? replace : command`kubectl get storageclass ${name} -o yaml`,
    ),
  ];
}

function poolCause(
  { applications: { osdMap }, namespace }: Observed,
  storageClass: Stored<StorageClass>,
): Cause | undefined {
  if (osdMap === undefined) return undefined;
  const { pool, dataPool, topologyConstrainedPools } = storageClass.parameters ?? {};
  const find = (name: string | undefined) =>
    osdMap.pools.find(({ pool_name }) => pool_name === name);
  const ofImages = osdMap.pools.filter(({ application_metadata }) => "rbd" in application_metadata);
  const namesOf = (type: number) =>
    ofImages.flatMap((each) => (each.type === type ? each.pool_name : []));
  const replicated = namesOf(1);
  const erasureCoded = namesOf(3);
  const first = `if the name is right, create a CephBlockPool with it in namespace ${namespace}`;
  const missing = { code: "PoolMissing", what: "which Ceph does not have", first } as const;
  if (find(pool) === undefined && (pool !== undefined || topologyConstrainedPools === undefined))
    return wrongParameter(storageClass, "pool", { ...missing, choices: replicated });
  if (dataPool !== undefined && find(dataPool) === undefined)
    return wrongParameter(storageClass, "dataPool", { ...missing, choices: erasureCoded });
  const data = find(dataPool);
  if (data?.type === 3 && !hasFlag(data, "ec_overwrites")) {
    const because = `the dataPool ${dataPool} of StorageClass ${storageClass.metadata.name} is erasure coded, and allows no overwrites`;
    const help = [
      advise(
        "allow them, which cannot be undone",
        command`ceph osd pool set ${dataPool} allow_ec_overwrites true`,
      ),
    ];
    return { code: "PoolErasureCoded", link: "Pool", because, help };
  }
  if (find(pool)?.type !== 3) return undefined;
  return wrongParameter(storageClass, "pool", {
    code: "PoolErasureCoded",
    what: "which is erasure coded",
    choices: replicated,
    first: "such a pool can only be the dataPool of a class, whose pool must be a replicated one",
  });
}

function filesystemCause(
  { applications: { osdMap, fsMap }, namespace }: Observed,
  storageClass: Stored<StorageClass>,
): Cause | undefined {
  if (fsMap === undefined || !["cephfs", "nfs"].includes(typeOf(storageClass.provisioner)))
    return undefined;
  const { fsName = "", pool } = storageClass.parameters ?? {};
  const found = filesystemIn(fsMap, fsName);
  if (found === undefined)
    return wrongParameter(storageClass, "fsName", {
      code: "FilesystemMissing",
      what: "which Ceph does not have",
      choices: fsMap.filesystems.map(({ mdsmap }) => mdsmap.fs_name),
      first: `if the name is right, create a CephFilesystem with it in namespace ${namespace}`,
    });
  const choices = osdMap?.pools.flatMap((each) =>
    hasId(each, found.mdsmap.data_pools) ? each.pool_name : [],
  );
  if (pool === undefined || choices === undefined || choices.includes(pool)) return undefined;
  return wrongParameter(storageClass, "pool", {
    code: "PoolMissing",
    what: `which is no data pool of file system ${fsName}`,
    choices,
  });
}

/** The Secret of a class for one use does not exist. */
export function secretCause(
  seen: Observed,
  storageClass: Stored<StorageClass>,
  use: "provisioner" | "node-stage",
): Cause | undefined {
  const path = secretOf(storageClass, use);
  if (path === undefined || seen.applications.logins.get(path)?.state !== "missing")
    return undefined;
  const { name } = storageClass.metadata;
  const usual = usualSecret(storageClass.provisioner, use === "provisioner" ? use : "node");
  const help =
    path === `${seen.namespace}/${usual}`
      ? "the operator creates it once the mons run, unless csi.skipUserCreation is set; for an external cluster, import it"
      : `create it, or create the class again with ${use}-secret-name ${usual} and ${use}-secret-namespace ${seen.namespace}`;
  return {
    code: "SecretMissing",
    link: "Class",
    because: `StorageClass ${name} refers to the Secret ${path}, which does not exist`,
    help: [advise(help, command`kubectl get storageclass ${name} -o yaml`)],
  };
}

/** A mon or an OSD waits for a volume of the very cluster that it is to form. */
export function ownClassCause(
  { namespace, csi }: Observed,
  { stage, claim, storageClass }: Wait,
): Cause | undefined {
  const isOfMon = claim?.metadata.name.startsWith("rook-ceph-mon-") === true;
  const isOfDaemon =
    claim?.metadata.namespace === namespace &&
    (isOfMon || claim.metadata.labels?.[claimLabels.set] !== undefined);
  if (
    stage !== "create" ||
    !isOfDaemon ||
    !csi.ids.includes(storageClass?.parameters?.["clusterID"] ?? "")
  )
    return undefined;
  const words = isOfMon
    ? "name a class of other storage in mon.volumeClaimTemplate, or remove that template to use dataDirHostPath"
    : "name a class of other storage in the volumeClaimTemplates of storageClassDeviceSets";
  return {
    code: "ClassOfOwnCluster",
    link: "Class",
    because: `StorageClass ${storageClass?.metadata.name} is this cluster's own, and Ceph cannot keep its daemons on its own volumes`,
    help: [
      advise(
        `${words}; then delete the PVCs that are Pending. To see the classes`,
        command`kubectl get storageclass`,
      ),
    ],
  };
}

/** What is wrong with a claim itself that has no volume. */
export function claimCause({ csi, applications }: Observed, wait: Wait): Cause | undefined {
  const {
    storageClassName: className,
    volumeName,
    accessModes = [],
    volumeMode,
  } = wait.claim?.spec ?? {};
  const classesOf = (type?: string) =>
    sayObjects(
      csi.ownClasses.flatMap(({ metadata, provisioner }) =>
        (type ?? typeOf(provisioner)) === typeOf(provisioner) ? metadata.name : [],
      ),
    );
  if (wait.claim?.status?.phase === "Lost") {
    const help = advise(
      "if its image or subvolume still exists, this shows how to get it back",
      command`jackdaw recover volumes`,
    );
    return {
      code: "VolumeLost",
      link: "Volume",
      because: "its PersistentVolume is gone",
      help: [help],
    };
  }
  if (volumeName) {
    const help = advise(
      "the volume must exist, be free, and have the PVC's class, mode and size",
      command`kubectl describe pv ${volumeName}`,
    );
    return {
      code: "VolumeNotBound",
      link: "Volume",
      because: "Kubernetes does not bind the PersistentVolume that it refers to",
      help: [help],
    };
  }
  if (isForBuckets(csi, className))
    return {
      code: "ClassForBuckets",
      link: "Class",
      because: `StorageClass ${className} is for buckets, and gives no volumes`,
      help: [
        advise(
          `for a bucket, create an ObjectBucketClaim instead (docs/s3/buckets.md). For a volume, create the PVC again with another class; this cluster has ${classesOf() || "none"}`,
          command`kubectl get storageclass`,
        ),
      ],
    };
  if (wait.driver === "")
    return {
      code: "ClassMissing",
      // it may wait for a volume that a user creates
      isDoubtful: !className && applications.subject === undefined,
      link: "Class",
      because: className
        ? `StorageClass ${className} does not exist`
        : "it specifies no StorageClass",
      help: [
        advise(
          `create the class, or create the PVC again with another one; this cluster has ${classesOf() || "none"}`,
          command`kubectl get storageclass`,
        ),
      ],
    };
  if (
    typeOf(wait.driver) !== "rbd" ||
    volumeMode === "Block" ||
    !accessModes.includes("ReadWriteMany")
  )
    return undefined;
  return {
    code: "AccessModeUnsupported",
    link: "Claim",
    because:
      "only one node at a time can mount the file system in an RBD image, so the driver refuses ReadWriteMany",
    help: [
      advise(
        `create the PVC again with ReadWriteOnce, or with a class for CephFS; this cluster has ${classesOf("cephfs") || "none"}`,
      ),
    ],
  };
}

/** The driver deletes only what it has created. */
export function staticCause({ stage, volume }: Wait): Cause | undefined {
  if (stage !== "delete" || volume?.spec?.csi?.volumeAttributes?.["staticVolume"] !== "true")
    return undefined;
  const { name } = volume.metadata;
  const patch = JSON.stringify({ spec: { persistentVolumeReclaimPolicy: "Retain" } });
  const words =
    "give it the policy Retain, and delete the PersistentVolume; its data is kept in Ceph";
  const help = [
    advise(
      words,
      command`kubectl patch pv ${name} -p ${patch} --type=merge`,
      command`kubectl delete pv ${name}`,
    ),
  ];
  return {
    code: "VolumeStatic",
    because: "it is a static volume with the policy Delete, and the driver deletes none of those",
    help,
  };
}

/** Why a volume stays that a user has deleted, and that the driver is not to delete. */
export function heldCause(wait: Wait): Cause | undefined {
  const { stage, volume, claimPath } = wait;
  if (stage !== "delete" || volume === undefined || awaitsDriver(volume)) return undefined;
  if (volume.status?.phase !== "Bound")
    return {
      code: "VolumeHeld",
      because: `it has the finalizers ${sayObjects(volume.metadata.finalizers ?? [])}`,
      help: [describe(wait)],
    };
  const words =
    "it works on, and is deleted with that PVC; then its data is deleted too, unless it has the policy Retain. Leave its finalizers";
  return { code: "VolumeHeld", because: `PVC ${claimPath} still has it`, help: [advise(words)] };
}

/** Why a deleted Pod stays, although its node is ready. */
export function unmountCause(seen: Observed, wait: Wait): Cause {
  const { finalizers = [] } = wait.object.metadata;
  const node = nodeNameOf(wait);
  if (finalizers.length > 0)
    return {
      code: "PodHeld",
      link: "Pod",
      because: `it has the finalizers ${sayObjects(finalizers)}`,
      help: [describe(wait)],
    };
  const reboot = advise(
    "if an unmount hangs, drain and reboot the node. Do not delete the Pod by force: its volume would remain mounted",
  );
  const runs = wait.pod?.status?.phase === "Running";
  return {
    code: "VolumeNotUnmounted",
    because: (name) =>
      `node ${name} ${runs ? "cannot end its containers, which may hang on the volume" : "probably cannot unmount its volume"}`,
    help: [readLog(seen, wait.driver, node), reboot],
  };
}

/** Why a deleted claim stays. */
export function releaseCause({ applications, now }: Observed, wait: Wait): Cause {
  const { namespace, finalizers = [] } = wait.object.metadata;
  const users = (applications.users.get(wait.claimPath) ?? []).filter(({ spec }) => spec?.nodeName);
  if (users.length === 0)
    return {
      code: "ClaimHeld",
      because: `it has the finalizers ${sayObjects(finalizers)}`,
      help: [describe(wait)],
    };
  const [first] = users.map(({ metadata }) => metadata.name);
  const stuck = users.filter(
    ({ metadata }) => now - (timeOf(metadata.deletionTimestamp) ?? now) > patience.silentMs,
  );
  const held = stuck.flatMap(({ metadata }) => metadata.finalizers ?? []);
  const why =
    held.length > 0
      ? `it has the finalizers ${sayObjects(held)}`
      : "its node may be unable to stop it, or to unmount the volume";
  const ended = users.every(hasEnded) ? " A Pod that has ended counts, too." : "";
  return {
    code: "ClaimInUse",
    link: "Pod",
    because: `it is still in use by Pod ${sayObjects(users.map(pathOf))}`,
    detail:
      stuck.length === 0
        ? undefined
        : `Pod ${sayObjects(stuck.map(pathOf))} is stuck in Terminating: ${why}`,
    help: [
      advise(
        `the PVC is deleted with its last Pod, and then its data too, unless its volume has the policy Retain.${ended} To see the policy and the Pod`,
        command`kubectl get pv ${wait.volume?.metadata.name}`,
        command`kubectl -n ${namespace} get pod ${first}`,
      ),
    ],
  };
}
