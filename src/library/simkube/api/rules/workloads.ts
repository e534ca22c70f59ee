import { isDeepStrictEqual } from "node:util";
import type * as k8s from "@kubernetes/client-node";
import type { Deployment, Job, StatefulSet } from "../../../kube/kinds.ts";
import type { Wire } from "../../../kube/object.ts";
import {
  atLeast,
  type Causes,
  forbidden,
  immutable,
  invalid,
  notSupported,
  required,
} from "./cause.ts";
import { podTemplateRules } from "./pod.ts";
import { isEmptySelector, type LabelSelector, selectorRules } from "./selector.ts";

type Workload = {
  readonly spec?: {
    readonly replicas?: number;
    readonly minReadySeconds?: number;
    readonly selector?: LabelSelector;
    readonly template?: Wire<k8s.V1PodTemplateSpec>;
  };
};

/** Rules for workloads with replicas of a Pod template, such as Deployments and ReplicaSets. */
export function* replicaRules({ spec = {} }: Workload, before: Workload | undefined): Causes {
  const { replicas, minReadySeconds, selector, template } = spec;
  yield* atLeast("spec.replicas", replicas, 0);
  yield* atLeast("spec.minReadySeconds", minReadySeconds, 0);
  if (selector === undefined) yield required("spec.selector");
  else {
    yield* selectorRules(selector, "spec.selector");
    if (isEmptySelector(selector))
      yield invalid("spec.selector", selector, "empty selector is invalid for deployment");
  }
  if (selector === undefined || !isEmptySelector(selector)) yield* matchRules(selector, template);
  yield* podTemplateRules(template ?? {}, "spec.template");
  const { restartPolicy, activeDeadlineSeconds } = template?.spec ?? {};
  if (restartPolicy !== undefined && restartPolicy !== "Always")
    yield notSupported("spec.template.spec.restartPolicy", restartPolicy, ["Always"]);
  if (activeDeadlineSeconds !== undefined)
    yield forbidden(
      "spec.template.spec.activeDeadlineSeconds",
      "activeDeadlineSeconds in ReplicaSet is not Supported",
    );
  if (before !== undefined && !isDeepStrictEqual(before.spec?.selector, selector))
    yield immutable("spec.selector", selector);
}

/** Without a selector nothing matches. */
function* matchRules(
  selector: LabelSelector | undefined,
  template: Wire<k8s.V1PodTemplateSpec> | undefined,
): Causes {
  const labels = template?.metadata?.labels ?? {};
  if (
    selector === undefined ||
    Object.entries(selector.matchLabels ?? {}).some(([key, value]) => labels[key] !== value)
  )
    yield invalid(
      "spec.template.metadata.labels",
      labels,
      "`selector` does not match template `labels`",
    );
}

export function* deploymentRules(deployment: Deployment, before: Deployment | undefined): Causes {
  yield* replicaRules(deployment, before);
  const {
    strategy,
    revisionHistoryLimit,
    progressDeadlineSeconds = 600,
    minReadySeconds = 0,
  } = deployment.spec ?? {};
  const type = strategy?.type ?? "RollingUpdate";
  if (type === "Recreate") {
    if (strategy?.rollingUpdate !== undefined)
      yield forbidden(
        "spec.strategy.rollingUpdate",
        "may not be specified when strategy `type` is 'Recreate'",
      );
  } else if (type !== "RollingUpdate")
    yield notSupported("spec.strategy", strategy, ["Recreate", "RollingUpdate"]);
  yield* atLeast("spec.revisionHistoryLimit", revisionHistoryLimit, 0);
  if (progressDeadlineSeconds <= minReadySeconds)
    yield invalid(
      "spec.progressDeadlineSeconds",
      progressDeadlineSeconds,
      "must be greater than minReadySeconds",
    );
}

/** Containers can mount its claims, which cannot change. */
export function* statefulSetRules({ spec }: StatefulSet, before: StatefulSet | undefined): Causes {
  const claims = (spec?.volumeClaimTemplates ?? []).map(({ metadata: { name = "" } = {} }) => ({
    name,
    persistentVolumeClaim: { claimName: name },
  }));
  const pod = spec?.template?.spec;
  const volumes = [
    ...(pod?.volumes ?? []).filter(({ name }) => claims.every((claim) => claim.name !== name)),
    ...claims,
  ];
  yield* replicaRules(
    {
      spec: { ...spec, ...(pod && { template: { ...spec?.template, spec: { ...pod, volumes } } }) },
    },
    before,
  );
  if (
    before !== undefined &&
    !isDeepStrictEqual(before.spec?.volumeClaimTemplates ?? [], spec?.volumeClaimTemplates ?? [])
  )
    yield forbidden(
      "spec",
      "updates to statefulset spec for the field 'volumeClaimTemplates' are forbidden",
    );
}

export function* jobRules({ metadata, spec }: Job, before: Job | undefined): Causes {
  const numbers = [
    "parallelism",
    "completions",
    "activeDeadlineSeconds",
    "backoffLimit",
    "ttlSecondsAfterFinished",
  ] as const;
  for (const name of numbers) yield* atLeast(`spec.${name}`, spec?.[name], 0);
  // the server adds the Job's name to the labels of its Pods
  const { name = "" } = metadata;
  if (name.length > 63)
    yield invalid("spec.template.labels", name, "must be no more than 63 bytes");
  if (spec?.selector !== undefined) yield* matchRules(spec.selector, spec.template);
  if (before === undefined && spec?.selector !== undefined && spec.manualSelector !== true)
    yield invalid("spec.selector", spec.selector, "`selector` not auto-generated");
  yield* podTemplateRules(spec?.template ?? {}, "spec.template");
  const restartPolicy = spec?.template?.spec?.restartPolicy ?? "";
  const where = "spec.template.spec.restartPolicy";
  if (restartPolicy === "" || restartPolicy === "Always")
    yield required(where, 'valid values: "OnFailure", "Never"');
  else if (restartPolicy !== "OnFailure" && restartPolicy !== "Never")
    yield notSupported(where, restartPolicy, ["OnFailure", "Never"]);
  if (before === undefined) return;
  for (const field of [
    "completions",
    "selector",
    "completionMode",
    "podFailurePolicy",
    "backoffLimitPerIndex",
  ] as const)
    if (!isDeepStrictEqual(before.spec?.[field], spec?.[field]))
      yield immutable(`spec.${field}`, spec?.[field]);
  // a suspended Job that has not started may change its scheduling fields; of those, only the node
  // selector is simulated
  const mayMove = before.spec?.suspend === true && before.status?.startTime === undefined;
  const fixedPartOf = (template: NonNullable<Job["spec"]>["template"] | undefined) =>
    mayMove ? { ...template, spec: { ...template?.spec, nodeSelector: undefined } } : template;
  if (!isDeepStrictEqual(fixedPartOf(before.spec?.template), fixedPartOf(spec?.template)))
    yield immutable("spec.template", spec?.template);
}
