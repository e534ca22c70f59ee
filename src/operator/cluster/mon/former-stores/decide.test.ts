import { describe, expect, test } from "@jest/globals";
import type { ConfigMap, Deployment, Node, Pod, Stored } from "../../../../library/kube/index.ts";
import { chooseNodes, type Doubt, decideFormerStores, type FormerMonFacts } from "./decide.ts";

const day = 86_400;

function deployment(type: string, id: string, hostname: string, readyReplicas = 1): Deployment {
  const labels = { app: `rook-ceph-${type}`, [type]: id };
  const spec = { containers: [], nodeSelector: { "kubernetes.io/hostname": hostname } };
  return {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name: `rook-ceph-${type}-${id}`, labels },
    spec: { replicas: 1, selector: {}, template: { spec } },
    status: { replicas: 1, updatedReplicas: 1, readyReplicas, availableReplicas: readyReplicas },
  };
}

function endpoints(ids: string, maxMonId: string): ConfigMap {
  const data = ids.split("").map((id, index) => `${id}=10.0.0.${index}:6789`);
  return {
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: {},
    data: { data: data.join(), maxMonId },
  };
}

function podOfMon(id: string, phase: string): Pod {
  return { apiVersion: "v1", kind: "Pod", metadata: { labels: { mon: id } }, status: { phase } };
}

const monmap = (num_mons: number) => ({ epoch: 5, min_mon_release_name: "tentacle", num_mons });
const osdmap = (num_up_osds: number, num_osds: number) => ({
  epoch: 50,
  num_osds,
  num_up_osds,
  num_in_osds: num_up_osds,
  num_remapped_pgs: 0,
});
const mons = ["a", "c", "d"].map((id) => deployment("mon", id, `node-${id}`));
const osd = deployment("osd", "0", "storage");

type Change = Partial<Omit<FormerMonFacts, "status">> & {
  readonly status?: Partial<FormerMonFacts["status"]>;
};

/** Decides for a cluster whose mon b was replaced by mon d a day ago. */
function decide({ status, ...change }: Change = {}) {
  return decideFormerStores({
    fsid: "own",
    endpoints: endpoints("acd", "3"),
    deployments: [...mons, osd],
    pods: [],
    externalIds: [],
    isEmergency: false,
    ...change,
    status: {
      fsid: "own",
      quorum_names: ["a", "c", "d"],
      quorum_age: day,
      monmap: monmap(3),
      osdmap: osdmap(1, 1),
      ...status,
    },
  });
}

describe("no store is removed", () => {
  const twoMons = { endpoints: endpoints("ac", "3"), deployments: [...mons.slice(0, 2), osd] };
  const withOsd = (other: Deployment) => [...mons, osd, other];

  test.each<[string, Change, Doubt]>([
    ["during a recovery or a deletion", { isEmergency: true }, "emergency"],
    ["if other mons answer", { status: { fsid: "other" } }, "otherCluster"],
    [
      "with two mons",
      { ...twoMons, status: { quorum_names: ["a", "c"], monmap: monmap(2) } },
      "fewMons",
    ],
    [
      "while the monmap has a mon out of quorum",
      { status: { monmap: monmap(4) } },
      "incompleteQuorum",
    ],
    ["before the quorum is a day old", { status: { quorum_age: day - 1 } }, "youngQuorum"],
    ["if Ceph tells no age", { status: { quorum_age: Number.NaN } }, "youngQuorum"],
    ["while a mon is being added", { endpoints: endpoints("acde", "4") }, "monsChange"],
    [
      "while the former mon has a Deployment",
      { deployments: [...mons, osd, deployment("mon", "b", "node-b", 0)] },
      "monsChange",
    ],
    ["while the former mon has a Pod", { pods: [podOfMon("b", "Running")] }, "monsChange"],
    ["while an OSD is down in Ceph", { status: { osdmap: osdmap(1, 2) } }, "osdsDown"],
    ["without any OSD", { deployments: mons, status: { osdmap: osdmap(0, 0) } }, "osdsDown"],
    [
      "while the mons do not know an OSD",
      { deployments: withOsd(deployment("osd", "1", "storage")) },
      "osdsDown",
    ],
    [
      "while the Pod of an OSD is not ready",
      {
        deployments: withOsd(deployment("osd", "1", "storage", 0)),
        status: { osdmap: osdmap(2, 2) },
      },
      "osdsDown",
    ],
  ])("%s", (_, change, doubt) => {
    expect(decide(change)).toEqual({ type: "keep", doubt });
  });
});

describe("the former mons", () => {
  const first = { endpoints: endpoints("abc", "2"), deployments: [osd] };

  test.each<[string, Change, string[]]>([
    ["are those that the monmap lacks", {}, ["b"]],
    ["are none in a new cluster", { ...first, status: { quorum_names: ["a", "b", "c"] } }, []],
    ["include one that was the latest", { endpoints: endpoints("acd", "4") }, ["b", "e"]],
    ["are known without the endpoints", { endpoints: undefined }, ["b"]],
    ["include one whose Pod has ended", { pods: [podOfMon("b", "Failed")] }, ["b"]],
    ["leave out a name that is reserved for an external mon", { externalIds: ["b"] }, []],
    [
      "do not follow from the name of an external mon",
      { externalIds: ["ext"], status: { quorum_names: ["a", "c", "d", "ext"], monmap: monmap(4) } },
      ["b"],
    ],
  ])("%s", (_, change, former) => {
    expect(decide(change)).toEqual({ type: "remove", mons: former });
  });

  test("are at most 500, whatever the endpoints say", () => {
    expect(decide({ endpoints: endpoints("acd", "999999999") })).toHaveProperty("mons.length", 500);
  });
});

describe("the Jobs run", () => {
  function node(
    name: string,
    { ready = "True", isTainted = false, os = "linux" } = {},
  ): Stored<Node> {
    const labels = { "kubernetes.io/hostname": name, "kubernetes.io/os": os };
    return {
      apiVersion: "v1",
      kind: "Node",
      metadata: { name, labels, uid: name, resourceVersion: "1", creationTimestamp: "" },
      spec: { taints: isTainted ? [{ key: "other", effect: "NoSchedule" }] : [] },
      status: { conditions: [{ type: "Ready", status: ready }] },
    };
  }
  const nodes = [
    node("spare"),
    node("storage", { isTainted: true }),
    node("barred", { isTainted: true }),
    node("node-a", { ready: "Unknown" }),
    node("windows", { os: "windows" }),
  ];

  test("on the Ready nodes that could take a mon, or have another daemon", () => {
    expect(chooseNodes(nodes, [...mons, osd], {})).toEqual(["spare", "storage"]);
  });

  test("only on the nodes of daemons, if no mon has its store on a node", () => {
    expect(chooseNodes(nodes, [osd], {})).toEqual(["storage"]);
  });
});
