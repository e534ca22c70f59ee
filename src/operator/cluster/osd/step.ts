import type { OsdMap } from "../../ceph/commands/osd.ts";
import { imageFor } from "../../daemons/image/plan-versions.ts";
import { areMany, letOthersRun } from "../../daemons/in-portions.ts";
import { keyTypeOf } from "../../daemons/keys/key-type.ts";
import { appOf } from "../../daemons/labels.ts";
import { withOsdId } from "../../daemons/lookups.ts";
import { sharedHostnames } from "../../daemons/pod/shared-hostnames.ts";
import { explainSharedHostname } from "../../daemons/trouble/shared-hostname.ts";
import { asEvent, asNotice, asRemark, asWarning } from "../../reconciler/pass/findings.ts";
import type { Act } from "../for-steps/act.ts";
import { apps } from "../for-steps/names.ts";
import type { StepResult } from "../for-steps/outcome.ts";
import { blocked, done, notYet } from "../for-steps/outcome.ts";
import type { PlacedMon } from "../for-steps/placed-mon.ts";
import type { ClusterEvent } from "../for-steps/reasons.ts";
import type { DaemonInputs } from "../for-steps/versions.ts";
import type { World } from "../for-steps/world.ts";
import { explainWaitForMon } from "../pods/absent-mon.ts";
import { observeTurns } from "../pods/follow-turns.ts";
import { placementOf } from "../pods/placement.ts";
import { osdOfDeployment, type PlacedOsd } from "../storage/placed-osd.ts";
import { storageNodes } from "../storage/storage-nodes.ts";
import { ensureRotations } from "./claims/rotation.ts";
import { locateOsds } from "./crush/locate-osds.ts";
import { overweightOsds, placePortableHosts } from "./crush/misplaced.ts";
import { outcomeOfOsds } from "./decide-outcome.ts";
import { observeOwners, withOwners } from "./devices/device-owners.ts";
import { remarksOf } from "./devices/prepare.ts";
import { chooseDisks, withoutDuplicates } from "./duplicates.ts";
import {
  explainDuplicates,
  explainOut,
  explainPlaces,
  explainRisks,
  explainSets,
  sayKeyStore,
  tellMoved,
} from "./explain.ts";
import {
  explainLostStore,
  explainSpared,
  sayKept,
  sayLooksRejected,
  sayNotUsed,
  tellRefused,
} from "./explain-devices.ts";
import { foundOsds, type Inspection, inspectStorage } from "./inspect.ts";
import { mayHaveMoved } from "./is-node-gone.ts";
import { ensureOsdKeys } from "./keys/keys.ts";
import { removeLeftovers } from "./leftovers.ts";
import { logNewOsds } from "./log-new-osds.ts";
import { maintainOsds } from "./maintain.ts";
import { notFound, type Sighting } from "./moved-disks.ts";
import type { OsdFindings, RefusedDevice } from "./osd-findings.ts";
import { copiesWithout, lostOsds, outOsds, withoutDeadDisks } from "./out-osds.ts";
import { type PassphraseRisk, passphraseLocks, passphraseRisks } from "./passphrase-risks.ts";
import {
  sayDiffering,
  sayKeptEncrypted,
  sayPassedOver,
  sayUnconfirmed,
} from "./removal/explain.ts";
import { differsInEncryption, isPassedOver } from "./removal/request.ts";
import { warnOfRoom } from "./removal/room.ts";
import { removeOsds } from "./removal/step.ts";
import { removeDeadOsds } from "./remove-dead.ts";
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
  /**
   * Whether the mons have the spec's options for OSDs. Until then no Job starts: an OSD keeps some
   * options from its creation.
   */
  readonly isConfigured: boolean;
  /** Undefined if they could not be determined: then no encrypted OSD restarts. */
  readonly risks: readonly PassphraseRisk[] | undefined;
}

/**
 * Ensures the OSDs: inspects every storage node's devices and every set's claims, and creates a
 * Deployment for every OSD found. The step is done when each OSD is up and in, or is out while the
 * others have all copies.
 */
