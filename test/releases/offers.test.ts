import { readFileSync } from "node:fs";
import { beforeAll, expect, test } from "@jest/globals";
import { offersOf } from "./offers.ts";
import { addOffers, offersFile, readOffers, writeOffers } from "./recorded-offers.ts";
import { releases } from "./releases.ts";

/** What a release listed and today's tree does not, and why no user misses it. */
const gone: Readonly<Record<string, string>> = {
  "reason CephError": "no reason, but a class of errors in a table of the same page",
  "reason KubeError":
    "no reason, but a class of errors in a table of the same page; it is still exported",
  "reason CrushRuleMissing": "it refused pools with replicasPerFailureDomain, which now work",
  "event KindNotSupported":
    "it named objects of kinds without a reconciler, and every kind has one",
  "reason ReconcileSkipped":
    "a condition has one reason, and the next release has NotReconciled; the event of this name stays",
};

const recorded = readOffers();
const firstOfferedBy = (commit: string) =>
  [...recorded.keys()].filter((offer) => recorded.get(offer) === commit);

let today: ReadonlySet<string>;

beforeAll(async () => {
  today = new Set(await offersOf("."));
}, 120_000);

/**
 * Whether the offer is a choice of a field that now has no list of choices, and takes any text.
 * `choices.test.ts` shows that a wrong text is still found.
 */
function isAmongAllTexts(offer: string): boolean {
  const [, field] = /^(field \S+ \S+) "/.exec(offer) ?? [];
  return today.has(`${field} string`) && ![...today].some((each) => each.startsWith(`${field} "`));
}

test.each(releases)("everything that came with release $commit is still offered", ({ commit }) => {
  expect(
    firstOfferedBy(commit).filter(
      (offer) => !today.has(offer) && !isAmongAllTexts(offer) && gone[offer] === undefined,
    ),
  ).toEqual([]);
});

test("the exceptions are needed", () => {
  expect(Object.keys(gone).filter((offer) => today.has(offer) || !recorded.has(offer))).toEqual([]);
});

test("the list has each offer once, in order, and with a recorded release", () => {
  expect(writeOffers(recorded)).toBe(readFileSync(offersFile, "utf8"));
  expect(releases.flatMap(({ commit }) => firstOfferedBy(commit))).toHaveLength(recorded.size);
});

test("a release adds its new offers to the list, and leaves the others as they are", () => {
  const before = readOffers("aaa make demo\naaa make test\n");

  const after = addOffers(before, "bbb", ["make site", "make test"]);

  expect(writeOffers(after)).toBe("aaa make demo\nbbb make site\naaa make test\n");
});

test("the next release would record offers of every sort", () => {
  expect([...today]).toEqual(
    expect.arrayContaining([
      "command ceph osd remove",
      "flag operator --log-format",
      "flag plan --output",
      "variable ROOK_LOG_LEVEL",
      "configmap-key ROOK_LOG_LEVEL",
      "make record-release",
      "value rook-ceph .image.tag",
      "kind CephCluster v1 cephclusters",
      "field CephCluster .spec.storage.nodes[].name string",
      "reason ClusterCreated",
      "event MonFailover",
      "json status .problems[].code",
      "json check .findings[].severity",
      "code OperatorDown",
      "code NoEffect",
      "alert CephHealthError severity=critical",
      "alert JackdawNoLeader",
      "metric workqueue_depth",
      "export kube Kube",
      "export simkube createFakeKube",
      "export crashtest crashTest",
    ]),
  );
});
