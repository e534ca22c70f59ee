// The errors of the kubelet, the sidecars and Ceph-CSI that name a cause. A text only chooses a
// row: no part of it becomes a command.

import { csiGroup } from "../../../operator/ceph/commands/subvolume-groups.ts";
import { named } from "../../../operator/daemons/lookups.ts";
import { type Advice, advise, command } from "../../../operator/daemons/trouble/advice.ts";
import type { Observed } from "../observe.ts";
import { patienceMs } from "../problem.ts";
import {
  becauseOn,
  type Cause,
  describe,
  type ErrorCause,
  nodeNameOf,
  parametersOf,
  readLog,
  restartDriver,
  showSource,
} from "./cause.ts";
import { hangs, helpWithSidecar } from "./driver-logs.ts";
import { obstacleOf } from "./hang-causes.ts";
import { featureCause, oldKernelCause, refusalCause } from "./kernel-causes.ts";
import { loginCause, refusedCause, unnamedCause } from "./login-causes.ts";
import { brokenMountCause, inUseCause, oldLockCause } from "./node-causes.ts";
import { inUsePattern } from "./observe.ts";
import type { Stage, Wait } from "./waits.ts";

interface Row {
  /** Words that name the cause. */
  readonly pattern?: RegExp;
  /**
   * What many causes share, such as an error number. It counts only if no row has words in the
   * error.
   */
  readonly vague?: RegExp;
  /** Without it, the row is for all stages. */
  readonly stage?: Stage;
  readonly cause: (seen: Observed, wait: Wait) => ErrorCause;
}

/**
 * A tenant can write the event that chooses a row, so a restart that may break the mounts of others
 * is not for copying.
 */
function mayRestart(seen: Observed, wait: Wait, when: string): Advice {
  const step = restartDriver(seen, wait, when);
  return nodeNameOf(wait) === undefined ? step : advise(step.text);
}

const spareOwnership = Object.freeze(
  advise(
    "to spare later starts this, set the Pod's securityContext.fsGroupChangePolicy to OnRootMismatch",
  ),
);

