import { isErasureCoded, sizeOf, type WantedPool } from "../api/shared/pool-spec.ts";
import type { ErasureCodeProfile } from "../ceph/commands/erasure-code.ts";
import type { NewPool } from "../ceph/commands/pool.ts";
import { hybridPlacesOf, type Places, placesOf } from "./crush-places.ts";
import { isUsed, missingInCrush, type RuleObstacle, ruleFor, wantedPlaces } from "./crush-rules.ts";
import { type PoolView, profileNameOf } from "./look-at-pool.ts";
import type { PoolAction } from "./pool-action.ts";

/** Why the operator cannot create a pool. */
export type CreationObstacle =
  | RuleObstacle
  /** Another pool uses this erasure code profile, which has different settings. */
  | { readonly type: "profileTaken"; readonly profile: string };

/** The actions that create a pool, or why the operator cannot create it. */
export type Creation =
  | { readonly state: "plan"; readonly actions: readonly PoolAction[] }
  | { readonly state: "obstacle"; readonly obstacle: CreationObstacle };

/**
 * Plans the creation of a pool: first its rule or profile, then the pool. `isForming`: OSDs are
 * still being created.
 */
export function planCreation(view: PoolView, wanted: WantedPool, isForming: boolean): Creation {
  const places = wantedPlaces(wanted);
  const custom =
    (places.within ?? places.firstClass) === undefined ? undefined : customRule(view, wanted);
  if (custom !== undefined) return { state: "plan", actions: [createReplicated(wanted, custom)] };
  const missing = missingInCrush(view.crush, places, isForming);
  if (missing !== undefined) return { state: "obstacle", obstacle: missing };
  return isErasureCoded(wanted.spec)
    ? planErasureCoded(view, wanted, places)
    : planReplicated(view, wanted, places);
}

function planReplicated(view: PoolView, wanted: WantedPool, places: Places): Creation {
  const { name } = wanted;
  const found = ruleFor(view, name, places);
  if (found === undefined)
    return { state: "obstacle", obstacle: { type: "ruleTaken", rule: name } };
  return { state: "plan", actions: [...found.actions, createReplicated(wanted, found.rule)] };
}

function createReplicated(wanted: WantedPool, rule: string): PoolAction {
  return {
    type: "createPool",
    pool: { ...newPool(wanted), type: "replicated", size: sizeOf(wanted.spec), rule },
  };
}

/**
 * A rule that a user created for the pool: the spec names it, or it has the pool's name and a form
 * that the operator never creates.
 */
function customRule({ crush }: PoolView, { name, spec }: WantedPool): string | undefined {
  const named = spec.parameters?.["crush_rule"];
  const found = crush.rules.find(
    ({ rule_name, type }) => type === 1 && rule_name === (named ?? name),
  );
  return found !== undefined &&
    (named !== undefined || (placesOf(found) ?? hybridPlacesOf(found)) === undefined)
    ? found.rule_name
    : undefined;
}

function planErasureCoded(view: PoolView, wanted: WantedPool, places: Places): Creation {
  const { name } = wanted;
  const actions: PoolAction[] = [];
  // Ceph uses an existing rule with the pool's name, regardless of its content
  const rule = view.crush.rules.find(({ rule_name }) => rule_name === name);
  if (rule !== undefined && isUsed(view.pools, rule.rule_id))
    return { state: "obstacle", obstacle: { type: "ruleTaken", rule: name } };
  if (rule !== undefined) actions.push({ type: "removeRule", name });
  const profile = profileFor(wanted, places);
  const isSame = view.profile !== undefined && sameProfile(profile, view.profile);
  if (
    !isSame &&
    view.profile !== undefined &&
    view.pools.some(({ erasure_code_profile }) => erasure_code_profile === profileNameOf(name))
  )
    return { state: "obstacle", obstacle: { type: "profileTaken", profile: profileNameOf(name) } };
  if (!isSame) actions.push({ type: "setProfile", name: profileNameOf(name), profile });
  actions.push({
    type: "createPool",
    pool: { ...newPool(wanted), type: "erasure", profile: profileNameOf(name) },
  });
  return { state: "plan", actions };
}

function newPool({
  name,
  spec,
  initialPgs,
}: WantedPool): Pick<NewPool, "name" | "pgNum" | "pgNumMin"> {
  const [least, asked] = [spec.parameters?.["pg_num_min"], spec.parameters?.["pg_num"]].map(
    (value) => Math.max(0, Number(value ?? 0)) || 0,
  );
  if (initialPgs !== undefined && !least && !asked)
    return { name, pgNum: initialPgs, pgNumMin: initialPgs };
  return {
    name,
    pgNum: asked ?? 0,
    ...(least === undefined || least === 0 ? {} : { pgNumMin: least }),
  };
}

/**
 * The profile for the spec. Fields that are not in the spec have the values of Ceph's default
 * profile.
 */
export function profileFor(
  { spec }: WantedPool,
  { root, deviceClass, failureDomain }: Places,
): ErasureCodeProfile {
  const {
    dataChunks = 0,
    codingChunks = 0,
    algorithm,
    technique,
    stripeUnit,
    crushNumFailureDomains,
    crushOSDsPerFailureDomain,
  } = spec.erasureCoded ?? {};
  return {
    k: String(dataChunks),
    m: String(codingChunks),
    ...(algorithm ? { plugin: algorithm } : {}),
    ...(technique ? { technique } : {}),
    ...(stripeUnit ? { stripe_unit: stripeUnit } : {}),
    "crush-root": root,
    "crush-failure-domain": failureDomain,
    ...(deviceClass === undefined ? {} : { "crush-device-class": deviceClass }),
    ...(crushNumFailureDomains === undefined
      ? {}
      : { "crush-num-failure-domains": String(crushNumFailureDomains) }),
    ...(crushOSDsPerFailureDomain === undefined
      ? {}
      : { "crush-osds-per-failure-domain": String(crushOSDsPerFailureDomain) }),
  };
}

/** Whether a profile has all wanted values, and no device class unless one is wanted. */
function sameProfile(asked: ErasureCodeProfile, found: ErasureCodeProfile): boolean {
  return (
    Object.entries(asked).every(([key, value]) => found[key] === value) &&
    (asked["crush-device-class"] ?? "") === (found["crush-device-class"] ?? "")
  );
}
