import { describe, expect, test } from "@jest/globals";
import { stringify } from "yaml";
import { decideChecked } from "../../../test/support/decide-checked.ts";
import { installDrivers, setKernel } from "../../../test/support/key-types.ts";
import { operatorDeployment, secretsOf, statusScene } from "../../../test/support/status-scene.ts";
import { keyOf, objectOf, storeSpec } from "../../../test/support/store-objects.ts";
import { stretchMons, stretchZones, zoneLabel } from "../../../test/support/stretch-cluster.ts";
import {
  createTestWorld,
  type TestWorld,
  type TestWorldOptions,
} from "../../../test/support/test-world.ts";
import {
  ConfigMap,
  Deployment,
  type Kind,
  type KubeObject,
  Node,
} from "../../library/kube/index.ts";
import { CephBlockPool } from "../../operator/api/ceph-block-pool/ceph-block-pool.ts";
import { CephCluster, type CephClusterSpec } from "../../operator/api/ceph-cluster/ceph-cluster.ts";
import { CephNFS } from "../../operator/api/ceph-nfs/ceph-nfs.ts";
import { CephObjectStore } from "../../operator/api/ceph-object-store/ceph-object-store.ts";
import { StorageClass } from "../../operator/api/object-bucket-claim/storage-class.ts";
import type { Ceph } from "../../operator/ceph/ceph.ts";
import { CephError } from "../../operator/ceph/ceph-error.ts";
import { configSet } from "../../operator/ceph/commands/config.ts";
import { reweightOsd } from "../../operator/ceph/commands/crush.ts";
import { osdDump } from "../../operator/ceph/commands/osd.ts";
import { setPool } from "../../operator/ceph/commands/pool.ts";
import {
  acceptAnnotation,
  type HazardCode,
  hazardRules,
} from "../../operator/hazards/find-hazards.ts";
import { observeHazards } from "../cluster/hazards.ts";
import { loadResources } from "../compatibility/newer-rook.ts";
import { observe } from "../diagnosis/observe.ts";
import { checkFiles } from "./check/check-files.ts";
import { clusterWarnings } from "./plan/cluster-warnings.ts";

const namespace = "rook-ceph";
const resources = await loadResources();
const image = (version: string) => ({ cephVersion: { image: `quay.io/ceph/ceph:v${version}` } });
const small = { ...image("20.2.5"), mon: { count: 1 }, mgr: { count: 1 } };

interface Sample {
  /** Merged into the spec of a cluster that is Ready. */
  readonly change?: CephClusterSpec;
  readonly start?: Partial<TestWorldOptions>;
  readonly override?: string;
  /** Those of node1, node2 and so on. */
  readonly zones?: readonly string[];
  /** The part of each OSD that has data. */
  readonly used?: number;
  /** Changes Ceph without a spec. */
  readonly inCeph?: (ceph: Ceph) => Promise<void>;
  readonly object?: readonly [Kind, KubeObject];
  /** Brings about what the other fields cannot. */
  readonly arrange?: (world: TestWorld) => Promise<void>;
}

const rbdClass = (parameters: object): Sample => ({
  object: [
    StorageClass,
    {
      apiVersion: StorageClass.apiVersion,
      kind: StorageClass.kind,
      metadata: { name: "block" },
      provisioner: "rook-ceph.rbd.csi.ceph.com",
      parameters: { clusterID: namespace, pool: "images", ...parameters },
    } as StorageClass,
  ],
});
const pool = (spec: object): Sample => ({
  object: [CephBlockPool, objectOf(CephBlockPool, "images", { failureDomain: "osd", ...spec })],
});

