import {
  type CephObjectStore,
  gatewayOf,
  isExternal,
  joinedZoneOf,
  names,
  storeLabel,
} from "../../api/ceph-object-store/ceph-object-store.ts";
import { tlsSecretOf } from "../../api/ceph-object-store/endpoints.ts";
import { givenPool } from "../../api/shared/zone-pools.ts";
import { refusalCode } from "../../ceph/gateway/gateway.ts";
import { imageOfDeployment } from "../../daemons/image/daemon-images.ts";
import { youngest } from "../../daemons/pod/pods.ts";
import { Service } from "../../kube/index.ts";
import { poolPassOf } from "../../pools/pool-pass.ts";
import type { OwnStatus } from "../../reconcile/child-work.ts";
import { type DaemonsSeen, observeDaemons } from "../../reconcile/daemons/child-daemons.ts";
import { ensureDaemons } from "../../reconcile/daemons/ensure-daemons.ts";
import { done, doneFor, notYet, recheckDelay, waiting } from "../../reconcile/pass/outcome.ts";
import type { Act } from "../../reconcile/pass/pass.ts";
import { isDone, type StepResult, type Steps } from "../../reconcile/pass/steps.ts";
import { whyNotDefault } from "../../rgw/default-realm.ts";
import { findJoinedSite } from "../../rgw/joined-site.ts";
import { ensureZonePools, rootStateOf } from "../../rgw/zone-pools.ts";
import { hasOldSettings, majorOf, rgwBudget, rgwDaemons, rgwService } from "./build.ts";
import { explainStore, type StoreFact } from "./explain.ts";
import { readSecrets } from "./inputs.ts";
import { type AdminOps, type Answers, adminOpsOf, askGateways, rgwsWith, servedZoneOf, type World, zoneToLeave } from "./observe.ts";
import { ensureOptions } from "./options.ts";
import type { StoreReason } from "./reasons.ts";
import { replacementOf } from "./replacement.ts";
import { checkMove, checkZoneName, ensureOwnSite, type ReadySite } from "./site.ts";
import { statusOf } from "./status.ts";
import { ensureAdminUser, ensureDashboardUser } from "./users.ts";

/**
 * Runs all steps in order: the Service, the pools and the zone, the RGWs, the operator's user, and the request that proves that they serve.
 * RGWs start only once their zone exists; those that exist are managed whatever the state of their pools.
 */
export async function reconcileStore(world: World, act: Act, steps: Steps): Promise<OwnStatus<CephObjectStore>> {
  const { object, namespace, name } = world;
  const { run, report } = steps;
  if (isExternal(object)) {
    report(judge(world, await askGateways(world, act), undefined));
    return statusOf(object, undefined);
  }
  const [seen, secrets, zone] = await Promise.all([
    observeDaemons(world, act, rgwDaemons),
    readSecrets(act.kube, object),
    servedZoneOf(act.kube, object),
  ]);
  const deployment = seen.own.find(({ metadata }) => metadata.name === names.deployment(name));
  const former = zoneToLeave(object, zone, deployment);
  if (former !== undefined && !isDone(await run("zone", () => checkMove(world, act, former)))) return statusOf(object, deployment);
  const answers = (deployment?.status?.readyReplicas ?? 0) > 0 ? await askGateways(world, act) : undefined;
  const admin = adminOpsOf(answers);

  const { filesHash } = secrets;
  const pods = seen.pods.filter(({ metadata }) => metadata.labels?.[storeLabel] === name);
  const replacement = replacementOf(deployment, pods);
  if (!isDone(secrets)) report(secrets.outcome);
  // OpenShift issues a certificate for the Service; otherwise the Service keeps the ports of the RGWs that run
  if (isDone(secrets) || deployment === undefined || (await act.kube.get(Service, { namespace, name: names.service(name) })) === undefined)
    await run("service", () => act.apply(Service, rgwService(seen.context, object, deployment, replacement)).then(() => done));
  const site = await ensureZone(world, act, steps, { admin, isNew: deployment === undefined || former !== undefined });

  const image = (deployment && imageOfDeployment(deployment)) ?? seen.oldest;
  if (zone !== undefined && isDone(secrets) && (site ?? deployment) !== undefined) {
    if (image !== undefined) await run("options", () => ensureOptions(world, act, secrets, majorOf(image)));
    const budget = ({ context }: DaemonsSeen) => ({ name: names.budget(name), wanted: rgwBudget(context, object) });
    // a certificate or a token expires, however long the OSDs take
    const isUrgent = deployment !== undefined && hasOldSettings(object, filesHash, deployment);
    await run("rgws", () => ensureDaemons(world, act, rgwsWith({ ...zone, filesHash, replacement }), { seen, budget, isUrgent }));
  }
  const made = site && (await run("adminUser", () => ensureAdminUser(world, act, site, { ...seen, answers })));
  report(judge(world, answers, seen, image && majorOf(image)));
  const keys = admin?.gateway.keys ?? made?.found;
  if (site !== undefined && keys !== undefined)
    await run("dashboardUser", () => ensureDashboardUser(world, act, site, { gateway: admin?.gateway, keys }));
  return statusOf(object, deployment);
}

