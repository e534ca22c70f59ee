import type { Deployment } from "../../../library/kube/index.ts";
import type { ClusterIdentity } from "../../daemons/identity.ts";
import { imageOfDeployment, isMaintenanceTwin } from "../../daemons/image/daemon-images.ts";
import {
  type KeyRecord,
  keyIdOf,
  keyRecordAnnotation,
  keyRecordOf,
} from "../../daemons/keys/key-record.ts";
import { isDue } from "../../daemons/keys/key-rotation.ts";
import { appOf } from "../../daemons/labels.ts";
import { isUnmanaged } from "../../daemons/pod/asleep.ts";
import { apps } from "../for-steps/names.ts";
import type { Versions } from "../for-steps/versions.ts";
import type { World } from "../for-steps/world.ts";
import { isMonKeyDue } from "./rotate-identity.ts";

/** The Deployments of an app that the operator changes. */
export function managedOf({ deployments }: Pick<World, "deployments">, app: string): Deployment[] {
  return deployments.filter(
    (each) => appOf(each) === app && !isUnmanaged(each) && !isMaintenanceTwin(each.metadata.name),
  );
}

/** The record of an OSD's key. */
export function recordOfOsd({ spec }: Deployment): KeyRecord | undefined {
  return keyRecordOf(spec?.template.metadata?.annotations?.[keyRecordAnnotation]);
}

/**
 * Whether mgrs and agents may get their next keys: the daemons before them have their last change.
 * This holds a moment before their own turn in an update, so that one restart brings both the key
 * and the image.
 */
export function turnsOf(
  world: World,
  { monRecord }: ClusterIdentity,
  { rotation, image }: Versions,
): { mgrs: boolean; agents: boolean } {
  if (world.isOverrideUnreadable === true) return { mgrs: false, agents: false };
  const have = (app: string, hasKey: (each: Deployment) => boolean) =>
    managedOf(world, app).every(
      (each) => imageOfDeployment(each)?.image === image?.image && hasKey(each),
    );
  const isMonKeyNew = monRecord !== undefined && monRecord.isInherited !== true;
  const mgrs =
    !isMonKeyDue(rotation, monRecord) &&
    have(apps.mon, (each) => !isMonKeyNew || keyIdOf(each)?.generation === monRecord.keyGeneration);
  return { mgrs, agents: mgrs && have(apps.osd, (each) => !isDue(rotation, recordOfOsd(each))) };
}
