// `make e2e-group GROUP=flux FLUX=folder ROOK=folder`: docs/rook/move-with-flux.md, from the real
// Rook and back.

import { type ChildProcess, spawn } from "node:child_process";
import { createInterface } from "node:readline";
import { afterAll, beforeAll, describe, expect, test } from "@jest/globals";
import type { Pod } from "../../../src/library/kube/kinds.ts";
import { readCephCluster, waitForReady } from "../support/ceph-cluster.ts";
import { eventually } from "../support/eventually.ts";
import { Flux, patiently } from "../support/flux.ts";
import { upForFlux } from "../support/flux-cluster.ts";
import {
  addRook,
  checkOf,
  printImages,
  publishCharts,
  pushStep,
  type Step,
  versionOfRooks,
} from "../support/flux-move.ts";
import { bootstrap, clusterRelease, operatorRelease } from "../support/flux-repository.ts";
import { kubectl, listObjects } from "../support/kubectl.ts";
import { namespace } from "../support/operator.ts";
import { givenRook, overrideForRook } from "../support/other-operator.ts";
import { Reader } from "../support/reader.ts";
import { testCluster } from "../support/test-cluster.ts";

const rook = givenRook();
const pool = "ceph-blockpool";
const daemons = "ceph_daemon_type in (mon,mgr,osd)";

const podsOf = (selector?: string) => listObjects<Pod>(namespace, "pods", selector);
const namesOf = (pods: readonly Pod[]) => pods.map(({ metadata }) => metadata.name ?? "");

/** Adds a line to `events` when a Pod of an operator appears or is gone: `ADDED REPOSITORY`. */
function watchOperators(events: string[]): ChildProcess {
  const pods = ["get", "pods", "-n", namespace, "-l", "app=rook-ceph-operator"];
  const format = '-o=jsonpath={.type} {.object.spec.containers[0].image}{"\\n"}';
  const args = ["kubectl", ...pods, "--watch", "--output-watch-events", format];
  const child = spawn(testCluster.hyperkube, args, {
    env: { ...process.env, KUBECONFIG: testCluster.kubeconfig },
  });
  createInterface(child.stdout).on("line", (line) => {
    if (!line.startsWith("MODIFIED")) events.push(line.replace(/:.*/, ""));
  });
  return child;
}

/** Lets Rook use loop devices and Debian's build of Ceph. */
async function adaptRookToTestCluster(flux: Flux): Promise<void> {
  await flux.editValues(operatorRelease, { allowLoopDevices: true });
  await flux.add(operatorRelease, overrideForRook);
  // Rook waits for the mgr's module prometheus, and its chart has no value against that
  const operation = { op: "add", path: "/spec/monitoring/metricsDisabled", value: true };
  const patches = [{ target: { kind: "CephCluster" }, patch: JSON.stringify([operation]) }];
  await flux.edit("HelmRelease", clusterRelease, {
    spec: { postRenderers: [{ kustomize: { patches } }] },
  });
}

/** Waits until the mon, the mgr and the OSD run in other Pods, and the operator is done. */
async function whenTakenOver(formerPods: readonly string[]): Promise<void> {
  const isDone = async () => {
    const pods = namesOf(await podsOf(daemons));
    expect(pods.map((name) => formerPods.includes(name))).toEqual([false, false, false]);
    const { metadata, status } = await readCephCluster();
    expect(status).toMatchObject({ phase: "Ready", observedGeneration: metadata.generation });
    await kubectl(["wait", "-n", namespace, "pods", "-l", daemons, "--for=condition=Ready"]);
    const isReady = "--for=jsonpath={.status.phase}=Ready";
    await kubectl(["wait", "-n", namespace, "cephblockpool", pool, isReady]);
  };
  await eventually("the operator has started the daemons", isDone, patiently);
}

// The tests follow each other on one cluster.
describe("a cluster that Flux has installed with Rook's charts", () => {
  let flux: Flux;
  let reader: Reader;
  let watch: ChildProcess | undefined;
  let underRook: Awaited<ReturnType<typeof lookAtCluster>>;
  const operators: string[] = [];
  const commits: Record<Step, string> = { pin: "", stop: "", change: "", start: "" };

  /** What neither the move nor the way back may change. */
  async function lookAtCluster() {
    return {
      images: await reader.do(printImages),
      objects: await flux.storage(),
      driverPods: namesOf(await podsOf()).filter((name) => name.includes(".csi.ceph.com")),
      versions: await reader.do("jackdaw tools ceph versions"),
      data: await reader.do(`jackdaw tools rbd export --no-progress ${pool}/volume -`),
    };
  }

  async function follow(step: Step): Promise<void> {
    commits[step] = await pushStep(flux, step);
    await reader.do(checkOf(step));
  }

  beforeAll(async () => {
    const values = await upForFlux(1);
    for (const image of rook.images) await testCluster.loadImage(image);
    reader = await Reader.create();
    flux = await Flux.start(testCluster.kubeconfig);
    watch = watchOperators(operators);
    await addRook(flux);
    await adaptRookToTestCluster(flux);
    // Ceph's image is the default of Rook's chart, as for most users
    await flux.editValues(clusterRelease, { ...values, cephImage: null, csi: null });
    const commit = await bootstrap(flux);
    await publishCharts(flux);
    await flux.whenReleased(clusterRelease);
    await whenTakenOver([]);
    await flux.whenApplied(clusterRelease, commit);
    await reader.do(`jackdaw tools rbd import /etc/os-release ${pool}/volume`);
    underRook = await lookAtCluster();
    expect(underRook.driverPods).toContainEqual(expect.stringContaining("nodeplugin"));
    expect(underRook.data).toContain("PRETTY_NAME=");
  });

  afterAll(async () => {
    watch?.kill();
    await flux.stop();
    await reader.leave();
    await testCluster.down();
  });

  test("moves to Jackdaw by four commits, with the same versions, objects and data", async () => {
    const pods = namesOf(await podsOf(daemons));
    await follow("pin");
    await follow("stop");
    await flux.edit("HelmRelease", clusterRelease, { spec: { postRenderers: null } });
    await follow("change");
    // Flux's health check waits until an operator has seen the new generation
    const { metadata, status } = await readCephCluster();
    expect(status?.observedGeneration).toBeLessThan(metadata.generation ?? 0);
    expect(namesOf(await podsOf(daemons))).toEqual(pods);
    await follow("start");

    await whenTakenOver(pods);
    await waitForReady();
    await flux.whenApplied(clusterRelease, commits.start);
    expect(await lookAtCluster()).toEqual(underRook);
  });

  test("moves back by three reverts", async () => {
    const pods = namesOf(await podsOf(daemons));
    await flux.revert(commits.start);
    await reader.do(checkOf("stop"));
    await flux.revert(commits.change);
    await reader.do(checkOf("change", await versionOfRooks(operatorRelease)));
    const commit = await flux.revert(commits.stop);
    await reader.do(checkOf("start"));
    await reader.follow("docs/rook/move-with-flux.md", "Return to Rook");

    await whenTakenOver(pods);
    await flux.whenApplied(clusterRelease, commit);
    expect(await lookAtCluster()).toEqual(underRook);
  });

  test("never had two operators", () => {
    expect(operators).toEqual([
      "ADDED ghcr.io/rook/ceph",
      "DELETED ghcr.io/rook/ceph",
      "ADDED jackdaw/operator",
      "DELETED jackdaw/operator",
      "ADDED ghcr.io/rook/ceph",
    ]);
  });
});
