import type { Clock } from "../library/kube/index.ts";
import { decodeAnswer } from "../operator/ceph/answer.ts";
import type {
  Ceph,
  CephCommand,
  CephCommandOptions,
  CephConnector,
  CephIdentity,
} from "../operator/ceph/ceph.ts";
import { CephError } from "../operator/ceph/ceph-error.ts";
import { parseTarget } from "../operator/ceph/target.ts";
import { answerRequest } from "./gateway/answer-request.ts";
import { authHandlers } from "./handlers/auth-handlers.ts";
import { blocklistHandlers, mountHandlers } from "./handlers/blocklist-handlers.ts";
import { checkArguments } from "./handlers/check-arguments.ts";
import { clientHandlers, rbdTaskHandlers } from "./handlers/client-handlers.ts";
import { configHandlers } from "./handlers/config-handlers.ts";
import { crushHandlers } from "./handlers/crush-handlers.ts";
import { dashboardHandlers } from "./handlers/dashboard-handlers.ts";
import { fsHandlers } from "./handlers/fs-handlers.ts";
import { fsMirrorHandlers, fsTargetHandlers } from "./handlers/fs-mirror-handlers.ts";
import { mgrHandlers } from "./handlers/mgr-handlers.ts";
import { monHandlers, monTellHandlers } from "./handlers/mon-handlers.ts";
import { nfsHandlers } from "./handlers/nfs-handlers.ts";
import { nvmeHandlers } from "./handlers/nvme-handlers.ts";
import { makeOsd, osdHandlers, osdTellHandlers } from "./handlers/osd-handlers.ts";
import { poolHandlers } from "./handlers/pool-handlers.ts";
import { rbdMirrorHandlers, rbdScheduleHandlers } from "./handlers/rbd-mirror-handlers.ts";
import type { SimCall, SimHandlers } from "./handlers/sim-command.ts";
import { stretchHandlers } from "./handlers/stretch-handlers.ts";
import { subvolumeHandlers } from "./handlers/subvolume-handlers.ts";
import type { DaemonView } from "./pods/daemon-view.ts";
import { dueAt } from "./state/due-at.ts";
import { isWrite } from "./state/is-write.ts";
import { observe, storeOf, wasRemoved } from "./state/observe.ts";
import { gatewayAt, listGateways } from "./state/realm-gateways.ts";
import { addClient } from "./state/sim-clients.ts";
import { createSimClusters, type SimClusters } from "./state/sim-clusters.ts";
import {
  type CephPace,
  type Mount,
  majority,
  type SimHealthCheck,
  type SimState,
} from "./state/sim-state.ts";

export interface FakeCephOptions {
  /** The view of the daemons' Pods. */
  readonly view: DaemonView;
  readonly clock: Clock;
  /** The namespace of the cluster that the test's own methods use; rook-ceph by default. */
  readonly namespace?: string;
  /** The version of daemons whose image tag contains none; 20.2.4 by default. */
  readonly version?: string;
  /** Returns the bytes of new keys; zeros by default. */
  readonly random?: (n: number) => Uint8Array;
  /** The initial state; empty by default. */
  readonly from?: FakeCephState;
  /** Called with the name of each mon that is removed from the monmap, which then exits. */
  readonly onMonRemoved?: (namespace: string, name: string) => void;
}

/** All clusters, by fsid. */
export type FakeCephState = ReadonlyMap<string, SimState>;

/**
 * Called before and after each command. If it throws, the command fails with that error; after the
 * command, this simulates a lost response.
 */
export type CephIntercept = (
  command: CephCommand,
  when: "before" | "after",
  options: CephCommandOptions,
  identity: CephIdentity,
) => void | Promise<void>;

/** Called instead of each command, which `run` executes. */
export type CephSurround = (
  command: CephCommand,
  run: () => unknown,
  from: { readonly options: CephCommandOptions; readonly identity: CephIdentity },
) => unknown;

