import { describe, expect, test } from "@jest/globals";
import { daemonIndex, daemonLetters } from "../../ceph/daemon-letters.ts";
import { decideMons, type MonDecision, makingRoom, type ObservedMons } from "./decide.ts";
import type { MonView } from "./observe.ts";
import type { RefusingNode } from "./placement/place.ts";

const minute = 60_000;
const now = 100 * minute;

/**
 * Describes mons as text: `a` is a member, in the monmap and in quorum. `b!` has been out of quorum
 * for two minutes, `b!!` for an hour, so it is lost. `b-` is a member that is not in the monmap
 * (yet), `b+` is only in the monmap. `b.` has only a Deployment, `b,` only a Service. `b*` uses an
 * outdated network. `@` precedes its node, for example `@gone`. `~` excludes it from
 * reconciliation. `?`: no node has taken its Pod yet. `^`: a user asks for its replacement, on the
 * host network. `_`: its Pod has just stopped.
 */
function parse(text: string): MonView[] {
  return text.split(/\s+/).map((word) => {
    const [, id = "", marks = "", host] = /^([a-z]+)([^@]*)(?:@(.+))?$/.exec(word) ?? [];
    const has = (mark: string) => marks.includes(mark);
    const exists = !has(".") && !has(",");
    const isInMap = exists && !has("-");
    const isInQuorum = isInMap && !has("!");
    const since = now - (has("!!") ? 60 : 2) * minute;
    return {
      id,
      hostname:
        host === undefined
          ? `node-${id}`
          : host.split("/")[0] === "gone"
            ? `node-${id}`
            : (host.split("/")[0] ?? ""),
      ...(host?.includes("/") ? { zone: host.split("/")[1] ?? "" } : {}),
      isMember: exists && !has("+"),
      isInMap,
      isInQuorum,
      hasDeployment: !has(","),
      hasService: true,
      isUnmanaged: has("~"),
      mayRun: !has("!!") && !has(","),
      runs: !has("!!") && !has(",") && !has("_"),
      keepsOthersOff: false,
      node: host === "gone" ? "gone" : host === "cordoned" ? "cordoned" : "takesPods",
      ...(has("?") ? { waitsForNode: true } : {}),
      ...(has("^") ? { outdated: "otherNode" as const, isRequested: true as const } : {}),
      ...(has("*") ? { outdated: "sameNode" as const } : {}),
      ...(isInQuorum ? {} : { out: { since: has("!") ? since : now - 1000, pod: "ready" } }),
    };
  });
}

/** All nodes; no node can take a mon. */
const nowhere: readonly RefusingNode[] = [{ hostname: "n1", refusal: { type: "cordoned" } }];

/** The next letters after `text`, unless no node can take a mon. */
function see(
  text: string,
  wanted: number,
  more: Partial<ObservedMons> & {
    begun?: string;
    full?: boolean;
    ifRoomIsMade?: string[];
    clashing?: string[];
    onSameNode?: string;
  } = {},
): ObservedMons {
  const mons = parse(text);
  const { full = false, begun, ifRoomIsMade = [], clashing = [], onSameNode, ...rest } = more;
  const last = Math.max(
    ...mons
      .filter((mon) => mon.isMember || mon.isInMap || mon.hasDeployment)
      .map((mon) => daemonIndex(mon.id)),
  );
  const id = begun ?? daemonLetters(last + 1);
  return {
    mons,
    wanted,
    mayShareNodes: false,
    now,
    quorumAgeMs: 5 * minute,
    failover: { timeoutMs: 10 * minute, drainDelayMs: 45_000 },
    next: full
      ? { id, nowhere, ifRoomIsMade, clashing, ...(onSameNode === undefined ? {} : { onSameNode }) }
      : { id, hostname: `node-${id}` },
    ...rest,
  };
}

/** Only c's own node can take the new mon, which would have c's address. */
const clash = { ifRoomIsMade: ["node-c"], clashing: ["c"] };

const add = (id: string, instead?: string): MonDecision => ({
  type: "add",
  id,
  hostname: `node-${id}`,
  ...(instead === undefined ? {} : { instead }),
});

