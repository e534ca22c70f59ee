import { hybridOf, type PoolSpec } from "../api/shared/pool-spec.ts";
import type { FragilePool } from "../capacity/node-loss.ts";
import type { ConfigSetting } from "../ceph/commands/config.ts";
import { splitRoot } from "../ceph/commands/crush-map.ts";
import { isErasureCoded, poolOfMgrs } from "../ceph/commands/pool.ts";
import { visible } from "../ceph/quote.ts";
import { sayMonRequest } from "../daemons/mon-request.ts";
import { type Command, command, sayCommand } from "../daemons/trouble/advice.ts";
import { plural, sayObjects } from "../text.ts";

/** `spec` is undefined if no object describes the pool. */
type JudgedPool = FragilePool & { readonly spec: PoolSpec | undefined };

type LaidOutPool = Pick<FragilePool, "pool" | "layout">;

/** For a cluster with a single mon. */
export const explainOnlyMon = (): string =>
  "the loss of the node with the only mon stops the cluster; set mon.count to 3";

/** For a node that has half of the mons or more. */
export function explainCrowdedMons(
  namespace: string,
  node: string,
  ids: readonly string[],
): string {
  const move = sayMonRequest(namespace, ids.at(-1) ?? "");
  return `the loss of ${node} stops the quorum, because it has the mons ${sayObjects(ids)}; set mon.allowMultiplePerNode to false, or move a mon: ${move}`;
}

/** For a rack or zone that has half of the mons or more. */
export function explainMonsInOneDomain(
  { type, name, label }: Readonly<Record<"type" | "name" | "label", string>>,
  ids: readonly string[],
): string {
  return `the loss of ${type} ${name} stops the quorum, because it has the mons ${sayObjects(ids)}; set mon.failureDomainLabel to ${label} and list each ${type} in mon.zones, and the operator moves a mon`;
}

/** For hosts that are in no bucket of a type by which pools spread. */
export function explainHostsOutside(
  type: string,
  label: string | undefined,
  hosts: readonly string[],
): string {
  const which = `${plural(hosts.length, "host")} ${sayObjects(hosts.map(visible))}`;
  const labelIt = label === undefined ? "" : `give each such node the label ${label}, and `;
  return `pools that spread by ${type} cannot use the OSDs of ${which}, outside every ${type}; ${labelIt}move it in CRUSH with ceph osd crush move HOST ${type}=NAME`;
}

/** For options of a cluster on one node that have left the spec. */
export function explainOneCopySettings(settings: readonly ConfigSetting[]): string {
  const left = settings.map(({ name, value }) => `${name} ${value}`);
  const usual = settings.map(({ value }) => (value === "false" ? '"true"' : '"3"'));
  const sections = new Set(settings.map(({ section }) => `cephConfig.${section}`));
  const them = plural(left.length, "it", "them");
  return `Ceph still has ${sayObjects(left)}, as for one node; set ${them} to ${sayObjects(usual)} in ${sayObjects([...sections])}`;
}

/** The start of the advice for the mgrs' pool, which Ceph creates without an object. */
export const sayBuiltinMgr = `a CephBlockPool builtin-mgr with spec.name ${poolOfMgrs}`;

/** The way to three copies for a pool that has one and no object. No step stops its clients. */
export function sayHowToAddCopies(pool: string): string {
  if (pool === poolOfMgrs) return `create ${sayBuiltinMgr} and replicated.size 3`;
  const second = sayRun(
    command`ceph osd pool set ${pool} size 2`,
    command`ceph osd pool set ${pool} min_size 1`,
  );
  const third = sayRun(
    command`ceph osd pool set ${pool} size 3`,
    command`ceph osd pool set ${pool} min_size 2`,
  );
  return second === undefined
    ? "raise its size in Ceph by one replica at a time"
    : `${second}, and once its PGs are clean, ${third}`;
}

/** All warnings of an object share a limited length. */
const mostPools = 8;

