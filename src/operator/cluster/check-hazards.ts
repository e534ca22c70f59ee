import { StorageClass } from "../api/object-bucket-claim/storage-class.ts";
import { mayFillAnother } from "../capacity/loss.ts";
import { isWorthEstimating, observeSpace } from "../capacity/observe.ts";
import type { CephVersion } from "../ceph/ceph-version.ts";
import { crushDump } from "../ceph/commands/crush.ts";
import { type OsdMap, osdMetadata, osdUse } from "../ceph/commands/osd.ts";
import { withTimeout } from "../ceph/limits.ts";
import { orUndefined } from "../ceph/or-undefined.ts";
import { mountOptionsOfDriver } from "../csi/configure/mount-options.ts";
import { classesOf } from "../csi/observe/drivers.ts";
import { daemonPlaces } from "../hazards/daemon-places.ts";
import { acceptedBy, findHazards, type Hazard } from "../hazards/find-hazards.ts";
import type { HazardFacts } from "../hazards/hazard.ts";
import { keyRules } from "../hazards/key-rules.ts";
import { nodesUnfitForReadAffinity } from "../hazards/mount-rules.ts";
import { hasNodesToSpare, needsPoolSpecs } from "../hazards/node-rules.ts";
import { spaceRules } from "../hazards/space-rules.ts";
import {
  architecturesOf,
  operatorPodsFor,
  overrideHazards,
} from "../reconciler/cluster-access/cluster-hazards.ts";
import { asEvent } from "../reconciler/pass/findings.ts";
import { hazardResult } from "../reconciler/pass/hazard-result.ts";
import { doneFor, recheck } from "../reconciler/pass/outcome.ts";
import type { Act } from "./for-steps/act.ts";
import { objectsWithPools } from "./for-steps/objects-with-pools.ts";
import { nodesWithOldKernels } from "./for-steps/old-kernels.ts";
import type { StepResult } from "./for-steps/outcome.ts";
import type { ClusterEvent } from "./for-steps/reasons.ts";
import type { World } from "./for-steps/world.ts";

/**
 * Reports the hazards of the CephCluster, of its ceph.conf and of its StorageClasses. It changes
 * nothing.
 */
export async function checkHazards(
  { cluster, context, nodes, operatorNamespace }: World,
  act: Act,
  cephVersion?: CephVersion,
): Promise<StepResult<never>> {
  const { kube, live } = act;
  // with msgr2, the ClientProfile replaces a mode of the driver that does not fit
  const ofDriver = context.spec.network.requiresMsgr2
    ? {}
    : await mountOptionsOfDriver(act, operatorNamespace);
  const facts: HazardFacts = {
    operator: "jackdaw",
    cluster,
    cephVersion,
    architectures: architecturesOf(nodes),
    unfitForReadAffinity: nodesUnfitForReadAffinity(nodes),
    driverMountMode: ofDriver["ms_mode"],
    operatorPods: await operatorPodsFor(live, cluster, operatorNamespace),
  };
  const classes = classesOf(await kube.list(StorageClass), cluster.metadata.namespace);
  const hazards = [
    ...(await overrideHazards(kube, cluster)),
    ...[cluster, ...classes].flatMap((object) => findHazards(object, facts)),
  ];
  const isNewSpec = cluster.status?.observedGeneration !== cluster.metadata.generation;
  const events = isNewSpec ? hazards.flatMap(eventsOf).map(asEvent) : [];
  const { outcome, findings } = hazardResult(hazards);
  return { outcome, findings: [...findings, ...events] };
}

/** Reports the nodes that cannot use the keys of the CSI drivers. It changes nothing. */
export function checkKeyHazards(
  { cluster, nodes }: World,
  csiKeys: HazardFacts["csiKeys"],
): StepResult<never> {
  const withoutAes256k = nodesWithOldKernels(nodes);
  const hazards = findHazards(cluster, { operator: "jackdaw", cluster, csiKeys, withoutAes256k });
  return hazardResult(hazards.filter(({ code }) => code in keyRules));
}

/**
 * Reports what depends on one node, and networks that only the mons have. It changes nothing, and
 * asks Ceph at most for the CRUSH map.
 */