export async function ensureOsds(
  world: World,
  act: Act,
  input: OsdInputs,
): Promise<StepResult<FoundOsds>> {
  const { daemons, isConfigured, mgrsAreDone } = input;
  if (daemons === undefined || input.mons === undefined) return { outcome: notYet };
  const { context, plan } = daemons;
  const selected = storageNodes(context.spec.storage, world.nodes, placementOf(context, "osd"));
  const shared = sharedHostnames(world.nodes);
  // a Job or an OSD for such a label could run on the wrong machine
  const nodes = selected.nodes.filter(({ hostname }) => !shared.has(hostname));
  const deployed = world.deployments
    .filter((d) => appOf(d) === apps.osd)
    .flatMap((d) => osdOfDeployment(d) ?? []);
  // a new OSD gets the image that OSDs run now
  const image = imageFor(plan, "osd", undefined, mgrsAreDone) ?? daemons.image;
  const keyType = keyTypeOf({ context, version: daemons.image, versions: plan });
  const inspected = await inspectStorage(world, act, {
    daemons,
    image,
    keyType,
    isConfigured,
    nodes,
    deployed,
  });
  if (inspected === undefined) return { outcome: notYet };

  const { looks, claims, kept, dump, sightings } = inspected;
  const removals = await removeOsds(world, act, {
    ...inspected,
    context,
    image: image.image,
    deployed,
  });
  const isStaying = ({ id }: { readonly id: number }) =>
    !removals.underWay.some(({ osd }) => osd.id === id);
  const existing = await maintainOsds(world, act, {
    deployed: deployed.filter(isStaying),
    nodes,
    dump,
  });
  if (areMany(existing)) await letOthersRun();
  const { found, refused: unused } = await foundOsds(act, inspected, { dump, existing, isStaying });
  const { chosen, duplicates } = await chooseDisks(world, act, inspected, { found, existing });
  const osds = merge(world, { dump, existing, found: chosen, sightings }).map((osd) =>
    withSizeOfClaim(osd, claims.sizes),
  );
  const wanted = await withOwnResources(
    world,
    act,
    await locateOsds(world, act, { osds, existing, dump }),
  );
  const misplaced = await placePortableHosts(act, { wanted, existing, dump });
  if (areMany(wanted)) await letOthersRun();
  const locks = passphraseLocks(input.risks, wanted);
  const rollout = await rollOutOsds(withoutLockedOut(world, wanted), act, {
    daemons,
    wanted,
    dump,
    mayChange: mgrsAreDone,
    ...locks,
  });
  logNewOsds(act, { looks, wanted, dump, rollout }, deployed);
  if (areMany(wanted)) await letOthersRun();
  const rejected = [
    ...claims.rejected,
    ...(await ensureRotations(world, act, { context, image: image.image, osds: wanted })),
  ];

  const serving = new Set(dump.osds.filter((o) => o.up === 1 && o.in === 1).map((o) => o.osd));
  const running = wanted.filter(({ id }) => serving.has(id));
  const out = rollout.progress === undefined ? outOsds(world, wanted, dump) : [];
  const owners = await observeOwners(act.kube, context.namespace, unused);
  const refused = withoutDeadDisks(
    withOwners(unused, owners),
    lostOsds([...out, ...running], found),
  );
  const areOthersUp =
    out.length > 0 && running.length > 0 && running.length + out.length === wanted.length;
  const findings: OsdFindings = {
    world,
    looks,
    claims: claims.looks,
    removals,
    refused,
    kept,
    sightings,
    wanted,
    running,
    out,
    dump,
    rollout,
    rejected,
    copies: areOthersUp ? await copiesWithout(world, act, out, dump) : undefined,
    unknown: selected.unknown,
    unusable: selected.unusable.filter((name) => !existing.some((osd) => osd.hostname === name)),
    keys: await ensureOsdKeys(world, act, { context, image: image.image, wanted, dump }),
    isDue: mgrsAreDone,
  };
  const isUpdated = rollout.held === undefined && rollout.progress === undefined;
  const unseen = withoutDuplicates(notFound(existing, sightings), duplicates);
  await removeDeadOsds(world, act, { existing: unseen, dump, isUpdated });
  await removeLeftovers(world, act, existing, { ...inspected, found, refused });
  return {
    outcome: outcomeOfOsds(findings),
    findings: [
      ...waitForMon(findings).map(asNotice),
      ...eventsOf(findings).map(asEvent),
      ...[
        ...(findings.copies === "complete" ? explainOut(findings) : []),
        ...(await warnOfRoom(world, act, removals, dump)),
        ...[...shared].map(([hostname, alike]) => explainSharedHostname(hostname, alike)),
        ...explainLostStore(refused),
        ...explainDuplicates(duplicates, wanted),
        ...inspected.searches.map((search) => explainSpared(world, search)),
        ...explainPlaces(misplaced, await overweightOsds(world, act)),
      ].map(asWarning),
      ...remarksOn(findings, inspected, existing).map(asRemark),
    ],
    found: { wanted: wanted.length, up: running.length, dump, isUpdated },
  };
}

/** The sentence about a change that waits for an absent mon; none without such a change. */
function waitForMon({ world, rollout, isDue }: OsdFindings): string[] {
  const mon = isDue || rollout.progress === undefined ? undefined : observeTurns(world).absentMon;
  return mon === undefined ? [] : [explainWaitForMon("OSDs", mon)];
}

function remarksOn(
  findings: OsdFindings,
  inspected: Inspection,
  existing: readonly PlacedOsd[],
): string[] {
  const { world, removals, looks, refused, kept, dump } = findings;
  return [
    ...sayUnconfirmed(removals.unconfirmed),
    ...sayEncryption(findings, existing),
    ...sayKeptEncrypted(world.context.namespace, removals.keptEncrypted),
    ...looks.flatMap(({ preparation }) => remarksOf(preparation)),
    ...sayLooksRejected(inspected.rejected),
    ...sayNotUsed(refused),
    ...sayKept(kept),
    ...explainSets(world, existing),
    ...sayRatios(world, dump),
  ];
}

