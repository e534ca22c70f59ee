import { describe, expect, test } from "@jest/globals";
import type { Located } from "./compare.ts";
import { decide, isQuorumInDoubt, type Survey, storesToSetAside } from "./decide.ts";
import { explainRefusal } from "./explain.ts";
import type { FoundOsd, MonStore } from "./node-program.ts";

const mapped = [0, 1].map((id) => ({ id, uuid: `u${id}`, isIn: true, isUp: true }));
const osd = (id: number, more: Partial<FoundOsd> = {}) => ({
  id,
  uuid: `u${id}`,
  fsid: "old",
  epoch: 50,
  place: `node${id + 1}`,
  ...more,
});
const store = (name: string, more: Partial<Located<MonStore>> = {}): Located<MonStore> => ({
  name,
  place: "node1",
  state: "stopped",
  fsid: "old",
  mons: { a: "10.0.0.1", b: "10.0.0.2", c: "10.0.0.3" },
  version: 900,
  osdEpoch: 50,
  osds: mapped,
  isStretched: false,
  preparedBy: "",
  ...more,
});
const alone = { preparedBy: "this", mons: { d: "10.0.0.1" } };
const closed = (id: number, more = {}) => ({
  id,
  uuid: `u${id}`,
  fsid: "old",
  place: "node1",
  ...more,
});
const damaged = [
  { name: "b", place: "node2", state: "stopped", unreadable: "bad checksum" },
] as const;
const usual: Survey = {
  stores: [store("a")],
  damaged: [],
  osds: [osd(0), osd(1)],
  folders: ["a"],
  hasOpened: true,
  encrypted: [],
  monNode: "node1",
  fsid: undefined,
  otherFsids: [],
  reachable: [],
  listed: { count: 0, lastIndex: -1 },
  recovery: undefined,
  passphrases: {},
  full: [],
  deployed: [],
  addresses: [],
};

/** The plan in a few words, or the refusal. */
function outcome(
  found: Partial<Survey>,
  choices: Partial<Parameters<typeof decide>[1]> = {},
): string {
  const plan = decide({ ...usual, ...found }, { without: [], mayRebuild: false, ...choices });
  if ("refusals" in plan) return plan.refusals.map(explainRefusal).join("\n");
  if (plan.type === "identity" && plan.mustOpen) return `compare ${plan.store.name}`;
  if (plan.type === "rebuild")
    return `rebuild ${plan.fsid} from ${plan.osds.map(({ id }) => id).join()} as ${plan.name}`;
  return `${plan.type} ${plan.fsid} from ${plan.store.name}${plan.type === "restore" ? ` as ${plan.name}` : ""}`;
}

describe("the cluster", () => {
  const second = [osd(0), osd(1), osd(2, { fsid: "second" })];

  test("is the one with OSDs, not the empty one that has a quorum", () => {
    const empty = store("b", { fsid: "new", osds: [], state: "inQuorum", osdEpoch: 70 });
    expect(outcome({ fsid: "new", stores: [empty, store("a")] })).toBe("restore old from a as d");
  });

  test("must be chosen if two have OSDs", () => {
    expect(outcome({ osds: second })).toBe(
      "the nodes have data of the clusters old and second; choose one with --fsid",
    );
    expect(outcome({ osds: second }, { fsid: "old" })).toBe("restore old from a as d");
    expect(outcome({}, { fsid: "odd" })).toBe(
      "--fsid is odd, but the nodes have data of old for this namespace",
    );
  });

  test("is never that of another namespace", () => {
    expect(outcome({ osds: second, otherFsids: ["second"] })).toBe("restore old from a as d");
    expect(outcome({ otherFsids: ["old"] })).toMatch(
      /^the nodes have only OSDs of CephClusters in other namespaces \(fsid old\)/,
    );
  });

  test("does not replace one with OSDs", () => {
    expect(outcome({ fsid: "second", osds: second }, { fsid: "old" })).toMatch(
      /belongs to cluster second, which has OSDs too/,
    );
  });

  test("replaces the one that the user abandons", () => {
    expect(outcome({ fsid: "second", osds: second }, { abandoned: "second" })).toBe(
      "restore old from a as d",
    );
    expect(outcome({ fsid: "second", osds: second }, { fsid: "old", abandoned: "typo" })).toMatch(
      /continue with --abandon second,/,
    );
    const choices = { without: [], mayRebuild: false, abandoned: "second" };
    expect(decide({ ...usual, fsid: "second", osds: second }, choices)).toMatchObject({
      givenUp: ["u2"],
    });
  });
});

