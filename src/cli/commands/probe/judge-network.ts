// What the calls between the nodes show: lost packets, blocked ports, and clocks that differ.

import { hostPort } from "../../../operator/ceph/mon-host.ts";
import { type Advice, advise, command } from "../../../operator/daemons/trouble/advice.ts";
import { plural, sayObjects } from "../../../operator/text.ts";
import { harmfulSkewSeconds } from "../../diagnosis/index.ts";
import { sayMs } from "../../frame/terminal.ts";
import { policiesFor } from "./judge-gaps.ts";
import { helpWithPolicies, type PolicyTest, policyTestFor } from "./judge-policies.ts";
import { failed, type Mark, passed, unchecked } from "./marks.ts";
import { ofAllRuns } from "./ownership.ts";
import type { Plan } from "./plan.ts";
import type { Address } from "./program.ts";
import { ownPorts, usesMultus } from "./routes.ts";
import type { Called, NodeFacts } from "./try-nodes.ts";

type PeerCall = Called["peers"][number] & { readonly caller: Called };
type PortCall = Called["ports"][number] & { readonly caller: Called };

/** Ceph's `mon_clock_drift_allowed`. */
const allowedSkewMs = 50;
const harmfulSkewMs = harmfulSkewSeconds * 1000;

const sayAddress = ({ host, port }: Address) => hostPort(host, port);
const distinct = (all: readonly string[]) => [...new Set(all)].sort();
const nodeOf = ({ caller }: { readonly caller: Called }) => caller.from.node;

const peerCalls = ({ calls }: NodeFacts): PeerCall[] =>
  calls.flatMap((caller) => caller.peers.map((peer) => ({ ...peer, caller })));

const portCalls = ({ calls }: NodeFacts): PortCall[] =>
  calls.flatMap((caller) => caller.ports.map((port) => ({ ...port, caller })));

const isBlocked = ({ failure, isDown, isRefused }: Called["ports"][number]) =>
  failure !== undefined && !(isDown && isRefused);

/**
 * Whether only the probe's own port is closed. A firewall that lets nothing but Ceph through is no
 * fault.
 */
function isFirewalled({ caller, node, small, port }: PeerCall): boolean {
  const ofNode = caller.ports.filter((each) => each.node === node);
  const cephAnswers = ofNode.some(({ failure }) => failure === undefined);
  return small === undefined && ownPorts.includes(port) && cephAnswers;
}

const isLost = (call: PeerCall) => call.failure !== undefined && !isFirewalled(call);

/** Before an installation, a firewall between the hosts harms only who chooses the host network. */
function weightOf({ spec, ports }: Plan, calls: readonly { readonly caller: Called }[]) {
  const isOnHost = calls.every(({ caller }) => caller.from.network === "host");
  if (spec !== undefined || ports.length > 0 || !isOnHost) return { severity: "fault" } as const;
  const detail = "This matters only if Ceph will use the host network.";
  return { severity: "warning", detail } as const;
}

/** A policy knows a host only by its address, so what stops these calls also stops the kernel. */
const missesCephFromHost = ({ from, ports }: Called) =>
  from.network === "host" && ports.some(isBlocked);

function helpIfStopped(
  plan: Plan,
  calls: readonly (PeerCall | PortCall)[],
  mayBeStopped: PolicyTest,
): Advice[] {
  if (!calls.every((call) => mayBeStopped(call.caller.from, call))) return [];
  const stopsKernels = calls.some(({ caller }) => missesCephFromHost(caller));
  return helpWithPolicies(plan, stopsKernels);
}

/**
 * `node1 and node2`; or, if one node has a part in all pairs, `node1 and each of node2 and node3`.
 */
function sayPairs(calls: readonly PeerCall[]): string {
  const pairs = distinct(calls.map((call) => [nodeOf(call), call.node].sort().join(" "))).map(
    (pair) => pair.split(" "),
  );
  const common = pairs[0]?.find((node) => pairs.every((pair) => pair.includes(node)));
  if (pairs.length === 1 || common === undefined) {
    const named = pairs.slice(0, 3).map((pair) => pair.join(" and "));
    return (
      named.join(", between ") + (pairs.length > 3 ? `, and ${pairs.length - 3} more pairs` : "")
    );
  }
  return `${common} and each of ${sayObjects(pairs.flat().filter((node) => node !== common))}`;
}

