// Prints the CPU time of `jackdaw capacity` for clusters of growing size: parsing Ceph's answers,
// all estimates, and the screen. With linear growth, the time for each OSD stays the same.

import { decideCapacity } from "../../src/cli/commands/capacity/decide.ts";
import { formatCapacity } from "../../src/cli/commands/capacity/explain.ts";
import { plainScreen } from "../../src/cli/frame/terminal.ts";
import { type PoolSample, spaceFacts, stepsOf } from "../support/space-facts.ts";
import { printGrowth } from "./growth.ts";

const sizes = [625, 1250, 2500, 5000];
const osdsOfHost = 10;

/** Rules by host, by zone, by OSD and with two steps, for each of two classes. */
const pools = ["ssd", "hdd"].flatMap((deviceClass): PoolSample[] => {
  const on = (...choices: string[]) => stepsOf(`default~${deviceClass}`, ...choices);
  const kinds = [
    { steps: on("chooseleaf_firstn 0 host") },
    { steps: on("chooseleaf_firstn 0 zone") },
    { steps: on("choose_firstn 0 osd") },
    { steps: on("choose_firstn 0 zone", "chooseleaf_firstn 2 host"), size: 6 },
    { steps: on("chooseleaf_indep 0 host"), size: 11, dataChunks: 8, min_size: 9 },
  ];
  return kinds.map((kind, index) => ({
    ...kind,
    pool_name: `${deviceClass}${index}`,
    stored: 1e5,
  }));
});

/** Returns what runs the command once. */
function commandFor(osds: number): () => void {
  const disks = Array.from({ length: osds }, (_, id) => {
    const host = Math.floor(id / osdsOfHost);
    const size = 4000 * (1 + (id % 3));
    const used = size * (0.5 + ((id * 37) % 100) / 500);
    const deviceClass = id % 5 === 0 ? "ssd" : "hdd";
    return { host: `host${host}`, zone: `zone${host % 3}`, size, used, deviceClass };
  });
  const { dataChunks, ...answers } = spaceFacts(disks, pools);
  const text = JSON.stringify(answers);
  return () => {
    const facts = { ...(JSON.parse(text) as typeof answers), dataChunks };
    const world = { facts, filesystems: [], volumes: [], portableNodes: new Map() };
    formatCapacity(decideCapacity(world, []), plainScreen);
  };
}

await printGrowth("OSDs", sizes, commandFor);
