import type { ConfigSetting } from "../../src/operator/ceph/commands/config.ts";
import { defaultOptions } from "../../src/operator/cluster/config/default-options.ts";
import type { WantedOption } from "../../src/operator/cluster/config/wanted-options.ts";
import { cephClient } from "./ceph-client.ts";

/** The value of a CephCluster's `cephConfig`. */
export type CephConfig = Readonly<Record<string, Readonly<Record<string, string>>>>;

/** The options that Jackdaw gives a new cluster whose spec has this `cephConfig`. */
export function ourDefaults(config: CephConfig): readonly WantedOption[] {
  const osdmap = { epoch: 1, num_osds: 0, num_up_osds: 0, num_in_osds: 0, num_remapped_pgs: 0 };
  const empty = { health: { status: "HEALTH_OK", checks: {}, mutes: [] }, osdmap } as const;
  const named = Object.entries(config).flatMap(([section, options]) =>
    Object.entries(options).map(([name, value]) => ({ section, name, value })),
  );
  return defaultOptions(empty, [], named).options;
}

/** Jackdaw's mons have it while they start. Without it, a node's return can take 15 minutes. */
const idleTimeout = { section: "mon", name: "ms_connection_idle_timeout", value: "30" };

/**
 * `config` with the options that Jackdaw gives a new cluster without witnesses. They shorten pauses under any
 * operator, so a fair comparison gives them to all.
 */
export function withOurDefaults(config: CephConfig): CephConfig {
  const all = { ...config };
  for (const { section, name, value } of [...ourDefaults(config), idleTimeout])
    all[section] = { ...all[section], [name]: value };
  return all;
}

/**
 * The options that the mons have for all daemons of a type. Those of a single daemon are mostly its
 * addresses and measurements, and the dashboard's keys are secret.
 */
export async function optionsInForce(): Promise<string[]> {
  const settings = JSON.parse(
    await (await cephClient()).run("ceph", "config", "dump", "--format=json"),
  ) as ConfigSetting[];
  return settings.flatMap(({ section, name, value }) =>
    section.includes(".") || name.endsWith("_KEY") ? [] : `${section} ${name}=${value}`,
  );
}

/** A line for each option that not all operators had. */
export function differences(options: ReadonlyMap<string, readonly string[]>): string {
  const isCommon = (option: string) => [...options.values()].every((each) => each.includes(option));
  return [...options]
    .flatMap(([name, own]) =>
      own.flatMap((option) => (isCommon(option) ? [] : `${name} had ${option}\n`)),
    )
    .join("");
}
