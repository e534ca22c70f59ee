import { type Advice, advise, command } from "../../../operator/daemons/trouble/advice.ts";
import { plural } from "../../../operator/text.ts";
import type { PlainTopic } from "../topics.ts";
import { type Named, offer, type Row, seeWhyDown } from "./row.ts";

const seeRanks: Readonly<Advice> = advise("see the state of each MDS", command`ceph fs status`);
const raiseMemory = "raise the memory in `metadataServer.resources` of the CephFilesystem";
/** An MDS waits for the OSDs of its metadata pool. */
const ofOsds: readonly PlainTopic[] = ["inactive", "osdsFull", "quotaReached", "paused", "slow"];

/**
 * An eviction loses the client's unwritten data, and breaks all mounts of its node, so it is never
 * offered.
 */
const remount = ({ clientNode }: Named) => [
  advise(
    "restart the Pods that use the file system on the client's node; if they do not end, drain and reboot it",
  ),
  offer(
    "list that node's Pods",
    command`kubectl get pods -A --field-selector spec.nodeName=${clientNode}`,
  ),
];

/** The remedy for a rank whose MDS runs, but does not become active. */
export const helpRank = ({ daemon, pod }: Named) => [
  offer(
    "see whether it advances; a restart begins the replay again, and a reset of the journal loses data",
    command`ceph tell ${daemon} status`,
  ),
  offer("read its log", command`kubectl logs ${pod} -c mds`),
  advise(
    `if Kubernetes restarts it meanwhile, ${raiseMemory}, or disable its \`livenessProbe\` there`,
  ),
];

const helpWithCache: Readonly<Advice> = advise(
  `${raiseMemory}, which also sets the size of the cache; or restart the Pods that keep many files open`,
);

const helpWithReplayCache = ({ pod }: Named) => [
  advise(
    "this MDS is in standby-replay and has no clients, so you can restart it to empty its cache",
    command`kubectl delete pod ${pod}`,
  ),
  advise(
    "if the warning returns, set `metadataServer.activeStandby` of the CephFilesystem to false",
  ),
];

/** Why no MDS has a rank. */
function explainVacancy(named: Named): Advice {
  const { filesystem, isFilesystemStopped, standbys = 0 } = named;
  if (isFilesystemStopped) {
    const start = [
      command`ceph fs set ${filesystem} down false`,
      command`ceph fs set ${filesystem} joinable true`,
    ];
    return advise(
      "a user or an update has stopped the file system; unless a repair or that update is still under way, start it",
      ...start,
    );
  }
  if (standbys === 0) return seeWhyDown(named, "CephFilesystem");
  return advise(
    `${standbys} ${plural(standbys, "MDS is", "MDSs are")} standby, and Ceph gives the rank to none: it may be damaged, or, after an update of Ceph, their \`compat\` may not fit that of the file system`,
  );
}

