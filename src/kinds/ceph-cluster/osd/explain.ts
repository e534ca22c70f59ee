import { layoutOf } from "../../../api/ceph-cluster/osd-settings.ts";
import type { SpecProblem } from "../../../api/shared/spec-problem.ts";
import { visible } from "../../../ceph/quote.ts";
import { nodeRefusal } from "../../../daemons/diagnosis/node-refusal.ts";
import { sayObjects, sayShortly, sayTime, sayTrouble, sayTroubles, type Troubled } from "../../../daemons/diagnosis/trouble.ts";
import { timeOfDay } from "../../../daemons/pod/pods.ts";
import { hostnameOf } from "../../../daemons/pod/schedulable-nodes.ts";
import { sayHold, sayMoving, sayProgress } from "../../../daemons/rollout/explain.ts";
import type { Rollout } from "../../../daemons/rollout/roll-out.ts";
import { sayProblems } from "../../../reconcile/status/say-problems.ts";
import { names } from "../pass/names.ts";
import type { ClusterEvent } from "../pass/reasons.ts";
import type { World } from "../pass/world.ts";
import { placementOf } from "../pods/placement.ts";
import type { PlacedOsd } from "../storage/placed-osd.ts";
import { type DeviceSelection, selectionOf, selectsAnything } from "../storage/storage-nodes.ts";
import { whyNotStop } from "../storage/why-not-stop.ts";
import type { MisplacedHost, OverweightOsd } from "./crush/misplaced.ts";
import { explainRefusal, explainRefusalOfClaim } from "./devices/device-refusal.ts";
import type { OthersKept } from "./devices/others-kept.ts";
import type { OverriddenField } from "./devices/overridden-selection.ts";
import type { Preparation } from "./devices/prepare.ts";
import { mostRequestBytes, prepareJobNames } from "./devices/prepare-job.ts";
import { abandonAnnotation, type StoreSearch } from "./devices/store-search.ts";
import { storeSearchName } from "./devices/store-search-job.ts";
import { explainOsdExit, isLabelUnreadable, requestCommand } from "./explain-exit.ts";
import { isNodeGone } from "./is-node-gone.ts";
import { sayKey } from "./keys/say-key.ts";
import type { OsdFindings, RefusedDevice } from "./osd-findings.ts";
import type { PassphraseRisk } from "./passphrase-risks.ts";
import type { OsdHold } from "./rollout/hold.ts";
import { osdTrouble } from "./trouble.ts";

/** The progress while OSDs are down; names each of them, and each device and node that cannot be used. */
export function sayStarting(findings: OsdFindings): string {
  const { wanted, running, rollout, isDue } = findings;
  const { held, progress } = rollout;
  const { told, sentences } = sayDown(findings);
  const up = `${running.length} of ${wanted.length} up`;
  const moving = rollout.moving.filter((daemon) => !told.has(daemon));
  return [
    progress === undefined ? `Starting OSDs: ${up}` : `Updating OSDs: ${sayProgress(progress)}, ${up}`,
    ...(progress === undefined || moving.length === 0 ? [] : [sayMoving({ moving })]),
    ...sentences,
    ...(progress === undefined || held === undefined || !isDue || moving.length > 0 ? [] : [sayHold(held, sayOsdHold)]),
    ...sayJobTroubles(findings),
    ...sayUnfulfilled(findings),
  ].join("; ");
}

/** For Jobs that failed to inspect or prepare devices. */
export function sayPreparationFailed(findings: OsdFindings): string {
  return [`Preparing OSDs: ${sayJobTroubles(findings).join("; ")}; the operator retries every 30 s`, ...sayUnfulfilled(findings)].join(
    "; ",
  );
}

