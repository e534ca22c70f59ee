import { Secret } from "../../../library/kube/index.ts";
import { CephCluster } from "../../api/ceph-cluster/ceph-cluster.ts";
import { rbdMirrorApp } from "../../api/ceph-rbd-mirror/ceph-rbd-mirror.ts";
import { isCephError } from "../../ceph/ceph-error.ts";
import type { CephVersion } from "../../ceph/ceph-version.ts";
import { versionsOf } from "../../ceph/daemons-at-version.ts";
import { applyOwn } from "../../csi/configure/apply-own.ts";
import { cephConnection } from "../../csi/configure/build.ts";
import { CephConnection } from "../../csi/configure/ceph-connection.ts";
import { chosenSecrets } from "../../csi/configure/chosen-secret.ts";
import { ensureClientProfile } from "../../csi/configure/ensure-client-profile.ts";
import { driverMountOptions, withProtocolOf } from "../../csi/configure/mount-options.ts";
import { appOf } from "../../daemons/labels.ts";
import { specForClients } from "../../daemons/msgr2-only.ts";
import { asRemark } from "../../reconciler/pass/findings.ts";
import { recheck } from "../../reconciler/pass/outcome.ts";
import type { Act } from "../for-steps/act.ts";
import type { KeyStatus } from "../for-steps/key-status.ts";
import { apps } from "../for-steps/names.ts";
import type { StepResult } from "../for-steps/outcome.ts";
import { done, doneFor, notYet, waiting } from "../for-steps/outcome.ts";
import type { PlacedMon } from "../for-steps/placed-mon.ts";
import type { Versions } from "../for-steps/versions.ts";
import type { World } from "../for-steps/world.ts";
import { connectionSpec, defaultProfile, hasSame, type ListedMon } from "./build.ts";
import { classRemarks, driverRemarks } from "./driver-remarks.ts";
import { ensureCsiUsers } from "./ensure-users.ts";
import { explainCsi } from "./explain.ts";

/** What the objects for the CSI drivers depend on. */
interface CsiInputs {
  readonly mons: readonly PlacedMon[] | undefined;
  readonly versions: Versions | undefined;
}

/**
 * Ensures what the drivers of ceph-csi-operator need for volumes in the cluster: its
 * CephConnection, Ceph users with Secrets, and the default ClientProfile. Does nothing if that
 * operator's kinds are not installed; the next pass after their installation creates everything.
 * The addresses of the mons come first and do not need Ceph: Pods with volumes lose their storage
 * if all addresses are out of date.
 */
export async function ensureCsi(
  world: World,
  act: Act,
  { mons, versions }: CsiInputs,
): Promise<StepResult<KeyStatus>> {
  if (mons === undefined || mons.length === 0) return { outcome: notYet };
  const has = (app: string) => world.deployments.some((deployment) => appOf(deployment) === app);
  // the first mons do not wait for these requests
  if (!has(apps.mgr) && !has(apps.osd)) return { outcome: done };
  const { namespace, clusterName: name, operatorNamespace } = world.context;
  const owner = { kind: CephCluster, namespace, name };
  const known =
    versions &&
    [versions.plan.target, ...versions.plan.daemons].flatMap((image) => image?.version ?? []);
  const context = { ...world.context, spec: specForClients(world.context.spec, world.deployments) };
  const hasKinds = await ensureConnection({ ...world, context }, act, { mons, versions: known });
  if (!hasKinds)
    return has(apps.osd)
      ? { outcome: done, findings: await driverRemarks(world, act, { mons, hasKinds }) }
      : { outcome: done };
  const spec = defaultProfile(
    context,
    await driverMountOptions(act, context.spec, operatorNamespace),
  );
  const { outcome, findings } = await ensureClientProfile(act, {
    owner,
    operatorNamespace,
    clusterId: namespace,
    spec,
  });
  // A claim without its Secret is tried again in seconds, but one whose clusterID or file system
  // the driver does not know only after five minutes. So the Secrets come last: with the OSDs,
  // without which there are no volumes.
  if (!has(apps.osd)) return { outcome };
  const users = await ensureCsiUsers(world, act, versions).catch(keyTypeRefusal);
  if (typeof users === "string")
    return {
      outcome: waiting(
        "CreatingCSIKeys",
        explainCsi({ type: "keyTypeRefused", words: users }),
        recheck.change,
      ),
    };
  const { remarks, status: csi, recheckAfterMs } = users;
  const drivers = await driverRemarks(world, act, { mons, hasKinds });
  return {
    outcome:
      recheckAfterMs !== undefined && outcome.state === "done" ? doneFor(recheckAfterMs) : outcome,
    found: csi && { csi },
    findings: [...remarks.map(asRemark), ...findings, ...drivers],
  };
}

