// The API server accepts a Deployment without asking whether it would accept its Pods. So the
// operator asks before a daemon loses its Pod, with dry runs that create nothing.

import {
  Deployment,
  isSameJson,
  type Job,
  type Kube,
  type KubeReader,
  LimitRange,
  type Named,
  namespaceOf,
  Pod,
  ResourceQuota,
  rejectionOf,
  type Stored,
} from "../../../library/kube/index.ts";
import { mapSomeAtOnce } from "../in-portions.ts";
import { applier } from "../names.ts";
import { creationFailure, isReady, presentPods } from "../pod/pods.ts";
import { amountOf, exceededLimits, hasPendingLimit, quotaUse } from "../pod/quota-use.ts";
import { limitRangeRefusal } from "../trouble/remedy-for.ts";
import { type Replacement, type Shortage, shortagesOf } from "./fit-quotas.ts";
import type { RolloutWorld } from "./world.ts";

/** Why the API server would refuse the new Pod of a daemon. */
export type PodRefusal =
  /** `limitRanges`: the names of those that can be the cause of this answer. */
  | { readonly type: "answer"; readonly message: string; readonly limitRanges: readonly string[] }
  | ({ readonly type: "quota" } & Shortage)
  /** This quota is about to take effect, and may then refuse the Pod. */
  | { readonly type: "quotaPending"; readonly quota: string };

/** A daemon's wanted and present Deployment. */
export interface PodChange {
  readonly daemon: string;
  readonly wanted: Named<Deployment>;
  readonly found: Stored<Deployment> | undefined;
}

type Seen = Pick<RolloutWorld, "deployments" | "pods"> & {
  readonly context: { readonly namespace: string };
};

interface Clients {
  readonly kube: Pick<Kube, "apply">;
  readonly live: Pick<KubeReader, "list">;
}

/**
 * The daemons of a batch whose new Pods the API server would refuse: because they are invalid, their
 * PriorityClass does not exist, or a LimitRange, a policy or a quota forbids them. The other daemons
 * fit the quotas together. A daemon without a Pod has nothing to lose, and is never refused.
 * Daemons with the same `keyOf` share one dry run.
 */
export async function podRefusals(
  seen: Seen,
  clients: Clients,
  batch: readonly PodChange[],
  keyOf: (daemon: string) => string = (daemon) => daemon,
): Promise<Map<string, PodRefusal>> {
  const running = batch
    .map((change) => ({ ...change, present: presentPods(seen.pods, change.found) }))
    .filter(({ present }) => present.length > 0);
  const answers = new Map<string, Promise<Answer>>();
  const tried = await mapSomeAtOnce(running, async (change) => {
    const answer = answers.get(keyOf(change.daemon)) ?? ask(seen, clients, change);
    answers.set(keyOf(change.daemon), answer);
    return { change, answer: await answer };
  });
  const refused = tried.flatMap(({ change, answer }) =>
    answer.refusal === undefined ? [] : [[change.daemon, answer.refusal] as const],
  );
  const replacements = tried
    .filter(({ answer }) => answer.refusal === undefined)
    .map(({ change, answer }) => replacementOf(change, answer));
  // a dry run checks the quotas only for that one Pod, and not for its ReplicaSet
  const short = replacements.length === 0 ? [] : await quotaRefusals(seen, clients, replacements);
  return new Map([...refused, ...short]);
}

/** Whether a refusal lasts, and does not end once the rest of the batch has its new Pods. */
export const isLasting = (refusal: PodRefusal): boolean =>
  refusal.type === "answer" || refusal.type === "quotaPending" || !refusal.fitsAlone;

type RunningChange = PodChange & { readonly present: readonly Stored<Pod>[] };

/** The result of a dry run; empty if the API server does not tell. */
interface Answer {
  /** The Pod that the API server would create. */
  readonly pod?: Pod;
  /** The quotas are checked last, so a Pod that exceeds one has passed everything else. */
  readonly exceeded?: ReturnType<typeof exceededLimits>;
  readonly refusal?: PodRefusal;
}

const asDryRun = { fieldManager: applier.fieldManager, dryRun: true } as const;

/** Refusals that do not depend on who creates the Pod. */
const forAnyone =
  /" is invalid: |PriorityClass|violates PodSecurity|failed quota|status unknown for quota|usage per|request ratio|looking up service account|failed calling webhook/;

