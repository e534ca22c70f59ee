// What the facts of each node mean: its limit of open files, its kernel, its disk and its drivers.

import { optionsIn } from "../../../operator/api/ceph-cluster/ceph-options.ts";
import { kernelOf } from "../../../operator/cluster/for-commands.ts";
import { hasRegistered } from "../../../operator/csi/observe/drivers.ts";
import { untoleratedTaint } from "../../../operator/daemons/pod/schedulable-nodes.ts";
import { advise, command } from "../../../operator/daemons/trouble/advice.ts";
import { plural, sayObjects } from "../../../operator/text.ts";
import { nodeNotReady, obstacleOnNode } from "../../diagnosis/index.ts";
import { aboutNode, type Finding, wordsOf } from "../../findings/finding.ts";
import { sayMs, saySize } from "../../frame/terminal.ts";
import { proofsOfMount, provedBy } from "../../rules/kernel-proofs.ts";
import { oldKernelFor } from "../../rules/kernels.ts";
import { isRook } from "../../rules/operator.ts";
import { type Found, failed, type Mark, type NodeCheck, passed, unchecked } from "./marks.ts";
import type { Plan, PlannedNode } from "./plan.ts";
import { modulesToLookFor, type NodeFacts, type StoreFacts } from "./try-nodes.ts";

const usualOpenFiles = 2 ** 20;
/** The harmful limit of some container runtimes is about 2^30. */
const mostOpenFiles = 2 ** 24;
const fewestOpenFiles = 4096;
const slowSyncMs = 20;

const sentence = (clause: string) => clause.charAt(0).toUpperCase() + clause.slice(1);

/** The finding of a rule, whose summary is a clause, as a problem of its own. */
function foundOf(finding: Finding, severity: Found["severity"]): Found {
  return { ...finding, severity, summary: (name) => sentence(wordsOf(finding.summary, name)) };
}

/** A taint keeps most applications away, so the node may need no volumes. */
const severityOn = ({ node }: PlannedNode): Found["severity"] =>
  untoleratedTaint(node, []) === undefined ? "fault" : "warning";

/** The modules that a node neither has loaded nor could load; undefined if that is unknown. */
export function missingModules(plan: Plan, facts: NodeFacts, node: PlannedNode) {
  const loaded = facts.stations.find((each) => each.node === node.name)?.facts.loaded;
  const found = facts.modules.get(node.name) ?? { available: [] };
  if (loaded === undefined || "state" in found) return undefined;
  return modulesToLookFor(plan, node).filter(
    (module) => !loaded.includes(module) && !found.available.includes(module),
  );
}

/** The kernels that seem too old, unless a mount among the `marks` has proved the opposite. */
export function oldKernelMarks({ nodes, seen: { cluster } }: Plan, marks: readonly Mark[]): Mark[] {
  const ofMounts = marks.filter(({ mountedClass }) => mountedClass !== undefined);
  const mounts = nodes
    .filter(({ skipped }) => skipped === undefined)
    .flatMap(({ name, node, classes }) =>
      classes.map(({ metadata, provisioner: driver, parameters = {} }) => ({
        node,
        mount: { cluster, driver, parameters },
        works: ofMounts.some(
          (mark) => mark.mountedClass === metadata.name && mark.nodes?.includes(name),
        ),
      })),
    );
  const isProved = provedBy(
    mounts.flatMap(({ node, mount, works }) => (works ? proofsOfMount(node, mount) : [])),
  );
  return mounts.flatMap(({ node, mount }) => {
    const found = oldKernelFor(node, mount, isProved);
    return found ? [failed("kernel", [node.metadata.name], foundOf(found, "warning"))] : [];
  });
}

function kernelMarks(plan: Plan, facts: NodeFacts, node: PlannedNode): Mark[] {
  const { name } = node;
  const version = /^\d+\.\d+/.exec(kernelOf(node.node) ?? "")?.[0];
  const found = facts.modules.get(name);
  if (found !== undefined && "state" in found)
    return [unchecked("kernel", name, `no Pod can read /lib/modules: ${found.why}`)];
  const missing = missingModules(plan, facts, node) ?? [];
  const needed = missing.filter((module) => node.modules.has(module));
  if (needed.length === 0) {
    const lack = missing.length === 0 ? "" : `, no ${missing.join(" or ")}`;
    return [passed("kernel", name, version && version + lack)];
  }
  const isUsed = node.classes.some(({ provisioner }) => hasRegistered(node.node, provisioner));
  const stopsOsds = node.hasEncryptedOsd && needed.includes("dm_crypt");
  const words =
    "install the modules for the running kernel; some distributions have them in an extra package, such as linux-modules-extra. Or keep the Pods that need them off the node";
  const mark = failed("kernel", [name], {
    severity: isUsed || stopsOsds ? "fault" : severityOn(node),
    code: "KernelModuleMissing",
    subject: aboutNode(name),
    summary: (name) =>
      `The kernel of node ${name} does not have the ${plural(needed.length, "module")} ${sayObjects(needed.sort())}`,
    evidence: needed.map((module) => `${node.modules.get(module)} needs ${module}`),
    help: [advise(words)],
  });
  return [mark];
}

