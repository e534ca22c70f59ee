// `make bench`: runs Jackdaw and other operators of Rook's API in turns, each time on a new
// cluster, and prints the medians and their ratios. It judges nothing. docs/develop/measurements.md
// explains OTHERS, ONLY, OPTIONS, DEVICE_CLASS and RUNS.

import { join } from "node:path";
import {
  installOperator,
  type OtherOperator,
  operatorFolder,
  operatorIn,
} from "../e2e/support/other-operator.ts";
import { testCluster, top } from "../e2e/support/test-cluster.ts";
import {
  addServices,
  type Disturbance,
  pauses,
  throughput,
  undisturbedWrites,
} from "./applications.ts";
import { atRest, atTheEnd, bringUp, restart } from "./bring-up.ts";
import { type CephConfig, differences, optionsInForce, withOurDefaults } from "./ceph-options.ts";
import { sparedNode } from "./daemon-pods.ts";
import { disturbances, drain, update } from "./disturbances.ts";
import { type Figures, figuresTable, singleValues } from "./figures.ts";
import { journalFile, stamped, writeJournal } from "./journal.ts";
import { idleMachine } from "./machine.ts";
import { moveOperator } from "./move-operator.ts";
import { addKernelNode, everyLoss, lossOfOperator, powerLosses } from "./power-losses.ts";
import { runsAsked } from "./runs.ts";
import { play, type Scene } from "./scenes.ts";

const jackdaw: OtherOperator = {
  name: "Jackdaw",
  images: [testCluster.operatorImage],
  manifests: ["crds.yaml", "csi-crds.yaml", "common.yaml", "operator.yaml"].map((file) =>
    join(top, "manifests", file),
  ),
};

const services: Scene = { title: "the services", measure: addServices, isNeeded: true };
const writes: Scene = { title: "undisturbed writes", measure: undisturbedWrites };
const quiet: readonly Scene[] = [
  { title: "the restart", measure: restart },
  services,
  writes,
  { title: "the operator at rest", measure: atRest },
];
const disturbedBy = (all: Readonly<Record<string, Disturbance>>): Scene[] =>
  Object.entries(all).map(([title, each]) => ({ title, measure: () => pauses(title, each) }));
const power: readonly Scene[] = [
  { title: "the node with its own kernel", measure: addKernelNode },
  ...powerLosses,
];
const end: Scene = { title: "the operator at the end", measure: atTheEnd };

/**
 * What follows the bring-up, for each word of ONLY. The loss of the operator comes last, because it
 * replaces the process whose memory is measured.
 */
const scenes = new Map<string, readonly Scene[]>([
  ["", [...quiet, ...disturbedBy(disturbances), ...power, end, lossOfOperator]],
  ["bring-up", []],
  ["rest", quiet],
  ["writes", [services, writes]],
  ["throughput", [services, { title: "throughput", measure: throughput }]],
  ["roll-out", [services, ...disturbedBy({ update })]],
  ["drain", [services, ...disturbedBy({ drain })]],
  ["power", [services, ...power, lossOfOperator]],
  ["pauses", [services, ...disturbedBy(disturbances), ...power, lossOfOperator]],
]);

/** What the CephCluster of another operator gets as `cephConfig`, for each value of OPTIONS. */
const configurations = new Map<string, (config: CephConfig) => CephConfig>([
  ["", withOurDefaults],
  ["own", (config) => config],
]);

function refuse(problem: string): never {
  process.stderr.write(`${problem}\n`);
  return process.exit(2);
}

const contenderIn = (folder: string) =>
  operatorIn(folder) ?? refuse(`OTHERS names "${folder}"; give ${operatorFolder}`);

async function install(contender: OtherOperator): Promise<Figures> {
  await testCluster.up(3);
  // process 1 of a container misses a SIGTERM that comes before its handler. It would be killed
  // later, and its Lease would delay the bring-up
  await installOperator(contender);
  // so that no disturbance hits one operator by chance and spares another
  await moveOperator(sparedNode);
  return {};
}

const only = process.env["ONLY"]?.match(/\S+/g) ?? [""];
const known = [...scenes.keys()].slice(1).join(", ");
const mistake = only.find((word) => !scenes.has(word));
if (mistake !== undefined) refuse(`ONLY has "${mistake}"; leave it out, or give some of ${known}`);
const repeated = only.find((word) => ["roll-out", "drain", "power"].includes(word));
if (only.includes("pauses") && repeated !== undefined)
  refuse(`ONLY has "${repeated}", which is a part of "pauses"; leave out one of them`);
// several words share one cluster, on which the quiet scenes come first
const chosen = new Set([...scenes].flatMap(([word, each]) => (only.includes(word) ? each : [])));
const options = process.env["OPTIONS"] ?? "";
const configure =
  configurations.get(options) ?? refuse(`OPTIONS is "${options}"; leave it out, or give own`);
const inForce = new Map<string, string[]>();
const contenders = [jackdaw, ...(process.env["OTHERS"]?.match(/\S+/g) ?? []).map(contenderIn)];
const runs = new Map(contenders.map(({ name }): [string, Figures[]] => [name, []]));
if (runs.size < contenders.length)
  refuse("the folders in OTHERS name the columns; give them different names, and none Jackdaw");
const failures: string[] = [];
for (let run = 1, wanted = runsAsked(); run <= wanted; run++) {
  // the machine's speed drifts, so each run begins with another operator
  const first = (run - 1) % contenders.length;
  for (const contender of [...contenders.slice(first), ...contenders.slice(0, first)]) {
    const heading = `${contender.name}, run ${run}`;
    await writeJournal(heading, [stamped("the run begins")]);
    const noteOptions = async () => {
      inForce.set(contender.name, await optionsInForce());
      return {};
    };
    // Jackdaw sets its own options, and would take these for a user's, which outrank its witnesses
    const configured = contender === jackdaw ? (config: CephConfig) => config : configure;
    const all = [
      { title: "the idle machine", measure: idleMachine },
      { title: "the installation", measure: () => install(contender), isNeeded: true },
      { title: "the bring-up", measure: () => bringUp(configured), isNeeded: true },
      ...chosen,
      { title: "the list of options", measure: noteOptions },
    ];
    await play(all, {
      onFigures(figures) {
        runs.get(contender.name)?.push(figures);
        if (Object.keys(figures).length > 0)
          process.stdout.write(`\n${figuresTable(new Map([[heading, [figures]]]))}`);
      },
      onFailure(text, isLost) {
        process.stdout.write(`\n${heading}: ${text}\n`);
        if (isLost) failures.push(`${heading}: ${text}\n`);
      },
    });
  }
}
process.stdout.write(
  `\nThe medians, with their range\n${figuresTable(runs)}\n${singleValues(runs, everyLoss)}\n${differences(inForce)}`,
);
process.stdout.write(`Ceph's log of each disturbance is in ${journalFile}\n`);
if (failures.length > 0) {
  process.stdout.write(`\nThe table lacks the figures of these scenes:\n${failures.join("")}`);
  process.exitCode = 1;
}
