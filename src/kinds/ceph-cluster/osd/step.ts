import type { UnmetOsdDemand } from "../../../api/ceph-cluster/unmet-demands.ts";
import { type OsdMap, osdTree } from "../../../ceph/commands/osd.ts";
import { imageFor } from "../../../daemons/image/plan-versions.ts";
import { appOf } from "../../../daemons/labels.ts";
import type { Act } from "../pass/act.ts";
import { apps } from "../pass/names.ts";
import type { StepResult } from "../pass/outcome.ts";
import { done, notYet } from "../pass/outcome.ts";
import type { PlacedMon } from "../pass/placed-mon.ts";
import type { DaemonInputs } from "../pass/versions.ts";
import type { World } from "../pass/world.ts";
import { placementOf } from "../pods/placement.ts";
import { osdOfDeployment, type PlacedOsd } from "../storage/placed-osd.ts";
import type { StorageNode } from "../storage/storage-nodes.ts";
import { storageNodes } from "../storage/storage-nodes.ts";
import { locateOsds } from "./crush/locate-osds.ts";
import { classOf, isDevice } from "./crush/requested-class.ts";
import { outcomeOfOsds } from "./decide-outcome.ts";
import type { Findings } from "./devices/findings.ts";
import { othersKept } from "./devices/others-kept.ts";
import { overriddenFields } from "./devices/overridden-selection.ts";
import { lookAgain, type Preparation, prepareNode, remarksOf } from "./devices/prepare.ts";
import { sayKept, sayLooksRejected, sayNotUsed, sayOverridden, tellOverridden, tellRefused } from "./explain.ts";
import { isNodeGone } from "./is-node-gone.ts";
import { ensureOsdKeys } from "./keys/keys.ts";
import { maintainOsds } from "./maintain.ts";
import type { RefusedDevice } from "./osd-findings.ts";
import { withOwnResources } from "./resources.ts";
import { rollOutOsds } from "./rollout/roll-out.ts";
import { sayRatios } from "./settings.ts";

/** The observed state of the OSDs. */
export interface FoundOsds {
  readonly wanted: number;
  readonly up: number;
  readonly dump: OsdMap;
  /** Every OSD has its current settings and image. */
  readonly isUpdated: boolean;
}

/** What earlier steps found. */
interface OsdInputs {
  readonly daemons: DaemonInputs | undefined;
  readonly mons: readonly PlacedMon[] | undefined;
  readonly mgrsAreDone: boolean;
  /** Whether the mons have the spec's options for OSDs. Until then no Job starts: an OSD keeps some options from its creation. */
  readonly isConfigured: boolean;
  /** Unsupported requests of the spec for OSDs: the operator finds the existing OSDs there but creates no new ones. */
  readonly demands: readonly UnmetOsdDemand[];
}

/**
 * Ensures the OSDs: inspects every storage node's devices and creates a Deployment for every OSD found. The step is done when each OSD is
 * up and in.
 */
