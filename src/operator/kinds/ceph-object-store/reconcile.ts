import { type Deployment, Node, Service } from "../../../library/kube/index.ts";
import {
  type CephObjectStore,
  gatewayOf,
  instancesOf,
  isExternal,
  joinedZoneOf,
  names,
} from "../../api/ceph-object-store/ceph-object-store.ts";
import { tlsSecretOf } from "../../api/ceph-object-store/endpoints.ts";
import { givenPool } from "../../api/shared/zone-pools.ts";
import { isServerError, refusalCode } from "../../ceph/gateway/gateway.ts";
import { presenceOf } from "../../daemons/daemon-state.ts";
import { type CephImage, imageOfDeployment } from "../../daemons/image/daemon-images.ts";
import { youngest } from "../../daemons/pod/pods.ts";
import { poolPassOf } from "../../pools/pool-pass.ts";
import { type DaemonsSeen, observeDaemons } from "../../reconciler/child-daemons/child-daemons.ts";
import { ensureDaemons } from "../../reconciler/child-daemons/ensure-daemons.ts";
import type { OwnStatus } from "../../reconciler/child-work.ts";
import { asRemark } from "../../reconciler/pass/findings.ts";
import {
  done,
  doneFor,
  notYet,
  recheck,
  recheckDelay,
  type StepOutcome,
  waiting,
} from "../../reconciler/pass/outcome.ts";
import type { Act } from "../../reconciler/pass/pass.ts";
import { isDone, type StepResult, type Steps } from "../../reconciler/pass/steps.ts";
import { whyNotDefault } from "../../rgw/default-realm.ts";
import { findJoinedSite } from "../../rgw/joined-site.ts";
import { ensureZonePools, rootStateOf } from "../../rgw/zone-pools.ts";
import { hasOldSettings, rgwBudget, rgwDaemons, rgwService } from "./build.ts";
import { checkCertificate } from "./certificate.ts";
import { replaceCutOffGateways } from "./cut-off.ts";
import { explainStore, type StoreFact } from "./explain.ts";
import { type ServedZone } from "./flags.ts";
import { readSecrets, type SecretInputs } from "./inputs.ts";
import {
  type AdminOps,
  type Answers,
  adminOpsOf,
  askGateways,
  rgwsWith,
  servedZoneOf,
  type World,
  zoneToLeave,
} from "./observe.ts";
import { ensureOptions } from "./options.ts";
import type { StoreReason } from "./reasons.ts";
import { isPinned, replacementOf } from "./replacement.ts";
import { checkMove, checkZoneName, ensureOwnSite, type ReadySite } from "./site.ts";
import { statusOf } from "./status.ts";
import { ensureAdminUser, ensureDashboardUser } from "./users.ts";

/**
 * Runs all steps in order: the Service, the pools and the zone, the RGWs, the operator's user, and
 * the request that proves that they serve. RGWs start only once their zone exists; those that exist
 * are managed whatever the state of their pools.
 */
