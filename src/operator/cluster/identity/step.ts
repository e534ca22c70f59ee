import {
  ConfigMap,
  createOnce,
  mergePatchTo,
  rejectionOf,
  Secret,
} from "../../../library/kube/index.ts";
import { makeCephxKey } from "../../ceph/cephx-key.ts";
import { type ClusterIdentity, identityOf } from "../../daemons/identity.ts";
import { firstRecord } from "../../daemons/keys/key-rotation.ts";
import { keyTypeOf } from "../../daemons/keys/key-type.ts";
import { appOf } from "../../daemons/labels.ts";
import { rejectionTrouble } from "../../daemons/trouble/rejection-trouble.ts";
import { recheck } from "../../reconciler/pass/outcome.ts";
import { withRejections } from "../../reconciler/pass/with-rejections.ts";
import type { Act } from "../for-steps/act.ts";
import { fsidOfNewCluster } from "../for-steps/founding.ts";
import { apps, names } from "../for-steps/names.ts";
import type { StepResult } from "../for-steps/outcome.ts";
import { blocked, done, notYet, waiting } from "../for-steps/outcome.ts";
import type { Versions } from "../for-steps/versions.ts";
import type { World } from "../for-steps/world.ts";
import { identitySecret, overrideConfigMap } from "./build.ts";
import { explainIdentity } from "./explain.ts";
import { withHelmMarks, withoutEmptyConfig } from "./helm-marks.ts";

/**
 * Ensures the cluster's identity: its fsid and first keys. The operator creates it once, never
 * overwrites it, and never creates it if mons already exist: a cluster that lost its identity needs
 * the old one back, not a new one.
 */
export async function ensureIdentity(
  world: World,
  act: Act,
  { versions }: { versions: Versions | undefined },
): Promise<StepResult<ClusterIdentity>> {
  const { kube } = act;
  const { namespace } = world.context;
  const why = await rejectionOf(() => ensureOverride(world, kube));
  const rejected =
    why === undefined
      ? []
      : [{ object: `ConfigMap ${names.override}`, trouble: rejectionTrouble(why) }];

  const secret = await kube.get(Secret, { namespace, name: names.identity });
  if (secret !== undefined) {
    const found = identityOf(secret);
    if (found === undefined)
      return { outcome: blocked("IdentityMissing", explainIdentity("incomplete")) };
    // daemons that run do not need the ConfigMap
    return { outcome: withRejections(done, "StepFailed", rejected), found };
  }
  if (
    world.deployments.some((d) => appOf(d) === apps.mon) ||
    (await kube.get(ConfigMap, { namespace, name: names.endpoints })) !== undefined
  )
    return { outcome: blocked("IdentityMissing", explainIdentity("lost")) };
  if (versions?.image === undefined) return { outcome: notYet };

  const type = keyTypeOf({
    context: world.context,
    version: versions.image,
    versions: versions.plan,
  });
  const key = () =>
    makeCephxKey({ type, random: act.random, nowSeconds: Math.floor(world.now / 1000) });
  const record = firstRecord(versions.rotation);
  const made: ClusterIdentity = {
    fsid: fsidOfNewCluster(randomUuid(act.random), versions.image),
    monKey: key(),
    adminUser: "client.admin",
    adminKey: key(),
    monRecord: record,
    adminRecord: record,
  };
  const created = await createOnce(() => kube.create(Secret, identitySecret(world.context, made)));
  // another client was faster: its identity counts, and the next pass reads it
  if (!created)
    return { outcome: waiting("StartingMons", explainIdentity("madeByOthers"), recheck.conflict) };
  return { outcome: withRejections(done, "StepFailed", rejected), found: made };
}

/**
 * Creates the ConfigMap with the user's settings of Ceph. Of an existing one, it only changes what
 * Helm needs.
 */
async function ensureOverride({ cluster, context }: World, kube: Act["kube"]): Promise<void> {
  const key = { namespace: context.namespace, name: names.override };
  let found = await kube.get(ConfigMap, key);
  if (found === undefined) {
    const { metadata, ...rest } = overrideConfigMap(context);
    await createOnce(async () => {
      found = await kube.create(ConfigMap, {
        ...rest,
        metadata: withHelmMarks(cluster.metadata, metadata),
      });
    });
  }
  if (found === undefined) return;
  const { metadata } = found;
  const marks = mergePatchTo({ ...metadata }, { ...withHelmMarks(cluster.metadata, metadata) });
  const managedFields = withoutEmptyConfig(found);
  if (marks === undefined && managedFields === undefined) return;
  const managers = managedFields && { managedFields, resourceVersion: metadata.resourceVersion };
  await kube.mergePatch(ConfigMap, key, { metadata: { ...marks, ...managers, uid: metadata.uid } });
}

/** Formats 16 random bytes as a random UUID (version 4). */
export function randomUuid(random: (bytes: number) => Uint8Array): string {
  const bytes = Buffer.from(random(16));
  bytes.writeUInt8((bytes.readUInt8(6) & 0x0f) | 0x40, 6);
  bytes.writeUInt8((bytes.readUInt8(8) & 0x3f) | 0x80, 8);
  const hex = bytes.toString("hex");
  return [
    hex.slice(0, 8),
    hex.slice(8, 12),
    hex.slice(12, 16),
    hex.slice(16, 20),
    hex.slice(20),
  ].join("-");
}