export async function ensureOsds(world: World, act: Act, input: OsdInputs): Promise<StepResult<FoundOsds>> {
  const { daemons, isConfigured } = input;
  if (daemons === undefined || input.mons === undefined) return { outcome: notYet };
  const { context, plan } = daemons;
  const { storage } = context.spec;
  const selected = storageNodes(storage, world.nodes, placementOf(context, "osd"));
  const isDemanded = (hostname: string) => input.demands.some((demand) => isOf(demand, hostname));
  const deployed = world.deployments.filter((d) => appOf(d) === apps.osd).flatMap((d) => osdOfDeployment(d) ?? []);
  // a new OSD gets the image that OSDs run now
  const image = imageFor(plan, "osd", undefined, input.mgrsAreDone) ?? daemons.image;
  const kept = await othersKept(world, act);
  const settingsOf = ({ hostname }: StorageNode) => ({ daemons, image, kept, isConfigured, findOnly: isDemanded(hostname) });
  const looks = await Promise.all(
    selected.nodes.map(async (node) => ({ node, preparation: await prepareNode(world, act, settingsOf(node), node, deployed) })),
  );
  const preparations = looks.map(({ preparation }) => preparation);
  const rejected = isConfigured ? await lookAgain(world, act, preparations) : [];
  if (world.ceph === undefined) return { outcome: notYet };

  const { dump, existing } = await maintainOsds(world, act, { deployed, nodes: selected.nodes });
  const serving = new Set(dump.osds.filter((o) => o.up === 1 && o.in === 1).map((o) => o.osd));
  const { found, refused } = await foundOsds(act, looks, { dump, existing });
  const located = await locateOsds(world, act, { osds: merge(world, { dump, existing, found }), existing, dump });
  const wanted = await withOwnResources(world, act, located);
  const rollout = await rollOutOsds(world, act, { daemons, wanted, dump, mayChange: input.mgrsAreDone });

  const running = wanted.filter(({ id }) => serving.has(id));
  const outcome = outcomeOfOsds({
    world,
    looks,
    isWhole: !selected.nodes.some(({ hostname }) => isDemanded(hostname)),
    unknown: selected.unknown,
    unusable: selected.unusable.filter((name) => !existing.some((osd) => osd.hostname === name)),
    refused,
    kept,
    wanted,
    running,
    dump,
    rollout,
    keys: await ensureOsdKeys(world, act, { context, image: image.image, wanted, dump }),
    isDue: input.mgrsAreDone,
  });
  const ratios = sayRatios(world, dump);
  const isUpdated = rollout.held === undefined && rollout.progress === undefined;
  return {
    outcome,
    found: { wanted: wanted.length, up: running.length, dump, isUpdated },
    notes: refused.filter((device) => isNews(world, device, wanted.length)).map(tellRefused),
    remarks: [...preparations.flatMap(remarksOf), ...sayLooksRejected(rejected), ...sayNotUsed(refused), ...sayKept(kept), ...ratios],
  };
}

/** Reports fields of the spec that select no devices: with an event as soon as the spec is new, which is before a Job takes a disk. */
export function checkSelection({ cluster: { metadata, status }, context }: World): StepResult<never> {
  const overridden = overriddenFields(context.spec.storage);
  const isNew = status?.observedGeneration !== metadata.generation;
  return { outcome: done, remarks: sayOverridden(overridden), notes: isNew ? tellOverridden(overridden) : [] };
}

/** What the inspection of devices gave. */
interface Inspected {
  readonly found: readonly PlacedOsd[];
  readonly refused: readonly RefusedDevice[];
}

/** The OSDs and the refused devices of all nodes. */
async function foundOsds(
  act: Act,
  looks: readonly { readonly node: StorageNode; readonly preparation: Preparation }[],
  { dump, existing }: { readonly dump: OsdMap; readonly existing: readonly PlacedOsd[] },
): Promise<Inspected> {
  const found = looks.flatMap(({ node, preparation: each }) =>
    each.state === "prepared" && each.findings ? [{ node, findings: each.findings }] : [],
  );
  const isNew = (id: number) => !existing.some((osd) => osd.id === id);
  const isUntold = found.some(({ findings }) => findings.osds.some(({ id, device }) => device === undefined && isNew(id)));
  const classes = isUntold ? await osdClasses(act) : new Map<number, string>();
  const ofNodes = found.map(({ node, findings }) => placed(node, findings, { dump, classes }));
  return { found: ofNodes.flatMap((each) => each.found), refused: ofNodes.flatMap((each) => each.refused) };
}

/**
 * The device classes of OSDs in Ceph, by OSD id. They are needed for OSDs whose devices did not fit in an answer, because the spec defines
 * classes by device.
 */
async function osdClasses({ ceph }: Act): Promise<ReadonlyMap<number, string>> {
  const { nodes, stray } = await osdTree(ceph);
  return new Map([...nodes, ...stray].map(({ id, device_class }) => [id, device_class ?? ""]));
}

