import type { ClusterIdentity } from "../../daemons/identity.ts";
import type { CephImage } from "../../daemons/image/daemon-images.ts";
import type { VersionPlan } from "../../daemons/image/plan-versions.ts";
import { type KeyRecord, readKeyGenerations, withRecords } from "../../daemons/keys/key-record.ts";
import type { Rotation } from "../../daemons/keys/key-rotation.ts";
import { isMsgr2Only } from "../../daemons/msgr2-only.ts";
import type { DaemonContext } from "../../daemons/pod/context.ts";
import type { Act } from "./act.ts";
import { done, type StepResult } from "./outcome.ts";
import type { World } from "./world.ts";

/** An image with its Ceph version and tools. */
export interface FoundVersion extends CephImage {
  /** Whether the image contains `ceph-crash`; undefined if only the version is known. */
  readonly hasCrash: boolean | undefined;
  /** Whether it contains `ceph-exporter`; undefined if only the version is known. */
  readonly hasExporter: boolean | undefined;
  /** The UID of the Pod that has found the version; undefined if daemons have told it. */
  readonly detectedBy?: string | undefined;
}

/** The Ceph version that each daemon should run. */
export interface Versions {
  readonly plan: VersionPlan;
  /**
   * The target of all daemons, or what they run now if the wanted image is refused; undefined if
   * neither is known.
   */
  readonly image?: FoundVersion | undefined;
  /**
   * The keys that daemons should get; undefined if the spec requests no rotation, or the versions
   * allow none now.
   */
  readonly rotation?: Rotation | undefined;
}

/** What a builder needs to create a daemon. */
export interface DaemonInputs {
  readonly context: DaemonContext;
  readonly image: FoundVersion;
  readonly plan: VersionPlan;
  readonly rotation?: Rotation | undefined;
}

interface Found {
  readonly identity: ClusterIdentity | undefined;
  readonly versions: Versions | undefined;
  /** The keys that this pass has written, which the cache may not show yet. */
  readonly keyrings: Iterable<readonly [string, KeyRecord | undefined]> | undefined;
}

/**
 * Collects what builders need. It finds nothing until the cluster has an identity and an image for
 * its daemons.
 */
export async function readDaemonInputs(
  { context, deployments, isOverrideUnreadable }: World,
  { kube }: Act,
  { identity, versions, keyrings = [] }: Found,
): Promise<StepResult<DaemonInputs>> {
  if (identity === undefined || versions?.image === undefined) return { outcome: done };
  const keyGenerations = withRecords(
    await readKeyGenerations(kube, context, deployments),
    keyrings,
  );
  const found = {
    context: {
      ...context,
      fsid: identity.fsid,
      isMsgr2Only: isMsgr2Only(context.spec, deployments),
      keyGenerations,
    },
    image: versions.image,
    plan: versions.plan,
    // an OSD gets its next key together with any change of its Deployment
    rotation: isOverrideUnreadable === true ? undefined : versions.rotation,
  };
  return { outcome: done, found };
}
