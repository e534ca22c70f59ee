import { Secret } from "../../../src/library/kube/index.ts";
import { CephClient } from "../../../src/operator/api/ceph-client/ceph-client.ts";
import type { CephClusterSpec } from "../../../src/operator/api/ceph-cluster/ceph-cluster.ts";
import { CephFilesystem } from "../../../src/operator/api/ceph-filesystem/ceph-filesystem.ts";
import { cephxKeyType, makeCephxKey } from "../../../src/operator/ceph/cephx-key.ts";
import { healthOf } from "../../../src/simceph/state/sim-health.ts";
import { child as clientChild } from "../../kinds/ceph-client/child.ts";
import { child as filesystemChild } from "../../kinds/ceph-filesystem/child.ts";
import type { CrashWorld } from "../crash-world.ts";
import { type Restarts, watchRestarts } from "../restarts.ts";
import { smallCluster } from "../small-cluster.ts";
import {
  editObject,
  installCsiOperator,
  mustGet,
  removeObject,
  setClusterSpec,
} from "../user-acts.ts";
import { type MayDiffer, notReady, type Workload } from "../workload.ts";

const generation = (keyGeneration: number) =>
  ({ keyRotationPolicy: "KeyGeneration", keyGeneration }) as const;
const daemon = { security: { cephx: { daemon: generation(2) } } };
const image = (version: string) => ({ cephVersion: { image: `quay.io/ceph/ceph:v${version}` } });

const keysIn = ({ sim }: CrashWorld) =>
  new Map([...(sim.ceph.state()?.entities ?? [])].map(([entity, { key }]) => [entity, key]));

/** What a workload has seen since it began. */
const begun = new WeakMap<
  CrashWorld,
  { readonly keys: ReadonlyMap<string, string>; readonly restarts: Restarts }
>();

function begin(world: CrashWorld, spec: CephClusterSpec = {}): void {
  begun.set(world, { keys: keysIn(world), restarts: watchRestarts(world) });
  setClusterSpec(world, spec);
}

/** A sentence unless exactly the users that match have new keys, and no key is pending. */
function hasNewKeys(world: CrashWorld, users: RegExp): string | undefined {
  const before = begun.get(world)?.keys ?? new Map<string, string>();
  const now = keysIn(world);
  const wrong = [...before].find(
    ([entity, key]) => users.test(entity) === (now.get(entity) === key),
  )?.[0];
  if (wrong !== undefined)
    return `the key of ${wrong} ${users.test(wrong) ? "is still valid" : "has changed"}`;
  const pending = [...(world.sim.ceph.state()?.entities ?? [])].find(
    ([, { pendingKey }]) => pendingKey !== undefined,
  )?.[0];
  return pending && `${pending} still has a pending key`;
}

const daemons = /^(mon\.|mgr\.|osd\.|mds\.|client\.(admin|crash|ceph-exporter)$)/;
const restartedOnce = (world: CrashWorld) => begun.get(world)?.restarts.problems()[0];

function insecure({ sim }: CrashWorld): string | undefined {
  const state = sim.ceph.state();
  const code = Object.keys(state === undefined ? {} : healthOf(state, false).checks).find((each) =>
    each.startsWith("AUTH_INSECURE_"),
  );
  return code && `Ceph reports ${code}`;
}

const inSecret = (world: CrashWorld, name: string, entry: string) =>
  atob(mustGet(world, Secret, name).data?.[entry] ?? "");

/** What two operators do twice in a rotation. */
export const bothRotate: MayDiffer = {
  what: /^ceph (auth rotate|config-key set)/,
  under: /^twoOperators$/,
  times: 2,
  why: "Ceph has no conditional command, so two operators without a leader may both replace the key that they have just read",
};

const rotateClient = (name: string, removeSecret: boolean): Workload => ({
  name,
  nodes: 1,
  from: smallCluster(),
  before: clientChild.create,
  mayDiffer: bothRotate,
  act: (world) => {
    begin(world);
    editObject(world, CephClient, "images", (it) => ({
      ...it,
      spec: { ...it.spec, removeSecret, security: { cephx: generation(2) } },
    }));
  },
  wants: (world) =>
    hasNewKeys(world, /^client\.images$/) ??
    (removeSecret ? notReady(world, CephClient, "images") : clientChild.isServed(world)),
});