/** The OSDs among one node's findings that Ceph knows; refuses those that it does not know. */
function placed(
  node: StorageNode,
  findings: Findings,
  { dump, classes }: { readonly dump: OsdMap; readonly classes: ReadonlyMap<number, string> },
): Inspected {
  const named = node.selection.devices.length > 0;
  const { hostname } = node;
  const { more, at: foundAt } = findings;
  const refused: RefusedDevice[] = findings.refused.map(({ device, refusal }) => ({ hostname, device, refusal, named, foundAt }));
  if (more > 0) refused.push({ hostname, device: "", refusal: { code: "untold", count: String(more) }, named, foundAt });
  const found = findings.osds.flatMap(({ id, uuid: beginning, device = "", deviceClass: told }) => {
    const uuid = dump.osds.find((o) => o.osd === id && o.uuid.startsWith(beginning))?.uuid;
    if (uuid === undefined) {
      refused.push({
        hostname,
        device,
        refusal: { code: "removed", id: String(id) },
        named: isNamed(node, device),
        foundAt,
      });
      return [];
    }
    // a device's label has no class: the class comes from the spec, as when the OSD was created
    const deviceClass = told || (device === "" ? (classes.get(id) ?? "") : classOf(node, device));
    return [{ id, uuid, hostname, device, deviceClass, crushLocation: "" }];
  });
  return { found, refused };
}

/**
 * Whether `storage.devices` names a device: the Job's answer contains the name from the spec, also if it is a link. An answer without room for
 * names may be about any device.
 */
const isNamed = ({ selection: { devices } }: StorageNode, device: string) =>
  devices.length > 0 && (device === "" || devices.some((each) => isDevice(each, device)));

/**
 * Merges all OSDs without duplicates: an existing Deployment is authoritative, and found OSDs are added. If the Deployment's node is gone, an
 * OSD that is down continues on the node that has its disk now.
 */
function merge(
  world: World,
  { dump, existing, found }: { readonly dump: OsdMap; readonly existing: readonly PlacedOsd[]; readonly found: readonly PlacedOsd[] },
): PlacedOsd[] {
  const all = new Map(found.map((osd) => [osd.id, osd]));
  for (const osd of existing) {
    const here = all.get(osd.id);
    // one that is up still runs on a node that Kubernetes has forgotten, and two nodes can reach its disk
    const isUp = dump.osds.some(({ osd: id, up }) => id === osd.id && up === 1);
    const hasMoved = here?.uuid === osd.uuid && !isUp && isNodeGone(world, osd);
    all.set(osd.id, hasMoved ? { ...osd, hostname: here.hostname, device: here.device } : osd);
  }
  return [...all.values()].sort((a, b) => a.id - b.id);
}

/** Whether a demand concerns the OSDs of this node. */
function isOf({ where }: UnmetOsdDemand, hostname: string): boolean {
  return typeof where === "string" ? where === "everywhere" : where.node === hostname;
}

/** Milliseconds after which an event is repeated: Kubernetes deletes it after an hour. */
const repeatedAfterMs = 1_800_000;

/** A pass may miss an inspection that ended just before, and clocks differ. */
const toleranceMs = 15_000;

/**
 * Whether an event should report the device: the present status is older than the inspection or than half an hour, or an OSD was removed since.
 * While Ceph recovers, the operator writes the status every few seconds, and would otherwise repeat the event each time.
 */
export function isNews({ cluster, now }: Pick<World, "cluster" | "now">, { refusal, foundAt }: RefusedDevice, osds: number): boolean {
  const { ceph, storage } = cluster.status ?? {};
  if (refusal.code === "removed" && osds < (storage?.osd?.storeType?.["bluestore"] ?? 0)) return true;
  const told = Date.parse(ceph?.lastChecked ?? "") || 0;
  const turn = (time: number) => Math.floor((time - foundAt) / repeatedAfterMs);
  return turn(now) > turn(told - toleranceMs);
}