const samples: Readonly<Record<HazardCode, Sample>> = {
  OverrideUnreadable: { override: "[global]\nbdev_enable_discard\n" },
  CephVersionFaulty: { start: { spec: image("20.2.3") } },
  UploadsRefused: {
    start: { spec: image("20.2.4") },
    object: [CephObjectStore, objectOf(CephObjectStore, "store", storeSpec(1))],
  },
  CopyLosesObject: {
    start: { spec: image("19.2.1") },
    object: [CephObjectStore, objectOf(CephObjectStore, "store", storeSpec(1))],
  },
  SwiftUrlsLeak: {
    start: { spec: image("20.2.5") },
    object: [
      CephObjectStore,
      objectOf(CephObjectStore, "store", { ...storeSpec(1), protocols: { swift: {} } }),
    ],
  },
  ReadAffinityLosesWrites: {
    start: { spec: { ...image("21.2.2"), csi: { readAffinity: { enabled: true } } } },
  },
  MountModeRefused: { change: { csi: { cephfs: { kernelMountOptions: "ms_mode=prefer-crc" } } } },
  ErasureCodingFaulty: {
    start: { spec: image("19.2.8"), devices: { node1: ["sdb", "sdc", "sdd"] } },
    ...pool({ erasureCoded: { dataChunks: 2, codingChunks: 1 } }),
  },
  RookModuleCrashes: {
    start: { spec: image("20.2.4") },
    change: { mgr: { modules: [{ name: "rook", enabled: true }] } },
  },
  DeletionDestroysData: { change: { cleanupPolicy: { confirmation: "yes-really-destroy-data" } } },
  DeletionIsForced: {
    object: [
      CephBlockPool,
      {
        ...objectOf(CephBlockPool, "images", { replicated: { size: 1 } }),
        metadata: { ...keyOf("images"), annotations: { "rook.io/force-deletion": "true" } },
      },
    ],
  },
  WipesOtherClusters: { change: { cleanupPolicy: { wipeDevicesFromOtherClusters: true } } },
  EvenMonCount: { change: { mon: { count: 2, allowMultiplePerNode: true } } },
  OptionOverridden: { change: { cephConfig: { osd: { osd_max_backfills: "4" } } } },
  ReadBalancer: {
    change: {
      mgr: { modules: [{ name: "balancer", enabled: true, settings: { balancerMode: "read" } }] },
    },
  },
  OperatorLacksNetwork: {
    start: { spec: { network: { provider: "multus", selectors: { public: "storage" } } } },
  },
  KernelLacksKeyType: {
    arrange: async (world) => {
      await installDrivers(world, { kernel: "7.0.1" });
      await setKernel(world, "node1", "6.12.4");
    },
  },
  SiteHasOneNode: {
    start: {
      nodes: 5,
      devices: { node1: ["sdb", "sdc"], node3: ["sdb"], node4: ["sdb"] },
      spec: {
        mon: {
          count: 3,
          stretchCluster: { ...stretchMons.stretchCluster, subFailureDomain: "osd" },
        },
      },
    },
    zones: stretchZones.slice(0, 5),
  },
  ComponentMisspelled: { change: { priorityClassNames: { mgrs: "high" } } },
  SelectionOverridden: { change: { storage: { useAllNodes: true, useAllDevices: true } } },
  NoNodeSelected: { change: { storage: { useAllDevices: true, nodes: [] } } },
  DeviceNeverMatches: {
    change: { storage: { nodes: [{ name: "node1", deviceFilter: "^/dev/disk/by-id/a" }] } },
  },
  OsdSettingIgnored: { change: { storage: { config: { encryptedDevices: "true" } } } },
  SmallOsdsGetMorePgs: {
    start: {
      spec: {
        cephVersion: { ...image("21.2.0").cephVersion, allowUnsupported: true },
        resources: { osd: { requests: { memory: "2Gi" } } },
      },
    },
  },
  RequestAboveLimit: {
    change: { resources: { cleanup: { limits: { memory: "1Gi" }, requests: { memory: "2Gi" } } } },
  },
  DiskLossFillsAnother: {
    start: {
      nodes: 3,
      devices: { node1: ["sdb", "sdc"], node2: ["sdb", "sdc"], node3: ["sdb", "sdc"] },
    },
    used: 0.5,
    ...pool({ failureDomain: "host", replicated: { size: 3 } }),
  },
  WeightBelowSize: {
    start: { devices: { node1: ["sdb", "sdc"] } },
    used: 0.3,
    inCeph: (ceph) => reweightOsd(ceph, 0, 0.002),
    ...pool({ replicated: { size: 2 } }),
  },
  DependsOnOneNode: {
    start: {
      nodes: 3,
      devices: { node1: ["sdb", "sdc"], node2: ["sdb"], node3: ["sdb"] },
      spec: { mon: { count: 3 } },
    },
    ...pool({ replicated: { size: 3 } }),
  },
  NetworkLeftInCeph: {
    inCeph: (ceph) => configSet(ceph, "global", "cluster_network", "203.0.113.0/24"),
    ...pool({ replicated: { size: 1, requireSafeReplicaSize: false } }),
  },
  KernelsLackRule: pool({
    erasureCoded: {
      dataChunks: 4,
      codingChunks: 2,
      crushNumFailureDomains: 3,
      crushOSDsPerFailureDomain: 2,
    },
  }),
  PoolSpansHardDisks: {
    start: { devices: { node1: ["sdb", "sdc"] }, disks: { node1: "sdb:1000@ssd sdc:8000" } },
    ...pool({ replicated: { size: 2 } }),
  },
  MinSizeTooLow: {
    start: { devices: { node1: ["sdb", "sdc", "sdd"] } },
    ...pool({ replicated: { size: 3 }, parameters: { min_size: "1" } }),
  },
  OneCodingChunk: {
    start: { devices: { node1: ["sdb", "sdc", "sdd"] } },
    ...pool({ erasureCoded: { dataChunks: 2, codingChunks: 1 } }),
  },
  NfsAddressCanChange: {
    start: { spec: { network: { provider: "host" } } },
    object: [CephNFS, objectOf(CephNFS, "share", { server: { active: 1 } })],
  },
  ExternalStoreOverHttp: {
    object: [
      CephObjectStore,
      objectOf(CephObjectStore, "store", {
        gateway: { port: 80, securePort: 443, externalRgwEndpoints: [{ ip: "192.0.2.1" }] },
      }),
    ],
  },
  ClassLacksParameter: rbdClass({}),
  ImageFeaturesRefused: rbdClass({ ...secretsOf("rbd"), imageFeatures: "layering,fast-diff" }),
  ClassHasPoolSetting: rbdClass({ ...secretsOf("rbd"), compression_mode: "aggressive" }),
  ClassNamesWrongSecret: rbdClass(secretsOf("cephfs")),
};

