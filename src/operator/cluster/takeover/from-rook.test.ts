import { beforeAll, beforeEach, describe, expect, test } from "@jest/globals";
import {
  type CrashWorld,
  type CrashWorldState,
  clusterKey,
  createCrashWorld,
} from "../../../../test/crash/crash-world.ts";
import { watchRestarts } from "../../../../test/crash/restarts.ts";
import {
  hasNothingOfRook,
  letRookWrite,
  recordedKinds,
} from "../../../../test/crash/rook-objects.ts";
import { smallCluster } from "../../../../test/crash/small-cluster.ts";
import { editObject, setClusterSpec, withMetadata } from "../../../../test/crash/user-acts.ts";
import { installDriver } from "../../../../test/support/csi-drivers.ts";
import { explainPlan } from "../../../cli/commands/plan/explain.ts";
import { exitCodeOf, makePlan } from "../../../cli/commands/plan/make-plan.ts";
import { ConfigMap, Deployment, Node, type PodSpec } from "../../../library/kube/kinds.ts";
import type { Kind, KubeObject, ManagedFields } from "../../../library/kube/object.ts";
import { CephCluster } from "../../api/ceph-cluster/ceph-cluster.ts";

const { namespace } = clusterKey;
const mon = "rook-ceph-mon-a";
const mgr = "rook-ceph-mgr-a";
const osd = "rook-ceph-osd-0";

let ofRook: CrashWorldState;
let world: CrashWorld;

beforeAll(async () => {
  const first = createCrashWorld({ fault: { type: "none" }, nodes: 1 });
  first.startOperator();
  first.user.create(CephCluster, smallCluster());
  await first.settle();
  first.stopOperators();
  first.byUser(() => letRookWrite(first));
  await first.settle();
  ofRook = first.save();
});
beforeEach(async () => {
  world = createCrashWorld({ fault: { type: "none" }, nodes: 1, from: ofRook });
  await world.settle();
});

/** Changes an object as Rook would. */
function rewrite<T extends KubeObject>(kind: Kind<T>, name: string, how: (object: T) => T): void {
  const { store } = world.sim;
  const found = world.user.get(kind, { namespace, name });
  if (found === undefined) throw new Error(`${name} does not exist`);
  world.byUser(() =>
    store.update(store.resource(kind), { ...how(found) } as never, { fieldManager: "rook" }),
  );
}

const withLabels = (labels: Record<string, string>) => (object: Deployment) =>
  withMetadata(object, { labels: { ...object.metadata.labels, ...labels } });

const withPod = (how: (pod: PodSpec) => PodSpec) => (object: Deployment) => {
  const { spec } = object;
  return spec?.template.spec === undefined
    ? object
    : {
        ...object,
        spec: { ...spec, template: { ...spec.template, spec: how(spec.template.spec) } },
      };
};

/** Gives the variable another value in all containers; without a value, removes it. */
const withVariable = (name: string, value?: string) =>
  withPod((pod) => {
    const change = (containers: PodSpec["containers"] = []) =>
      containers.map(({ env = [], ...container }) => ({
        ...container,
        env: [
          ...env.filter((each) => each.name !== name),
          ...(value === undefined ? [] : [{ name, value }]),
        ],
      }));
    return {
      ...pod,
      containers: change(pod.containers),
      initContainers: change(pod.initContainers),
    };
  });

const onClaim = withLabels({ "ceph.rook.io/pvc": "set1-data-0abcde" });
const withoutLvm = "encrypted or with a metadata device, on a node's devices without LVM";

/** What became of the field managers of all objects. */
const losses: readonly (readonly [
  string,
  (entries: readonly ManagedFields[]) => ManagedFields[],
])[] = [
  [
    "were restored from a backup",
    (entries) =>
      entries.map((entry) => (entry.manager === "rook" ? { ...entry, manager: "velero" } : entry)),
  ],
  ["have no field managers", () => [{}]],
];

