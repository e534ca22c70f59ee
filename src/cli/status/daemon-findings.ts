// What Kubernetes shows about the daemons and the operator, by the operator's own diagnosis. It needs neither Ceph nor a status.

import type { DaemonType } from "../../daemons/daemon-type.ts";
import { advise, command } from "../../daemons/diagnosis/advice.ts";
import { daemonTrouble, deploymentTrouble } from "../../daemons/diagnosis/daemon-trouble.ts";
import { nodeTrouble } from "../../daemons/diagnosis/node-trouble.ts";
import { adviceOf, sayObjects, type Trouble } from "../../daemons/diagnosis/trouble.ts";
import { appOf } from "../../daemons/labels.ts";
import { labelled, named, withHostname } from "../../daemons/lookups.ts";
import { boundTo, isReady, timeOf } from "../../daemons/pod/pods.ts";
import { scaledDown } from "../../daemons/pod/scale.ts";
import { explainMonExit, explainOsdExit } from "../../kinds/ceph-cluster/for-commands.ts";
import { daemonTypes } from "../../kinds/index.ts";
import type { Deployment, Node, Stored } from "../../kube/index.ts";
import { explainRecovery } from "../../reconcile/cluster/recovery.ts";
import { operatorName } from "../connect.ts";
import { bucketClaims, claimsOnNodes } from "./claims.ts";
import { isUnready, type Observed } from "./observe.ts";
import { type Finding, helpToWait } from "./problems.ts";
import { splitMessage } from "./remedy.ts";

/** A daemon whose Pod is not ready. */
export interface Away {
  /** `osd.3`, `mon a` */
  readonly name: string;
  readonly type: DaemonType;
  readonly deployment: Stored<Deployment>;
  readonly node: Stored<Node> | undefined;
  /** Undefined while it starts normally. */
  readonly trouble: Trouble | undefined;
}

const exitWords: Readonly<Record<string, (trouble: Trouble) => Trouble>> = { mon: explainMonExit, osd: explainOsdExit };
/** The fields that configure the Pods of the operator and of the drivers. */
export const ownFields = { resources: "resources", placement: "placement" } as const;
/** Milliseconds after its last renewal for which a Lease shows that its holder runs. They leave room for a wrong clock of the user. */
const leaseMs = 60_000;

/** The daemons that are away, in the order of their types. Those that the operator is removing are no problem. */
export function daemonsAway(seen: Observed): Away[] {
  const isGoing = (deployment: Deployment) =>
    scaledDown(deployment)?.by === "operator" ||
    ["remove", "replace"].some((goal) => deployment.metadata.annotations?.[`osd.rook.io/${goal}`]?.startsWith("yes-really-"));
  const away = (type: DaemonType, deployment: Stored<Deployment>): Away => {
    const { name: deploymentName, labels } = deployment.metadata;
    const id = labels?.["ceph_daemon_id"] ?? deploymentName;
    const pod = labelled(seen.pods, "ceph_daemon_id", id).find((each) => appOf(each) === type.app && !isReady(each));
    const [node] = pod?.spec?.nodeName ? named(seen.nodes, pod.spec.nodeName) : withHostname(seen.nodes, boundTo(deployment) ?? "");
    const found = daemonTrouble(seen, deploymentName, type.fields);
    const trouble = found && (exitWords[type.type]?.(found) ?? found);
    return { name: `${type.type}${type.type === "osd" ? "." : " "}${id}`, type, deployment, node, trouble };
  };
  return daemonTypes.flatMap((type) =>
    labelled(seen.deployments, "app", type.app)
      .filter((deployment) => isUnready(deployment) && !isGoing(deployment))
      .map((deployment) => away(type, deployment))
      .sort((a, b) => a.name.localeCompare(b.name, "en", { numeric: true })),
  );
}

