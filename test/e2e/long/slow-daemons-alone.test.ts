import { join } from "node:path";
import { expect, test } from "@jest/globals";
import type { CephStatus } from "../../../src/operator/ceph/commands/cluster.ts";
import { defaultOptions } from "../../../src/operator/cluster/config/default-options.ts";
import { run } from "../support/run.ts";
import slowDaemons from "../support/slow-daemons.py";
import { top } from "../support/test-cluster.ts";

interface Starved {
  /** The options that a running daemon has not taken. */
  readonly ignored: readonly string[];
  /** How long the daemons waited for the core, for each second that they ran. */
  readonly waitsPerRun: number;
  /**
   * By disturbance: the seconds until a mgr served, and the gids of living mgrs that were dropped.
   */
  readonly mgrs: Readonly<Record<string, { seconds: number; replaced: number[] }>>;
  readonly osdsDown: readonly number[];
  /** The gids of the MDSs, by their state. */
  readonly mdss: Readonly<Record<"before" | "after", Record<string, number>>>;
}

const seconds = 900;
const cluster = { health: { checks: {} }, osdmap: { num_osds: 3 } } as CephStatus;
const defaults = defaultOptions(
  { ...cluster, witnessed: { deviceClasses: ["ssd"] } },
  [],
  [],
).options;

async function starve(): Promise<Starved> {
  const command = ["sid", "python3", "-c", slowDaemons, JSON.stringify(defaults)];
  const printed = await run(join(top, "test/cluster/ceph-alone"), command, { seconds });
  process.stdout.write(printed);
  return JSON.parse(printed) as Starved;
}

test(
  "with the defaults, Ceph takes no daemon on a starved core for dead",
  async () => {
    const { ignored, waitsPerRun, mgrs, osdsDown, mdss } = await starve();

    expect(ignored).toEqual([]);
    expect(waitsPerRun).toBeGreaterThan(3);
    expect(Object.values(mgrs).map(({ replaced }) => replaced)).toEqual([[], [], [], []]);
    expect(osdsDown).toEqual([]);
    expect(mdss.after).toEqual(mdss.before);
  },
  seconds * 1000,
);
