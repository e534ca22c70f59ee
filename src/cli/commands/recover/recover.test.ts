import { describe, expect, test } from "@jest/globals";
import {
  createRecoveryScene,
  patchSpec,
  type RecoveryScene,
} from "../../../../test/support/recovery-scene.ts";
import {
  ConfigMap,
  Deployment,
  Node,
  PersistentVolumeClaim,
  Pod,
  Secret,
  Service,
} from "../../../library/kube/index.ts";
import { identityOf } from "../../../operator/daemons/identity.ts";
import { readFlags } from "../../frame/read-flags.ts";
import { commands } from "../index.ts";
import { readRecoveryFlags } from "./run.ts";

const namespace = "rook-ceph";
const hostnames = ["node1", "node2", "node3"];
const old = "11111111-2222-4333-8444-555555555555";
const pause = "create ConfigMap jackdaw-recovery";

async function changed(
  change: (scene: RecoveryScene) => unknown,
  fsid?: string,
  isOnClaims = false,
): Promise<RecoveryScene> {
  const scene = await createRecoveryScene(fsid, isOnClaims);
  await change(scene);
  return scene;
}

const onClaims = (change: (scene: RecoveryScene) => unknown = () => {}, fsid?: string) =>
  changed(change, fsid, true);
const monClaims = ["a", "b", "c"].map((id) => `pvc/rook-ceph-mon-${id}`);

const loseStores =
  (...lost: string[]) =>
  ({ node }: RecoveryScene) => {
    for (const hostname of lost) node(hostname).stores = [];
  };

async function loseSecret({ world: { kube }, node, monPlaces }: RecoveryScene): Promise<void> {
  for (const each of monPlaces.map(node))
    each.stores = each.stores.map((store) => ({ ...store, state: "inQuorum" }));
  await kube.mergePatch(
    Secret,
    { namespace, name: "rook-ceph-mon" },
    { metadata: { finalizers: null } },
  );
  await kube.delete(Secret, { namespace, name: "rook-ceph-mon" });
}

/** All that the command decides about. */
async function endOf({ world, node, monPlaces }: RecoveryScene) {
  const secret = await world.kube.get(Secret, { namespace, name: "rook-ceph-mon" });
  const services = await world.kube.list(Service, { namespace, labels: { app: "rook-ceph-mon" } });
  return {
    identity: secret && identityOf(secret),
    endpoints: (await world.kube.get(ConfigMap, { namespace, name: "rook-ceph-mon-endpoints" }))
      ?.data?.["data"],
    services: services.map(({ metadata, spec }) => `${metadata.name}=${spec?.clusterIP}`),
    daemons: (await world.names(Deployment))
      .filter((name) => /-(mon|mgr|osd)-/.test(name))
      .map((name) => name.slice("rook-ceph-".length)),
    stopped: (await world.kube.list(Deployment, { namespace }))
      .filter(({ spec }) => spec?.replicas === 0)
      .map(({ metadata }) => metadata.name),
    isPaused: (await world.names(ConfigMap)).includes("jackdaw-recovery"),
    stores: hostnames.map((hostname) =>
      node(hostname).stores.map(({ name, mons }) => ({ name, mons })),
    ),
    aside: monPlaces.flatMap((place) => node(place).aside),
    claims: await world.names(PersistentVolumeClaim),
  };
}

function outdateStores({ node }: RecoveryScene): void {
  for (const each of hostnames.map(node))
    each.stores = each.stores.map((store) => ({ ...store, osdEpoch: 40 }));
}

/** osd.1 has its label, and only opening it shows that it is damaged. */
function breakOsd({ node }: RecoveryScene): void {
  node("node2").osds = node("node2").osds.map(({ epoch: _lost, ...osd }) => osd);
}