const ofClaims: readonly Row[] = [
  {
    pattern:
      /clone from snapshot is (already in progress|pending)|flatten in progress|desc = (pending|in progress)$/,
    cause: (seen, wait) => ({
      code: "VolumeCloning",
      because: "Ceph is still copying its source",
      help: [],
      ifLasting: {
        because: "Ceph has not finished copying its source, and no event shows progress",
        help: [
          advise(
            "a large source takes hours, and Ceph copies only a few at a time: see whether the pool still grows",
            command`ceph df detail`,
          ),
          readLog(seen, wait.driver, undefined),
        ],
      },
    }),
  },
  {
    pattern: /error getting handle for DataSource|snapshot \S+ is not (Ready|bound)/,
    stage: "create",
    cause: (_seen, { claim, object: { metadata } }) => {
      const kind = claim?.spec?.dataSource?.kind === "VolumeSnapshot" ? "volumesnapshot" : "pvc";
      const show = command`kubectl -n ${metadata.namespace} describe ${kind} ${claim?.spec?.dataSource?.name}`;
      const help = [
        advise(
          "the source must exist, be ready, and be no larger than the PVC; snapshots need the snapshot controller",
          show,
        ),
      ];
      return {
        code: "SourceUnusable",
        link: "Claim",
        because: "the driver cannot use its dataSource",
        help,
      };
    },
  },
  {
    pattern:
      /readOnly accessMode is supported only with content source|multi node access modes are only supported/,
    cause: () => ({
      code: "AccessModeUnsupported",
      link: "Claim",
      because: "the driver refuses its access modes",
      help: [
        advise(
          "create the PVC again with ReadWriteOnce; ReadOnlyMany needs a dataSource, and ReadWriteMany needs CephFS or volumeMode Block",
        ),
      ],
    }),
  },
  {
    pattern: /subvolume group '[^']*' does not exist/,
    stage: "create",
    cause: ({ csi }, wait) => {
      const { fsName, clusterID } = parametersOf(wait);
      const group = named(csi.profiles, clusterID)[0]?.spec.cephFs?.subVolumeGroup || csiGroup;
      const help = [
        advise(
          "create a CephFilesystemSubVolumeGroup for it, or only the group",
          command`ceph fs subvolumegroup create ${fsName} ${group}`,
        ),
      ];
      return {
        code: "SubvolumeGroupMissing",
        link: "Pool",
        because: `file system ${fsName} has no subvolume group ${group}`,
        help,
      };
    },
  },
  {
    pattern:
      /pool not found|invalid pool layout|volume not found|missing required field fsName|missing or empty pool name/,
    stage: "create",
    cause: (_seen, wait) => ({
      code: "PoolMissing",
      link: "Pool",
      because: "the driver does not find the pool or file system of its StorageClass",
      help: [
        advise("compare the class with the names in Ceph, and create it again", showSource(wait)),
      ],
    }),
  },
  {
    pattern:
      /invalid feature \S|feature \S+ requires \S+ (to be set|for mounter)|empty imageFeatures parameter/,
    cause: (_seen, wait) => ({
      code: "FeaturesRefused",
      link: "Class",
      because: `the driver refuses the imageFeatures "${parametersOf(wait)["imageFeatures"] ?? ""}"`,
      help: [
        advise(
          "create the class again; layering alone always works, fast-diff needs object-map, and that needs exclusive-lock",
          showSource(wait),
        ),
      ],
    }),
  },
  {
    pattern:
      /no available topology found|error generating accessibility requirements|none of the topology constrained pools/,
    stage: "create",
    cause: (_seen, wait) => ({
      code: "TopologyUnmatched",
      link: "Class",
      because: "the topology of its StorageClass fits no node of the driver",
      help: [
        advise(
          "the nodes need the labels that the class specifies, and the driver needs them in its domainLabels",
          showSource(wait),
        ),
      ],
    }),
  },
  {
    pattern:
      /invalid VolumeID|string underflow|missing required field (rootPath|imageFeatures|clusterID)/,
    stage: "mount",
    cause: (_seen, wait) => ({
      code: "VolumeIncomplete",
      link: "Volume",
      because: "its PersistentVolume does not say all that the driver needs",
      help: [
        advise(
          'one that a user has written needs staticVolume "true", clusterID, and rootPath or imageFeatures',
          showSource(wait),
        ),
      ],
    }),
  },
  {
    pattern: /block volume not supported/,
    cause: () => ({
      code: "AccessModeUnsupported",
      link: "Claim",
      because: "CephFS has no volumes of the volumeMode Block",
      help: [
        advise("create the PVC again with a class for RBD, or with the volumeMode Filesystem"),
      ],
    }),
  },
  {
    pattern: /has snapshots/,
    stage: "delete",
    cause: () => ({
      code: "VolumeHasSnapshots",
      because: "it still has snapshots",
      help: [
        advise(
          "it is deleted with the last of them; delete those that nobody needs",
          command`kubectl get volumesnapshots -A`,
        ),
      ],
    }),
  },
  {
    pattern: /is still attached to node/,
    stage: "delete",
    cause: () => ({
      code: "VolumeNotDetached",
      link: "Attach",
      because: "it is still attached to a node",
      help: [
        advise(
          "find the node, and bring it back or let it unmount the volume",
          command`kubectl get volumeattachments`,
        ),
      ],
    }),
  },
];

