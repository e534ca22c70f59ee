// `make bench`: runs Jackdaw and other operators of Rook's API in turns, each time on a new cluster, and prints the medians and their
// ratios. It judges nothing. docs/performance.md explains OTHERS, ONLY and RUNS.

import { existsSync, readdirSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import { eventually } from "../e2e/support/eventually.ts";
import { kubectl } from "../e2e/support/kubectl.ts";
import { namespace, operator } from "../e2e/support/operator.ts";
import { testCluster, top } from "../e2e/support/test-cluster.ts";
import { addServices, pauses, throughput } from "./applications.ts";
import { atRest, bringUp, restart } from "./bring-up.ts";
import { disturbances, drain, update } from "./disturbances.ts";
import { type Figures, figuresTable } from "./figures.ts";
import { runsAsked } from "./runs.ts";

/** An operator whose Deployment, account and namespace have Rook's names. Its manifests are applied in this order. */
interface Contender {
  readonly name: string;
  readonly images: readonly string[];
  readonly manifests: readonly string[];
}

const jackdaw: Contender = {
  name: "Jackdaw",
  images: [testCluster.operatorImage],
  manifests: ["crds.yaml", "csi-crds.yaml", "common.yaml", "operator.yaml"].map((file) => join(top, "manifests", file)),
};

/** What follows the bring-up, for each value of ONLY. */
const scenes = new Map<string, readonly (() => Promise<Figures>)[]>([
  ["", [restart, atRest, addServices, () => pauses(disturbances), throughput]],
  ["bring-up", []],
  ["rest", [restart, atRest]],
  ["roll-out", [addServices, () => pauses({ update })]],
  ["drain", [addServices, () => pauses({ drain })]],
  ["throughput", [addServices, throughput]],
  ["pauses", [addServices, () => pauses(disturbances)]],
]);

function refuse(problem: string): never {
  process.stderr.write(`${problem}\n`);
  return process.exit(2);
}

function contenderIn(folder: string): Contender {
  const files = existsSync(folder) ? readdirSync(folder).toSorted() : [];
  const ending = (end: string) => files.filter((file) => file.endsWith(end)).map((file) => resolve(folder, file));
  const [images, manifests] = [ending(".tar"), ending(".yaml")];
  if (images.length === 0 || manifests.length === 0)
    refuse(`OTHERS names "${folder}"; give a folder with an operator's manifests (*.yaml) and the archive of its image (*.tar)`);
  return { name: basename(resolve(folder)), images, manifests };
}

async function install({ images, manifests }: Contender): Promise<void> {
  for (const image of images) await testCluster.loadImage(image);
  // the API server needs a moment before it serves the kinds of an earlier file
  for (const file of manifests)
    await eventually(`${file} is applied`, () => kubectl(["apply", "--server-side", "-f", file]), { seconds: 10 });
  // process 1 of a container misses a SIGTERM that comes before its handler. It would be killed later, and its Lease would delay the bring-up
  await operator.available();
  // no disturbance hits node1, so none hits one operator by chance and spares another
  const onNode1 = { spec: { template: { spec: { nodeSelector: { "kubernetes.io/hostname": "node1" } } } } };
  await kubectl(["patch", "-n", namespace, "deployment/rook-ceph-operator", "-p", JSON.stringify(onNode1)]);
  await operator.scale(1);
}

const only = process.env["ONLY"] ?? "";
const chosen = scenes.get(only) ?? refuse(`ONLY is "${only}"; leave it out, or give one of ${[...scenes.keys()].slice(1).join(", ")}`);
const contenders = [jackdaw, ...(process.env["OTHERS"]?.match(/\S+/g) ?? []).map(contenderIn)];
const runs = new Map(contenders.map(({ name }): [string, Figures[]] => [name, []]));
if (runs.size < contenders.length) refuse("the folders in OTHERS name the columns; give them different names, and none Jackdaw");
for (let run = 1, wanted = runsAsked(); run <= wanted; run++) {
  for (const contender of contenders) {
    await testCluster.up(3);
    await install(contender);
    const figures = {};
    for (const scene of [bringUp, ...chosen]) {
      const found = await scene();
      process.stdout.write(`\n${figuresTable(new Map([[`${contender.name}, run ${run}`, [found]]]))}`);
      Object.assign(figures, found);
    }
    runs.get(contender.name)?.push(figures);
  }
}
process.stdout.write(`\nThe medians, with their range\n${figuresTable(runs)}`);