// test/search/mons.test.ts shows that each change is safe and ends. These rows say which is chosen.
describe("the next change to the mons", () => {
  test.each<[what: string, seen: ObservedMons, wanted: object]>([
    ["an even number is allowed", see("a b", 2), { type: "settled" }],

    ["the next letter was never used before", see("a b g", 5), add("h")],
    ["only one new mon at a time", see("a b-", 3), { type: "awaitJoin", id: "b" }],
    [
      "the next one only after the previous mon is back",
      see("a b!", 3),
      { type: "awaitReturn", id: "b" },
    ],
    ["a mon that is not reconciled delays nothing", see("a b c~!", 5), add("d")],
    ["a new mon that never joins does not delay the other wanted mons", see("a b-!!", 3), add("c")],
    [
      "a member that Ceph has removed leaves first",
      see("a-!! b c d+!", 3),
      { type: "dismiss", id: "a" },
    ],
    [
      "but not one that is excluded from reconciliation",
      see("a-!!~ b c d+!", 3),
      { type: "adopt" },
    ],
    ["nor while no other member serves", see("a-!! b+ c+ d+", 3), { type: "adopt" }],
    ["no node for one more", see("a b c", 5, { full: true }), { type: "noPlace", nodes: nowhere }],

    [
      "which is reported only once all existing mons are in quorum",
      see("a b c!", 5, { full: true }),
      { type: "settled", lostAt: now + 8 * minute },
    ],
    [
      "a lost mon is replaced although the nodes allow fewer mons than wanted",
      see("a b c!!", 5, { full: true, ifRoomIsMade: ["node-c"] }),
      { type: "add", id: "d", hostname: "node-c", instead: "c" },
    ],
    [
      "but not on its own node, if Kubernetes has not started it there yet",
      see("a b c!!?", 3, { full: true, ifRoomIsMade: ["node-c"] }),
      { type: "noPlace", instead: "c" },
    ],
    [
      "nor if both would have the same address",
      see("a b c!!?", 3, { full: true, ...clash }),
      { type: "noPlace", instead: "c" },
    ],
    [
      "the operator waits for its successor",
      see("a b c!@n3 d-@n3", 5, { full: true }),
      { type: "awaitJoin", id: "d", instead: "c" },
    ],
    [
      "then the lost mon leaves",
      see("a b c!@n3 d@n3", 5, { full: true }),
      { type: "dismiss", id: "c" },
    ],
    [
      "and also leaves the monmap",
      see("a b c+!@n3 d@n3", 5, { full: true }),
      { type: "leaveMap", id: "c" },
    ],
    [
      "it stays if it comes back in time, and the new mon leaves",
      see("a b c@n3 d-@n3", 5, { full: true }),
      { type: "dismiss", id: "d" },
    ],
    [
      "a lost mon that cannot be replaced is named",
      see("a b c d!!@gone", 5, { full: true }),
      { type: "noPlace", instead: "d" },
    ],
    ["if there is a node, the missing mon comes first", see("a b c!!", 5), add("d")],
    [
      "and then the lost mon is replaced",
      see("a b c!! d", 5, { full: true }),
      { type: "noPlace", instead: "c" },
    ],
    [
      "mons that have shared nodes since that was allowed stay",
      see("a@n1 b@n2 c@n3 d@n1 e@n2", 5, { full: true }),
      { type: "settled" },
    ],
    [
      "mons that only the monmap lists keep their place",
      see("a b+ c+", 5, { full: true }),
      { type: "adopt", ids: ["b", "c"] },
    ],

    ["the last surplus mon leaves", see("a b c d e", 3), { type: "dismiss", id: "e" }],
    ["but first one that is out of quorum", see("a b! c d e", 3), { type: "dismiss", id: "b" }],
    ["or one that shares its node", see("a@x b@y c@x d@z", 3), { type: "dismiss", id: "c" }],
    ["or its zone", see("a@n1/x b@n2/x c@n3/y d@n4/z", 3), { type: "dismiss", id: "b" }],
    ["never one that is not reconciled", see("a b c d~", 3), { type: "dismiss", id: "c" }],
    ["not one in quorum while another is out", see("a b c~! d", 3), { type: "hold", id: "d" }],
    ["after its dismissal it leaves the monmap", see("a b c d+", 3), { type: "leaveMap", id: "d" }],
    ["but not while a member is out of quorum", see("a b c! d e+", 3), { type: "hold", id: "e" }],
    [
      "if that member is lost, the dismissed mon is needed again",
      see("a b c!! d+", 3),
      { type: "adopt", ids: ["d"] },
    ],
    [
      "a mon that is out of quorum may leave at any time",
      see("a b c d! e+!", 3),
      { type: "leaveMap", id: "e" },
    ],

    [
      "the operator waits for a mon that is out of quorum",
      see("a b c!", 3),
      { type: "settled", lostAt: now + 8 * minute },
    ],
    [
      "longer if its node is cordoned",
      see("a b c!@cordoned", 3),
      { type: "settled", lostAt: now + 18 * minute + 45_000 },
    ],
    ["and replaces it after the timeout", see("a b c!!", 3), add("d", "c")],
    ["immediately if its node is gone", see("a b c!@gone", 3), add("d", "c")],
    [
      "not while the quorum is so young that the mon may rejoin",
      see("a b c!!", 3, { quorumAgeMs: 3000 }),
      { type: "settled", lostAt: now + 7000 },
    ],
    [
      "never if failover is disabled",
      see("a b c!!@gone", 3, { failover: undefined }),
      { type: "settled" },
    ],
    ["never one that is not reconciled", see("a b c~!!", 3), { type: "settled" }],
    [
      "the operator waits for the new mon",
      see("a b c!! d-", 3),
      { type: "awaitJoin", id: "d", instead: "c" },
    ],
    ["then the lost mon leaves", see("a b c!! d", 3), { type: "dismiss", id: "c" }],
    [
      "a mon that comes back in time stays, and the new one leaves",
      see("a b c d-", 3),
      { type: "dismiss", id: "d" },
    ],
    ["even if the new one has just joined", see("a b c d!", 3), { type: "dismiss", id: "d" }],
    [
      "a new mon that fails leaves if there is a node for another attempt",
      see("a b c!! d-!!", 3),
      { type: "dismiss", id: "d" },
    ],
    [
      "and stays without such a node",
      see("a b c!! d-!!", 3, { full: true }),
      { type: "awaitReturn", id: "c" },
    ],
    [
      "no node for a new mon",
      see("a b c!!", 3, { full: true }),
      { type: "noPlace", instead: "c", nodes: nowhere },
    ],
    [
      "except the lost mon's own node, which is healthy",
      see("a b c!!", 3, { full: true, ifRoomIsMade: ["node-c"] }),
      { type: "add", id: "d", hostname: "node-c", instead: "c" },
    ],
    [
      "if the new mon would reuse its address, the lost mon leaves first",
      see("a b c!!", 3, { full: true, ...clash }),
      { type: "dismiss", id: "c", makesWay: true },
    ],
    [
      "it stays if it is in quorum again",
      see("a b c+", 3, { full: true, ...clash }),
      { type: "adopt", ids: ["c"] },
    ],
    [
      "and if it may still come back",
      see("a b c+!", 3, { full: true, ...clash }),
      { type: "adopt", ids: ["c"] },
    ],
    [
      "not if the others have no majority without it",
      see("a b! c!!", 3, { full: true, ...clash }),
      { type: "noPlace", instead: "c" },
    ],
    ["not if another node can take the new mon", see("a b c!!", 3, clash), add("d", "c")],
    [
      "not one that is not reconciled",
      see("a b c~+!!", 3, { full: true, ...clash }),
      { type: "noPlace" },
    ],
    [
      "not if its node is cordoned",
      see("a b c!!@cordoned", 3, { full: true, ifRoomIsMade: ["cordoned"] }),
      { type: "noPlace" },
    ],
    [
      "the operator waits for the new mon there",
      see("a b c! d-", 3, { full: true }),
      { type: "awaitJoin", id: "d", instead: "c" },
    ],
    ["two lost mons of five are replaced one at a time", see("a b c d!! e!!", 5), add("f", "d")],
    [
      "the second one after the first is finished",
      see("a b c d!! e!! f", 5),
      { type: "dismiss", id: "d" },
    ],
    ["scaling down removes lost mons first", see("a!! b c d e", 3), { type: "dismiss", id: "a" }],

    ["a mon in an outdated network is replaced", see("a* b* c*", 3), add("d", "a")],
    [
      "on its own node if there is no other",
      see("a* b* c*", 3, { full: true, onSameNode: "node-b" }),
      { type: "add", id: "d", hostname: "node-b", instead: "b" },
    ],
    [
      "not if no node can take the new mon",
      see("a* b* c*", 3, { full: true }),
      { type: "noPlace", instead: "a" },
    ],
    ["nor while another one is out of quorum", see("a* b! c", 3), { type: "settled" }],
    ["nor one that is not reconciled", see("a*~ b c", 3), { type: "settled" }],
    [
      "it stays in quorum until the new mon joins",
      see("a* b* c* d-@node-b", 3),
      { type: "awaitJoin", id: "d", instead: "b" },
    ],
    ["and then leaves", see("a* b* c* d@node-b", 3), { type: "dismiss", id: "b" }],
    [
      "but not while the new mon is out again",
      see("a* b* c* d!", 3),
      { type: "hold", id: "c", why: { type: "missing", ids: ["d"] } },
    ],
    ["a new mon that fails leaves", see("a* b* c* d-!!", 3), { type: "dismiss", id: "d" }],
    [
      "so does one that is no longer needed after the setting was reverted",
      see("a b c d-*", 3),
      { type: "dismiss", id: "d" },
    ],
    ["a lost mon is replaced before them", see("a* b* c!!", 3), add("d", "c")],
    ["and leaves before them", see("a* b* c!! d", 3), { type: "dismiss", id: "c" }],
    ["missing mons come first", see("a* b*", 3), add("c")],
    [
      "surplus mons in an outdated network leave first",
      see("a b* c d", 3),
      { type: "dismiss", id: "b" },
    ],
    [
      "an unused address in an outdated network is deleted",
      see("a b c d,*", 3, { begun: "d" }),
      { type: "clearAway", id: "d" },
    ],

    [
      "endpoints with one of three mons in quorum: the others become members",
      see("a b+ c+", 3),
      { type: "adopt", ids: ["b", "c"] },
    ],
    [
      "a single restored mon gets new ones, with new letters",
      see("a", 3, { begun: "d" }),
      add("d"),
    ],
    [
      "Deployments of mons that are not in the monmap are deleted first",
      see("a b.!! c.!!", 3),
      { type: "clearAway", id: "b" },
    ],
    [
      "an unknown mon in the monmap leaves if there are enough without it",
      see("a b c x+", 3),
      { type: "leaveMap", id: "x" },
    ],
    ["an unknown mon that is not reconciled stays", see("a b c x+~", 3), { type: "settled" }],

    [
      "a running new mon does not stop while it may be joining, if the others would then be too few",
      see("a b.", 1),
      { type: "hold", id: "b" },
    ],
    [
      "it stops after it has failed to join for a long time",
      see("a b.!!", 1),
      { type: "clearAway", id: "b" },
    ],
  ])("%s", (_what, seen, wanted) => {
    expect(decideMons(seen)).toMatchObject(wanted);
  });
});

