import { keysSecretOf } from "../api/ceph-object-realm/ceph-object-realm.ts";
import { isCephError } from "../ceph/ceph-error.ts";
import type { RgwPeriod } from "../ceph/commands/rgw.ts";
import { pullRealm, type SystemKeys } from "../ceph/commands/rgw-multisite.ts";
import { type KubeReader, Secret } from "../kube/index.ts";
import { blocked, done, type StepOutcome, waiting } from "../reconcile/pass/outcome.ts";
import type { Act } from "../reconcile/pass/pass.ts";
import type { StepResult } from "../reconcile/pass/steps.ts";
import { explainMultisite } from "./explain-multisite.ts";
import type { PullReason } from "./multisite-reasons.ts";

/** Finds the keys in the Secret of a realm, or says what the Secret lacks. */
export async function readRealmKeys(kube: KubeReader, namespace: string, realm: string): Promise<StepResult<SystemKeys, PullReason>> {
  const name = keysSecretOf(realm);
  const secret = await kube.get(Secret, { namespace, name });
  if (secret === undefined) return { outcome: waiting("RealmKeysMissing", explainMultisite({ type: "secretMissing", secret: name })) };
  const textOf = (key: string) => Buffer.from(secret.data?.[key] ?? "", "base64").toString();
  const key = ["access-key", "secret-key"].find((each) => !/^\S+$/.test(textOf(each)));
  if (key === undefined) return { outcome: done, found: { access_key: textOf("access-key"), secret_key: textOf("secret-key") } };
  return {
    outcome: blocked("RealmKeysMissing", explainMultisite({ type: "keyUnusable", secret: name, key, isEmpty: textOf(key) === "" })),
  };
}

/** Where to pull a realm from. Without `keys`, those in the realm's Secret count. */
export interface PullSource {
  readonly namespace: string;
  readonly realm: string;
  readonly url: string;
  readonly keys?: SystemKeys | undefined;
}

/** Pulls a realm, or says why it cannot. See `pullRealm` for what that overwrites. */
export async function pull({ ceph, kube }: Act, { namespace, realm, url, keys }: PullSource): Promise<StepOutcome<PullReason>> {
  const { outcome, found } = keys === undefined ? await readRealmKeys(kube, namespace, realm) : { outcome: done, found: keys };
  if (found === undefined) return outcome;
  try {
    await pullRealm(ceph, realm, url, found);
    return done;
  } catch (error) {
    if (!isCephError(error, "EACCES", "ENOENT", "EIO", "EUNKNOWN", "EINVAL", "timedOut")) throw error;
    return waiting("MasterUnreachable", explainMultisite({ type: "pullFailed", realm, url, error }), 10_000);
  }
}

/**
 * Pulls the newest period of a realm that this cluster has. `given` is the URL in `pull.endpoint`. Once the master zone has changed, it may
 * be that of the former master, whose older period would undo the failover; then only the endpoints of the present master count.
 */
export function pullAgain(
  act: Act,
  { given, ...source }: Omit<PullSource, "url"> & { readonly given: string | undefined },
  period: RgwPeriod,
  master: { readonly name: string; readonly endpoints: readonly string[] },
): Promise<StepOutcome<PullReason>> {
  const hasFirstMaster = period.realm_epoch <= 2;
  const url = given !== undefined && (hasFirstMaster || master.endpoints.includes(given)) ? given : master.endpoints[0];
  if (url !== undefined) return pull(act, { ...source, url });
  const fact = { type: "masterWithoutEndpoints", realm: source.realm, master: master.name } as const;
  return Promise.resolve(waiting("MasterUnreachable", explainMultisite(fact)));
}