function eventsOf({ world, refused, wanted, sightings }: OsdFindings): ClusterEvent[] {
  const managed = sightings.filter(({ osd }) => !world.unmanaged.has(`osd.${osd.id}`));
  return [
    ...refused.filter((device) => isNews(world, device, wanted.length)).map(tellRefused),
    ...managed.flatMap(tellMoved),
  ];
}

/** Names the OSDs whose encryption differs from the spec, and that no migration will change. */
function sayEncryption(
  { world, looks }: OsdFindings,
  existing: readonly PlacedOsd[],
): readonly string[] {
  return world.context.spec.storage.migrates.encryption
    ? sayPassedOver(existing.filter((osd) => isPassedOver(world, looks, osd)))
    : sayDiffering(existing.filter((osd) => differsInEncryption(world, looks, osd)));
}

function withSizeOfClaim(osd: PlacedOsd, sizes: ReadonlyMap<string, string>): PlacedOsd {
  return osd.claims
    ? {
        ...osd,
        claims: { ...osd.claims, size: sizes.get(osd.claims.names.data) ?? osd.claims.size },
      }
    : osd;
}

/**
 * While `security.kms` is invalid, a new Pod of an OSD on encrypted claims would not get its
 * passphrase: these keep their Deployments.
 */
function withoutLockedOut(world: World, osds: readonly PlacedOsd[]): World {
  if (world.context.spec.security.keyStore.type !== "unusable") return world;
  const locked = osds
    .filter(({ claims, isEncrypted }) => claims && isEncrypted)
    .map(({ id }) => `osd.${id}`);
  return { ...world, unmanaged: new Set([...world.unmanaged, ...locked]) };
}

/**
 * Warns of encrypted OSDs that may not start again, while they run and their data can still be
 * moved.
 */
export async function checkPassphrases(
  world: World,
  act: Act,
): Promise<StepResult<readonly PassphraseRisk[]>> {
  const risks = await passphraseRisks(world, act);
  return {
    outcome: done,
    found: risks,
    findings: explainRisks(risks, world.context.namespace, world.now).map(asWarning),
  };
}

/** Reports a `security.kms` that the operator cannot use, if a device set needs it. */
export function checkKeyStore({ context: { spec } }: World): StepResult<never> {
  const { keyStore } = spec.security;
  const isNeeded = spec.storage.deviceSets.some(({ isEncrypted }) => isEncrypted);
  return {
    outcome:
      keyStore.type === "unusable" && isNeeded
        ? blocked("StorageNotSupported", sayKeyStore(keyStore.problems))
        : done,
  };
}

/**
 * Merges all OSDs without duplicates: an existing Deployment is authoritative, and found OSDs are
 * added. If the Deployment's node is gone, an OSD that is down continues on the node that has its
 * disk now. If the node still exists, `judgeSighting` has decided that.
 */
function merge(
  world: World,
  {
    dump,
    existing,
    found,
    sightings,
  }: {
    readonly dump: OsdMap;
    readonly existing: readonly PlacedOsd[];
    readonly found: readonly PlacedOsd[];
    readonly sightings: readonly Sighting[];
  },
): PlacedOsd[] {
  const all = new Map(found.map((osd) => [osd.id, osd]));
  for (const osd of existing) {
    const here = all.get(osd.id);
    // one that is up still runs on a node that Kubernetes has forgotten, and two nodes can reach
    // its disk
    const isUp = withOsdId(dump.osds, osd.id).some(({ up }) => up === 1);
    const movesTo = sightings.find((each) => each.osd.id === osd.id)?.movesTo;
    const hasMoved =
      here?.uuid === osd.uuid && !isUp && (mayHaveMoved(world, osd) || here.hostname === movesTo);
    all.set(osd.id, hasMoved ? { ...osd, hostname: here.hostname, device: here.device } : osd);
  }
  return [...all.values()].sort((a, b) => a.id - b.id);
}

/** Milliseconds after which an event is repeated: Kubernetes deletes it after an hour. */
const repeatedAfterMs = 1_800_000;

/** A pass may miss an inspection that ended just before, and clocks differ. */
const toleranceMs = 15_000;

/**
 * Whether an event should report the device: the present status is older than the inspection or
 * than half an hour, or an OSD was removed since. While Ceph recovers, the operator writes the
 * status every few seconds, and would otherwise repeat the event each time.
 */
export function isNews(
  { cluster, now }: Pick<World, "cluster" | "now">,
  { refusal, foundAt }: RefusedDevice,
  osds: number,
): boolean {
  const { ceph, storage } = cluster.status ?? {};
  if (refusal.code === "removed" && osds < (storage?.osd?.storeType?.["bluestore"] ?? 0))
    return true;
  const told = Date.parse(ceph?.lastChecked ?? "") || 0;
  const turn = (time: number) => Math.floor((time - foundAt) / repeatedAfterMs);
  return turn(now) > turn(told - toleranceMs);
}