/**
 * Simulated Ceph clusters, one in each namespace and controlled by their Pods, for testing clients
 * of Ceph.
 *
 * A cluster forms when a majority of the mons in an identity's mon_host have ready Pods (label
 * `app: rook-ceph-mon`, `mon: <id>`, their `--public-addr` the address), with that identity's fsid
 * and key and the entities in the Secret rook-ceph-mons-keyring. A mgr with a ready Pod and a key
 * becomes active or standby; an OSD made by `osd new` is up while its Pod is ready; an additional
 * mon joins when its Pod becomes ready; one that was removed from the monmap exits and never joins
 * again. An MDS with a ready Pod and a key is a standby and takes over ranks without an MDS; taking
 * over or stopping a rank takes a few seconds. Without a majority, commands fail immediately with
 * `timedOut`. Each command first reads the Pods.
 *
 * An OSD that is down for 600 s is marked out, unless `noout` is set for it, one of its buckets or
 * all OSDs, and is marked in again when it comes up. Without a mgr, the status repeats its last
 * report of the PGs. With `setPace`, OSDs boot, data moves and reports arrive in time.
 *
 * It rejects what real Ceph rejects, with the same code (test/contract/ceph-refusals.ts): commands,
 * arguments and options are checked against Ceph's own descriptions (facts/).
 *
 * Not simulated: the duration of elections, and the time until the mons miss a daemon; checks of
 * capabilities; the effects of options, except osd_pool_default_size, osd_crush_update_on_start and
 * auth_allow_insecure_global_id_reclaim; single PGs and data (all PGs of a pool have the same
 * state, usage is 0, and objects have only names); the PG autoscaler; the effects of CRUSH weights;
 * shadow buckets; health checks except those for missing daemons, flags, space, PGs and file
 * systems; files; what clients read and write; object stores; the commands of most mgr modules.
 * Unknown commands fail with `EINVAL`.
 */
export interface FakeCeph extends CephConnector {
  /** All commands that were sent through connections, in order. */
  commands(): readonly CephCommand[];
  /** The write commands among them. */
  mutations(): readonly CephCommand[];
  /** Clears the recorded commands. */
  clearCommands(): void;
  /** Adds a hook; returns a function to remove it. */
  intercept(hook: CephIntercept): () => void;
  /**
   * Wraps the execution of each command from a connection: `run` returns the answer, or throws. For
   * tests that compare the state before and after. A later hook wraps the earlier ones.
   */
  surround(hook: CephSurround): void;
  /**
   * An admin client for the test itself, whose commands are neither recorded nor intercepted, to
   * the newest cluster of a namespace. Fails without a quorum.
   */
  admin(namespace?: string): Ceph;
  /**
   * Creates an OSD like a prepare Job and returns its id; the same id for the same uuid. Throws
   * without a cluster, and if `osd new` fails.
   */
  osdNew(
    uuid: string,
    options?: {
      readonly deviceClass?: string;
      readonly fsid?: string;
      readonly id?: number;
      readonly hasLockbox?: boolean;
    },
  ): number;
  /**
   * Whether the mon with this store was removed from the monmap of a namespace's newest cluster.
   */
  monWasRemoved(namespace: string, name: string, node: string): boolean;
  /** Only its store tells a mon that it was removed. Without it, a mon of that name joins again. */
  loseMonStore(fsid: string, name: string, node: string): void;
  /**
   * The mon's address in the monmap of the cluster with this fsid; undefined if it is not a member.
   */
  monAddress(fsid: string, name: string): string | undefined;
  /** Whether the other mons of a namespace's newest cluster have a quorum without this one. */
  haveQuorumWithout(namespace: string, name: string): boolean;
  /**
   * The complete state of a namespace's newest cluster, for a test's assertions; undefined if there
   * is no cluster yet. Must not be changed.
   */
  state(namespace?: string): SimState | undefined;
  /** All clusters, including former ones, the newest last. Must not be changed. */
  states(): readonly SimState[];
  /**
   * Makes this the newest cluster, in place of the one with its fsid: as if its mons had got
   * another store.
   */
  replace(state: SimState): void;
  /**
   * When the newest cluster of any namespace next changes by itself, in milliseconds since 1970;
   * undefined: never.
   */
  dueAt(): number | undefined;
  /** The current state, as initial state for another instance. */
  save(): FakeCephState;
  /**
   * Adds an object with these omap keys to a pool, or removes it. Throws if the pool does not
   * exist.
   */
  setObject(pool: string, object: string, omapKeys: readonly string[] | undefined): void;
  /** From now on the cluster has data, and takes these times. Throws without a cluster. */
  setPace(pace: CephPace): void;
  /** The mons forget the OSD maps up to this epoch. Throws without a cluster. */
  trimOsdMaps(epoch: number): void;
  /** Adds or removes a health check. Throws without a cluster. */
  setHealth(code: string, check: SimHealthCheck | undefined): void;
  /**
   * The kernel clients of the older protocol, such as `client.csi-rbd-node at 10.0.0.7`. Throws
   * without a cluster.
   */
  setOldClients(...clients: readonly string[]): void;
  /** A node mounts a volume, until it boots again. Throws without a cluster in that namespace. */
  mount(mount: Mount, namespace?: string): void;
  /**
   * Removes a module from the mgrs' image (empty reason), or lets it report why it cannot run.
   * Throws without a cluster.
   */
  breakModule(module: string, why: string): void;
}