function fileMark(plan: Plan, name: string, { soft, hard }: { soft: number; hard: number }): Mark {
  // Rook's daemons keep the soft limit, and Jackdaw's set it as in open-files.sh
  const limit = isRook(plan.seen) ? soft : Math.min(hard, usualOpenFiles);
  const isHuge = limit > mostOpenFiles;
  if (!isHuge && limit >= fewestOpenFiles) return passed("files", name);
  return failed("files", [name], {
    severity: "warning",
    code: "OpenFilesLimit",
    subject: aboutNode(name),
    summary: (name) =>
      `Containers on node ${name} may open ${isHuge ? limit : `only ${limit}`} files`,
    detail: isHuge
      ? "With such a limit, a mon can use a whole CPU for minutes, and drop out of the quorum."
      : "A daemon needs a file for each connection, and aborts if it has none left.",
    help: [advise("set LimitNOFILE of the container runtime to 1048576, and restart it")],
  });
}

/** The free share, in percent, at which a mon warns, or stops. */
function thresholdOf({ spec }: Plan, option: string, byDefault: number): number {
  const given = optionsIn(spec ?? {}, "global", "mon").get(option);
  return Number.isFinite(Number(given)) ? Number(given) : byDefault;
}

function storeMarks(plan: Plan, name: string, store: StoreFacts): Mark[] {
  const { freeBytes, totalBytes, sync, syncFailure, isElsewhere } = store;
  const disk = `The disk of ${isElsewhere ? "the kubelet's directory" : plan.dataDir}`;
  const percent = Math.floor((100 * freeBytes) / totalBytes);
  const warnsAt = thresholdOf(plan, "mon_data_avail_warn", 30);
  const stopsAt = thresholdOf(plan, "mon_data_avail_crit", 5);
  const marks = [passed("store", name, sync && sayMs(sync.medianMs))];
  if (percent <= Math.max(warnsAt, stopsAt))
    marks.push(
      failed("store", [name], {
        severity: percent <= stopsAt ? "fault" : "warning",
        code: "MonDiskFull",
        subject: aboutNode(name),
        summary: (name) =>
          `${disk} on node ${name} has only ${percent} % free, ${saySize(freeBytes)}`,
        detail: `A mon warns at ${warnsAt} %, and stops at ${stopsAt} %.`,
        help: [advise("free space there, such as unused images and logs, or enlarge the disk")],
      }),
    );
  if (sync !== undefined && sync.medianMs >= slowSyncMs)
    marks.push(
      failed("store", [name], {
        severity: "warning",
        code: "MonDiskSlow",
        subject: aboutNode(name),
        summary: (name) =>
          `${disk} on node ${name} takes ${sayMs(sync.medianMs)} to sync a small write`,
        detail: `That is the median of ${sync.count} writes of 4 KiB. A mon syncs each change of the cluster.`,
        help: [advise("keep the mons' stores on an SSD that no busy program shares")],
      }),
    );
  if (syncFailure !== undefined)
    marks.push(unchecked("store", name, `the Pod cannot write to ${plan.dataDir}: ${syncFailure}`));
  if (isElsewhere) {
    const why = `${plan.dataDir} does not exist yet, so the figures are those of the kubelet's directory`;
    marks.push({ ...passed("store", name), why });
  }
  return marks;
}

function driverMarks({ seen }: Plan, node: PlannedNode): Mark[] {
  const drivers = new Set(node.classes.map(({ provisioner }) => provisioner));
  return [...drivers].map((driver) => {
    const cause = obstacleOnNode(seen, node.node, driver);
    if (cause === undefined) return passed("driver", node.name);
    return failed("driver", [node.name], foundOf(cause, severityOn(node)));
  });
}

/** The checks that the Pods on networks make. */
const ofStations: readonly NodeCheck[] = ["network", "ports"];

function silenceMarks({ silences }: NodeFacts, name: string): Mark[] {
  return silences
    .filter(({ node }) => node === name)
    .flatMap(({ state, why, network }) => {
      if (state === "refused") {
        const pod = network === "host" ? "a Pod on the host network" : "the Pod";
        return ofStations.map((check) =>
          unchecked(check, name, `Kubernetes refuses ${pod}: ${why}`),
        );
      }
      const words =
        "check that the node can pull the image and start Pods, that the image has sh and python3, and that you may exec in Pods. A slow pull needs a longer --timeout";
      return failed("network", [name], {
        severity: "fault",
        code: "ProbePodFailed",
        subject: aboutNode(name),
        summary: (name) => `A Pod of the probe does not work on node ${name}`,
        detail: why,
        help: [advise(words, command`kubectl describe node ${name}`)],
      });
    });
}

function skippedMark({ name, skipped }: PlannedNode): Mark {
  if (skipped === "cordoned")
    return unchecked("network", name, "it is cordoned; name it with --node to test it");
  return failed("network", [name], foundOf(nodeNotReady(name), "fault"));
}

export function judgeNodes(plan: Plan, facts: NodeFacts): Mark[] {
  return plan.nodes.flatMap((node) => {
    const { name } = node;
    if (node.skipped !== undefined) return [skippedMark(node)];
    const marks = [...silenceMarks(facts, name), ...driverMarks(plan, node)];
    const station = facts.stations.find((each) => each.node === name);
    if (station === undefined) {
      const why = "no Pod of the probe has answered there";
      const open: NodeCheck[] = ["clock", "files", "kernel", "store"];
      return [...marks, ...open.map((check) => unchecked(check, name, why))];
    }
    if (node.servesCeph) marks.push(fileMark(plan, name, station.facts.openFiles));
    marks.push(...kernelMarks(plan, facts, node));
    const store = facts.stores.get(name);
    if (store !== undefined && "state" in store)
      marks.push(unchecked("store", name, `no Pod can open ${plan.dataDir}: ${store.why}`));
    else if (store !== undefined) marks.push(...storeMarks(plan, name, store));
    else if (node.hasMon) marks.push(unchecked("store", name, "the mons have PVCs"));
    return marks;
  });
}
