import { formatMonHost, monAddressAt } from "../../ceph/mon-host.ts";
import { identityOf } from "../../daemons/identity.ts";
import { names } from "../../daemons/names.ts";
import type { BuildContext } from "../../daemons/pod/context.ts";
import { ownerReference } from "../../daemons/pod/metadata.ts";
import { type PlacedMon } from "../../kinds/ceph-cluster/for-recovery.ts";
import { ConfigMap, Secret, type Stored } from "../../kube/index.ts";
import { tenantOf } from "../../reconcile/cluster/tenant.ts";
import { savedStoreOf } from "../backup/contents.ts";
import { createMissing, missingObjects } from "../backup/restore-objects.ts";
import {
  decide,
  isQuorumInDoubt,
  type Located,
  lostFilesystems,
  missingOsds,
  type Plan,
  type Refusal,
  type Survey,
  storesToSetAside,
} from "./decide.ts";
import { explainClaims, explainPlan, explainRefusal, explainSurvey, lostInRebuild } from "./explain.ts";
import {
  clusterOf,
  explainBackup,
  explainMissing,
  lostSince,
  mendSecret,
  otherSecrets,
  requireFittingFlags,
  requireFittingSecrets,
  restoreClaims,
  savedCluster,
} from "./from-backup.ts";
import { appFor, podName, removePods, startPods } from "./node-pods.ts";
import { type FoundOsd, type NewMon, type NodeActions, type OnNode, onNodeBy } from "./node-program.ts";
import { declaredFilesystems, requireStoppableMons, type Site, siteOf, survey } from "./observe.ts";
import { RecoveryError, type RecoveryOptions, type RecoveryTools } from "./recovery.ts";
import { awaitOperator, hasIdentity, pause, placeMon, startOsds, stopDaemons, writeEndpoints, writeKeys } from "./write.ts";

/** What all steps of one run use. */
interface Run extends RecoveryTools {
  readonly options: RecoveryOptions;
  readonly site: Site;
  readonly onNode: OnNode;
  /** The hostname of the node on which a place is read. */
  readonly hostOf: (place: string) => string;
}

/**
 * Brings back the mons and the identity of a namespace's cluster; the operator does the rest. Every step is idempotent and follows from
 * what the nodes and Kubernetes have, so a run that was killed is simply repeated. Resolves to false if the user has declined.
 *
 * @throws RecoveryError, KubeError
 */
export async function recover(tools: RecoveryTools, options: RecoveryOptions): Promise<boolean> {
  const { kube, say } = tools;
  const { namespace, backup, isDryRun } = options;
  if (backup !== undefined) {
    requireFittingFlags(backup, options);
    if (!(await restoreClaims(tools, backup, isDryRun))) return isDryRun;
  }
  const cluster = (await tenantOf(kube, namespace)) ?? (backup && savedCluster(backup));
  if (cluster === undefined) return pauseInAdvance(tools, options);
  const site = await siteOf(kube, cluster, options);
  const app = appFor(options);
  try {
    const claims = site.places.flatMap((place) => place.claims);
    say(`Looking at ${site.nodes.length} nodes${claims.length === 0 ? "" : ` and ${claims.length} claims`} …`);
    const hostOf = await startPods(tools, site, app);
    return await recoverAt({
      ...tools,
      options,
      site,
      onNode: onNodeBy(tools.exec, namespace, (place) => podName(app, place)),
      hostOf,
    });
  } finally {
    await removePods(tools, namespace, app);
  }
}

/** Without the pause, a new CephCluster would begin to form an empty cluster on the old disks. */
async function pauseInAdvance({ kube, say, confirm }: RecoveryTools, { namespace, isDryRun }: RecoveryOptions): Promise<boolean> {
  say(`Namespace ${namespace} has no CephCluster. The command will make the operator leave the next one alone.`);
  if (isDryRun) return true;
  if (!(await confirm())) return false;
  await pause(kube, namespace);
  throw new RecoveryError("now create the CephCluster and its other objects as they were, and run the command again");
}

