import { knowsAes256k, parseCephVersion } from "../../operator/ceph/ceph-version.ts";
import { hostPort, msgr1Port, msgr2Port, parseMonHost } from "../../operator/ceph/mon-host.ts";
import { changeMonMap, elect } from "../state/observe.ts";
import { reportedPgs } from "../state/pg-reports.ts";
import { pgStates } from "../state/placement-groups.ts";
import type { GatewayMetadata } from "../state/realm-gateways.ts";
import { clientTimeouts, heardWithin } from "../state/sim-clients.ts";
import { healthOf } from "../state/sim-health.ts";
import {
  fullVersion,
  globalSetting,
  majority,
  releaseName,
  type SimMon,
  type SimState,
  stamp,
} from "../state/sim-state.ts";
import { parseSeconds } from "./config-rules.ts";
import { servedUrls } from "./served-urls.ts";
import { list, monVersion, refuse, type SimCall, type SimHandlers, text } from "./sim-command.ts";

const ciphers: readonly string[] = [
  "auth_service_cipher",
  "auth_allowed_ciphers",
  "auth_preferred_cipher",
];

/** Commands for status, monmap, quorum, versions and health. */
export const monHandlers: Readonly<SimHandlers> = {
  status: (call) => status(call),
  fsid: ({ state }) => ({ fsid: state.fsid }),
  quorum_status: ({ state, now }) => ({
    election_epoch: state.electionEpoch,
    quorum: quorumRanks(state),
    quorum_names: state.quorum,
    quorum_leader_name: state.quorum[0] ?? "",
    quorum_age: quorumAge(state, now),
    features: { quorum_con: "4541880224203014143", quorum_mon: [] },
    monmap: monMap(state),
  }),
  "mon dump": ({ state }) => ({ ...monMap(state), quorum: quorumRanks(state) }),
  versions: ({ state }) => versions(state),
  "mon ok-to-stop": (call) => {
    const { state } = call;
    const ids = list(call, "ids");
    // Ceph only says that such a mon may not exist, and does not judge the others
    if (ids.some((id) => !state.mons.some(({ name }) => name === id))) return "";
    const left = state.quorum.filter((name) => !ids.includes(name));
    if (left.length >= majority(state.mons.length)) return "";
    throw refuse(
      call,
      "EBUSY",
      `not enough monitors would be available (${left.join(",")}) after stopping mons [${ids.join(",")}]`,
    );
  },
  "mon rm": (call) => {
    const { state, now } = call;
    const name = text(call, "name");
    const kept = state.mons.filter((mon) => mon.name !== name);
    if (kept.length === state.mons.length) return "";
    if (kept.length === 0)
      throw refuse(call, "EINVAL", `error: refusing removal of last monitor ${name}`);
    if (name === state.stretch?.tiebreaker)
      throw refuse(call, "EINVAL", "you cannot remove stretch mode's tiebreaker monitor");
    state.mons = kept;
    state.quorum = state.quorum.filter((member) => member !== name);
    changeMonMap(state, now);
    return "";
  },
  "mon set-addrs": (call) => {
    const mon = call.state.mons.find(({ name }) => name === text(call, "name"));
    if (mon === undefined) throw refuse(call, "ENOENT", `mon.${text(call, "name")} does not exist`);
    const [address] = parseMonHost(text(call, "addrs"));
    const port = address?.v1 === undefined ? msgr2Port : msgr1Port;
    if (!/:\d+\]?$/.test(text(call, "addrs")))
      throw refuse(call, "EINVAL", "monitor must bind to a non-zero port");
    if (address?.host !== mon.host) throw new Error("the simulated mons keep their addresses");
    if (port === mon.port) return "";
    mon.port = port;
    changeMonMap(call.state, call.now);
    // the worst case; real mons often accept it again by themselves
    if (call.state.mons.length > 1) {
      mon.isRefused = true;
      call.state.quorum = call.state.quorum.filter((name) => name !== mon.name);
    }
    return "";
  },
  "mon set": (call) => {
    const name = text(call, "name");
    const version = parseCephVersion(monVersion(call));
    if (version === undefined || !knowsAes256k(version))
      throw refuse(call, "EINVAL", "unknown command mon set");
    // Ceph reports an unknown name and still returns success
    if (!ciphers.includes(name)) return "";
    if (
      text(call, "value")
        .split(",")
        .some((cipher) => cipher !== "aes" && cipher !== "aes256k")
    )
      throw refuse(call, "EINVAL", "(22) Invalid argument");
    // the mons keep three keys for tickets, and replace one in each period
    if (name === "auth_service_cipher" && call.state.monCiphers.get(name) === "aes")
      call.state.aesTicketsUntil =
        call.now +
        3000 * Number(globalSetting(call.state, "auth_service_ticket_ttl", ["mon"]) ?? 3600);
    call.state.monCiphers.set(name, text(call, "value"));
    changeMonMap(call.state, call.now);
    return "";
  },
  health: ({ state, command }) => healthOf(state, command["detail"] === "detail"),
  "health mute": (call) => {
    const { command, now } = call;
    const ttl =
      command["ttl"] === undefined ? undefined : stamp(now + duration(call, text(call, "ttl")));
    const code = text(call, "code");
    const isRaised =
      code in (healthOf(call.state, false) as { checks: Record<string, unknown> }).checks;
    if (!isRaised && command["sticky"] !== true)
      throw refuse(call, "ENOENT", `health alert ${code} is not currently raised`);
    call.state.mutes.set(code, {
      sticky: command["sticky"] === true,
      ...(ttl === undefined ? {} : { ttl }),
    });
    return "";
  },
  "health unmute": (call) => {
    if (call.command["code"] === undefined) call.state.mutes.clear();
    else call.state.mutes.delete(text(call, "code"));
    return "";
  },
};

