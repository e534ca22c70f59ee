// Kubernetes and Ceph return a value in their own spelling. If the operator compares spellings, it
// writes the value again in each pass, and a daemon never counts as updated.

import { expect, test } from "@jest/globals";
import * as fc from "fast-check";
import { isRecord } from "../../src/library/kube/apply/is-applied.ts";
import { parseQuantity, Secret } from "../../src/library/kube/index.ts";
import { CephCluster } from "../../src/operator/api/ceph-cluster/ceph-cluster.ts";
import { CephFilesystem } from "../../src/operator/api/ceph-filesystem/ceph-filesystem.ts";
import { storedValues } from "../contract/stored-values.ts";
import { keyOf, objectOf } from "../support/store-objects.ts";
import { createTestWorld, type TestWorldState } from "../support/test-world.ts";
import { oneNodeSpec } from "./kind-fixtures.ts";

const options = { devices: { node1: ["sdb"] }, nodes: 1, spec: oneNodeSpec };
const clusterKey = keyOf("rook-ceph");

const cpu = fc.constantFrom<string | number>(0, "0", "0m", "0.0", 1, "+1", "0.5", ".5", "5e-1");
const memory = fc.constantFrom<string | number>(2 ** 32, "4Gi", "4096Mi", "4.5Gi", "5G", "5e9");
const resources = fc.record({ requests: fc.record({ cpu }), limits: fc.record({ memory }) });

const spellingOf = (name: string) =>
  fc
    .tuple(fc.constantFrom("_", " ", "  ", "-"), fc.constantFrom("", " "))
    .map(([between, around]) => `${around}${name.replaceAll("_", between)}${around}`);

const section = fc.constantFrom(
  "osd",
  "osd ",
  "class:hdd",
  "host:node1",
  "osd/class:ssd/host:node1",
  "class:ssd/osd",
);

/** The spelling of each value; the file system's own cache limit competes with `cacheOption`. */
const spellings = fc.record({
  ofDaemons: resources,
  ofMdss: resources,
  section,
  scrubOption: spellingOf("osd_max_scrubs"),
  cacheOption: spellingOf("mds_cache_memory_limit"),
  isCacheInSecret: fc.boolean(),
  stored: fc.constantFrom(...storedValues),
});
type Spellings = typeof spellings extends fc.Arbitrary<infer T> ? T : never;

async function clusterWithFilesystem(): Promise<TestWorldState> {
  const world = await createTestWorld(options);
  const pool = { replicated: { size: 1, requireSafeReplicaSize: false } };
  const spec = { metadataPool: pool, dataPools: [pool], metadataServer: { activeCount: 1 } };
  await world.kube.create(CephFilesystem, objectOf(CephFilesystem, "files", spec));
  await world.kube.create(Secret, {
    apiVersion: "v1",
    kind: "Secret",
    metadata: keyOf("options"),
    data: { cache: btoa("1G") },
  });
  await world.settle();
  return world.save();
}

/** A real API server also respells a quantity that is a text, which the simulated one keeps. */
function respelled(value: unknown, parent = ""): unknown {
  if (Array.isArray(value)) return value.map((each) => respelled(each));
  if (!isRecord(value)) return value;
  const hasQuantities = parent === "requests" || parent === "limits";
  const entries = Object.entries(value).map(([name, inner]) =>
    hasQuantities
      ? [name, `${(parseQuantity(String(inner)) ?? 0) * 1000}m`]
      : [name, respelled(inner, name)],
  );
  return Object.fromEntries(entries);
}

function clusterSpecOf(given: Spellings): object {
  const [name, value] = given.stored;
  const cacheOf = (cache: unknown) => ({ "mds.files-a": { [given.cacheOption]: cache } });
  const cephConfig = {
    [given.section]: { [given.scrubOption]: "2" },
    "client.sample": { [name]: value },
  };
  return {
    resources: { mon: given.ofDaemons, mgr: given.ofDaemons, osd: given.ofDaemons },
    ...(given.isCacheInSecret
      ? { cephConfig, cephConfigFromSecret: cacheOf({ name: "options", key: "cache" }) }
      : { cephConfig: { ...cephConfig, ...cacheOf("1G") } }),
  };
}

test("for any valid spelling of a value, the second pass writes nothing", async () => {
  const from = await clusterWithFilesystem();
  const writesNothingAgain = async (given: Spellings) => {
    const world = await createTestWorld({ ...options, from });
    world.sim.store.setWebhook(({ kind }, object) =>
      kind === "Deployment" ? (respelled(object) as typeof object) : object,
    );
    await world.kube.mergePatch(CephCluster, clusterKey, { spec: clusterSpecOf(given) });
    const ofFilesystem = { metadataServer: { resources: given.ofMdss } };
    await world.kube.mergePatch(CephFilesystem, keyOf("files"), { spec: ofFilesystem });
    await world.settle();
    world.kube.clearWrites();
    world.ceph.clearCommands();

    await world.reconcile(clusterKey);
    await world.reconcileOthers();

    expect(world.kube.writes().map(({ verb, kind }) => `${verb} ${kind}`)).toEqual([]);
    expect(world.ceph.mutations()).toEqual([]);
    expect(await world.condition("Ready")).toMatchObject({ status: "True" });
  };

  const plain: Spellings = {
    ofDaemons: { requests: { cpu: "1" }, limits: { memory: "4Gi" } },
    ofMdss: { requests: { cpu: "1" }, limits: { memory: "4Gi" } },
    section: "osd",
    scrubOption: "osd_max_scrubs",
    cacheOption: "mds_cache_memory_limit",
    isCacheInSecret: false,
    stored: ["mgr_tick_period", "1m", "60"],
  };
  const faultsOfReleases: Partial<Spellings>[] = [
    { ofDaemons: { requests: { cpu: 0 }, limits: { memory: "4Gi" } } },
    { cacheOption: "mds cache memory limit" },
    { isCacheInSecret: true },
    { section: "class:hdd" },
  ];
  await fc.assert(fc.property(spellings, writesNothingAgain), {
    examples: faultsOfReleases.map((each) => [{ ...plain, ...each }]),
    numRuns: 20,
    // each run of the tests checks the same spellings
    seed: 20270104,
  });
}, 120_000);
