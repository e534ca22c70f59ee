// The state of one daemon's key, and how the operator sees it. Keys are numbers here.

import type { Deployment, Node, Pod } from "../../src/library/kube/index.ts";
import { makeCephxKey } from "../../src/operator/ceph/cephx-key.ts";
import type { KeyFacts } from "../../src/operator/daemons/keys/decide.ts";
import {
  type Processes,
  restartAnnotation,
  restartTimeFor,
} from "../../src/operator/daemons/keys/former-process.ts";
import { keyIdAnnotation } from "../../src/operator/daemons/keys/key-record.ts";
import { doNotReconcileLabel } from "../../src/operator/daemons/labels.ts";

/**
 * A displaced `mds` logs in again, as an active mgr does. A displaced `standby` mgr keeps its
 * session. The mons list no `client`, and it may not log in for months.
 */
export type Role = "mds" | "standby" | "client";

export interface Template {
  readonly generation: number;
  /** The key of the last lock-out. */
  readonly restartKey: number | undefined;
  readonly edits: number;
}

/** Seconds for which a process has run: one value on each side of the operator's waits. */
export const ages = [15, 50, 130] as const;

export interface SimPod {
  template: Template;
  /** Kubernetes shows a `frozen` or `dead` node as not Ready. */
  node: "ready" | "frozen" | "dead";
  object: "present" | "deleted" | "gone";
  /** The key of its process; undefined if none runs. */
  key: number | undefined;
  /** An index of `ages`. */
  age: number;
  isListed: boolean;
  isRepair: boolean;
}

/** What faults and users may do, apart from killing the operator. `any` stands for each of them. */
export type Fault =
  | "any"
  | "a user requests a rotation"
  | "a login fails"
  | "no Pod can start any more"
  | "the Secret is lost"
  | "a user excludes the Deployment"
  | "a user scales the Deployment to 0"
  | "a user edits the spec"
  | "a kubelet freezes"
  | "a node dies"
  | "a container crashes"
  | "a user deletes a Pod";

export interface KeyState {
  role: Role;
  key: number;
  pending: number | undefined;
  /** A login has made Ceph note the pending key, which it will commit. */
  isPendingUsed: boolean;
  /** Undefined while the Secret is lost. */
  secretKey: number | undefined;
  secretGeneration: number;
  wantedGeneration: number;
  template: Template;
  heldBy: "label" | "scale" | undefined;
  pods: SimPod[];
  canPodsStart: boolean;
  /** The status names a fight that only a user can end. */
  isFightReported: boolean;
  faultsLeft: readonly Fault[];
  /** For the judges: a kubelet has frozen. */
  hasFrozen: boolean;
  /** For the judges: the operator has ended in a lock-out, since the last commit. */
  hasLeftLockOut: boolean;
  /** For the judges: Ceph's key when the last rotation was requested. */
  retiredKey: number | undefined;
}

export const isValid = (state: KeyState, key: number | undefined): boolean =>
  key !== undefined && (key === state.key || key === state.pending);

export const isSameTemplate = (a: Template, b: Template): boolean =>
  a.generation === b.generation && a.restartKey === b.restartKey && a.edits === b.edits;

/** A number that no key of the state has. */
export function makeKey(state: KeyState): number {
  const ofPods = state.pods.flatMap(({ key, template }) => [key, template.restartKey]);
  const { key, pending, secretKey, retiredKey, template } = state;
  const all = [key, pending, secretKey, retiredKey, template.restartKey, ...ofPods];
  return Math.max(...all.map((each) => each ?? 0)) + 1;
}

/** Equal for states that differ only in the numbers of their keys. */
export function identifyState(state: KeyState): string {
  const seen: number[] = [];
  const rename = (key: number | undefined) => {
    if (key === undefined) return "-";
    if (!seen.includes(key)) seen.push(key);
    return seen.indexOf(key);
  };
  const template = ({ generation, restartKey, edits }: Template) =>
    `${generation}${rename(restartKey)}${edits}`;
  const keys = [state.key, state.pending, state.secretKey, state.retiredKey];
  const flags = [
    state.isPendingUsed,
    state.canPodsStart,
    state.isFightReported,
    state.hasFrozen,
    state.hasLeftLockOut,
  ];
  return [
    keys.map(rename).join(""),
    flags.map(Number).join(""),
    state.secretGeneration,
    state.wantedGeneration,
    template(state.template),
    state.heldBy,
    state.faultsLeft.join(),
    ...state.pods.map(
      (pod) =>
        `${template(pod.template)}${pod.node}${pod.object}${rename(pod.key)}${pod.age}${Number(pod.isListed)}${Number(pod.isRepair)}`,
    ),
  ].join(" ");
}