/** A cluster with the sample, and what the operator and each command say about it. */
async function sceneOf(code: HazardCode) {
  const { start, change, override, object, inCeph, zones = [], used = 0 } = samples[code];
  const operator = hazardRules[code].under === "rook" ? "rook" : "jackdaw";
  const world = await createTestWorld({
    nodes: 1,
    devices: { node1: ["sdb"] },
    ...start,
    spec: { ...small, ...start?.spec },
  });
  const { kube, ceph: connector, clock } = world;
  await kube.create(Deployment, operatorDeployment(operator === "rook" ? "Rook" : "Jackdaw"));
  for (const [index, zone] of zones.entries()) {
    const labels = { [zoneLabel]: zone };
    await kube.mergePatch(Node, { name: `node${index + 1}` }, { metadata: { labels } });
  }
  await world.settle();
  const overrideKey = keyOf("rook-config-override");
  if (change) await kube.mergePatch(CephCluster, keyOf(namespace), { spec: change });
  if (override) await kube.mergePatch(ConfigMap, overrideKey, { data: { config: override } });
  if (object) await kube.create(...object);
  await inCeph?.(connector.admin());
  await samples[code].arrange?.(world);
  for (const osd of connector.state()?.osds.values() ?? []) osd.used = used;

  const inFiles = async () => {
    const { apiVersion, kind, metadata, spec } = await world.cluster();
    const { name, annotations } = metadata;
    const cluster = { apiVersion, kind, metadata: { name, namespace, annotations }, spec };
    const documents = [cluster, await kube.get(ConfigMap, overrideKey), object?.[1] ?? {}];
    const text = documents.map((each) => stringify(each, { version: "1.1" })).join("---\n");
    return (await checkFiles([{ name: "a.yaml", text, isFound: true }], resources, operator))
      .findings;
  };
  const ofOperator = async () => {
    const children = [
      ...(await kube.list(CephBlockPool)),
      ...(await kube.list(CephObjectStore)),
      ...(await kube.list(CephNFS)),
    ];
    return [await world.cluster(), ...children]
      .flatMap(({ status }) => status?.conditions?.map(({ message }) => message) ?? [])
      .join("\n");
  };
  const ask = async () => {
    // Ceph itself refuses the pool of this hazard
    await world.settle({ failingSteps: code === "KernelsLackRule" ? ["pool"] : [] });
    const nodes = await kube.list(Node);
    const sources = { kube, connector, operator, operatorNamespace: namespace, nodes } as const;
    const { problems } = decideChecked(await observe({ kube, connector, clock, namespace }));
    const withCode = (each: { readonly code?: string | undefined }) => each.code === code;
    const { hazards, hidden = [] } = await observeHazards(sources, await world.cluster());
    return {
      check: hazards.filter(withCode),
      hidden: hidden.filter(withCode),
      files: (await inFiles()).filter(withCode),
      status: problems.filter(withCode),
      quoted: problems.filter((each) => ["AtRisk", "Remark"].includes(each.code)),
      plan: (await clusterWarnings(kube, sources)).filter((each) => each.includes(`[${code}`)),
      operator: await ofOperator(),
    };
  };
  const accept = (word: string = code) =>
    kube.mergePatch(CephCluster, keyOf(namespace), {
      metadata: { annotations: { [acceptAnnotation]: `Other, ${word}` } },
    });
  return { world, ask, accept };
}