/** For Jobs that are running. */
export function sayPreparing(findings: OsdFindings): string {
  const isSmooth = (each: Preparation) => each.state === "preparing" && each.hasStarted && each.troubled === undefined;
  const smooth = findings.looks.filter(({ preparation }) => isSmooth(preparation));
  const claims = findings.claims.filter(({ preparation }) => isSmooth(preparation)).map(({ name }) => name);
  const said = [
    ...(smooth.length === 0 ? [] : [`inspecting the devices of ${sayObjects(smooth.map(({ node }) => node.hostname))}`]),
    ...(claims.length === 0 ? [] : [`preparing PersistentVolumeClaim ${sayObjects(claims)}`]),
  ];
  return `Preparing OSDs: ${[...said, ...sayJobTroubles(findings), ...sayUnfulfilled(findings)].join("; ")}`;
}

/** For a spec that names devices or nodes that the operator cannot use, while all other OSDs are up. */
export function sayDevicesRefused(findings: OsdFindings): string {
  // a missing node would have at least one
  const lacking = findings.unknown.length + findings.unusable.length + sayTooLarge(findings).length;
  const all = findings.wanted.length + sum(findings.refused.filter(({ named }) => named)) + lacking;
  return [`Starting OSDs: ${findings.running.length} of ${lacking === 0 ? "" : "at least "}${all} up`, ...sayUnfulfilled(findings)].join(
    "; ",
  );
}

/** For a spec that requests OSDs and gets none. */
export function sayNoDevices(findings: OsdFindings): string {
  return ["Starting OSDs: no device can be used", ...sayNone(findings)].join("; ");
}

function sayJobTroubles({ looks, claims, world }: OsdFindings): string[] {
  const troubled = [...looks, ...claims].flatMap(({ preparation }) => ("troubled" in preparation ? (preparation.troubled ?? []) : []));
  return sayTroubles(troubled, world.now);
}

/** What the spec names and the operator cannot use. */
function sayUnfulfilled(findings: OsdFindings): string[] {
  const named = findings.refused.filter((device) => device.named);
  const ofNodes = [...sayUnusable(findings), ...sayTooLarge(findings)];
  return [...sayRefused(named), ...sayLooks(findings, named), ...ofNodes, ...sayNotWiped(findings, named)];
}

/** The nodes whose selection no Job can get; empty without such nodes. */
function sayTooLarge({ looks }: OsdFindings): string[] {
  const large = looks.flatMap(({ node, preparation }) => (preparation.state === "tooLarge" ? [{ ...node, ...preparation }] : []));
  const [first] = large;
  if (first === undefined) return [];
  const [field] = decisiveField(first.selection);
  const help = field === "devices" ? "list fewer devices, or use devicePathFilter" : "use a simpler regular expression";
  const [bytes, most] = [first.bytes, mostRequestBytes].map((count) => count.toLocaleString("en-US"));
  return [
    `the operator cannot inspect ${sayObjects(large.map(({ hostname }) => hostname))}: ${field} needs ${bytes} bytes in a variable of the Job, and Linux allows ${most}; ${help}`,
  ];
}

/** For OSDs that are changing, or that the API server keeps from changing. */
export function sayPending(rollout: Rollout<OsdHold>): string {
  const { pending, progress, rejected } = rollout;
  const some = sayMoving(rollout) || (progress === undefined || rejected === undefined ? sayObjects(pending) : "");
  const said = [progress === undefined ? "" : sayProgress(progress), some].filter((each) => each !== "");
  return `Updating OSDs: ${said.join("; ")}`;
}

/** The number of devices in these refusals. */
function sum(refused: readonly RefusedDevice[]): number {
  return refused.reduce((count, { refusal }) => count + (refusal.code === "untold" ? Number(refusal.count) : 1), 0);
}

