import type {
  EncryptedClaims,
  FoundOsd,
  NewMon,
  NodeActions,
} from "../../src/cli/commands/recover/node-program.ts";
import { Node, Pod } from "../../src/library/kube/index.ts";
import { typedStore } from "../../src/library/simkube/index.ts";
import { passphraseKeyOf } from "../../src/simceph/handlers/osd-handlers.ts";
import { volumesOf } from "../../src/simceph/pods/claim-volumes.ts";
import { daemonPods } from "../../src/simceph/pods/daemon-pods.ts";
import { daemonsIn } from "../../src/simceph/pods/daemon-view.ts";
import { versionOfImage } from "../../src/simceph/pods/image-version.ts";
import type { OsdContent, SimDisk } from "../../src/simceph/pods/sim-disks.ts";
import { releaseOfStores } from "../../src/simceph/pods/stored-releases.ts";
import { hasQuorum, observe } from "../../src/simceph/state/observe.ts";
import { type SimState, stamp } from "../../src/simceph/state/sim-state.ts";
import { factsOf, keysOf, rebuilt, withOnlyMon } from "./sim-mon-stores.ts";
import type { TestWorld } from "./test-world.ts";

const namespace = "rook-ceph";

/** What one of the command's Pods has mounted, and the daemons next to it. */
interface Sight {
  readonly node: string;
  readonly dataDir: string;
  /** The mons' folders by name, each as `SimFolders` has it. */
  readonly folders: ReadonlyMap<
    string,
    { readonly node: string; readonly path: string; readonly fsid: string }
  >;
  readonly osds: readonly (SimDisk & { readonly content: OsdContent })[];
  /** The OSDs of claims whose Pods are on the node: it sees the admin sockets of those that run. */
  readonly guests: readonly OsdContent[];
  readonly version: string;
  /** Whether a process has the store or the disk open. */
  readonly runs: (type: "mon" | "osd", id: string | number, fsid: string) => boolean;
  /** With what its running daemons have changed. */
  readonly clusterOf: (fsid: string) => SimState;
}

function sightOf(
  { sim, disks, folders, ceph, clock }: TestWorld,
  view: ReturnType<typeof daemonsIn>,
  pod: Pod,
): Sight {
  const nodeName = pod.spec?.nodeName ?? "";
  const node = typedStore(sim.store).get(Node, { name: nodeName });
  if (node === undefined) throw new Error(`Pod ${pod.metadata.name} has no node`);
  const [{ image = "", env = [] } = {}] = pod.spec?.containers ?? [];
  const { claim } = JSON.parse(env.find(({ name }) => name === "WANTED")?.value ?? "") as {
    claim?: { mon?: string };
  };
  const volume = (name: string) => pod.spec?.volumes?.find((each) => each.name === name);
  const dataDir = volume("data-dir")?.hostPath?.path ?? "";
  const ofClaim = `/${view.claim(namespace, volume("claim-0")?.persistentVolumeClaim?.claimName ?? "")?.spec?.volumeName}`;
  const holder = claim ? "volumes" : nodeName;
  const monOf = (path: string) =>
    claim ? path === ofClaim && claim.mon : path.split(`${dataDir}/mon-`)[1];
  const reached = claim ? [...volumesOf(pod, { disks, view }).values()] : disks.on(node);
  const neighbours = claim
    ? []
    : typedStore(sim.store)
        .list(Pod, namespace)
        .filter(({ spec }) => spec?.nodeName === nodeName);
  // an evicted Pod remains on its node, while its OSD may run on another
  const ofOsds = neighbours.filter(
    ({ metadata, status }) =>
      metadata.labels?.["app"] === "rook-ceph-osd" && status?.phase === "Running",
  );
  const version = versionOfImage(image) ?? "";
  return {
    node: nodeName,
    dataDir,
    folders: new Map(
      [...folders.on(holder)].flatMap(([path, fsid]) => {
        const name = monOf(path);
        return name ? [[name, { node: holder, path, fsid }]] : [];
      }),
    ),
    osds: reached.flatMap(({ content, ...disk }) =>
      content.type === "osd" ? [{ ...disk, content }] : [],
    ),
    guests: ofOsds
      .flatMap((each) => [...volumesOf(each, { disks, view }).values()])
      .flatMap(({ content }) => (content.type === "osd" ? [content] : [])),
    version,
    runs: (type, id, fsid) =>
      daemonPods(view, namespace, type, version).some(
        (each) => each.ready && each.id === `${id}` && each.fsid === fsid,
      ),
    clusterOf(fsid) {
      const state = ceph.states().find((each) => each.fsid === fsid);
      if (state === undefined) throw new Error(`the simulation has no cluster ${fsid}`);
      observe(state, { view, namespace, version, now: clock.now() });
      return state;
    },
  };
}

/** A claim's passphrase is kept as its Secret has it. */
const opens = ({ passphrase }: SimDisk, given: readonly string[]) =>
  passphrase === undefined || given.some((each) => btoa(each) === passphrase);