function packetMarks(plan: Plan, facts: NodeFacts, mayBeStopped: PolicyTest): Mark[] {
  const all = peerCalls(facts);
  const kindOf = ({ small, over }: PeerCall) => `${small === undefined} ${over}`;
  const faults = [...Map.groupBy(all.filter(isLost), kindOf).values()].flatMap((calls) => {
    const [first] = calls;
    if (first === undefined) return [];
    const nodes = calls.flatMap((call) => [nodeOf(call), call.node]);
    const evidence = calls.map((call) => {
      const mtu = call.small === undefined ? "" : `, with an MTU of ${call.small.mtu}`;
      return `${nodeOf(call)} to ${call.node} (${sayAddress(call)})${mtu}: ${call.failure}`;
    });
    const where = `between ${sayPairs(calls)}, on ${first.over}`;
    const common = { severity: "fault", evidence } as const;
    if (first.small === undefined) {
      const words =
        "check the routes and firewalls between these nodes; the Pod network also needs the CNI plugin's own ports, such as UDP 8472 or 4789 for VXLAN";
      return failed("network", nodes, {
        ...common,
        ...weightOf(plan, calls),
        code: "NodesCutOff",
        summary: `No connection is possible ${where}`,
        help: [...helpIfStopped(plan, calls, mayBeStopped), advise(words)],
      });
    }
    const words =
      "give the nodes, the switches and the tunnels between them the same MTU. The MTU of Pods must be smaller by the size of the CNI plugin's header, such as 50 bytes for VXLAN";
    const restart =
      "if you change the MTU of Pods, restart Ceph's Pods, one node at a time: running Pods can keep their MTU, and the probe tests only new ones";
    return failed("network", nodes, {
      ...common,
      code: "LargePacketsLost",
      summary: `Large packets are lost ${where}`,
      detail: "Small packets pass, so ping and all probes of Kubernetes work, but Ceph hangs.",
      help: [advise(words), advise(restart)],
    });
  });
  const others = all.flatMap((call) => {
    if (call.failure === undefined)
      return [passed("network", nodeOf(call)), passed("network", call.node)];
    const why = `Ceph answers, but the probe's own TCP port ${call.port} is closed; open it to test large packets`;
    return isFirewalled(call) ? [unchecked("network", call.node, why)] : [];
  });
  return [...faults, ...others];
}

function sayCaller({ from: { node, network } }: Called): string {
  if (network === "operator") return `the operator's network on ${node}`;
  return network === "host" ? `the host network of ${node}` : `Pods on ${node}`;
}

function helpWithPorts(plan: Plan, calls: readonly PortCall[], mayBeStopped: PolicyTest): Advice[] {
  const isOnlyOperator = calls.every(({ caller }) => caller.from.network === "operator");
  if (isOnlyOperator && usesMultus(plan))
    return [
      advise(
        "attach the operator's Pod to Ceph's public network, as docs/install/networks.md shows",
      ),
    ];
  const words =
    "let the firewalls pass TCP to the ports 3300 and 6789 of the mons, and 6800 to 7568 of the other daemons. If not even its own node reaches a daemon, it may hang; see";
  return [...helpIfStopped(plan, calls, mayBeStopped), advise(words, command`jackdaw status`)];
}

