// Makes the plan of a recovery, looks for all that speaks against it, and shows it to the user.

import { ConfigMap, Node, Pod } from "../../../library/kube/index.ts";
import { withDefaults } from "../../../operator/api/ceph-cluster/defaults.ts";
import { namedByLabel } from "../../../operator/cluster/for-recovery.ts";
import { names } from "../../../operator/daemons/names.ts";
import { backupKey } from "../../../operator/reconciler/cluster-access/recovery.ts";
import { daemonsIn } from "../../cluster/ceph.ts";
import {
  decide,
  isQuorumInDoubt,
  newName,
  type Plan,
  type Rebuild,
  type Survey,
} from "./decide.ts";
import { explainPlan, explainRefusal, explainRisks } from "./explain.ts";
import { explainFilesystems } from "./explain-filesystems.ts";
import { explainOsdObstacles } from "./explain-start.ts";
import { withSeveralRanks } from "./filesystems.ts";
import { foresee } from "./foresee.ts";
import { clusterOf } from "./from-backup.ts";
import { findImageObstacles } from "./image-obstacles.ts";
import { declaredFilesystems, hiddenQuorum, survey, unstoppable } from "./observe.ts";
import { operatorRefusal } from "./operator.ts";
import { formerCluster, osdObstacles } from "./osd-obstacles.ts";
import { RecoveryError, refusalFor } from "./recovery.ts";
import { tooFewNodes } from "./rook.ts";
import type { Run } from "./run-context.ts";
import { mustStopFor, runs } from "./write.ts";

/** Whether only the stores of stopped OSDs can show that the mons need nothing. */
export const mustOpen = (plan: Plan) => plan.type === "identity" && plan.mustOpen;

/** With Ceph's defaults, a mon leaves its quorum 10 s after the last answer of the others. */
const leaseMs = 20_000;

/**
 * Looks at daemons that may run. A mon that is still in quorum after its lease has had an answer
 * from a majority.
 */
export async function surveyRunning(
  { kube, onNode, site, clock, say }: Run,
  opensOsdsOf?: string,
): Promise<Survey> {
  const found = await survey(kube, onNode, site, opensOsdsOf);
  if (!isQuorumInDoubt(found)) return found;
  say("Waiting whether the quorum lasts …");
  await clock.sleep(leaseMs);
  // sound mons now have every map that the OSDs had before
  return { ...(await survey(kube, onNode, site, opensOsdsOf)), osds: found.osds };
}

/** @throws RecoveryError with all obstacles that are known by now */
export async function planFor(run: Run, found: Survey): Promise<Plan> {
  const { options, site } = run;
  const plan = decide(
    found,
    options.backup ? { ...options, fsid: clusterOf(options.backup, found) } : options,
  );
  const obstacles = [
    ...site.obstacles,
    ...(await unstoppable(run.kube, (await run.rook?.pods()) ?? [])),
    ...(await againstFlags(run, found)),
    ...("refusals" in plan ? plan.refusals.map(explainRefusal) : []),
    ...(await againstNewMon(run, plan, found)),
    ...("refusals" in plan ? [] : await findImageObstacles(run, plan, found)),
  ];
  if ("refusals" in plan || obstacles.length > 0) throw refusalFor(obstacles);
  return plan;
}

async function againstFlags({ kube, options }: Run, found: Survey): Promise<string[]> {
  const { folders, recovery } = found;
  const { namespace, without, trusted, backup, dropsBackup } = options;
  const named = [...without, trusted === `mon.${newName(found)}` ? "" : (trusted ?? "")].filter(
    (each) => each.startsWith("mon."),
  );
  // a run moves the folders that it has left out
  const unknown =
    recovery === undefined
      ? named.filter((each) => !folders.includes(each.slice("mon.".length)))
      : [];
  const former = (await kube.get(ConfigMap, { namespace, name: names.recovery }))?.data?.[
    backupKey
  ];
  const lacksBackup = former !== undefined && backup === undefined && dropsBackup !== true;
  return [
    unknown.length > 0 &&
      `no node or PVC has a directory of ${unknown.join(", ")}; correct that name in --without or --trust`,
    lacksBackup &&
      `the unfinished recovery began with the backup of ${former}; give it again with --from and --key, or, at the risk of losing its users, settings, passphrases and objects, continue with --without-backup`,
  ].filter((each) => each !== false);
}

/**
 * What keeps the command from stopping the mons, or the operator from starting a new one. A refused
 * plan probably needs both.
 */
