import { describe, expect, test } from "@jest/globals";
import { createVirtualClock } from "../../library/simkube/virtual-clock.ts";
import type { Ceph, CephCommandOptions } from "./ceph.ts";
import { CephError } from "./ceph-error.ts";
import { shareAnswers } from "./share-answers.ts";

interface Sent extends PromiseWithResolvers<unknown> {
  readonly options: CephCommandOptions;
}

/** Clusters that answer only when the test says so. */
function setUp() {
  const clock = createVirtualClock();
  const sent: Sent[] = [];
  const connection = (): Ceph => ({
    command: <T>(_command: unknown, options: CephCommandOptions = {}) => {
      const answer = Promise.withResolvers<unknown>();
      sent.push({ ...answer, options });
      return answer.promise as Promise<T>;
    },
    close: () => Promise.resolve(),
  });
  const one = connection();
  const other = connection();
  const nothing = () => Promise.resolve();
  const connector = shareAnswers(
    { connect: ({ fsid }) => (fsid === "one" ? one : other), release: nothing, close: nothing },
    clock,
  );
  const ask = (options?: CephCommandOptions, prefix = "status", fsid = "one") =>
    connector
      .connect({ namespace: fsid, fsid, monHost: "", user: "", key: "" })
      .command({ prefix }, options);
  return { clock, sent, ask };
}

describe("callers that ask Ceph at the same time", () => {
  test("share one command, and its answer", async () => {
    const { clock, sent, ask } = setUp();
    const answers = Promise.all(Array.from({ length: 100 }, () => ask()));
    await clock.advance(0);
    sent[0]?.resolve("healthy");

    expect(new Set(await answers)).toEqual(new Set(["healthy"]));
    expect(sent).toHaveLength(1);
  });

  test("never get the answer to a command that was sent before they asked, but share the next one", async () => {
    const { clock, sent, ask } = setUp();
    const first = ask();
    await clock.advance(0);
    const second = ask();
    await clock.advance(50);
    const third = ask();
    sent[0]?.resolve("old");
    await clock.advance(0);
    sent[1]?.resolve("new");

    expect(await Promise.all([first, second, third])).toEqual(["old", "new", "new"]);
    expect(sent).toHaveLength(2);
  });

  test("do not wait long for an earlier command that is lost", async () => {
    const { clock, sent, ask } = setUp();
    void ask();
    await clock.advance(0);
    const later = ask();
    await clock.advance(100);
    sent[1]?.resolve("healthy");

    expect(sent).toHaveLength(2);
    expect(await later).toBe("healthy");
  });

  test("share the next list of all pools with those who ask during a pause as long as the last one took", async () => {
    const { clock, sent, ask } = setUp();
    void Promise.all([ask({}, "osd pool ls"), ask({}, "osd pool ls")]);
    await clock.advance(0);
    const during = ask({}, "osd pool ls");
    await clock.advance(300);
    sent[0]?.resolve("old");
    await clock.advance(0);
    await clock.advance(299);
    const after = ask({}, "osd pool ls");
    await clock.advance(0);
    expect(sent).toHaveLength(1);
    await clock.advance(1);
    sent[1]?.resolve("new");

    expect(await Promise.all([during, after])).toEqual(["new", "new"]);
    expect(sent).toHaveLength(2);
  });

  test.each([
    { after: "an answer for a single caller", prefix: "osd pool ls", callers: 1, end: "resolve" },
    { after: "a small answer", prefix: "status", callers: 2, end: "resolve" },
    { after: "an error", prefix: "osd pool ls", callers: 2, end: "reject" },
  ] as const)("do not pause after $after", async ({ prefix, callers, end }) => {
    const { clock, sent, ask } = setUp();
    const earlier = Promise.allSettled(Array.from({ length: callers }, () => ask({}, prefix)));
    await clock.advance(0);
    await clock.advance(50);
    sent[0]?.[end](new Error("the end"));
    await earlier;
    void ask({}, prefix);
    await clock.advance(0);

    expect(sent).toHaveLength(2);
  });

  test("wait at most 1 s for an earlier list of all pools that is lost", async () => {
    const { clock, sent, ask } = setUp();
    void Promise.all([ask({}, "osd pool ls"), ask({}, "osd pool ls")]);
    await clock.advance(0);
    void ask({}, "osd pool ls");
    await clock.advance(1000);

    expect(sent).toHaveLength(2);
  });

  test("share no change, and nothing between questions, time limits or clusters that differ", async () => {
    const { clock, sent, ask } = setUp();
    void Promise.all([
      ask(),
      ask({}, "osd dump"),
      ask({ timeoutMs: 300 }),
      ask({}, "status", "other"),
      ask({}, "osd set"),
      ask({}, "osd set"),
    ]);
    await clock.advance(0);

    expect(sent).toHaveLength(6);
  });

  test("all get its error, and the next caller asks again", async () => {
    const { clock, sent, ask } = setUp();
    const answers = Promise.allSettled([ask(), ask({ signal: new AbortController().signal })]);
    await clock.advance(0);
    const reason = new CephError("timedOut", "status", "no answer");
    sent[0]?.reject(reason);

    expect(await answers).toEqual([0, 1].map(() => ({ status: "rejected", reason })));
    void ask();
    await clock.advance(0);
    expect(sent).toHaveLength(2);
  });

  test("abort the command only when the last of them gives up", async () => {
    const { clock, sent, ask } = setUp();
    const one = new AbortController();
    const other = new AbortController();
    const first = ask({ signal: one.signal });
    const second = ask({ signal: other.signal });
    await clock.advance(0);

    one.abort();
    await expect(first).rejects.toMatchObject({ code: "aborted" });
    expect(sent[0]?.options.signal?.aborted).toBe(false);
    other.abort();
    await expect(second).rejects.toMatchObject({ code: "aborted" });
    expect(sent[0]?.options.signal?.aborted).toBe(true);
  });

  test("get an answer although all before them gave up before the command was sent", async () => {
    const { clock, sent, ask } = setUp();
    const impatient = new AbortController();
    const first = ask({ signal: impatient.signal }).catch(() => "gave up");
    impatient.abort();
    const second = ask();
    await clock.advance(0);
    sent[0]?.resolve("healthy");

    expect(await Promise.all([first, second])).toEqual(["gave up", "healthy"]);
    expect(sent).toHaveLength(1);
  });
});
