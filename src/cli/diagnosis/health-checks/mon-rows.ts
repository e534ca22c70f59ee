import { firstKernelWith } from "../../../operator/cluster/for-commands.ts";
import { type Advice, advise, command } from "../../../operator/daemons/trouble/advice.ts";
import { type Named, type Row, seeWhyDown, setOption, toMute } from "./row.ts";

/**
 * A kubelet evicts Pods when its disk has less space left than this, in percent, so a lower limit
 * for the mons would warn too late.
 */
const leastMonPercent = 10;
/** Ceph's default for that limit. */
const usualMonPercent = 30;

const freeMonSpace: Readonly<Advice> = advise(
  "free space on the file system of `dataDirHostPath` on the mon's node, such as unused images and old logs, or enlarge it or the mon's PVC; delete nothing in that directory",
);
export const helpWithClocks: Readonly<Advice> = advise(
  "let all nodes use the same time servers (NTP, chrony); Ceph may need 5 minutes to notice",
  command`ceph time-sync-status`,
);
const seeCrashes = [
  advise("list the crashes; `ceph crash info ID` shows one", command`ceph crash ls-new`),
  advise("when you have read them, end the warning", command`ceph crash archive-all`),
] as const;
const disableModule = "disable the module in `mgr.modules` of the CephCluster";
const keysPage = ({ isRook }: Named) =>
  isRook ? "Rook's page on CephX key rotation" : "docs/operate/keys.md";