const disasters = {
  "a lost Secret": () => changed(loseSecret),
  "a lost quorum": () => changed(loseStores("node1", "node2")),
  "an empty cluster in place of the old one": () => changed(() => {}, old),
  "lost stores": () => changed(loseStores(...hostnames)),
  "a lost Secret, on claims": () => onClaims(loseSecret),
  "a lost quorum, on claims": () => onClaims(loseStores(...monClaims.slice(0, 2))),
  "restored claims of another cluster": () => onClaims(() => {}, old),
  "lost stores, on claims": () => onClaims(loseStores(...monClaims)),
};

describe.each(Object.entries(disasters))("the recovery from %s", (_name, happen) => {
  test("begins with the pause, ends it last, and ends the same if it is killed after any write", async () => {
    const whole = await happen();
    await whole.run();
    const end = await endOf(whole);
    expect([whole.writes[0], whole.writes.at(-1)]).toEqual([
      pause,
      "delete ConfigMap jackdaw-recovery",
    ]);
    expect(end).toMatchObject({
      isPaused: false,
      stopped: [],
      identity: { monKey: "key-of-mons", adminKey: "key-of-admin" },
    });

    for (let killAfter = 1; killAfter < whole.writes.length; killAfter += 1) {
      const scene = await happen();
      await expect(scene.run({ killAfter })).rejects.toThrow("killed");
      await scene.run();
      expect({ after: whole.writes[killAfter - 1], ...(await endOf(scene)) }).toEqual({
        after: whole.writes[killAfter - 1],
        ...end,
      });
    }
  }, 120_000);

  test("changes nothing in a dry run, or if the user declines", async () => {
    const scene = await happen();

    expect([
      await scene.run({ isDryRun: true }),
      await scene.run({ confirm: async () => false }),
    ]).toEqual([true, false]);

    expect(scene.writes).toEqual([]);
    expect(scene.said).toContainEqual(
      expect.stringMatching(/^To recover cluster \S+, the command will:$/),
    );
    await scene.world.clock.advance(5000);
    expect((await scene.world.names(Pod)).filter((name) => name.startsWith("jackdaw-"))).toEqual(
      [],
    );
  });
});

test("a lost Secret stops no daemon", async () => {
  const scene = await disasters["a lost Secret"]();
  await scene.run();
  expect(scene.writes.filter((write) => !/Secret|jackdaw-recovery/.test(write))).toEqual([]);
});

test("after a lost quorum, the new mon has the address of the last one, and the OSDs go on", async () => {
  const scene = await disasters["a lost quorum"]();
  const address = scene.node("node3").stores[0]?.mons["c"];

  await scene.run();

  expect(await endOf(scene)).toMatchObject({
    endpoints: `d=${address}:6789`,
    services: [`rook-ceph-mon-d=${address}`],
    aside: ["c"],
    stores: [[], [], [{ name: "d", mons: { d: address } }]],
    daemons: ["osd-0", "osd-1", "osd-2"],
  });
  expect(scene.said).toContainEqual(expect.stringContaining("no readable store of mon a, b."));
});

test("the daemons of an empty cluster go, and a mon gets another address if Kubernetes refuses its former one", async () => {
  const scene = await changed(({ node }) => {
    node("node1").stores = node("node1").stores.map((store) => ({
      ...store,
      mons: { ...store.mons, a: "203.0.113.1" },
    }));
  }, old);

  await scene.run();

  const { identity, daemons, endpoints, services } = await endOf(scene);
  expect({ fsid: identity?.fsid, daemons }).toEqual({
    fsid: old,
    daemons: ["osd-0", "osd-1", "osd-2"],
  });
  expect(`rook-ceph-mon-${endpoints}`).toBe(`${services.join()}:6789`);
  expect(endpoints).not.toContain("203.0.113.1");
});

test("a rebuild leaves out the disk of a removed OSD", async () => {
  const scene = await disasters["lost stores"]();
  const { osds } = scene.node("node3");
  osds.push(...osds.map((osd) => ({ ...osd, id: 0, uuid: "removed", epoch: 20 })));

  await scene.run();

  expect(scene.node("node1").rebuiltFrom).toBe("u0u1u2");
});

