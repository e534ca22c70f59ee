import { parseQuantity } from "../../../library/kube/index.ts";
import { copiesPerDomainOf, isErasureCoded, type PoolSpec, sizeOf } from "./pool-spec.ts";
import type { SpecProblem } from "./spec-problem.ts";

/**
 * Problems of a pool's spec that the schema cannot catch, each with a remedy. `prefix` is its path
 * below `spec`: `metadataPool.`.
 */
export function poolProblems(spec: PoolSpec, prefix = ""): SpecProblem[] {
  const problems: SpecProblem[] = [];
  const problem = (field: string, value: unknown, message: string) =>
    problems.push({ field: `${prefix}${field}`, value, message });
  const { replicated, erasureCoded, quotas, parameters } = spec;
  const copies = replicated?.size ?? 0;
  if (copies > 0 && isErasureCoded(spec))
    problem(
      "erasureCoded",
      erasureCoded,
      "a pool is either replicated or erasure coded; set only one of them",
    );
  else if (isErasureCoded(spec)) {
    const { dataChunks = 0, codingChunks = 0 } = erasureCoded ?? {};
    if (dataChunks < 2)
      problem("erasureCoded.dataChunks", dataChunks, "at least 2 data chunks are required");
    if (codingChunks < 1)
      problem("erasureCoded.codingChunks", codingChunks, "at least 1 coding chunk is required");
    const { crushNumFailureDomains: domains, crushOSDsPerFailureDomain: each } = erasureCoded ?? {};
    if (domains !== undefined && each !== undefined && domains * each < dataChunks + codingChunks)
      problem(
        "erasureCoded.crushNumFailureDomains",
        domains,
        `${domains} failure domains with ${each} chunks each cannot contain ${dataChunks + codingChunks} chunks`,
      );
  } else if (copies === 0)
    problem(
      "replicated.size",
      replicated?.size,
      "replicated.size or erasureCoded.dataChunks and codingChunks must be set",
    );
  if (copies > 10) problem("replicated.size", copies, "Ceph supports at most 10 replicas");
  if (copies === 1 && replicated?.requireSafeReplicaSize === true)
    problem(
      "replicated.size",
      1,
      "a single replica is not safe: increase it, or set replicated.requireSafeReplicaSize to false",
    );
  const each = copiesPerDomainOf(spec);
  if (each > 1 && copies > 0 && (copies <= each || copies % each !== 0))
    problem(
      "replicated.replicasPerFailureDomain",
      each,
      `it must be less than replicated.size, which is ${copies}, and divide it without a remainder`,
    );
  if (quotas?.maxSize !== undefined && parseQuantity(quotas.maxSize) === undefined)
    problem("quotas.maxSize", quotas.maxSize, "it must be a quantity, such as 10Gi");
  const kept = sizeOf(spec);
  const { size, min_size: least } = parameters ?? {};
  // the operator would switch between the two values again and again
  if (kept > 0 && size && Number(size) !== kept)
    problem(
      "parameters.size",
      size,
      `the pool's size is ${kept}: remove this parameter, or change ${isErasureCoded(spec) ? "the number of chunks" : "replicated.size"}`,
    );
  if (kept > 0 && least && !(Number(least) >= 1 && Number(least) <= kept))
    problem("parameters.min_size", least, `it must be a number from 1 to ${kept}, the pool's size`);
  for (const [name, value] of Object.entries(parameters ?? {}))
    if (value === "") problem(`parameters.${name}`, value, "it must have a value");
  return problems;
}
