import { expect, test } from "@jest/globals";
import { type Deed, livesThrough } from "./months.ts";
import { day, hour, minute, quickHardware } from "./months-life.ts";
import type { Restore } from "./months-restore.ts";
import type { Site } from "./months-site.ts";

const onDisks: Site = { nodes: 3, osdsEach: 1, on: "disks", mgrs: 1 };
const onClaims: Site = { ...onDisks, osdsEach: 2, on: "claims" };

/** A run with one deed, during which etcd is saved. */
function savedIn(site: Site, type: Deed["type"], from: Restore["from"], writes = 0) {
  const deeds = [{ type, which: 1, forMs: 8 * minute, thenMs: hour }];
  return { site, deeds, restore: { deed: 0, from, writes, unnoticedMs: 5 * minute } };
}

test.each(
  Object.entries({
    "a mon was replaced on three nodes": savedIn(onDisks, "moveMon", "deed"),
    "a pool was deleted and created again": savedIn(onDisks, "recreatePool", "request"),
    "the OSDs were migrated": savedIn(onClaims, "migrateOsds", "request"),
    "the OSDs were migrated, and migrated back": {
      site: onClaims,
      deeds: [1, 2].map((which) => ({
        type: "migrateOsds" as const,
        which,
        forMs: 0,
        thenMs: day,
      })),
      restore: { deed: 0, from: "request" as const, writes: 1, unnoticedMs: 90 * minute },
    },
    "the OSDs lost their encryption, and got it again": {
      site: onClaims,
      deeds: [1, 2, 3].map((which) => ({
        type: "migrateOsds" as const,
        which,
        forMs: 0,
        thenMs: day,
      })),
      restore: { deed: 1, from: "request" as const, writes: 1, unnoticedMs: 90 * minute },
    },
    "a claim got another volume": savedIn(onClaims, "diskDies", "deed"),
    "a kubelet has come back": {
      ...savedIn(onDisks, "nodeHalfFails", "deed", 22),
      deeds: [{ type: "nodeHalfFails" as const, which: 15, forMs: 2 * minute, thenMs: hour }],
    },
    "the mgr was locked out, and its Pod deleted": {
      ...savedIn(onDisks, "nodeHalfFails", "deed"),
      deeds: [{ type: "nodeHalfFails" as const, which: 0, forMs: 15 * minute, thenMs: hour }],
    },
    "the operator created a claim": savedIn(onClaims, "newDisk", "deed", 1),
  }),
)(
  "a restore of etcd loses nothing and ends whole, if since its snapshot %s",
  async (_name, run) => {
    const states = await livesThrough({
      ...run,
      hardware: quickHardware,
      turns: ["looks", "rests", "rests"],
    });

    expect(states).toBeGreaterThan(0);
  },
  120_000,
);