const handlers: Readonly<SimHandlers> = {
  ...monHandlers,
  ...stretchHandlers,
  ...authHandlers,
  ...configHandlers,
  ...mgrHandlers,
  ...dashboardHandlers,
  ...osdHandlers,
  ...blocklistHandlers,
  ...crushHandlers,
  ...poolHandlers,
  ...fsHandlers,
  ...subvolumeHandlers,
  ...rbdTaskHandlers,
  ...rbdScheduleHandlers,
  ...fsMirrorHandlers,
  ...nvmeHandlers,
};

/** See `FakeCeph`. */
export function createFakeCeph(options: FakeCephOptions): FakeCeph {
  const {
    view,
    clock,
    namespace = "rook-ceph",
    version = "20.2.4",
    random = (n: number) => new Uint8Array(n),
  } = options;
  const log: { readonly command: CephCommand; readonly writes: boolean }[] = [];
  const hooks = new Set<CephIntercept>();
  let around: CephSurround = (_command, act) => act();
  /** Closes the connections to a namespace's cluster. */
  const endings = new Map<string, AbortController>();
  const clusters = createSimClusters({ view, clock, namespace, version, from: options.from });

  const run = (
    command: CephCommand,
    given: CephCommandOptions,
    caller?: CephIdentity | string,
  ): unknown => {
    const known = clusters.answering(command.prefix, caller);
    const monsBefore = known.mons.map(({ name }) => name);
    const result = handle(
      { state: known, command, input: given.input ?? "", now: clock.now(), random, version },
      given,
      view,
      clusters,
    );
    for (const name of monsBefore)
      if (!known.mons.some((mon) => mon.name === name))
        options.onMonRemoved?.(known.namespace, name);
    return decodeAnswer(command, {
      ret: 0,
      out: typeof result === "string" ? result : JSON.stringify(result),
      outs: "",
    });
  };

  return {
    connect: (identity) => {
      let isClosed = false;
      const ending = endings.get(identity.namespace) ?? new AbortController();
      endings.set(identity.namespace, ending);
      return {
        command: async <T>(command: CephCommand, given: CephCommandOptions = {}) => {
          if (isClosed || ending.signal.aborted || given.signal?.aborted === true)
            throw new CephError("aborted", command.prefix, "canceled");
          log.push({ command, writes: isWrite(command, clusters.newest(identity.namespace)) });
          for (const hook of hooks) await hook(command, "before", given, identity);
          const answer = around(command, () => run(command, given, identity), {
            options: given,
            identity,
          });
          for (const hook of hooks) await hook(command, "after", given, identity);
          return answer as T;
        },
        close: () => {
          isClosed = true;
          return Promise.resolve();
        },
      };
    },
    release: (where) => {
      endings.get(where)?.abort();
      endings.delete(where);
      return Promise.resolve();
    },
    close: () => Promise.resolve(),
    commands: () => log.map(({ command }) => command),
    mutations: () => log.flatMap(({ command, writes }) => (writes ? command : [])),
    clearCommands: () => {
      log.length = 0;
    },
    intercept: (hook) => {
      hooks.add(hook);
      return () => hooks.delete(hook);
    },
    surround: (hook) => {
      around = nested(hook, around);
    },
    admin: (where) => ({
      command: async <T>(command: CephCommand, given: CephCommandOptions = {}) =>
        run(command, given, where) as T,
      close: () => Promise.resolve(),
    }),
    ...ownDoors(clusters, { view, clock, version, random }),
  };
}

