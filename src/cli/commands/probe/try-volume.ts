// The trip of one volume: a claim, a write, reads on other nodes, a snapshot, and its restoration.
// The clean-up deletes it.

import {
  isKubeError,
  keyOf,
  PersistentVolume,
  PersistentVolumeClaim,
  type Pod,
  type Stored,
} from "../../../library/kube/index.ts";
import { typeOf } from "../../../operator/csi/observe/volumes.ts";
import { matchesAffinity } from "../../../operator/daemons/pod/schedulable-nodes.ts";
import { advise } from "../../../operator/daemons/trouble/advice.ts";
import { VolumeSnapshot } from "../../cluster/snapshots.ts";
import { classCause } from "../../diagnosis/index.ts";
import { aboutNode } from "../../findings/finding.ts";
import { waitFor } from "../../waiting/wait-for.ts";
import { explainSnapshot, explainWait, unexplained } from "./explain-step.ts";
import { type ClassCheck, type Found, type Mark, passed, unchecked } from "./marks.ts";
import { isProvisionedFor, metadataIn } from "./ownership.ts";
import { obstacleToVolume, type Plan, type PlannedClass, type PlannedNode } from "./plan.ts";
import { askPod, endPod, folder, isGone, startPod } from "./pods.ts";
import { createInRun, type Run, together } from "./tools.ts";

/** A class, and the nodes that may mount its volume, in their order. */
export interface Trip extends PlannedClass {
  readonly run: Run;
  readonly plan: Plan;
  /** Tells the objects of this class from those of the others. */
  readonly suffix: string;
  readonly nodes: readonly PlannedNode[];
}

/** A claim with the volume that was provisioned for it. Only such a claim is ever mounted. */
interface OwnVolume {
  readonly claim: Stored<PersistentVolumeClaim>;
  readonly volume: Stored<PersistentVolume>;
}

/** Seconds for each of the three measurements. */
export const speedSeconds = 3;
/** Milliseconds that a claim gets if a finder knows already what is wrong with its class. */
const doomedMs = 5000;

type Problems = NonNullable<Mark["problems"]>;

/** The result of a step with a class; it tells the user, too. */
export function markStep(
  { run, storageClass }: Trip,
  check: ClassCheck,
  outcome: "ok" | Problems | { readonly why: string },
  node?: string,
): Mark {
  const { name } = storageClass.metadata;
  const common = { check, storageClass: name };
  if (outcome !== "ok" && "why" in outcome) return { ...common, verdict: "unchecked", ...outcome };
  run.say(`${name}: ${check}${node ? ` on ${node}` : ""} ${outcome === "ok" ? "works" : "fails"}`);
  if (outcome === "ok") return { ...common, verdict: "ok" };
  return { ...common, verdict: "fault", problems: outcome, nodes: node ? [node] : [] };
}

/** Resolves to the object, or to the words with which Kubernetes refuses it. */
export async function unlessRefused<T>(creation: Promise<T>): Promise<T | { why: string }> {
  try {
    return await creation;
  } catch (error) {
    if (!isKubeError(error, "forbidden", "invalid", "notFound", "conflict")) throw error;
    return { why: `Kubernetes refuses it: ${error.message}` };
  }
}

const isShared = ({ storageClass }: Trip) =>
  ["cephfs", "nfs"].includes(typeOf(storageClass.provisioner));

function claimFor(trip: Trip, snapshot: string | undefined): PersistentVolumeClaim {
  const { run, suffix, storageClass, nodes } = trip;
  const node = nodes[0]?.name;
  // A Pod would make the scheduler write this, but would then mount whatever the claim binds.
  const waitsForPod = storageClass.volumeBindingMode === "WaitForFirstConsumer";
  const annotations = waitsForPod && node ? { "volume.kubernetes.io/selected-node": node } : {};
  const source = { apiGroup: "snapshot.storage.k8s.io", kind: "VolumeSnapshot" };
  return {
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    metadata: { ...metadataIn(run, snapshot ? `${suffix}-restored` : suffix), annotations },
    spec: {
      storageClassName: storageClass.metadata.name,
      accessModes: [isShared(trip) ? "ReadWriteMany" : "ReadWriteOnce"],
      resources: { requests: { storage: "1Gi" } },
      ...(snapshot && { dataSource: { ...source, name: snapshot } }),
    },
  };
}

