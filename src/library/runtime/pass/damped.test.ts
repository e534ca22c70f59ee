import { describe, expect, test } from "@jest/globals";
import { type Line, loggerInto } from "../../../../test/support/recorded-log.ts";
import { ConfigMap, Event, Secret } from "../../kube/kinds.ts";
import { createFakeKube } from "../../simkube/api/fake-kube.ts";
import { createVirtualClock } from "../../simkube/virtual-clock.ts";
import type { Result } from "../controller/reconciler.ts";
import { createManager } from "../manager/controller-manager.ts";
import { done, waiting } from "../steps/outcome.ts";
import { runSteps } from "../steps/run-steps.ts";
import type { ReconcileFunction } from "./pass.ts";

const minute = 60_000;
const hour = 60 * minute;
const web = { namespace: "default", name: "web" };

/** Runs a controller of ConfigMaps that own Secrets. */
async function start(
  reconcile: ReconcileFunction<ConfigMap>,
  { names = ["web"], intervalMs }: { names?: readonly string[]; intervalMs?: number } = {},
) {
  const clock = createVirtualClock(0);
  const kube = createFakeKube();
  const all: Line[] = [];
  const passes: number[] = [];
  const manager = createManager({ name: "copier", kube, clock, log: loggerInto(all) });
  manager
    .controller(ConfigMap, { intervalMs })
    .owns(Secret)
    .reconcile((object, pass) => {
      passes.push(clock.now());
      return reconcile(object, pass);
    });
  for (const name of names)
    await kube.create(ConfigMap, {
      apiVersion: "v1",
      kind: "ConfigMap",
      metadata: { ...web, name },
    });
  void manager.run(new AbortController().signal);
  await clock.advance(0);
  return {
    clock,
    kube,
    lines: (pattern: RegExp) =>
      all.filter(({ level, message }) => level !== "debug" && pattern.test(message)),
    passesIn: async (ms: number) => {
      passes.length = 0;
      await clock.advance(ms);
      return [...passes];
    },
    edit: (size: string) => kube.mergePatch(ConfigMap, web, { data: { size } }),
  };
}

describe("a poll", () => {
  const poll = (finding = "0 of 1 ready"): Result => ({ requeueAfterMs: 2000, poll: { finding } });

  test("keeps its pace for two minutes, and then slows down to the interval", async () => {
    const { clock, passesIn } = await start(() => poll(), { intervalMs: 30_000 });

    expect(await passesIn(2 * minute)).toHaveLength(60);
    await clock.advance(hour);
    expect(await passesIn(10 * minute)).toHaveLength(20);
  });

  test("comes once a minute after hours, although the interval is longer", async () => {
    const { clock, passesIn } = await start(() => poll(), { intervalMs: hour });

    await clock.advance(5 * hour);

    expect(await passesIn(10 * minute)).toHaveLength(10);
  });

  test("keeps its pace while the finding changes, and so does a plain delay", async () => {
    const progressing = await start((_, { clock }) =>
      poll(`${Math.floor(clock.now() / minute)} %`),
    );
    const plain = await start(() => ({ requeueAfterMs: 2000 }));

    expect(await progressing.passesIn(10 * minute)).toHaveLength(300);
    expect(await plain.passesIn(10 * minute)).toHaveLength(300);
  });

  test("is quick again after an edit, and soon slows down if the finding stays", async () => {
    const { clock, passesIn, edit } = await start(() => poll());
    await clock.advance(2 * hour);
    expect(await passesIn(10 * minute)).toHaveLength(10);

    await edit("2");

    expect((await passesIn(16_000)).length).toBeGreaterThanOrEqual(8);
    await clock.advance(8 * minute);
    expect(await passesIn(10 * minute)).toHaveLength(10);
  });

  test("of a failed step slows down, and the delay of another step stays exact", async () => {
    const dueAt = 2 * hour + 1234;
    const { clock, passesIn } = await start((_, pass) =>
      runSteps(pass, async ({ run }) => {
        await run("call", () => Promise.reject(new Error("connection refused")));
        const leftMs = dueAt - pass.clock.now();
        await run("renew", () => (leftMs > 0 ? waiting("Valid", "Not yet due.", leftMs) : done));
      }),
    );
    await clock.advance(2 * hour - 5 * minute);

    const passes = await passesIn(10 * minute);

    expect(passes).toContain(dueAt);
    expect(passes.length).toBeLessThanOrEqual(11);
  });
});