async function recoverAt(run: Run): Promise<boolean> {
  const { kube, say, options, site } = run;
  const { namespace, backup } = options;
  const found = await surveyRunning(run);
  const others = backup ? await otherSecrets(kube, run.onNode, site, backup) : [];
  const wrong = others.filter(({ isWrong }) => isWrong);
  for (const line of [...explainSurvey(found), ...(backup ? explainBackup(backup, found, others) : [])]) say(line);
  const plan = planFor(run, found);
  const missing = backup ? await missingObjects(kube, backup) : [];
  await requireFittingSecrets(run.onNode, site, missing);
  if (
    plan.type === "identity" &&
    missing.length + wrong.length === 0 &&
    found.recovery === undefined &&
    (await hasIdentity(kube, namespace, plan.fsid, await keysOf(run, plan.store)))
  ) {
    say(`Cluster ${plan.fsid} has its mons and its identity: there is nothing to recover.`);
    return true;
  }
  await propose(run, plan, found);
  for (const line of await explainMissing(run, missing)) say(line);
  for (const { live } of wrong)
    say(`Secret ${live.metadata.name} does not open its claim, and will get the backup's passphrase, which does.`);
  if (options.isDryRun) return true;
  if (!(await run.confirm())) return false;

  const sign = await pause(kube, namespace);
  await createMissing(kube, missing);
  for (const secret of wrong) await mendSecret(kube, secret);
  const context = await ownedByLiveCluster(run);
  say("Waiting until the operator leaves the cluster alone …");
  await awaitOperator(run, context, sign);
  const done = await carryOut({ ...run, site: { ...site, context } }, plan, sign);
  await startOsds(kube, namespace);
  await kube.delete(ConfigMap, { namespace, name: names.recovery });
  say(`Cluster ${plan.fsid} is recovered, and the operator starts its daemons; watch it with: kubectl -n ${namespace} get cephcluster -w`);
  say("If Kubernetes has lost PersistentVolumes or bucket claims, go on with: jackdaw recover volumes, and jackdaw recover buckets");
  if (done.type !== "identity") for (const line of explainClaims(site.monsOnClaims)) say(line);
  if (options.without.length > 0) say(`The recovery has left out: ${options.without.join(", ")}`);
  if (done.type === "rebuild") for (const line of ["The command could not bring back:", ...lostFor(options)]) say(line);
  return true;
}

/** The site may be that of the backup's CephCluster. Kubernetes would delete objects whose owner has that one's UID. */
async function ownedByLiveCluster({ kube, site: { context } }: Run): Promise<BuildContext> {
  const cluster = await tenantOf(kube, context.namespace);
  if (cluster === undefined) throw new RecoveryError("somebody has deleted the CephCluster meanwhile; run the command again");
  return { ...context, clusterName: cluster.metadata.name, owner: ownerReference(cluster) };
}

const lostFor = ({ backup }: RecoveryOptions) => (backup ? lostSince(backup) : lostInRebuild);

/** With Ceph's defaults, a mon leaves its quorum 10 s after the last answer of the others. */
const leaseMs = 20_000;

/** Looks at daemons that may run. A mon that is still in quorum after its lease has had an answer from a majority. */
async function surveyRunning({ kube, onNode, site, clock, say }: Run): Promise<Survey> {
  const found = await survey(kube, onNode, site);
  if (!isQuorumInDoubt(found)) return found;
  say("Waiting whether the quorum lasts …");
  await clock.sleep(leaseMs);
  // sound mons now have every map that the OSDs had before
  return { ...(await survey(kube, onNode, site)), osds: found.osds };
}

function planFor({ options, site }: Run, found: Survey): Plan {
  const plan = decide(found, options.backup ? { ...options, fsid: clusterOf(options.backup, found) } : options);
  if ("refusal" in plan) throw refused(plan.refusal);
  const { mon, network } = site.context.spec;
  const asksForClaims = mon.claim !== undefined || Object.keys(mon.zones?.claims ?? {}).length > 0;
  // there, the operator would start the new mon on an empty claim
  if (plan.type !== "identity" && asksForClaims && network.hostNetwork)
    throw new RecoveryError(
      "on the host network, the operator cannot start a recovered mon while the spec asks for claims; remove each volumeClaimTemplate below spec.mon, run the command again, and then add them again",
    );
  return plan;
}

const refused = (refusal: Refusal) => new RecoveryError(explainRefusal(refusal));

const keysOf = ({ onNode }: Run, { place, name }: Located<{ readonly name: string }>) => onNode(place, "keys", { store: name });

type NewMons = Exclude<Plan, { type: "identity" }>;

async function propose({ kube, say, options }: Run, plan: Plan, found: Survey): Promise<void> {
  if (plan.type !== "identity") await requireStoppableMons(kube, options.namespace);
  for (const line of explainPlan(plan, found, lostFor(options))) say(line);
}

/** Decides again before each step that stops daemons, and after it: only stopped daemons show all. Returns the plan that it has followed. */
async function carryOut(run: Run, confirmed: Plan, sign: Stored<ConfigMap>): Promise<Plan> {
  const { kube, say, site, onNode } = run;
  const { fsid } = confirmed;
  // the quorum may have returned while the user was asked
  let plan = confirmed.type === "identity" ? confirmed : await planAgain(run, confirmed, await surveyRunning(run));
  while (plan.type !== "identity") {
    const { type } = plan;
    say(type === "rebuild" ? "Stopping all daemons …" : "Stopping the mons …");
    await stopDaemons(run, site.context.namespace, fsid, type === "rebuild");
    say("Comparing the stores with the OSDs …");
    const found = await survey(kube, onNode, site, fsid);
    for (const line of explainSurvey(found)) say(line);
    const running = [...found.stores, ...found.damaged].find(({ state }) => state !== "stopped");
    if (running !== undefined)
      throw new RecoveryError(
        `mon ${running.name} still runs on node ${run.hostOf(running.place)}, without a Pod of this cluster; stop it`,
      );
    plan = await planAgain(run, plan, found);
    if (plan.type === type) return replaceMons(run, plan, found, sign).then(() => plan);
  }
  await writeKeys(kube, site.context, fsid, await keysOf(run, plan.store));
  return plan;
}

