// The errands that change a cluster's shape, as docs/operate/nodes.md describes them.

import { Deployment, Node, Pod } from "../../../src/library/kube/kinds.ts";
import { disksAnnotation, isSound } from "../../../src/library/simkube/controllers/nodes.ts";
import { monIpAnnotation } from "../../../src/operator/daemons/names.ts";
import { boundTo } from "../../../src/operator/daemons/pod/pods.ts";
import { isNodeReady } from "../../../src/operator/daemons/pod/schedulable-nodes.ts";
import { cordon } from "../../support/drain-node.ts";
import { withMetadata } from "../user-acts.ts";
import { annotate, awaited, type Choice, drained, edit, nodeOf, power } from "./months-deeds.ts";
import { type Errand, hour, type Life, minute } from "./months-life.ts";
import { lacksOf } from "./months-needs.ts";
import {
  addOtherNodes,
  createNode,
  disksOf,
  namespace,
  numberOf,
  spreadMgrPool,
  zoneIndexOf,
  zones,
} from "./months-site.ts";

export const deploymentsOf = (life: Life, type: "mon" | "osd") =>
  life.user
    .list(Deployment, namespace)
    .filter(({ metadata }) => metadata.labels?.["app"] === `rook-ceph-${type}`);

/** The Deployments of this type that can run only on that node. */
export const boundOn = (life: Life, node: string, type: "mon" | "osd") =>
  deploymentsOf(life, type).filter((each) => boundTo(each) === node);

const disksOn = (life: Life, node: string) =>
  life.node(node).metadata.annotations?.[disksAnnotation] ?? "";

/** Whether no errand is under way but the changes of shape. Others may still need a Node. */
const isUndisturbed = (life: Life) => life.errandCount === life.changes.length;

const isWhole = (life: Life) =>
  !life.isShutDown && life.user.list(Node).every(isSound) && lacksOf(life).length === 0;

/** Waits like `jackdaw status --wait`, and until `isDone`. */
export function* untilWhole(life: Life, isDone = () => true): Errand {
  yield minute;
  yield () => isDone() && isWhole(life);
}

export function request(life: Life, deployment: Deployment, key: string, value: string): void {
  life.note(`${deployment.metadata.name ?? ""} gets ${value}`);
  life.user.change(Deployment, deployment, (it) =>
    withMetadata(it, { annotations: { ...it.metadata.annotations, [key]: value } }),
  );
}

function* replaceMon(life: Life, deployment: Deployment): Errand {
  const { name = "", labels = {} } = deployment.metadata;
  life.movesMons = true;
  request(life, deployment, "mon.rook.io/replace", `yes-really-replace-mon-${labels["mon"] ?? ""}`);
  yield* untilWhole(life, () => life.user.get(Deployment, { namespace, name }) === undefined);
}

/** A node joins in the zone of `like`, by default with new and larger disks. Gives its name. */
function join(life: Life, like: string, movedDisks?: string): string {
  life.joined += 1;
  // no site begins with more than six nodes
  const name = `node${7 + life.joined * zones.length + zoneIndexOf(like)}`;
  const larger = disksOf(name, life.site.osdsEach).map((disk) => `${disk}:16`);
  const storage =
    life.site.on === "disks"
      ? { disks: movedDisks ?? larger.join(" ") }
      : { zone: zones[zoneIndexOf(name)] ?? "" };
  life.note(`${name} joins`);
  createNode(life.world, name, storage);
  return name;
}

function deleteNode(life: Life, name: string): void {
  life.note(`${name} is deleted`);
  life.user.remove(Node, life.node(name));
}

function* addNode(life: Life, like: string): Errand {
  const name = join(life, like);
  const osds = life.site.on === "disks" ? life.site.osdsEach : 0;
  yield* untilWhole(life, () => boundOn(life, name, "osd").length >= osds);
}

function* removeNode(life: Life, name: string): Errand {
  life.leaving = name;
  // a disk that was just put in becomes an OSD first
  yield hour;
  yield* untilWhole(life);
  for (const osd of boundOn(life, name, "osd"))
    request(life, osd, "osd.rook.io/remove", `yes-really-remove-node-${name}`);
  yield* untilWhole(life, () => boundOn(life, name, "osd").length === 0 && life.drains.size === 0);
  cordon(life.user, name, true);
  for (const mon of boundOn(life, name, "mon")) yield* replaceMon(life, mon);
  while (!(yield* drained(life, name))) yield* untilWhole(life);
  yield* untilWhole(life, () => isUndisturbed(life));
  const [left] = [...boundOn(life, name, "mon"), ...boundOn(life, name, "osd")];
  if (left !== undefined) throw new Error(`${name} still has ${left.metadata.name ?? ""}`);
  deleteNode(life, name);
  life.leaving = undefined;
}

