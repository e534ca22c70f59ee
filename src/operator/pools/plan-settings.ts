import { parseQuantity } from "../../library/kube/index.ts";
import { isErasureCoded, type PoolSpec, sizeOf, type WantedPool } from "../api/shared/pool-spec.ts";
import type { ErasureCodeProfile } from "../ceph/commands/erasure-code.ts";
import { hasFlag, lacksSite, type PoolDetail } from "../ceph/commands/pool.ts";
import { sameValue } from "../ceph/config-value.ts";
import { copiesEachOf, placesOf } from "./crush-places.ts";
import { type RuleObstacle, ruleOf, rulesNamed } from "./crush-rules.ts";
import type { PoolView } from "./look-at-pool.ts";
import { type KeptRule, planRule, type UnnamedRule } from "./plan-rule.ts";
import type { PoolAction } from "./pool-action.ts";
import { changesSize } from "./size-steps.ts";
import { wantedSettings } from "./wanted-settings.ts";

/** Why an existing pool cannot match its spec. */
export type SettingsObstacle =
  | RuleObstacle
  /** The pool belongs to the service `owner`, but the spec needs it for `application`. */
  | { readonly type: "poolOfAnother"; readonly owner: string; readonly application: string }
  | { readonly type: "poolTypeConflict"; readonly conflict: PoolConflict }
  /**
   * The pool's rule puts `copies` into each failure domain, so that all of the wanted `size` would
   * be in the first.
   */
  | {
      readonly type: "sizeUnsafe";
      readonly size: number;
      readonly copies: number;
      readonly failureDomain: string;
    };

/** A difference from the spec that Ceph cannot change in an existing pool. */
export type PoolConflict =
  | { readonly type: "isErasureCoded" }
  | { readonly type: "isReplicated" }
  /** Numbers of chunks; undefined if they are not in the profile. */
  | {
      readonly type: "otherChunks";
      readonly has: { readonly data: string | undefined; readonly coding: string | undefined };
      readonly asked: { readonly data: number; readonly coding: number };
    }
  /** Erasure code plugins, or their techniques. */
  | {
      readonly type: "otherPlugin" | "otherTechnique";
      readonly has: string;
      readonly asked: string;
    };

/** An accepted difference from the spec. */
export type SettingsRemark =
  | KeptRule
  | UnnamedRule
  /** The autoscaler would revert the parameter. */
  | { readonly type: "leftToAutoscaler"; readonly parameter: string };

/** The actions that make an existing pool match its spec. */
export interface SettingsPlan {
  readonly actions: readonly PoolAction[];
  /** Obstacles; the actions cover everything else. */
  readonly obstacle: SettingsObstacle | undefined;
  readonly remarks: readonly SettingsRemark[];
}

/** Applications whose services own their pools. */
const services: readonly string[] = ["cephfs", "rgw", "mgr", "nfs"];

/**
 * Plans how to make a pool match its spec. Fields that are not in the spec stay unchanged in Ceph.
 */
export function planSettings(view: PoolView, pool: PoolDetail, wanted: WantedPool): SettingsPlan {
  const owner = otherService(pool, wanted.application);
  if (owner !== undefined)
    return {
      actions: [],
      obstacle: { type: "poolOfAnother", owner, application: wanted.application },
      remarks: [],
    };
  const conflict = conflictOf(pool, view.profile, wanted.spec);
  if (conflict !== undefined)
    return { actions: [], obstacle: { type: "poolTypeConflict", conflict }, remarks: [] };
  const rule = planRule(view, pool, wanted);
  const settings = planParameters(view, pool, wanted.spec);
  const size = sizeOf(wanted.spec);
  const ofRule = rule.type === "change" ? rule.actions : [];
  const obstacle = rule.type === "obstacle" ? rule.obstacle : undefined;
  const unsafe = unsafeSize(view, pool, wanted.spec);
  if (unsafe !== undefined) {
    const named = settings.actions.filter(
      (action) => action.type === "set" && action.name === "crush_rule",
    );
    return { actions: [...ofRule, ...named], obstacle: obstacle ?? unsafe, remarks: [] };
  }
  const resize: PoolAction[] = changesSize(pool, wanted.spec)
    ? [{ type: "set", name: "size", value: String(size), field: "replicated.size" }]
    : [];
  const overwrites: PoolAction[] =
    isErasureCoded(wanted.spec) && !hasFlag(pool, "ec_overwrites")
      ? [{ type: "set", name: "allow_ec_overwrites", value: "true", field: "erasureCoded" }]
      : [];
  const application: PoolAction[] =
    pool.application_metadata[wanted.application] === undefined
      ? [{ type: "application", app: wanted.application }]
      : [];
  return {
    actions: [
      ...ofRule,
      ...resize,
      ...overwrites,
      ...settings.actions,
      ...application,
      ...planQuotas(pool, wanted.spec),
    ],
    obstacle,
    remarks: [
      ...(rule.type === "ruleKept" || rule.type === "ruleUnnamed" ? [rule] : []),
      ...settings.remarks,
    ],
  };
}