const causes: Readonly<Record<FragilePool["cause"], string>> = {
  size: "size is 1",
  minSize: "min_size equals size",
  rule: "the CRUSH rule allows several replicas or chunks on one host",
  hosts: "OSDs of several CRUSH hosts share a node",
};

/** For pools with the same cause and remedy. Commands are those for the first. */
export function explainFragilePools(first: JudgedPool, others: readonly JudgedPool[]): string {
  return `the loss of one node can stop ${sayPools([first, ...others])}, because ${causes[first.cause]}; ${sayRemedy(first)}`;
}

/** For pools without an object. Commands are those for the first. */
export function explainPoolsInOneDomain(
  type: string,
  first: LaidOutPool,
  others: readonly LaidOutPool[],
): string {
  const remedy =
    sayHowToSpread({ ...first, spec: undefined }, type) ??
    `choose a CRUSH rule that puts only one in each ${type}`;
  return `the loss of one ${type} can stop ${sayPools([first, ...others])}, because the CRUSH rule allows several replicas or chunks in one ${type}; ${remedy}`;
}

function sayPools(all: readonly LaidOutPool[]): string {
  const names = all.map(({ pool }) => visible(pool.pool_name));
  return `${plural(names.length, "pool")} ${sayObjects(names, mostPools)}`;
}

function sayRemedy(judged: JudgedPool): string {
  switch (judged.cause) {
    case "size":
      return sayHowToAddCopies(judged.pool.pool_name);
    case "minSize":
      return sayHowToSpareOne(judged);
    case "rule":
      return (
        sayHowToSpread(judged, "host") ?? "choose a CRUSH rule that puts only one on each host"
      );
    case "hosts":
      return "spread them by topologySpreadConstraints in the placement of their device set";
  }
}

function sayHowToSpareOne({ pool, spec }: JudgedPool): string {
  const { pool_name: name, size } = pool;
  // with min_size 1, a pool takes writes that have no second copy
  const needsThird = size === 2 && !isErasureCoded(pool);
  if (spec !== undefined)
    return needsThird ? "set replicated.size to 3" : `set parameters.min_size to "${size - 1}"`;
  const grow = needsThird ? [command`ceph osd pool set ${name} size 3`] : [];
  const minSize = needsThird ? 2 : size - 1;
  const commands = sayRun(...grow, command`ceph osd pool set ${name} min_size ${minSize}`);
  return commands ?? "raise size or lower min_size in Ceph";
}

/** Undefined if only a custom rule helps. */
function sayHowToSpread(
  { pool, layout, spec }: Omit<JudgedPool, "cause">,
  type: string,
): string | undefined {
  const { pool_name: name, size } = pool;
  if (spec !== undefined && hybridOf(spec) !== undefined)
    return "keep the two device classes of hybridStorage on different nodes";
  if (layout.spreads?.length !== 1 || spec?.parameters?.["crush_rule"]) return undefined;
  const needs = size > 3 ? `, which needs ${size} nodes` : "";
  if (isErasureCoded(pool))
    return spec && `set failureDomain to host${needs}, and run the commands in the object's status`;
  if (spec !== undefined) return `set enableCrushUpdates to true and failureDomain to host${needs}`;
  if (name === poolOfMgrs) return `${sayHowToAddCopies(name)}, and with failureDomain ${type}`;
  const { root, deviceClass } = splitRoot(layout.roots[0] ?? "");
  const rule = `${name}_${type}`;
  const createRule =
    deviceClass === undefined
      ? command`ceph osd crush rule create-replicated ${rule} ${root} ${type}`
      : command`ceph osd crush rule create-replicated ${rule} ${root} ${type} ${deviceClass}`;
  return sayRun(createRule, command`ceph osd pool set ${name} crush_rule ${rule}`);
}

/** Undefined if a name does not fit into a command. */
function sayRun(...commands: readonly Command[]): string | undefined {
  if (!commands.every(({ isSound }) => isSound)) return undefined;
  return `run ${commands.map((each) => sayCommand(each)).join(" && ")}`;
}
