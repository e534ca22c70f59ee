import { PersistentVolume, type Stored } from "../../../library/kube/index.ts";
import { selectsAnything } from "../../api/ceph-cluster/device-selection.ts";
import { hasHadOsd, type OsdMap, osdDump, osdTree } from "../../ceph/commands/osd.ts";
import { mapSomeAtOnce } from "../../daemons/in-portions.ts";
import { withOsdId } from "../../daemons/lookups.ts";
import type { Troubled } from "../../daemons/trouble/trouble.ts";
import type { Act } from "../for-steps/act.ts";
import type { World } from "../for-steps/world.ts";
import type { PlacedOsd } from "../storage/placed-osd.ts";
import { type StorageNode } from "../storage/storage-nodes.ts";
import { type ClaimFindings, type ClaimLook, ensureClaims } from "./claims/step.ts";
import { classOf, isDevice } from "./crush/requested-class.ts";
import type { Findings } from "./devices/findings.ts";
import { orphanOsdTime } from "./devices/lost-answer.ts";
import { outdatedAgainMs } from "./devices/next-look.ts";
import { type OthersKept, othersKept } from "./devices/others-kept.ts";
import {
  lookAgain,
  type Preparation,
  type PrepareSettings,
  prepareNode,
} from "./devices/prepare.ts";
import { hopelessClusters, type StoreSearch, searchStores } from "./devices/store-search.ts";
import { confirmReplacedOsds, isPurged, nodesToAskAgain } from "./leftovers.ts";
import {
  downOnDisks,
  findSightings,
  missesItsDisk,
  type NodeAnswer,
  type Sighting,
} from "./moved-disks.ts";
import type { RefusedDevice } from "./osd-findings.ts";
import { freeIds, nodesBeingWiped } from "./reuse.ts";

/** The state of the Jobs that find and create OSDs. */
export interface Inspection {
  readonly looks: readonly { readonly node: StorageNode; readonly preparation: Preparation }[];
  /** Those of the nodes that have one. */
  readonly answers: readonly NodeAnswer[];
  readonly claims: ClaimFindings;
  readonly kept: OthersKept;
  /** The earlier clusters whose OSDs stay although the spec allows to wipe them. */
  readonly searches: readonly StoreSearch[];
  /** Repeated inspections and searches whose Jobs the API server rejects. */
  readonly rejected: readonly Troubled[];
  /** The OSDs that are down, and that another node than their own has shown. */
  readonly sightings: readonly Sighting[];
  /** Not older than the findings. */
  readonly dump: OsdMap;
  /** Whether no OSD is being created, and no id waits for one. */
  readonly isWhole: boolean;
  /** The ids of destroyed OSDs that wait for a disk of their node. */
  readonly waiting: readonly Pick<PlacedOsd, "id" | "hostname">[];
}

interface InspectionInput
  extends Omit<
    PrepareSettings,
    "kept" | "hopeless" | "reuse" | "withoutDisk" | "orphanOsdAt" | "volumes"
  > {
  readonly nodes: readonly StorageNode[];
  readonly deployed: readonly PlacedOsd[];
}

/**
 * Ensures the Jobs for all storage nodes and claims. Undefined while Ceph does not answer: then no
 * Job starts.
 */
