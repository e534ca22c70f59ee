import { podName } from "../../src/cli/commands/recover/node-pods.ts";
import type {
  DamagedStore,
  FoundOsd,
  MonStore,
  NewMon,
  NodeActions,
} from "../../src/cli/commands/recover/node-program.ts";
import { recover } from "../../src/cli/commands/recover/recover.ts";
import type {
  PodExec,
  RecoveryOptions,
  RecoveryTools,
} from "../../src/cli/commands/recover/recovery.ts";
import {
  type Clock,
  ConfigMap,
  Deployment,
  type Kube,
  Lease,
  PersistentVolume,
  PersistentVolumeClaim,
  Pod,
  Secret,
  secretText,
} from "../../src/library/kube/index.ts";
import { CephCluster } from "../../src/operator/api/ceph-cluster/ceph-cluster.ts";
import { parseMonEndpoints, parseMonHost } from "../../src/operator/ceph/mon-host.ts";
import { createSettledWorld, type TestWorld } from "./test-world.ts";

const namespace = "rook-ceph";
const hostnames = ["node1", "node2", "node3"];
const reads = ["stores", "osds", "tryPassphrase", "keys", "collect"];

/** The keys in every store of the scene. */
export const storedKeys = {
  "mon.": ["key-of-mons"],
  "client.admin": ["key-of-admin"],
  "mgr.a": ["key-of-mgr"],
};

/** When the scene's cluster and its OSDs were created, and when their map last changed. */
const times = {
  cluster: "2025-01-01T00:00:00.000000+0000",
  osds: "2025-01-01T00:05:00.000000+0000",
  lastMap: "2025-06-01T00:00:00.000000+0000",
};

/** What a node or a claim has; the simulated Ceph has no stores, so the scene keeps them. */
export interface SceneNode {
  stores: MonStore[];
  readonly aside: string[];
  osds: FoundOsd[];
  /** The folders whose stores Ceph's tools cannot read. */
  damaged?: DamagedStore[];
  /** Of the disk with dataDirHostPath. */
  freeShare?: number;
  /** Whether it is an OSD's claims, which only `passphrase` unlocks. */
  isLocked?: boolean;
  /** Whether its OSDs run, and so tell their epochs. */
  areRunning?: boolean;
  /** The uuids of the OSDs whose maps are in its rebuilt store. */
  rebuiltFrom?: string;
  /** What the collected maps show after this place, where that differs from the scene's cluster. */
  collected?: Partial<ReturnType<NodeActions["collect"]>>;
  /** The request that has rebuilt it. */
  rebuiltWith?: Parameters<NodeActions["rebuild"]>[0];
  /** That of its encrypted claims, or of its OSDs, which are then locked. */
  passphrase?: string;
}

/**
 * A simulated Kubernetes with a Ready CephCluster, and stand-ins for the command's program on its
 * nodes.
 */
export interface RecoveryScene {
  readonly world: TestWorld;
  /** By the name of the place. */
  readonly node: (place: string) => SceneNode;
  /** The names of the places that have had the stores, and the OSDs. */
  readonly monPlaces: readonly string[];
  readonly osdPlaces: readonly string[];
  /** What the command has printed. */
  readonly said: string[];
  /** Its writes to Kubernetes and to the nodes, without those for its own Pods and Lease. */
  readonly writes: string[];
  /**
   * Runs the command. It dies after write number `killAfter` of this run, and after that nothing of
   * it takes effect. Resolves to false if the user has declined.
   */
  readonly run: (
    how?: Partial<RecoveryOptions> & {
      killAfter?: number;
      confirm?: () => Promise<boolean>;
      signal?: AbortSignal;
      connector?: RecoveryTools["connector"];
      asksToCancel?: () => Promise<boolean>;
      hasOperator?: boolean;
    },
  ) => Promise<boolean>;
}

const template = {
  spec: { storageClassName: "local", resources: { requests: { storage: "10Gi" } } },
};
const deviceSet = {
  name: "set",
  count: 3,
  volumeClaimTemplates: [
    { metadata: { name: "data" }, spec: { ...template.spec, volumeMode: "Block" } },
  ],
};
const onClaims = {
  mon: { count: 3, volumeClaimTemplate: template },
  storage: { storageClassDeviceSets: [deviceSet] },
};