const ofNodes: readonly Row[] = [
  { pattern: inUsePattern, cause: inUseCause },
  {
    pattern:
      /stat \S*mount\S*: (permission denied|transport endpoint is not connected|stale (NFS )?file handle|input\/output error)|is not a mountpoint/i,
    stage: "mount",
    cause: brokenMountCause,
  },
  {
    pattern:
      /not found in the list of registered CSI drivers|does not contain driver|csi\.sock: connect: /,
    stage: "mount",
    cause: (seen, wait) => ({
      code: "DriverNotOnNode",
      link: "Plugin",
      because: (name) => `the kubelet of node ${name} does not reach the CSI driver ${wait.driver}`,
      help: [
        readLog(seen, wait.driver, nodeNameOf(wait)),
        mayRestart(seen, wait, "if it shows no error"),
      ],
    }),
  },
  {
    pattern:
      /failed to load rbd kernel module|modprobe of kernel module|running modprobe args|ceph filesystem not supported by the system|unknown filesystem type 'ceph'/,
    stage: "mount",
    cause: () => ({
      code: "KernelModuleMissing",
      because: (name) => `the kernel of node ${name} cannot load Ceph's module`,
      help: [
        advise(
          "load the modules rbd and ceph on the node itself, also at each boot; some distributions have them in an extra package",
        ),
      ],
    }),
  },
  {
    pattern: /feature set mismatch|unsupported krbd Feature/,
    vague: /map failed: \(6\)/,
    stage: "mount",
    cause: (seen, wait) => oldKernelCause(seen, wait) ?? featureCause(seen, wait),
  },
  {
    pattern: /adding ceph secret key to kernel failed/,
    vague: /map failed: \(22\)|mount error 22/,
    stage: "mount",
    cause: refusalCause,
  },
  {
    pattern:
      /'fsck' found errors|wrong fs type, bad option, bad superblock|Structure needs cleaning/,
    stage: "mount",
    cause: (_seen, wait) => ({
      code: "FilesystemCorrupt",
      because: "the file system in the image is damaged, or a mount option is wrong",
      help: [
        advise(
          "check mountOptions. Before any repair with fsck or xfs_repair, which can lose files, stop the Pod and take a snapshot",
          showSource(wait),
        ),
      ],
    }),
  },
  {
    pattern: /staging path \S+ does not exist on node/,
    stage: "mount",
    cause: () => ({
      code: "KubeletFolderDiffers",
      link: "Plugin",
      because: (name) => `the kubelet of node ${name} uses another directory than the driver`,
      help: [
        advise(
          "set nodePlugin.kubeletDirPath of the Driver, or ROOK_CSI_KUBELET_DIR_PATH before Rook 1.20, to the kubelet's real directory, which is no link",
        ),
      ],
    }),
  },
  {
    pattern: /is host \/dev mounted/,
    vague: /map failed: \(30\)/,
    stage: "mount",
    cause: () => ({
      code: "NodeLacksDevices",
      isGuess: true,
      because: (name) => `the driver on node ${name} cannot use the kernel's /dev or /sys`,
      help: [
        advise(
          "a node that is a container, as with kind, k3d or LXC, needs the host's /dev, and a writable /sys",
        ),
      ],
    }),
  },
  {
    pattern: /already mounted or mount point busy|apparently in use by the system/,
    stage: "mount",
    cause: () => ({
      code: "DeviceBusy",
      because: (name) => `something on node ${name} uses the device of its image`,
      help: [
        advise(
          "look there with lsblk for an old mount, and keep multipath and LVM away from /dev/rbd*",
        ),
      ],
    }),
  },
  {
    pattern: /^(\(combined from similar events\): )?Setting volume ownership/,
    cause: (_seen, wait) => ({
      code: "ChangingOwnership",
      because: "the kubelet gives each of its files to the Pod's fsGroup",
      help: [spareOwnership],
      ifLasting: {
        because:
          "the kubelet has not finished giving its files to the Pod's fsGroup, and no event shows progress",
        help: [spareOwnership, describe(wait)],
      },
    }),
  },
  {
    pattern: /container volume configuration|relabel failed|lsetxattr/,
    stage: "mount",
    cause: () => ({
      code: "RelabelingFails",
      because: "the container runtime does not finish giving each of its files an SELinux label",
      help: [
        advise(
          "with many files it runs out of time: mount with the option context=, or give the Pod seLinuxOptions.type spc_t",
        ),
      ],
    }),
  },
  {
    pattern: /it is not primary/,
    cause: () => ({
      code: "ImageNotPrimary",
      link: "Volume",
      because: "its image is the mirror of one in another cluster",
      help: [
        advise("use it in the other cluster, or fail over as docs/sites/mirroring.md describes"),
      ],
    }),
  },
  {
    pattern: /image not found|volume not found|key not found|subvolume '[^']*' does not exist/,
    vague: /mount error 2 =/,
    stage: "mount",
    cause: () => ({
      code: "VolumeGone",
      isGuess: true,
      link: "Volume",
      because: "Ceph does not have its image or subvolume, or the driver's record of it",
      help: [advise("compare the volumes with what Ceph has", command`jackdaw volumes -o wide`)],
    }),
  },
];

