// docs/moving-from-rook.md, with Rook's manifests and Rook's drivers.

import { readFile } from "node:fs/promises";
import { machine } from "node:os";
import { basename } from "node:path";
import { expect } from "@jest/globals";
import { applyObjects, listObjects } from "../../support/kubectl.ts";
import { namespace } from "../../support/operator.ts";
import { givenRook } from "../../support/other-operator.ts";
import { givenFile } from "../../support/program-image.ts";
import type { Reader } from "../../support/reader.ts";
import { type Episode, expectNothingLost, expectUneventful, observe } from "../chapter.ts";
import {
  keepPluginsOnKernelNodes,
  ownImage,
  restartingAllDaemons,
  startNodes,
  startWitnesses,
} from "../cluster.ts";

const page = "docs/moving-from-rook.md";
const manifests = ["crds.yaml", "common.yaml", "csi-operator.yaml", "operator.yaml"];

/** The images and manifests in the folder `ROOK`. Throws if something is missing. */
export function requireRook() {
  const content = `Rook's ${manifests.join(", ")} in examples/`;
  const files = manifests.map((name) => givenFile("ROOK", `examples/${name}`, content));
  return { images: givenRook().images, files };
}

/** Gives the reader Rook's manifests, which allow the test cluster's loop devices. */
export async function copyManifests(reader: Reader): Promise<void> {
  for (const file of requireRook().files) {
    const text = await readFile(file, "utf8");
    await reader.write(basename(file), text.replace('LOOP_DEVICES: "false"', 'LOOP_DEVICES: "true"'));
  }
}

/** Starts a cluster and its witnesses with the Rook in the folder `ROOK`. */
export async function startWithRook(reader: Reader): Promise<void> {
  await copyManifests(reader);
  const disks = await startNodes(3, requireRook().images);
  await reader.do(`kubectl create -f crds.yaml -f common.yaml -f csi-operator.yaml
    kubectl wait --for=condition=Established crd --all
    kubectl create -f operator.yaml`);
  await keepPluginsOnKernelNodes();
  // under Rook, Debian's OSDs do not find their classes by themselves
  await applyObjects({
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: { name: "rook-config-override", namespace },
    data: { config: `[global]\nosd_class_dir = /usr/lib/${machine()}-linux-gnu/rados-classes\n` },
  });
  await startWitnesses(reader, disks);
}

async function driverPods(): Promise<string[]> {
  const names = (await listObjects(namespace, "pods")).map(({ metadata }) => metadata.name ?? "");
  return names.filter((name) => name.includes(".csi.ceph.com"));
}

/** The page has the user stop one operator before the next starts, and the status rightly objects. */
function withOperator(episode: Episode): Episode {
  const statuses = episode.statuses.filter(({ operator }) => operator === "running");
  expect(statuses).not.toEqual([]);
  return { ...episode, statuses };
}

/** Moves the cluster of `startWithRook` to Jackdaw, and back. */
export async function moveFromRook(reader: Reader): Promise<void> {
  const drivers = await driverPods();

  const move = await observe(reader, "move from Rook", () =>
    restartingAllDaemons(() => reader.follow(page, "Move", ownImage)),
  );
  await expectNothingLost();
  const wayBack = await observe(reader, "back to Rook", () =>
    restartingAllDaemons(() => reader.follow(page, "Go back")),
  );
  await expectNothingLost();

  expect(await driverPods()).toEqual(drivers);
  expectUneventful(withOperator(move), withOperator(wayBack));
}