const isOnLostNode = ({ node }: Away) => node !== undefined && nodeTrouble(node) !== undefined;
const typesOf = (daemons: readonly Away[]) => [...new Set(daemons.map(({ type }) => type.type))];
const formatAre = (names: readonly string[]) => `${sayObjects(names)} ${names.length === 1 ? "is" : "are"}`;

/** `jackdaw recover` stops daemons, and the operator then reports nothing. */
export function recoveryFindings({ recovery }: Observed): Finding[] {
  if (recovery === undefined) return [];
  const { cause, help } = splitMessage(explainRecovery(recovery));
  const explains = ["recovery", "operator", ...daemonTypes.map(({ type }) => type)];
  return [{ severity: "progress", code: "Recovering", summary: cause, help: [help], explains }];
}

/** One finding for all nodes that are not ready and have daemons or volumes of the cluster. */
export function nodeFindings(seen: Observed, away: readonly Away[]): Finding[] {
  const daemons = away.filter(isOnLostNode);
  const hosts = new Set(daemons.map(({ node }) => node));
  const nodes = seen.nodes.filter((node) => nodeTrouble(node) !== undefined && (hosts.has(node) || claimsOnNodes(seen, [node]).length > 0));
  const [first] = nodes.flatMap((node) => nodeTrouble(node) ?? []);
  if (first === undefined) return [];
  const names = nodes.map(({ metadata }) => metadata.name).sort((a, b) => a.localeCompare(b, "en", { numeric: true }));
  const harm = harmOf(seen, daemons);
  const hasOperator = seen.operator?.pods.some(({ spec }) => names.includes(spec?.nodeName ?? "")) === true;
  return [
    {
      severity: harm.severity,
      code: "NodeNotReady",
      summary: `${names.length === 1 ? "Node" : "Nodes"} ${formatAre(names)} not ready`,
      detail: first.detail,
      since: first.since,
      help: adviceOf(first),
      fallback: `for details: kubectl describe node ${names[0]}`,
      effects: daemons.length === 0 ? [] : [`${formatAre(daemons.map(({ name }) => name))} down`],
      claims: [...claimsOnNodes(seen, nodes), ...harm.claims],
      explains: [...typesOf(daemons), ...(hasOperator ? ["operatorNode"] : [])],
    },
  ];
}

/** One finding for each group of troubles that differ only in names and numbers. */
export function groupTroubles<T extends Pick<Away, "name" | "trouble"> & Partial<Pick<Away, "node">>>(
  all: readonly T[],
  rest: (group: readonly T[], first: T) => Pick<Finding, "severity" | "code"> & Partial<Finding>,
): Finding[] {
  const keyOf = ({ trouble }: T) => `${trouble?.what} ${trouble?.detail?.replaceAll(/\S*[\d/]\S*/g, "")}`;
  return [...Map.groupBy(all, keyOf).values()].flatMap((group) => {
    const [first, ...others] = group;
    if (first?.trouble === undefined) return [];
    // of many, the first one is the example: a few more remedies would look like all
    const isMany = group.length > 3;
    const nodes = [...new Set(others.flatMap(({ node }) => node?.metadata.name ?? []))];
    const counted = `${others.length} more${nodes.length === 0 ? "" : ` on ${sayObjects(nodes)}`}`;
    const also = others.length === 0 ? "" : ` (also ${isMany ? counted : sayObjects(others.map(({ name }) => name))})`;
    const { what, detail, since } = first.trouble;
    const help = (isMany ? [first] : group).flatMap(({ trouble }) => (trouble === undefined ? [] : adviceOf(trouble)));
    return [{ summary: `${first.name}${also} ${what}`, detail, since, help, ...rest(group, first) }];
  });
}

