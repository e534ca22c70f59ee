import type { Node, Pod } from "../../kube/index.ts";
import type { PodBehaviour, PodPlan } from "../../simkube/index.ts";
import type { FakeCeph } from "../fake-ceph.ts";
import { clashes, updatesCrushOnStart } from "../state/crush-place.ts";
import { commitPendingKey } from "../state/sim-keys.ts";
import { releaseName, type SimState } from "../state/sim-state.ts";
import { cleanNode } from "./clean-node.ts";
import { compareKey } from "./compare-key.ts";
import { placeInPod } from "./daemon-pods.ts";
import { startFailure } from "./daemon-start.ts";
import type { DaemonsAndMounts, DaemonView } from "./daemon-view.ts";
import { exitLogs } from "./exit-logs.ts";
import { versionOfImage } from "./image-version.ts";
import { prepareDisks } from "./prepare-disks.ts";
import type { SimDisks } from "./sim-disks.ts";
import type { SimFolders } from "./sim-folders.ts";

/** The letters of the mons whose store on this node is corrupt: `b d`. */
export const brokenMonsAnnotation = "sim.jackdaw.dev/broken-mons";

export interface CephPodsOptions {
  readonly disks: SimDisks;
  readonly folders: SimFolders;
  /** Secrets and ConfigMaps that Pods have mounted. */
  readonly view: Pick<DaemonsAndMounts, "secret" | "configMap" | "volume">;
  readonly ceph: Pick<FakeCeph, "osdNew" | "states" | "monWasRemoved" | "monAddress" | "haveQuorumWithout">;
  /** Milliseconds from the start of a daemon until it is ready; 500 by default. */
  readonly readyMs?: number;
  /** Milliseconds that a Job takes; 300 by default. */
  readonly jobMs?: number;
  /** See SimClusterOptions. */
  readonly exportersSince?: number;
}

/** The behaviour of Pods with Ceph images in the simulated cluster; every other Pod just runs. */
export function cephPods({
  disks,
  folders,
  view,
  ceph,
  readyMs = 500,
  jobMs = 300,
  exportersSince = Infinity,
}: CephPodsOptions): PodBehaviour {
  const clusterOf = (fsid: string) => ceph.states().find((state) => state.fsid === fsid);
  const keyOf = (fsid: string, id: number) => clusterOf(fsid)?.entities.get(`osd.${id}`)?.key;
  return (pod, node) => {
    const app = pod.metadata.labels?.["app"] ?? "";
    const image = pod.spec?.containers[0]?.image ?? "";
    const version = versionOfImage(image);
    // any other image exists, but does not contain Ceph
    if (app === "rook-ceph-detect-version" && !/ceph/.test(image))
      return { type: "end", afterMs: jobMs, exitCode: 127, log: "/bin/bash: line 3: ceph-mon: command not found\n" };
    if (app.startsWith("rook-ceph-") && app !== "rook-ceph-operator" && (version === undefined || releaseName(version) === "unknown"))
      return {
        type: "noImage",
        message: `Back-off pulling image "${image}": the simulated registry has only Ceph images with a version for a tag`,
      };
    const hasExporter = Number.parseInt(version ?? "", 10) >= exportersSince;
    const daemon = /^rook-ceph-(mon|mgr|osd|mds)$/.exec(app)?.[1];
    if (daemon !== undefined) {
      const monHost = valueIn(view, pod, "rook-ceph-config", "mon_host") ?? "";
      const conf = view.configMap(pod.metadata.namespace ?? "", "rook-config-override")?.data?.["config"] ?? "";
      const failure = startFailure(pod, daemon, { monHost, conf, version: version ?? "", node, monAddress: ceph.monAddress });
      if (failure !== undefined) return { type: "crash", ...failure };
    }
    switch (app) {
      case "rook-ceph-detect-version":
        return ended(jobMs, versionReport(version ?? "", hasExporter));
      case "rook-ceph-exporter":
        return hasExporter ? { type: "serve", readyAfterMs: readyMs } : noExporter;
      case "rook-ceph-osd-prepare": {
        const wanted = envOf(pod, "WANTED");
        // Rook's own Job writes its result to a ConfigMap
        if (wanted === undefined) return ended(jobMs, "");
        const { exitCode, message } = prepareDisks(wanted, node, disks, ceph.osdNew, keyOf);
        return { type: "end", afterMs: jobMs, exitCode, message };
      }
      case "rook-ceph-cleanup": {
        const monKey = valueIn(view, pod, "rook-ceph-mon", "mon-secret");
        const { exitCode, message } = cleanNode(envOf(pod, "WANTED") ?? "{}", node, { disks, folders, monKey });
        return { type: "end", afterMs: jobMs, exitCode, message };
      }
      case "rook-ceph-mon":
        return brokenMon(pod, node, ceph) ?? monPlan(pod, node, { folders, view, ceph, readyMs });
      case "rook-ceph-osd":
        return osdPlan(pod, node, { disks, clusterOf, readyMs });
      case "rook-ceph-osd-key": {
        const asked = envOf(pod, "WANTED") ?? "{}";
        return ended(jobMs, compareKey(asked, node, disks, clusterOf((JSON.parse(asked) as { readonly fsid: string }).fsid)));
      }
      default:
        return { type: "serve", readyAfterMs: readyMs };
    }
  };
}