/**
 * Three mons and three OSDs, on the nodes or on claims, have the data of the cluster `fsid`; by
 * default that of the CephCluster.
 */
export async function createRecoveryScene(
  fsid?: string,
  isOnClaims = false,
): Promise<RecoveryScene> {
  const world = await createSettledWorld(
    isOnClaims
      ? { devices: {}, spec: onClaims }
      : { devices: { node1: ["sdb"], node2: ["sdb"], node3: ["sdb"] } },
  );
  await provisionVolumes(world);
  const secret = await world.kube.get(Secret, { namespace, name: "rook-ceph-mon" });
  const endpoints = await world.kube.get(ConfigMap, { namespace, name: "rook-ceph-mon-endpoints" });
  const mons = Object.fromEntries(
    parseMonEndpoints(endpoints?.data?.["data"] ?? "").map(({ id, address }) => [id, address]),
  );
  const cluster = fsid ?? (secret && secretText(secret, "fsid")) ?? "";
  const osds = hostnames.map((_, id) => ({ id, uuid: `u${id}`, isIn: true, isUp: true }));
  const maps = { osdEpoch: 50, osds, createdAt: times.cluster, changedAt: times.lastMap };
  const content = {
    state: "stopped",
    fsid: cluster,
    mons,
    version: 900,
    ...maps,
    isStretched: false,
    preparedBy: "",
  } as const;
  const claims = (await world.names(PersistentVolumeClaim)).map((name) => `pvc/${name}`).sort();
  const placesOf = (part: string) =>
    isOnClaims ? claims.filter((name) => name.includes(part)) : hostnames;
  const monPlaces = placesOf("-mon-");
  const osdPlaces = placesOf("set-");
  const nodes = new Map<string, SceneNode>();
  const node = (place: string): SceneNode => {
    const found = nodes.get(place) ?? { stores: [], aside: [], osds: [] };
    nodes.set(place, found);
    return found;
  };
  for (const [id, name] of Object.keys(mons).entries()) {
    node(monPlaces[id] ?? "").stores.push({ ...content, name });
    node(osdPlaces[id] ?? "").osds.push({
      id,
      uuid: `u${id}`,
      fsid: cluster,
      epoch: 50,
      createdAt: times.osds,
    });
  }
  const said: string[] = [];
  const writes: string[] = [];
  const run: RecoveryScene["run"] = ({
    killAfter = Infinity,
    confirm = async () => true,
    asksToCancel,
    connector = world.ceph,
    signal,
    hasOperator = true,
    ...options
  } = {}) => {
    const end = writes.length + killAfter;
    const noting = async <T>(what: string | undefined, act: () => Promise<T>): Promise<T> => {
      if (writes.length >= end) throw new Error("killed");
      const result = await act();
      if (what !== undefined) writes.push(what);
      if (writes.length >= end) throw new Error("killed");
      return result;
    };
    const exec: PodExec = async ({ pod, command, stdin = "" }) => {
      await endQuorum(world, [...nodes.values()]);
      const place =
        [...hostnames, ...claims].find((each) => pod.endsWith(podName("x", each).slice(1))) ?? "";
      const host = node(
        (await world.kube.get(Pod, { namespace, name: pod }))?.spec?.nodeName ?? "",
      );
      const guests = (await claimsOfOsdsOn(world, place))
        .map(node)
        .flatMap(({ areRunning, osds }) => (areRunning === true ? osds : []));
      const request = JSON.parse(stdin.slice(Number(command.at(-1)))) as {
        action: keyof NodeActions;
      };
      const answer = async () =>
        JSON.stringify(
          actionsOn(node(place), host, { ...content, name: "" }, guests)[request.action](
            request as never,
          ),
        );
      const what = reads.includes(request.action) ? undefined : `${request.action} on ${place}`;
      return noting(what, async () => ({ stdout: await answer(), stderr: "", exitCode: 0 }));
    };
    const tools = {
      exec,
      connector,
      clock: clockOfCommand(world, hasOperator),
      say: (line: string) => void said.push(line),
      confirm,
      asksToCancel,
      ...(signal && { signal }),
    };
    return recover(
      { ...tools, kube: notingWrites(world.kube, noting) },
      { namespace, without: [], mayRebuild: false, isDryRun: false, ...options },
    ).then((outcome) => outcome !== "declined");
  };
  return { world, node, monPlaces, osdPlaces, said, writes, run };
}

