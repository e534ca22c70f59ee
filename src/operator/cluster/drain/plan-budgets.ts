import type { PodDisruptionBudget, Stored } from "../../../library/kube/index.ts";
import { topologyLabelPrefix } from "../storage/topology.ts";
import type { DrainRegime } from "./decide.ts";

/** An existing budget for OSDs. */
export type OsdBudget =
  | {
      readonly type: "any";
      readonly name: string;
      readonly uid: string;
      readonly maxUnavailable: number;
    }
  | {
      readonly type: "domain";
      readonly name: string;
      readonly uid: string;
      readonly domainType: string;
      readonly domain: string;
    };

/** One action. Actions run in order, and the operator may stop after any of them. */
export type BudgetAction =
  | { readonly type: "allowAny"; readonly maxUnavailable: number }
  | { readonly type: "block"; readonly domain: string }
  | { readonly type: "remove"; readonly name: string; readonly uid: string }
  | { readonly type: "setNoout"; readonly domain: string }
  | { readonly type: "unsetNoout"; readonly domain: string };

/** The existing budgets and the other facts on which the order of actions depends. */
export interface BudgetWorld {
  readonly budgets: readonly OsdBudget[];
  /** Every failure domain with OSDs, sorted by name. */
  readonly domains: readonly string[];
  readonly domainType: string;
  /** Domains with the flag `noout`, whoever set it. */
  readonly noout: ReadonlySet<string>;
  /** Those of `noout` in which an OSD lacks the flag. */
  readonly partlyNoout?: ReadonlySet<string>;
  /** Other buckets that still have the flag from an earlier drain, see `leftOpen`. */
  readonly leftOpen: readonly string[];
  /** Domains with an OSD on a node that is being drained; none if absent. */
  readonly cordoned?: ReadonlySet<string>;
}

/**
 * Reads an OSD budget from a PodDisruptionBudget of this cluster; undefined if it concerns other
 * daemons.
 */
export function readOsdBudget(
  budget: Stored<PodDisruptionBudget>,
  app: string,
): OsdBudget | undefined {
  const { name, uid } = budget.metadata;
  const labels = budget.spec?.selector?.matchLabels ?? {};
  const topology = Object.entries(labels).find(([key]) => key.startsWith(topologyLabelPrefix));
  const { maxUnavailable } = budget.spec ?? {};
  if (topology !== undefined)
    return {
      type: "domain",
      name,
      uid,
      domainType: topology[0].slice(topologyLabelPrefix.length),
      domain: topology[1],
    };
  return labels["app"] === app
    ? { type: "any", name, uid, maxUnavailable: Number(maxUnavailable ?? 0) }
    : undefined;
}

/** The only domain that the existing budgets leave open; undefined unless there is exactly one. */
export function openDomain({
  budgets,
  domains,
  domainType,
}: Pick<BudgetWorld, "budgets" | "domains" | "domainType">): string | undefined {
  const left = unblocked({ budgets, domains, domainType });
  return left.length === 1 ? left[0] : undefined;
}

/**
 * Plans the actions that bring the budgets to a regime. It adds restrictions before it removes any,
 * so that two domains are never open at the same time. It removes `noout` first, and sets it only
 * in a pass that finds the budgets in place: the flag is the operator's only on a domain that the
 * budgets leave open, and the operator never changes another client's flag.
 *
 * `kubectl drain` gives up on a Pod that two budgets select. So a cordoned domain gets its budget
 * last and loses it first, and has two only between two requests, however many domains there are.
 */
export function planBudgets(regime: DrainRegime, world: BudgetWorld): BudgetAction[] {
  const { budgets, domains, domainType, noout } = world;
  const any = budgets.find((budget) => budget.type === "any");
  const blocking = budgets.filter((budget) => budget.type === "domain");
  const own = [...unblocked(world).filter((domain) => noout.has(domain)), ...world.leftOpen];
  const remove = ({ name, uid }: OsdBudget): BudgetAction => ({ type: "remove", name, uid });
  const lastIfCordoned = (domain: string) => Number(world.cordoned?.has(domain) === true);
  switch (regime.type) {
    case "asItIs":
      return any !== undefined || blocking.length === 0
        ? [{ type: "allowAny", maxUnavailable: any?.maxUnavailable ?? 1 }]
        : [];
    case "any":
      return [
        ...own.map((domain): BudgetAction => ({ type: "unsetNoout", domain })),
        { type: "allowAny", maxUnavailable: regime.maxUnavailable },
        ...blocking
          .toSorted((a, b) => lastIfCordoned(b.domain) - lastIfCordoned(a.domain))
          .map(remove),
      ];
    case "domain": {
      const { domain } = regime;
      const isKept = (budget: OsdBudget) =>
        budget.type === "domain" && budget.domainType === domainType && budget.domain !== domain;
      const others = domains
        .filter((name) => name !== domain)
        .sort((a, b) => lastIfCordoned(a) - lastIfCordoned(b));
      const isInPlace =
        budgets.every(isKept) &&
        others.every((name) => budgets.some((b) => b.type === "domain" && b.domain === name));
      const lacksFlag = !noout.has(domain) || world.partlyNoout?.has(domain) === true;
      return [
        ...own
          .filter((name) => name !== domain || !regime.noout)
          .map((name): BudgetAction => ({ type: "unsetNoout", domain: name })),
        ...others.map((name): BudgetAction => ({ type: "block", domain: name })),
        ...budgets.filter((budget) => !isKept(budget)).map(remove),
        ...(regime.noout && isInPlace && lacksFlag ? [{ type: "setNoout", domain } as const] : []),
      ];
    }
  }
}

/** Plans the actions when the operator no longer manages budgets: it removes all of its own. */
export function planNoBudgets(world: BudgetWorld): BudgetAction[] {
  return [
    ...[...unblocked(world).filter((domain) => world.noout.has(domain)), ...world.leftOpen].map(
      (domain): BudgetAction => ({ type: "unsetNoout", domain }),
    ),
    ...world.budgets.map(({ name, uid }): BudgetAction => ({ type: "remove", name, uid })),
  ];
}

/**
 * Domains without a budget while other domains have one and no budget applies to all: these are
 * being drained.
 */
function unblocked({
  budgets,
  domains,
  domainType,
}: Pick<BudgetWorld, "budgets" | "domains" | "domainType">): string[] {
  const blocked = new Set(
    budgets.flatMap((budget) =>
      budget.type === "domain" && budget.domainType === domainType ? [budget.domain] : [],
    ),
  );
  if (blocked.size === 0 || budgets.some((budget) => budget.type === "any")) return [];
  return domains.filter((domain) => !blocked.has(domain));
}

/** Whether the budgets already have what an action asks for. */
export function isFulfilled(action: BudgetAction, budgets: readonly OsdBudget[]): boolean {
  return budgets.some((budget) =>
    budget.type === "any"
      ? action.type === "allowAny" && action.maxUnavailable === budget.maxUnavailable
      : action.type === "block" && action.domain === budget.domain,
  );
}