/** Why the operator must not stop an OSD to update its Pod. */
export function sayOsdHold(hold: OsdHold): string {
  switch (hold.type) {
    case "othersLost": {
      const named = hold.lost.map(({ daemon, trouble }) =>
        trouble === undefined ? daemon : `${daemon} ${sayShortly(explainOsdExit(trouble))}`,
      );
      const said = `OSDs updated earlier did not come back: ${named.join(", ")}; fix these errors, or revert the spec change`;
      if (hold.lost.some(({ trouble }) => isLabelUnreadable(trouble))) return said;
      return `${said}; remove OSDs whose disks are lost: ${requestCommand("remove", "ID")}`;
    }
    case "passphrase":
      return "it is encrypted, and its new Pod may not get its passphrase";
    case "settling":
      return "PG states are still settling after the last restart";
    case "unclean": {
      const count = hold.states.reduce((sum, state) => sum + state.count, 0);
      const which = hold.states.slice(0, 3).map(({ state_name, count: some }) => `${some} ${state_name}`);
      return `${count} PGs are not clean (${which.join(", ")}), and upgradeOSDRequiresHealthyPGs is set`;
    }
    case "notOk":
      return whyNotStop(hold.refusal, hold.pools);
    case "until":
      return `${sayOsdHold(hold.why)}; it will be restarted anyway at ${timeOfDay(hold.until)} (continueUpgradeAfterChecksEvenIfNotHealthy)`;
  }
}

/** The event about a device that is not used. */
export function tellRefused(device: RefusedDevice): ClusterEvent {
  const unused = device.refusal.code === "untold" ? "they are not used" : "it is not used";
  return { type: "Warning", reason: "DeviceRefused", message: `${sayDevice(device)}; ${unused}` };
}

/** Reports that the operator has removed a dead OSD. */
export function sayRemoved(id: number, hostname: string): string {
  return `Removed osd.${id} of node ${hostname}: it was down, and Ceph had copied its data`;
}

const explainDevice = ({ refusal, isClaim }: RefusedDevice) => (isClaim ? explainRefusalOfClaim(refusal) : explainRefusal(refusal));

function sayDevice(refused: RefusedDevice): string {
  const { what, help, isOwn } = explainDevice(refused);
  return `${nameOf(refused)} ${isOwn ? `${what}; ${help}` : what}`;
}

/** `node1 /dev/sdb` */
function nameOf({ hostname, device, refusal }: RefusedDevice): string {
  if (refusal.code === "untold") return `${hostname} ${refusal.count} more devices`;
  return `${hostname} ${"id" in refusal && device === "" ? `the device of osd.${refusal.id}` : visible(device)}`;
}

/** The remark about devices that are not used; empty without such devices. */
export function sayNotUsed(refused: readonly RefusedDevice[]): string[] {
  if (refused.length === 0) return [];
  const some = refused.slice(0, 3).map(sayDevice).join(", ");
  return [`not used: ${some}${refused.length > 3 ? ` and ${refused.length - 3} more, see the events` : ""}`];
}

/** The remark about fields that select no devices because of others; empty without such fields. */
export function sayOverridden(overridden: readonly OverriddenField[]): string[] {
  const groups = [...Map.groupBy(overridden, ({ by }) => by)];
  const said = groups.slice(0, 3).map(([by, group]) => `${by} overrides ${sayObjects(group.map(({ field }) => field))}`);
  return said.length === 0 ? [] : [`selection of devices: ${said.join(", ")}${groups.length > 3 ? `, and ${groups.length - 3} more` : ""}`];
}

/** The same as an event. */
export function tellOverridden(overridden: readonly OverriddenField[]): ClusterEvent[] {
  const help = "remove the fields that you do not mean";
  return sayOverridden(overridden).map((remark) => ({
    type: "Warning",
    reason: "SelectionOverridden",
    message: `In the ${remark}; ${help}`,
  }));
}

/** The remark that the operator wipes no OSD of another cluster although the spec allows it; empty if it does wipe them. */
export function sayKept(kept: OthersKept): string[] {
  if (kept.type !== "unknown") return [];
  return [
    `the operator wipes no OSD of another cluster: it cannot read the fsid of CephCluster ${sayObjects(kept.clusters)}, which may own the OSD; restore its Secret ${names.identity}; delete that CephCluster only if nobody needs its data, because the operator then wipes its OSDs here`,
  ];
}

/** The same remark if a requested device contains an OSD of another cluster. */
function sayNotWiped({ kept }: OsdFindings, missed: readonly RefusedDevice[]): string[] {
  return missed.some(({ refusal }) => refusal.code === "foreign") ? sayKept(kept) : [];
}

