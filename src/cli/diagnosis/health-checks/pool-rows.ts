import { type Advice, advise, command } from "../../../operator/daemons/trouble/advice.ts";
import { addSpace, offer, type Row, setOption, toMute, unsetFlags } from "./row.ts";

const seeAutoscaler = command`ceph osd pool autoscale-status`;

/** For PGs whose pool asks for more failure domains than have OSDs. */
export const addDomains: Readonly<Advice> = advise(
  "if all OSDs are up, a pool needs more hosts or zones with OSDs than there are, or their sizes differ too much: add some, or change `failureDomain`, `deviceClass` or the size in its spec; compare",
  command`ceph osd pool ls detail`,
  command`ceph osd tree`,
);

/** The checks of PGs, objects and pools. */
export const poolRows: readonly Row[] = [
  {
    codes: ["PG_AVAILABILITY"],
    severity: "fault",
    meaning: "clients cannot read or write the data in these PGs",
    remedy: ({ pg }) => [
      advise(
        "bring back the OSDs that are down, and keep their disks; list the PGs",
        command`ceph pg dump_stuck inactive`,
      ),
      offer("see what one waits for", command`ceph pg ${pg} query`),
    ],
    follows: ["inactive", "osd", "placement"],
  },
  {
    codes: ["OBJECT_UNFOUND"],
    severity: "fault",
    meaning: "no OSD that is up has the newest version of some objects, and requests for them hang",
    remedy: ({ pg }) => [
      advise(
        "bring back the OSDs that are down or removed; giving the objects up loses their data, and is the last resort",
      ),
      offer("list the objects", command`ceph pg ${pg} list_unfound`),
    ],
    follows: ["osd", "unfound"],
    explains: ["unfound"],
  },
  {
    codes: ["PG_DAMAGED", "OSD_SCRUB_ERRORS"],
    severity: "fault",
    meaning: "a scrub has found replicas that are unreadable or differ",
    remedy: ({ damaged: { safe, doubtful, unlisted } }) => [
      offer(
        "where the scrub has marked the bad replica and the others agree, a repair is safe; it takes as long as a deep scrub",
        ...safe.map((pg) => command`ceph pg repair ${pg}`),
      ),
      offer(
        "where it has not, a repair may keep the wrong replica; back up the data, and compare the replicas",
        ...doubtful.map((pg) => command`rados list-inconsistent-obj ${pg}`),
      ),
      offer(
        "where Ceph lists no object, scrub again, and read the log of the PG's first OSD",
        ...unlisted.map((pg) => command`ceph pg deep-scrub ${pg}`),
      ),
      advise("check the disk with the bad replica, and replace it if this happens again"),
    ],
  },
  {
    codes: ["PG_RECOVERY_FULL", "PG_BACKFILL_FULL"],
    severity: "fault",
    meaning:
      "Ceph cannot restore or move replicas, because the OSDs that should get them are too full",
    remedy: () => [addSpace],
    follows: ["osdsFull", "nearlyFull", "noSpace"],
  },
  {
    codes: ["PG_DEGRADED"],
    severity: "progress",
    meaning:
      "some data has fewer replicas than requested, so the next failure may stop its clients, or lose it",
    remedy: () => [
      advise("stop no node until Ceph has restored them", command`ceph status`),
      addDomains,
    ],
    follows: ["copies", "inactive", "osd", "placement", "unfound"],
  },
  {
    codes: ["OBJECT_MISPLACED"],
    severity: "warning",
    meaning: "data has all its replicas, and moves to other OSDs",
    remedy: (named) => [
      advise("it ends by itself"),
      unsetFlags(named, "unless a flag stops it", ["norebalance", "nobackfill"]),
    ],
    follows: ["osd", "copies", "norebalance", "nobackfill"],
  },
  {
    codes: ["MON_DISK_BIG"],
    severity: "warning",
    meaning:
      "a mon's store is large, usually because the mons keep all maps while PGs are not clean",
    remedy: ({ daemon }) => [
      offer(
        "once all PGs are clean, compact one mon at a time",
        command`ceph tell ${daemon} compact`,
      ),
    ],
    follows: ["copies"],
  },
  {
    codes: ["PG_NOT_DEEP_SCRUBBED", "PG_NOT_SCRUBBED"],
    severity: "warning",
    meaning: "scrubs are late, so damaged replicas remain unnoticed; Ceph scrubs only clean PGs",
    remedy: (named) => [
      unsetFlags(named, "remove the flags that stop them", ["noscrub", "nodeep-scrub"]),
      offer("scrub a PG now", command`ceph pg deep-scrub ${named.pg}`),
      setOption(named, "if the disks are too slow for one deep scrub a week", [
        "global",
        "osd_deep_scrub_interval",
        "1209600",
      ]),
    ],
    follows: ["noscrub", "nodeep-scrub", "copies"],
  },
  {
    codes: ["POOL_SCRUB_FLAGS"],
    severity: "warning",
    meaning: "a pool is not scrubbed, so its damaged replicas remain unnoticed",
    remedy: () => [
      advise('set `noscrub` and `nodeep-scrub` to "false" in the `parameters` of its spec'),
    ],
  },
  {
    codes: ["PG_SLOW_SNAP_TRIMMING"],
    severity: "warning",
    meaning: "snapshots are deleted faster than the OSDs free their space",
    remedy: (named) => [
      unsetFlags(named, "remove the flag that stops it", ["nosnaptrim"]),
      advise("take and delete snapshots less often"),
    ],
    follows: ["nosnaptrim"],
  },
  {
    codes: ["PENDING_CREATING_PGS", "TOO_MANY_PGS"],
    severity: "warning",
    meaning:
      "many PGs cost memory and slow down recovery, and above the limit Ceph creates no more",
    remedy: () => [
      advise(
        "add disks, delete unused pools, or lower `pg_num` and `pg_num_min` in the pools' `parameters`; see the pools",
        seeAutoscaler,
      ),
      advise(
        "if the OSDs have memory to spare, raise `cephConfig.global.mon_max_pg_per_osd` of the CephCluster",
      ),
    ],
    follows: ["osd"],
  },
  {
    codes: [
      "POOL_TOO_FEW_PGS",
      "POOL_TOO_MANY_PGS",
      "MANY_OBJECTS_PER_PG",
      "TOO_FEW_PGS",
      "POOL_PG_NUM_NOT_POWER_OF_TWO",
      "SMALLER_PGP_NUM",
    ],
    severity: "warning",
    meaning: "the number of PGs does not suit a pool, so OSDs fill and work unevenly; data is safe",
    remedy: () => [
      advise(
        'set `pg_autoscale_mode` to "on" in the pool\'s `parameters`, which moves data; if the list omits pools, give every pool a `deviceClass`',
        seeAutoscaler,
      ),
    ],
  },
  {
    codes: ["POOL_TARGET_SIZE_BYTES_OVERCOMMITTED", "POOL_HAS_TARGET_SIZE_BYTES_AND_RATIO"],
    severity: "warning",
    meaning:
      "the expected sizes of pools exceed the cluster or contradict each other, so the autoscaler chooses badly",
    remedy: () => [
      advise(
        'lower `target_size_bytes` in the pools\' `parameters`, or set it to "0"; see the pools',
        seeAutoscaler,
      ),
    ],
  },
  {
    codes: ["POOL_NO_REDUNDANCY"],
    severity: "warning",
    meaning: "a pool has one replica, so one lost disk loses its data",
    remedy: () => [
      advise(
        "raise `replicated.size` in its spec; for `.mgr`, create a CephBlockPool with that `spec.name`",
      ),
      toMute,
    ],
  },
  {
    codes: ["POOL_APP_NOT_ENABLED"],
    severity: "warning",
    meaning: "a pool does not say what uses it; data is safe",
    remedy: () => [
      advise(
        "the operator marks its own pools; mark another one as rbd, cephfs or rgw with `ceph osd pool application enable`",
      ),
    ],
  },
  {
    codes: ["LARGE_OMAP_OBJECTS"],
    severity: "warning",
    meaning:
      "an index or a log is so large that its recovery blocks clients; the log of an OSD reports it as a large omap object",
    remedy: () => [
      advise(
        "give that bucket's index more shards, trim the usage log of RGW, or split that directory; the next deep scrub ends the warning",
      ),
    ],
  },
  {
    codes: ["BLAUM_ROTH_W_IS_NOT_PRIME"],
    severity: "fault",
    meaning: "the erasure code of a pool has a parameter with which a recovery can damage data",
    remedy: () => [
      advise(
        "copy its data to a new pool with the default code before you replace or remove a disk",
      ),
    ],
  },
  {
    codes: ["CACHE_POOL_NEAR_FULL", "CACHE_POOL_NO_HIT_SET"],
    severity: "warning",
    meaning: "a cache tier cannot free any space, so its clients may have to wait",
    remedy: () => [
      advise(
        "the operator manages no cache tiers, and Ceph has deprecated them; flush and remove it as Ceph's manual describes",
      ),
    ],
  },
];