describe("a store counts only", () => {
  const broken = (name: string, more = {}) => store(name, { damage: "Corruption", ...more });
  const quorum = [store("a", { state: "inQuorum" })];

  test("if it is whole, also one that this recovery has prepared", () => {
    expect(outcome({ stores: [broken("a"), store("b")] })).toBe("restore old from b as d");
    expect(
      outcome({ stores: [broken("d", alone), store("b")], folders: ["d"], recovery: "this" }),
    ).toMatch(/from b as e$/);
    expect(outcome({ stores: [broken("a")] })).toMatch(
      /cannot read that of mon a on node1; .* --rebuild$/,
    );
    expect(outcome({ stores: [broken("a")] }, { mayRebuild: true })).toBe(
      "rebuild old from 0,1 as d",
    );
    expect(outcome({ stores: [broken("a", { state: "inQuorum" })] }, { mayRebuild: true })).toMatch(
      /stops no mon that is in quorum/,
    );
  });

  test("unless the user leaves it out, which --rebuild does not", () => {
    expect(outcome({}, { mayRebuild: true })).toBe("restore old from a as d");
    expect(outcome({ stores: [store("a"), store("b")] }, { without: ["mon.a"] })).toBe(
      "restore old from b as d",
    );
    expect(outcome({}, { without: ["mon.a"] })).toBe("rebuild old from 0,1 as d");
    expect(outcome({ stores: quorum }, { without: ["mon.a"], mayRebuild: true })).toBe(
      "identity old from a",
    );
  });

  test("after a full disk has let the command read the others", () => {
    const found = { damaged: [{ ...damaged[0], lacksRoom: true }] };
    expect(outcome(found, { mayRebuild: true })).toMatch(
      /^the disk is too full .* --without mon.b$/,
    );
    expect(outcome(found, { without: ["mon.b"] })).toBe("restore old from a as d");
  });

  test("if it was compared with an OSD that is up in it, or after a shutdown with all", () => {
    const withDown = (...ids: number[]) => [
      store("a", { osds: mapped.map((each) => ({ ...each, isUp: !ids.includes(each.id) })) }),
    ];
    const found = { osds: [osd(0)] };
    const without = ["osd.1"];
    expect(outcome({ ...found, stores: withDown(0) }, { without, trusted: "mon.b" })).toMatch(
      /--trust mon.a$/,
    );
    expect(outcome({ ...found, stores: withDown(0) }, { without, trusted: "mon.a" })).toBe(
      "restore old from a as d",
    );
    expect(outcome({ ...found, stores: withDown(0, 1) }, { without })).toMatch(/--trust mon.a$/);
    expect(outcome({ stores: withDown(0, 1) })).toBe("restore old from a as d");
    expect(outcome({ stores: quorum, osds: [] })).toMatch(/--trust mon.a$/);
    expect(outcome({ stores: quorum, osds: [] }, { trusted: "mon.b" })).toBe("identity old from a");
  });

  test("if it knows one of the OSDs; only otherwise does --rebuild get past one that was not compared", () => {
    const found = { osds: [closed(5, { createdAt: "2025-02-01T00:00:00Z" })], hasOpened: false };
    expect(outcome(found)).toMatch(/use --rebuild if the cluster has replaced all its OSDs/);
    expect(outcome(found, { mayRebuild: true })).toBe("rebuild old from 5 as d");
    const stores = [store("a", { osds: mapped.map((each) => ({ ...each, isUp: each.id === 1 })) })];
    expect(
      outcome({ stores, osds: [osd(0, { epoch: 20 })] }, { mayRebuild: true, without: ["osd.1"] }),
    ).toMatch(/--trust mon.a$/);
  });

  test("if it is not older than the OSDs that are left out, unless others were compared and the user trusts it", () => {
    const osds = [osd(0), osd(1, { epoch: 51 })];
    const without = ["osd.1"];
    const trusted = "mon.a";
    for (const stores of [[store("a")], quorum])
      expect(outcome({ osds, stores }, { without, mayRebuild: true })).toMatch(
        /osd.1 on node2 has 51; .* DELETES .* --trust mon.a$/,
      );
    expect(outcome({ osds }, { without, trusted })).toBe("restore old from a as d");
    expect(outcome({ osds }, { without: ["osd.0", "osd.1"], trusted })).toMatch(
      /take the OSDs out of --without, .* --rebuild$/,
    );
    expect(
      outcome({ osds: [osd(0, { epoch: 51 }), osd(1, { epoch: 52 })] }, { without, trusted }),
    ).toMatch(/osd.0 on node1 has 51;/);
  });

  test("if it is rebuilt from the newest map, unless the user trusts it", () => {
    const found = { osds: [osd(0), osd(1, { epoch: 51 })], stores: [] };
    const without = ["osd.1"];
    expect(outcome(found, { without, trusted: "mon.a" })).toMatch(
      /^a rebuilt store would not have the newer maps of osd.1 .* --trust mon.b$/,
    );
    expect(outcome(found, { without, trusted: "mon.b" })).toBe("rebuild old from 0 as b");
    expect(outcome(found, { without: ["osd.0"] })).toBe("rebuild old from 1 as b");
  });
});