/** Commands of a mon itself: `ceph tell mon.a …`. */
export const monTellHandlers: Readonly<SimHandlers> = {
  "quorum enter": ({ state, now }) => {
    elect(state, now);
    return "started responding to quorum, initiated new election";
  },
  // the worst case of kernel clients: they take 30 s to return after an election, and their
  // addresses have no type
  sessions: ({ state, command, now }) => {
    const session = (user: string | undefined, host: string, type: string) => ({
      con_type: "client",
      entity_name: user,
      addrs: { addrvec: [{ type, addr: hostPort(host, 0), nonce: 1 }] },
    });
    const old = (quorumAge(state, now) < 30 ? [] : [...state.oldClients]).map((client) =>
      client.split(" at "),
    );
    const mounts = heardWithin(state, clientTimeouts.sessionMs, now).filter(
      ({ mon, lacksSession }) => mon === command["mon"] && !lacksSession,
    );
    return [
      ...old.map(([user, host = ""]) => session(user, host, "none")),
      ...mounts.map(({ ip, image }) =>
        session(`client.csi-${image === undefined ? "cephfs" : "rbd"}-node`, ip, "any"),
      ),
    ];
  },
};

function status({ state, now, listGateways }: SimCall): unknown {
  const osds = [...state.osds.values()];
  const up = osds.filter((osd) => osd.up);
  const total = up.reduce((sum, osd) => sum + osd.sizeKib * 1024, 0);
  // the mons count these in their own map, without the mgr
  const remapped =
    state.pace === undefined
      ? []
      : pgStates(state).filter(({ state_name }) => state_name.includes("remapped"));
  const used = Math.round(up.reduce((sum, osd) => sum + (osd.used ?? 0) * osd.sizeKib * 1024, 0));
  return {
    fsid: state.fsid,
    health: healthOf(state, false),
    election_epoch: state.electionEpoch,
    quorum: quorumRanks(state),
    quorum_names: state.quorum,
    quorum_age: quorumAge(state, now),
    monmap: {
      epoch: state.monEpoch,
      min_mon_release_name: minRelease(state),
      num_mons: state.mons.length,
    },
    osdmap: {
      epoch: state.osdEpoch,
      num_osds: osds.length,
      num_up_osds: up.length,
      num_in_osds: osds.filter((osd) => osd.in).length,
      num_remapped_pgs: remapped.reduce((sum, { count }) => sum + count, 0),
    },
    pgmap: {
      pgs_by_state: reportedPgs(state),
      num_pgs: state.pools.reduce((sum, pool) => sum + pool.pg_num, 0),
      num_pools: state.pools.length,
      num_objects: 0,
      data_bytes: 0,
      bytes_used: used,
      bytes_avail: total - used,
      bytes_total: total,
    },
    fsmap: fsSummary(state),
    mgrmap: {
      available: state.mgrs.length > 0,
      num_standbys: Math.max(0, state.mgrs.length - 1),
      modules: [...state.mgrModules].sort(),
      services: servedUrls(state, now),
    },
    servicemap: {
      epoch: 1,
      modified: stamp(state.createdAt),
      services: servicesOf(listGateways?.() ?? []),
    },
    progress_events: {},
  };
}

