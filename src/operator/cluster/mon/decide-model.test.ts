import { describe, expect, test } from "@jest/globals";
import * as fc from "fast-check";
import { daemonLetters } from "../../ceph/daemon-letters.ts";
import { decideMons, type MonDecision, makingRoom, type ObservedMons } from "./decide.ts";
import type { MonView } from "./observe.ts";

const minute = 60_000;
const now = 100 * minute;

/** A mon in a model of a cluster: its state in Ceph and Kubernetes, and whether it can run. */
interface ModelMon {
  member: boolean;
  map: boolean;
  deployed: boolean;
  service: boolean;
  health: "up" | "down" | "never";
  downSince: number;
  host: string;
  /** It makes room for a newer mon. */
  stopped: boolean;
  /** The network that it was created for: Pod network or host network. */
  onHost: boolean;
}

/**
 * A cluster that carries out decisions, with a node for each mon. Mons that are up and have a
 * Deployment join and are in quorum.
 */
// oxlint-disable-next-line jackdaw/long-functions -- a cluster in small, whose acts share its mons
function model(start: { members: number; nodes: number }) {
  const mons = new Map<string, ModelMon>();
  const made = {
    member: true,
    map: true,
    deployed: true,
    service: true,
    health: "up",
    downSince: 0,
    stopped: false,
    onHost: false,
  } as const;
  for (let n = 0; n < start.members; n += 1)
    mons.set(daemonLetters(n), { ...made, host: `node${n}` });
  let last = start.members - 1;
  let asksForHost = false;
  const isOutdated = (mon: ModelMon) => mon.onHost !== asksForHost;
  const runs = (mon: ModelMon) =>
    mon.deployed &&
    mon.health === "up" &&
    !mon.stopped &&
    // a node can run one Pod of each network, healthy or not
    [...mons.values()].find(
      (other) =>
        other.host === mon.host && other.onHost === mon.onHost && other.deployed && !other.stopped,
    ) === mon;
  const serves = (mon: ModelMon) => mon.map && runs(mon);
  const map = () => [...mons.values()].filter((mon) => mon.map);
  const hasQuorum = () => map().filter(serves).length > map().length / 2;
  return {
    mons,
    hasQuorum,
    isOutdated,
    changeNetwork() {
      asksForHost = !asksForHost;
    },
    join() {
      if (!hasQuorum()) return;
      const joiner = [...mons.values()].find((mon) => !mon.map && mon.member && runs(mon));
      if (joiner !== undefined) joiner.map = true;
    },
    see(at: number, wanted: number): ObservedMons {
      const present = [...mons.values()].filter((mon) => mon.member || mon.map);
      const on = (host: string) => present.filter((mon) => mon.host === host);
      const hosts = Array.from({ length: start.nodes }, (_, n) => `node${n}`);
      const free = hosts.find((host) => on(host).length === 0);
      const ifRoomIsMade = hosts.filter(
        (host) => on(host).length === 1 && on(host).some((mon) => !serves(mon)),
      );
      const onSameNode = hosts.find(
        (host) => on(host).length > 0 && on(host).every((mon) => isOutdated(mon) && serves(mon)),
      );
      const nowhere = {
        nowhere: [],
        ifRoomIsMade,
        clashing: [],
        ...(onSameNode === undefined ? {} : { onSameNode }),
      };
      return {
        mons: [...mons].map(([id, mon]): MonView => {
          const isInQuorum = serves(mon);
          return {
            id,
            hostname: mon.host,
            isMember: mon.member,
            isInMap: mon.map,
            isInQuorum,
            hasDeployment: mon.deployed,
            hasService: mon.service,
            isUnmanaged: false,
            mayRun: runs(mon),
            runs: runs(mon),
            keepsOthersOff: false,
            node: "takesPods",
            ...(isOutdated(mon) ? { outdated: "sameNode" } : {}),
            ...(isInQuorum ? {} : { out: { since: mon.downSince, pod: "ready" } }),
          };
        }),
        wanted,
        mayShareNodes: false,
        now: at,
        quorumAgeMs: minute,
        failover: { timeoutMs: 10 * minute, drainDelayMs: 0 },
        next: {
          id: daemonLetters(last + 1),
          ...(free === undefined ? nowhere : { hostname: free }),
        },
      };
    },
    act(decision: MonDecision, at: number, health: ModelMon["health"]) {
      if (decision.type === "adopt")
        for (const id of decision.ids)
          Object.assign(mons.get(id) ?? {}, { member: true, deployed: true, service: true });
      if (!("id" in decision)) return;
      const mon = mons.get(decision.id);
      switch (decision.type) {
        case "add":
          last += 1;
          mons.set(decision.id, {
            ...made,
            map: false,
            health,
            downSince: at,
            host: decision.hostname,
            onHost: asksForHost,
          });
          return;
        case "dismiss":
          Object.assign(mon ?? {}, { member: false });
          return;
        case "leaveMap":
          Object.assign(mon ?? {}, { map: false });
          return;
        case "clearAway":
          mons.delete(decision.id);
          return;
        case "awaitJoin":
        case "awaitReturn":
        case "hold":
          return;
      }
    },
  };
}

