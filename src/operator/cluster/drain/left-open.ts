import type { Deployment } from "../../../library/kube/index.ts";
import type { OsdTree } from "../../ceph/commands/osd.ts";
import { topologyLabel } from "../storage/topology.ts";
import type { OsdBudget } from "./plan-budgets.ts";

/** The facts that `leftOpen` needs. */
export interface LeftOpenFacts {
  readonly budgets: readonly OsdBudget[];
  /** The bucket type for the budgets from now on. */
  readonly domainType: string;
  /** Deployments of OSDs. */
  readonly deployments: readonly Deployment[];
  /** The buckets with the flag `noout`. */
  readonly flagged: ReadonlySet<string>;
}

/**
 * Finds buckets with the flag `noout` that the existing budgets leave open although they are no
 * longer a failure domain with OSDs. Either new pools rely on another bucket type, or the OSDs of
 * the drained domain were removed. In the second case a bucket with an OSD that is up does not
 * count: another client set its flag. The function calls `askTree` only if the result depends on
 * it.
 */
export async function leftOpen(
  facts: LeftOpenFacts,
  askTree: () => Promise<OsdTree>,
): Promise<string[]> {
  const { budgets, domainType, deployments } = facts;
  const blocking = budgets.flatMap((budget) => (budget.type === "domain" ? [budget] : []));
  if (blocking.length === 0 || blocking.length < budgets.length) return [];
  const isBlocked = (type: string, domain: string) =>
    blocking.some((b) => b.domainType === type && b.domain === domain);
  const flagged = [...facts.flagged];
  const types = [...new Set(blocking.map((budget) => budget.domainType))];
  const having = (type: string) =>
    new Set(deployments.flatMap(({ metadata }) => metadata.labels?.[topologyLabel(type)] ?? []));
  const ofOtherType = types
    .filter((type) => type !== domainType)
    .flatMap((type) => flagged.filter((name) => having(type).has(name) && !isBlocked(type, name)));
  const unknown = flagged.filter((name) =>
    types.every((type) => !having(type).has(name) && !isBlocked(type, name)),
  );
  if (unknown.length === 0) return ofOtherType;
  const { nodes } = await askTree();
  const isUp = (id: number): boolean => {
    const node = nodes.find((each) => each.id === id);
    return node?.status === "up" || (node?.children ?? []).some(isUp);
  };
  const empty = nodes
    .filter(({ id, name, type }) => unknown.includes(name) && types.includes(type) && !isUp(id))
    .map(({ name }) => name);
  return [...ofOtherType, ...empty];
}