/** Gives each claim its PersistentVolume, with the policy that a StorageClass has by default. */
async function provisionVolumes({ kube }: TestWorld): Promise<void> {
  for (const { metadata, spec } of await kube.list(PersistentVolumeClaim, { namespace })) {
    const name = spec?.volumeName ?? "";
    const claimRef = { namespace, name: metadata.name, uid: metadata.uid };
    const source = {
      csi: { driver: "disks.example.com", volumeHandle: name },
      capacity: { storage: "10Gi" },
      accessModes: ["ReadWriteOnce"],
    };
    const head = { apiVersion: "v1", kind: "PersistentVolume", metadata: { name } } as const;
    await kube.create(PersistentVolume, {
      ...head,
      spec: { ...source, claimRef, persistentVolumeReclaimPolicy: "Delete" },
    });
  }
}

/** The places of the claims that the Pods of OSDs use on a node. */
async function claimsOfOsdsOn({ kube }: TestWorld, nodeName: string): Promise<string[]> {
  const pods = (await kube.list(Pod, { namespace, labels: { app: "rook-ceph-osd" } })).filter(
    ({ spec }) => spec?.nodeName === nodeName,
  );
  return pods
    .flatMap(({ spec }) => spec?.volumes ?? [])
    .flatMap(({ persistentVolumeClaim: claim }) => (claim ? `pvc/${claim.claimName}` : []));
}

/** While the command sleeps, time passes in the world, and an operator notices the pause. */
export function clockOfCommand(world: TestWorld, hasOperator = true): Clock {
  const sleep = async (ms: number) => {
    const isPaused =
      (await world.kube.get(ConfigMap, { namespace, name: "jackdaw-recovery" })) !== undefined;
    if (isPaused && hasOperator)
      for (const name of await world.names(CephCluster)) await world.reconcile({ namespace, name });
    await world.clock.advance(ms);
  };
  return { now: () => world.clock.now(), after: world.clock.after.bind(world.clock), sleep };
}

/** A mon in quorum is one of the cluster's, and ends with its Deployment. */
async function endQuorum(world: TestWorld, nodes: readonly SceneNode[]): Promise<void> {
  if ((await world.names(Deployment)).some((name) => name.startsWith("rook-ceph-mon-"))) return;
  for (const each of nodes)
    each.stores = each.stores.map((store) =>
      store.state === "inQuorum" ? { ...store, state: "stopped" } : store,
    );
}

function notingWrites(
  kube: Kube,
  noting: <T>(what: string | undefined, act: () => Promise<T>) => Promise<T>,
): Kube {
  const say = (verb: string, { kind }: { kind: string }, name = "") =>
    [Pod.kind, Lease.kind].includes(kind) ? undefined : `${verb} ${kind} ${name}`;
  return {
    ...kube,
    create: (kind, object) =>
      noting(say("create", kind, object.metadata.name), () => kube.create(kind, object)),
    apply: (kind, object, how) =>
      noting(say("apply", kind, object.metadata.name), () => kube.apply(kind, object, how)),
    delete: (kind, key, how) =>
      noting(say("delete", kind, key.name), () => kube.delete(kind, key, how)),
  };
}

/** An OSD with a `passphrase` shows its epoch only to a request that has that. */
function behindLock(
  osd: FoundOsd,
  passphrase: string | undefined,
  given: string | undefined,
): FoundOsd {
  if (passphrase === undefined) return osd;
  const { epoch: _hidden, ...locked } = { ...osd, isEncrypted: true, isLocked: true };
  if (given === passphrase) return { ...osd, ...locked, passphrase: "fits" };
  return given === undefined ? locked : { ...locked, passphrase: "wrong" };
}

/**
 * `host` is the node of the Pod. `guests` are the OSDs of claims that run on a node, which sees
 * their admin sockets.
 */
