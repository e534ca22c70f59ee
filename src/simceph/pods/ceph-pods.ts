import type { Node, Pod } from "../../library/kube/index.ts";
import { isConnected, type PodBehaviour, type PodPlan } from "../../library/simkube/index.ts";
import type { FakeCeph } from "../fake-ceph.ts";
import { releaseName } from "../state/sim-state.ts";
import { prepareClaim, rotatePassphrase } from "./claim-volumes.ts";
import { cleanNode } from "./clean-node.ts";
import { compareKey } from "./compare-key.ts";
import { sleeps } from "./daemon-pods.ts";
import { startFailure } from "./daemon-start.ts";
import type { DaemonsAndMounts, DaemonView } from "./daemon-view.ts";
import { exitLogs } from "./exit-logs.ts";
import { versionOfImage } from "./image-version.ts";
import type { OsdMaker } from "./new-osd.ts";
import { osdPlan } from "./osd-pod.ts";
import { startWithPendingKey } from "./pending-key.ts";
import { prepareDisks } from "./prepare-disks.ts";
import { removeStores } from "./remove-stores.ts";
import type { SimDisks } from "./sim-disks.ts";
import type { SimFolders } from "./sim-folders.ts";
import { storedReleases } from "./stored-releases.ts";
import { wipeOsd } from "./wipe-osd.ts";

/** The letters of the mons whose store on this node is corrupt: `b d`. */
export const brokenMonsAnnotation = "sim.jackdaw.dev/broken-mons";

export interface CephPodsOptions {
  readonly disks: SimDisks;
  readonly folders: SimFolders;
  /** Secrets, ConfigMaps and claims that Pods have mounted. */
  readonly view: Pick<DaemonsAndMounts, "secret" | "configMap" | "claim">;
  readonly ceph: Pick<
    FakeCeph,
    "osdNew" | "states" | "monWasRemoved" | "loseMonStore" | "monAddress" | "haveQuorumWithout"
  >;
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
  const maker = { disks, osdNew: ceph.osdNew, clusterOf };
  return (pod, node) => {
    const app = pod.metadata.labels?.["app"] ?? "";
    const image = pod.spec?.containers[0]?.image ?? "";
    const version = versionOfImage(image);
    // any other image exists, but does not contain Ceph
    if (app === "rook-ceph-detect-version" && !/ceph/.test(image))
      return {
        type: "end",
        afterMs: jobMs,
        exitCode: 127,
        log: "/bin/bash: line 3: ceph-mon: command not found\n",
      };
    const hasOwnImage =
      app === "rook-ceph-operator" || (app === "rook-ceph-nvmeof" && image.includes("/nvmeof:"));
    if (
      app.startsWith("rook-ceph-") &&
      !hasOwnImage &&
      (version === undefined || releaseName(version) === "unknown")
    )
      return {
        type: "noImage",
        message: `Back-off pulling image "${image}": the simulated registry has only Ceph images with a version for a tag`,
      };
    const hasExporter = Number.parseInt(version ?? "", 10) >= exportersSince;
    const daemon = /^rook-ceph-(mon|mgr|osd|mds)$/.exec(app)?.[1];
    if (daemon !== undefined && sleeps(pod.spec?.containers[0]))
      return { type: "serve", readyAfterMs: 0 };
    if (daemon !== undefined) {
      const monHost = valueIn(view, pod, "rook-ceph-config", "mon_host") ?? "";
      const conf =
        view.configMap(pod.metadata.namespace ?? "", "rook-config-override")?.data?.["config"] ??
        "";
      const failure = startFailure(pod, daemon, {
        monHost,
        conf,
        version: version ?? "",
        node,
        monAddress: ceph.monAddress,
      });
      if (failure !== undefined) return { type: "crash", ...failure };
      const state = clusterOf(valueIn(view, pod, "rook-ceph-mon", "fsid") ?? "");
      const abort = state && startWithPendingKey(state, pod, view);
      if (abort !== undefined) return { type: "crash", ...abort };
    }
    switch (app) {
      case "rook-ceph-detect-version":
        return ended(jobMs, versionReport(version ?? "", hasExporter));
      case "rook-ceph-exporter":
        return hasExporter ? { type: "serve", readyAfterMs: readyMs } : noExporter;
      case "rook-ceph-osd-prepare":
      case "rook-ceph-osd-wipe":
      case "rook-ceph-osd-key":
      case "rook-ceph-osd-key-rotation":
        return { type: "end", afterMs: jobMs, ...osdJobEnd(pod, node, view, maker) };
      case "rook-ceph-mon-search":
        return ended(jobMs, findStores(pod, node, folders));
      case "rook-ceph-mon-release":
        return ended(jobMs, storedReleases(pod, node, { folders, view, clusterOf }));
      case "rook-ceph-mon-removal":
        return ended(jobMs, removeStores(pod, node, { folders, ceph }));
      case "rook-ceph-cleanup": {
        const monKey = valueIn(view, pod, "rook-ceph-mon", "mon-secret");
        const { exitCode, message } = cleanNode(envOf(pod, "WANTED") ?? "{}", node, {
          disks,
          folders,
          monKey,
        });
        return { type: "end", afterMs: jobMs, exitCode, message };
      }
      case "rook-ceph-mon":
        return brokenMon(pod, node, ceph) ?? monPlan(pod, node, { folders, view, ceph, readyMs });
      case "rook-ceph-osd":
        return osdPlan(pod, node, { disks, view, clusterOf, readyMs });
      case "rook-ceph-mds":
      case "rook-ceph-rgw":
        return isConnected(node) ? { type: "serve", readyAfterMs: readyMs } : waitsForMons;
      default:
        return { type: "serve", readyAfterMs: readyMs };
    }
  };
}