/** Asks the user again if another way is needed that stops daemons. */
async function planAgain(run: Run, confirmed: Plan, found: Survey): Promise<Plan> {
  const plan = planFor({ ...run, options: { ...run.options, fsid: confirmed.fsid } }, found);
  if (plan.type === confirmed.type || plan.type === "identity") return plan;
  run.say("The nodes now show that another way is needed.");
  await propose(run, plan, found);
  if (await run.confirm()) return plan;
  throw new RecoveryError(`the recovery is not finished; run the command again, or delete ConfigMap ${names.recovery} to give up`);
}

async function replaceMons(run: Run, plan: NewMons, found: Survey, sign: Stored<ConfigMap>): Promise<void> {
  const { kube, say, site, onNode } = run;
  const { fsid } = plan;
  const mon = await (plan.type === "rebuild" ? rebuild(run, plan, found, sign) : restore(run, plan, sign));
  // this also proves that a mon starts on the new store, before the old ones move
  const keys = await keysOf(run, { place: plan.type === "rebuild" ? plan.node : run.hostOf(plan.store.place), name: mon.id });
  const folder = `set-aside/${sign.metadata.creationTimestamp.replaceAll(":", "")}`;
  for (const { place, name } of storesToSetAside(found, fsid, mon.id)) {
    say(`Moving the store of mon ${name} on ${place} to ${folder} …`);
    await onNode(place, "setAside", { stores: [name], folder });
  }
  say("Writing the endpoints and the identity …");
  await writeEndpoints(kube, site, mon);
  await writeKeys(kube, site.context, fsid, keys);
}

function newMon({ id, address, port }: PlacedMon, { metadata }: Stored<ConfigMap>): NewMon {
  return { name: id, addresses: formatMonHost([monAddressAt(address, port)]), recovery: metadata.uid };
}

async function restore(run: Run, { store, name }: Extract<Plan, { type: "restore" }>, sign: Stored<ConfigMap>): Promise<PlacedMon> {
  const mon = await placeMon(run.kube, run.site, name, run.hostOf(store.place), store.mons[store.name]);
  if (name !== store.name) {
    run.say(`Preparing mon ${name} at ${mon.address} from a copy of mon ${store.name} on ${store.place} …`);
    await run.onNode(store.place, "prepare", { ...newMon(mon, sign), store: store.name });
  } else if (mon.address !== store.mons[name]) {
    const remedy = `delete ConfigMap ${names.recovery} while the operator is stopped, and run the command again`;
    throw new RecoveryError(`mon ${name} was prepared for the address ${store.mons[name]}, but now has ${mon.address}; ${remedy}`);
  }
  return mon;
}

async function rebuild(run: Run, plan: Extract<Plan, { type: "rebuild" }>, found: Survey, sign: Stored<ConfigMap>): Promise<PlacedMon> {
  const { kube, say, site, onNode, options } = run;
  const { fsid, osds, node, name } = plan;
  let collected = await collect(run, fsid, osds);
  // the disk of a removed OSD would bring its key for an id that another OSD may have now
  const current = osds.filter(({ uuid }) => collected.osds.some((osd) => osd.uuid === uuid));
  if (current.length < osds.length) collected = await collect(run, fsid, current);
  const missing = missingOsds({ fsid, osds: collected.osds }, found, options);
  if (missing !== undefined) throw refused(missing);
  const filesystems = lostFilesystems(collected.pools, await declaredFilesystems(kube, site.context, options.backup), options);
  if (!Array.isArray(filesystems)) throw refused(filesystems);

  const secret = await kube.get(Secret, { namespace: site.context.namespace, name: names.identity });
  const kept = [secret && identityOf(secret), options.backup?.identity].find((each) => each?.fsid === fsid);
  const keys = kept && { "mon.": kept.monKey, "client.admin": kept.adminKey };
  const saved = options.backup && savedStoreOf(options.backup);
  const mon = await placeMon(kube, site, name, node);
  say(`Rebuilding the store for mon ${name} at ${mon.address} on ${node} …`);
  await onNode(node, "rebuild", { ...newMon(mon, sign), fsid, maps: collected.maps, keys, filesystems, saved });
  return mon;
}

/** Sends one store from place to place, and lets each add the maps and keys of its OSDs. */
async function collect(
  { say, onNode, site }: Run,
  fsid: string,
  osds: readonly Located<FoundOsd>[],
): Promise<ReturnType<NodeActions["collect"]>> {
  const readable = osds.filter(({ epoch }) => epoch !== undefined);
  let collected: ReturnType<NodeActions["collect"]> | undefined;
  for (const [place, own] of Map.groupBy(readable, (osd) => osd.place)) {
    say(`Collecting the maps of the OSDs on ${place} …`);
    const claimPassphrases = site.claimPassphrases.get(place) ?? [];
    collected = await onNode(place, "collect", { fsid, claimPassphrases, maps: collected?.maps, uuids: own.map(({ uuid }) => uuid) });
  }
  if (collected === undefined) throw refused({ type: "osdsMissing", ids: osds.map(({ id }) => id) });
  return collected;
}
