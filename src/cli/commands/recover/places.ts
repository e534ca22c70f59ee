import {
  type KubeReader,
  PersistentVolumeClaim,
  Pod,
  type Stored,
} from "../../../library/kube/index.ts";
import { claimIdOf } from "../../../operator/api/ceph-cluster/device-sets.ts";
import { claimLabels } from "../../../operator/cluster/for-recovery.ts";
import { isOfDaemon, monOf, slotOf } from "../../cluster/daemon-claims.ts";
import { createAgain } from "../../cluster/deletions.ts";

/** The label by which a Pod selects its node. */
export const hostnameLabel = "kubernetes.io/hostname";

/**
 * Where mon stores or OSDs may be: a node with its folders and disks, the claim of a mon, or the
 * claims of an OSD.
 */
export interface Place {
  /** For messages and `--without`: a node's hostname, or `pvc/NAME`. */
  readonly name: string;
  /**
   * The node for its Pod; undefined for claims that no Pod uses, which may be attached anywhere.
   */
  readonly hostname: string | undefined;
  /** Empty for a node. */
  readonly claims: readonly string[];
  /**
   * For the claims of an OSD, in the same order: the names that its Pod gives their decrypted
   * views.
   */
  readonly views?: readonly string[];
  /** The mon whose claim it is. */
  readonly mon?: string | undefined;
}

/** The claims of a namespace's mons and OSDs. */
export interface ClaimPlaces {
  readonly places: readonly Place[];
  /** The names that `--without` may have. */
  readonly known: readonly string[];
  /** The mons that have a claim, also those that the user does without. */
  readonly mons: readonly string[];
  /**
   * For each mon's claim that no Pod can use, and each claim that is being deleted: why, and the
   * ways on.
   */
  readonly obstacles: readonly string[];
}

type Claim = Stored<PersistentVolumeClaim>;

const placeName = ({ metadata }: Claim) => `pvc/${metadata.name}`;

/** See claim_devices.py. */
function viewOf({ metadata: { name, labels = {} } }: Claim): string {
  const isFor = (role: string) =>
    labels[claimLabels.id] ===
    claimIdOf(labels[claimLabels.set] ?? "", role, Number(labels[claimLabels.index]));
  return `${name}-${isFor("metadata") ? "db" : isFor("wal") ? "wal" : "block"}-dmcrypt`;
}

/**
 * Finds the claims, whatever the spec asks for now. It skips those of an OSD that no Pod can use:
 * the OSD map shows if they had data. `hostnames` are those of the usable nodes, by the Nodes'
 * names.
 */
export async function claimPlaces(
  kube: KubeReader,
  namespace: string,
  hostnames: ReadonlyMap<string, string>,
  without: readonly string[],
): Promise<ClaimPlaces> {
  const all = (await kube.list(PersistentVolumeClaim, { namespace })).sort((a, b) =>
    a.metadata.name < b.metadata.name ? -1 : 1,
  );
  const claims = all.filter(isOfDaemon);
  const pods = await kube.list(Pod, { namespace });
  const places: Place[] = [];
  const obstacles: string[] = [];
  for (const group of Map.groupBy(claims, (claim) => monOf(claim) ?? slotOf(claim)).values()) {
    const [first] = group;
    if (first === undefined || group.some((claim) => without.includes(placeName(claim)))) continue;
    const name = placeName(first);
    const mon = monOf(first);
    // most volumes can be attached to only one node
    const nodeName = pods.find((pod) => group.some((claim) => holds(pod, claim)))?.spec?.nodeName;
    const hostname = hostnames.get(nodeName ?? "");
    const isDeleted = group.some(({ metadata }) => metadata.deletionTimestamp !== undefined);
    const obstacle = [
      group.some(({ status }) => status?.phase !== "Bound") &&
        "is not Bound; restore its PersistentVolume",
      nodeName !== undefined &&
        hostname === undefined &&
        `is in use on node ${nodeName}; power that node off and delete its Node`,
    ].find((why) => why !== false);
    const views = mon === undefined ? group.map(viewOf) : [];
    // its node shows an OSD that runs, but no Pod could open it once it has stopped
    if (isDeleted)
      obstacles.push(
        `${name} is being deleted; create it ${createAgain}, or continue with --without ${name}`,
      );
    else if (obstacle === undefined)
      places.push({
        name,
        hostname,
        mon,
        views,
        claims: group.map(({ metadata }) => metadata.name),
      });
    else if (mon !== undefined)
      obstacles.push(
        `${name} may have the freshest mon store, but ${obstacle}, or continue with --without ${name}`,
      );
  }
  return {
    places,
    obstacles,
    known: claims.map(placeName),
    mons: claims.flatMap((claim) => monOf(claim) ?? []),
  };
}

/** Whether a Pod keeps the claim's volume on its node. */
function holds({ spec, status }: Pod, { metadata }: Claim): boolean {
  const isUser =
    spec?.volumes?.some(
      ({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName === metadata.name,
    ) === true;
  return (
    isUser &&
    spec.nodeName !== undefined &&
    status?.phase !== "Succeeded" &&
    status?.phase !== "Failed"
  );
}