async function againstNewMon(
  run: Run,
  plan: ReturnType<typeof decide>,
  { stores, fsid }: Survey,
): Promise<string[]> {
  const { kube, options, site, rook } = run;
  const type = "type" in plan ? plan.type : undefined;
  const hasQuorum = stores.some(({ state }) => state === "inQuorum");
  if (type === "identity" || (type === undefined && hasQuorum)) return [];
  const { mon, network } = site.context.spec;
  const asksForClaims = mon.claim !== undefined || Object.keys(mon.zones?.claims ?? {}).length > 0;
  const needsClaimsOnHosts = asksForClaims && network.hostNetwork;
  const rebuilds =
    type === "rebuild" || (type === undefined && (options.mayRebuild || stores.length === 0));
  const declared = rebuilds ? await declaredFilesystems(kube, site.context, options.backup) : [];
  const pods = await kube.list(Pod, {
    namespace: options.namespace,
    labels: { rook_cluster: options.namespace },
  });
  return [
    ...(await unstoppable(
      kube,
      pods.filter(mustStopFor("fsid" in plan ? plan.fsid : fsid, rebuilds)).filter(runs),
    )),
    await hiddenQuorum(kube, pods.filter(runs), options.without),
    ...withSeveralRanks(declared, options).map(explainRefusal),
    await operatorRefusal(run, site.cluster),
    rook && tooFewNodes(site),
    // there, the operator would start the new mon on an empty claim
    needsClaimsOnHosts &&
      "on the host network, the operator cannot start a recovered mon while the spec asks for PVCs; remove each volumeClaimTemplate below spec.mon, run the command again, and then add them again",
  ].filter((each) => typeof each === "string");
}

/**
 * What a rebuild will do with the file systems, and what it will probably refuse once the daemons
 * have stopped.
 *
 * @throws RecoveryError for what it can refuse already
 */
async function forecast(
  { kube, site, options }: Run,
  plan: Rebuild,
  found: Survey,
): Promise<string[]> {
  const declared = await declaredFilesystems(kube, site.context, options.backup);
  const named = [
    ...(options.firstPools?.keys() ?? []),
    ...(options.filesystemIds?.keys() ?? []),
    ...(options.withOneRank ?? []),
  ];
  const unknown = named.find((name) => !declared.some((each) => each.name === name));
  if (unknown !== undefined)
    throw new RecoveryError(
      `no CephFilesystem has the name "${unknown}"; correct it in --first-pool, --fs-id or --one-rank`,
    );
  const { filesystems, refusals, likely } = foresee(plan, found, declared, options);
  if (refusals.length > 0) throw refusalFor(refusals.map(explainRefusal));
  const warnings = likely.map(
    (each) =>
      `Unless the cluster has changed since its last readable map, the command will stop the daemons and then refuse: ${explainRefusal(each)}`,
  );
  return [...explainFilesystems(filesystems), ...warnings];
}

/** Prints the plan. @throws RecoveryError if its forecast shows that it will fail */
export async function propose(run: Run, plan: Plan, found: Survey): Promise<void> {
  const { kube, say, site, options } = run;
  const foreseen = plan.type === "rebuild" ? await forecast(run, plan, found) : [];
  const risks = explainRisks(plan, found, options.trusted);
  for (const line of [...explainPlan(plan, found, options.backup), ...risks, ...foreseen])
    say(line);
  const nodes = await kube.list(Node);
  const obstacles = osdObstacles(formerCluster(plan, found, options), {
    spec: withDefaults(namedByLabel(site.cluster.spec, nodes)),
    nodes,
    deployments: await daemonsIn(kube, options.namespace),
    isUnderRook: run.rook !== undefined,
  });
  if (obstacles.length > 0) say("The command does not change what else keeps OSDs from starting:");
  for (const line of explainOsdObstacles(obstacles, options.namespace)) say(`  - ${line}`);
}

/**
 * Asks the user again if another way is needed that stops daemons, or that gives up further OSDs.
 */
export async function planAgain(run: Run, confirmed: Plan, found: Survey): Promise<Plan> {
  const plan = await planFor({ ...run, options: { ...run.options, fsid: confirmed.fsid } }, found);
  const givesUpMore = plan.givenUp.some((uuid) => !confirmed.givenUp.includes(uuid));
  if ((plan.type === confirmed.type && !givesUpMore) || plan.type === "identity") return plan;
  run.say("The nodes now show that another way is needed.");
  await propose(run, plan, found);
  if (await run.confirm()) return plan;
  throw new RecoveryError(
    `the recovery is not finished; run the command again, or delete ConfigMap ${names.recovery} to give up`,
  );
}
