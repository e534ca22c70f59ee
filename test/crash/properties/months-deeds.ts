// What the errands of the months have in common.

import { Node } from "../../../src/kube/kinds.ts";
import { hasPower, powerAnnotation } from "../../../src/simkube/controllers/nodes.ts";
import type { Errand, Life } from "./months-life.ts";

/**
 * `which` chooses a node or an OSD, and `forMs` says how long the node is off, or the fault lasts.
 */
export interface Choice {
  readonly which: number;
  readonly forMs: number;
}

export const nodeOf = ({ site }: Life, which: number) => `node${(which % site.nodes) + 1}`;

export function annotate(life: Life, name: string, key: string, value: string): void {
  life.user.change(Node, life.node(name), (it) => ({
    ...it,
    metadata: { ...it.metadata, annotations: { ...it.metadata.annotations, [key]: value } },
  }));
}

export function power(life: Life, name: string, to: "on" | "off" | "cut-off" | "no-kubelet"): void {
  life.note(`${name} goes ${to}`);
  annotate(life, name, powerAnnotation, to);
}

export const isFree = (life: Life, name: string) =>
  hasPower(life.node(name)) && life.node(name).spec?.unschedulable !== true;

export function* loseNode(
  life: Life,
  name: string,
  forMs: number,
  how: "off" | "cut-off" = "off",
): Errand {
  if (!hasPower(life.node(name))) return;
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