test("a store that only the opened OSDs show to be too old is rebuilt on request", async () => {
  const scene = await changed(outdateStores);
  await expect(scene.run()).rejects.toThrow("rebuild one from the OSDs with --rebuild");

  expect(await scene.run({ mayRebuild: true })).toBe(true);

  expect(scene.said).toEqual(
    expect.arrayContaining(["Stopping all daemons …", "The command could not bring back:"]),
  );
  expect(await endOf(scene)).toMatchObject({ aside: ["a", "b", "c"], isPaused: false });
});

test("a quorum that returns while the user is asked is not stopped", async () => {
  const scene = await createRecoveryScene();
  const confirm = async () => {
    for (const each of hostnames.map(scene.node))
      each.stores = each.stores.map((store) => ({ ...store, state: "inQuorum" }));
    return true;
  };

  await scene.run({ confirm });

  expect((await endOf(scene)).daemons).toEqual(expect.arrayContaining(["mon-a", "mon-b", "mon-c"]));
});

test("after a refused rebuild is given up, mons without a store still form no empty cluster", async () => {
  const scene = await disasters["lost stores"]();
  const { kube } = scene.world;
  breakOsd(scene);
  await expect(scene.run()).rejects.toThrow("cannot read osd.1");

  await kube.delete(ConfigMap, { namespace, name: "jackdaw-recovery" });
  await scene.world.reconcile({ namespace, name: "rook-ceph" });

  expect(
    (await kube.get(Secret, { namespace, name: "rook-ceph-config" }))?.data?.["mon_cluster_exists"],
  ).toBe(btoa("true"));
});

test("a rebuild stops an OSD with Rook's arguments, and starts none that a user has stopped", async () => {
  const scene = await disasters["lost stores"]();
  const { kube } = scene.world;
  const containers = [{ name: "osd", image: "quay.io/ceph/ceph:v20.2.4", args: ["--fsid", old] }];
  await kube.mergePatch(
    Deployment,
    { namespace, name: "rook-ceph-osd-0" },
    { spec: { template: { spec: { containers } } } },
  );
  await kube.mergePatch(
    Deployment,
    { namespace, name: "rook-ceph-osd-1" },
    { spec: { replicas: 0 } },
  );

  await scene.run();

  expect(scene.writes.filter((write) => write.includes("-osd-0"))).toEqual(
    Array(2).fill("apply Deployment rook-ceph-osd-0"),
  );
  expect((await endOf(scene)).stopped).toEqual(["rook-ceph-osd-1"]);
});