/** The checks of mons, mgrs and their modules, keys, versions and crashes. */
export const monRows: readonly Row[] = [
  {
    codes: ["MON_CLOCK_SKEW"],
    severity: "warning",
    meaning:
      "the clocks of the mons' nodes differ; with a larger difference, the mons lose their quorum and refuse logins",
    remedy: () => [helpWithClocks],
    explains: ["clock"],
  },
  {
    codes: ["MON_DISK_CRIT"],
    severity: "fault",
    meaning: "a mon stops when so little space is left, and without most mons all clients stop",
    remedy: () => [freeMonSpace],
    explains: ["monDisk", "mon"],
  },
  {
    codes: ["MON_DISK_LOW"],
    severity: "warning",
    meaning: "the disk with a mon's store fills up; the mon stops when 5% are left",
    remedy: (named) => [
      freeMonSpace,
      named.monFreePercent > leastMonPercent
        ? setOption(named, "if the disk is large and its use is steady", [
            "mon",
            "mon_data_avail_warn",
            String(leastMonPercent),
          ])
        : undefined,
      named.monFreePercent > usualMonPercent
        ? advise(
            "if more than 30% are left, a user has raised that percentage; a value in the ConfigMap `rook-config-override` wins over the spec",
          )
        : undefined,
    ],
    follows: ["monDisk"],
  },
  {
    codes: ["DEGRADED_STRETCH_MODE"],
    severity: "fault",
    meaning: "one site is lost, and all new data exists only in the other",
    remedy: () => [
      advise("bring back the site's nodes, or its network; Ceph then uses it again by itself"),
    ],
    follows: ["mon", "osd"],
    explains: ["mon", "osd"],
  },
  {
    codes: ["RECOVERING_STRETCH_MODE"],
    severity: "progress",
    meaning: "a lost site is back, and gets the writes that it has missed",
    remedy: () => [advise("stop no node until it has ended")],
    follows: ["copies"],
  },
  {
    codes: ["MON_NETSPLIT"],
    severity: "warning",
    meaning: "some mons cannot reach each other, so one more failure may end their quorum",
    remedy: () => [
      advise(
        "check the network, firewalls and NetworkPolicies between these mons, for the ports 3300 and 6789",
      ),
    ],
    follows: ["mon"],
  },
  {
    codes: ["MON_DOWN"],
    severity: "fault",
    meaning: "a mon is out of quorum; clients work while most mons are in it",
    remedy: (named) => [
      seeWhyDown(named, "CephCluster"),
      advise(
        "stop no other node with a mon; after 10 minutes the operator replaces this one, if another node can take it",
      ),
    ],
    follows: ["mon", "clock"],
  },
  {
    codes: ["MON_COLOCATED"],
    severity: "warning",
    meaning: "several mons have one address, so they fail together",
    remedy: () => [
      advise("add nodes, and set `mon.allowMultiplePerNode` of the CephCluster to false"),
    ],
  },
  {
    codes: ["MON_MSGR2_NOT_ENABLED"],
    severity: "warning",
    meaning: "a mon speaks only the old protocol, which cannot encrypt connections",
    remedy: () => [
      advise(
        "if the nodes can reach the mons' port 3300, enable the new one",
        command`ceph mon enable-msgr2`,
      ),
    ],
  },
  {
    codes: [
      "MON_LOCATION_NOT_SET",
      "NONEXISTENT_MON_CRUSH_LOC_STRETCH_MODE",
      "INCORRECT_NUM_BUCKETS_STRETCH_MODE",
    ],
    severity: "warning",
    meaning:
      "the sites of mons and OSDs do not fit stretch mode, so the cluster may not survive the loss of one",
    remedy: () => [
      advise(
        "OSDs must be in exactly the two data zones of `mon.stretchCluster`; compare the nodes' labels",
        command`ceph osd tree`,
      ),
    ],
  },
  {
    codes: ["STRETCH_MODE_BUCKET_WEIGHT_IMBALANCE", "UNEVEN_WEIGHTS_STRETCH_MODE"],
    severity: "warning",
    meaning: "both sites store all data, so the smaller one is full first",
    remedy: () => [
      advise("add disks to the smaller site; see their weights", command`ceph osd tree`),
    ],
  },
  {
    codes: ["MGR_DOWN"],
    severity: "fault",
    meaning:
      "without a mgr, mounted volumes work, but Ceph's figures are stale, and CephFS volumes cannot be created or mounted",
    remedy: (named) => [seeWhyDown(named, "CephCluster")],
    follows: ["mgr"],
  },
  {
    codes: ["MGR_MODULE_ERROR"],
    severity: "fault",
    meaning: "a module of the mgr has stopped, but data is safe",
    remedy: ({ isModuleAlwaysOn, isModuleOfCephfs }) => [
      advise(
        `${isModuleOfCephfs ? "CephFS needs the module `volumes` for its PVCs, so " : ""}restart the modules, by a failover of the mgr`,
        command`ceph mgr fail`,
      ),
      advise(
        `if it fails again, correct what its error reports, or ${isModuleAlwaysOn ? "look for it in the notes of newer Ceph versions: this module is always on" : disableModule}`,
      ),
    ],
    explains: ["module"],
  },
  {
    codes: ["MGR_MODULE_DEPENDENCY"],
    severity: "warning",
    meaning:
      "Ceph's image is missing something that a module of the mgr needs, so the module does not run",
    remedy: () => [advise(`use another image in \`cephVersion.image\`, or ${disableModule}`)],
  },
  {
    codes: ["RECENT_MGR_MODULE_CRASH"],
    severity: "warning",
    meaning: "a module of the mgr has crashed within two weeks; data is safe",
    remedy: () => [
      ...seeCrashes,
      advise(
        `if it returns, ${disableModule}; the module \`rook\` often causes it, and storage does not need it`,
      ),
    ],
    follows: ["module"],
  },
  {
    codes: ["RECENT_CRASH"],
    severity: "warning",
    meaning: "a daemon has crashed within two weeks; Kubernetes restarts such daemons",
    remedy: ({ commonNode }) => [
      commonNode === undefined
        ? undefined
        : advise(
            `several daemons have crashed, all on ${commonNode}: test its memory, and read its kernel's log for faults of the hardware`,
          ),
      ...seeCrashes,
    ],
  },
  {
    codes: ["DAEMON_OLD_VERSION"],
    severity: "warning",
    meaning: "an update has not reached all daemons for a week",
    remedy: ({ isRook }) => [
      advise(
        `${isRook ? "the operator's log" : "the message of the CephCluster"} says what it waits for; see the daemons`,
        command`ceph versions`,
      ),
    ],
  },
  {
    codes: ["OSD_UPGRADE_FINISHED"],
    severity: "warning",
    meaning: "all OSDs run a new version, but do not use its features yet",
    remedy: () => [
      advise(
        "the operator sets `require_osd_release` at the end of the update; check that it runs, and that no OSD is left",
      ),
    ],
    follows: ["osd"],
  },
  {
    codes: ["AUTH_INSECURE_SERVICE_KEY_TYPE", "AUTH_INSECURE_SERVICE_TICKETS"],
    severity: "warning",
    meaning: "daemons or tickets have keys of the insecure type aes; the cluster works",
    remedy: (named) => [
      advise(
        `rotate the keys with \`security.cephx.daemon\` of the CephCluster; see ${keysPage(named)}`,
      ),
    ],
    explains: ["keys"],
  },
  {
    codes: ["AUTH_INSECURE_ROTATING_SERVICE_KEY_TYPE"],
    severity: "warning",
    meaning: "the keys that protect Ceph's tickets have the insecure type aes; the cluster works",
    remedy: (named) => [
      advise(
        `wait; Ceph replaces these keys within 3 hours after the daemons have got new keys; see ${keysPage(named)}`,
      ),
    ],
    follows: ["keys"],
  },
  {
    codes: [
      "AUTH_INSECURE_CLIENT_KEY_TYPE",
      "AUTH_INSECURE_KEYS_ALLOWED",
      "AUTH_INSECURE_KEYS_CREATABLE",
    ],
    severity: "warning",
    meaning: `clients may have keys of the insecure type aes, the only one that kernels before Linux ${firstKernelWith.aes256k} know`,
    remedy: (named) => [
      advise(`if all clients know aes256k, rotate their keys; see ${keysPage(named)}`),
      toMute,
    ],
    follows: ["keys"],
  },
  {
    codes: ["AUTH_EMERGENCY_CIPHERS_SET"],
    severity: "warning",
    meaning: "an option for emergencies overrides which types of keys the mons accept",
    remedy: () => [
      advise(
        "once all keys work, remove `mon_auth_emergency_allowed_ciphers` from the mons' options, and restart them one by one",
      ),
    ],
  },
  {
    codes: ["AUTH_INSECURE_GLOBAL_ID_RECLAIM"],
    severity: "warning",
    meaning: "old clients log in in a way that lets others take over their sessions",
    remedy: () => [
      advise(
        "update the kernel or Ceph's libraries of these clients; forbidding it first would lock them out",
      ),
    ],
    explains: ["reclaim"],
  },
  {
    codes: ["AUTH_INSECURE_GLOBAL_ID_RECLAIM_ALLOWED"],
    severity: "warning",
    meaning: "the mons accept an insecure login, which only clients from before 2021 need",
    remedy: (named) => [
      setOption(named, "if you have no such client", [
        "mon",
        "auth_allow_insecure_global_id_reclaim",
        "false",
      ]),
    ],
    follows: ["reclaim"],
  },
  {
    codes: ["AUTH_BAD_CAPS"],
    severity: "fault",
    meaning: "Ceph cannot read the capabilities of a user, and refuses what that user asks",
    remedy: () => [
      advise("correct `caps` of its CephClient, or the user's capabilities in Ceph if it has none"),
    ],
  },
  {
    codes: ["HIGH_DEBUG_LEVEL"],
    severity: "warning",
    meaning: "daemons log so much that they are slow, and fill their nodes' disks",
    remedy: () => [
      advise(
        "lower the `debug_` options, in `cephConfig` if they are there; see them",
        command`ceph config dump`,
      ),
    ],
  },
  {
    codes: ["DASHBOARD_DEBUG"],
    severity: "warning",
    meaning: "the dashboard's errors show internals, which may be secret",
    remedy: () => [
      advise(
        "switch the option `mgr/dashboard/debug` off, in `cephConfig.mgr` if it is there, and restart the active mgr",
      ),
    ],
  },
  {
    codes: ["TELEMETRY_CHANGED"],
    severity: "warning",
    meaning: "a new version would report more to the Ceph project than you have agreed to",
    remedy: () => [
      advise(
        "agree again, as Ceph's page on telemetry describes, or stop the reports",
        command`ceph telemetry off`,
      ),
    ],
  },
  {
    codes: [
      "ALERTS_SMTP_ERROR",
      "MGR_INFLUX_NO_SERVER",
      "MGR_INFLUX_DB_LIST_FAILED",
      "MGR_INFLUX_SEND_FAILED",
      "MGR_INFLUX_QUEUE_FULL",
      "MGR_ZABBIX_NO_SERVER",
      "MGR_ZABBIX_SEND_FAILED",
    ],
    severity: "warning",
    meaning: "a module of the mgr cannot deliver its mail or metrics; data is safe",
    remedy: () => [
      advise(`correct the module's server in \`cephConfig.mgr\`, or ${disableModule}`),
    ],
  },
  {
    codes: ["MGR_INSIGHTS_WARNING"],
    severity: "warning",
    meaning: "the module `insights` could not collect its whole report; data is safe",
    remedy: () => [advise(`correct what its error reports, or ${disableModule}`)],
  },
  {
    codes: ["NVMEOF_GATEWAY_DOWN"],
    severity: "fault",
    meaning: "the other gateways of its group, if any, serve the namespaces of this one",
    remedy: (named) => [seeWhyDown(named, "CephNVMeOFGateway")],
    follows: ["nvmeof"],
  },
  {
    codes: ["NVMEOF_SINGLE_GATEWAY"],
    severity: "warning",
    meaning: "the clients of a group wait whenever its only gateway restarts",
    remedy: () => [advise("set `instances` of the CephNVMeOFGateway to 2 or more")],
  },
  {
    codes: ["NVMEOF_GATEWAY_DELETING"],
    severity: "warning",
    meaning: "a removed gateway still has namespaces, which another one serves meanwhile",
    remedy: () => [
      advise(
        "move them to the load balancing group of another gateway, if the gateways do not do that by themselves",
      ),
    ],
  },
];