describe("a mon makes room", () => {
  test.each([
    ["for a newer one on its node", "a b c!@n1 d-@n1", ["c"]],
    ["not while it is in quorum", "a b c@n1 d-@n1", []],
    ["not for an older mon", "a b-@n1 c!@n1", []],
    ["not if it is not reconciled", "a b c~!@n1 d-@n1", []],
  ])("%s", (_when, text, wanted) => {
    const mons = parse(text);
    expect(
      makingRoom(
        mons,
        mons.map((mon) => ({ id: mon.id, hostname: mon.hostname ?? "" })),
      ),
    ).toEqual(wanted);
  });

  test.each<[string, string, Partial<MonView>, string[], string[]]>([
    ["on the only node for it", "a b!! c", {}, ["node-b"], ["b"]],
    ["and remains stopped while that joins", "a b! c d-", { isStopped: true }, [], ["b"]],
    ["not before it is lost", "a b! c", {}, ["node-b"], []],
    ["not on a node that is of no use", "a b!! c", {}, [], []],
    ["not once that has a node", "a b!! c d-", {}, ["node-b"], []],
    ["not once that is in quorum", "a b! c d", { isStopped: true }, [], []],
  ])("for a newer one on a portable PVC: %s", (_when, text, ofB, ifRoomIsMade, wanted) => {
    const seen = see(text, 3, { full: true, ifRoomIsMade });
    const mons = seen.mons.map((mon) => (mon.id === "b" ? { ...mon, ...ofB } : mon));
    const placed = ["a", "b", "c", "d"].map((id) => ({ id, hostname: undefined }));

    expect(makingRoom(mons, placed, { ...seen, mons })).toEqual(wanted);
  });

  test.each([
    ["remains stopped in a pass that may not change the mons", "a b! c d-", ["b"]],
    ["starts again without a quorum", "a! b! c! d-", []],
  ])("on a portable PVC, and %s", (_what, text, wanted) => {
    const mons = parse(text).map((mon) =>
      mon.id === "b" ? { ...mon, isStopped: true as const } : mon,
    );
    const placed = mons.map(({ id }) => ({ id, hostname: undefined }));

    expect(makingRoom(mons, placed)).toEqual(wanted);
  });
});