export async function checkCephHazards(
  world: World,
  act: Act,
  { osdMap, settings }: Pick<HazardFacts, "osdMap" | "settings">,
): Promise<StepResult<Pick<HazardFacts, "crush">>> {
  const { cluster } = world;
  const places = daemonPlaces(world);
  const isAccepted = acceptedBy(cluster).includes("DependsOnOneNode");
  const judgesPools = osdMap !== undefined && hasNodesToSpare(places) && !isAccepted;
  const crush = judgesPools ? await orUndefined(crushDump(act.ceph)) : undefined;
  const hasFragile = crush && osdMap && needsPoolSpecs({ crush, osdMap }, places);
  const children = hasFragile ? await objectsWithPools(world, act) : undefined;
  const facts = {
    operator: "jackdaw",
    cluster,
    places,
    settings,
    osdMap,
    crush,
    children,
  } as const;
  const hazards = findHazards(cluster, facts).filter(
    ({ code }) => code === "DependsOnOneNode" || code === "NetworkLeftInCeph",
  );
  const isUnanswered = judgesPools && crush === undefined;
  return {
    ...hazardResult(hazards),
    found: { crush },
    ...(isUnanswered && { outcome: doneFor(recheck.repair) }),
  };
}

/**
 * In a larger cluster, the list of the OSDs' use is too long to ask for it in every pass, and the
 * data of a disk spreads widely. The commands still look.
 */
const mostOsdsToWatch = 200;

/** A mgr that hangs must not hold up the pass for a mere warning. */
const spaceTimeoutMs = 5000;

/** Whether a hazard of space can be reported, as far as the pass knows without a new question. */
function mayHaveSpaceHazard({ cluster, ceph }: World, { osds }: OsdMap): boolean {
  const accepted = acceptedBy(cluster);
  const areAccepted = Object.keys(spaceRules).every((code) => accepted.includes(code));
  // the hazard rests while an OSD is down, and while Ceph itself warns of a full one
  const isOsdDown = osds.some((osd) => osd.up === 0 && osd.in === 1);
  const checks = Object.keys(ceph?.status.health.checks ?? {});
  const isOsdFull = checks.some((code) => /^OSD_(NEAR|BACKFILL)?FULL$/.test(code));
  const isWatched = osds.length > 1 && osds.length <= mostOsdsToWatch;
  return isWatched && !areAccepted && !isOsdDown && !isOsdFull && isWorthEstimating(ceph?.status);
}

/**
 * Reports the hazards that come from the data on the disks. It changes nothing. It asks Ceph at
 * most two questions, unless the answers show that a disk might fill. The maps are of this pass.
 */
export async function checkSpace(
  world: World,
  act: Act,
  { osdMap, crush }: Pick<HazardFacts, "osdMap" | "crush">,
): Promise<StepResult<never>> {
  if (osdMap === undefined || !mayHaveSpaceHazard(world, osdMap)) return hazardResult([]);
  const { cluster } = world;
  const ceph = withTimeout(act.ceph, spaceTimeoutMs);
  const use = await orUndefined(osdUse(ceph));
  const metadata = use && (await orUndefined(osdMetadata(ceph)));
  if (use === undefined || metadata === undefined) return hazardResult([]);
  const known = { osdMap, crush, use, metadata, status: world.ceph?.status };
  const needsEstimate =
    mayFillAnother(known) && !acceptedBy(cluster).includes("DiskLossFillsAnother");
  const space = needsEstimate ? await orUndefined(observeSpace(ceph, known)) : undefined;
  const hazards = findHazards(cluster, { operator: "jackdaw", cluster, use, space });
  return hazardResult(hazards.filter(({ code }) => code in spaceRules));
}

/** Two hazards have events of their own, on which users may rely. */
function eventsOf({ code, message }: Hazard): ClusterEvent[] {
  if (code === "EvenMonCount") return [{ type: "Warning", reason: code, message }];
  if (code !== "SelectionOverridden") return [];
  return [{ type: "Warning", reason: code, message: `In the ${message}` }];
}
