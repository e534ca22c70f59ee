import type { ClusterIdentity } from "../../daemons/identity.ts";
import { readKeyGenerations, withRecords } from "../../daemons/key-record.ts";
import { isDone, type StepResult, stepsOf } from "../../reconcile/pass/steps.ts";
import { ensureCrashCollectors } from "./agents/crash-collectors.ts";
import { ensureExporters } from "./agents/exporters.ts";
import { ensureLogCollectors } from "./agents/log-collectors.ts";
import { ensureConfig } from "./config/step.ts";
import { ensureCsi } from "./csi/step.ts";
import { ensureBudgets } from "./drain/budgets.ts";
import { ensureOsdBudgets } from "./drain/step.ts";
import { protectIdentity } from "./identity/protection.ts";
import { ensureIdentity } from "./identity/step.ts";
import { ensureCiphers } from "./keys/ciphers.ts";
import { checkGenerations, rotatePeerKey } from "./keys/generations.ts";
import { rotateIdentity } from "./keys/rotate-identity.ts";
import { ensureKeyrings } from "./keys/step.ts";
import { ensureModules } from "./mgr/modules.ts";
import { ensureMonitoring } from "./mgr/services.ts";
import { ensureMgrs } from "./mgr/step.ts";
import { ensureProtocols } from "./mon/network/protocols.ts";
import { ensureMons, placeMons } from "./mon/step.ts";
import type { Observed } from "./observe.ts";
import { requireRelease } from "./osd/rollout/require-release.ts";
import { checkKeyStore, checkPassphrases, checkSelection, ensureOsds } from "./osd/step.ts";
import type { Deletion } from "./pass/deletion.ts";
import type { KeyStatus } from "./pass/key-status.ts";
import { notYet } from "./pass/outcome.ts";
import type { EventReason } from "./pass/reasons.ts";
import { daemonInputsOf, type Versions } from "./pass/versions.ts";
import type { World } from "./pass/world.ts";
import { ensureFailureReports, ensureStretchMode, ensureTiebreaker } from "./stretch/step.ts";
import { detectVersion } from "./version/step.ts";

/** The findings of a pass. */
export interface ClusterFindings {
  /** The last observed world. */
  readonly seen: World;
  /** Every step of the pass, in the order of reporting. */
  readonly steps: readonly StepResult<unknown, string, EventReason>[];
  readonly identity?: Pick<ClusterIdentity, "fsid"> | undefined;
  readonly versions?: Versions | undefined;
  readonly osds?: { readonly wanted: number; readonly up: number } | undefined;
  /** The generations of the keys whose rotation the spec allows. */
  readonly cephx?: KeyStatus | undefined;
  /** The progress of the deletion, if the cluster is being deleted. */
  readonly deletion?: Deletion;
}

/**
 * Runs every step of a pass from top to bottom. Each step is idempotent and runs in every pass. It never blocks: it does what is possible
 * now and reports its progress. Steps pass their results as arguments. The order is also that of reporting: the first unfinished step
 * provides the reason, so a drain precedes the steps that it delays.
 */
export async function reconcileCluster(
  { world: begun, act }: Observed,
  options: { readonly patienceMs: number; readonly isDeleting: boolean },
): Promise<ClusterFindings> {
  const { run, report, seen, results } = stepsOf<World, EventReason>(begun, act, options);

  await run("monitoring", (world) => ensureMonitoring(world, act));
  const version = await run("version", (world) => detectVersion(world, act));
  const versions = version.found;
  const rotation = versions?.rotation;
  const stored = await run("identity", (world) => ensureIdentity(world, act, { versions }));
  const rotated = await run("identity", (world) => rotateIdentity(world, act, { identity: stored.found, rotation }));
  const identity = rotated.found ?? stored.found;
  const keyrings = await run("keyrings", (world) => ensureKeyrings(world, act, { identity, versions }));
  await run("protection", (world) => protectIdentity(world, act, options));
  await run("osdBudgets", (world) => ensureOsdBudgets(world, act));

  const generations = withRecords(await readKeyGenerations(act.kube, begun.context, begun.deployments), keyrings.found ?? []);
  const daemons = daemonInputsOf(begun, identity, versions, generations);
  // a daemon that restarted without its next key would have to restart again
  const hasKeys =
    rotation === undefined || (rotated.found !== undefined && keyrings.found !== undefined && keyrings.outcome.state !== "blocked");
  const places = await run("mons", (world) => placeMons(world, act, { mayStart: daemons !== undefined }));
  const stretch = await run("tiebreaker", (world) => ensureTiebreaker(world, act, places.found?.placed));
  const mons = isDone(places)
    ? await run("mons", (world) => ensureMons(world, act, { mons: places.found, daemons, mayChange: hasKeys }))
    : places;
  const protocols = isDone(mons) ? await run("mons", (world) => ensureProtocols(world, act, places.found)) : { outcome: notYet };
  const placed = places.found?.placed;
  const csi = await run("csi", (world) => ensureCsi(world, act, { mons: placed, versions }));
  const config = await run("cephConfig", (world) => ensureConfig(world, act, { versions }));
  const monsAreDone = hasKeys && isDone(rotated) && isDone(protocols);
  const mgrs = await run("mgrs", (world) => ensureMgrs(world, act, { daemons, mons: placed, monsAreDone }));
  const mgrsAreDone = monsAreDone && isDone(mgrs);
  report(checkKeyStore(begun));
  report(checkSelection(begun));
  const isConfigured = config.found?.isSetForOsds === true;
  const { found: risks } = await run("passphrases", (world) => checkPassphrases(world, act));
  const osds = await run("osds", (world) => ensureOsds(world, act, { daemons, mons: placed, mgrsAreDone, isConfigured, risks }));
  const osdRelease = await run("osds", (world) => requireRelease(world, act, { osds: osds.found, versions }), { before: osds });
  const osdsAreDone = isDone(osds) && isDone(osdRelease);
  await run("stretchMode", (world) => ensureStretchMode(world, act, { state: stretch.found, osdsAreDone }));
  await run("stretchMode", (world) => ensureFailureReports(world, act, stretch.found));
  // after the OSDs, which do not depend on it: setting up the dashboard takes seconds
  await run("mgrModules", (world) => ensureModules(world, act, { mgrsAreDone }));
  await run("crashCollectors", (world) => ensureCrashCollectors(world, act, { daemons, osdsAreDone }));
  await run("exporters", (world) => ensureExporters(world, act, { daemons, osdsAreDone }));
  await run("logCollectors", (world) => ensureLogCollectors(world, act, { daemons, osdsAreDone }));
  await run("disruptionBudgets", (world) => ensureBudgets(world, act, { mons: placed }));
  const peer = await run("keys", (world) => rotatePeerKey(world, act, { versions }));
  const keys = await run("keys", (world) => Promise.resolve(checkGenerations(world, { identity, keyrings: keyrings.found, versions })));
  const isRotated = isDone(keys) && osdsAreDone;
  await run("keys", (world) => ensureCiphers(world, act, { identity, rotation, isRotated, hasUsers: isDone(csi) && isDone(peer) }));

  const cephx = { ...keys.found, ...csi.found, ...peer.found };
  return { seen: seen(), steps: results(), identity, versions, osds: osds.found, cephx };
}