function portMarks(plan: Plan, facts: NodeFacts, mayBeStopped: PolicyTest): Mark[] {
  const all = portCalls(facts);
  const isCutOff = ({ caller, node }: PortCall) =>
    caller.peers.some(
      (peer) => peer.node === node && peer.small === undefined && isLost({ ...peer, caller }),
    );
  const blocked = all.filter(isBlocked);
  const byNode = Map.groupBy(
    blocked.filter((call) => !isCutOff(call)),
    ({ node }) => node,
  );
  const faults = [...byNode].map(([node, calls]) => {
    const ports = distinct(calls.map(({ port }) => String(port)));
    const daemons = distinct(calls.flatMap(({ daemon }) => daemon ?? []));
    const callers = distinct(calls.map(({ caller }) => sayCaller(caller)));
    const ofDaemons = daemons.length === 0 ? "" : ` of ${sayObjects(daemons)}`;
    const what = `${plural(ports.length, "Port")} ${sayObjects(ports)}${ofDaemons}`;
    const evidence = calls.map(
      (call) =>
        `${sayCaller(call.caller)} to ${call.daemon ?? node} (${sayAddress(call)}): ${call.failure}`,
    );
    // if no caller gets through, the fault is not with the callers
    const addresses = new Set(calls.map(sayAddress));
    const isClosedToAll =
      node !== undefined &&
      distinct(calls.map(nodeOf)).length > 1 &&
      all.every((call) => isBlocked(call) || !addresses.has(sayAddress(call)));
    const from = isClosedToAll ? "any node that has tested it" : sayObjects(callers);
    const blamed = [isClosedToAll ? [] : calls.map(nodeOf), node ?? []].flat();
    return failed("ports", blamed, {
      ...weightOf(plan, calls),
      code: "PortBlocked",
      summary: `${what}${node ? ` on ${node}` : ""} cannot be reached from ${from}`,
      evidence,
      help: helpWithPorts(plan, calls, mayBeStopped),
    });
  });
  // the fault of the network explains these
  const cutOff = blocked.filter(isCutOff);
  return [
    ...faults,
    {
      check: "ports",
      verdict: weightOf(plan, cutOff).severity,
      nodes: distinct(cutOff.map(nodeOf)),
    },
    ...distinct(all.map(nodeOf)).map((node) => passed("ports", node)),
  ];
}

/** Before an installation, another program on a node may have a port that the mons will need. */
function takenPortMarks(plan: Plan, { stations }: NodeFacts): Mark[] {
  if (!plan.listensAsCeph) return [];
  return stations.flatMap(({ node, network, facts }) => {
    if (network !== "host" || facts.taken.length === 0) return [];
    const taken = facts.taken.filter((port) => port < 6800);
    const why = "another program has one of Ceph's ports, so the probe has listened on none";
    if (taken.length === 0) return unchecked("ports", node, why);
    return failed("ports", [node], {
      severity: "warning",
      code: "PortTaken",
      summary: `Another program on ${node} has the mons' ${plural(taken.length, "port")} ${taken.join(" and ")}`,
      help: [advise("stop that program, or keep Ceph off the host network; ss -tlp shows it")],
    });
  });
}

/**
 * A node's clock is wrong if it differs from most of those with which it was compared. A mon's node
 * is compared with those of the other mons.
 */
function clockMarks(plan: Plan, facts: NodeFacts): Mark[] {
  const differences = peerCalls(facts).flatMap((call) => {
    if (call.small === undefined) return [];
    const { aheadMs, roundTripMs } = call.small;
    // a slow answer must not look like a wrong clock
    const certainMs = Math.sign(aheadMs) * Math.max(0, Math.abs(aheadMs) - roundTripMs / 2);
    return [
      { node: nodeOf(call), other: call.node, ms: certainMs },
      { node: call.node, other: nodeOf(call), ms: -certainMs },
    ];
  });
  const mons = new Set(plan.nodes.flatMap(({ name, hasMon }) => (hasMon ? name : [])));
  const byNode = Map.groupBy(differences, ({ node }) => node);
  const unmeasured = distinct(peerCalls(facts).flatMap((call) => [nodeOf(call), call.node]))
    .filter((node) => !byNode.has(node))
    .map((node) => unchecked("clock", node, "no connection to another Pod of the probe was made"));
  const measured = [...byNode].map(([node, all]) => {
    const amongMons = all.filter(({ other }) => mons.has(node) && mons.has(other));
    const hasMon = amongMons.length > 0;
    const own = hasMon ? amongMons : all;
    const byOther = new Map(own.map(({ other, ms }) => [other, ms]));
    const sorted = [0, ...byOther.values()].sort((a, b) => a - b);
    const [lower = 0, upper = lower] = sorted.slice(
      Math.floor((sorted.length - 1) / 2),
      Math.floor(sorted.length / 2) + 1,
    );
    const aheadMs = Math.abs(lower) > Math.abs(upper) ? lower : upper;
    const size = Math.abs(aheadMs);
    if (size <= (hasMon ? allowedSkewMs : harmfulSkewMs)) return passed("clock", node, sayMs(size));
    const others = [...byOther].flatMap(([other, ms]) =>
      Math.abs(ms) > allowedSkewMs ? other : [],
    );
    const mark = failed("clock", [node], {
      severity: hasMon && size >= harmfulSkewMs ? "fault" : "warning",
      code: "ClocksDiffer",
      summary: `The clock of ${node} is ${sayMs(size)} ${aheadMs > 0 ? "ahead of" : "behind"} ${sayObjects(others.sort())}`,
      help: [advise("let all nodes follow the same time servers; mons tolerate 50 ms")],
    });
    return { ...mark, figure: sayMs(size) };
  });
  return [...measured, ...unmeasured];
}