describe.each([
  [
    "a step",
    (work: () => void): ReconcileFunction<ConfigMap> =>
      (_, pass) =>
        runSteps(pass, async ({ run }) => {
          await run("call", () => (work(), done));
        }),
  ],
  [
    "a pass",
    (work: () => void): ReconcileFunction<ConfigMap> =>
      () =>
        work(),
  ],
])("the log of %s that fails", (_what, reconcilerOf) => {
  test("has one cause once, then every ten minutes with a count, and its end", async () => {
    let cause: string | undefined = "connection refused";
    const { clock, lines } = await start(
      (object, pass) =>
        reconcilerOf(() => {
          if (cause !== undefined) throw new Error(`cannot sync ${object.metadata.name}: ${cause}`);
        })(object, pass),
      { names: ["web", "shop", "mail"] },
    );

    await clock.advance(9 * minute);
    expect(lines(/fail/i)).toHaveLength(1);
    await clock.advance(3 * minute);
    expect(lines(/fail/i).slice(1)).toMatchObject([{ objects: 3, times: expect.any(Number) }]);

    cause = "access denied";
    await clock.advance(2 * minute);
    expect(lines(/fail/i).slice(2)).toMatchObject([
      { error: { message: expect.stringContaining("access denied") } },
      { message: "Failure has ended", since: "1970-01-01T00:00:00.000Z" },
    ]);

    cause = undefined;
    await clock.advance(hour);
    expect(lines(/fail/i).slice(4)).toMatchObject([{ message: "Failure has ended" }]);
  });
});

describe("a fight over a child", () => {
  const copy: ReconcileFunction<ConfigMap> = async ({ data }, { apply }) => {
    const labels = { size: data?.["size"] ?? "1" };
    await apply(Secret, { metadata: { name: "web", labels } });
  };

  /** The other client sets the label to `value` half a second after each correction. */
  async function fight(value: string | null) {
    const world = await start(copy);
    const size = async () => (await world.kube.get(Secret, web))?.metadata.labels?.["size"];
    const setBack = () =>
      world.kube
        .writesAs("argocd")
        .mergePatch(Secret, web, { metadata: { labels: { size: value } } });
    const correctionsIn = async (ms: number): Promise<number> => {
      const before = world.lines(/Updated/).length;
      for (let left = ms; left > 0; left -= 500) {
        if ((await size()) === "1") await setBack();
        await world.clock.advance(500);
      }
      return world.lines(/Updated/).length - before;
    };
    return { ...world, size, setBack, correctionsIn };
  }

  test.each([
    ["sets", "9", "argocd"],
    ["removes", null, "another client"],
  ])("in which the other client %s a label slows down, with one warning", async (_, value, who) => {
    const { kube, correctionsIn, lines } = await fight(value);

    expect(await correctionsIn(500)).toBe(1);
    await correctionsIn(3 * minute);
    expect(await correctionsIn(10 * minute)).toBe(10);

    const message = expect.stringContaining(`default/web is changed again and again by ${who}.`);
    expect(await kube.list(Event)).toMatchObject([{ type: "Warning", count: 1, message }]);
    expect(lines(/again and again/)).toHaveLength(1);
  });

  test("delays neither a new wanted value nor a missing object", async () => {
    const { kube, clock, correctionsIn, size, edit } = await fight("9");
    await correctionsIn(3 * minute);

    await kube.delete(Secret, web);
    await clock.advance(0);
    expect(await size()).toBe("1");

    await correctionsIn(3 * minute);
    await edit("2");
    await clock.advance(0);
    expect(await size()).toBe("2");
  });

  test("is forgotten after ten quiet minutes", async () => {
    const { clock, correctionsIn, size } = await fight("9");
    await correctionsIn(3 * minute);

    await clock.advance(11 * minute);

    expect(await size()).toBe("1");
    expect(await correctionsIn(1000)).toBe(2);
  });
});