/** How a Job for OSDs ends. */
function osdJobEnd(
  pod: Pod,
  node: Node,
  view: CephPodsOptions["view"],
  maker: OsdMaker,
): { exitCode: number; message: string } {
  const { disks, clusterOf } = maker;
  const { app, "ceph.rook.io/pvc": claim } = pod.metadata.labels ?? {};
  const request = envOf(pod, "WANTED");
  // Rook's own Job writes its result to a ConfigMap
  if (request === undefined) return { exitCode: 0, message: "" };
  if (app === "rook-ceph-osd-wipe")
    return wipeOsd({ pod, node, request }, { disks, view }, clusterOf);
  if (app === "rook-ceph-osd-key-rotation") return rotatePassphrase(pod, request, { disks, view });
  if (app === "rook-ceph-osd-key")
    return {
      exitCode: 0,
      message: compareKey(
        request,
        node,
        disks,
        clusterOf((JSON.parse(request) as { readonly fsid: string }).fsid),
      ),
    };
  return {
    exitCode: 0,
    message:
      claim === undefined
        ? prepareDisks((name) => envOf(pod, name), node, maker)
        : prepareClaim(pod, request, { disks, view }, maker),
  };
}

/**
 * Simulates find_stores.py. Simulated folders have no times, so each store seems to have been
 * written when the Pod was created.
 */
function findStores(pod: Pod, node: Node, folders: SimFolders): string {
  const { earlier } = JSON.parse(envOf(pod, "WANTED") ?? "{}") as { readonly earlier: string };
  const dataDir = pod.spec?.volumes?.find(({ name }) => name === "data-dir")?.hostPath?.path ?? "";
  const stores = [...folders.on(node.metadata.name ?? "")].filter(
    ([path, fsid]) => path.startsWith(`${dataDir}/mon-`) && fsid === earlier,
  );
  return JSON.stringify(
    stores.map(([path]) => [
      path.slice(dataDir.length + 1),
      Date.parse(pod.metadata.creationTimestamp ?? "") / 1000,
    ]),
  );
}