describe("a quorum counts only", () => {
  const quorum = [store("a", { state: "inQuorum" })];

  test("after its stopped OSDs were opened, except those that it knows to be down", () => {
    const found = { stores: quorum, hasOpened: false };
    expect(outcome({ ...found, osds: [closed(0), closed(1)] })).toBe("compare a");
    expect(outcome({ ...found, osds: [osd(0), closed(1)] })).toBe("compare a");
    expect(outcome({ ...found, osds: [osd(0), closed(1)] }, { without: ["osd.1"] })).toBe(
      "compare a",
    );
    const stores = [
      store("a", {
        state: "inQuorum",
        osds: mapped.map((each) => ({ ...each, isUp: each.id === 0 })),
      }),
    ];
    expect(outcome({ ...found, stores, osds: [osd(0), closed(1)] })).toBe("identity old from a");
  });

  test("if each OSD that it does not know is younger than its cluster, as the disk of a removed one is", () => {
    const stores = [
      store("a", { state: "inQuorum", createdAt: "2025-01-01T00:00:00.123456+0000" }),
    ];
    const withThird = (more: object, choices = {}) =>
      outcome({ stores, osds: [osd(0), osd(1), closed(2, more)] }, choices);
    expect(withThird({ createdAt: "2025-02-01T00:00:00.123456+0000" }, { mayRebuild: true })).toBe(
      "identity old from a",
    );
    expect(withThird({ createdAt: "2024-12-01T00:00:00.123456+0000" })).toMatch(
      /^mon a on node1 has started empty .* --without osd.u2$/,
    );
    expect(
      withThird(
        { createdAt: "2024-12-01T00:00:00.123456+0000", epoch: 99 },
        { without: ["osd.u2"] },
      ),
    ).toBe("identity old from a");
    expect(withThird({ isEncrypted: true, isLocked: true }, { mayRebuild: true })).toMatch(
      /does not know osd.2 on node1, which the command/,
    );
  });

  test("if it has several mons, or if a Service or node has the address of its only one", () => {
    const stores = [store("a", { state: "inQuorum", mons: { a: "10.0.0.1" } })];
    const plans = [["10.0.0.1"], undefined, ["10.0.0.9"]].map((addresses) =>
      outcome({ stores, addresses }),
    );
    expect(plans).toEqual([
      "identity old from a",
      "identity old from a",
      "restore old from a as b",
    ]);
  });
});