/** The warning that the OSDs of an earlier cluster stay although the spec allows to wipe them, with both ways to go on. */
export function explainSpared({ cluster: { metadata }, context }: World, { fsid, current, unsearched }: StoreSearch): string {
  const stores = current.map(({ hostname, folder }) => `${hostname} ${context.spec.dataDirHostPath}/${visible(folder)}`);
  const jobs = unsearched.map((hostname) => storeSearchName(fsid, hostname));
  const why =
    stores.length > 0
      ? `: it can come back with the mon store in ${sayObjects(stores)}`
      : ` until it has searched ${sayObjects(unsearched)} for that cluster's mon stores (Job ${sayObjects(jobs)})`;
  const abandon = `kubectl -n ${metadata.namespace} annotate --overwrite cephcluster ${metadata.name} ${abandonAnnotation}=${fsid}`;
  return `the operator does not wipe the OSDs of cluster ${fsid}${why}; to recover that cluster, see docs/disasters.md; to destroy its data and start anew, run ${abandon}`;
}

/** The mgr, and empty file systems and object stores, store less than this. */
const leastDataBytes = 100 * 2 ** 20;

/** The warning that `wipeDevicesFromOtherClusters` is still set in a cluster with data; empty otherwise. */
export function explainWipeRisk(isSet: boolean, dataBytes: number): string[] {
  if (!isSet || dataBytes < leastDataBytes) return [];
  return [
    "cleanupPolicy.wipeDevicesFromOtherClusters is set, and the cluster has data: if Kubernetes and the mons' folders are lost, a new CephCluster with this spec wipes these OSDs; remove the field",
  ];
}

/** Why OSDs are down, and which OSDs the sentences cover. The drain step reports drained nodes. */
function sayDown({ world, wanted, running, dump, keys }: OsdFindings): { told: ReadonlySet<string>; sentences: string[] } {
  const down = wanted
    .filter((osd) => !running.includes(osd))
    .map((osd) => ({ osd, node: world.nodes.find((node) => hostnameOf(node) === osd.hostname) }));
  const lost = down.flatMap(({ osd }) => (isNodeGone(world, osd) ? [osd] : []));
  const troubled = down.flatMap(({ osd, node }) => {
    const trouble = isNodeGone(world, osd) || node?.spec?.unschedulable === true ? undefined : osdTrouble(world, osd, dump);
    const key = keys.get(osd.id);
    const told = trouble && key ? sayKey(trouble, key, osd.id) : trouble;
    return told === undefined ? [] : [{ id: osd.id, object: `osd.${osd.id} on ${osd.hostname}`, trouble: told }];
  });
  const sentences = lost.slice(0, 3).map(explainLostNode);
  const told = new Set([...lost, ...troubled].map(({ id }) => `osd.${id}`));
  return { told, sentences: [...sentences, ...sayTroubles(troubled, world.now)] };
}

function explainLostNode({ id, hostname, claims }: PlacedOsd): string {
  const help = claims
    ? `if another node can attach the volumes of its claims, delete Deployment ${names.osd(id)}, and the OSD starts there; if they are lost, replace the OSD: ${requestCommand("replace", id)}`
    : `bring it back with its disks, or move them to another storage node; if the disks are lost, remove the OSD: ${requestCommand("remove", id)}`;
  return `osd.${id}'s node ${hostname} is gone: ${help}`;
}

function sayRefused(refused: readonly RefusedDevice[]): string[] {
  const troubled = refused.map((device): Troubled => {
    const { what, help } = explainDevice(device);
    return { object: nameOf(device), trouble: { what, since: undefined, help } };
  });
  return sayTroubles(troubled, 0, 5);
}

/** The Job that inspected a node's devices: a repeated inspection has another name. */
function jobOf({ jobs }: World, hostname: string): string {
  const [first, again] = prepareJobNames(hostname);
  const has = (name: string) => jobs.some(({ metadata }) => metadata.name === name);
  return has(again) && !has(first) ? again : first;
}

