import type { Node, Pod } from "../../kube/kinds.ts";
import { parseQuantity } from "../../kube/objects/quantity.ts";
import { specSelector } from "../api/selectors.ts";
import type { SimObject } from "../api/sim-object.ts";
import { isStaying } from "./owned.ts";

/** The node for a Pod, or the scheduler's message if no node is suitable. */
export type Scheduling =
  | { readonly type: "placed"; readonly node: Node }
  | { readonly type: "unschedulable"; readonly message: string };

/**
 * Chooses the suitable node with the fewest Pods. Considers the node selector, required node
 * affinity, taints, cordons, required affinity and anti-affinity to Pods, required spread
 * constraints, host ports, and requests for CPU and memory. A terminating Pod counts for all of
 * these except the spread constraints. Ignores preferences and preemption.
 */
export function schedule(
  pod: Pod,
  nodes: readonly Node[],
  podsOn: (node: string) => readonly Pod[],
): Scheduling {
  const refused = new Map<string, number>();
  let closed: ReturnType<typeof closedDomains> | undefined;
  const keptAway = ({ metadata }: Node) => {
    closed ??= closedDomains(pod, nodes, podsOn);
    return closed.some(({ label, value }) => metadata.labels?.[label] === value)
      ? "node(s) didn't satisfy existing pods anti-affinity rules"
      : undefined;
  };
  const fitting = nodes.filter((node) => {
    const why =
      misfit(pod, node, podsOn(node.metadata.name ?? "")) ??
      topologyMisfit(pod, node, nodes, podsOn) ??
      keptAway(node);
    if (why !== undefined) refused.set(why, (refused.get(why) ?? 0) + 1);
    return why === undefined;
  });
  const [best] = fitting.sort(
    (a, b) =>
      podsOn(a.metadata.name ?? "").length - podsOn(b.metadata.name ?? "").length ||
      ((a.metadata.name ?? "") < (b.metadata.name ?? "") ? -1 : 1),
  );
  if (best !== undefined) return { type: "placed", node: best };
  const reasons = [...refused]
    .map(([why, count]) => `${count} ${why}`)
    .sort()
    .join(", ");
  return {
    type: "unschedulable",
    message: `0/${nodes.length} nodes are available${reasons === "" ? "" : `: ${reasons}`}.`,
  };
}

function toleratesTaints({ spec }: Pod, node: Node): boolean {
  return (node.spec?.taints ?? []).every(
    (t) =>
      t.effect === "PreferNoSchedule" ||
      (spec?.tolerations ?? []).some(
        (tolerated) =>
          (tolerated.key === undefined || tolerated.key === t.key) &&
          (tolerated.effect === undefined || tolerated.effect === t.effect) &&
          (tolerated.operator === "Exists" || (tolerated.value ?? "") === (t.value ?? "")),
      ),
  );
}

/** Whether the node matches the Pod's node selector and required node affinity. */
function selectsNode({ spec }: Pod, node: Node): boolean {
  const { nodeSelector = {}, affinity } = spec ?? {};
  if (Object.entries(nodeSelector).some(([name, value]) => node.metadata.labels?.[name] !== value))
    return false;
  const terms =
    affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms;
  const fields = { metadata: { labels: { "metadata.name": node.metadata.name } } };
  return (
    terms === undefined ||
    terms.some(
      (term) =>
        specSelector({ matchExpressions: term.matchExpressions })(node as unknown as SimObject) &&
        specSelector({ matchExpressions: term.matchFields })(fields as unknown as SimObject),
    )
  );
}

function misfit(pod: Pod, node: Node, others: readonly Pod[]): string | undefined {
  const { tolerations = [] } = pod.spec ?? {};
  if (!isStaying(node)) return "node(s) are being deleted";
  if (
    node.spec?.unschedulable === true &&
    !tolerations.some((t) => t.operator === "Exists" && t.key === undefined)
  )
    return "node(s) were unschedulable";
  if (!toleratesTaints(pod, node)) return "node(s) had untolerated taint(s)";
  if (!selectsNode(pod, node)) return "node(s) didn't match Pod's node affinity/selector";
  if (others.some((other) => keepsAway(pod, other)))
    return "node(s) didn't match pod anti-affinity rules";
  if (others.some((other) => keepsAway(other, pod)))
    return "node(s) didn't satisfy existing pods anti-affinity rules";
  const ports = hostPorts(pod);
  if (others.some((other) => hostPorts(other).some((port) => ports.includes(port))))
    return "node(s) didn't have free ports for the requested pod ports";
  const scarce = (["cpu", "memory"] as const).find((resource) => {
    const wanted = requested(pod, resource);
    if (wanted === 0) return false;
    const taken = others.reduce((sum, other) => sum + requested(other, resource), 0);
    return taken + wanted > (parseQuantity(node.status?.allocatable?.[resource] ?? "0") ?? 0);
  });
  return scarce === undefined ? undefined : `Insufficient ${scarce}`;
}