describe("the store", () => {
  test("is the freshest: by its OSD map, and then by its version", () => {
    const stores = [
      store("a", { osdEpoch: 49, version: 5000 }),
      store("b"),
      store("c", { version: 901 }),
    ];
    expect(outcome({ stores })).toBe("restore old from c as d");
  });

  test("gets a name that no folder, monmap or list of endpoints has had", () => {
    expect(outcome({ folders: ["a", "f"] })).toBe("restore old from a as g");
    expect(outcome({ listed: { count: 3, lastIndex: 7 } })).toBe("restore old from a as i");
    expect(outcome({ stores: [], folders: [] })).toBe("rebuild old from 0,1 as aa");
  });

  test("is the one that this recovery has prepared, but not that of an earlier one", () => {
    const found = { stores: [store("a"), store("d", alone)], folders: ["a", "d"] };
    expect(outcome({ ...found, recovery: "this" })).toBe("restore old from d as d");
    expect(outcome({ ...found, recovery: "later" })).toBe("restore old from a as e");
  });

  test("is not the prepared one if an operator has run since", () => {
    const after = (prepared: object, former: object, osds = usual.osds) =>
      outcome({
        stores: [store("a", former), store("d", { ...alone, ...prepared })],
        folders: ["a", "d"],
        recovery: "this",
        osds,
      });
    const ahead = [osd(0), osd(1, { epoch: 51 })];
    expect(after({ mons: { d: "10.0.0.1", e: "10.0.0.5" }, version: 901 }, {})).toBe(
      "restore old from d as f",
    );
    expect(after({}, { state: "inQuorum" })).toBe("identity old from a");
    expect(after({}, { osdEpoch: 51 }, ahead)).toBe("restore old from a as e");
    expect(after({ state: "inQuorum" }, {}, ahead)).toBe("restore old from d as d");
  });

  test("stays as it is while its mon is in quorum", () => {
    expect(
      outcome({ stores: [store("a"), store("b", { state: "inQuorum" })] }, { mayRebuild: true }),
    ).toBe("identity old from b");
  });

  test("stays as it is if the operator can start its only mon", () => {
    const only = {
      stores: [store("a", { mons: { a: "10.0.0.1" } })],
      listed: { count: 1, lastIndex: 0 },
    };
    const reachable = [{ id: "a", address: "10.0.0.1", hostname: "node1" }];
    expect(outcome({ ...only, reachable })).toBe("identity old from a");
    expect(outcome({ ...only, reachable, fsid: "new" })).toBe("restore old from a as b");
    expect(outcome(only)).toBe("restore old from a as b");
  });

  test("is refused if it is older than an OSD", () => {
    const osds = [osd(0), osd(1, { epoch: 51 })];
    expect(outcome({ osds })).toMatch(
      /^the freshest store, that of mon a on node1, has OSD map 50, but osd.1 on node2 has 51; /,
    );
    expect(outcome({ osds }, { mayRebuild: true })).toBe("rebuild old from 0,1 as d");
  });

  test("is refused if it is older than an OSD, although its mon is in quorum", () => {
    expect(outcome({ stores: [store("a", { state: "inQuorum", osdEpoch: 49 })] })).toMatch(
      /has OSD map 49, but osd.0 on node1 has 50/,
    );
  });

  test("is refused while an OSD is missing or unreadable", () => {
    const unread = [osd(0), { id: 1, uuid: "u1", fsid: "old", place: "node2" }];
    expect(outcome({ osds: [osd(0)] })).toMatch(
      /^the command cannot read osd.1, .* --without osd.1$/,
    );
    expect(outcome({ osds: unread })).toMatch(/^the command cannot read osd.1/);
    expect(outcome({ osds: unread, hasOpened: false })).toBe("restore old from a as d");
    expect(outcome({ osds: [osd(0)] }, { without: ["osd.1"] })).toBe("restore old from a as d");
  });

  test("is refused for a stretch cluster", () => {
    expect(outcome({ stores: [store("a", { isStretched: true })] })).toMatch(/stretch cluster/);
  });

  test("is rebuilt if the mons have started empty with the old fsid", () => {
    expect(
      outcome({ fsid: "old", stores: [store("a", { osds: [], state: "inQuorum", osdEpoch: 90 })] }),
    ).toBe("rebuild old from 0,1 as d");
  });

  test("is not replaced while a mon is in quorum whose store cannot be copied", () => {
    const found = { stores: [], damaged: [{ ...damaged[0], state: "inQuorum" }] } as const;
    expect(outcome(found, { mayRebuild: true })).toMatch(
      /store of mon b on node2 \(bad checksum\), and stops no mon that is in quorum/,
    );
  });

  test("is not rebuilt while encrypted OSDs are unlocked", () => {
    const osds = [osd(0), osd(1, { isEncrypted: true })];
    expect(outcome({ stores: [], osds }, { without: ["osd.1"] })).toMatch(
      /^only the mon stores had the passphrases of osd.1, /,
    );
    expect(outcome({ osds })).toBe("restore old from a as d");
  });

  const claims = { place: "pvc/x", fsid: "old", showsOsd: false } as const;
  const fitting = { ...claims, passphrase: "fits" } as const;

  test.each([claims, { ...claims, passphrase: "wrong" as const }])(
    "is not rebuilt without the OSDs on encrypted claims: %j",
    (locked) => {
      const refusal =
        /no passphrase that opens pvc\/x; it reads those in Secrets, and none in Vault; .* --without pvc\/x; .* never starts again$/;
      expect(outcome({ stores: [], encrypted: [locked] })).toMatch(refusal);
      expect(outcome({ stores: [], osds: [], encrypted: [locked] })).toMatch(refusal);
      expect(outcome({ encrypted: [locked] })).toBe("restore old from a as d");
    },
  );

  test("waits for as many OSDs as it can unlock claims, and only until it has unlocked them", () => {
    const found = { osds: [osd(0)], encrypted: [fitting], hasOpened: false };
    expect(outcome(found)).toBe("restore old from a as d");
    for (const other of [
      { hasOpened: true },
      { osds: [] },
      { encrypted: [claims] },
      { encrypted: [{ ...fitting, showsOsd: true }] },
    ])
      expect(outcome({ ...found, ...other })).toMatch(/^the command cannot read .*osd\.1/);
  });

  test("belongs to the cluster in the headers of locked claims, or to the chosen one if they name none", () => {
    const found = { stores: [], osds: [], hasOpened: false };
    const { fsid: _none, ...unmarked } = fitting;
    expect(outcome({ ...found, encrypted: [fitting] })).toMatch(/^rebuild old /);
    expect(
      outcome({ encrypted: [{ ...fitting, fsid: "new" }], fsid: "new" }, { fsid: "old" }),
    ).toMatch(/which has OSDs too/);
    expect(outcome({ ...found, encrypted: [unmarked] })).toMatch(
      /no header specifies their cluster; give its fsid with --fsid$/,
    );
    expect(outcome({ ...found, encrypted: [unmarked] }, { fsid: "old" })).toMatch(/^rebuild old /);
  });

  test.each([
    "osdmaptool exited with 255: osdmaptool: error decoding osdmap '/scratch/a/osdmap'",
    "ceph-mon did not take the new monmap: ERROR: on disk data includes unsupported features",
  ])("is neither rebuilt nor passed over if it is newer than the image: %s", (unreadable) => {
    const newer = [{ ...damaged[0], unreadable }];

    for (const stores of [[], [store("a")]]) {
      const said = outcome({ stores, damaged: newer }, { mayRebuild: true });
      expect(said).toContain("set cephVersion.image to the image that ran last");
      expect(said).not.toContain("rebuild");
    }
    expect(outcome({ damaged: newer }, { without: ["mon.b"] })).toBe("restore old from a as d");
  });

  describe("after a crash of a tool", () => {
    const crashed = [{ ...damaged[0], unreadable: "osdmaptool exited with -11", hasCrashed: true }];
    const crashedOsd = closed(1, { unreadable: "Segmentation fault", hasCrashed: true });

    test.each([
      ["the only store", { stores: [], damaged: crashed }],
      ["a store beside an old one", { stores: [store("a", { osdEpoch: 1 })], damaged: crashed }],
      ["a store whose mon crashes", { stores: [store("a", { damage: "…", hasCrashed: true })] }],
      ["an OSD", { osds: [osd(0), crashedOsd] }],
    ])("is neither rebuilt nor given up: %s", (_what, found) => {
      for (const mayRebuild of [false, true]) {
        const said = outcome(found, { mayRebuild });
        expect(said).toMatch(/^a program of Ceph crashed while it read /);
        expect(said).not.toMatch(/--rebuild|--without|--trust/);
      }
    });

    test("is another one that is current, or a rebuilt one if the user leaves the first out", () => {
      expect(outcome({ damaged: crashed })).toBe("restore old from a as d");
      expect(outcome({ stores: [], damaged: crashed }, { without: ["mon.b"] })).toMatch(/^rebuild/);
    });
  });

  test("is rebuilt next to a damaged one only on request", () => {
    expect(outcome({ stores: [], damaged })).toMatch(
      /cannot read that of mon b on node2; .* --rebuild$/,
    );
    expect(outcome({ stores: [], damaged }, { mayRebuild: true })).toBe(
      "rebuild old from 0,1 as b",
    );
    expect(outcome({ damaged })).toBe("restore old from a as d");
  });
});

