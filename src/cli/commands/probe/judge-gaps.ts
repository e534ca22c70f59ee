// What a run has not tried. Without these marks, the report would pass it in silence.

import { isExternal } from "../../../operator/api/ceph-cluster/ceph-cluster.ts";
import { apps } from "../../../operator/cluster/for-commands.ts";
import { nameOnNodes } from "../../../operator/csi/observe/volumes.ts";
import { labelled } from "../../../operator/daemons/lookups.ts";
import { selects } from "../../../operator/daemons/pod/label-selector.ts";
import { runningSince } from "../../../operator/daemons/pod/pods.ts";
import { sayObjects } from "../../../operator/text.ts";
import { sayGap } from "../../cluster/look.ts";
import { type Mark, unchecked } from "./marks.ts";
import type { Plan, PlannedNode } from "./plan.ts";
import { leavesOutOperator, type NodeFacts } from "./try-nodes.ts";

/** The names of the NetworkPolicies that apply to a Pod with these labels. */
export function policiesFor(
  { policies }: Plan,
  labels?: Readonly<Record<string, string>>,
): string[] {
  return policies
    .filter(({ spec }) => selects(spec?.podSelector ?? {}, labels))
    .map(({ metadata }) => metadata.name);
}

/** The requests about the cluster that have failed. */
function requestMarks({ seen }: Plan): Mark[] {
  return seen.gaps.map((gap): Mark => {
    const cause = sayGap(gap);
    const why = gap.unchecked === undefined ? cause : `${gap.unchecked}: ${cause}`;
    return { check: "claim", verdict: "unchecked", why };
  });
}

/** The OSDs that run, but whose ports are unknown. */
function uncalledOsds({ daemons, ports }: Plan) {
  const known = new Set(ports.map(({ daemon }) => daemon));
  return labelled(daemons, "app", apps.osd)
    .filter((pod) => runningSince(pod) !== undefined)
    .map(({ metadata, spec }) => ({
      daemon: `osd.${metadata.labels?.["ceph_daemon_id"]}`,
      node: spec?.nodeName ?? "",
    }))
    .filter(({ daemon }) => !known.has(daemon));
}

const knowsOsds = ({ ports }: Plan) => ports.some(({ type }) => type === "osd");

function osdMarks(plan: Plan): Mark[] {
  return uncalledOsds(plan).map(({ daemon, node }) => {
    const why = knowsOsds(plan)
      ? `Ceph has no current address of ${daemon}, so its ports were not called`
      : "Ceph has not told the OSDs' ports";
    return unchecked("ports", node, why);
  });
}

function unusedPortMarks({ unusedPorts }: Plan): Mark[] {
  return unusedPorts.map(({ daemon, port }) => {
    const why = `port ${port} of ${daemon} was not called: the monmap has it, but the mon's Service and its endpoint for clients do not`;
    return { check: "ports", verdict: "ok", why };
  });
}

function externalMarks({ seen: { cluster }, nodes }: Plan): Mark[] {
  if (cluster === undefined || !isExternal(cluster)) return [];
  const why = "of an external cluster, only the mons are called, and only with small packets";
  return nodes.flatMap(({ name }) => [
    unchecked("network", name, why),
    unchecked("ports", name, why),
  ]);
}

function operatorMarks(plan: Plan, { calls }: NodeFacts): Mark[] {
  if (leavesOutOperator(plan)) return [];
  if (!calls.some(({ from }) => from.network === "operator")) {
    const why =
      "the operator's network: the operator is not ready, or no Pod of the probe has answered on its node";
    return [{ check: "ports", verdict: "unchecked", why }];
  }
  const policies = policiesFor(plan, plan.seen.operator?.pods[0]?.metadata.labels);
  if (policies.length === 0) return [];
  const why = `NetworkPolicy ${sayObjects(policies)} applies to the operator, whose labels the probe's Pod on its node does not have`;
  return [{ check: "ports", verdict: "ok", why }];
}

export function gapMarks(plan: Plan, facts: NodeFacts): Mark[] {
  return [
    ...requestMarks(plan),
    ...osdMarks(plan),
    ...unusedPortMarks(plan),
    ...externalMarks(plan),
    ...operatorMarks(plan, facts),
  ];
}

/** Why nothing shows that a node's kernel reaches Ceph; undefined if something does. */
export function untriedPath(
  plan: Plan,
  { silences }: NodeFacts,
  { name, node }: PlannedNode,
): string | undefined {
  if (!knowsOsds(plan) && uncalledOsds(plan).length > 0) return "the OSDs' ports are unknown";
  const isRefused = silences.some(
    (each) => each.node === name && each.network === "host" && each.state === "refused",
  );
  if (!isRefused) return undefined;
  const attached = new Set(node.status?.volumesAttached?.map((each) => each.name));
  const hasVolume = plan.seen.csi.volumes.some((volume) => attached.has(nameOnNodes(volume)));
  return hasVolume ? undefined : "the host network was not tested, and the node has no volume yet";
}
