import type { Deployment, Pod, Stored } from "../../../library/kube/index.ts";
import type { FsMap, MdsInfo } from "../../ceph/commands/fs.ts";
import { isServing } from "../../daemons/daemon-state.ts";
import { currentPod } from "../../daemons/daemon-view.ts";
import { hasEnded } from "../../daemons/pod/pods.ts";

/**
 * The role of an MDS in Ceph: active, standby (or standby-replay), changing between them, or none.
 */
export type MdsRole = "active" | "standby" | "moving" | "none";

/** The observed state of one MDS. */
export interface MdsView {
  /** `myfs-a` */
  readonly name: string;
  readonly role: MdsRole;
  /** Ceph's state with the rank: `up:replay of rank 0`; empty if Ceph does not list it. */
  readonly state: string;
  readonly found: Stored<Deployment> | undefined;
  /** Its current Pod; see `currentPod`. */
  readonly pod: Stored<Pod> | undefined;
  /** Whether its Pod has the newest template and is ready, and Ceph lists the MDS. */
  readonly isBack: boolean;
}

/** Combines an MDS's Deployment, its Pod, and Ceph's state of exactly that Pod. */
export function viewMds(
  name: string,
  deployments: readonly Stored<Deployment>[],
  pods: readonly Stored<Pod>[],
  map: FsMap,
): MdsView {
  const found = deployments.find(({ metadata }) => metadata.labels?.["mds"] === name);
  const pod = currentPod(pods.filter(({ metadata }) => metadata.labels?.["mds"] === name));
  const current = pod && !hasEnded(pod) ? pod : undefined;
  const info = mdssOf(map).find(
    (each) => each.name === name && each.laggy_since === undefined && isOfPod(each, current),
  );
  const role = info === undefined ? "none" : roleOf(info);
  return {
    name,
    role,
    state: info === undefined ? "" : `${info.state}${info.rank < 0 ? "" : ` of rank ${info.rank}`}`,
    found,
    pod,
    isBack: found !== undefined && isServing(found) && (role === "active" || role === "standby"),
  };
}

/** Every MDS that Ceph lists. */
export function mdssOf({ standbys, filesystems }: FsMap): MdsInfo[] {
  return [...standbys, ...filesystems.flatMap(({ mdsmap }) => Object.values(mdsmap.info))];
}

/**
 * Whether an entry in Ceph belongs to this Pod. Ceph lists a killed MDS until its beacons have
 * timed out; the address distinguishes it from its successor. On the host network or with Multus an
 * MDS chooses its own address, so the Pod's does not help.
 */
function isOfPod({ addr }: MdsInfo, pod: Pod | undefined): boolean {
  const { podIP, podIPs = [{ ip: podIP }] } = pod?.status ?? {};
  const chooses =
    pod?.spec?.hostNetwork === true ||
    pod?.spec?.containers.some(({ args }) =>
      args?.some((arg) => arg.startsWith("--public-network=")),
    ) === true;
  const own = chooses ? [] : podIPs.flatMap(({ ip }) => ip || []);
  return (
    own.length === 0 || own.includes(addr.replace(/:\d+(\/\d+)?$/, "").replaceAll(/[[\]]/g, ""))
  );
}

export function roleOf({ state }: MdsInfo): MdsRole {
  switch (state) {
    case "up:active":
      return "active";
    case "up:standby":
    case "up:standby-replay":
      return "standby";
    default:
      return "moving";
  }
}