test("a quorum is in doubt unless most mons of its monmap say that they are in it", () => {
  const serving = (name: string, fsid = "old") => store(name, { state: "inQuorum", fsid });
  const cases = [
    [store("a")],
    [serving("a"), serving("b")],
    [serving("a"), store("b")],
    [serving("a"), serving("b", "new")],
  ];
  expect(cases.map((stores) => isQuorumInDoubt({ stores, osds: [] }))).toEqual([
    false,
    false,
    true,
    true,
  ]);
});

test("only stores of the cluster and of its empty successor are set aside", () => {
  const stores = [
    store("a"),
    store("b", { fsid: "new" }),
    store("c", { fsid: "" }),
    store("d"),
    store("e", { fsid: "stranger" }),
  ];
  expect(
    storesToSetAside({ ...usual, stores, fsid: "new" }, "old", "d").map(({ name }) => name),
  ).toEqual(["a", "b", "c"]);
});

describe("an OSD that two nodes show", () => {
  const duplicates = [closed(1), closed(1, { place: "node2" })];
  const stores = [store("a", { state: "inQuorum" })];

  test.each<[string, Partial<Survey>]>([
    ["a restore", {}],
    ["a rebuild", { stores: [] }],
    ["a comparison", { stores, osds: [closed(0), closed(1)], hasOpened: false }],
  ])("prevents %s, also if it is left out", (_what, found) => {
    expect(outcome({ ...found, duplicates }, { without: ["osd.1"] })).toMatch(/^several disks/);
  });

  test("does not matter if no OSD is opened, or if it is another cluster's", () => {
    const foreign = duplicates.map((each) => ({ ...each, fsid: "other" }));

    expect(outcome({ stores, duplicates })).toBe("identity old from a");
    expect(outcome({ duplicates: foreign })).toBe("restore old from a as d");
  });
});