export async function reconcileStore(
  world: World,
  act: Act,
  steps: Steps<StoreReason>,
): Promise<OwnStatus<CephObjectStore>> {
  const { object } = world;
  const { run, report } = steps;
  if (isExternal(object)) {
    await run("requests", async () =>
      checkAnswers(world, await askGateways(world, act), undefined),
    );
    return statusOf(object, undefined);
  }
  const { found: rgws } = await run("rgw lookup", () => observeRgws(world, act));
  if (rgws === undefined) return {};
  const { seen, zone, deployment, image } = rgws;
  const status = statusOf(object, deployment);
  const former = zoneToLeave(object, zone, deployment);
  if (
    former !== undefined &&
    !isDone(await run("change of zone", () => checkMove(world, act, former)))
  )
    return status;
  const isServing = deployment !== undefined && presenceOf(deployment).isUp;
  const { found: answers } = await run("requests", async () => ({
    outcome: done,
    found: isServing ? await askGateways(world, act) : undefined,
  }));
  const admin = adminOpsOf(answers);

  const { found: secrets } = await run("secrets", () => readSecrets(act.kube, object));
  if (deployment !== undefined)
    await run("cut-off rgws", () =>
      replaceCutOffGateways(world, act, {
        deployment,
        pods: seen.pods,
        hasAnswered: answers?.type === "answered",
        canStart: secrets !== undefined && !seen.isOverrideUnreadable,
      }),
    );
  if (secrets !== undefined)
    await run("certificate", () => checkCertificate(act.kube, object, world.now));
  await run("service", () => ensureService(world, act, rgws, secrets));
  const site = await ensureZone(world, act, steps, {
    admin,
    isNew: deployment === undefined || former !== undefined,
  });

  const canRunGateways = site !== undefined || deployment !== undefined;
  if (zone !== undefined && secrets !== undefined && canRunGateways) {
    if (image !== undefined)
      await run("options", () => ensureOptions(world, act, secrets, image.version.major));
    await run("rgws", () => ensureRgws(world, act, { ...rgws, zone }, secrets));
  }
  const made =
    site &&
    (await run("admin user", () => ensureAdminUser(world, act, site, { ...seen, answers })));
  report(checkAnswers(world, answers, seen, image));
  const keys = admin?.gateway.keys ?? made?.found;
  if (site !== undefined && keys !== undefined)
    await run("dashboard user", () =>
      ensureDashboardUser(world, act, site, { gateway: admin?.gateway, keys }),
    );
  return status;
}

/** What exists of a store's RGWs, and the zone that the spec gives them. */
interface Rgws {
  readonly seen: DaemonsSeen;
  readonly zone: ServedZone | undefined;
  readonly deployment: Deployment | undefined;
  readonly replacement: ReturnType<typeof replacementOf>;
  /** The image that they run, or will; undefined while that of the mons is unknown. */
  readonly image: CephImage | undefined;
}

async function observeRgws(world: World, act: Act): Promise<StepResult<Rgws, StoreReason>> {
  const { object, name } = world;
  const [seen, zone] = await Promise.all([
    observeDaemons(world, act, rgwDaemons),
    servedZoneOf(act.kube, object),
  ]);
  const deployment = seen.own.find(({ metadata }) => metadata.name === names.deployment(name));
  const replacement = replacementOf(deployment, {
    now: world.now,
    nodes: await act.kube.list(Node),
    pods: seen.pods,
  });
  const image = (deployment && imageOfDeployment(deployment)) ?? seen.oldest;
  return { outcome: done, found: { seen, zone, deployment, replacement, image } };
}

/**
 * Without usable Secrets, the Service keeps the ports of the RGWs that run. A missing one is
 * created, because OpenShift issues a certificate for it.
 */
async function ensureService(
  { object, namespace, name }: World,
  { kube, apply }: Act,
  { seen, deployment, replacement }: Rgws,
  secrets: SecretInputs | undefined,
): Promise<StepOutcome<never>> {
  const keepsPorts = secrets === undefined && deployment !== undefined;
  const wanted = rgwService(seen.context, object, deployment, replacement);
  const found = keepsPorts
    ? await kube.get(Service, { namespace, name: names.service(name) })
    : undefined;
  if (found === undefined) await apply(Service, wanted);
  else if (isPinned(found))
    await apply(Service, { ...wanted, spec: { ...wanted.spec, ports: found.spec?.ports ?? [] } });
  return done;
}

async function ensureRgws(
  world: World,
  act: Act,
  { seen, zone, deployment, replacement }: Rgws & { zone: ServedZone },
  { filesHash }: SecretInputs,
) {
  const { object, name } = world;
  const budget = ({ context }: DaemonsSeen) => ({
    name: names.budget(name),
    wanted: rgwBudget(context, object),
  });
  // a certificate or a token expires, however long the OSDs take
  const isUrgent = deployment !== undefined && hasOldSettings(object, filesHash, deployment);
  const outcome = await ensureDaemons(world, act, rgwsWith({ ...zone, filesHash, replacement }), {
    seen,
    budget,
    isUrgent,
    instances: instancesOf(world.object),
  });
  const { kept = [] } = replacement;
  if (outcome.state !== "waiting" || kept.length === 0) return outcome;
  const nodes = await act.kube.list(Node);
  const why = explainStore(object, { type: "keptGateways", pods: kept, nodes });
  return { ...outcome, message: `${outcome.message}; ${why}` };
}