/** What the operator's Job says about an image. */
function versionReport(version: string, hasExporter: boolean): string {
  const tools = hasExporter ? "ceph-crash ceph-exporter" : "ceph-crash";
  return `ceph version ${version} (simulated) ${releaseName(version)} (stable)\ntools: ${tools}\n`;
}

const noExporter: Readonly<PodPlan> = { type: "crash", exitCode: 127, log: "/bin/bash: line 1: exec: ceph-exporter: not found\n" };

/** A mon exits if its store is corrupt, or if it knows that it was removed from the monmap. */
function brokenMon({ metadata }: Pod, node: Node, ceph: Pick<FakeCeph, "monWasRemoved">): PodPlan | undefined {
  const id = metadata.labels?.["mon"] ?? "";
  const crash = (log: string): PodPlan => ({ type: "crash", exitCode: 1, log });
  if (node.metadata.annotations?.[brokenMonsAnnotation]?.split(" ").includes(id) === true) return crash(exitLogs.brokenStore(id));
  return ceph.monWasRemoved(metadata.namespace ?? "", id, node.metadata.name ?? "") ? crash(exitLogs.removedMon) : undefined;
}

/**
 * A mon creates its store if it is missing, and never uses the store of another cluster. If its cluster already exists, it creates a store
 * only while the other mons have a quorum.
 */
function monPlan(
  pod: Pod,
  node: Node,
  { folders, view, ceph, readyMs }: Required<Pick<CephPodsOptions, "folders" | "view" | "ceph" | "readyMs">>,
): PodPlan {
  const exists = (valueIn(view, pod, "rook-ceph-config", "mon_cluster_exists") ?? "") !== "";
  const id = pod.metadata.labels?.["mon"] ?? "";
  const volume = pod.spec?.volumes?.find(({ name }) => name === "ceph-daemon-data");
  const claim = volume?.persistentVolumeClaim?.claimName;
  // a volume is not part of a node
  const data = claim === undefined ? volume?.hostPath?.path : `/${view.volume(pod.metadata.namespace ?? "", claim) ?? ""}`;
  const fsid = valueIn(view, pod, "rook-ceph-mon", "fsid");
  const nodeName = claim === undefined ? (node.metadata.name ?? "") : "volumes";
  if (data !== undefined && fsid !== undefined) {
    const path = data.replace(/\/data$/, "");
    const known = folders.on(nodeName).get(path);
    const crash = (message: string): PodPlan => ({ type: "crash", exitCode: 1, message });
    const on = node.metadata.name ?? "";
    if (known !== undefined && known !== fsid) return crash(`foreignStore mon=${id} node=${on} claim=${claim ?? ""}`);
    if (known === undefined && exists && !ceph.haveQuorumWithout(pod.metadata.namespace ?? "", id))
      return crash(`lostStore mon=${id} node=${on} claim=${claim ?? ""}`);
    folders.write(nodeName, path, fsid);
    if (claim === undefined) folders.write(nodeName, `${path.slice(0, path.lastIndexOf("/"))}/${pod.metadata.namespace ?? ""}`, "");
  }
  return { type: "serve", readyAfterMs: readyMs };
}