/** When these devices were inspected, and when they will be again. */
function sayLooks({ world, looks }: OsdFindings, refused: readonly RefusedDevice[]): string[] {
  const asked = looks.flatMap(({ node: { hostname }, preparation }) =>
    preparation.state === "prepared" && preparation.findings && refused.some((device) => device.hostname === hostname)
      ? [{ hostname, at: preparation.findings.at }]
      : [],
  );
  const jobs = asked.map(({ hostname }) => jobOf(world, hostname));
  return asked.length === 0
    ? []
    : [
        `inspected at ${sayTime(Math.min(...asked.map(({ at }) => at)))}; inspected again within 10 minutes, or at once if you delete Job ${sayObjects(jobs)}`,
      ];
}

function sayUnusable({ world, unknown, unusable }: OsdFindings): string[] {
  const twice = unknown.filter((name) => world.nodes.some(({ metadata }) => metadata.name === name));
  const missing = unknown.filter((name) => !twice.includes(name));
  const said = [
    missing.length === 0
      ? []
      : `storage.nodes names ${sayObjects(missing.map(visible))}, but no node has this name, or this value in its label kubernetes.io/hostname; correct the name, or add the node`,
    twice.length === 0
      ? []
      : `storage.nodes lists ${sayObjects(twice)} twice, by its name and by its label kubernetes.io/hostname; list it once, with all its devices`,
  ].flat();
  return [...said, ...sayTroubles(refusals(world, unusable), world.now)];
}

/** Why there is no OSD at all. */
function sayNone(findings: OsdFindings): string[] {
  const { world, looks, refused } = findings;
  if (looks.length === 0) return sayNoNodes(world);
  if (refused.length > 0) return [...sayRefused(refused), ...sayLooks(findings, refused), ...sayNotWiped(findings, refused)];
  return looks
    .filter(({ node: { selection } }) => selectsAnything(selection))
    .slice(0, 3)
    .map(({ node: { hostname, selection } }) => {
      const [field, value] = decisiveField(selection);
      return `no device of ${hostname} matches ${field} ${value}; correct it, or add a disk and delete Job ${jobOf(world, hostname)}`;
    });
}

/** For a spec that selects devices but no usable node. */
function sayNoNodes(world: World): string[] {
  const { storage } = world.context.spec;
  const selection = selectionOf(storage);
  if (storage.useAllNodes)
    return [
      `storage.useAllNodes is true, but none of ${world.nodes.length} nodes takes OSDs`,
      ...sayTroubles(refusals(world, world.nodes.map(hostnameOf)), world.now),
    ];
  const [field, value] = decisiveField(selection);
  return [`storage.${field} is ${value}, but storage selects no nodes; set storage.useAllNodes to true, or name nodes in storage.nodes`];
}

/** The field of a selection that the operator uses, and its value. */
function decisiveField({ devices, deviceFilter, devicePathFilter }: DeviceSelection): readonly [field: string, value: string] {
  if (devices.length > 0) return ["devices", sayObjects(devices.map(({ name, fullpath }) => visible(fullpath ?? name ?? "")))];
  if (deviceFilter !== "") return ["deviceFilter", visible(deviceFilter)];
  return devicePathFilter === "" ? ["useAllDevices", "true"] : ["devicePathFilter", visible(devicePathFilter)];
}

function refusals(world: World, hostnames: readonly string[]): Troubled[] {
  const placement = placementOf(world.context, "osd");
  return hostnames.flatMap((hostname) => {
    const node = world.nodes.find((each) => hostnameOf(each) === hostname);
    const trouble = node && nodeRefusal(node, placement, "placement.osd");
    return trouble === undefined ? [] : [{ object: hostname, trouble }];
  });
}

/** Reports repeated inspections whose Jobs the API server rejects: the previous findings stay valid. */
export function sayLooksRejected(jobs: readonly Troubled[]): string[] {
  return sayTroubles(jobs, 0).map((sentence) => `cannot look for new devices: ${sentence}`);
}

/** Reports that Ceph refuses to require this release from its OSDs; `words` is Ceph's error message. */
export function sayReleaseRefused(release: string, words: string): string {
  return `Updating OSDs: Ceph refuses osd require-osd-release ${release}: ${words}`;
}