/**
 * The store's own pools and zone, or the zone that a CephObjectZone has made; undefined until RGWs
 * can start in it. `isNew`: none serves it yet.
 */
async function ensureZone(
  world: World,
  act: Act,
  { run }: Steps<StoreReason>,
  { admin, isNew }: { readonly admin: AdminOps | undefined; readonly isNew: boolean },
): Promise<ReadySite | undefined> {
  const joined = joinedZoneOf(world.object);
  if (joined === undefined) {
    if (isNew && !isDone(await run("zone name", () => checkZoneName(world, act)))) return undefined;
    const pools = await run("pools", () => ensureZonePools(world, act));
    const { found: isDefault } = await run("default realm", async () => {
      const isAsked = world.object.spec.defaultRealm === true;
      const whyNot = isAsked ? await whyNotDefault(act.kube, world.object) : undefined;
      return {
        outcome: done,
        found: isAsked && whyNot === undefined,
        findings: whyNot === undefined ? [] : [asRemark(whyNot)],
      };
    });
    if (pools.found === undefined || isDefault === undefined) return undefined;
    return (await run("zone", () => ensureOwnSite(world, act, { admin, isDefault }))).found;
  }
  const zone = await run("joined zone", async (): Promise<StepResult<ReadySite, StoreReason>> => {
    if ((await rootStateOf(poolPassOf(world, act))) === "unreadable")
      return {
        outcome: waiting(
          "WaitingForZone",
          explainStore(world.object, { type: "rootInactive", zone: joined }),
          recheck.slowWork,
        ),
      };
    const found = await findJoinedSite(act.kube, act.ceph, world.namespace, joined);
    return "missing" in found
      ? { outcome: waiting("WaitingForZone", found.missing, recheck.settling) }
      : { outcome: done, found };
  });
  return zone.found;
}

/**
 * Done if the RGWs have answered. Without `answers` none is ready, and an earlier step says why.
 */
function checkAnswers(
  { object, now }: World,
  answers: Answers | undefined,
  seen: DaemonsSeen | undefined,
  image?: CephImage,
): StepResult<never, StoreReason> {
  if (answers === undefined) return { outcome: notYet };
  if (answers.type === "noKeys") return { outcome: answers.outcome };
  if (answers.type === "failed") {
    const since =
      seen &&
      youngest(
        seen.pods.filter(({ metadata }) => metadata.labels?.["rgw"] === object.metadata.name),
      );
    const { url, error } = answers;
    if (isServerError(error)) {
      const failing = explainStore(object, { type: "serverErrors", url, words: error.words });
      return { outcome: waiting("GatewayFailing", failing, recheck.slowWork) };
    }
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
  else if ("error" in admin)
    facts.push({ type: "noAdminOps", url: admin.url, words: admin.error.words });
  if (securePort && !isExternal(object) && tlsSecretOf(object) === undefined)
    facts.push({ type: "noCertificate" });
  if (readAffinity !== undefined && image !== undefined && image.version.major < 20)
    facts.push({ type: "noReadAffinity" });
  if ((instances ?? 1) < 1 && !isExternal(object)) facts.push({ type: "tooFewInstances" });
  const ownPools = (["metadataPool", "dataPool"] as const).filter(
    (field) => givenPool(object.spec[field]) !== undefined,
  );
  if (joinedZoneOf(object) !== undefined && ownPools.length > 0)
    facts.push({ type: "poolsOfZone", fields: ownPools });
  // no watch reports that Admin Ops answer again
  return {
    outcome: admin !== undefined && "error" in admin ? doneFor(recheck.repair) : done,
    findings: facts.map((fact) => explainStore(object, fact)).map(asRemark),
    hazardFacts: { cephVersion: image?.version },
  };
}