function actionsOn(
  node: SceneNode,
  host: SceneNode,
  content: MonStore,
  guests: readonly FoundOsd[],
): NodeActions {
  const install = ({ name, addresses, recovery }: NewMon) => {
    if (host.stores.some((store) => store.name === name))
      throw new Error(`the folder of mon ${name} exists`);
    host.stores.push({
      ...content,
      name,
      mons: { [name]: parseMonHost(addresses)[0]?.host ?? "" },
      preparedBy: recovery,
    });
    return {};
  };
  const fits = (given: readonly string[]) => given.some((each) => each === node.passphrase);
  const shown = (given: readonly string[], unlocksOf: string | undefined) =>
    node.osds.filter(({ fsid }) => node.isLocked !== true || (fits(given) && fsid === unlocksOf));
  const tried = (given: readonly string[]) =>
    given.length === 0 ? {} : ({ passphrase: fits(given) ? "fits" : "wrong" } as const);
  return {
    tryPassphrase: ({ passphrase }) => ({ fits: passphrase === node.passphrase }),
    stores: () => {
      const stores = [...node.stores, ...(node.damaged ?? [])];
      const folders = stores.map(({ name }) => name);
      return { folders, stores, freeShare: node.freeShare ?? 0.5, imageVersion: "20.2.4" };
    },
    osds: ({ opensOsdsOf, passphrases, claimPassphrases }) => ({
      encrypted: node.isLocked === true ? { fsid: content.fsid, ...tried(claimPassphrases) } : null,
      // a stopped OSD shows its epoch only if it is opened
      osds: shown(claimPassphrases, opensOsdsOf)
        .map((osd) =>
          node.isLocked === true ? osd : behindLock(osd, node.passphrase, passphrases[osd.uuid]),
        )
        .map(({ epoch, ...osd }) =>
          epoch !== undefined && (node.areRunning === true || osd.fsid === opensOsdsOf)
            ? { ...osd, epoch }
            : osd,
        )
        .concat(guests),
    }),
    keys: ({ store }) => {
      if (!node.stores.some(({ name }) => name === store))
        throw new Error(`mon ${store} has no store here`);
      return storedKeys;
    },
    prepare: install,
    setAside: ({ stores }) => {
      node.aside.push(...stores);
      node.stores = node.stores.filter(({ name }) => !stores.includes(name));
      return {};
    },
    collect: ({ maps = "", uuids, fsid, claimPassphrases }) => {
      if (shown(claimPassphrases, fsid).length === 0)
        throw new Error(`no device has the OSD ${uuids[0]} any more`);
      return {
        maps: `${maps}${uuids.join("")}`,
        osds: [...content.osds],
        createdAt: times.cluster,
        pools: [],
        ...node.collected,
      };
    },
    rebuild: (request) => {
      node.rebuiltFrom = request.maps;
      node.rebuiltWith = request;
      return install(request);
    },
  };
}

/** Changes the stores in these places; by default in all. */
export function changeStores(
  { node, monPlaces }: RecoveryScene,
  change: Partial<MonStore>,
  places = monPlaces,
): void {
  for (const each of places.map(node))
    each.stores = each.stores.map((store) => ({ ...store, ...change }));
}

/** Locks the claims of all OSDs, and gives their Secrets, which it does not create. */
export function lockClaims({ node, osdPlaces }: RecoveryScene): Secret[] {
  return osdPlaces.map((place) => {
    const claim = place.slice("pvc/".length);
    Object.assign(node(place), { isLocked: true, passphrase: `opens-${claim}` });
    const metadata = {
      namespace,
      name: `rook-ceph-osd-encryption-key-${claim}`,
      labels: { pvc_name: claim },
    };
    return {
      apiVersion: "v1",
      kind: "Secret",
      metadata,
      data: { "dmcrypt-key": btoa(`opens-${claim}`) },
    };
  });
}

/** Changes the spec of the scene's CephCluster. */
export async function patchSpec({ world }: RecoveryScene, spec: object): Promise<void> {
  await world.kube.mergePatch(CephCluster, { namespace, name: "rook-ceph" }, { spec });
}
