import type { Advice } from "./advice.ts";
import { errorLines } from "./error-lines.ts";

const helpWithOldCpu =
  "this image needs a newer CPU: give a virtual machine its host's type of CPU, or replace the node, or revert the image";

/** The remedies that lead to `jackdaw recover`. */
const withRecovery = {
  otherCluster:
    "the data there belongs to another cluster, which may still use it; if that cluster is lost, jackdaw recover gets it back",
  damagedStore:
    "the mon's store is damaged or incomplete: while the other mons have a quorum, let the operator replace this one; otherwise see jackdaw recover --dry-run",
  earlierMon:
    "this mon and those who call it belong to different clusters: dataDirHostPath probably has the mon of an earlier one; see jackdaw recover --dry-run",
} as const;

/** The last words of a mon that the others have removed. */
export const removedFromMonmap = /not in monmap and have been in a quorum/;

/**
 * Errors of Ceph and the system with a known remedy. The operator's own scripts answer codes
 * instead: see `explainExit`.
 */
export const knownErrors: readonly (readonly [words: RegExp, help: string])[] = [
  [
    /aio-max-nr|io_setup.*(EAGAIN|\(11\))/i,
    "raise fs.aio-max-nr on the node, for example: sysctl -w fs.aio-max-nr=1048576",
  ],
  [
    /(failed to mkdir|creating mount source path).*read-only file system/,
    "that folder of the node is read-only: set dataDirHostPath, or the kubelet's folder for a CSI driver, to a writable one",
  ],
  [
    /read-only file ?system/i,
    "make it writable; the kernel remounts a failing disk read-only and logs the reason",
  ],
  [
    /(cannot (create|change)|changing ownership|mkdir|IO error: While)[^;]*: permission denied/i,
    "its node denies access to that directory, probably because of SELinux: set ROOK_HOSTPATH_REQUIRES_PRIVILEGED to true in the operator's Deployment",
  ],
  [
    /While lock file: .*store\.db/,
    "another process has the mon's store open: look for an old Pod or ceph-mon on the node",
  ],
  [
    /bluefs enospc|bluefs _allocate (unable|allocation failed)|ENOSPC from bluestore|(_txc_add_transaction|_do_alloc_write) .*(No space left on device|failed to allocate)/,
    "the OSD's own disk is too full or too fragmented: enlarge the disk; do not wipe it while PGs are missing replicas or chunks",
  ],
  [
    /store\.db.*no space left on device/i,
    "the mon's disk is full: free space there or enlarge it, but delete nothing in the mon's folder",
  ],
  [/no space left on device/i, "free up disk space on the node"],
  [
    /unable to find any \S+ address in networks \S+ interfaces '\w/i,
    "check that Multus runs, and that network.selectors names a network that assigns addresses",
  ],
  [
    /unable to find any \S+ address in networks/i,
    "give the node such an address, or correct network.addressRanges; if the spec lacks that network, remove it as public_network or cluster_network from the mons with ceph config rm",
  ],
  [/CPU does not support x86-64-v\d|Caught signal \(Illegal instruction\)/i, helpWithOldCpu],
  [
    /modprobe.*(Exec format error|Invalid module format)/,
    "the driver's modprobe cannot read the node's modules, which may be compressed: load rbd and ceph on the node itself, also at each boot, or update the driver",
  ],
  [
    /Module (rbd|ceph|nbd) not found/,
    "the node's kernel has no such module in /lib/modules: install the package or a kernel that has it; on NixOS, mount its folder of modules into the driver",
  ],
  [
    /failed to load rbd kernel module|modprobe.*(error|failed|not found)|(error|failed).*modprobe/i,
    "load the modules rbd and ceph on the node itself, also at each boot",
  ],
  [
    /failed to read label for .*No such file|no disk found with OSD ID|Volume group \S+ not found|could not find osd\.\d+ with|_read_bdev_label failed to open .*No such file/,
    "its disk is missing, wiped or renamed: check that its node has the disk, and that its logical volume is active",
  ],
  [
    /entity osd\.\d+ exists but key does not match/,
    "Ceph still has the key of a removed OSD with this id: if ceph osd tree does not list that OSD, remove the key with ceph auth del",
  ],
  [
    /fast devices were passed, but none are available|has insufficient free space \(\d+ extents/,
    "the metadata device or its volume group has no free space for another OSD: lower databaseSizeMB, or name a free logical volume as this disk's metadataDevice",
  ],
  [
    /has already bound to class/,
    "the OSD has another device class in Ceph than in the spec: correct deviceClass, or set storage.allowDeviceClassUpdate",
  ],
  [
    /mon_cmd_maybe_osd_create fail: .*\(22\)|unable to update_crush_location: \(22\)/,
    "Ceph refuses its CRUSH location, in which each name must be unique: a topology label of its node may repeat another, or the root's name default",
  ],
  [
    /No key available with this passphrase/,
    "its key does not open the encrypted disk: restore the key in its Secret or KMS, and keep the disk",
  ],
  [
    /hostPath type check failed: \S*kubelet/,
    "the node's kubelet has another folder, as with k0s and MicroK8s: set nodePlugin.kubeletDirPath of the Driver, or ROOK_CSI_KUBELET_DIR_PATH in Rook's settings",
  ],
  [
    /but it is not a shared mount/,
    "the CSI driver needs mount propagation: make that mount of the node shared (mount --make-rshared), also at each boot",
  ],
  [
    /failed to set ?up network for sandbox|failed to set up sandbox container/,
    "the node cannot give the Pod a network: repair its CNI plugin, or correct network.selectors",
  ],
  [
    /exec \S+: exec format error/,
    "the image is not built for the node's type of CPU, or is damaged: choose one that is, or pull it again",
  ],
  [
    /Still connecting to unix:|error connecting to CSI driver/,
    "this sidecar only waits for the driver: read the log of the Pod's container csi-rbdplugin or csi-cephfsplugin",
  ],
  [
    /https:\/\/\S+:6?443\/(api|version).*(i\/o timeout|no route to host|connection refused)/,
    "the Pod does not reach the API server: check NetworkPolicies, the Pod network, kube-proxy and the firewall of its node",
  ],
  [
    /is forbidden: User \W{1,2}system:serviceaccount:/,
    "its ServiceAccount lacks this right: apply the roles and bindings of this very release, for this namespace",
  ],
  [
    /no matches for kind|server could not find the requested resource/,
    "Kubernetes lacks this kind: apply the CRDs of this very release",
  ],
  [/make sure lvm2 package is installed/, "install the package lvm2 on the node"],
  [/metadata device \S+ is not found/, "the node has no such free device: correct metadataDevice"],
  [
    /belonging to a different ceph cluster|keyring does not match the existing keyring/,
    withRecovery.otherCluster,
  ],
  [
    removedFromMonmap,
    "the other mons have removed this one, and it cannot join again: while they have a quorum, let the operator replace it",
  ],
  [
    /on disk data includes unsupported features/,
    "a newer Ceph has written its store, which needs no repair: set cephVersion.image to the image that ran last",
  ],
  [
    /FAILED ceph_assert\(addr_mons\.count/,
    "two mons have the same address: compare ConfigMap rook-ceph-mon-endpoints with the mons' Services or nodes",
  ],
  [
    /monitor data filesystem reached concerning/,
    "the mon's disk is nearly full: free space there or enlarge it, but delete nothing in the mon's folder",
  ],
  [
    /store\.db\/CURRENT: does not exist|MonitorDBStore\.h: \d+: (FAILED|ceph_abort)/,
    withRecovery.damagedStore,
  ],
  [
    /failed to read label for .*\(5\) Input\/output error/,
    "it cannot read its disk: check the node's kernel log, the cable and SMART. If the disk has come back under another name, its logical volume still points to the old one: reboot the node",
  ],
  [
    /Unexpected IO error|(bdev\(|_read_bdev_label ).*\(5\) Input\/output error/,
    "its disk reports I/O errors: check the node's kernel log, the cable and SMART; replace the OSD once all PGs are active and clean without it",
  ],
  [
    /rocksdb.*Corruption: |bluefs (_replay invalid|_check_\w+ invalid|mount failed to replay)|_verify_csum bad|block checksum mismatch|unable to read osd superblock|failed to load OSD map|BlueFS\.cc: \d+: FAILED/,
    "the daemon's database is probably damaged: check its disk and the node's memory; replace the daemon once Ceph has all data without it",
  ],
  [
    /open got: \(16\)|open \/dev\/\S+ exclusively/,
    "something else has its disk open: look on the node for an old Pod, multipath, or a mount",
  ],
  [
    /open got: \((1|13)\)/,
    "it may not open its disk: check the device's owner and SELinux on the node, and that the Pod is privileged",
  ],
  [
    /not all labels read properly/,
    "Ceph 19 and later keep copies of the label at 1, 10, 100 and 1000 GiB, and some are missing: the disk has grown, or was wiped only in part. Try the newest patch release, or ceph-bluestore-tool repair",
  ],
  [
    /ceph-\d+\/block\) No valid bdev label found|does not match our fsid/,
    "the disk no longer has this OSD: it was wiped, or another disk has got its name",
  ],
  [
    /hit suicide timeout/,
    "a thread hung for minutes, usually on a slow or failing disk: check the node's kernel log and load",
  ],
  [
    /is another ceph-osd still running/,
    "another process has this OSD open: look for an old Pod or ceph-osd on the node",
  ],
  [
    /osd_max_markdown_count|heartbeat_check: no reply from/,
    "the OSDs do not reach each other: check the network and the firewall between the nodes, on ports 6800 to 7568",
  ],
  [
    /unable to bind.*Cannot assign requested address/,
    "its Pod does not have that address: check whether the node's address, network.provider or public_network has changed",
  ],
  [
    /failed to bind address.*Permission denied/,
    "on the host network, the RGW may not take a port below 1024: raise gateway.port and securePort",
  ],
  [
    /executable file not found in/,
    "the image lacks that program, perhaps only for this type of CPU: choose another image",
  ],
  [
    /(unable|failed) to bind.*Address (already )?in use|bind: address already in use/i,
    "another program on the node has that port: stop it, or choose another port or node",
  ],
  [
    /handle_probe ignoring fsid|cephx server client\.admin: +unexpected key/,
    withRecovery.earlierMon,
  ],
  [
    /unable to obtain rotating service keys|possible clock skew, rotating keys/,
    "its node's clock differs from the mons': let all nodes use the same time servers",
  ],
  [
    /handle_auth_bad_method/,
    "the mons refuse its key, or no longer have it: compare its keyring with ceph auth get, and check that these mons are those of its cluster",
  ],
  [
    /authenticate timed out|RADOS timed out/,
    "it gets no answer from the mons: check their quorum, and that its node reaches them on ports 3300 and 6789",
  ],
  [
    /pool_create returned \(34\)/,
    "Ceph refuses another pool, usually for too many PGs per OSD: add OSDs, or raise mon_max_pg_per_osd in cephConfig",
  ],
  [
    /Initialization timeout, failed to initialize/,
    "the RGW waited in vain for its pools: check that their PGs are active, and that its node reaches the OSDs",
  ],
  [
    /secret "rook-ceph-(crash-collector|exporter)-keyring" not found/,
    "the operator creates that Secret once it reaches the mons: see its log",
  ],
  [
    /lookup \S+( on \S+)?: .*(no such host|server misbehaving|i\/o timeout)/,
    "the Pod cannot resolve that name: check the name, and the cluster's DNS",
  ],
  [
    /leader election lost|failed to renew lease/i,
    "the API server has answered too late: check its load, the disk of etcd, and the network to it",
  ],
  [
    /flag provided but not defined|unknown flag: /,
    "its image does not fit its arguments: use the images and manifests of one release",
  ],
  [
    /too many open files/i,
    "raise fs.inotify.max_user_instances on the node, or LimitNOFILE of its container runtime",
  ],
  [
    /pthread_create failed|Thread::try_create/,
    "it may start no more threads: raise podPidsLimit of the kubelet, or kernel.pid_max",
  ],
  [
    /No udev data could be retrieved/,
    "the node needs a running udev, whose /run/udev knows its disks",
  ],
  [
    /GPT headers found|RuntimeError: .*(has a filesystem|has partitions|already prepared)/,
    "the device is not empty: choose another one, or wipe it if nobody needs its data",
  ],
  [
    /failed to add ssl_(private_key|certificate)/,
    "the RGW cannot read its certificate: the Secret in sslCertificateRef needs the certificate together with its key",
  ],
  [/cannot allocate memory|std::bad_alloc/i, "give it more memory"],
  [
    /\b(parse|read|reading)\b.*(ceph\.conf|config)|ceph\.conf.*(parse|error)/i,
    "correct ConfigMap rook-config-override",
  ],
];

/** Words of a line that reports an error. */
const telling =
  /\b(\w*error|failed|failure|cannot|could not|unable|refus\w+|denied|invalid|fatal|panic|ceph_abort_msg|corruption)\b/i;

/** Lines that only follow or accompany the actual error. */
const vague =
  /osd init failed|OSD:init: unable to mount|failed to initialize|command returned non-zero exit status|failed (to run )?ceph-volume|unable to complete|Unable to create a new OSD id|Command failed with exit code|exception caught by decorator|commit suicide|log_to_monitors|set_numa_affinity|Falling back to public interface/;

/**
 * Lines that a program may survive. They are its error only if nothing follows but the end of its
 * start.
 */
const survivable =
  /Still connecting to unix:|belonging to a different ceph cluster|handle_auth_bad_method/;

/**
 * The most informative line of a container's termination message or of the end of its log;
 * undefined if no line reports an error.
 */
export function lastWords(message: string | undefined): string | undefined {
  const lines = errorLines(message ?? "");
  const last = lines.findLast(
    (line) => !vague.test(line) && !line.includes("failed to fetch mon config"),
  );
  const fatal = lines.filter((line) => line === last || !survivable.test(line));
  for (const [words] of knownErrors) {
    const known = fatal.findLast((line) => words.test(line));
    if (known !== undefined) return known;
  }
  const exact = lines.filter((line) => !vague.test(line));
  const found = exact.length > 0 ? exact : lines;
  return (
    found.findLast((line) => telling.test(line) || line.startsWith("Caught signal")) ?? found.at(-1)
  );
}

/** The lines of a log that may be errors, without those that only accompany one. */
export function exactLines(log: string): string[] {
  return errorLines(log).filter((line) => !vague.test(line));
}

/** The lines of a log that report an error by themselves. */
export function tellingLines(log: string): string[] {
  return exactLines(log).filter((line) => telling.test(line) || remedyFor(line) !== undefined);
}

/** The remedy for a container's last words; undefined for an unknown error. */
export function remedyFor(words: string | undefined): string | undefined {
  return words === undefined ? undefined : knownErrors.find(([known]) => known.test(words))?.[1];
}

/** The remedy for an exit code that names its cause: 132 follows an illegal instruction. */
export function remedyForExitCode(code: number | undefined): string | undefined {
  return code === 132 ? helpWithOldCpu : undefined;
}

/** Whether a step of a remedy leads to `jackdaw recover`. */
export function advisesRecovery({ text, commands = [] }: Advice): boolean {
  return (
    Object.values<string>(withRecovery).includes(text) ||
    commands.some(({ program, args }) => program === "jackdaw" && args[0] === "recover")
  );
}