function lose(how: (typeof losses)[number][1]): void {
  for (const kind of recordedKinds)
    for (const { metadata } of world.user.list(kind, namespace))
      rewrite(kind, metadata.name ?? "", (object) => ({
        ...object,
        metadata: { ...object.metadata, managedFields: how(metadata.managedFields ?? []) },
      }));
}

const ready = () =>
  world.user.get(CephCluster, clusterKey)?.status?.conditions?.find(({ type }) => type === "Ready");
const plan = () =>
  makePlan({
    kube: world.kube,
    connector: world.sim.ceph,
    now: world.clock.now(),
    random: (count) => new Uint8Array(count),
    operatorNamespace: namespace,
    deviceIntervalMs: 0,
  });

async function takeOver(): Promise<void> {
  await world.settle();
  const restarts = watchRestarts(world);
  world.startOperator();
  await world.settle();
  restarts.end();
  expect([ready()?.status, hasNothingOfRook(world), ...restarts.problems()]).toEqual([
    "True",
    undefined,
  ]);
}

/** Expects that the operator changes no Deployment, and says why in the status and in a plan. */
async function expectRefusal(why: string): Promise<void> {
  await world.clock.advance(60_000);
  const specs = () => world.user.list(Deployment, namespace).map(({ spec }) => spec);
  const before = specs();
  const made = await plan();
  world.startOperator();
  await world.clock.advance(30_000);
  world.stopOperators();

  expect(ready()).toMatchObject({
    status: "False",
    reason: "DaemonsNotSupported",
    message: expect.stringContaining(why),
  });
  expect(specs()).toEqual(before);
  expect(explainPlan(made)).toContain(
    `The operator would refuse to take over:\n  CephCluster rook-ceph/rook-ceph: ${ready()?.message ?? ""}`,
  );
  expect(exitCodeOf(made)).toBe(1);
}

describe.each(losses)("objects of Rook that %s", (_, how) => {
  test("are taken over whole, with one restart of each daemon", async () => {
    lose(how);

    await takeOver();
  });

  test("are taken over whole after an update of Rook", async () => {
    lose(how);
    for (const name of [mon, mgr, osd])
      rewrite(Deployment, name, withLabels({ "rook-version": "v1.20.7" }));

    await takeOver();
  });

  test("stay as they are if an OSD has a metadata device without LVM", async () => {
    rewrite(Deployment, osd, withVariable("ROOK_METADATA_DEVICE", "/dev/sdc"));
    lose(how);

    await expectRefusal(`osd.0 (${withoutLvm})`);
  });
});

describe("the operator leaves a cluster to Rook", () => {
  test.each([
    [
      "on a claim, from before Rook recorded the mode",
      (one: Deployment) => withVariable("ROOK_CV_MODE")(onClaim(one)),
      "on LVM volumes inside PVCs",
    ],
    [
      "whose passphrase KMIP has",
      (one: Deployment) => withVariable("KMS_PROVIDER", "kmip")(onClaim(one)),
      "with a passphrase in a KMS other than Vault",
    ],
    [
      "from before Rook labelled encryption",
      withVariable("ROOK_BLOCK_PATH", "/dev/mapper/a-block-dmcrypt"),
      withoutLvm,
    ],
  ])("with an OSD %s", async (_, how, what) => {
    rewrite(Deployment, osd, how);

    await expectRefusal(`osd.0 (${what})`);
  });

  test("whose daemons select their nodes by another label than the hostname", async () => {
    const node = world.user.get(Node, { name: "node1" });
    if (node === undefined) throw new Error("node1 does not exist");
    world.user.change(Node, node, (each) =>
      withMetadata(each, { labels: { ...each.metadata.labels, "example.com/slot": "slot1" } }),
    );
    for (const name of [mon, osd])
      rewrite(
        Deployment,
        name,
        withPod((pod) => ({ ...pod, nodeSelector: { "example.com/slot": "slot1" } })),
      );

    await expectRefusal(
      "mon.a and osd.0 (placed by the node label example.com/slot, not by hostname)",
    );
  });

  test("that Rook forces onto the host network", async () => {
    for (const name of [mgr, osd])
      rewrite(
        Deployment,
        name,
        withPod((pod) => ({ ...pod, hostNetwork: true })),
      );

    await expectRefusal("set spec.network.provider to host");
  });
});

