import { knowsAes256k, parseCephVersion } from "../../operator/ceph/ceph-version.ts";
import { cephxKeyType } from "../../operator/ceph/cephx-key.ts";
import type { SimEntity, SimHealthCheck, SimState } from "./sim-state.ts";

/** Replaces an entity's key with its pending key, if it has one. */
export function commitPendingKey(entity: SimEntity): void {
  entity.key = entity.pendingKey ?? entity.key;
  delete entity.pendingKey;
}

/** Whether the mons accept a user's key. */
export function acceptsKey({ entities, monCiphers }: SimState, user: string, key: string): boolean {
  const entity = entities.get(user);
  const isAllowed =
    monCiphers
      .get("auth_allowed_ciphers")
      ?.split(",")
      .includes(cephxKeyType(key) ?? "") ?? true;
  return isAllowed && (entity?.key === key || entity?.pendingKey === key);
}

/**
 * As `acceptsKey`, for a client that connects. A mon notes a pending key as used before it checks
 * the client's answer, so every login commits that key unless it has the present one. Ceph does so
 * within 5 s; here it happens at once.
 */
export function logIn(state: SimState, user: string, key: string): boolean {
  const isAccepted = acceptsKey(state, user, key);
  const entity = state.entities.get(user);
  if (entity !== undefined && entity.key !== key) commitPendingKey(entity);
  return isAccepted;
}

/**
 * Gives key types to the monmap of an updated cluster, which goes on with aes, and lets the old
 * keys for tickets expire.
 */
export function observeCiphers(state: SimState, now: number): void {
  if (state.aesTicketsUntil !== undefined && state.aesTicketsUntil <= now)
    delete state.aesTicketsUntil;
  const hasTypes = ({ version }: { readonly version: string }) => {
    const parsed = parseCephVersion(version);
    return parsed !== undefined && knowsAes256k(parsed);
  };
  if (state.monCiphers.size > 0 || !state.mons.every(hasTypes)) return;
  state.monCiphers
    .set("auth_service_cipher", "aes")
    .set("auth_allowed_ciphers", "aes,aes256k")
    .set("auth_preferred_cipher", "aes");
}

/** The health checks about the type aes. */
export function keyChecks({
  entities,
  monCiphers,
  aesTicketsUntil,
}: SimState): [string, SimHealthCheck][] {
  if (monCiphers.size === 0) return [];
  const old = [...entities].filter(([, { key }]) => cephxKeyType(key) === "aes");
  const clients = old.filter(([name]) => name.startsWith("client.")).length;
  const services = old.length - clients;
  const allowed = Number(monCiphers.get("auth_allowed_ciphers")?.split(",").includes("aes"));
  const tickets = Number(monCiphers.get("auth_service_cipher") === "aes");
  const ticketKeys = tickets > 0 || aesTicketsUntil !== undefined ? 4 : 0;
  const checks = [
    [
      "CLIENT_KEY_TYPE",
      "HEALTH_WARN",
      clients,
      `${clients} auth client entities with insecure key types`,
    ],
    [
      "KEYS_ALLOWED",
      "HEALTH_WARN",
      allowed,
      "Monitors are configured to allow auth using insecure key types",
    ],
    [
      "KEYS_CREATABLE",
      "HEALTH_WARN",
      allowed,
      "Monitors are configured to allow creation of insecure key types",
    ],
    [
      "ROTATING_SERVICE_KEY_TYPE",
      "HEALTH_WARN",
      ticketKeys,
      `${ticketKeys} rotating auth service keys using insecure key types`,
    ],
    [
      "SERVICE_KEY_TYPE",
      "HEALTH_ERR",
      services,
      `${services} auth service entities with insecure key types`,
    ],
    [
      "SERVICE_TICKETS",
      "HEALTH_ERR",
      tickets,
      "Monitors are configured to issue insecure service tickets",
    ],
  ] as const;
  return checks
    .filter(([, , count]) => count > 0)
    .map(([code, severity, count, message]) => [
      `AUTH_INSECURE_${code}`,
      { severity, message, count },
    ]);
}