/** The spec requests new keys. */
export const rotationWorkloads: readonly Workload[] = [
  {
    name: "rotation-of-daemons",
    nodes: 1,
    exportersSince: 20,
    mayDiffer: bothRotate,
    underFaults: {
      only: [
        "write:kill",
        "write:refuse",
        "write:pause",
        "write:stale",
        "command:kill",
        "command:timeOutBefore",
        "command:timeOutAfter",
        "command:garbage",
        "wipeStatus",
        "twoOperators",
      ],
      why: "it is long; these faults can part a key from its daemon, and the others only repeat a pass",
    },
    from: smallCluster({ crashCollector: { disable: false } }),
    before: filesystemChild.create,
    act: (world) => begin(world, daemon),
    wants: (world) =>
      hasNewKeys(world, daemons) ?? restartedOnce(world) ?? notReady(world, CephFilesystem, "myfs"),
  },
  {
    name: "rotation-with-an-image-on-three-nodes",
    underFaults: {
      only: ["write:kill", "write:pause"],
      why: "rotation-of-daemons and the updates of the image run its parts under more faults",
    },
    from: smallCluster({ mon: { count: 3 }, mgr: { count: 2 } }),
    act: (world) => begin(world, { ...daemon, ...image("20.2.5") }),
    wants: (world) => hasNewKeys(world, daemons) ?? restartedOnce(world),
  },
  {
    name: "rotation-after-an-update-from-reef",
    underFaults: {
      only: ["write:pause", "command:kill", "command:timeOutBefore"],
      why: "only the commands for the ciphers differ from rotation-of-daemons",
    },
    nodes: 1,
    from: smallCluster({
      ...image("18.2.7"),
      cephConfig: { global: { auth_service_ticket_ttl: "20" } },
    }),
    onlyCephTells: "that its keys of the type aes for tickets have expired",
    restForMs: 180_000,
    act: (world) => begin(world, { ...daemon, ...image("20.2.4") }),
    wants: (world) => hasNewKeys(world, daemons) ?? insecure(world),
  },
  {
    name: "rotation-is-not-repeated-for-lost-secrets",
    nodes: 1,
    from: smallCluster(daemon),
    act: (world) => {
      begin(world);
      for (const name of ["rook-ceph-mgr-a-keyring", "rook-ceph-mons-keyring"])
        removeObject(world, Secret, name);
    },
    wants: (world) => hasNewKeys(world, /^$/),
  },
  rotateClient("rotation-of-a-client", false),
  rotateClient("rotation-of-a-client-without-a-secret", true),
  {
    name: "rotation-of-csi-users",
    nodes: 1,
    from: smallCluster(),
    before: (world) => {
      installCsiOperator(world);
      setClusterSpec(world, { security: { cephx: { csi: { keyType: "aes" } } } });
    },
    act: (world) =>
      begin(world, { security: { cephx: { csi: { ...generation(2), keyType: "aes256k" } } } }),
    wants: (world) => {
      const key = inSecret(world, "rook-csi-rbd-node", "userKey");
      const isNew =
        keysIn(world).get("client.csi-rbd-node.2") === key && cephxKeyType(key) === "aes256k";
      return (
        hasNewKeys(world, /^client\.csi-/) ??
        (isNew ? undefined : "the Secret does not have the key of the next generation")
      );
    },
  },
  {
    name: "rotation-of-the-key-of-peers",
    mayDiffer: bothRotate,
    nodes: 1,
    from: smallCluster(),
    act: (world) => {
      const key = makeCephxKey({
        type: "aes256k",
        random: (length) => new Uint8Array(length),
        nowSeconds: 0,
      });
      world.sim.ceph
        .state()
        ?.entities.set("client.rbd-mirror-peer", { key, caps: { mon: "profile rbd-mirror-peer" } });
      begin(world, { security: { cephx: { rbdMirrorPeer: generation(2) } } });
    },
    wants: (world) => hasNewKeys(world, /^client\.rbd-mirror-peer$/),
  },
];