export async function inspectStorage(
  world: World,
  act: Act,
  { nodes, deployed, ...settings }: InspectionInput,
): Promise<Inspection | undefined> {
  const kept = await othersKept(world, act);
  const hopeless = hopelessClusters(world);
  const before = world.ceph && (await osdDump(act.ceph));
  const storage = nodes.filter(({ selection }) => selectsAnything(selection));
  const free = before && (await freeIds(world, act, { dump: before, deployed, storage }));
  const wiped = before && (await nodesBeingWiped(world, act, { dump: before, deployed }));
  const down = before === undefined ? [] : downOnDisks(world, deployed, before);
  const withoutDisk = down.filter((osd) => before && missesItsDisk(world, osd, before));
  // the device that the Deployment of a purged OSD names may be a new disk
  const inCeph = deployed.filter((osd) => before === undefined || !isPurged(osd, before));
  const orphanOsdAt = before && orphanOsdTime(before, deployed);
  // one list serves all Jobs that this pass starts
  let listed: Promise<Stored<PersistentVolume>[]> | undefined;
  const volumes = () => (listed ??= act.live.list(PersistentVolume));
  const looks = await mapSomeAtOnce(nodes, async (node) => {
    const own = wiped?.has(node.hostname)
      ? { isConfigured: false, reuse: undefined }
      : { reuse: free?.onNode(node.hostname) };
    return {
      node,
      preparation: await prepareNode(
        world,
        act,
        { ...settings, kept, hopeless, withoutDisk, orphanOsdAt, volumes, ...own },
        node,
        inCeph,
      ),
    };
  });
  const claims = await ensureClaims(world, act, { ...settings, reuse: free?.onClaim }, deployed);
  const answers = answersOf(looks);
  const sightings =
    before === undefined ? [] : await findSightings(world, act, { down, answers, dump: before });
  const outdated = new Set([
    ...sightings.flatMap((each) => each.outdated),
    // a disk moves only with an answer of its own node, and that may be lost
    ...sightings
      .map(({ osd }) => osd.hostname)
      .filter((own) => !answers.some(({ hostname }) => hostname === own)),
    ...deployed.flatMap((osd) =>
      before ? nodesToAskAgain(world, osd, { answers, dump: before }) : [],
    ),
    ...(before ? await confirmReplacedOsds(world, act, { answers, dump: before }, deployed) : []),
  ]);
  const notRepeated = settings.isConfigured
    ? await lookAgain(
        world,
        act,
        looks.flatMap(({ node, preparation }) => {
          if (wiped?.has(node.hostname)) return [];
          return outdated.has(node.hostname) ? asDue(preparation, world.now) : preparation;
        }),
      )
    : [];
  if (before === undefined) return undefined;
  const preparations = [...looks, ...claims.looks].map(({ preparation }) => preparation);
  const { searches, rejected: notSearched } = await searchStores(
    world,
    act,
    { ...settings, kept },
    preparations,
  );
  const rejected = [...notRepeated, ...notSearched];
  // an answer that came from the API server may be newer than the map
  const isNewer = preparations.some(
    (each) => each.state === "prepared" && each.findings?.osds.some((osd) => !uuidOf(before, osd)),
  );
  const waiting = nodes.flatMap(({ hostname }) =>
    (free?.onNode(hostname) ?? []).map((id) => ({ id, hostname })),
  );
  const isWhole =
    claims.isWhole &&
    waiting.length === 0 &&
    looks.every(({ preparation }) => preparation.state === "prepared");
  return {
    looks,
    answers,
    claims,
    kept,
    searches,
    sightings,
    rejected,
    isWhole,
    waiting,
    dump: isNewer ? await osdDump(act.ceph) : before,
  };
}

function answersOf(looks: Inspection["looks"]): NodeAnswer[] {
  return looks.flatMap(({ node: { hostname }, preparation: each }) =>
    each.state === "prepared" && each.findings !== undefined
      ? [{ hostname, findings: each.findings, startedAt: each.startedAt ?? 0 }]
      : [],
  );
}

/** The preparation with its next inspection as due. */
function asDue(preparation: Preparation, now: number): Preparation {
  if (preparation.state !== "prepared" || preparation.next === undefined) return preparation;
  const isRecent = now - (preparation.findings?.at ?? preparation.lostAt ?? 0) < outdatedAgainMs;
  return isRecent ? preparation : { ...preparation, again: preparation.next };
}

/** What the inspection of devices gave. */
interface Inspected {
  readonly found: readonly PlacedOsd[];
  readonly refused: readonly RefusedDevice[];
}

/**
 * What is known of the OSDs apart from the findings. `isStaying` is false for one that is being
 * removed.
 */
interface Known {
  readonly dump: OsdMap;
  readonly existing: readonly PlacedOsd[];
  readonly isStaying: (osd: { readonly id: number }) => boolean;
}

/**
 * The OSDs and the refused devices of all nodes and claims. An OSD is there once for each disk that
 * shows it.
 */
export async function foundOsds(
  act: Act,
  { looks, claims }: Inspection,
  { dump, existing, isStaying }: Known,
): Promise<Inspected> {
  const found = looks.flatMap(({ node, preparation: each }) =>
    each.state === "prepared" && each.findings
      ? [{ node, findings: { ...each.findings, osds: each.findings.osds.filter(isStaying) } }]
      : [],
  );
  const isNew = (id: number) => !existing.some((osd) => osd.id === id);
  const isUntold = found.some(({ findings }) =>
    findings.osds.some(({ id, device }) => device === undefined && isNew(id)),
  );
  const classes = isUntold ? await osdClasses(act) : new Map<number, string>();
  const all = [
    ...found.map(({ node, findings }) => placed(node, findings, { dump, classes })),
    ...claims.looks.map((look) => onClaim(look, dump)),
  ];
  return {
    found: all.flatMap((each) => each.found),
    refused: withLostOsds(
      all.flatMap((each) => each.refused),
      dump,
    ),
  };
}

/**
 * If the maps have never had one of the OSDs that they lack, they may have lost all of them: new
 * OSDs take the lowest ids.
 */