/** The checks of file systems, MDSs and their clients. */
export const cephfsRows: readonly Row[] = [
  {
    codes: ["MDS_DAMAGE"],
    severity: "fault",
    meaning:
      "metadata is damaged, so some files cannot be used; a damaged rank does not start at all",
    remedy: ({ filesystem }) => [
      offer("if the rank runs, list the damage", command`ceph tell mds.${filesystem}:0 damage ls`),
      advise("check that all PGs are active and consistent, and back up what you can read"),
      advise(
        "then follow Ceph's page on disaster recovery of CephFS; its tools that reset the journal or tables lose data",
      ),
    ],
    explains: ["mds"],
  },
  {
    codes: ["MDS_ALL_DOWN"],
    severity: "outage",
    meaning: "no MDS serves a file system, so all its mounts hang",
    remedy: (named) =>
      named.helpIfPreserved ?? [
        explainVacancy(named),
        advise("if they run, check that no user has failed it", command`ceph fs dump`),
      ],
    follows: ["mds"],
    explains: ["mds"],
  },
  {
    codes: ["FS_WITH_FAILED_MDS"],
    severity: "outage",
    meaning: "a rank has lost its MDS, and no standby can take it, so its directories hang",
    remedy: (named) => [explainVacancy(named), seeRanks],
    follows: ["mds"],
    explains: ["mds"],
  },
  {
    codes: ["FS_DEGRADED", "MDS_ESTIMATED_REPLAY_TIME"],
    severity: "progress",
    meaning: "an MDS is taking over a rank, whose directories hang until it is active",
    remedy: (named) => [seeRanks, ...helpRank(named)],
    follows: ["mds", ...ofOsds],
  },
  {
    codes: ["MDS_UP_LESS_THAN_MAX"],
    severity: "warning",
    meaning: "a file system has fewer active MDSs than requested, and is slower",
    remedy: () => [
      advise(
        "if all its Pods run, compare `metadataServer.activeCount` of the CephFilesystem with Ceph's `max_mds`",
      ),
      seeRanks,
    ],
    follows: ["mds"],
  },
  {
    codes: ["MDS_INSUFFICIENT_STANDBY"],
    severity: "warning",
    meaning: "if an active MDS fails now, its file system hangs until Kubernetes has restarted it",
    remedy: () => [
      advise(
        "if all its Pods run, set `metadataServer.activeStandby` of the CephFilesystem to true, or lower Ceph's `standby_count_wanted`",
      ),
      seeRanks,
    ],
    follows: ["mds"],
  },
  {
    codes: ["MDS_READ_ONLY"],
    severity: "outage",
    meaning:
      "an MDS could not write to its metadata pool, and refuses all changes until it restarts",
    remedy: ({ pod }) => [
      advise(
        "check that this pool is not full, and that its PGs are active and consistent",
        command`ceph status`,
      ),
      offer("then restart the MDS", command`kubectl delete pod ${pod}`),
    ],
  },
  {
    codes: ["MDS_SLOW_METADATA_IO"],
    severity: "fault",
    meaning: "an MDS waits for the OSDs of its metadata pool, and its clients hang",
    remedy: ({ daemon }) => [
      offer("see for which OSDs it waits", command`ceph tell ${daemon} objecter_requests`),
      advise("check that they are up, and the network between their nodes and that of the MDS"),
    ],
    follows: [...ofOsds, "osd", "network"],
    explains: ["slowMds"],
  },
  {
    codes: ["MDS_CLIENT_LATE_RELEASE", "MDS_CLIENT_LATE_RELEASE_MANY"],
    severity: "fault",
    meaning:
      "a client does not give up its hold on files, so other clients hang when they use them",
    remedy: remount,
    follows: [...ofOsds, "slowMds"],
    explains: ["slowMds"],
  },
  {
    codes: ["MDS_SLOW_REQUEST"],
    severity: "fault",
    meaning:
      "requests to an MDS have waited for more than 30 s, and the applications that sent them hang",
    remedy: ({ daemon, pod }) => [
      offer("see what they wait for", command`ceph tell ${daemon} ops`),
      offer(
        "if the same ones wait for locks for minutes, and the MDS is not far behind on trimming, restart it; clients wait for its replay",
        command`kubectl delete pod ${pod}`,
      ),
    ],
    quotes: ["MDS_TRIM"],
    follows: [...ofOsds, "slowMds", "osd", "mon"],
    explains: ["slowMds"],
  },
  {
    codes: ["MDS_CLIENT_OLDEST_TID", "MDS_CLIENT_OLDEST_TID_MANY"],
    severity: "warning",
    meaning: "a client with a bug makes the MDS remember all its requests, which fills the journal",
    remedy: (named) => [...remount(named), advise("if it returns, update that node's kernel")],
    explains: ["journal"],
  },
  {
    codes: ["MDS_TRIM"],
    severity: "warning",
    meaning: "the journal of an MDS grows, so its next start takes longer, and needs more memory",
    remedy: ({ daemon }) => [
      offer("look for a request that blocks it", command`ceph tell ${daemon} ops`),
      advise(
        `if there is none, put the metadata pool on faster disks; before you restart the MDS, ${raiseMemory}`,
      ),
    ],
    follows: [...ofOsds, "slowMds", "journal"],
  },
  {
    codes: ["MDS_CACHE_OVERSIZED", "MDS_CLIENT_RECALL", "MDS_CLIENT_RECALL_MANY"],
    severity: "warning",
    meaning: "the cache of an MDS is larger than it should be, so the MDS may run out of memory",
    remedy: (named) => (named.isStandbyReplay ? helpWithReplayCache(named) : [helpWithCache]),
  },
  {
    codes: ["MDS_CLIENTS_LAGGY", "MDS_CLIENTS_LAGGY_MANY"],
    severity: "warning",
    meaning: "clients do not answer, and the MDS keeps their sessions because OSDs are slow",
    remedy: () => [
      advise(
        "check the network and the load of the OSDs' nodes, and whether these clients still run",
      ),
    ],
    follows: [...ofOsds, "osd", "network"],
  },
  {
    codes: ["MDS_CLIENTS_BROKEN_ROOTSQUASH"],
    severity: "fault",
    meaning: "old clients with `root_squash` in their capabilities can lose changes",
    remedy: () => [
      advise(
        "update these clients, or remove `root_squash` from `caps` of their CephClient, and mount again",
      ),
    ],
  },
  {
    codes: ["FS_INLINE_DATA_DEPRECATED", "MULTIMDS_WITH_OLDSNAPS"],
    severity: "warning",
    meaning:
      "a file system uses an old feature that Ceph no longer supports: inline data, or snapshots of Ceph 12 with several MDSs",
    remedy: () => [advise("copy its data to a new CephFilesystem")],
  },
];
