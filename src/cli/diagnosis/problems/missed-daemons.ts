// Daemons whose Pods are ready, and that do not serve according to Ceph's maps.

import { isIPv6 } from "node:net";
import type { Pod } from "../../../library/kube/index.ts";
import type { CephStatus } from "../../../operator/ceph/commands/cluster.ts";
import {
  type Filesystem,
  type MdsInfo,
  type MdsMap,
  takingOver,
} from "../../../operator/ceph/commands/fs.ts";
import { hasPgWith } from "../../../operator/ceph/pg-state.ts";
import { visible } from "../../../operator/ceph/quote.ts";
import { parseStamp } from "../../../operator/ceph/stamp.ts";
import { apps, osdOfDeployment } from "../../../operator/cluster/for-commands.ts";
import { availabilitySince } from "../../../operator/daemons/daemon-state.ts";
import { labelled, named as withName } from "../../../operator/daemons/lookups.ts";
import { boundTo, isReady, runningSince, timeOf } from "../../../operator/daemons/pod/pods.ts";
import { type Advice, advise, command } from "../../../operator/daemons/trouble/advice.ts";
import { counted, sayAre, sayObjects } from "../../../operator/text.ts";
import { helpRank } from "../health-checks/cephfs-rows.ts";
import { type Mentioned, nameOf } from "../health-checks/mentions.ts";
import {
  deploymentOf,
  formatPlaces,
  nodeOf,
  podOf,
  type Surroundings,
} from "../health-checks/places.ts";
import { helpOf, namedBy } from "../health-checks/problems.ts";
import { offer, unsetFlags } from "../health-checks/row.ts";
import { isMissed } from "../observe/ask-ceph.ts";
import { isUnready, type Observed } from "../observe.ts";
import { helpToWait, type Problem } from "../problem.ts";
import { daemonTopic, type Topic, topicOfObject } from "../topics.ts";
import { faultsOf, osdWithId } from "./ceph-faults.ts";
import { claimsOfFilesystems } from "./claims.ts";

/**
 * Milliseconds after which a daemon that Ceph misses is not just starting, or on a node whose loss
 * Kubernetes has yet to notice.
 */
export const lostMs = 300_000;
/** Milliseconds within which a mon that has started joins the quorum. */
const monStartMs = 120_000;
/** Milliseconds within which Kubernetes notices a lost node; its default is 50 s. */
const noticeMs = 60_000;
/** Milliseconds within which the kubelet of a node that is alive renews its Lease. */
const renewalMs = 15_000;
/**
 * Milliseconds for which an MDS may take over a rank. It waits up to 70 s for clients, and its
 * replay usually takes seconds.
 */
const takeoverMs = 120_000;
/**
 * What keeps daemons from serving although their Pods run. It explains why the operator waits for
 * them.
 */
export function cephCauses(seen: Observed): Problem[] {
  if (seen.ceph.type !== "answered") return [];
  const around = { ...seen.ceph.checks, deployments: seen.deployments };
  // an MDS cannot become active while its pools do not serve
  const maps = faultsOf(seen).some(({ stopsClients }) => stopsClients)
    ? []
    : (around.fsMap?.filesystems ?? []);
  return [
    ...keptDown(seen, around),
    ...maps.flatMap((filesystem) => laggyMdsProblems(seen, around, filesystem)),
    ...maps.flatMap(({ mdsmap }) => rankProblems(seen, around, mdsmap)),
  ];
}

function runs(around: Surroundings, daemon: Mentioned): boolean {
  const deployment = deploymentOf(around, daemon);
  return deployment !== undefined && !isUnready(deployment);
}

/** The OSDs that are down in Ceph although their Pods are ready. */
function downButRunning(around: Surroundings): Mentioned[] {
  return (around.osdMap?.osds ?? [])
    .flatMap(({ osd, up }) => (up === 0 ? osdWithId(osd) : []))
    .filter((osd) => runs(around, osd));
}