describe("the operator and the commands agree", () => {
  test.each(Object.keys(samples) as HazardCode[])("on %s, and on its acceptance", async (code) => {
    const { under, needs } = hazardRules[code];
    const { ask, accept } = await sceneOf(code);

    const said = await ask();
    const message = said.check[0]?.summary ?? "nothing";
    const withMessage = expect.stringContaining(message);
    expect(said.check).toHaveLength(1);
    expect(said.status).toEqual([expect.objectContaining({ summary: withMessage })]);
    // the status does not also quote the operator
    expect(said.quoted.map(({ summary }) => summary)).not.toContainEqual(withMessage);
    // files do not show the nodes
    const inFiles = needs === "cluster" ? [] : [message.replace(", as on node1", "")];
    expect(said.files.map((each) => each.message)).toEqual(inFiles);
    // both are Jackdaw
    expect(said.plan).toEqual(under === "rook" ? [] : [withMessage]);
    expect(said.operator.includes(message)).toBe(under !== "rook");

    await accept();
    const accepted = await ask();
    expect(accepted).toMatchObject({ check: [], files: [], status: [], plan: [] });
    expect(accepted.operator).not.toContain(message);
    expect(accepted.hidden).toMatchObject([{ summary: message }]);
  });

  test("that an acceptance with a cause holds only for that cause", async () => {
    const { ask, accept } = await sceneOf("CephVersionFaulty");

    await accept("CephVersionFaulty=19.2.3");
    const harm = expect.stringContaining("bypass of cephx");
    expect(await ask()).toMatchObject({
      check: [{ acceptance: "CephVersionFaulty=CVE-2025-30156" }],
      files: [{ message: harm }],
      status: [{ summary: harm }],
      plan: [harm],
      operator: harm,
    });

    await accept("CephVersionFaulty=CVE-2025-30156");
    const accepted = await ask();
    expect(accepted).toMatchObject({ check: [], hidden: [], files: [], status: [], plan: [] });
    expect(accepted.operator).not.toEqual(harm);
  });
});

test("the status names a low min_size that is in no spec, unless Ceph has set it for a lost site", async () => {
  const { kube, world } = await statusScene();
  for (const name of ["images", ".mgr"]) await setPool(world.ceph.admin(), name, "min_size", "1");
  const problems = async () =>
    decideChecked(await observe({ kube, connector: world.ceph, clock: world.clock, namespace }))
      .problems;

  expect(await problems()).toMatchObject([
    { code: "MinSizeTooLow", summary: expect.stringContaining("pools .mgr and images") },
  ]);

  const pools = world.ceph.state()?.pools ?? [];
  const oneSite = { peering_crush_bucket_count: 1, peering_crush_bucket_target: 2 };
  for (const [index, each] of pools.entries()) pools[index] = { ...each, ...oneSite };
  expect(await problems()).toEqual([]);
});

test("without a mgr, only the space is not checked, and no question waits for one", async () => {
  const { world } = await sceneOf("PoolSpansHardDisks");
  await world.settle();
  const { kube, ceph: connector } = world;
  const state = connector.state();
  if (state) state.mgrs = [];
  const sources = { kube, connector, operatorNamespace: namespace, nodes: [] };

  const seen = await observeHazards({ ...sources, operator: "jackdaw" }, await world.cluster());

  expect(seen).toMatchObject({ silent: "mgr", hazards: [{ code: "PoolSpansHardDisks" }] });
});

test("for a user without exec, the right is named, and Ceph does not count as silent", async () => {
  const { world } = await sceneOf("PoolSpansHardDisks");
  const refusal = new CephError("unreachable", "osd crush dump", 'pods "mon-a" is forbidden');
  const refusing = { command: () => Promise.reject(refusal), close: async () => {} };
  const connector = { ...world.ceph, connect: () => refusing };
  const sources = { kube: world.kube, connector, operatorNamespace: namespace, nodes: [] };

  const seen = await observeHazards({ ...sources, operator: "jackdaw" }, await world.cluster());

  expect(seen).toMatchObject({ silent: undefined, refused: { resource: "pods/exec" } });
});

test("Ceph refuses a pool with an MSR rule, and the status warns against Ceph's advice", async () => {
  const { operator } = await (await sceneOf("KernelsLackRule")).ask();

  expect(operator).toMatch(/require_min_compat_client is luminous.*warning: .*do not raise/);
});

test("the status names moved primaries as a cause of hanging volumes", async () => {
  const { kube, world } = await statusScene();
  const seen = await observe({ kube, connector: world.ceph, clock: world.clock, namespace });
  const osdMap = { ...(await osdDump(world.ceph.admin())), pg_upmap_primaries: [{ pgid: "2.1" }] };

  const { problems } = decideChecked({ ...seen, applications: { ...seen.applications, osdMap } });

  expect(problems).toMatchObject([{ code: "PrimariesMoved", severity: "warning" }]);
});