/** Claims a new volume, which is empty or has the contents of a snapshot. */
async function claimVolume(trip: Trip, snapshot?: string): Promise<OwnVolume | Mark> {
  const { run, plan, storageClass } = trip;
  const { kube } = run;
  const check = snapshot === undefined ? "claim" : "restore";
  // a volume may have become available since the plan was made
  const why = obstacleToVolume(await kube.list(PersistentVolume), storageClass.metadata.name);
  if (why !== undefined) return markStep(trip, check, { why });
  const claim = await unlessRefused(
    createInRun(run, PersistentVolumeClaim, claimFor(trip, snapshot)),
  );
  if ("why" in claim) return markStep(trip, check, claim);
  const timeoutMs = classCause(plan.seen, storageClass) ? doomedMs : run.timeoutMs;
  const volume = await waitFor({ ...run, timeoutMs }, async () => {
    const { spec, status } = (await kube.get(PersistentVolumeClaim, keyOf(claim))) ?? {};
    const name = status?.phase === "Bound" ? spec?.volumeName : undefined;
    return name === undefined ? undefined : kube.get(PersistentVolume, { name });
  });
  if (volume === undefined) {
    const silence = unexplained(`PVC ${claim.metadata.name} gets no volume`, undefined);
    return markStep(trip, check, await explainWait(run, plan.seen.namespace, claim, silence));
  }
  if (isProvisionedFor(claim.metadata.uid, volume)) return { claim, volume };
  return markStep(trip, check, {
    why: `its PVC has bound the existing PersistentVolume ${volume.metadata.name}`,
  });
}

function canMount({ volume }: OwnVolume, { node }: PlannedNode): boolean {
  const required = volume.spec?.nodeAffinity?.required;
  if (required === undefined) return true;
  const nodeAffinity = { requiredDuringSchedulingIgnoredDuringExecution: required };
  return matchesAffinity(node, { nodeAffinity });
}

interface Visit {
  readonly marks: Mark[];
  readonly isDone: boolean;
  /** Whether the node has unmounted the volume again. */
  readonly isFree: boolean;
}

/** Writes or reads the sample in a Pod; resolves to the problems. */
async function useVolume(trip: Trip, pod: Stored<Pod>, check: ClassCheck) {
  const { run, suffix, storageClass } = trip;
  const sample = { folder, token: `${run.id}-${suffix}` };
  const reply = await askPod(run, pod, check === "write" ? "write" : "read", sample);
  const where = `a volume of StorageClass ${storageClass.metadata.name}`;
  const node = pod.spec?.nodeName ?? "";
  if (reply.failure !== undefined) {
    const summary = (name: string) =>
      `Node ${name} cannot ${check === "write" ? "write to" : "read"} ${where}`;
    return {
      problem: unexplained(summary, reply.failure, aboutNode(node)),
      isDenied: reply.isDenied,
    };
  }
  if (!("isSame" in reply.answer) || reply.answer.isSame) return {};
  const problem: Found = {
    severity: "fault",
    code: "DataDiffers",
    subject: aboutNode(node),
    summary: (name) =>
      `Node ${name} does not read what was written to ${where}${check === "restore" ? ", after its restoration" : ""}`,
    help: [
      advise(
        "keep applications off this class. Check that the driver's kubeletDirPath is the kubelet's directory: otherwise Pods write to the node's own disk",
      ),
    ],
  };
  return { problem };
}

async function measureSpeed(trip: Trip, pod: Stored<Pod>, node: string): Promise<Mark> {
  const { run, storageClass } = trip;
  run.say(`${storageClass.metadata.name}: measuring the speed on ${node}`);
  const { answer, failure } = await askPod(run, pod, "speed", { folder, seconds: speedSeconds });
  const common = { check: "write", storageClass: storageClass.metadata.name } as const;
  return failure === undefined
    ? { ...common, verdict: "ok", speed: { ...answer, node } }
    : { ...common, verdict: "unchecked", why: `the speed was not measured: ${failure}` };
}

/** Mounts the volume on a node, uses it, and unmounts it. */
async function visit(
  trip: Trip,
  own: OwnVolume,
  node: string,
  check: ClassCheck,
  isRoot = false,
): Promise<Visit> {
  const { run, plan, suffix } = trip;
  const started = await startPod(run, plan, {
    purpose: `${suffix}-${check}${isRoot ? "-root" : ""}`,
    node,
    volume: { persistentVolumeClaim: { claimName: own.claim.metadata.name } },
    isRoot,
  });
  if (started.state === "refused") {
    const why = `Kubernetes refuses the Pod: ${started.why}`;
    const marks = [markStep(trip, check, { why }), unchecked("mount", node, why)];
    return { marks, isDone: false, isFree: true };
  }
  const { pod } = started;
  const explain = (otherwise: Found) => explainWait(run, plan.seen.namespace, pod, otherwise);
  const fault = (problems: Problems): Mark[] => [
    markStep(trip, check, problems, node),
    { check: "mount", verdict: "fault", nodes: [node] },
  ];
  const marks: Mark[] = [];
  const used = started.state === "running" ? await useVolume(trip, pod, check) : undefined;
  const isDone = used !== undefined && used.problem === undefined;
  // a driver with the fsGroupPolicy None leaves a new volume to root
  const needsRoot = used?.isDenied === true && !isRoot;
  if (started.state !== "running") {
    const silence = unexplained(`A Pod with a volume does not start on node ${node}`, started.why);
    marks.push(...fault(await explain(silence)));
  } else if (isDone)
    marks.push(markStep(trip, check, "ok", node), {
      ...passed("mount", node),
      mountedClass: trip.storageClass.metadata.name,
    });
  else if (used?.problem !== undefined && !needsRoot) marks.push(...fault([used.problem]));
  if (isDone && check === "write" && plan.choices.measuresSpeed)
    marks.push(await measureSpeed(trip, pod, node));
  await endPod(run, started);
  const isFree = await isGone(run, pod);
  if (!isFree && isDone) {
    const summary = (name: string) => `Node ${name} does not unmount a volume`;
    marks.push(...fault(await explain(unexplained(summary, undefined, aboutNode(node)))));
  }
  if (needsRoot && isFree) return visit(trip, own, node, check, true);
  return { marks, isDone, isFree };
}

