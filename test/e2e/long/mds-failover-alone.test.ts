import { join } from "node:path";
import { expect, test } from "@jest/globals";
import type { CephStatus } from "../../../src/ceph/commands/cluster.ts";
import { defaultOptions } from "../../../src/kinds/ceph-cluster/config/default-options.ts";
import { run } from "../support/run.ts";
import silentMon from "../support/silent-mon.py";
import { top } from "../support/test-cluster.ts";

interface Seen {
  /** How many MDSs talked to the mon that went silent, and how many to the others 20 s later. */
  readonly withFirstMon: number;
  readonly withOtherMons: number;
  /** Seconds until the standby of the dead MDS was active. */
  readonly pause: number;
  /** The gids of the MDSs that are alive, by their state. */
  readonly before: Readonly<Record<string, number>>;
  readonly after: Readonly<Record<string, number>>;
}

const { options } = defaultOptions(
  { health: { checks: {} }, osdmap: { num_osds: 1 } } as CephStatus,
  [],
  [],
);

test.each(["sid", "trixie"])(
  "Debian %s: an MDS that dies with a mon is replaced within a minute, and a slow one stays",
  async (suite) => {
    const command = [suite, "python3", "-c", silentMon, JSON.stringify(options)];
    const { pause, before, after, ...mdss } = JSON.parse(
      await run(join(top, "test/cluster/ceph-alone"), command, { seconds: 400 }),
    ) as Seen;
    process.stdout.write(`Debian ${suite}: the standby was active after ${pause.toFixed(1)} s\n`);

    expect(mdss).toEqual({ withFirstMon: 4, withOtherMons: 3 });
    expect(after).toEqual(before);
    // Ceph's default alone is 60 s after the election
    expect(pause).toBeLessThan(60);
  },
);