/**
 * A smaller pool keeps the first copies of its rule. Both the rule that the spec names and the
 * present one count, because Ceph may reject a new one.
 */
function unsafeSize(
  { crush }: PoolView,
  pool: PoolDetail,
  spec: PoolSpec,
): SettingsObstacle | undefined {
  const size = sizeOf(spec);
  const [named] = rulesNamed(crush.rules, spec.parameters?.["crush_rule"]);
  for (const rule of [named, ruleOf(crush, pool)]) {
    const places = rule && placesOf(rule);
    const copies = places === undefined ? 1 : copiesEachOf(places);
    if (places !== undefined && size > 1 && size <= copies && pool.size > copies)
      return { type: "sizeUnsafe", size, copies, failureDomain: places.failureDomain };
  }
  return undefined;
}

/** The service that owns a pool, if it is not the wanted application. */
export function otherService(
  { application_metadata: apps }: PoolDetail,
  application: string,
): string | undefined {
  return apps[application] === undefined
    ? services.find((app) => apps[app] !== undefined)
    : undefined;
}

function conflictOf(
  pool: PoolDetail,
  profile: ErasureCodeProfile | undefined,
  spec: PoolSpec,
): PoolConflict | undefined {
  const isCoded = pool.type === 3;
  if (isErasureCoded(spec) !== isCoded)
    return { type: isCoded ? "isErasureCoded" : "isReplicated" };
  const { dataChunks = 0, codingChunks = 0, algorithm, technique } = spec.erasureCoded ?? {};
  if (!isCoded || profile === undefined) return undefined;
  const { k, m, plugin } = profile;
  if (Number(k) !== dataChunks || Number(m) !== codingChunks)
    return {
      type: "otherChunks",
      has: { data: k, coding: m },
      asked: { data: dataChunks, coding: codingChunks },
    };
  if (algorithm && plugin !== undefined && plugin !== algorithm)
    return { type: "otherPlugin", has: plugin, asked: algorithm };
  const has = profile["technique"];
  if (technique && has !== undefined && has !== technique)
    return { type: "otherTechnique", has, asked: technique };
  return undefined;
}

/** Values that Ceph reports by leaving out the setting. */
const nothings: ReadonlySet<string> = new Set(["none", "unset", "false"]);

function planParameters(
  { settings }: PoolView,
  pool: PoolDetail,
  spec: PoolSpec,
): Pick<SettingsPlan, "actions" | "remarks"> {
  const actions: PoolAction[] = [];
  const remarks: SettingsRemark[] = [];
  const wanted = wantedSettings(spec);
  const autoscales = (wanted.get("pg_autoscale_mode")?.value ?? pool.pg_autoscale_mode) === "on";
  const resized = changesSize(pool, spec);
  for (const [name, { value, field }] of wanted) {
    if (name === "min_size" && lacksSite(pool)) continue;
    const target =
      name === "pg_num"
        ? pool.pg_num_target
        : name === "pgp_num"
          ? pool.pg_placement_num_target
          : undefined;
    // the autoscaler would revert it after each pass
    if (target !== undefined && autoscales) {
      if (Number(value) !== pool.pg_num_target)
        remarks.push({ type: "leftToAutoscaler", parameter: name });
      continue;
    }
    const least = Number(value);
    if (name === "pg_num_min" && least > pool.pg_num_target)
      actions.push({ type: "set", name: "pg_num", value, field: "parameters.pg_num_min" });
    // Ceph changes both gradually
    const is = target ?? settings[name];
    const isSo =
      is === undefined
        ? nothings.has(value) || Number(value) === 0
        : sameSetting(String(is), value);
    // when the size changes, Ceph changes min_size too
    if (!isSo || (name === "min_size" && resized))
      actions.push({ type: "set", name, value, field });
  }
  return { actions, remarks };
}

function sameSetting(left: string, right: string): boolean {
  const bool = (text: string) => (text === "true" ? "1" : text === "false" ? "0" : text);
  return sameValue(bool(left), bool(right));
}

/** The spec's quota in bytes: 0 for no limit, and undefined if the spec leaves it as it is. */
export function quotaBytesOf(quotas: PoolSpec["quotas"]): number | undefined {
  if (quotas?.maxSize === undefined) return quotas?.maxBytes;
  return Math.round(parseQuantity(quotas.maxSize) ?? 0);
}

function planQuotas(pool: PoolDetail, { quotas }: PoolSpec): PoolAction[] {
  const bytes = quotaBytesOf(quotas);
  const objects = quotas?.maxObjects;
  return [
    ...(bytes === undefined || bytes === pool.quota_max_bytes
      ? []
      : [{ type: "quota", name: "max_bytes", limit: bytes } as const]),
    ...(objects === undefined || objects === pool.quota_max_objects
      ? []
      : [{ type: "quota", name: "max_objects", limit: objects } as const]),
  ];
}