function servicesOf(gateways: readonly GatewayMetadata[]): unknown {
  if (gateways.length === 0) return {};
  const daemons = gateways.map((metadata, index) => [4100 + index, { metadata }] as const);
  return { rgw: { daemons: { summary: "", ...Object.fromEntries(daemons) } } };
}

function fsSummary({ fsMap, createdAt }: SimState): unknown {
  const withRank = fsMap.mdss.filter(({ rank }) => rank >= 0);
  const up = withRank.filter(({ state }) => state !== "standby-replay").length;
  const first = [...fsMap.filesystems.values()][0];
  return {
    epoch: fsMap.epoch,
    btime: stamp(createdAt),
    ...(first === undefined ? {} : { id: first.id, up, in: first.ranks.size, max: first.maxMds }),
    by_rank: withRank.map(({ filesystem, rank, name, state, gid }) => ({
      filesystem_id: fsMap.filesystems.get(filesystem ?? "")?.id,
      rank,
      name,
      status: `up:${state}`,
      gid,
    })),
    "up:standby": fsMap.mdss.filter(({ state }) => state === "standby").length,
  };
}

function quorumRanks(state: SimState): number[] {
  return state.mons.flatMap((mon, rank) => (state.quorum.includes(mon.name) ? [rank] : []));
}

function quorumAge(state: SimState, now: number): number {
  return Math.floor((now - state.quorumSince) / 1000);
}

/** The release that all mons have reached at least. */
function minRelease(state: SimState): string {
  return releaseName(String(state.minMonRelease));
}

function monMap(state: SimState): Record<string, unknown> {
  const ciphers = [...state.monCiphers].map(([name, value]) => {
    const parts = value
      .split(",")
      .map((cipher) => ({ name: cipher, value: cipher === "aes" ? 1 : 2 }));
    return [name, name === "auth_allowed_ciphers" ? parts : parts[0]];
  });
  return {
    epoch: state.monEpoch,
    ...(Object.fromEntries(ciphers) as Record<string, unknown>),
    fsid: state.fsid,
    modified: stamp(state.monsChangedAt),
    created: stamp(state.createdAt),
    min_mon_release: state.minMonRelease,
    min_mon_release_name: minRelease(state),
    election_strategy: state.electionStrategy ?? 1,
    stretch_mode: state.stretch !== undefined,
    tiebreaker_mon: state.stretch?.tiebreaker ?? "",
    mons: state.mons.map(monEntry),
  };
}

function monEntry(mon: SimMon, rank: number): unknown {
  const front = `${hostPort(mon.host, mon.port)}/0`;
  const v2 = { type: "v2", addr: hostPort(mon.host, msgr2Port), nonce: 0 };
  const v1 = { type: "v1", addr: hostPort(mon.host, msgr1Port), nonce: 0 };
  return {
    rank,
    name: mon.name,
    public_addrs: { addrvec: mon.port === msgr2Port ? [v2] : [v2, v1] },
    addr: front,
    public_addr: front,
    priority: 0,
    weight: 0,
    crush_location: [],
  };
}

function versions(state: SimState): Record<string, Record<string, number>> {
  const running: [type: string, version: string][] = [
    ...state.mons
      .filter((mon) => state.quorum.includes(mon.name))
      .map((mon): [string, string] => ["mon", mon.version]),
    ...state.mgrs.map((mgr): [string, string] => ["mgr", mgr.version]),
    ...[...state.osds.values()]
      .filter((osd) => osd.up)
      .map((osd): [string, string] => ["osd", osd.version]),
    ...state.fsMap.mdss.map((mds): [string, string] => ["mds", mds.version]),
  ];
  const counts: Record<string, Record<string, number>> = {};
  const overall: Record<string, number> = {};
  for (const [type, version] of running) {
    const full = fullVersion(version);
    const ofType = (counts[type] ??= {});
    ofType[full] = (ofType[full] ?? 0) + 1;
    overall[full] = (overall[full] ?? 0) + 1;
  }
  return { ...counts, overall };
}

/** Converts `90s`, `1h` or `2d` to milliseconds. */
function duration(call: SimCall, value: string): number {
  const time = parseSeconds(value);
  if (typeof time !== "number")
    throw refuse(call, "EINVAL", `invalid duration: ${value} (${time.why})`);
  return time * 1000;
}