/** The daemons that cannot run although their nodes do. */
export function troubleFindings(seen: Observed, away: readonly Away[]): Finding[] {
  const troubled = away
    .filter((daemon) => daemon.trouble !== undefined && !isOnLostNode(daemon))
    .map((daemon) => ({ ...daemon, name: daemon.node === undefined ? daemon.name : `${daemon.name} on ${daemon.node.metadata.name}` }));
  return groupTroubles(troubled, (group, first) => ({
    ...harmOf(seen, group),
    code: "DaemonDown",
    fallback: `for details: kubectl describe pod -l ${selectorOf(first.deployment)}`,
    explains: typesOf(group),
    follows: ["recovery"],
  }));
}

/** Ceph has no health check for a store without RGWs. It reports what the loss of other daemons causes. */
function harmOf(seen: Observed, daemons: readonly Away[]): { readonly severity: "outage" | "fault"; readonly claims: string[] } {
  const stores = daemons.flatMap(({ deployment: { metadata, status } }) => (status?.readyReplicas ? [] : (metadata.labels?.["rgw"] ?? [])));
  return { severity: stores.length > 0 ? "outage" : "fault", claims: bucketClaims(seen, (store) => stores.includes(store)) };
}

function selectorOf(deployment: Deployment): string {
  return `app=${appOf(deployment)},ceph_daemon_id=${deployment.metadata.labels?.["ceph_daemon_id"]}`;
}

/** The daemons that are on their way. */
export function startingFindings(away: readonly Away[]): Finding[] {
  const starting = away.filter((daemon) => daemon.trouble === undefined && !isOnLostNode(daemon));
  if (starting.length === 0) return [];
  const summary = `${formatAre(starting.map(({ name }) => name))} not ready yet`;
  const types = typesOf(starting);
  return [
    {
      severity: "progress",
      code: "DaemonStarting",
      summary,
      help: [],
      fallback: helpToWait,
      explains: types,
      follows: types,
    },
  ];
}

/** Whether the operator works. `unknown`: nothing shows that one has ever run, or the user may not look. */
export type OperatorState = { readonly type: "running" | "unknown" } | { readonly type: "down"; readonly trouble: Trouble };

/** The Lease shows an operator outside the cluster, and one that hangs. */
export function operatorState(seen: Observed): OperatorState {
  const { deployment, pods = [], lease } = seen.operator ?? {};
  const { holderIdentity: holder = "", renewTime } = lease?.spec ?? {};
  const renewed = timeOf(renewTime);
  const isFresh = holder !== "" && renewed !== undefined && seen.now - renewed < leaseMs;
  const down = (trouble: Trouble) => ({ type: "down", trouble }) as const;
  if (isFresh && !holder.startsWith(`${operatorName}-`)) return { type: "running" };
  if (deployment === undefined)
    return lease === undefined
      ? { type: "unknown" }
      : down({ what: "is not installed", since: renewed, help: "install it, as docs/install.md describes" });
  const logs = [advise("see", command`kubectl logs -n ${seen.operatorNamespace} deployment/${operatorName}`)];
  if ((deployment.status?.readyReplicas ?? 0) === 0)
    return down(
      deploymentTrouble(deployment, pods, { ...seen, fields: ownFields }) ?? { what: "is not ready", since: undefined, help: logs },
    );
  const hangs = !isFresh && pods.some(({ metadata }) => holder.startsWith(`${metadata.name}_`));
  return hangs ? down({ what: "does not renew its Lease", since: renewed, help: logs }) : { type: "running" };
}

/** An operator that is down explains every status, because none is current. */
export function operatorFindings(seen: Observed, state: OperatorState): Finding[] {
  if (state.type !== "down") return [];
  return groupTroubles([{ name: "The operator", trouble: state.trouble }], () => ({
    severity: "fault",
    code: "OperatorDown",
    fallback: `for details: kubectl -n ${seen.operatorNamespace} describe pod -l app=${operatorName}`,
    effects: ["Ceph keeps running, but nothing is repaired or changed, and the status of every object is stale"],
    explains: ["operator"],
    follows: ["operatorNode"],
  }));
}
