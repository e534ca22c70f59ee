import {
  type KubeObject,
  parseQuantity,
  type ResourceRequirements,
} from "../../library/kube/index.ts";
import { memoryProblems } from "../api/shared/memory-problems.ts";
import type { HazardFinding, HazardRules } from "./hazard.ts";

/** The rules that Kubernetes applies to the Pods, but not to the object that describes them. */
export const resourceRules = {
  RequestAboveLimit: {
    kinds: [
      "CephCluster",
      "CephFilesystem",
      "CephFilesystemMirror",
      "CephNFS",
      "CephNVMeOFGateway",
      "CephObjectStore",
      "CephRBDMirror",
    ],
    under: "both",
    level: "remark",
    needs: "object",
    meaning: "A resource request is higher than its limit, so Kubernetes refuses the Pods.",
    remedy:
      "Raise the limit, or lower the request. One of the two values might be a default of the Helm chart.",
    find: requestsAboveLimits,
  },
} as const satisfies HazardRules;

function requestsAboveLimits(object: KubeObject): HazardFinding[] {
  const { spec } = object as KubeObject & { readonly spec?: unknown };
  return resourcesIn(spec, "spec").flatMap(({ path, resources: { limits, requests } }) =>
    ["cpu", "memory", "ephemeral-storage"].flatMap((name) => {
      const limit = limits?.[name];
      const request = requests?.[name];
      const isAbove =
        (parseQuantity(String(request)) ?? 0) > (parseQuantity(String(limit)) ?? Infinity);
      // a limit with a wrong unit is invalid, and has its own message
      const isInvalid = name === "memory" && memoryProblems(name, limit).length > 0;
      if (!isAbove || isInvalid) return [];
      const field = `${path}.limits.${name}`;
      return {
        field,
        related: [`${path}.requests.${name}`],
        message: `${field} is ${limit}, but the request is ${request}, so Kubernetes refuses these Pods; raise the limit, or lower the request`,
      };
    }),
  );
}

/** All maps with `limits` and `requests`. Each kind has them in other places. */
function resourcesIn(
  value: unknown,
  path: string,
): { readonly path: string; readonly resources: ResourceRequirements }[] {
  if (typeof value !== "object" || value === null) return [];
  if ("limits" in value && "requests" in value)
    return [{ path, resources: value as ResourceRequirements }];
  return Object.entries(value).flatMap(([key, each]) =>
    resourcesIn(each, Array.isArray(value) ? `${path}[${key}]` : `${path}.${key}`),
  );
}