/**
 * OSDs that the flag `noup` keeps down: that of the cluster, their own, or that of a bucket above
 * them.
 */
function keptDown(seen: Observed, around: Surroundings): Problem[] {
  const named = namedBy(seen, around);
  const barsOf = (osd: Mentioned) => {
    const deployment = deploymentOf(around, osd);
    const buckets = (deployment && osdOfDeployment(deployment))?.crushLocation
      .split(" ")
      .map((level) => level.replace(/^.*=/, ""));
    return named.flagged.filter(
      ({ who, flags }) => flags.includes("noup") && (who === nameOf(osd) || buckets?.includes(who)),
    );
  };
  const osds = downButRunning(around).filter(
    (osd) => named.flags(["noup"]).length > 0 || barsOf(osd).length > 0,
  );
  if (osds.length === 0) return [];
  const text = "when the maintenance is over, remove it";
  const own = osds.flatMap(barsOf).map(({ who }) => command`ceph osd unset-group noup ${who}`);
  return [
    {
      severity: "fault",
      code: "OSDsKeptDown",
      summary: `${sayAre(osds.map(nameOf))} kept down by the flag noup`,
      evidence: formatPlaces(around, osds),
      help: helpOf([unsetFlags(named, text, ["noup"]), offer(text, ...own)]),
      explains: ["osd", "flags"],
    },
  ];
}

/** The topic of a daemon's Pod, if that has restarted. */
function restartsOf({ restarting }: Observed, { type, id }: Mentioned): Topic[] {
  const pods = labelled(restarting, "ceph_daemon_id", id);
  return labelled(pods, "ceph_daemon_type", type).map(topicOfObject);
}

/** The node on which all these daemons run; undefined if they run on several. */
function sharedNode(around: Surroundings, daemons: readonly Mentioned[]): string | undefined {
  const [node, ...others] = new Set(daemons.map((daemon) => nodeOf(around, daemon)));
  return others.length > 0 ? undefined : node;
}

/** ` on node3` if all these daemons run there; otherwise empty. */
function sayNode(around: Surroundings, daemons: readonly Mentioned[]): string {
  const node = sharedNode(around, daemons);
  return node === undefined ? "" : ` on ${node}`;
}

/** The topic of the node on which all these daemons run. */
function nodeTopics(around: Surroundings, daemons: readonly Mentioned[]): Topic[] {
  const node = sharedNode(around, daemons);
  return node === undefined ? [] : [`node ${node}`];
}

const isLaggy = ({ laggy_since }: MdsInfo) => laggy_since !== undefined;

/**
 * Ceph gives the rank of a silent MDS to a standby. Without a standby that answers, the MDS keeps
 * its rank and its state, and is only marked as laggy.
 */
function laggyMdsProblems(
  seen: Observed,
  around: Surroundings,
  { id, mdsmap: map }: Filesystem,
): Problem[] {
  const { standbys = [], ranked = [] } = Object.groupBy(Object.values(map.info), ({ state }) =>
    state === "up:standby-replay" ? "standbys" : "ranked",
  );
  const daemons = ranked.filter(isLaggy).map(({ name }) => ({ type: "mds", id: name }));
  const isAccepted = ({ join_fscid = -1 }: MdsInfo) =>
    map.flags_state.refuse_standby_for_another_fs !== true || [id, -1].includes(join_fscid);
  const idle = (around.fsMap?.standbys ?? []).filter(isAccepted);
  const hasStandby = [...standbys, ...idle].some((mds) => !isLaggy(mds));
  if (daemons.length === 0 || hasStandby) return [];
  // no health check mentions a laggy MDS, so `around` lacks its Pod
  const withPods = { ...around, pods: seen.workloads.pods };
  return [
    {
      severity: "outage",
      code: "MDSsLaggy",
      summary: `Clients of file system ${visible(map.fs_name)} wait: ${sayAre(daemons.map(nameOf))} laggy${sayNode(withPods, daemons)}, and no standby MDS can take over`,
      detail: `a laggy MDS no longer reports to the mons; ${mayBeLost}`,
      evidence: formatPlaces(withPods, daemons),
      help: [
        advise(
          "check that the nodes of the MDSs are up, and that they reach the mons; to see these nodes",
          command`kubectl get pods -l app=rook-ceph-mds -o wide`,
        ),
      ],
      claims: claimsOfFilesystems(seen, [map.fs_name]),
      explains: ["mds"],
      follows: ["mds"],
    },
  ];
}

