import { readTimeout, SettingsError, type Switches, type Texts } from "../../frame/read-flags.ts";
import type { TimeLimit } from "./lateness.ts";

/** The options of `jackdaw demo`. */
export interface DemoOptions {
  readonly nodes: number;
  readonly osdsPerNode: number;
  /** Run an operator in this process; without it, the demo waits for the user's. */
  readonly operator: boolean;
  /** Show an upgrade of Ceph once the cluster is Ready. */
  readonly upgrade: boolean;
  /** Exit when the demo is complete, instead of keeping the cluster running. */
  readonly once: boolean;
  /** When `--once` gives up on the bring-up, the upgrade or the bucket. */
  readonly limit: TimeLimit;
}

type Valued = "nodes" | "osds-per-node" | "operator" | "upgrade" | "timeout";

export type DemoFlags = Texts<Valued> & Switches<"once">;

/** Maximum number of OSDs for an upgrade by default: more would take too long for a demo. */
const largestUpgrade = 30;

/** Reads `--nodes 5 --osds-per-node=2 --once --timeout 60`. @throws SettingsError */
export function readDemoOptions(given: DemoFlags): DemoOptions {
  const nodes = whole(given, "nodes", 3, 1, 1000);
  const osdsPerNode = whole(given, "osds-per-node", 2, 0, 60);
  const operator = yesOrNo(given, "operator", true);
  return {
    nodes,
    osdsPerNode,
    operator,
    upgrade: yesOrNo(given, "upgrade", operator && nodes * osdsPerNode <= largestUpgrade),
    once: given.once,
    limit: limitOf(given, nodes * osdsPerNode),
  };
}

function limitOf({ timeout }: DemoFlags, osds: number): TimeLimit {
  if (timeout !== undefined) return { ms: readTimeout(timeout), since: "start" };
  return { ms: Math.max(60, Math.ceil(osds / 2)) * 1000, since: "lastProgress" };
}

function yesOrNo(given: DemoFlags, flag: Valued, usual: boolean): boolean {
  const text = given[flag];
  if (text === undefined) return usual;
  if (text !== "yes" && text !== "no")
    throw new SettingsError(`--${flag} is "${text}"; it must be yes or no`);
  return text === "yes";
}

function whole(given: DemoFlags, flag: Valued, usual: number, least: number, most: number): number {
  const text = given[flag];
  if (text === undefined) return usual;
  const value = Number(text);
  if (!Number.isInteger(value) || value < least || value > most)
    throw new SettingsError(
      `--${flag} is "${text}"; it must be an integer from ${least} to ${most}`,
    );
  return value;
}