/** The store's own pools and zone, or the zone that a CephObjectZone has made; undefined until RGWs can start in it. `isNew`: none serves it yet. */
async function ensureZone(
  world: World,
  act: Act,
  { run, report }: Steps,
  { admin, isNew }: { readonly admin: AdminOps | undefined; readonly isNew: boolean },
): Promise<ReadySite | undefined> {
  const joined = joinedZoneOf(world.object);
  if (joined === undefined) {
    if (isNew && !isDone(await run("zone", () => checkZoneName(world, act)))) return undefined;
    const pools = await run("pools", () => ensureZonePools(world, act));
    const asksForDefault = world.object.spec.defaultRealm === true;
    const whyNot = asksForDefault ? await whyNotDefault(act.kube, world.object) : undefined;
    if (whyNot !== undefined) report({ outcome: done, remarks: [whyNot] });
    return (
      pools.found &&
      (await run("zone", () => ensureOwnSite(world, act, { admin, isDefault: asksForDefault && whyNot === undefined }))).found
    );
  }
  const zone = await run("zone", async (): Promise<StepResult<ReadySite, StoreReason>> => {
    if ((await rootStateOf(poolPassOf(world, act))) === "unreadable")
      return { outcome: waiting("WaitingForZone", explainStore(world.object, { type: "rootInactive", zone: joined }), 5000) };
    const found = await findJoinedSite(act.kube, act.ceph, world.namespace, joined);
    return "missing" in found ? { outcome: waiting("WaitingForZone", found.missing, 2000) } : { outcome: done, found };
  });
  return zone.found;
}

/** Done if the RGWs have answered. Without `answers` none is ready, and an earlier step says why. */
function judge(
  { object, now }: World,
  answers: Answers | undefined,
  seen: DaemonsSeen | undefined,
  major = 20,
): StepResult<never, StoreReason> {
  if (answers === undefined) return { outcome: notYet };
  if (answers.type === "noKeys") return { outcome: answers.outcome };
  if (answers.type === "failed") {
    const since = seen && youngest(seen.pods.filter(({ metadata }) => metadata.labels?.["rgw"] === object.metadata.name));
    const { url, error } = answers;
    const message = explainStore(object, {
      type: refusalCode(error) === "NoSuchBucket" ? "unknownHost" : "noAnswer",
      url,
      words: error.words,
    });
    return { outcome: waiting("GatewayUnreachable", message, recheckDelay(since ?? 0, now)) };
  }
  const { admin } = answers;
  const { securePort, readAffinity, instances } = gatewayOf(object);
  const facts: StoreFact[] = [];
  if (admin === undefined) facts.push({ type: "noAdminApi" });
  else if ("error" in admin) facts.push({ type: "noAdminOps", url: admin.url, words: admin.error.words });
  if (securePort && !isExternal(object) && tlsSecretOf(object) === undefined) facts.push({ type: "noCertificate" });
  if (readAffinity !== undefined && major < 20) facts.push({ type: "noReadAffinity" });
  if ((instances ?? 0) < 0) facts.push({ type: "negativeInstances" });
  const ownPools = (["metadataPool", "dataPool"] as const).filter((field) => givenPool(object.spec[field]) !== undefined);
  if (joinedZoneOf(object) !== undefined && ownPools.length > 0) facts.push({ type: "poolsOfZone", fields: ownPools });
  // no watch reports that Admin Ops answer again
  return {
    outcome: admin !== undefined && "error" in admin ? doneFor(10_000) : done,
    remarks: facts.map((fact) => explainStore(object, fact)),
  };
}
