import { createOnce, Secret } from "../../../library/kube/index.ts";
import {
  type CephObjectRealm,
  keysSecretOf,
  pullEndpointOf,
  realmSpecOf,
} from "../../api/ceph-object-realm/ceph-object-realm.ts";
import { getPeriod, getRealm, listRealms, radosgwAdmin } from "../../ceph/commands/rgw.ts";
import { localZonesOf, type SystemKeys } from "../../ceph/commands/rgw-multisite.ts";
import { asRemark } from "../../reconciler/pass/findings.ts";
import { done, type StepOutcome } from "../../reconciler/pass/outcome.ts";
import type { Act, ChildWorld } from "../../reconciler/pass/pass.ts";
import { isDone, type StepResult, type Steps } from "../../reconciler/pass/steps.ts";
import { createRealm, whyNotDefault } from "../../rgw/default-realm.ts";
import type { PullReason } from "../../rgw/multisite-reasons.ts";
import { pull, readRealmKeys } from "../../rgw/realm-keys.ts";
import { realmKeysSecret } from "./build.ts";
import type { RealmReason } from "./reasons.ts";
import { ensureRootPool } from "./root-pool.ts";

type World = ChildWorld<CephObjectRealm>;

/**
 * Runs all steps in order: the pool for the configuration, the realm, its keys, and the default
 * realm.
 */
export async function reconcileRealm(
  world: World,
  act: Act,
  { run }: Steps<RealmReason>,
): Promise<object> {
  const url = pullEndpointOf(world.object);
  if (!isDone(await run("root pool", () => ensureRootPool(world, act)))) return {};
  if (
    !isDone(
      await run("realm", () =>
        url === undefined ? ensureRealm(world, act) : copyRealm(world, act, url),
      ),
    )
  )
    return {};
  if (url === undefined) await run("realm keys", () => ensureKeys(world, act));
  if (realmSpecOf(world.object).defaultRealm === true)
    await run("default realm", () => makeDefault(world, act));
  return {};
}

/** A later step serves `defaultRealm`. */
async function ensureRealm({ name, namespace }: World, act: Act): Promise<StepOutcome<never>> {
  if ((await getRealm(act.ceph, name)) === undefined)
    await createRealm(act, { namespace, realm: name }, { isAsked: false });
  return done;
}

/**
 * Pulls the realm once. Afterwards the master zone sends each new period, and this cluster does not
 * depend on it.
 */
async function copyRealm(
  { name, namespace }: World,
  act: Act,
  url: string,
): Promise<StepOutcome<PullReason>> {
  return (await getPeriod(act.ceph, name))?.master_zone
    ? done
    : pull(act, { namespace, realm: name, url });
}

/** Creates the Secret if it is missing, and never changes it. */
async function ensureKeys(world: World, act: Act): Promise<StepOutcome<PullReason>> {
  const { name, namespace, owner } = world;
  const key = { namespace, name: keysSecretOf(name) };
  if ((await act.kube.get(Secret, key)) !== undefined)
    return (await readRealmKeys(act.kube, namespace, name)).outcome;
  const secret = realmKeysSecret(key, owner, (await keysInUse(world, act)) ?? newKeys(act));
  await createOnce(() => act.kube.create(Secret, secret));
  return done;
}

/** A lost Secret gets the keys that the zones use, because other clusters have them too. */
async function keysInUse({ name }: World, { ceph }: Act): Promise<SystemKeys | undefined> {
  const realm = await getRealm(ceph, name);
  return (
    realm &&
    (await localZonesOf(ceph, realm.id))
      .map((zone) => zone.system_key)
      .find(({ access_key }) => access_key !== "")
  );
}

function newKeys({ random }: Act): SystemKeys {
  const hex = (bytes: number) => Buffer.from(random(bytes)).toString("hex");
  return { access_key: hex(10).toUpperCase(), secret_key: hex(20) };
}

async function makeDefault(
  { name, object }: World,
  { ceph, kube }: Act,
): Promise<StepResult<never, RealmReason>> {
  const why = await whyNotDefault(kube, object);
  if (why !== undefined) return { outcome: done, findings: [asRemark(why)] };
  if ((await listRealms(ceph)).default_info !== (await getRealm(ceph, name))?.id)
    await radosgwAdmin(ceph, "realm default", { realm: name });
  return { outcome: done };
}