describe("a healthy mon whose successor needs its ports", () => {
  const inTheWay = { full: true, clashing: ["c"] };

  test.each<[string, string, number, MonDecision["type"]]>([
    ["leaves the endpoints first on request", "a b c^", 3, "dismiss"],
    ["then leaves the monmap", "a b c^+", 3, "leaveMap"],
    ["stays without a request", "a b c*", 3, "noPlace"],
    ["stays if it is the only one", "c^", 1, "noPlace"],
    ["stays if only one would remain", "b c^", 2, "noPlace"],
    ["stays while another has just stopped", "a_ b c^", 3, "hold"],
    ["stays while a user keeps another down", "a!~ b c^", 3, "hold"],
    ["is listed again if another leaves the quorum meanwhile", "a! b c^+", 3, "adopt"],
  ])("%s", (_name, mons, wanted, type) => {
    expect(decideMons(see(mons, wanted, inTheWay))).toMatchObject({ type });
  });

  test("stays in a stretch cluster", () => {
    const seen = see("a b c^ d e", 5, { ...inTheWay, isStretched: true });

    expect(decideMons(seen)).toMatchObject({ type: "noPlace" });
  });
});

describe("5 s after an election, clients may know only the oldest mon that serves", () => {
  const young = { quorumAgeMs: 5000 };

  test.each<[string, ObservedMons, string]>([
    ["the only mon stays next to its successor", see("a* b", 1, young), "a"],
    ["it stays in the monmap, if it has left the endpoints", see("a+ b", 1, young), "a"],
    ["the last of three former mons stays", see("c* d e f", 3, young), "c"],
    [
      "it does not make way for its successor",
      see("c^ d e", 3, { ...young, full: true, clashing: ["c"] }),
      "c",
    ],
  ])("%s", (_name, seen, id) => {
    const why = { type: "youngQuorum", leftMs: 30_000 };

    expect(decideMons(seen)).toEqual({ type: "hold", id, why });
    expect(decideMons({ ...seen, quorumAgeMs: 35_000 }).type).toMatch(/dismiss|leaveMap/);
  });

  test.each([
    ["a newer mon leaves at once", "a b* c d", "b"],
    ["an older mon that is out of quorum leaves at once", "a!! b c d", "a"],
  ])("%s", (_name, mons, id) => {
    expect(decideMons(see(mons, 3, young))).toEqual({ type: "dismiss", id });
  });
});

test("a mon that a new cluster's monmap may list without a name does not count as removed", () => {
  const seen = see("a-! b c", 3);
  const mons = seen.mons.map((mon) =>
    mon.isInMap ? mon : { ...mon, mayBeUnnamed: true as const },
  );

  expect(decideMons(seen)).toEqual({ type: "dismiss", id: "a" });
  expect(decideMons({ ...seen, mons })).toMatchObject({ type: "awaitJoin", id: "a" });
});