/** The driver runs cryptsetup only once the key service has given it the passphrase. */
const hasPassphrase = ({ failures }: Wait) => failures[0]?.message.includes("cryptsetup") === true;

const ofAccess: readonly Row[] = [
  {
    pattern: /configuration for cluster ID|failed to fetch monitor list/,
    cause: ({ operatorNamespace }) => ({
      code: "ClusterIDUnknown",
      link: "Driver",
      because: "the driver had no addresses of mons for its clusterID",
      help: [
        advise(
          "ceph-csi-operator must run, and have a ClientProfile of that name; the driver tries again only every 5 minutes",
          command`kubectl -n ${operatorNamespace} get clientprofiles,deployments`,
        ),
      ],
    }),
  },
  {
    pattern:
      /error getting secret|failed to find the secret|provided secret is empty|secrets cannot be nil or empty|missing (ID|key) field/,
    cause: (seen, wait) => loginCause(seen, wait) ?? unnamedCause(seen, wait),
  },
  {
    vague: /map failed: \(13\)/,
    stage: "mount",
    cause: (seen, wait) => loginCause(seen, wait) ?? oldLockCause(seen, wait),
  },
  {
    vague:
      /ret=-(1|13),|RADOS permission|map failed: \(1\)|mount error (1|13) =|ceph mount failed with \((1|13)\)/,
    cause: (seen, wait) => loginCause(seen, wait) ?? refusedCause(seen, wait),
  },
  {
    vague: /ret=-108,|\(108\) Cannot send/,
    cause: (seen, wait) => ({
      code: "DriverBlocklisted",
      link: "Client",
      because: "Ceph has blocklisted the client that the driver uses",
      help: [
        mayRestart(seen, wait, "to get a new client"),
        advise("if the kernel's client is blocklisted, drain and reboot the node"),
      ],
    }),
  },
  {
    vague: /ret=-(28|122),|Disk quota exceeded/,
    cause: () => ({
      code: "QuotaReached",
      link: "Pool",
      because: "its pool or subvolume group is full, or has reached its quota",
      help: [
        advise(
          "raise the quota, or delete data (docs/disks/free-space.md)",
          command`ceph df detail`,
        ),
      ],
      follows: ["osdsFull", "quotaReached"],
    }),
  },
  {
    // the driver has these words in every error of an encrypted volume, also in those of Ceph
    vague: /encryption kms|passphrase|cryptsetup/i,
    cause: (seen, wait) => ({
      code: "EncryptionFailed",
      because: undefined,
      help: [
        ...(hasPassphrase(wait)
          ? []
          : [advise("check encryptionKMSID of the class, and the key service that it refers to")]),
        readLog(seen, wait.driver, nodeNameOf(wait)),
      ],
    }),
  },
];

/** All rows, of which the earlier ones win. */
export const errorRows: readonly Row[] = [...ofClaims, ...ofNodes, ...ofAccess];

/** The row for the message of an event; undefined if there is none. */
export function rowFor(at: Stage, message: string): Row | undefined {
  const rows = errorRows.filter(({ stage = at }) => stage === at);
  // the words around the driver's error have the names that users gave to their volumes and classes
  const error = message
    .slice(Math.max(0, message.indexOf("rpc error")))
    .replaceAll(/volumes=\[[^\]]*\]|StorageClass "[^"]*"/g, "");
  return (
    rows.find(({ pattern }) => pattern?.test(error)) ?? rows.find(({ vague }) => vague?.test(error))
  );
}