/** An encrypted OSD that does not run counts as locked, as after a reboot. */
function osdsIn(
  { osds, guests, runs, clusterOf }: Sight,
  request: Parameters<NodeActions["osds"]>[0],
): ReturnType<NodeActions["osds"]> {
  const { opensOsdsOf, passphrases, claimPassphrases } = request;
  const verdict = (fits: boolean) => ({ passphrase: fits ? "fits" : "wrong" }) as const;
  const found = osds.flatMap((disk): FoundOsd[] => {
    const { id, uuid, fsid, lvm } = disk.content;
    const { osdEpoch, createdAt, configKeys } = clusterOf(fsid);
    const isRunning = runs("osd", id, fsid);
    const isAsked = fsid === opensOsdsOf;
    const labelled = {
      id,
      uuid,
      fsid,
      createdAt: stamp(createdAt + 1),
      ...((isRunning || isAsked) && { epoch: osdEpoch }),
    };
    if (disk.passphrase !== undefined)
      return isRunning || (isAsked && opens(disk, claimPassphrases)) ? [labelled] : [];
    if (lvm?.isEncrypted !== true) return [labelled];
    const fits = passphrases[uuid] === configKeys.get(passphraseKeyOf({ uuid }));
    const shown = isRunning || (isAsked && fits) ? labelled : { id, uuid, fsid, isLocked: true };
    return [{ ...shown, isEncrypted: true, ...(uuid in passphrases && verdict(fits)) }];
  });
  const locked = osds.find(({ passphrase }) => passphrase !== undefined);
  const encrypted: EncryptedClaims | undefined = locked && {
    fsid: locked.content.fsid,
    ...(claimPassphrases.length > 0 && verdict(opens(locked, claimPassphrases))),
  };
  // an OSD has one admin socket, also while its former Pod is still on the node
  const running = [...new Map(guests.map((osd) => [osd.uuid, osd])).values()]
    .filter(
      ({ id, fsid, uuid }) => runs("osd", id, fsid) && !found.some((osd) => osd.uuid === uuid),
    )
    .map(({ id, uuid, fsid }) => ({ id, uuid, fsid, epoch: clusterOf(fsid).osdEpoch }));
  return { osds: [...found, ...running], encrypted: encrypted ?? null };
}

/** `maps` carries only the keys of the OSDs, by their ids. */
const unpack = (maps = "[]") => JSON.parse(maps) as [number, string][];

function collect(
  { osds, runs, clusterOf }: Sight,
  request: Parameters<NodeActions["collect"]>[0],
): ReturnType<NodeActions["collect"]> {
  const { fsid, uuids, maps, claimPassphrases } = request;
  const keys = uuids.map((uuid) => {
    const disk = osds.find(
      (each) =>
        each.content.uuid === uuid && each.content.fsid === fsid && opens(each, claimPassphrases),
    );
    if (disk === undefined) throw new Error(`no device has the OSD ${uuid} any more`);
    if (runs("osd", disk.content.id, fsid))
      throw new Error(`Device or resource busy: ${disk.name}`);
    return [disk.content.id, disk.osdKey];
  });
  const { osds: mapped, createdAt, pools } = factsOf(clusterOf(fsid));
  return {
    maps: JSON.stringify([...unpack(maps), ...keys]),
    osds: [...mapped],
    createdAt,
    pools: [...pools],
  };
}

/**
 * Simulates recover_node.py on the disks, folders and Ceph of a world, so that the operator can go
 * on afterwards. The result gives the program in one of the command's Pods. Its stores are never
 * damaged or old; the recovery scene has those.
 */
export function simulateRecoverNode(world: TestWorld): (pod: string) => NodeActions {
  const { sim, folders, ceph, clock, dependencies } = world;
  const view = daemonsIn(sim.store);
  const preparedBy = new Map<string, string>();
  return (name) => {
    const pod = typedStore(sim.store).get(Pod, { namespace, name });
    if (pod?.status?.phase !== "Running") throw new Error(`Pod ${name} does not run`);
    const sight = sightOf(world, view, pod);
    const tools = { now: clock.now(), random: dependencies.random, version: sight.version };
    const folderOf = (mon: string, mayRun = false) => {
      const folder = sight.folders.get(mon);
      if (folder === undefined) throw new Error(`mon ${mon} has no store here`);
      if (!mayRun && sight.runs("mon", mon, folder.fsid)) throw new Error(`mon ${mon} still runs`);
      return folder;
    };
    const makeMon = (state: SimState, mon: NewMon) => {
      const path = `${sight.dataDir}/mon-${mon.name}`;
      if (folders.on(sight.node).has(path)) throw new Error(`Directory not empty: ${path}`);
      folders.write(sight.node, path, state.fsid);
      preparedBy.set(mon.name, mon.recovery);
      ceph.replace(withOnlyMon(state, mon, tools));
      return {};
    };
    const storeOf = (mon: string, fsid: string) => {
      const cluster = sight.clusterOf(fsid);
      const running = hasQuorum(cluster) && cluster.quorum.includes(mon) ? "inQuorum" : "running";
      return {
        ...factsOf(cluster),
        name: mon,
        release: releaseOfStores(cluster),
        state: sight.runs("mon", mon, fsid) ? running : "stopped",
        preparedBy: preparedBy.get(mon) ?? "",
      } as const;
    };
    return {
      stores: () => ({
        folders: [...sight.folders.keys()],
        stores: [...sight.folders].map(([mon, { fsid }]) => storeOf(mon, fsid)),
        freeShare: 0.5,
        imageVersion: sight.version,
      }),
      osds: (request) => osdsIn(sight, request),
      tryPassphrase: ({ passphrase }) => ({
        fits: sight.osds.every((disk) => opens(disk, [passphrase])),
      }),
      keys: ({ store }) => keysOf(sight.clusterOf(folderOf(store, true).fsid)),
      prepare: (request) => makeMon(sight.clusterOf(folderOf(request.store).fsid), request),
      setAside: ({ stores }) => {
        for (const { node, path } of stores.map((mon) => folderOf(mon))) folders.remove(node, path);
        return {};
      },
      collect: (request) => collect(sight, request),
      rebuild: (request) =>
        makeMon(
          rebuilt(sight.clusterOf(request.fsid), request, new Map(unpack(request.maps)), tools),
          request,
        ),
    };
  };
}
