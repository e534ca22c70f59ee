import { isDeepStrictEqual } from "node:util";
import { parseDuration } from "../shared/duration.ts";
import { actingFields, deadFields, usualValues, wholeSettings } from "./acting-fields.ts";
import type { CephClusterSpec } from "./ceph-cluster.ts";
import { isUnusableModule } from "./is-unusable-module.ts";
import { moduleSetting } from "./module-setting.ts";
import { fieldOfOption } from "./option-fields.ts";

/**
 * The supported fields of a spec. In paths, `[]` is every element of a list and `*` every key of a map; a path covers everything below it.
 * `osd-*` is every key that begins with `osd-`.
 */
export interface FieldTable {
  readonly acting: readonly string[];
  /** Obsolete fields. */
  readonly dead?: readonly string[];
  /** Settings that are reported by one name, regardless of the fields set below them. */
  readonly whole?: readonly string[];
  /** Values that change nothing, such as defaults. */
  readonly usual?: ReadonlyMap<string, unknown>;
}

/** CephCluster's. */
const clusterFields: Readonly<FieldTable> = { acting: actingFields, dead: deadFields, whole: wholeSettings, usual: usualValues };

/** The paths of a CephCluster's fields without effect; see `fieldsWithoutEffect`. */
export function unsupportedFields(spec: CephClusterSpec): string[] {
  const modules = (spec.mgr?.modules ?? []).flatMap(({ name, enabled }) => {
    const setting = moduleSetting(spec, name ?? "");
    if (setting !== undefined && setting.enabled !== (enabled ?? false)) return [`mgr.modules[${name ?? ""}] (${setting.said})`];
    return enabled === true && isUnusableModule(name) ? [`mgr.modules[${name ?? ""}]`] : [];
  });
  return byHarm([...fieldsWithoutEffect(spec, clusterFields), ...modules, ...overriddenOptions(spec)]);
}

/** The paths of a CephCluster's obsolete fields, sorted. */
export function obsoleteFields(spec: CephClusterSpec): string[] {
  const paths = fieldsWithoutEffect(spec, { ...clusterFields, dead: [], whole: deadFields });
  return paths.filter((path) => deadFields.includes(path)).sort();
}

/** Options in `cephConfig` that have their own field. */
function overriddenOptions(spec: CephClusterSpec): string[] {
  return (["cephConfig", "cephConfigFromSecret"] as const).flatMap((map) =>
    Object.entries(spec[map] ?? {}).flatMap(([section, options]) =>
      Object.keys(options).flatMap((name) => {
        const field = fieldOfOption(name.replaceAll(" ", "_"));
        return field === undefined ? [] : [`${map}.${section}[${name}] (use ${field})`];
      }),
    ),
  );
}

/** The most harmful first: what protects data and keys, then where data is stored, then how daemons run. */
const harmful: readonly string[] = [
  ...["security", "mirroring", "network", "storage", "replicated", "mon", "external", "csi", "healthCheck", "placement"],
];

const byHarm = (paths: readonly string[]): string[] => paths.toSorted((a, b) => harmOf(a) - harmOf(b) || (a < b ? -1 : 1));

/** The fields of a file system's pools count as those of a pool. */
function harmOf(path: string): number {
  const rank = harmful.indexOf(/^(?:metadataPool\.|dataPools\[\]\.)?(\w+)/.exec(path)?.[1] ?? "");
  return rank === -1 ? harmful.length : rank;
}

/**
 * Paths of the fields that this spec sets and that have no effect yet, the most harmful first; `[]` is every element of a list. Fields with
 * an empty value (null, false, 0, "") or a usual value are left out, since they ask for nothing.
 */
export function fieldsWithoutEffect(spec: object, { acting, dead = [], whole = [], usual = new Map() }: FieldTable): string[] {
  const known = new Set([...acting, ...dead]);
  const asWhole = new Set(whole);
  /** `parent` is the path of what holds the value. */
  const walk = (path: string, parent: string, value: unknown): string[] => {
    if (known.has(path) || known.has(path.replace(/\.osd-[^.]+$/, ".osd-*")) || !asksForSomething(usual.get(path), value)) return [];
    // a list of strings is reported as one field
    if (typeof value !== "object" || value === null) return [path.replace(/\[\]$/, "")];
    const below = Array.isArray(value)
      ? value.flatMap((item) => walk(`${path}[]`, path, item))
      : Object.entries(value).flatMap(([name, item]) => walk(path === "" ? name : `${path}.${name}`, path, item));
    return below.length > 0 && (asWhole.has(path) || asWhole.has(`${parent}.*`)) ? [path] : below;
  };
  return byHarm([...new Set(walk("", "", spec))]);
}

function asksForSomething(usual: unknown, value: unknown): boolean {
  if (value === undefined || value === null || value === false || value === "" || value === 0) return false;
  if (typeof value !== "string" || typeof usual !== "string") return !isDeepStrictEqual(value, usual);
  const duration = parseDuration(value);
  return value !== usual && (duration === undefined || duration !== parseDuration(usual));
}