/** The Pod's own rules that concern other nodes, too. */
function topologyMisfit(
  pod: Pod,
  node: Node,
  nodes: readonly Node[],
  podsOn: (node: string) => readonly Pod[],
): string | undefined {
  const { affinity } = pod.spec ?? {};
  const labels = node.metadata.labels ?? {};
  type Term = { readonly topologyKey: string; readonly labelSelector?: unknown };
  const isMeant = ({ labelSelector }: Term, other: Pod) =>
    other.metadata.namespace === pod.metadata.namespace &&
    specSelector(labelSelector)(other as unknown as SimObject);
  const isOn = (term: Term, some: readonly Node[]) =>
    some.some(({ metadata }) => podsOn(metadata.name ?? "").some((other) => isMeant(term, other)));
  const isNear = (term: Term) =>
    term.topologyKey in labels &&
    isOn(
      term,
      nodes.filter(
        ({ metadata }) => metadata.labels?.[term.topologyKey] === labels[term.topologyKey],
      ),
    );
  const apart = affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? [];
  if (apart.some((term) => term.topologyKey !== "kubernetes.io/hostname" && isNear(term)))
    return "node(s) didn't match pod anti-affinity rules";
  const together = affinity?.podAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? [];
  if (!together.every((term) => isNear(term) || (isMeant(term, pod) && !isOn(term, nodes))))
    return "node(s) didn't match pod affinity rules";
  return spreadMisfit(pod, node, nodes, podsOn);
}

function spreadMisfit(
  pod: Pod,
  node: Node,
  nodes: readonly Node[],
  podsOn: (node: string) => readonly Pod[],
): string | undefined {
  const rules = (pod.spec?.topologySpreadConstraints ?? []).filter(
    ({ whenUnsatisfiable }) => whenUnsatisfiable === "DoNotSchedule",
  );
  const hasLabels = ({ metadata }: Node) =>
    rules.every(({ topologyKey }) => metadata.labels?.[topologyKey] !== undefined);
  if (!hasLabels(node))
    return "node(s) didn't match pod topology spread constraints (missing required label)";
  const isSkewed = rules.some((rule) => {
    const { topologyKey, maxSkew, minDomains = 1, matchLabelKeys = [] } = rule;
    const own = pod.metadata.labels ?? {};
    const counts = (other: Pod) =>
      isStaying(other) &&
      other.metadata.namespace === pod.metadata.namespace &&
      specSelector(rule.labelSelector)(other as unknown as SimObject) &&
      matchLabelKeys.every((key) => !(key in own) || other.metadata.labels?.[key] === own[key]);
    const eligible = nodes.filter(
      (each) =>
        hasLabels(each) &&
        (rule.nodeAffinityPolicy === "Ignore" || selectsNode(pod, each)) &&
        (rule.nodeTaintsPolicy !== "Honor" || toleratesTaints(pod, each)),
    );
    const domains = Map.groupBy(eligible, ({ metadata }) => metadata.labels?.[topologyKey]);
    const podsIn = (domain: readonly Node[] = []) =>
      domain.flatMap(({ metadata }) => podsOn(metadata.name ?? "")).filter(counts).length;
    const fewest = domains.size < minDomains ? 0 : Math.min(...domains.values().map(podsIn));
    const here = podsIn(domains.get(node.metadata.labels?.[topologyKey]));
    return here + Number(counts(pod)) - fewest > maxSkew;
  });
  return isSkewed ? "node(s) didn't match pod topology spread constraints" : undefined;
}

/** The domains, as labels of nodes, from which the anti-affinity of other Pods excludes this one. */
function closedDomains(
  pod: Pod,
  nodes: readonly Node[],
  podsOn: (node: string) => readonly Pod[],
): { readonly label: string; readonly value: string }[] {
  return nodes.flatMap(({ metadata }) =>
    podsOn(metadata.name ?? "")
      .flatMap((other) => keysKeepingAway(other, pod))
      .flatMap((label) => {
        const value = metadata.labels?.[label];
        return value === undefined ? [] : { label, value };
      }),
  );
}

/** The topology keys by which a Pod's anti-affinity excludes another Pod of its namespace. */
function keysKeepingAway({ metadata, spec }: Pod, other: Pod): string[] {
  return (spec?.affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? [])
    .filter(
      ({ labelSelector }) =>
        other.metadata.namespace === metadata.namespace &&
        specSelector(labelSelector)(other as unknown as SimObject),
    )
    .map(({ topologyKey }) => topologyKey);
}

const keepsAway = (pod: Pod, other: Pod): boolean =>
  keysKeepingAway(pod, other).includes("kubernetes.io/hostname");

/** The host ports that a Pod uses; on the host network these are all its container ports. */
function hostPorts({ spec }: Pod): string[] {
  return (spec?.containers ?? []).flatMap(({ ports = [] }) =>
    ports.flatMap(({ hostPort, containerPort, protocol = "TCP" }) => {
      const port = hostPort ?? (spec?.hostNetwork === true ? containerPort : undefined);
      return port === undefined ? [] : [`${protocol}/${port}`];
    }),
  );
}

function requested(pod: Pod, resource: "cpu" | "memory"): number {
  return (pod.spec?.containers ?? []).reduce(
    (sum, { resources }) => sum + (parseQuantity(resources?.requests?.[resource] ?? "0") ?? 0),
    0,
  );
}
