import type { Kind } from "../../library/kube/index.ts";
import type { CephConnector } from "../ceph/ceph.ts";
import type { ClusterIdentity } from "../daemons/identity.ts";
import { checkClusterHealth } from "../reconciler/health/step.ts";
import { isDone, type StepResult } from "../reconciler/pass/steps.ts";
import { ensureCrashCollectors } from "./agents/crash-collectors.ts";
import { ensureExporters } from "./agents/exporters.ts";
import { ensureLogCollectors } from "./agents/log-collectors.ts";
import { checkClaims } from "./check-claims.ts";
import { checkCephHazards, checkHazards, checkKeyHazards, checkSpace } from "./check-hazards.ts";
import { clearChangeRecords } from "./clear-change-records.ts";
import { ensureConfig } from "./config/step.ts";
import { ensureCsi } from "./csi/step.ts";
import { fenceDeadNodes, keepFences, removeOldTaints } from "./dead-nodes/step.ts";
import { releaseClusterPods } from "./dead-nodes/stuck-pods.ts";
import { ensureBudgets } from "./drain/budgets.ts";
import { ensureClosedOsdBudget, ensureOsdBudgets } from "./drain/step.ts";
import type { Deletion } from "./for-steps/deletion.ts";
import type { KeyStatus } from "./for-steps/key-status.ts";
import type { EventReason } from "./for-steps/reasons.ts";
import { createClusterSteps } from "./for-steps/steps.ts";
import { readDaemonInputs, type Versions } from "./for-steps/versions.ts";
import type { World } from "./for-steps/world.ts";
import { protectIdentity } from "./identity/protection.ts";
import { ensureIdentity } from "./identity/step.ts";
import { ensureCiphers } from "./keys/ciphers.ts";
import { checkGenerations, rotatePeerKey } from "./keys/generations.ts";
import { tendMgrKeys } from "./keys/mgr-keys.ts";
import { hasNextKeys } from "./keys/next-keys.ts";
import { recoverAdminKey } from "./keys/recover-admin-key.ts";
import { rotateIdentity } from "./keys/rotate-identity.ts";
import { ensureKeyrings } from "./keys/step.ts";
import { ensureModules } from "./mgr/modules.ts";
import { ensureMonitoring } from "./mgr/services.ts";
import { ensureMgrs } from "./mgr/step.ts";
import { removeFormerStores } from "./mon/former-stores/step.ts";
import { ensureProtocols } from "./mon/network/protocols.ts";
import { ensureMons, placeMons } from "./mon/step.ts";
import { switchWitnesses } from "./mon/witness/step.ts";
import type { Observed } from "./observe.ts";
import { freeLaggyPgs } from "./osd/laggy-pgs.ts";
import { requireRelease } from "./osd/rollout/require-release.ts";
import { checkKeyStore, checkPassphrases, ensureOsds } from "./osd/step.ts";
import { ensureFailureReports, ensureStretchMode, ensureTiebreaker } from "./stretch/step.ts";
import { followOtherDaemons } from "./version/other-daemons.ts";
import { detectVersion } from "./version/step.ts";
import { checkStoredRelease } from "./version/stored-release.ts";

/** What the steps of a pass have seen and returned. */
export interface ClusterPass {
  /** The last observed world. */
  readonly seen: World;
  /** Every step of the pass, in the order of reporting. */
  readonly steps: readonly StepResult<unknown, string, EventReason>[];
  readonly identity?: Pick<ClusterIdentity, "fsid"> | undefined;
  readonly versions?: Versions | undefined;
  readonly osds?: { readonly wanted: number; readonly up: number } | undefined;
  /** The generations and types of keys, for `status.cephx`. */
  readonly cephx?: KeyStatus | undefined;
  /** The progress of the deletion, if the cluster is being deleted. */
  readonly deletion?: Deletion;
}

/**
 * Runs every step of a pass from top to bottom. Each step is idempotent and runs in every pass. It
 * never blocks: it does what is possible now and reports its progress.
 *
 * Before the steps, work.ts has observed the world. It calls this function unless the cluster is
 * external, has a spec that must be refused, or has reached the end of its deletion. After the
 * steps, src/operator/reconciler/status/report.ts turns their outcomes into the conditions
 * `Progressing` and `Ready`. The first unfinished step provides the reason, so a drain precedes the
 * steps that it delays.
 *
 * A step depends on an earlier one in one of three ways:
 *
 * - It takes what the other has `found`, such as `versions`, if it needs that data. The argument is
 *   undefined while the data is missing, and the step does what it can without.
 * - It takes a flag, such as `osdsAreDone`, if only some of its work has to wait. Ceph's upgrades
 *   demand that mons restart first, then mgrs, then OSDs, and then all other daemons. A missing
 *   daemon is created at once.
 * - It `needs` the other, if it can do nothing before that one is done. Then it does not run.
 */