export function withLostOsds<T extends Pick<RefusedDevice, "refusal">>(
  refused: readonly T[],
  dump: OsdMap,
): readonly T[] {
  if (
    refused.every(
      ({ refusal }) => refusal.code !== "removed" || hasHadOsd(dump, Number(refusal.id)),
    )
  )
    return refused;
  return refused.map((each) =>
    each.refusal.code === "removed"
      ? { ...each, refusal: { ...each.refusal, code: "neverKnown" } }
      : each,
  );
}

/** The whole uuid of an OSD in a Job's answer; undefined if Ceph does not have that OSD. */
function uuidOf(
  { osds }: OsdMap,
  { id, uuid }: { readonly id: number; readonly uuid: string },
): string | undefined {
  return withOsdId(osds, id).find(
    (each) => each.uuid.startsWith(uuid) && !each.state.includes("destroyed"),
  )?.uuid;
}

function onClaim({ name, preparation, osd }: ClaimLook, dump: OsdMap): Inspected {
  const findings = preparation.state === "prepared" ? preparation.findings : undefined;
  const uuid = osd && uuidOf(dump, osd);
  if (osd && uuid) return { found: [{ ...osd, uuid }], refused: [] };
  const refusals = osd
    ? [{ device: "data", refusal: { code: "removed", id: String(osd.id) } } as const]
    : (findings?.refused ?? []);
  const refused = refusals.map(({ device, refusal }): RefusedDevice => {
    const claim = device === "data" ? name : `for the ${device} of ${name}`;
    return {
      hostname: "PersistentVolumeClaim",
      device: claim,
      refusal,
      isClaim: true,
      named: true,
      foundAt: findings?.at ?? 0,
    };
  });
  return { found: [], refused };
}

/**
 * The device classes of OSDs in Ceph, by OSD id. They are needed for OSDs whose devices did not fit
 * in an answer, because the spec defines classes by device.
 */
async function osdClasses({ ceph }: Act): Promise<ReadonlyMap<number, string>> {
  const { nodes, stray } = await osdTree(ceph);
  return new Map([...nodes, ...stray].map(({ id, device_class }) => [id, device_class ?? ""]));
}

/**
 * The unused devices in a Job's answer: those that it has refused, and, if there is a map, those
 * with an OSD that Ceph does not know.
 */
export function refusedIn(
  { refused, more, osds, disks }: Findings,
  dump: OsdMap | undefined,
): (Findings["refused"][number] & Pick<RefusedDevice, "disks">)[] {
  const unknown = osds.filter((osd) => dump !== undefined && uuidOf(dump, osd) === undefined);
  return [
    ...refused,
    ...(more > 0
      ? [{ device: "", refusal: { code: "untold", count: String(more) } } as const]
      : []),
    ...unknown.map(
      ({ id, device = "" }) => ({ device, refusal: { code: "removed", id: String(id) } }) as const,
    ),
  ].map((each) => ({ ...each, ...(disks && { disks }) }));
}

/** The OSDs among one node's findings that Ceph knows; refuses those that it does not know. */
function placed(
  node: StorageNode,
  findings: Findings,
  { dump, classes }: { readonly dump: OsdMap; readonly classes: ReadonlyMap<number, string> },
): Inspected {
  const named = node.selection.devices.length > 0;
  const { hostname } = node;
  const refused = refusedIn(findings, dump).map((each): RefusedDevice => {
    const { device, refusal } = each;
    return {
      ...each,
      hostname,
      named: refusal.code === "removed" ? isNamed(node, device) : named,
      foundAt: findings.at,
    };
  });
  const found = findings.osds.flatMap(
    ({ id, uuid: beginning, device = "", deviceClass: told, lvm }): PlacedOsd[] => {
      const uuid = uuidOf(dump, { id, uuid: beginning });
      if (uuid === undefined) return [];
      // a device's label has no class: the class comes from the spec, as when the OSD was created
      const deviceClass = told || (device === "" ? (classes.get(id) ?? "") : classOf(node, device));
      const volume = lvm && {
        volume: `/dev/${lvm.group ?? `ceph-${uuid}`}/${lvm.volume ?? `osd-block-${uuid}`}`,
      };
      return [
        {
          id,
          uuid,
          hostname,
          device,
          deviceClass,
          crushLocation: "",
          ...volume,
          ...(lvm?.isEncrypted && { isEncrypted: true }),
        },
      ];
    },
  );
  return { found, refused };
}

/**
 * Whether `storage.devices` names a device: the Job's answer contains the name from the spec, also
 * if it is a link. An answer without room for names may be about any device.
 */
const isNamed = ({ selection: { devices } }: StorageNode, device: string) =>
  devices.length > 0 && (device === "" || devices.some((each) => isDevice(each, device)));