/** What the operator's Job says about an image. */
function versionReport(version: string, hasExporter: boolean): string {
  const tools = hasExporter ? "ceph-crash ceph-exporter" : "ceph-crash";
  return `ceph version ${version} (simulated) ${releaseName(version)} (stable)\ntools: ${tools}\n`;
}

/** A daemon answers its probe only after the mons have sent it its configuration. */
const waitsForMons: Readonly<PodPlan> = {
  type: "unready",
  warning: { reason: "Unhealthy", message: "Startup probe failed" },
};

const noExporter: Readonly<PodPlan> = {
  type: "crash",
  exitCode: 127,
  log: "/bin/bash: line 1: exec: ceph-exporter: not found\n",
};

/** A mon exits if its store is corrupt, or if it knows that it was removed from the monmap. */
function brokenMon(
  { metadata }: Pod,
  node: Node,
  ceph: Pick<FakeCeph, "monWasRemoved">,
): PodPlan | undefined {
  const id = metadata.labels?.["mon"] ?? "";
  const crash = (log: string): PodPlan => ({ type: "crash", exitCode: 1, log });
  if (node.metadata.annotations?.[brokenMonsAnnotation]?.split(" ").includes(id) === true)
    return crash(exitLogs.brokenStore(id));
  return ceph.monWasRemoved(metadata.namespace ?? "", id, node.metadata.name ?? "")
    ? crash(exitLogs.removedMon)
    : undefined;
}

/**
 * A mon creates its store if it is missing, and never uses the store of another cluster. If its
 * cluster already exists, it creates a store only while the other mons have a quorum.
 */
function monPlan(
  pod: Pod,
  node: Node,
  {
    folders,
    view,
    ceph,
    readyMs,
  }: Required<Pick<CephPodsOptions, "folders" | "view" | "ceph" | "readyMs">>,
): PodPlan {
  const exists = (valueIn(view, pod, "rook-ceph-config", "mon_cluster_exists") ?? "") !== "";
  const id = pod.metadata.labels?.["mon"] ?? "";
  const volume = pod.spec?.volumes?.find(({ name }) => name === "ceph-daemon-data");
  const claim = volume?.persistentVolumeClaim?.claimName;
  // a volume is not part of a node
  const data =
    claim === undefined
      ? volume?.hostPath?.path
      : `/${view.claim(pod.metadata.namespace ?? "", claim)?.spec?.volumeName ?? ""}`;
  const fsid = valueIn(view, pod, "rook-ceph-mon", "fsid");
  const nodeName = claim === undefined ? (node.metadata.name ?? "") : "volumes";
  if (data !== undefined && fsid !== undefined) {
    const path = data.replace(/\/data$/, "");
    const known = folders.on(nodeName).get(path);
    const crash = (message: string): PodPlan => ({ type: "crash", exitCode: 1, message });
    const on = node.metadata.name ?? "";
    if (known !== undefined && known !== fsid)
      return crash(`foreignStore mon=${id} node=${on} claim=${claim ?? ""}`);
    if (known === undefined && exists && !ceph.haveQuorumWithout(pod.metadata.namespace ?? "", id))
      return crash(`lostStore mon=${id} node=${on} claim=${claim ?? ""}`);
    folders.write(nodeName, path, fsid);
    if (claim === undefined)
      folders.write(
        nodeName,
        `${path.slice(0, path.lastIndexOf("/"))}/${pod.metadata.namespace ?? ""}`,
        "",
      );
  }
  return { type: "serve", readyAfterMs: readyMs };
}

function ended(afterMs: number, message: string): PodPlan {
  return { type: "end", afterMs, exitCode: 0, message };
}

function valueIn(
  view: Pick<DaemonView, "secret">,
  pod: Pod,
  name: string,
  key: string,
): string | undefined {
  const value = view.secret(pod.metadata.namespace ?? "", name)?.data?.[key];
  return value === undefined ? undefined : Buffer.from(value, "base64").toString();
}

function envOf(pod: Pod, name: string): string | undefined {
  return pod.spec?.containers[0]?.env?.find((variable) => variable.name === name)?.value;
}