/** A node has no partner if `--node` leaves out all nodes with daemons, or if their Pods fail. */
function lonelyMarks(plan: Plan, facts: NodeFacts): Mark[] {
  const paired = new Set(peerCalls(facts).flatMap((call) => [nodeOf(call), call.node]));
  const withDaemons = distinct([
    ...plan.daemons.flatMap(({ spec }) => spec?.nodeName ?? []),
    ...plan.nodes.flatMap(({ name, servesCeph }) => (servesCeph ? name : [])),
  ]);
  const why = "large packets need a Pod of the probe on another node with a mon or an OSD";
  return distinct(facts.calls.map(({ from }) => from.node))
    .filter((node) => !paired.has(node) && withDaemons.some((other) => other !== node))
    .map((node) => unchecked("network", node, why));
}

/** A call that a NetworkPolicy of the probe's Pods may have stopped says nothing about Ceph. */
function withoutPolicies(
  plan: Plan,
  facts: NodeFacts,
  mayBeStopped: PolicyTest,
): { rest: NodeFacts; marks: Mark[] } {
  const policies = policiesFor(plan, ofAllRuns);
  if (policies.length === 0) return { rest: facts, marks: [] };
  const why = `NetworkPolicy ${sayObjects(policies)} applies to the probe's Pods, and may have stopped their calls`;
  const marks: Mark[] = [];
  const calls = facts.calls.map(({ from, peers, ports }) => {
    const isExcused = (port: Called["ports"][number]) =>
      from.network !== "host" && isBlocked(port) && mayBeStopped(from, port);
    const open = {
      peers: peers.filter((peer) => !mayBeStopped(from, peer)),
      ports: ports.filter((port) => !isExcused(port)),
    };
    if (open.peers.length < peers.length) marks.push(unchecked("network", from.node, why));
    if (open.ports.length < ports.length) marks.push(unchecked("ports", from.node, why));
    return { from, ...open };
  });
  return { rest: { ...facts, calls }, marks };
}

export function judgeNetwork(plan: Plan, facts: NodeFacts): Mark[] {
  const mayBeStopped = policyTestFor(plan, facts);
  const { rest, marks } = withoutPolicies(plan, facts, mayBeStopped);
  return [
    ...marks,
    ...packetMarks(plan, rest, mayBeStopped),
    ...lonelyMarks(plan, facts),
    ...portMarks(plan, rest, mayBeStopped),
    ...takenPortMarks(plan, facts),
    ...clockMarks(plan, facts),
  ];
}

/**
 * The nodes that must mount nothing, because the kernel's client would wait for Ceph until a
 * reboot.
 *
 * 1. A node whose Pod should have tried the network, and has failed to.
 * 2. A node that has missed a daemon, and both nodes of a pair between which packets are lost.
 * 3. All nodes, if several have missed the same one: each node calls only a few others.
 */
export function nodesCutOff(plan: Plan, facts: NodeFacts): Set<string> {
  const isOfNode = ({ caller }: PeerCall | PortCall) => caller.from.network !== "operator";
  const lost = peerCalls(facts).filter(isLost).filter(isOfNode);
  const misses = [...lost, ...portCalls(facts).filter(isBlocked).filter(isOfNode)];
  const isMissedBySeveral = [...Map.groupBy(misses, ({ node }) => node).values()].some(
    (calls) => new Set(calls.map(nodeOf)).size > 1,
  );
  const silent = facts.silences.filter(
    ({ state, network }) => state === "failed" && network !== "operator",
  );
  const all = plan.nodes.map(({ name }) => name);
  const withOsds = new Set(plan.ports.flatMap(({ type, node }) => (type === "osd" ? [node] : [])));
  const someAreUntried = withOsds.size > plan.choices.peers;
  if (isMissedBySeveral && someAreUntried) return new Set(all);
  return new Set([...misses.map(nodeOf), ...[...lost, ...silent].map(({ node }) => node)]);
}