/** The monmap as a starting mon finds it. */
const monmapDoors = (
  clusters: SimClusters,
): Pick<FakeCeph, "monWasRemoved" | "loseMonStore" | "monAddress"> => ({
  monWasRemoved: (where, name, node) => {
    const state = clusters.newest(where);
    return state !== undefined && wasRemoved(state, { id: name, nodeName: node });
  },
  loseMonStore: (fsid, name, node) => {
    const state = clusters.all().find((each) => each.fsid === fsid);
    state?.monStores.delete(storeOf({ id: name, nodeName: node }));
  },
  monAddress: (fsid, name) => {
    const state = clusters.all().find((each) => each.fsid === fsid);
    return state?.mons.find((mon) => mon.name === name)?.host;
  },
});

/** What a test puts into a cluster, or breaks in it. */
const testDoors = (
  clusters: SimClusters,
): Pick<
  FakeCeph,
  "setObject" | "setHealth" | "breakModule" | "setOldClients" | "setPace" | "trimOsdMaps"
> => ({
  trimOsdMaps: (epoch) => {
    const { osdEpochs } = clusters.formed();
    for (const each of osdEpochs.keys()) if (each <= epoch) osdEpochs.delete(each);
  },
  setPace: (pace) => void Object.assign(clusters.formed(), { pace }),
  setObject: (name, object, omapKeys) => {
    const pool = clusters.formed().pools.find(({ pool_name }) => pool_name === name);
    if (pool === undefined) throw new Error(`there is no pool ${name} to put ${object} into`);
    const objects =
      clusters.formed().objects.get(pool.pool) ?? new Map<string, readonly string[]>();
    clusters.formed().objects.set(pool.pool, objects);
    if (omapKeys === undefined) objects.delete(object);
    else objects.set(object, omapKeys);
  },
  setHealth: (code, check) => {
    if (check === undefined) clusters.formed().extraChecks.delete(code);
    else clusters.formed().extraChecks.set(code, check);
  },
  setOldClients: (...names) => {
    const { oldClients } = clusters.formed();
    oldClients.clear();
    for (const name of names) oldClients.add(name);
  },
  breakModule: (module, why) => void clusters.formed().brokenModules.set(module, why),
});

/** The methods with which a test reads and changes clusters without commands. */
function ownDoors(
  clusters: SimClusters,
  {
    view,
    clock,
    version,
    random,
  }: Required<Pick<FakeCephOptions, "view" | "clock" | "version" | "random">>,
): Pick<
  FakeCeph,
  | "state"
  | "states"
  | "replace"
  | "dueAt"
  | "save"
  | "monWasRemoved"
  | "loseMonStore"
  | "monAddress"
  | "haveQuorumWithout"
  | "osdNew"
  | "setObject"
  | "setHealth"
  | "breakModule"
  | "setOldClients"
  | "setPace"
  | "trimOsdMaps"
  | "mount"