describe("on claims", () => {
  const podsOf = ({ world }: RecoveryScene, app: string) =>
    world.kube.list(Pod, { namespace, labels: { app } });
  const claimOf = ({ spec }: Pod) =>
    spec?.volumes?.find((volume) => volume.persistentVolumeClaim)?.persistentVolumeClaim?.claimName;
  const placesOf = (pods: Pod[]) =>
    pods
      .flatMap((pod) => (claimOf(pod) ? [`${claimOf(pod)} on ${pod.spec?.nodeName}`] : []))
      .sort();

  test("each claim is read on the node that has it attached", async () => {
    const scene = await disasters["a lost quorum, on claims"]();
    const daemons = [
      ...(await podsOf(scene, "rook-ceph-mon")),
      ...(await podsOf(scene, "rook-ceph-osd")),
    ];

    await expect(scene.run({ killAfter: 1 })).rejects.toThrow("killed");

    expect(placesOf(daemons)).toHaveLength(6);
    expect(placesOf(await podsOf(scene, "jackdaw-recover"))).toEqual(placesOf(daemons));
  });

  test("the operator starts the new mon in the folder that has its store, and all claims stay", async () => {
    const scene = await disasters["a lost quorum, on claims"]();
    const { claims } = await endOf(scene);

    await scene.run();
    await scene.world.reconcile({ namespace, name: "rook-ceph" });

    const pod = (await scene.world.kube.get(Deployment, { namespace, name: "rook-ceph-mon-d" }))
      ?.spec?.template.spec;
    expect(pod?.volumes).toContainEqual(
      expect.objectContaining({
        hostPath: expect.objectContaining({ path: "/var/lib/rook/mon-d/data" }),
      }),
    );
    expect(scene.node(pod?.nodeSelector?.["kubernetes.io/hostname"] ?? "").stores).toMatchObject([
      { name: "d" },
    ]);
    expect(await endOf(scene)).toMatchObject({ claims, aside: ["c"] });
    expect(scene.said.at(-1)).toMatch(
      /delete them once .*: rook-ceph-mon-a, rook-ceph-mon-b, rook-ceph-mon-c$/,
    );
  });

  test("a rebuild takes each OSD once, although a node sees Rook's local volume as its disk", async () => {
    const scene = await disasters["lost stores, on claims"]();
    scene.node("node2").osds = scene.node(scene.osdPlaces[0] ?? "").osds;

    await scene.run();

    expect(scene.node("node1").rebuiltFrom).toBe("u0u1u2");
  });

  test("a mon's claim without a volume is refused, also without labels, and no new mon gets its name", async () => {
    const scene = await disasters["a lost quorum, on claims"]();
    const spec = {
      storageClassName: "missing",
      accessModes: ["ReadWriteOnce"],
      resources: { requests: { storage: "1Gi" } },
    };
    const metadata = { namespace, name: "rook-ceph-mon-f" };
    await scene.world.kube.create(PersistentVolumeClaim, {
      apiVersion: "v1",
      kind: "PersistentVolumeClaim",
      metadata,
      spec,
    });
    await expect(scene.run()).rejects.toThrow(
      "pvc/rook-ceph-mon-f may have the freshest mon store, but is not Bound",
    );

    await scene.run({ without: ["pvc/rook-ceph-mon-f"] });

    expect((await endOf(scene)).endpoints).toMatch(/^g=/);
  });

  test("a mon's claim that is being deleted is refused while its Pod still keeps it", async () => {
    const scene = await onClaims(({ world }) =>
      world.kube.delete(PersistentVolumeClaim, { namespace, name: "rook-ceph-mon-c" }),
    );
    await expect(scene.run()).rejects.toThrow("Kubernetes is deleting PVC rook-ceph-mon-c");
  });

  test("on the host network, the spec must not ask for claims", async () => {
    const scene = await onClaims((each) => patchSpec(each, { network: { provider: "host" } }));
    await expect(scene.run()).rejects.toThrow("remove each volumeClaimTemplate below spec.mon");
    await patchSpec(scene, { mon: { volumeClaimTemplate: null } });
    expect(await scene.run()).toBe(true);
  });
});

test("the last mon's belief in its quorum counts only if it outlasts the lease", async () => {
  const scene = await disasters["a lost quorum"]();
  const last = scene.node("node3");
  const { stores } = last;
  last.stores = stores.map((store) => ({ ...store, state: "inQuorum" }));
  scene.world.clock.after(15_000, () => Object.assign(last, { stores }));

  await scene.run();

  expect((await endOf(scene)).endpoints).toMatch(/^d=/);
});

test("a quorum stays although its OSDs always get a new map between the looks at the nodes", async () => {
  const scene = await disasters["a lost Secret"]();
  const setEpoch = (epoch: number) => {
    for (const each of hostnames.map(scene.node)) {
      each.stores = each.stores.map((store) => ({ ...store, osdEpoch: epoch }));
      Object.assign(each, {
        areRunning: true,
        osds: each.osds.map((osd) => ({ ...osd, epoch: epoch + 1 })),
      });
    }
  };
  setEpoch(50);
  scene.world.clock.after(15_000, () => setEpoch(60));

  await scene.run({ mayRebuild: true });

  expect(scene.writes.filter((write) => !/Secret|jackdaw-recovery/.test(write))).toEqual([]);
});

test("a rebuilt store is on a node that takes mons", async () => {
  const scene = await disasters["lost stores"]();
  await scene.world.kube.mergePatch(
    Node,
    { name: "node1" },
    { spec: { taints: [{ key: "disks-only", effect: "NoSchedule" }] } },
  );

  await scene.run();

  expect((await endOf(scene)).stores.map(({ length }) => length)).toEqual([0, 1, 0]);
});