export async function reconcileCluster(
  { world, act }: Observed,
  options: {
    readonly patienceMs: number;
    readonly connector: CephConnector;
    readonly dependentKinds: readonly Kind[];
  },
): Promise<ClusterPass> {
  const { run, report, seen, results } = createClusterSteps(world, act, options);

  // Configure monitoring, and detect the version of Ceph
  await run("monitoring", ensureMonitoring);
  const { found: detected } = await run("version", detectVersion);

  // Create the cluster's identity and keys. Without daemons, the mons' stores must allow the image
  const stored = await run("identity", ensureIdentity, { versions: detected });
  const unchecked = { identity: stored.found, versions: detected };
  const { found: versions } = await run("stored release", checkStoredRelease, unchecked);
  const rotation = versions?.rotation;
  await run("admin key", recoverAdminKey, options.connector);
  const rotated = await run("identity keys", rotateIdentity, { identity: stored.found, rotation });
  const identity = rotated.found ?? stored.found;
  const keyrings = await run("keyrings", ensureKeyrings, { identity, versions });
  const keys = { identity, versions, keyrings: keyrings.found };
  await run("protection", protectIdentity);

  // Look after hazards, drains and dead nodes, before any step waits for a dead node's daemons
  await run("deleted claims", checkClaims);
  await run("hazards", checkHazards, versions?.plan.target?.version);
  const drains = await run("osd budgets", ensureOsdBudgets);
  await run("node taints", removeOldTaints);
  const { found: fenced } = await run("fences", keepFences);
  await run("dead nodes", fenceDeadNodes, fenced);

  // Start the mons, and what needs their addresses or their quorum
  const mayChange = hasNextKeys({ rotation, rotated, keyrings });
  const { found: daemons } = await run("daemon inputs", readDaemonInputs, keys);
  const plan = await run("mon placement", placeMons, { mayStart: daemons !== undefined });
  const mons = plan.found?.placed;
  const { found: stretch } = await run("tiebreaker", ensureTiebreaker, mons);
  const monInputs = { mons: plan.found, daemons, mayChange };
  const quorum = await run("mons", ensureMons, monInputs, { needs: [plan] });
  const protocols = await run("mon protocols", ensureProtocols, plan.found, { needs: [quorum] });
  await run("witnesses", switchWitnesses);
  const csi = await run("csi", ensureCsi, { mons, versions });
  const config = await run("ceph config", ensureConfig, { versions });

  // Start the mgrs, which restart after the mons
  const monsAreDone = mayChange && isDone(rotated, protocols);
  await run("stuck pods", releaseClusterPods, plan.found?.plan.quorum?.map);
  const mgrs = await run("mgrs", ensureMgrs, { daemons, mons, monsAreDone });
  await run("mgr keys", tendMgrKeys);

  // Start the OSDs, which restart after the mgrs
  const mgrsAreDone = monsAreDone && isDone(mgrs);
  // an OSD keeps some options from its creation, so the mons must have those first
  const isConfigured = config.found?.isSetForOsds === true;
  report(checkKeyStore(world));
  const { found: risks } = await run("passphrases", checkPassphrases);
  const osds = await run("osds", ensureOsds, { daemons, mons, mgrsAreDone, isConfigured, risks });
  const afterRestarts = { budget: drains.found, osdsAreDone: isDone(osds) };
  await run("closed osd budget", ensureClosedOsdBudget, afterRestarts, { reportBefore: drains });
  const releaseInputs = { osds: osds.found, versions };
  const release = await run("osd release", requireRelease, releaseInputs, { reportBefore: osds });
  await run("laggy pgs", freeLaggyPgs, osds.found?.dump);
  await run("change records", clearChangeRecords, { mgrsAreDone, osds: osds.found });

  // Start all that restarts after the OSDs
  const osdsAreDone = isDone(osds, release);
  await run("stretch mode", ensureStretchMode, { state: stretch, osdsAreDone });
  await run("failure reports", ensureFailureReports, stretch);
  // the OSDs do not wait for this step, because setting up the dashboard takes seconds
  await run("mgr modules", ensureModules, { mgrsAreDone });
  await run("crash collectors", ensureCrashCollectors, { daemons, osdsAreDone });
  await run("exporters", ensureExporters, { daemons, osdsAreDone });
  await run("log collectors", ensureLogCollectors, { daemons, osdsAreDone });
  await run("disruption budgets", ensureBudgets, { mons, areMonsDone: isDone(quorum) });

  // Remove what former mons have left on their nodes
  await run("former mon stores", removeFormerStores, {
    fsid: identity?.fsid,
    plan: plan.found?.plan,
  });

  // End a key rotation
  const peer = await run("peer key", rotatePeerKey, { versions });
  const generations = await run("key generations", (now) => checkGenerations(now, keys));
  const isRotated = isDone(generations) && osdsAreDone;
  const hasUsers = isDone(csi, peer);
  await run("ciphers", ensureCiphers, { identity, rotation, isRotated, hasUsers });

  // Run the checks that only report
  const inCeph = { osdMap: osds.found?.dump, settings: config.found?.settings };
  const hazards = await run("hazards in ceph", checkCephHazards, inCeph);
  report(checkKeyHazards(world, csi.found?.csi));
  await run("space", checkSpace, { ...inCeph, ...hazards.found });
  const update = { image: versions?.image?.image, osdsAreDone, kinds: options.dependentKinds };
  await run("other daemons", followOtherDaemons, update);
  await run("health", checkClusterHealth);

  const cephx = { ...generations.found, ...csi.found, ...peer.found };
  return { seen: seen(), steps: results(), identity, versions, osds: osds.found, cephx };
}