/** A rank whose MDS is not active. The checks report one without an MDS. */
function rankProblems(seen: Observed, around: Surroundings, map: MdsMap): Problem[] {
  const [mds] = takingOver(map);
  if (mds === undefined) return [];
  const daemon = { type: "mds", id: mds.name };
  const since = parseStamp(map.modified);
  const isStuck = seen.now - (since ?? 0) >= takeoverMs;
  const claims = claimsOfFilesystems(seen, [map.fs_name]);
  const named = {
    ...namedBy(seen, around),
    daemon: nameOf(daemon),
    pod: podOf(around, daemon)?.metadata.name,
  };
  return [
    {
      severity: isStuck ? "outage" : "progress",
      code: "RankNotActive",
      summary: `Clients of file system ${visible(map.fs_name)} wait: the MDS of rank ${mds.rank} is in ${mds.state.replace("up:", "")}`,
      evidence: formatPlaces(around, [daemon]),
      since,
      help: isStuck ? helpOf(helpRank(named)) : [helpToWait],
      claims: isStuck ? claims : [],
      ifRepeated: { severity: "outage", claims },
      explains: ["mds"],
      follows: ["mds", ...restartsOf(seen, daemon)],
    },
  ];
}

const mayBeLost = "Kubernetes needs about a minute to notice a lost node";

/** Whether clients wait in a way that takes half a minute to show. */
function hasSlowRequests({ ceph }: Observed): boolean {
  if (ceph.type !== "answered") return false;
  const { health, pgmap } = ceph.health.status;
  return (
    Object.keys(health.checks).some((code) => /^(SLOW_OPS|OSD_SLOW_PING_TIME)/.test(code)) ||
    hasPgWith(pgmap.pgs_by_state, "laggy")
  );
}

/** Whether a daemon has started so recently that it may still be on its way into Ceph. */
function isJoining({ now }: Observed, around: Surroundings, daemon: Mentioned): boolean {
  const pod = podOf(around, daemon);
  const started = Math.max(
    availabilitySince(deploymentOf(around, daemon)) ?? 0,
    (pod && runningSince(pod)) ?? 0,
  );
  return now - started < (daemon.type === "mon" ? monStartMs : lostMs);
}

/**
 * Why it is worth waiting for a daemon that Ceph has missed at least `since` then, or else what
 * cannot be the cause. In this order:
 *
 * 1. A daemon that has just started needs time to join.
 * 2. A node that does not renew its Lease is probably lost, and Kubernetes will say so.
 * 3. If its node is alive and requests hang, waiting does not help. A broken network keeps changing
 *    the quorum and the OSD map, so their age says nothing then.
 * 4. Neither does it help if Ceph misses other daemons of its node too, which has renewed its Lease
 *    since then. Daemons do not fail together, but their network does.
 * 5. Otherwise it is a fault once Kubernetes would have noticed a lost node.
 */