/** The figures with which the kubelet and the driver of CephFS report their work. */
const workDone = /processed \d+ files|percentage cloned=[\d.]+/;

/**
 * Whether a wait is still young, or its recent events count work up. Kubernetes combines events
 * only if their texts differ.
 */
function mayGetOn({ now }: Observed, { since, object, failures }: Wait): boolean {
  if (now - (since ?? Date.parse(object.metadata.creationTimestamp)) < patienceMs) return true;
  const reports = failures.filter(
    ({ message, at }) => now - at < patienceMs && workDone.test(message),
  );
  const figures = new Set(reports.map(({ message }) => workDone.exec(message)?.[0]));
  return figures.size > 1 || reports.some(({ message }) => message.startsWith("(combined from"));
}

/** The cause that the newest error with a row names, with that error. */
export function errorCause(seen: Observed, wait: Wait): Cause | undefined {
  for (const { message } of wait.failures) {
    const row = rowFor(wait.stage, message);
    if (row === undefined) continue;
    const { ifLasting, ...cause } = { detail: message, ...row.cause(seen, wait) };
    if (ifLasting !== undefined)
      return mayGetOn(seen, wait) ? { ...cause, isPassing: true } : { ...cause, ...ifLasting };
    if (!cause.isGuess || row.pattern?.test(message)) return cause;
    const hint = advise(`this error may mean that ${becauseOn(cause, nodeNameOf(wait))}`);
    return { ...cause, because: undefined, help: [hint, ...cause.help] };
  }
  return undefined;
}

/** What is left to say if neither facts nor a row name a cause. */
export function lastCause(seen: Observed, wait: Wait): Cause {
  const node = nodeNameOf(wait);
  const unknown = wait.failures.find(({ message }) => !hangs.test(message));
  if (
    wait.stage === "resize" &&
    wait.failures.every(({ message }) => /external controller/.test(message))
  ) {
    const help = [
      advise(
        "the driver's provisioner needs a container csi-resizer that runs, and has its permissions",
      ),
      describe(wait),
    ];
    return { code: "VolumeWaiting", because: "no resizer has answered", help };
  }
  const log = readLog(seen, wait.driver, node);
  const ofKernel = wait.failures.find(({ message }) => /map failed|mount error/.test(message));
  // the kernel reports a refused key as a missing MDS
  const login = wait.failures.some(({ message }) => message.includes("rpc error"))
    ? loginCause(seen, wait)
    : undefined;
  if (login !== undefined) return { ...login, detail: wait.failures[0]?.message };
  const old = oldKernelCause(seen, wait);
  if (old && ofKernel) return { ...old, detail: ofKernel.message, help: [...old.help, log] };
  if (unknown !== undefined)
    return {
      code: "VolumeError",
      because: undefined,
      detail: unknown.message,
      help: [...helpWithSidecar(unknown), describe(wait), log],
    };
  const [newest] = wait.failures;
  const isInCeph = wait.failures.some(({ message }) => !/timed out waiting for/.test(message));
  if (!isInCeph) {
    const isAttaching = newest?.message.includes("external-attacher") === true;
    const ofFiles =
      wait.pod?.spec?.securityContext?.fsGroup === undefined || isAttaching ? [] : [manyFiles];
    const help = [
      ...ofFiles,
      describe(wait),
      isAttaching ? readLog(seen, wait.driver, undefined) : log,
    ];
    return {
      code: "VolumeWaiting",
      because: undefined,
      detail: newest?.message ?? "no event says why",
      help,
    };
  }
  const { because, help } = obstacleOf(seen, wait);
  const again = mayRestart(seen, wait, "if a call still hangs after the repair");
  return {
    code: "DriverHangs",
    link: "Client",
    because,
    detail: newest?.message,
    help: [...help, log, again],
  };
}

const manyFiles = Object.freeze(
  advise(
    "if the volume has many files, the kubelet may be giving them to fsGroup: set securityContext.fsGroupChangePolicy to OnRootMismatch",
  ),
);