/** For a `security.kms` that the operator cannot use. */
export function sayKeyStore(problems: readonly SpecProblem[]): string {
  return `Starting OSDs: ${sayProblems(problems)}; until then the operator neither creates nor updates OSDs on encrypted volume claims`;
}

/** The warnings about encrypted OSDs that may not start again. */
export function explainRisks(risks: readonly PassphraseRisk[], now: number): string[] {
  const missing = risks.filter((risk) => risk.type === "missing");
  const failed = risks.filter((risk) => risk.type === "rotationFailed");
  const daemonsOf = (some: readonly PassphraseRisk[]) => sayObjects(some.map(({ id }) => `osd.${id}`));
  const places = [...new Set(missing.map(({ place }) => place))];
  const lost = missing.slice(0, 1).map(({ id }) => {
    const others = places.length > 1 ? ` (also ${places.length - 1} more)` : "";
    const help = `restore it, or else keep the Pods running and move the data: ${requestCommand("replace", id)}`;
    return `${daemonsOf(missing)} cannot be decrypted after a restart: ${places[0]}${others} is missing; ${help}`;
  });
  const rotations = failed.slice(0, 1).map(({ job, trouble }) => {
    const help = `the operator restarts no OSD that has not started since, until a rotation succeeds; delete the failed Job only if the stored passphrase opens the volume, or a restart loses the OSD`;
    return `the last rotation of the passphrase failed for ${daemonsOf(failed)}: Job ${job} ${sayTrouble(explainOsdExit(trouble), now)}; ${help}`;
  });
  return [...lost, ...rotations];
}

/** The warnings about OSDs that CRUSH gives the wrong data. */
export function explainPlaces(misplaced: readonly MisplacedHost[], overweight: readonly OverweightOsd[]): string[] {
  const others = ({ length }: readonly unknown[]) => (length > 1 ? ` (also ${length - 1} more OSDs)` : "");
  return [
    ...misplaced.slice(0, 1).map(({ id, host, bucket, location }) => {
      const help = `run ceph osd crush move ${host} ${location.join(" ")}`;
      return `CRUSH has osd.${id} in ${bucket}, unlike its volumes${others(misplaced)}, so copies of the same data may fail together; ${help}`;
    }),
    ...overweight.slice(0, 1).map(({ id, weight, size }) => {
      const help = `run ceph osd crush reweight osd.${id} ${size.toFixed(4)}`;
      return `osd.${id} has the CRUSH weight ${weight.toFixed(4)}, which is too much for its size${others(overweight)}, so it fills up first; ${help}`;
    }),
  ];
}

/** The remarks about settings that do not reach the OSDs of device sets. */
export function explainSets({ context: { spec } }: World, osds: readonly PlacedOsd[]): string[] {
  const { deviceSets, config } = spec.storage;
  const plain = layoutOf([config])?.isEncrypted ? deviceSets.filter(({ isEncrypted }) => !isEncrypted).map(({ name }) => name) : [];
  const pinned = osds.filter(
    ({ claims }) => claims?.isPortable === false && deviceSets.some(({ name, isPortable }) => isPortable && name === claims.set),
  );
  return [
    plain.length === 0 ? [] : `storage.config.encryptedDevice does not encrypt device set ${sayObjects(plain)}: set encrypted in the set`,
    pinned.length === 0
      ? []
      : `portable applies only to new OSDs: to make ${sayObjects(pinned.map(({ id }) => `osd.${id}`))} portable, delete one Deployment at a time, and wait while Ceph moves data`,
  ].flat();
}

/** The warning about disks whose OSDs the mons have lost. The cluster may be Ready without them. */
export function explainLostStore(refused: readonly RefusedDevice[]): string[] {
  const lost = refused.filter(({ refusal }) => refusal.code === "neverKnown");
  const what = `Ceph's maps lack the OSDs of this cluster on ${sayObjects(lost.map(nameOf))}`;
  return lost.length === 0 ? [] : [`${what}: the mons have lost their store; do not wipe these devices`];
}