function judgeAbsence(
  seen: Observed,
  around: Surroundings,
  daemon: Mentioned,
  { since, missed }: { readonly since: number; readonly missed: readonly Mentioned[] },
): { readonly reasonToWait: string } | { readonly ruledOut: string } {
  const { now, network } = seen;
  const pod = podOf(around, daemon);
  if (isJoining(seen, around, daemon))
    return { reasonToWait: `${nameOf(daemon)} has just started, and needs time to join` };
  const node = pod?.spec?.nodeName ?? boundTo(deploymentOf(around, daemon));
  const renewed = timeOf(withName(network.leases, node)[0]?.spec?.renewTime);
  const isAlive = renewed !== undefined && now - renewed <= renewalMs;
  const isSilent = renewed !== undefined && !isAlive;
  const isOverdue = now - since >= (isSilent ? lostMs : noticeMs);
  const ofSameNode = missed.filter((each) => {
    const own = podOf(around, each);
    const isServing = own !== undefined && isReady(own) && !isJoining(seen, around, each);
    return isServing && own.spec?.nodeName === node;
  });
  const isCutOff = isAlive && renewed > since && ofSameNode.length > 1;
  if (!isOverdue && !isCutOff && !(isAlive && hasSlowRequests(seen)))
    return {
      reasonToWait: isAlive ? "Ceph has only just lost it, and it may join again" : mayBeLost,
    };
  const ofNode = `${node ?? "its node"} is ready${isAlive ? " and renews its Lease" : ""}`;
  return {
    ruledOut: `the cause is neither a lost node nor a restart: ${ofNode}, and ${nameOf(daemon)} has run for minutes`,
  };
}

/**
 * The remedy for a daemon whose Pod has no address of the family on which daemons listen. A Pod's
 * status has all its addresses only on the Pod network.
 */
function helpWithFamily({ cluster }: Observed, pod: Pod): Advice[] {
  const { ipFamily, dualStack, provider } = cluster?.spec.network ?? {};
  if (dualStack || provider === "multus" || pod.spec?.hostNetwork) return [];
  const wanted = ipFamily || "IPv4";
  const familyOf = (address: string) => (isIPv6(address) ? "IPv6" : "IPv4");
  const addresses = (pod.status?.podIPs ?? []).flatMap(({ ip }) => ip ?? []);
  const [first] = addresses;
  if (first === undefined || addresses.some((each) => familyOf(each) === wanted)) return [];
  const actual = familyOf(first);
  return [
    advise(
      `network.ipFamily of the CephCluster is ${wanted}, but Pod ${pod.metadata.name} has only ${first}. If the mons use ${actual} too, set that field to ${actual}; otherwise let the Pod network assign ${wanted}`,
    ),
  ];
}

/**
 * Ceph notices a lost node before Kubernetes does. If it lasts, the daemons run, and cannot reach
 * the others.
 */
export function lostInCeph(
  seen: Observed,
  around: Surroundings,
  { quorum, quorum_names, quorum_age, osdmap }: CephStatus,
): Problem[] {
  const ready = (app: string) =>
    labelled(seen.deployments, "app", app).filter((one) => !isUnready(one));
  const lost = [
    {
      type: "mon",
      noun: "mon",
      count: ready(apps.mon).length - quorum.length,
      since: seen.now - quorum_age * 1000,
    },
    {
      type: "osd",
      noun: "OSD",
      count: ready(apps.osd).length - osdmap.num_up_osds,
      since: around.osdsChangedAt ?? 0,
    },
  ].filter(({ count }) => count > 0);
  if (lost.length === 0) return [];
  const types = lost.map(({ type }) => daemonTopic(type));
  const which = lost.map(({ count, noun }) => counted(count, noun)).join(" and ");
  const mons = ready(apps.mon).map(({ metadata }) => ({
    type: "mon",
    id: metadata.labels?.["ceph_daemon_id"] ?? "",
  }));
  const daemons = [
    ...mons.filter(({ id }) => !quorum_names.includes(id)),
    ...downButRunning(around),
  ];
  const since = Math.max(...lost.map((each) => each.since));
  // what other daemons do gives an OSD no new time
  const sinceOf = ({ type, id }: Mentioned) =>
    (type === "osd" ? around.downSince?.get(id) : undefined) ?? since;
  const verdicts = daemons.map((daemon) =>
    judgeAbsence(seen, around, daemon, { since: sinceOf(daemon), missed: daemons }),
  );
  // only the OSD map tells when a daemon has left: each later election renews the quorum's age
  const leftAt = daemons
    .filter((daemon) => daemon.type === "osd" && !isJoining(seen, around, daemon))
    .flatMap(({ id }) => around.downSince?.get(id) ?? []);
  const ruledOut = verdicts.find((each) => "ruledOut" in each)?.ruledOut;
  // without the maps, only the counts show that a daemon is missing
  const lasts = daemons.length === 0 ? seen.now - since >= lostMs : ruledOut !== undefined;
  const reason = verdicts.find((each) => "reasonToWait" in each)?.reasonToWait ?? mayBeLost;
  const pods = daemons.flatMap((daemon) => podOf(around, daemon) ?? []);
  const [ofFamily] = pods.flatMap((pod) => helpWithFamily(seen, pod));
  const ofPath = advise(
    "check the firewalls and clocks between their nodes and the others, and the MTU: if ping works, but not ping -M do -s SIZE, large packets are lost. Then read a log",
    command`kubectl logs ${pods[0]?.metadata.name}`,
  );
  const help = lasts ? (ofFamily ?? ofPath) : { ...helpToWait, text: `${reason}; to follow it` };
  return [
    {
      severity: lasts ? "fault" : "progress",
      code: "DaemonNotInCeph",
      summary: `Ceph misses ${which} that Kubernetes reports as ready${sayNode(around, daemons)}`,
      detail: ruledOut,
      since: lasts && leftAt.length > 0 ? Math.min(...leftAt) : undefined,
      evidence: formatPlaces(around, daemons),
      help: [help],
      // several daemons of one node have the same cause as all else that fails there
      explains: [...types, ...(lasts && daemons.length > 1 ? nodeTopics(around, daemons) : [])],
      follows: lasts ? types : [...types, ...daemons.flatMap((each) => restartsOf(seen, each))],
      ifRepeated: { severity: "fault" },
    },
  ];
}