/** Visits the nodes in turn until one succeeds, so that one bad node does not end the trip. */
async function writeSample(trip: Trip, own: OwnVolume, nodes: readonly string[]) {
  const marks: Mark[] = [];
  for (const [index, node] of nodes.slice(0, 2).entries()) {
    const visited = await visit(trip, own, node, "write");
    marks.push(...visited.marks);
    if (!visited.isFree) break;
    if (visited.isDone) return { marks, writer: node, readers: nodes.slice(index + 1) };
  }
  return { marks, writer: undefined, readers: [] };
}

async function readSample(trip: Trip, own: OwnVolume, nodes: readonly string[]): Promise<Mark[]> {
  if (isShared(trip))
    return together(
      ...nodes.map((node) => async () => (await visit(trip, own, node, "read")).marks),
    );
  const marks: Mark[] = [];
  for (const node of nodes) {
    const visited = await visit(trip, own, node, "read");
    marks.push(...visited.marks);
    if (!visited.isFree) break;
  }
  return marks;
}

async function trySnapshot(trip: Trip, { claim }: OwnVolume, writer: string): Promise<Mark[]> {
  const { run, plan, suffix, snapshotClass } = trip;
  if (snapshotClass === undefined) return [];
  const source = { persistentVolumeClaimName: claim.metadata.name };
  const spec = { volumeSnapshotClassName: snapshotClass, source };
  const { apiVersion, kind } = VolumeSnapshot;
  const wanted = { apiVersion, kind, metadata: metadataIn(run, suffix), spec };
  const created = await unlessRefused(createInRun(run, VolumeSnapshot, wanted));
  if ("why" in created) return [markStep(trip, "snapshot", created)];
  let snapshot = created;
  const isReady = await waitFor(run, async () => {
    snapshot = (await run.kube.get(VolumeSnapshot, keyOf(created))) ?? snapshot;
    return snapshot.status?.readyToUse || undefined;
  });
  if (!isReady) {
    const problems = await explainSnapshot(run, plan.seen.namespace, claim, snapshot);
    return [markStep(trip, "snapshot", problems)];
  }
  const taken = markStep(trip, "snapshot", "ok");
  const first = trip.nodes.filter(({ name }) => name === writer);
  const restored = await claimVolume({ ...trip, nodes: first }, snapshot.metadata.name);
  if ("verdict" in restored) return [taken, restored];
  return [taken, ...(await visit(trip, restored, writer, "restore")).marks];
}

/** @throws KubeError, or the reason of the run's signal */
export async function tryVolume(trip: Trip): Promise<Mark[]> {
  const noNode = {
    why: "no node has its driver and its modules, and has passed the network's checks",
  };
  if (trip.nodes.length === 0 && trip.storageClass.volumeBindingMode === "WaitForFirstConsumer")
    return [markStep(trip, "claim", noNode)];
  const own = await claimVolume(trip);
  if ("verdict" in own) return [own];
  const claimed = markStep(trip, "claim", "ok");
  const nodes = trip.nodes.filter((node) => canMount(own, node)).map(({ name }) => name);
  if (nodes.length === 0) return [claimed, markStep(trip, "write", noNode)];
  const { marks, writer, readers } = await writeSample(trip, own, nodes);
  if (writer === undefined) return [claimed, ...marks];
  const later = await together(
    () => readSample(trip, own, readers.length === 0 ? [writer] : readers),
    () => trySnapshot(trip, own, writer),
  );
  const why = "no second node can mount the volume, so the same node has read it";
  const remark: Mark[] = readers.length > 0 ? [] : [{ ...claimed, check: "read", why }];
  const hasRead = later.some(({ check, verdict }) => check === "read" && verdict === "ok");
  return [claimed, ...marks, ...later, ...(hasRead ? remark : [])];
}
