import { recommendedVersions } from "../../../operator/ceph/known-faults.ts";
import { type Advice, advise, command } from "../../../operator/daemons/trouble/advice.ts";
import {
  addSpace,
  checkDisk,
  offer,
  type Row,
  replaceOsd,
  seeWhyDown,
  setOption,
  toMute,
  unsetFlags,
} from "./row.ts";

/**
 * The types of buckets in Ceph's default CRUSH map. Each has a check for a bucket whose OSDs are
 * all down.
 */
const bucketTypes: readonly string[] = [
  "HOST",
  "CHASSIS",
  "RACK",
  "ROW",
  "PDU",
  "POD",
  "ROOM",
  "DATACENTER",
  "ZONE",
  "REGION",
  "ROOT",
];
const raiseQuota: Readonly<Advice> = advise(
  "raise `quotas` in the pool's spec, add disks, or delete data (docs/disks/free-space.md); see the usage",
  command`ceph df detail`,
);

/** The checks of OSDs: their state, flags, space, network and disks. */
export const osdRows: readonly Row[] = [
  {
    codes: ["OSD_DOWN", ...bucketTypes.map((type) => `OSD_${type}_DOWN`)],
    severity: "fault",
    meaning:
      "the data of these OSDs is missing a replica, until they return or Ceph has copied it elsewhere",
    remedy: (named) => [
      advise("bring back their nodes and disks; to list these OSDs", command`ceph osd tree down`),
      seeWhyDown(named, "CephCluster"),
      replaceOsd(named, "if a disk is lost"),
    ],
    follows: ["osd"],
    explains: ["osd"],
  },
  {
    codes: ["OSDMAP_FLAGS"],
    severity: "warning",
    meaning: "a user has set flags that keep Ceph from repairing or checking itself",
    remedy: (named) => [unsetFlags(named, "when the maintenance is over, remove them")],
    follows: ["paused", "flags"],
  },
  {
    codes: ["OSD_FLAGS"],
    severity: "warning",
    meaning:
      "flags keep Ceph from reacting when these OSDs stop or start; the operator sets `noout` while a node is drained",
    remedy: ({ flagged }) => [
      offer(
        "when the maintenance is over, remove them",
        ...flagged.map(({ who, flags }) => command`ceph osd unset-group ${flags} ${who}`),
      ),
    ],
    follows: ["osd"],
  },
  {
    codes: ["OSD_NO_DOWN_OUT_INTERVAL"],
    severity: "warning",
    meaning: "Ceph never restores the replicas of an OSD that remains down",
    remedy: (named) => [
      setOption(named, "unless you want that", ["mon", "mon_osd_down_out_interval", "600"]),
    ],
  },
  {
    codes: ["TOO_FEW_OSDS"],
    severity: "warning",
    meaning:
      "there are fewer OSDs than a pool has replicas by default, so pools may be missing replicas, or not work at all",
    remedy: (named) => [
      named.isRook
        ? advise(
            "add empty disks; see why a disk was skipped",
            command`kubectl logs -l app=rook-ceph-osd-prepare --tail=50`,
          )
        : advise("add empty disks; see why a disk was skipped", command`jackdaw disks`),
      named.osdCount === 1
        ? setOption(named, "in a test cluster with one disk", [
            "global",
            "osd_pool_default_size",
            "1",
          ])
        : undefined,
    ],
    follows: ["osd", "placement"],
  },
  {
    codes: ["OSD_FULL"],
    severity: "outage",
    meaning: "Ceph blocks all writes to the pools that use a full OSD",
    remedy: () => [
      addSpace,
      advise(
        "to be able to delete data, raise `storage.fullRatio` of the CephCluster slightly, and lower it afterwards",
      ),
    ],
    follows: ["osdsFull"],
    explains: ["osdsFull"],
  },
  {
    codes: ["POOL_FULL"],
    severity: "outage",
    meaning: "Ceph blocks all writes to a pool that has reached its quota, or has a full OSD",
    remedy: () => [raiseQuota],
    follows: ["osdsFull", "quotaReached"],
  },
  {
    codes: ["OSD_BACKFILLFULL", "POOL_BACKFILLFULL"],
    severity: "warning",
    meaning:
      "Ceph moves no data to these OSDs, so it may be unable to restore the replicas of a lost disk",
    remedy: () => [addSpace],
    follows: ["osdsFull", "nearlyFull"],
    explains: ["nearlyFull"],
  },
  {
    codes: ["OSD_NEARFULL", "POOL_NEARFULL"],
    severity: "warning",
    meaning: "one full OSD will stop all writes to its pools",
    remedy: () => [
      addSpace,
      advise(
        "if only a few are full, check that the balancer is on",
        command`ceph balancer status`,
      ),
    ],
    follows: ["osdsFull", "nearlyFull"],
  },
  {
    codes: ["POOL_NEAR_FULL"],
    severity: "warning",
    meaning: "a pool is close to its quota, at which Ceph blocks all writes to it",
    remedy: () => [raiseQuota],
    follows: ["quotaReached"],
  },
  {
    codes: ["OSD_OUT_OF_ORDER_FULL"],
    severity: "fault",
    meaning: "the limits for space are in the wrong order, so writes may stop without a warning",
    remedy: () => [
      advise(
        "let `storage.nearFullRatio`, `backfillFullRatio` and `fullRatio` of the CephCluster ascend, below 0.97; see the present ones",
        command`ceph osd dump`,
      ),
    ],
    follows: ["osdsFull"],
  },
  {
    codes: ["OSD_UNREACHABLE"],
    severity: "fault",
    meaning:
      "the addresses of these OSDs are outside `public_network`, so clients may not reach them",
    remedy: () => [
      advise(
        "let `network.addressRanges.public` of the CephCluster cover all nodes, and remove another `public_network` from the mons, then restart these OSDs one at a time",
      ),
      advise(
        `with IPv6, Ceph 19 before 19.2.3 also reports addresses that are inside the range; then only mute the check in \`healthCheck.muteHealthWarning\`, and update to ${recommendedVersions[19]}`,
      ),
    ],
    explains: ["network"],
  },
  {
    codes: ["OSD_SLOW_PING_TIME_FRONT", "OSD_SLOW_PING_TIME_BACK"],
    severity: "warning",
    meaning:
      "OSDs answer each other slowly, so clients are slow too; the warning can remain for 15 minutes after a restart",
    remedy: () => [
      advise(
        "check the network between these nodes for lost packets, overload and different MTUs, and the nodes for a lack of CPU",
      ),
    ],
    follows: ["osd"],
    explains: ["network"],
  },
  {
    codes: ["SLOW_OPS", "REQUEST_STUCK", "REQUEST_SLOW"],
    severity: "fault",
    meaning: "requests have waited for more than 30 s, and the applications that sent them hang",
    remedy: ({ daemon, spareMonPod }) => [
      offer("see what they wait for", command`ceph tell ${daemon} ops`),
      offer(
        "a mon can keep a request whose client is gone; if only a mon is named, restart it",
        command`kubectl delete pod ${spareMonPod}`,
      ),
      advise(
        "if the daemons share a node, check its disks, load and clock; otherwise the network between the nodes, and its MTU",
      ),
    ],
    follows: ["inactive", "osdsFull", "paused", "network", "clock", "osd", "mon"],
    explains: ["slow"],
  },
  {
    codes: [
      "BLOCK_DEVICE_STALLED_READ_ALERT",
      "DB_DEVICE_STALLED_READ_ALERT",
      "WAL_DEVICE_STALLED_READ_ALERT",
    ],
    severity: "warning",
    meaning: "a disk has needed seconds for a read within the last day, as failing disks do",
    remedy: (named) => [checkDisk, replaceOsd(named, "if it happens again")],
    explains: ["slowDisk"],
  },
  {
    codes: ["BLUESTORE_SLOW_OP_ALERT"],
    severity: "warning",
    meaning:
      "a disk was slow within the last day; one slow operation is enough, and consumer SSDs often have one",
    remedy: (named) => [
      checkDisk,
      setOption(named, "if the disks are sound", [
        "osd",
        "bluestore_slow_ops_warn_threshold",
        "10",
      ]),
    ],
    follows: ["slowDisk"],
  },
  {
    codes: ["OSD_TOO_MANY_REPAIRS"],
    severity: "warning",
    meaning:
      "Ceph has repaired many unreadable objects from other replicas, so the disk is probably failing",
    remedy: (named) => [checkDisk, replaceOsd(named, "if it has errors")],
  },
  {
    codes: ["BLUESTORE_SPURIOUS_READ_ERRORS"],
    severity: "warning",
    meaning:
      "a read was wrong, and right at the second attempt; no data is lost, but the disk, its controller or the memory may be faulty",
    remedy: () => [checkDisk],
  },
  {
    codes: ["DEVICE_HEALTH_TOOMANY"],
    severity: "fault",
    meaning: "Ceph expects so many disks to fail that it cannot empty all of them",
    remedy: (named) => [
      advise("add disks first; see which ones fail", command`ceph device ls`),
      replaceOsd(named, "then"),
    ],
    explains: ["failingDisks"],
  },
  {
    codes: ["DEVICE_HEALTH_IN_USE"],
    severity: "warning",
    meaning: "Ceph has marked the OSD of a failing disk out, but the OSD still has data",
    remedy: () => [
      addSpace,
      advise("keep the disk until `ceph osd safe-to-destroy` allows its removal"),
    ],
    follows: ["failingDisks"],
  },
  {
    codes: ["DEVICE_HEALTH"],
    severity: "warning",
    meaning: "Ceph expects a disk to fail soon",
    remedy: (named) => [
      advise("see when; `ceph device info DEVICE` has the details", command`ceph device ls`),
      replaceOsd(named, "before then"),
    ],
    follows: ["failingDisks"],
  },
  {
    codes: ["DEVICE_FAULT_ON", "DEVICE_IDENT_ON"],
    severity: "warning",
    meaning: "a user has switched on the light of a disk",
    remedy: () => [
      advise(
        "switch it off when you have found the disk; see which",
        command`ceph device ls-lights`,
      ),
    ],
  },
  {
    codes: ["BLUESTORE_DISK_SIZE_MISMATCH"],
    severity: "warning",
    meaning: "the disk has another size than the OSD has recorded, so the OSD may crash",
    remedy: (named) => [replaceOsd(named, "while all other OSDs are up")],
  },
  {
    codes: ["BLUEFS_SPILLOVER", "BLUESTORE_BLUEFS_OVERSIZED"],
    severity: "warning",
    meaning:
      "an OSD has more metadata than planned; what does not fit on its fast device makes it slower, but is safe",
    remedy: (named) => [
      offer(
        "compact it, which slows the OSD down for minutes",
        command`ceph tell ${named.daemon} compact`,
      ),
      replaceOsd(named, "to give it a larger metadata device"),
    ],
  },
  {
    codes: [
      "BLUESTORE_FREE_FRAGMENTATION",
      "BLUESTORE_FRAGMENTATION",
      "BLUEFS_LOW_SPACE",
      "BLUEFS_AVAILABLE_SPACE",
    ],
    severity: "warning",
    meaning:
      "the free space of an OSD is in small pieces, which slows it down, and can stop it before it is full",
    remedy: (named) => [addSpace, replaceOsd(named, "if it gets worse")],
  },
  {
    codes: ["BLUESTORE_NO_COMPRESSION"],
    severity: "warning",
    meaning: "an OSD cannot load the algorithm for compression that a pool asks for",
    remedy: () => [
      advise(
        "use an image that has it in `cephVersion.image`, or another `compression_algorithm` in the pool's `parameters`",
      ),
    ],
  },
  {
    codes: [
      "OSD_FILESTORE",
      "BLUESTORE_LEGACY_STATFS",
      "BLUESTORE_NO_PER_POOL_OMAP",
      "BLUESTORE_NO_PER_PG_OMAP",
    ],
    severity: "warning",
    meaning:
      "an OSD has the format of an old version; new ones cannot start with FileStore, and otherwise only the figures of usage suffer",
    remedy: (named) => [replaceOsd(named, "to renew the format")],
  },
  {
    codes: ["OSD_ORPHAN"],
    severity: "warning",
    meaning: "the CRUSH map lists an OSD that no longer exists",
    remedy: () => [
      advise(
        "remove its entry with `ceph osd crush rm`, which moves some data; it is marked DNE",
        command`ceph osd tree`,
      ),
    ],
  },
  {
    codes: ["OLD_CRUSH_TUNABLES", "OLD_CRUSH_STRAW_CALC_VERSION", "OSD_NO_SORTBITWISE"],
    severity: "warning",
    meaning: "the cluster has kept a setting of a very old version",
    remedy: () => [
      advise(
        "change it as Ceph's page of health checks describes, at a quiet time: much data may move",
      ),
      toMute,
    ],
  },
];