/**
 * An OSD runs only on a node with its data, with a key that the mons know, and with a CRUSH location that they accept; otherwise it exits. It
 * uses the additional space of a grown disk after its start script has told Ceph to expand it.
 */
function osdPlan(
  pod: Pod,
  node: Node,
  {
    disks,
    clusterOf,
    readyMs,
  }: { readonly disks: SimDisks; readonly clusterOf: (fsid: string) => SimState | undefined; readonly readyMs: number },
): PodPlan {
  const uuid = envOf(pod, "ROOK_OSD_UUID");
  const disk = disks.on(node).find(({ content }) => content.type === "osd" && content.uuid === uuid);
  if (disk?.content.type === "osd") {
    const { fsid, id, usesGiB = disk.sizeGiB } = disk.content;
    const state = clusterOf(fsid);
    const osd = state?.osds.get(id);
    const isExpanded = pod.spec?.containers[0]?.command?.some((part) => part.includes("bluefs-bdev-expand")) === true;
    if (isExpanded) disk.content = { ...disk.content, usesGiB: disk.sizeGiB };
    if (isExpanded && osd !== undefined) osd.sizeKib += (disk.sizeGiB - usesGiB) * 2 ** 20;
    const before = pod.spec?.initContainers ?? [];
    const compared = before.flatMap(({ env = [] }) => env.filter(({ name }) => name === "WANTED"))[0]?.value;
    const entity = state?.entities.get(`osd.${id}`);
    const commits = before.some(({ command }) => command?.some((part) => part.includes(`auth commit-pending osd.${id};`)));
    if (commits && entity !== undefined) commitPendingKey(entity);
    if (compared !== undefined) compareKey(compared, node, disks, state);
    // Rook's Pods ask Ceph for the key, and leave the disk as it is
    const asksCeph = before.some(({ name }) => name === "cephx-keyring-update");
    const isKnown = asksCeph || disk.osdKey === undefined || disk.osdKey === state?.entities.get(`osd.${id}`)?.key;
    const isRefused =
      state !== undefined && osd !== undefined && updatesCrushOnStart(state) && clashes(state, osd, placeInPod(pod.spec?.containers[0]));
    if (!isKnown) return { type: "crash", exitCode: 1, log: exitLogs.refusedKey };
    return isRefused ? { type: "crash", exitCode: 1, log: exitLogs.refusedPlace } : { type: "serve", readyAfterMs: readyMs };
  }
  const [id = "", device = ""] = [envOf(pod, "ROOK_OSD_ID"), envOf(pod, "ROOK_BLOCK_PATH")];
  const message = `diskMissing node=${node.metadata.name ?? ""} osd=${id} uuid=${uuid ?? ""} device=${device}`;
  return { type: "crash", exitCode: 1, message };
}

function ended(afterMs: number, message: string): PodPlan {
  return { type: "end", afterMs, exitCode: 0, message };
}

function valueIn(view: Pick<DaemonView, "secret">, pod: Pod, name: string, key: string): string | undefined {
  const value = view.secret(pod.metadata.namespace ?? "", name)?.data?.[key];
  return value === undefined ? undefined : Buffer.from(value, "base64").toString();
}

function envOf(pod: Pod, name: string): string | undefined {
  return pod.spec?.containers[0]?.env?.find((variable) => variable.name === name)?.value;
}