/**
 * The mgrs and MDSs that have long been ready for Kubernetes, and that Ceph lacks. It has no check
 * for most standbys.
 */
export function unlistedProblems(
  seen: Observed,
  around: Surroundings,
  { mgrmap }: CephStatus,
): Problem[] {
  const settled = (type: string) =>
    labelled(seen.deployments, "app", `rook-ceph-${type}`)
      .filter((one) => !isUnready(one) && seen.now - (availabilitySince(one) ?? seen.now) >= lostMs)
      .map(({ metadata }) => ({ type, id: metadata.labels?.["ceph_daemon_id"] ?? "" }));
  const mgrs = settled("mgr").length - Number(mgrmap.available) - mgrmap.num_standbys;
  const mdss = settled("mds").filter(({ type, id }) =>
    isMissed(seen.ceph, around.fsMap ?? seen.applications.fsMap, type, id),
  );
  const lacking = [
    ...(mgrs > 0 ? [{ type: "mgr", which: counted(mgrs, "mgr") }] : []),
    ...(mdss.length > 0 ? [{ type: "mds", which: sayObjects(mdss.map(nameOf)) }] : []),
  ];
  // no health check mentions these MDSs, so `around` lacks their Pods
  const ofMdss = nodeTopics({ ...around, pods: seen.workloads.pods }, mdss);
  return lacking.map(({ type, which }) => ({
    severity: "warning",
    code: "DaemonNotInCeph",
    summary: `Ceph misses ${which} that Kubernetes reports as ready`,
    help: [
      advise(
        "check that their nodes reach the mons (firewalls and the MTU), and read their logs",
        command`kubectl logs -l app=rook-ceph-${type} --tail=50`,
      ),
    ],
    explains: [daemonTopic(type)],
    follows: [daemonTopic(type), ...(type === "mds" ? ofMdss : [])],
  }));
}

/**
 * The latest time at which an OSD may have come up, in milliseconds since 1970, by its Deployment
 * alone. It stands in for the time in the OSD map.
 */
export function latestOsdBoot({ deployments, now }: Observed): number {
  const starts = labelled(deployments, "app", apps.osd).map((each) => availabilitySince(each) ?? 0);
  return Math.min(now, Math.max(0, ...starts) + lostMs);
}