async function ask(seen: Seen, clients: Clients, change: RunningChange): Promise<Answer> {
  const { kube } = clients;
  const { wanted, found, present } = change;
  const { pod, why } = await tryPod(kube, wanted, present);
  if (why === undefined) return pod === undefined ? {} : { pod };
  const exceeded = exceededLimits(why);
  if (exceeded.length > 0) return { exceeded };
  const hitsReplicaSets = forAnyone.test(why) || refusesReplicaSet(why, seen);
  // a policy that also refuses the Pod that runs may concern only the operator, who asks here
  if (!hitsReplicaSets && found !== undefined) {
    const { why: ofPresent } = await tryPod(kube, found, present);
    if (ofPresent !== undefined && exceededLimits(ofPresent).length === 0) return {};
  }
  // a Deployment that is rejected itself stops nothing, and its error is the first to mend. But one
  // with another selector is deleted and created again.
  const isUpdate = isSameJson(wanted.spec?.selector, found?.spec?.selector);
  if (isUpdate && (await rejectionOf(() => kube.apply(Deployment, wanted, asDryRun))) !== undefined)
    return {};
  const limitRanges = await limitRangesBehind(why, seen, clients);
  return { refusal: { type: "answer", message: why, limitRanges } };
}

/** Whether the webhook or policy behind this refusal also keeps a Deployment from its Pod. */
function refusesReplicaSet(why: string, { deployments }: Seen): boolean {
  const [policy] =
    /admission webhook "[^"]*" denied|ValidatingAdmissionPolicy '[^']*'/.exec(why) ?? [];
  return (
    policy !== undefined &&
    deployments.some((each) => creationFailure(each)?.message.includes(policy))
  );
}

/** Tries a Pod with the workload's template in a dry run; `why` is the API server's refusal. */
export async function tryPod(
  kube: Clients["kube"],
  workload: Named<Deployment> | Named<Job>,
  [present]: readonly Pod[] = [],
): Promise<{ readonly pod?: Pod | undefined; readonly why?: string | undefined }> {
  const namespace = namespaceOf(workload);
  const name = workload.metadata.name;
  const { metadata, spec } = workload.spec?.template ?? {};
  if (spec === undefined) return {};
  const { labels = {}, annotations = {} } = metadata ?? {};
  // policies may exempt Pods by their owner
  const ownerReferences =
    present?.metadata.ownerReferences?.map(
      ({ blockOwnerDeletion: _needsRights, ...owner }) => owner,
    ) ?? [];
  const given: Pod = {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { namespace, name, labels, annotations, ownerReferences },
    spec,
  };
  let pod: Pod | undefined;
  const why = await rejectionOf(async () => {
    pod = await kube.apply(Pod, given, asDryRun);
  });
  return { pod, why };
}

/** The names of the LimitRanges that concern a resource which the refusal names. */
async function limitRangesBehind(why: string, seen: Seen, clients: Clients): Promise<string[]> {
  if (!limitRangeRefusal.test(why)) return [];
  const concerns = ({ spec }: LimitRange) =>
    (spec?.limits ?? [])
      .filter(({ type }) => type !== "PersistentVolumeClaim")
      .flatMap((item) => [
        item.default,
        item.defaultRequest,
        item.min,
        item.max,
        item.maxLimitRequestRatio,
      ])
      .some((amounts = {}) => Object.keys(amounts).some((resource) => why.includes(resource)));
  const ranges = await clients.live.list(LimitRange, { namespace: seen.context.namespace });
  return ranges.filter(concerns).map(({ metadata }) => metadata.name);
}

function replacementOf(
  { daemon, wanted, found, present }: RunningChange,
  { pod, exceeded = [] }: Answer,
): Replacement {
  const template = wanted.spec?.template.spec;
  const nextUse = (resource: string): number => {
    if (pod !== undefined) return quotaUse(pod.spec, resource);
    const requested = exceeded.find((each) => each.resource === resource)?.requested;
    if (requested !== undefined) return amountOf(requested);
    // the next Pod probably gets the same defaults and sidecars as the present one
    const added =
      quotaUse(present[0]?.spec, resource) - quotaUse(found?.spec?.template.spec, resource);
    return quotaUse(template, resource) + Math.max(0, added);
  };
  const specs = present.map(({ spec }) => spec);
  // a revert reuses its former ReplicaSet, which the operator does not look for. So only a daemon that has
  // a ready Pod to lose is charged
  const needsReplicaSet = present.some(isReady);
  return {
    daemon,
    present: specs,
    next: pod?.spec ?? template,
    nextUse,
    exceeded,
    needsReplicaSet,
  };
}

async function quotaRefusals(
  seen: Seen,
  clients: Clients,
  batch: readonly Replacement[],
): Promise<(readonly [string, PodRefusal])[]> {
  const quotas = await clients.live.list(ResourceQuota, { namespace: seen.context.namespace });
  const shortages = shortagesOf(batch, quotas);
  const waiting = batch.flatMap(({ daemon, next }) => {
    const quota = quotas.find((each) => hasPendingLimit(each, next))?.metadata.name;
    return quota === undefined ? [] : [[daemon, { type: "quotaPending", quota }] as const];
  });
  return [
    ...[...shortages].map(([daemon, each]) => [daemon, { type: "quota", ...each }] as const),
    ...waiting,
  ];
}