describe("a cluster of Rook 1.19", () => {
  const letDriversRead = () => {
    const entry =
      world.user.get(ConfigMap, { namespace, name: "rook-ceph-mon-endpoints" })?.data?.[
        "csi-cluster-config-json"
      ] ?? "";
    rewrite(ConfigMap, "rook-ceph-csi-config", (map) => ({
      ...map,
      data: { "csi-cluster-config-json": entry },
    }));
  };
  beforeEach(() => {
    for (const name of [mon, mgr, osd])
      rewrite(Deployment, name, withLabels({ "rook-version": "v1.19.5" }));
  });

  test("is refused if Rook runs the CSI drivers itself", async () => {
    letDriversRead();

    await expectRefusal("Rook v1.19.5 runs the CSI drivers without ceph-csi-operator");
  });

  test("is taken over if ceph-csi-operator runs them", async () => {
    letDriversRead();
    for (const [kind, object] of installDriver(namespace)) world.user.create(kind, object);

    await takeOver();
  });

  test("is taken over without CSI drivers, with a warning in the plan", async () => {
    expect((await plan()).warnings).toEqual([expect.stringContaining("Rook v1.19.5 runs it")]);

    await takeOver();
  });
});

test("a cluster whose spec labels its OSDs as encrypted stays managed", async () => {
  await takeOver();
  setClusterSpec(world, { labels: { osd: { encrypted: "true" } } });
  await world.settle();

  expect(ready()?.status).toBe("True");
});

test("the plan and the status name what Rook reads besides the spec, until it is gone", async () => {
  const create = (name: string, labels: Record<string, string>) =>
    world.user.create(ConfigMap, {
      apiVersion: "v1",
      kind: "ConfigMap",
      metadata: { namespace, name, labels },
      data: { config: "a" },
    });
  const maps = [
    create("rook-ceph-osd-env-override", {}),
    create("rook-config-override-node1", { "node.config.rook.io/osd": "" }),
  ];
  create("rook-config-override-backup", {});
  const node = world.user.get(Node, { name: "node1" });
  if (node === undefined) throw new Error("node1 does not exist");
  world.user.change(Node, node, (each) =>
    withMetadata(each, { labels: { ...each.metadata.labels, "osd.rook.io/device-class": "ssd" } }),
  );
  setClusterSpec(world, {
    annotations: { osd: { TCMALLOC_MAX_TOTAL_THREAD_CACHE_BYTES: "128Mi" } },
  });
  const named = [
    "ConfigMap rook-ceph-osd-env-override has no effect",
    "ceph.conf for single nodes has no effect (ConfigMap rook-config-override-node1)",
    "label osd.rook.io/device-class has no effect on new OSDs of node1",
    "annotation TCMALLOC_MAX_TOTAL_THREAD_CACHE_BYTES in spec.annotations has no effect",
  ];

  expect((await plan()).warnings).toEqual(named.map((each) => expect.stringContaining(each)));
  await takeOver();
  // the message of Ready has only the first findings
  const findings = () =>
    world.user
      .get(CephCluster, clusterKey)
      ?.status?.conditions?.find(({ type }) => type === "Progressing")?.message;
  for (const each of named) expect(findings()).toContain(each);

  for (const map of maps) world.user.remove(ConfigMap, map);
  editObject(world, CephCluster, clusterKey.name, ({ spec, ...cluster }) => ({
    ...cluster,
    spec: {
      ...spec,
      annotations: {},
      storage: { ...spec.storage, config: { deviceClass: "ssd" } },
    },
  }));
  await world.settle();
  expect(findings()).not.toContain("has no effect");
});
