// Where the daemons and PGs that Ceph names are in Kubernetes.

import type { Deployment, KubeObject, Pod, Stored } from "../../../library/kube/index.ts";
import { deviceIdsOf, type OsdMetadata } from "../../../operator/ceph/commands/osd.ts";
import type { PoolDetail } from "../../../operator/ceph/commands/pool.ts";
import { visible } from "../../../operator/ceph/quote.ts";
import { osdOfDeployment } from "../../../operator/cluster/for-commands.ts";
import { currentPod } from "../../../operator/daemons/daemon-view.ts";
import { appOf } from "../../../operator/daemons/labels.ts";
import { labelled, lookupBy } from "../../../operator/daemons/lookups.ts";
import { boundTo } from "../../../operator/daemons/pod/pods.ts";
import { daemonTypes } from "../../../operator/kinds/index.ts";
import { counted, sayObjects } from "../../../operator/text.ts";
import { shorten } from "../../findings/shorten.ts";
import { type Mentioned, nameOf, pgIn } from "./mentions.ts";
import { type CheckFacts, mostShown } from "./observe.ts";

/** What Kubernetes and Ceph say about the daemons. */
export interface Surroundings extends CheckFacts {
  readonly deployments: readonly Stored<Deployment>[];
}

/** The error of a module can have thousands of characters. */
const longestLine = 200;

function objectsOf<T extends KubeObject>(objects: readonly T[], { type, id }: Mentioned): T[] {
  const app = daemonTypes.find((each) => each.type === type)?.app;
  return labelled(objects, "ceph_daemon_id", id).filter((each) => appOf(each) === app);
}

export const deploymentOf = (
  { deployments }: Surroundings,
  daemon: Mentioned,
): Stored<Deployment> | undefined => objectsOf(deployments, daemon)[0];

/** Undefined if it has none, or only one that ends. */
export const podOf = ({ pods = [] }: Surroundings, daemon: Mentioned): Stored<Pod> | undefined =>
  currentPod(objectsOf(pods, daemon));

export const poolOf = ({ osdMap }: CheckFacts, pg: string): PoolDetail | undefined =>
  osdMap?.pools.find(({ pool }) => pool === Number.parseInt(pg, 10));

const withId = lookupBy(({ id }: OsdMetadata) => String(id));

/** What an OSD has reported at its last start; undefined if that was not read. */
export const reportOf = ({ disks = [] }: Surroundings, osd: Mentioned): OsdMetadata | undefined =>
  withId(disks, osd.id)[0];

/** The node of its Pod, or else the node to which it is bound. */
export const nodeOf = (around: Surroundings, daemon: Mentioned): string | undefined =>
  podOf(around, daemon)?.spec?.nodeName ?? boundTo(deploymentOf(around, daemon));

/**
 * The one node of several daemons. A daemon that is bound to none may have run anywhere, and in a
 * cluster on one node it says nothing.
 */
export function commonNodeOf(
  around: Surroundings,
  daemons: readonly Mentioned[],
): string | undefined {
  const [node, ...others] = daemons.map((daemon) => boundTo(deploymentOf(around, daemon)));
  const hasOtherNodes = around.deployments.some((each) => (boundTo(each) ?? node) !== node);
  return hasOtherNodes && others.length > 0 && others.every((each) => each === node)
    ? node
    : undefined;
}

/** The first lines of a check's detail, each PG with its pool. */
export function formatLines(facts: CheckFacts, lines: readonly string[]): string[] {
  const shown = lines.slice(0, mostShown).map((line) => {
    const pool = poolOf(facts, pgIn(line) ?? "");
    const short = shorten(line, longestLine);
    return pool === undefined ? short : `${short} (pool ${visible(pool.pool_name)})`;
  });
  return lines.length > mostShown
    ? [...shown, `and ${counted(lines.length - mostShown, "more line")}`]
    : shown;
}

/**
 * A line with the node, Pod and disk of each of the first daemons, and one with the nodes of the
 * others.
 */
export function formatPlaces(around: Surroundings, daemons: readonly Mentioned[]): string[] {
  const known = daemons.filter((daemon) => deploymentOf(around, daemon) !== undefined);
  const lines = known.slice(0, mostShown).map((daemon) => {
    const node = nodeOf(around, daemon);
    const pod = podOf(around, daemon)?.metadata.name;
    const parts = [
      node && `node ${node}`,
      pod && `Pod ${pod}`,
      formatStorage(around, daemon),
    ].filter((part) => part !== undefined);
    return parts.length === 0 ? [] : `${nameOf(daemon)}: ${parts.join(", ")}`;
  });
  const others = known.slice(mostShown);
  const nodes = [...new Set(others.flatMap((daemon) => nodeOf(around, daemon) ?? []))];
  return [
    ...lines.flat(),
    ...(nodes.length === 0 ? [] : [`${sayObjects(others.map(nameOf))}: on ${sayObjects(nodes)}`]),
  ];
}

/**
 * The disk, claim or folder of a daemon. The names of disks change with a reboot, so what the OSD
 * has reported at its start counts more than its Deployment.
 */
export function formatStorage(around: Surroundings, daemon: Mentioned): string | undefined {
  const deployment = deploymentOf(around, daemon);
  if (daemon.type === "mon") {
    const data = deployment?.spec?.template.spec?.volumes?.find(
      ({ name }) => name === "ceph-daemon-data",
    );
    return data?.persistentVolumeClaim
      ? `PVC ${data.persistentVolumeClaim.claimName}`
      : data?.hostPath && `directory ${data.hostPath.path}`;
  }
  const osd =
    daemon.type === "osd" && deployment !== undefined ? osdOfDeployment(deployment) : undefined;
  if (osd === undefined) return undefined;
  if (osd.claims !== undefined) return `PVC ${osd.claims.names.data}`;
  return formatReportedDisk(reportOf(around, daemon)) ?? `disk ${osd.device}`;
}

/** `disk /dev/sdb (MODEL_SERIAL)`, with all paths; undefined if the OSD has not reported its disk. */
export function formatReportedDisk(report: OsdMetadata | undefined): string | undefined {
  const names = report?.bluestore_bdev_devices;
  if (!names) return undefined;
  const ids = deviceIdsOf(report, names).join(",");
  return `disk /dev/${names.replaceAll(",", ",/dev/")}${ids === "" ? "" : ` (${ids})`}`;
}
