import { describe, expect, test } from "@jest/globals";
import { type Conditions, runOperator, threeNodes } from "../../test/support/slow-scene.ts";
import { createSettledWorld, type TestWorld } from "../../test/support/test-world.ts";
import { Deployment } from "../library/kube/index.ts";
import { CephCluster } from "./api/ceph-cluster/ceph-cluster.ts";

const image = "quay.io/ceph/ceph:v20.2.5";

/** An operator that has led for a minute beside a quick server. */
async function startLeader() {
  const world = await createSettledWorld({ devices: threeNodes });
  const conditions: Conditions = { identity: "rook-ceph-operator-a" };
  const operator = runOperator(world, conditions);
  await operator.during(60);
  return { world, conditions, operator };
}

const upgrade = ({ kube }: TestWorld) =>
  kube.mergePatch(
    CephCluster,
    { namespace: "rook-ceph", name: "rook-ceph" },
    { spec: { cephVersion: { image } } },
  );

async function imagesOf({ kube }: TestWorld) {
  const deployments = await kube.list(Deployment);
  return [...new Set(deployments.map(({ spec }) => spec?.template.spec?.containers[0]?.image))];
}

const isAboutLease = (request: string) => request.includes(" Lease ");
const isListOfCache = (request: string) => request.startsWith("listForWatch");

describe("the operator beside a slow API server", () => {
  test("keeps its Lease and its caches with 5 s for each request, and ends an upgrade", async () => {
    const { world, conditions, operator } = await startLeader();
    conditions.apiMs = () => 5000;

    await upgrade(world);
    const { requests } = await operator.during(2400);
    operator.kill();

    expect(operator.terms()).toBe(1);
    expect(requests.filter(isListOfCache)).toEqual([]);
    expect(await imagesOf(world)).toEqual([image]);
    expect((await world.cluster()).status?.phase).toBe("Ready");
  }, 120_000);

  test("neither acts nor lists while it cannot keep its Lease, and goes on afterwards", async () => {
    const { world, conditions, operator } = await startLeader();
    conditions.apiMs = (request) => (isAboutLease(request) ? 8000 : 0);
    await operator.during(60);

    await upgrade(world);
    const { requests } = await operator.during(600);

    expect(new Set(requests)).toEqual(new Set(["get Lease rook-ceph-operator"]));
    conditions.apiMs = () => 0;
    await operator.during(600);
    operator.kill();
    expect(await imagesOf(world)).toEqual([image]);
  }, 120_000);

  test("names the step at which a pass runs out of time, and ends the upgrade", async () => {
    const { world, conditions, operator } = await startLeader();
    conditions.apiMs = (request) => (isAboutLease(request) ? 0 : 8000);

    await upgrade(world);
    const { lines } = await operator.during(3600);
    operator.kill();

    expect(lines).toContainEqual(expect.stringMatching(/time limit at the step "[a-z ]+", and/));
    expect(await imagesOf(world)).toEqual([image]);
  }, 120_000);
});
