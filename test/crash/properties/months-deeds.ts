// What the errands of the months have in common.

import { Node, Pod } from "../../../src/library/kube/kinds.ts";
import {
  isSound,
  type Power,
  powerAnnotation,
} from "../../../src/library/simkube/controllers/nodes.ts";
import {
  CephCluster,
  type CephClusterSpec,
} from "../../../src/operator/api/ceph-cluster/ceph-cluster.ts";
import { drainNode } from "../../support/drain-node.ts";
import { type Errand, hour, type Life } from "./months-life.ts";
import { namespace } from "./months-site.ts";

/**
 * `which` chooses a node or an OSD, and `forMs` says how long the node is off, or the fault lasts.
 */
export interface Choice {
  readonly which: number;
  readonly forMs: number;
}

export const nodeOf = ({ nodes }: Life, which: number) => nodes[which % nodes.length] ?? "";

export function annotate(life: Life, name: string, key: string, value: string): void {
  life.user.change(Node, life.node(name), (it) => ({
    ...it,
    metadata: { ...it.metadata, annotations: { ...it.metadata.annotations, [key]: value } },
  }));
}

export function power(life: Life, name: string, to: Power): void {
  life.note(`${name} goes ${to}`);
  annotate(life, name, powerAnnotation, to);
}

export const isFree = (life: Life, name: string) =>
  isSound(life.node(name)) && life.node(name).spec?.unschedulable !== true;

export function* loseNode(
  life: Life,
  name: string,
  forMs: number,
  how: Exclude<Power, "on"> = "off",
): Errand {
  if (!isSound(life.node(name))) return;
  life.failedAt = life.now;
  power(life, name, how);
  yield forMs;
  power(life, name, "on");
}

/** Waits for a command; gives its result. */
export function* awaited<T>(command: Promise<T>): Generator<() => boolean, T> {
  const end: { result?: PromiseSettledResult<T> } = {};
  void Promise.allSettled([command]).then(([result]) => Object.assign(end, { result }));
  yield () => end.result !== undefined;
  if (end.result?.status !== "fulfilled")
    throw new Error("a command has failed", { cause: end.result?.reason });
  return end.result.value;
}

export function edit(life: Life, spec: CephClusterSpec): void {
  life.note(`the spec gets ${JSON.stringify(spec).slice(0, 100)}`);
  life.user.change(CephCluster, life.cluster, (it) => ({ ...it, spec: { ...it.spec, ...spec } }));
}

/** Sets or removes one annotation of the Pods of a type, or of `all`. */
export function setAnnotation(
  life: Life,
  type: string,
  key: string,
  value: string | undefined,
): void {
  const { annotations } = life.cluster.spec;
  const { [key]: _previous, ...others } = annotations?.[type] ?? {};
  const own = value === undefined ? others : { ...others, [key]: value };
  edit(life, { annotations: { ...annotations, [type]: own } });
}

/** The user asks for the next patch release of Ceph. */
export function patchCeph(life: Life): void {
  const patch = Number(life.cluster.spec.cephVersion?.image?.split(".").at(-1)) + 1;
  edit(life, { cephVersion: { image: `quay.io/ceph/ceph:v20.2.${patch}` } });
}

/** Gives whether the drain has ended; the user gives it up after an hour. */
export function* drained(life: Life, name: string): Generator<() => boolean, boolean> {
  life.note(`${name} is drained`);
  const pods = life.user.list(Pod, namespace).filter(({ spec }) => spec?.nodeName === name);
  const daemons = new Set(
    pods.map(
      ({ metadata: { labels = {} } }) =>
        `${labels["ceph_daemon_type"] ?? ""}.${labels["ceph_daemon_id"] ?? ""}`,
    ),
  );
  const drain = drainNode(life.world.sim.store, life.world.clock, name);
  const givenUpAt = life.now + hour;
  life.drains.set(name, { drain, daemons });
  yield () => drain.isDone() || life.now >= givenUpAt;
  drain.stop();
  life.drains.delete(name);
  return drain.isDone();
}