/**
 * Ceph's words if it refuses the type of a new key, as it does for some seconds after that type was
 * allowed. Throws any other error.
 */
function keyTypeRefusal(error: unknown): string {
  if (isCephError(error, "EINVAL") && error.words.includes("insecure key type")) return error.words;
  throw error;
}

/**
 * The same for an external cluster, whose CSI users come with the import, under any name. The
 * operator touches none, even with the admin's key: the provider's own volumes, or those of another
 * consumer, may depend on a user of the same name.
 */
export async function ensureExternalCsi(
  world: World,
  act: Act,
  mons: readonly ListedMon[] | undefined,
): Promise<StepResult<never>> {
  if (mons === undefined || mons.length === 0) return { outcome: notYet };
  const { context, ceph } = world;
  const { namespace, clusterName: name, operatorNamespace } = context;
  const versions =
    ceph?.versions && versionsOf(ceph.versions, "overall").map(({ version }) => version);
  if (!(await ensureConnection(world, act, { mons, versions })))
    return { outcome: done, findings: (await classRemarks(world, act, undefined)).map(asRemark) };
  const rbd = await chosenSecrets(act.kube, namespace, "rbd");
  const cephFs = await chosenSecrets(act.kube, namespace, "cephfs");
  const secrets = await act.kube.list(Secret, { namespace });
  const hasImported = secrets.some((each) => each.metadata.name?.startsWith("rook-csi-"));
  const remarks = hasImported ? [] : [explainCsi({ type: "notImported", namespace })];
  const forMounts = withProtocolOf(mons, context.spec);
  const usual = defaultProfile(
    { ...context, spec: forMounts },
    await driverMountOptions(act, forMounts, operatorNamespace),
  );
  const spec = {
    cephFs: { ...usual.cephFs, cephCsiSecrets: cephFs },
    rbd: { cephCsiSecrets: rbd },
  };
  const owner = { kind: CephCluster, namespace, name };
  const { outcome, findings } = await ensureClientProfile(act, {
    owner,
    operatorNamespace,
    clusterId: namespace,
    spec,
  });
  const drivers = await driverRemarks(world, act, { mons, hasKinds: true });
  return {
    outcome,
    findings: [...remarks.map(asRemark), ...findings, ...drivers],
  };
}

/**
 * Ensures the CephConnection. Of one that a user created it updates only the addresses. False if
 * Kubernetes does not have that kind.
 */
async function ensureConnection(
  { context, deployments }: World,
  act: Act,
  {
    mons,
    versions,
  }: { readonly mons: readonly ListedMon[]; readonly versions: readonly CephVersion[] | undefined },
): Promise<boolean> {
  const { namespace, clusterName, operatorNamespace } = context;
  const place = {
    owner: { kind: CephCluster, namespace, name: clusterName },
    namespace: operatorNamespace,
    name: namespace,
  };
  const mirrors = deployments.reduce(
    (sum, each) => sum + (appOf(each) === rbdMirrorApp ? (each.spec?.replicas ?? 1) : 0),
    0,
  );
  const specOf = (found: CephConnection | undefined) =>
    connectionSpec(context, { mons, versions, found, mirrors });
  const applied = await applyOwn(act, CephConnection, place, (found) =>
    cephConnection(place, specOf(found)),
  );
  if ("found" in applied) {
    const { uid, resourceVersion } = applied.found.metadata;
    const { monitors } = specOf(applied.found);
    if (!hasSame(applied.found.spec.monitors, monitors))
      await act.kube.mergePatch(
        CephConnection,
        { namespace: operatorNamespace, name: namespace },
        { metadata: { uid, resourceVersion }, spec: { monitors } },
      );
  }
  return applied.type !== "noKind";
}