/** A cluster on one node gets its other nodes, and then three copies of its data. */
export function* growFromOneNode(life: Life): Errand {
  const { nodes, osdsEach } = life.site;
  life.movesMons = true;
  yield* awaited(addOtherNodes(life.world, life.site));
  yield* untilWhole(life, () => life.ceph.osds.size === nodes * osdsEach);
  yield* awaited(spreadMgrPool(life.world, "host"));
  yield* untilWhole(life, () => life.ceph.pools.every(({ size }) => size === 3));
  life.movesMons = false;
}

/** Whether three failure domains remain without this node. */
function isSpare({ nodes, site }: Life, name: string): boolean {
  const others = nodes.filter((each) => each !== name);
  return site.on === "disks" ? others.length >= 3 : new Set(others.map(zoneIndexOf)).size === 3;
}

/** The user makes one change at a time, and begins in a whole cluster. Faults do not wait. */
export const inTurn = (change: (life: Life, choice: Choice) => Errand) =>
  function* (life: Life, choice: Choice): Errand {
    const errand = change(life, choice);
    life.changes.push(errand);
    yield* untilWhole(life, () => life.changes[0] === errand);
    yield* errand;
    yield* untilWhole(life);
    life.note("the change has ended");
    life.movesMons = false;
    life.changes.shift();
  };

export const shapeErrands = {
  addOrRemoveNode: inTurn(function* (life, { which }) {
    const name = nodeOf(life, which);
    yield* isSpare(life, name) ? removeNode(life, name) : addNode(life, name);
  }),

  replaceNode: inTurn(function* (life, { which }) {
    const name = nodeOf(life, which);
    yield* addNode(life, name);
    yield* removeNode(life, name);
  }),

  reinstallNode: inTurn(function* (life, { which, forMs }) {
    const name = nodeOf(life, which);
    if (yield* drained(life, name)) {
      power(life, name, "off");
      life.note(`${name} is reinstalled`);
      const { folders } = life.world;
      for (const path of folders.on(name).keys()) folders.remove(name, path);
      yield forMs;
      power(life, name, "on");
      // a mon's longer timeout ends with the cordon
      yield () => isNodeReady(life.node(name));
    }
    cordon(life.user, name, false);
  }),

  renameNode: inTurn(function* (life, { which }) {
    yield* untilWhole(life, () => isUndisturbed(life));
    const name = nodeOf(life, which);
    const isDrained = yield* drained(life, name);
    if (!isDrained || !isUndisturbed(life)) return cordon(life.user, name, false);
    const disks = disksOn(life, name);
    life.movesMons = true;
    deleteNode(life, name);
    join(life, name, disks);
  }),

  /** The disks of a node grow in place. Its OSDs get the space when they restart. */
  growDisks: inTurn(function* (life, { which }) {
    if (life.site.on !== "disks") return;
    const name = nodeOf(life, which);
    edit(life, { storage: { ...life.cluster.spec.storage, allowOsdCrushWeightUpdate: true } });
    const disks = disksOn(life, name)
      .split(" ")
      .map((disk) => disk.replace(/(\+24)?$/, "+24"));
    annotate(life, name, disksAnnotation, disks.join(" "));
    const osds = () => [...life.ceph.osds.values()].filter(({ hostname }) => hostname === name);
    const grown = osds().map(({ uuid }) => uuid);
    // no budget covers a deletion
    life.failedAt = life.now;
    for (const pod of life.pods("osd")) if (pod.spec?.nodeName === name) life.user.remove(Pod, pod);
    yield* untilWhole(life, () =>
      osds().every(({ uuid, crushWeight }) => !grown.includes(uuid) || crushWeight > 24 / 1024),
    );
  }),

  /** To the host network, or back. */
  changeNetwork: inTurn(function* (life) {
    const toHost = life.cluster.spec.network?.provider !== "host";
    life.movesMons = true;
    edit(life, { network: { provider: toHost ? "host" : "" } });
    yield* untilWhole(life, () =>
      life.ceph.mons.every(({ host }) => host.startsWith("10.96.") !== toHost),
    );
  }),

  /** On the host network, the new mon has an address in a storage network. */
  moveMon: inTurn(function* (life, { which }) {
    for (const name of life.nodes)
      annotate(life, name, monIpAnnotation, `198.51.100.${numberOf(name)}`);
    const mons = deploymentsOf(life, "mon");
    const mon = mons[which % mons.length];
    if (mon !== undefined) yield* replaceMon(life, mon);
  }),
};