> {
  return {
    state: (where) => clusters.newest(where),
    states: () => clusters.all(),
    replace: (state) => clusters.replace(state),
    dueAt: () => {
      const times = clusters.all().flatMap((state) => dueAt(state, clock.now()) ?? []);
      return times.length === 0 ? undefined : Math.min(...times);
    },
    save: () => clusters.save(),
    ...monmapDoors(clusters),
    haveQuorumWithout: (where, name) => {
      const state = clusters.newest(where);
      if (state === undefined) return false;
      observe(state, { view, namespace: where, version, now: clock.now() });
      return state.quorum.filter((id) => id !== name).length >= majority(state.mons.length);
    },
    osdNew: (uuid, { deviceClass = "hdd", fsid, id, hasLockbox } = {}) => {
      const command = { prefix: "osd new", uuid, ...(id === undefined ? {} : { id }) };
      const call: SimCall = {
        state: clusters.formed(fsid),
        command,
        input: JSON.stringify({
          crush_device_class: deviceClass,
          // the crash plans search messages for this value, so it must not be a word
          ...(hasLockbox && { dmcrypt_key: "k3y-0f-th3-d1sk" }),
        }),
        now: clock.now(),
        random,
        version,
      };
      return makeOsd(call).osdid;
    },
    ...testDoors(clusters),
    mount: (mount, where) => addClient(clusters.formed(clusters.newest(where)?.fsid), view, mount),
  };
}

function nested(outer: CephSurround, inner: CephSurround): CephSurround {
  return (command, run, from) => outer(command, () => inner(command, run, from), from);
}

function handle(
  call: SimCall,
  options: CephCommandOptions,
  view: DaemonView,
  clusters: SimClusters,
): unknown {
  if (options.gateway !== undefined) return answerRequest(call, options.gateway, view);
  const { prefix } = call.command;
  const target = parseTarget(options.target);
  if (target.type === "mgr" && call.state.mgrs.length === 0)
    throw new CephError("timedOut", prefix, "no mgr is active");
  // the mons' own command of this name is only for the mgr
  if (target.type === "mon" && prefix === "osd purge")
    throw new CephError("EINVAL", prefix, "(22) Invalid argument");
  if (target.type === "client") {
    const handler =
      clientHandlers[prefix] ??
      fsTargetHandlers[prefix] ??
      mountHandlers[prefix] ??
      nfsHandlers[prefix] ??
      rbdMirrorHandlers[prefix];
    if (handler === undefined)
      throw new CephError("EINVAL", prefix, "command not known to the simulated clients");
    return handler({ ...call, gatewayAt: (url) => gatewayAt(url, clusters.all(), view) });
  }
  if (target.type !== "osd") {
    const handler =
      handlers[prefix] ?? (target.type === "namedMon" ? monTellHandlers[prefix] : undefined);
    if (handler === undefined)
      throw new CephError("EINVAL", prefix, "command not known to the simulated Ceph");
    checkArguments(call);
    return handler(
      target.type === "namedMon" && prefix === "sessions"
        ? { ...call, command: { prefix, mon: target.name } }
        : { ...call, listGateways: () => listGateways(call.state, view) },
    );
  }
  const osd = call.state.osds.get(target.id);
  if (osd === undefined) throw new CephError("ENOENT", prefix, "osd dne");
  if (!osd.up) throw new CephError("EUNKNOWN", prefix, "osd down");
  const handler = osdTellHandlers[prefix];
  if (handler === undefined)
    throw new CephError("EINVAL", prefix, "command not known to the simulated OSD");
  return handler({ ...call, version: osd.version, command: { ...call.command, osd: osd.id } });
}