test("a dry run leaves the Pods of a recovery alone", async () => {
  const scene = await disasters["a lost quorum"]();
  const pods = async () =>
    (await scene.world.names(Pod)).filter((name) => name.startsWith("jackdaw-recover"));
  await expect(scene.run({ killAfter: 1 })).rejects.toThrow("killed");

  await scene.run({ isDryRun: true });
  await scene.world.clock.advance(5000);

  expect(await pods()).toHaveLength(3);
});

test("without a CephCluster, the command only pauses the operator", async () => {
  const scene = await createRecoveryScene();
  await expect(scene.run({ namespace: "default" })).rejects.toThrow("now create the CephCluster");
  expect(scene.writes).toEqual([pause]);
});

describe("the command refuses", () => {
  const cutOff = ({ world }: RecoveryScene) =>
    world.kube.mergePatch(
      Node,
      { name: "node1" },
      { status: { conditions: [{ type: "Ready", status: "Unknown" }] } },
      { subresource: "status" },
    );

  test("a cluster that has external mons", async () => {
    const scene = await changed((each) => patchSpec(each, { mon: { externalMonIDs: ["x"] } }));
    await expect(scene.run()).rejects.toThrow(
      "CephCluster rook-ceph has external mons; this command cannot recover such a cluster",
    );
  });

  test("a name in --without that it does not know", async () => {
    const scene = await createRecoveryScene();
    await expect(scene.run({ without: ["osd.1", "2"] })).rejects.toThrow(
      '--without has "2", which is no Node; give hostnames',
    );
  });

  test("while a node is not Ready", async () => {
    const scene = await changed(cutOff);
    await expect(scene.run()).rejects.toThrow("bring back node1, or continue with --without node1");
  });

  test("while a mon may run on a node that is cut off", async () => {
    const scene = await changed(cutOff);
    await expect(scene.run({ without: ["node1", "osd.0"] })).rejects.toThrow(
      /rook-ceph-mon-\S+ may still run on node node1/,
    );
    expect(scene.writes).toEqual([]);
  });

  test("while a mon runs that Kubernetes does not know", async () => {
    const scene = await changed(({ node }) => {
      node("node2").stores = node("node2").stores.map((store) => ({ ...store, state: "running" }));
    });
    await expect(scene.run()).rejects.toThrow("mon b still runs on node node2");
  });

  test("until the operator has seen the pause", async () => {
    const scene = await disasters["a lost quorum"]();
    await expect(scene.run({ hasOperator: false })).rejects.toThrow(
      "does not show the recovery; check that the operator runs",
    );
    expect(scene.writes).toEqual([pause]);
  });

  test("a rebuild that the user has not confirmed", async () => {
    const scene = await changed(outdateStores);
    const answers = [true, false];
    await expect(
      scene.run({ mayRebuild: true, confirm: async () => answers.shift() === true }),
    ).rejects.toThrow("is not finished");
    expect(scene.said).not.toContain("Stopping all daemons …");
  });

  test("a rebuild without an OSD of the newest map", async () => {
    const scene = await disasters["lost stores"]();
    breakOsd(scene);
    await expect(scene.run()).rejects.toThrow("cannot read osd.1");
    expect(await scene.run({ without: ["osd.1"] })).toBe(true);
    expect(scene.said).toContain("The recovery has left out: osd.1");
  });

  test("a switch with a value that could mean no", () => {
    const read = (args: readonly string[]) =>
      readRecoveryFlags(readFlags(commands.recover, args).flags);
    expect(() => read(["--yes=no"])).toThrow('--yes is "no"; it must be true or false');
    expect(() => read(["--trust", "a"])).toThrow(
      '--trust is "a"; it must name the store of one mon',
    );
    expect(read(["--without", "node1,osd.2"])).toMatchObject({
      namespace,
      without: ["node1", "osd.2"],
      isDryRun: false,
    });
  });
});