const happening = fc.oneof(
  fc.record({ type: fc.constant("count" as const), count: fc.integer({ min: 1, max: 7 }) }),
  fc.record({ type: fc.constant("down" as const), which: fc.nat(20) }),
  fc.record({ type: fc.constant("up" as const), which: fc.nat(20) }),
  fc.record({ type: fc.constant("forget" as const), which: fc.nat(20) }),
  fc.record({ type: fc.constant("network" as const) }),
  fc.record({
    type: fc.constant("pass" as const),
    minutes: fc.integer({ min: 0, max: 15 }),
    joins: fc.boolean(),
    comesUp: fc.boolean(),
  }),
);

describe("for any sequence of events in a model", () => {
  test("no change costs the quorum, and without failures the number of mons reaches the wanted one", async () => {
    await fc.assert(
      fc.property(
        fc.integer({ min: 1, max: 5 }),
        fc.nat(9),
        fc.array(happening, { maxLength: 60 }),
        (members, more, story) => {
          const nodes = members + more;
          const world = model({ members, nodes });
          let at = now;
          let wanted = members;
          const pass = (comesUp: boolean): MonDecision | undefined => {
            if (!world.hasQuorum()) return undefined;
            const decision = decideMons(world.see(at, wanted));
            world.act(decision, at, comesUp ? "up" : "never");
            const placed = [...world.mons].flatMap(([id, mon]) =>
              mon.member ? [{ id, hostname: mon.host }] : [],
            );
            const stopped = makingRoom(world.see(at, wanted).mons, placed);
            for (const [id, mon] of world.mons) if (mon.member) mon.stopped = stopped.includes(id);
            // an only mon has a majority only for itself
            if (!world.hasQuorum()) throw new Error(`${JSON.stringify(decision)} costs the quorum`);
            const { mons } = world;
            const inMap = [...mons.values()].filter((mon) => mon.map).length;
            const there = [...mons.values()].filter((mon) => mon.member).length;
            if (decision.type === "add" && there > Math.max(wanted, inMap) + 1)
              throw new Error("more than one mon beyond what is wanted");
            return decision;
          };
          for (const event of story) {
            const list = [...world.mons.values()];
            switch (event.type) {
              case "count":
                wanted = event.count;
                break;
              case "down": {
                const mon = list[event.which % list.length];
                if (mon?.health === "up") Object.assign(mon, { health: "down", downSince: at });
                break;
              }
              case "up": {
                const mon = list[event.which % list.length];
                if (mon?.health === "down") mon.health = "up";
                break;
              }
              case "forget": {
                const mon = list[event.which % list.length];
                // by a user, while the operator is down
                if (mon !== undefined && list.filter((each) => each.member).length > 1)
                  mon.member = false;
                break;
              }
              case "network":
                world.changeNetwork();
                break;
              case "pass":
                at += event.minutes * minute;
                if (event.joins) world.join();
                pass(event.comesUp);
            }
          }
          for (const mon of world.mons.values()) if (mon.health === "down") mon.health = "up";
          if (!world.hasQuorum()) return;
          let rest = 0;
          for (let n = 0; n < 400 && rest < 3; n += 1) {
            // a new mon that cannot start is given up, unless no other node can take it: then a
            // user has to repair it
            const isFull = new Set([...world.mons.values()].map((mon) => mon.host)).size >= nodes;
            for (const mon of world.mons.values()) if (isFull) mon.health = "up";
            world.join();
            at += minute;
            const done = pass(true);
            const isAtRest =
              done?.type === "noPlace" || (done?.type === "settled" && done.lostAt === undefined);
            rest = isAtRest ? rest + 1 : 0;
          }
          expect([...world.mons.values()]).toHaveLength(Math.min(wanted, nodes));
          expect(
            [...world.mons.values()].every(
              (mon) => mon.member && mon.map && !world.isOutdated(mon),
            ),
          ).toBe(true);
        },
      ),
      { numRuns: 2000, seed: 5 },
    );
  });
});
