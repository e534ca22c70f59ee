// docs/operate/upgrade-operator.md, "Install the new version".

import { cp } from "node:fs/promises";
import { join } from "node:path";
import { expect } from "@jest/globals";
import type { Pod } from "../../../../src/library/kube/index.ts";
import { withCheckout } from "../../../releases/check-out.ts";
import { releases } from "../../../releases/releases.ts";
import { apiRequests } from "../../support/audit.ts";
import { clusterName, readCephCluster, waitForReady } from "../../support/ceph-cluster.ts";
import { rest } from "../../support/eventually.ts";
import { kubectl } from "../../support/kubectl.ts";
import { namespace } from "../../support/operator.ts";
import { commandsOf, filledIn, type Reader } from "../../support/reader.ts";
import { run } from "../../support/run.ts";
import { type Episode, expectNothingLost, expectUneventful, observe } from "../chapter.ts";
import { daemonPods, installJackdaw, ownImage, startNodes, startWitnesses } from "../cluster.ts";

/** The last release. Only its mgrs and MDSs have other Pods than today's. */
const release = releases.at(-1)?.commit ?? "no release";

/** Builds the release's image, and gives its tar. The reader gets its manifests in a subfolder. */
function buildRelease(reader: Reader): Promise<string> {
  return withCheckout(release, async (tree) => {
    const tar = join(reader.folder, "operator.tar");
    await run("npm", ["run", "--silent", "--prefix", tree, "build"]);
    await run(join(tree, "test/cluster/operator-image"), [tar, `jackdaw/operator:${release}`]);
    await cp(join(tree, "manifests"), join(reader.folder, release, "manifests"), {
      recursive: true,
    });
    return tar;
  });
}

/** Starts a cluster and its witnesses with the operator of the release. */
export async function startWithRelease(reader: Reader): Promise<void> {
  const disks = await startNodes(3, [await buildRelease(reader)]);
  await installJackdaw(reader, release, release);
  await startWitnesses(reader, disks);
}

const typeOf = (pod: string) => pod.split("-")[2] ?? "";
const restarted = ["mds", "mds", "mgr", "mgr"];

const othersWithRestarts = (pods: readonly Pod[]) =>
  pods
    .filter(({ metadata }) => !restarted.includes(typeOf(metadata.name ?? "")))
    .map(({ metadata, status }) => [metadata.name, status?.containerStatuses?.[0]?.restartCount]);

/** The names of all Pods of daemons that have got a node since then, also of those that are gone. */
async function daemonsScheduledSince(from: number): Promise<string[]> {
  return (await apiRequests({ from }))
    .filter(({ resource, code }) => resource === "pods/binding" && code === 201)
    .map(({ name }) => name)
    .filter((name) => /^rook-ceph-(mon|mgr|osd-\d+|mds|rgw)-/.test(name));
}

/** Waits for a whole pass of the operator that runs now: it must follow a harmless edit. */
async function whenOperatorHasPassed(): Promise<void> {
  await kubectl(["rollout", "status", "-n", namespace, "deploy/rook-ceph-operator"]);
  const { spec } = await readCephCluster();
  const minutes = Number(spec["waitTimeoutForHealthyOSDInMinutes"] ?? 10);
  const edit = JSON.stringify({ spec: { waitTimeoutForHealthyOSDInMinutes: minutes + 1 } });
  await kubectl(["patch", "-n", namespace, "cephcluster", clusterName, "--type=merge", "-p", edit]);
  await waitForReady();
}

/** Runs the commands, and expects that each mgr and each MDS restarts once, and no other daemon. */
async function changeOperator(reader: Reader, title: string, commands: string): Promise<Episode> {
  const began = Date.now();
  const before = await daemonPods();
  expect(before).not.toEqual([]);

  const episode = await observe(reader, title, async () => {
    await reader.do(commands);
    await whenOperatorHasPassed();
    // the other kinds restart their daemons after the cluster's, and the status must be read anew
    await rest(45_000);
  });

  expect(othersWithRestarts(await daemonPods())).toEqual(othersWithRestarts(before));
  expect((await daemonsScheduledSince(began)).map(typeOf).toSorted()).toEqual(restarted);
  return episode;
}

/** Updates the operator of `startWithRelease`, goes back, and updates it again. */
export async function updateOperator(reader: Reader): Promise<void> {
  const [, , fromFiles = ""] = commandsOf(
    "docs/operate/upgrade-operator.md",
    "Install the new version",
  );
  const apply = filledIn(fromFiles, ownImage);
  const change = (title: string, commands: string) => changeOperator(reader, title, commands);

  const episodes = [
    await change("update of the operator", apply),
    await change("back to the release", `cd ${release}; TAG=${release}\n${apply}`),
    await change("second update of the operator", apply),
  ];

  await expectNothingLost();
  const tags = episodes.map(({ statuses }) => statuses.at(-1)?.operatorProgram?.version);
  expect(tags).toEqual(["dev", release, "dev"]);
  expectUneventful(...episodes);
}
