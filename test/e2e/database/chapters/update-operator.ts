// docs/operate/upgrade-the-operator.md, "Upgrade the operator".

import { cp } from "node:fs/promises";
import { join } from "node:path";
import { expect } from "@jest/globals";
import type { Pod } from "../../../../src/kube/index.ts";
import { withCheckout } from "../../../releases/check-out.ts";
import { apiRequests } from "../../support/audit.ts";
import { eventually } from "../../support/eventually.ts";
import { commandsOf, filledIn, type Reader } from "../../support/reader.ts";
import { run } from "../../support/run.ts";
import { type Episode, expectNothingLost, expectUneventful, observe } from "../chapter.ts";
import { daemonPods, installJackdaw, ownImage, startNodes, startWitnesses } from "../cluster.ts";
import { patiently } from "../status.ts";

/** 0.2.0. Its OSDs have the same Pods as today's, and its other daemons do not. */
const release = "e7e7b783";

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

const nameOf = ({ metadata }: Pod) => metadata.name ?? "";
const isOsd = ({ metadata }: Pod) => metadata.labels?.["ceph_daemon_type"] === "osd";
const restartsOf = ({ status }: Pod) => status?.containerStatuses?.[0]?.restartCount;
const osdsAmong = (pods: readonly Pod[]) =>
  pods.filter(isOsd).map((pod) => [nameOf(pod), restartsOf(pod)]);

/** The names of all Pods of daemons that have got a node since then, also of those that are gone. */
async function daemonsScheduledSince(from: number): Promise<string[]> {
  return (await apiRequests({ from }))
    .filter(({ resource, code }) => resource === "pods/binding" && code === 201)
    .map(({ name }) => name)
    .filter((name) => /^rook-ceph-(mon|mgr|osd-\d+|mds|rgw)-/.test(name));
}

/** Runs the commands, and expects that no OSD restarts, and each other daemon exactly once. */
async function changeOperator(reader: Reader, title: string, commands: string): Promise<Episode> {
  const began = Date.now();
  const before = await daemonPods();
  expect(osdsAmong(before)).toHaveLength(3);
  const leaving = before.filter((pod) => !isOsd(pod)).map(nameOf);
  const haveLeft = async () =>
    expect((await daemonPods()).map(nameOf).filter((name) => leaving.includes(name))).toEqual([]);

  const episode = await observe(reader, title, async () => {
    await reader.do(commands);
    await eventually("all daemons but the OSDs have restarted", haveLeft, patiently);
  });

  const after = await daemonPods();
  const successors = after.filter((pod) => !isOsd(pod));
  expect(osdsAmong(after)).toEqual(osdsAmong(before));
  expect((await daemonsScheduledSince(began)).sort()).toEqual(successors.map(nameOf).sort());
  expect(successors.map(restartsOf)).toEqual(leaving.map(() => 0));
  return episode;
}

/** Updates the operator of `startWithRelease`, goes back, and updates it again. */
export async function updateOperator(reader: Reader): Promise<void> {
  const [, , fromFiles = ""] = commandsOf(
    "docs/operate/upgrade-the-operator.md",
    "Upgrade the operator",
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