const now = Date.parse("2027-01-01T00:00:00Z");
const random = (length: number) => new Uint8Array(length);
const keyTexts = Array.from({ length: 50 }, (_, nowSeconds) =>
  makeCephxKey({ type: "aes", random, nowSeconds }),
);
const restartTimes = keyTexts.map(restartTimeFor);

function writeKey(key: number): string {
  const text = keyTexts[key];
  if (text === undefined) throw new Error("the operator makes keys without end");
  return text;
}

export const readKey = (text: string): number => keyTexts.indexOf(text);

const nodes: readonly Node[] = ["ready", "frozen", "dead"].map((name) => ({
  apiVersion: "v1",
  kind: "Node",
  metadata: { name },
  status: { conditions: [{ type: "Ready", status: name === "ready" ? "True" : "Unknown" }] },
}));

function buildAnnotations({ generation, restartKey }: Template): Record<string, string> {
  const annotations: Record<string, string> = {};
  if (generation > 1) annotations[keyIdAnnotation] = `keyring/${generation}`;
  if (restartKey !== undefined) annotations[restartAnnotation] = restartTimes[restartKey] ?? "";
  return annotations;
}

const startTimes = ages.map((seconds) => new Date(now - seconds * 1000).toISOString());
const ownerReferences = [
  { apiVersion: "apps/v1", kind: "ReplicaSet", name: "set", uid: "set", controller: true },
];

function buildPod({ template, node, object, key, age }: SimPod, index: number): Pod {
  const hash = `${template.generation}.${template.restartKey}.${template.edits}`;
  const startedAt = startTimes[age] ?? "";
  const container = { name: "daemon", image: "", imageID: "", ready: true, restartCount: 0 };
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: {
      name: `daemon-${hash}-pod0${index}`,
      annotations: buildAnnotations(template),
      ownerReferences,
      ...(object !== "present" && { deletionTimestamp: startedAt }),
    },
    spec: { nodeName: node, containers: [] },
    status: {
      containerStatuses:
        key === undefined ? [] : [{ ...container, state: { running: { startedAt } } }],
    },
  };
}

function buildDeployment({ template, heldBy, pods }: KeyState): Deployment {
  const present = pods.filter(({ object }) => object === "present");
  return {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { labels: heldBy === "label" ? { [doNotReconcileLabel]: "true" } : {} },
    spec: {
      replicas: heldBy === "scale" ? 0 : 1,
      selector: {},
      template: { metadata: { annotations: buildAnnotations(template) } },
    },
    status: {
      replicas: present.length,
      updatedReplicas: present.filter((pod) => isSameTemplate(pod.template, template)).length,
    },
  };
}

/** What Ceph's entry, the Secret and the Deployment show. */
export function observeKey(state: KeyState): KeyFacts {
  const { role, key, pending, secretKey, secretGeneration } = state;
  return {
    user: {
      entity: { mds: "mds.a", standby: "mgr.a", client: "client.crash" }[role],
      key: writeKey(key),
      caps: {},
      ...(pending !== undefined && { pending_key: writeKey(pending) }),
    },
    secret: {
      key: secretKey === undefined ? undefined : writeKey(secretKey),
      record: secretGeneration > 1 ? { keyGeneration: secretGeneration } : undefined,
    },
    deployments: [buildDeployment(state)],
  };
}

/** What the Pods and the mons' list show. */
export function observeProcesses(state: KeyState): Processes {
  const all = state.pods.map(buildPod);
  const pods = all.filter((_, index) => state.pods[index]?.object !== "gone");
  const listed = all.find((_, index) => state.pods[index]?.isListed);
  return {
    pods,
    nodes,
    listed: listed && { podName: listed.metadata.name, pod: pods.find((pod) => pod === listed) },
    quorumSince: 0,
    now,
  };
}
