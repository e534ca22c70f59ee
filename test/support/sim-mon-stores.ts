// What recover_node.py does to a mon's store, on the state of a simulated Ceph. All stores of a
// cluster have that one state.

import type {
  MonStore,
  NewMon,
  NodeActions,
  StoredKeys,
} from "../../src/cli/commands/recover/node-program.ts";
import type { CephCommand } from "../../src/operator/ceph/ceph.ts";
import { makeCephxKey } from "../../src/operator/ceph/cephx-key.ts";
import { msgr1Port, msgr2Port, parseMonHost } from "../../src/operator/ceph/mon-host.ts";
import { authHandlers } from "../../src/simceph/handlers/auth-handlers.ts";
import { checkArguments } from "../../src/simceph/handlers/check-arguments.ts";
import { configHandlers } from "../../src/simceph/handlers/config-handlers.ts";
import { fsHandlers } from "../../src/simceph/handlers/fs-handlers.ts";
import { poolHandlers } from "../../src/simceph/handlers/pool-handlers.ts";
import type { SimCall } from "../../src/simceph/handlers/sim-command.ts";
import { newFsMap } from "../../src/simceph/state/sim-filesystem.ts";
import { type SimEntity, type SimState, stamp } from "../../src/simceph/state/sim-state.ts";

type Tools = Pick<SimCall, "now" | "random" | "version">;

const handlers = { ...authHandlers, ...configHandlers, ...fsHandlers, ...poolHandlers };
const all = { mds: "allow *", mgr: "allow *", mon: "allow *", osd: "allow *" } as const;
const ofOsd = { mgr: "allow profile osd", mon: "allow profile osd", osd: "allow *" } as const;

/** What the program reads in a store of this cluster. */
export function factsOf(
  state: SimState,
): Required<Omit<MonStore, "name" | "state" | "release" | "preparedBy" | "damage" | "hasCrashed">> {
  const users = [...state.entities].map(([entity, { key, caps }]) => ({ entity, key, caps }));
  const filesystems = [...state.fsMap.filesystems.values()].map(
    ({ name, id, metadataPool, dataPools: [firstDataPool = 0], maxMds: ranks }) => ({
      name,
      id,
      metadataPool,
      firstDataPool,
      ranks,
    }),
  );
  return {
    fsid: state.fsid,
    mons: Object.fromEntries(state.mons.map(({ name, host }) => [name, host])),
    version: state.osdEpoch + state.monEpoch,
    osdEpoch: state.osdEpoch,
    createdAt: stamp(state.createdAt),
    changedAt: stamp(state.osdsChangedAt),
    osds: [...state.osds.values()].map(({ id, uuid, in: isIn, up: isUp, upFrom }) => ({
      id,
      uuid,
      isIn,
      isUp,
      wasUp: upFrom > 0,
    })),
    pools: state.pools.map(({ pool: id, pool_name: name, type, application_metadata }) => ({
      name,
      id,
      isErasureCoded: type === 3,
      ...application_metadata["cephfs"],
    })),
    isStretched: state.stretch !== undefined,
    saved: { users, configKeys: Object.fromEntries(state.configKeys), filesystems },
  };
}

/** The keys that the command writes to Secrets. */
export function keysOf({ entities }: SimState): StoredKeys {
  const wanted = [...entities].filter(([name]) => /^(?:mon\.|client\.admin|mgr\..*)$/.test(name));
  return Object.fromEntries(
    wanted.map(([name, { key, pendingKey }]) => [
      name,
      pendingKey === undefined ? [key] : [key, pendingKey],
    ]),
  );
}

/** The cluster with only this mon in its monmap. */
export function withOnlyMon(
  state: SimState,
  { name, addresses }: NewMon,
  { version }: Tools,
): SimState {
  const mons = parseMonHost(addresses).map(
    ({ host, v1 }) =>
      ({ name, host, port: v1 === undefined ? msgr2Port : msgr1Port, version }) as const,
  );
  return { ...state, mons, monEpoch: state.monEpoch + 1, quorum: [], seen: "" };
}

/**
 * The cluster after a rebuild: it keeps the OSD map and the contents of its pools, and of all else
 * only what the request and the OSDs with these keys bring.
 *
 * @throws CephError if Ceph refuses a command of the rebuild
 */
export function rebuilt(
  former: SimState,
  { keys, filesystems, saved }: Parameters<NodeActions["rebuild"]>[0],
  osdKeys: ReadonlyMap<number, string>,
  tools: Tools,
): SimState {
  const type = former.monCiphers.size === 0 ? "aes" : "aes256k";
  const keyOf = (entity: string) =>
    keys[entity] ?? makeCephxKey({ type, random: tools.random, nowSeconds: tools.now / 1000 });
  const state: SimState = {
    ...structuredClone(former),
    entities: new Map<string, SimEntity>([
      ["mon.", { key: keyOf("mon."), caps: { mon: all.mon } }],
      ["client.admin", { key: keyOf("client.admin"), caps: { ...all } }],
      ...[...osdKeys].map(([id, key]): [string, SimEntity] => [
        `osd.${id}`,
        { key, caps: { ...ofOsd } },
      ]),
    ]),
    monCiphers: new Map(
      former.monCiphers.size === 0
        ? []
        : [...former.monCiphers, ["auth_allowed_ciphers", "aes,aes256k"]],
    ),
    config: new Map(),
    configKeys: new Map(),
    mutes: new Map(),
    dashboard: undefined,
    dashboardUsers: new Map(),
    mgrs: [],
    mgrModules: new Set(["iostat", "nfs"]),
    fsMap: { ...newFsMap(), usedPools: new Set(former.fsMap.usedPools) },
  };
  const ask = (command: CephCommand, input = "") => {
    const call = { ...tools, state, command, input };
    checkArguments(call);
    handlers[command.prefix]?.(call);
  };
  for (const { name, metadataPool, dataPools, id } of filesystems) {
    const [data = "", ...others] = dataPools;
    ask({
      prefix: "fs new",
      fs_name: name,
      metadata: metadataPool,
      data,
      force: true,
      recover: true,
      ...(id && { fscid: id }),
    });
    for (const pool of others) {
      ask({ prefix: "osd pool application rm", pool, app: "cephfs", key: "data" });
      ask({ prefix: "fs add_data_pool", fs_name: name, pool });
    }
    ask({ prefix: "fs set", fs_name: name, var: "joinable", val: "true" });
    // these are in the pools
    const { groups, subvolumes, snapshots } = former.fsMap.filesystems.get(name) ?? {};
    Object.assign(state.fsMap.filesystems.get(name) ?? {}, { groups, subvolumes, snapshots });
  }
  if (saved.keyring !== "") ask({ prefix: "auth import" }, saved.keyring);
  for (const [key, value] of Object.entries(saved.configKeys))
    ask({ prefix: "config-key set", key }, value);
  return state;
}
