import { describe, expect, test } from "@jest/globals";
import { z } from "zod";
import {
  ConfigMap,
  CustomResourceDefinition,
  Event,
  type Kube,
  KubeError,
  Lease,
  Node,
  Pod,
  Secret,
} from "../../kube/index.ts";
import { createFakeKube, createVirtualClock } from "../../simkube/index.ts";
import {
  blocked,
  type ControllerManagerOptions,
  changed,
  createManager,
  currentCondition,
  defineResource,
  done,
  matching,
  type ObjectOf,
  type ReconcileFunction,
  runSteps,
  TerminalError,
  waiting,
} from "../index.ts";

const Widget = defineResource({
  group: "example.org",
  kind: "Widget",
  spec: z.object({
    size: z
      .int()
      .refine((size) => size % 2 === 1, "use an odd number")
      .default(1),
    secret: z.string().optional(),
  }),
  status: z.object({ url: z.string() }),
});
type Widget = ObjectOf<typeof Widget>;
const Fleet = defineResource({
  group: "example.org",
  kind: "Fleet",
  scope: "Cluster",
  spec: z.object({}),
});

const key = { namespace: "default", name: "web" };
const plain = (kind: "ConfigMap" | "Secret" | "Node", metadata: object) => ({
  apiVersion: "v1",
  kind,
  metadata,
});
const withChild: ReconcileFunction<Widget> = async ({ metadata: { name }, spec }, { apply }) => {
  await apply(ConfigMap, { metadata: { name }, data: { size: String(spec.size) } });
};

/** A cluster with the Widget `web`, and a manager without controllers. */
async function begin(options: Partial<ControllerManagerOptions> = {}) {
  const clock = createVirtualClock();
  const kube = createFakeKube({ now: () => clock.now(), fieldManager: "user" });
  for (const kind of [Widget, Fleet]) await kube.create(CustomResourceDefinition, kind.crd());
  const web = await kube.create(Widget, Widget.build(key, {}));
  const manager = createManager({ name: "my-widgets", kube, clock, freeze: true, ...options });
  const passes: string[] = [];
  const count = ({ metadata }: { metadata: { name: string } }) => void passes.push(metadata.name);
  /** The objects that were reconciled in the next second. */
  const settle = async () => {
    await clock.advance(1000);
    return passes.splice(0);
  };
  const run = () => {
    void manager.run(new AbortController().signal);
    return settle();
  };
  const ready = async () => currentCondition(await kube.get(Widget, key), "Ready");
  return { clock, kube, web, manager, count, settle, run, ready };
}

describe("children", () => {
  test("get their owner and its namespace, are restored, and cause no write at rest", async () => {
    const { kube, web, manager, run, settle } = await begin();
    manager.controller(Widget).owns(ConfigMap).reconcile(withChild);
    await run();
    await kube.mergePatch(ConfigMap, key, { data: { size: "9", theirs: "stays" } });
    await settle();
    const ownerReferences = [{ kind: "Widget", uid: web.metadata.uid, controller: true }];
    expect(await kube.get(ConfigMap, key)).toMatchObject({
      metadata: { ownerReferences },
      data: { size: "1", theirs: "stays" },
    });
    kube.clearWrites();
    await manager.reconcile(Widget, key);
    expect(kube.writes()).toEqual([]);
  });

  test.each([
    [{}, "ConfigMap web was not created by this operator; delete it, or use another name."],
    [
      {
        ownerReferences: [
          { apiVersion: "v1", kind: "Pod", name: "other", uid: "1", controller: true },
        ],
      },
      "belongs to Pod other",
    ],
  ])("an object of another client is not taken over", async (metadata, message) => {
    const { kube, manager, run, ready } = await begin();
    const theirs = await kube.create(ConfigMap, plain("ConfigMap", { ...key, ...metadata }));
    manager.controller(Widget).owns(ConfigMap).reconcile(withChild);
    await run();
    expect(await kube.get(ConfigMap, key)).toEqual(theirs);
    expect(await ready()).toMatchObject({
      status: "False",
      reason: "ReconcileFailed",
      message: expect.stringContaining(message),
    });
  });

  test.each(["run", "reconcile"])(
    "with %s, an object that the cache's selector hides is not taken over",
    async (how) => {
      const { kube, manager, run, ready } = await begin();
      const theirs = await kube.create(ConfigMap, {
        ...plain("ConfigMap", key),
        data: { size: "theirs" },
      });
      manager.cache(ConfigMap, { labels: { app: "web" } });
      manager.controller(Widget).owns(ConfigMap).reconcile(withChild);

      if (how === "run") await run();
      else
        await expect(manager.reconcile(Widget, key)).rejects.toThrow(
          "was not created by this operator",
        );

      expect(await kube.get(ConfigMap, key)).toEqual(theirs);
      expect((await ready())?.message).toContain("was not created by this operator");
    },
  );

  test("a child that the cache's selector hides is written only if it differs", async () => {
    const { kube, manager } = await begin();
    manager.cache(ConfigMap, { labels: { app: "web" } });
    manager.controller(Widget).owns(ConfigMap).reconcile(withChild);
    await manager.reconcile(Widget, key);
    kube.clearWrites();

    await manager.reconcile(Widget, key);

    expect(kube.writes()).toEqual([]);
  });

  test("a child whose owner reference was removed gets it back", async () => {
    const { kube, manager, run, settle } = await begin();
    manager.controller(Widget).owns(ConfigMap).reconcile(withChild);
    await run();
    await kube.mergePatch(ConfigMap, key, { metadata: { ownerReferences: null } });
    await settle();
    expect((await kube.get(ConfigMap, key))?.metadata.ownerReferences).toHaveLength(1);
  });

  test("a kind that is not declared, or another namespace, is refused with the remedy", async () => {
    const { manager } = await begin();
    let use = withChild;
    manager
      .controller(Widget)
      .owns(Secret)
      .reconcile((...given) => use(...given));
    await expect(manager.reconcile(Widget, key)).rejects.toThrow("add .owns(ConfigMap)");
    use = async (_, { apply }) => {
      await apply(Secret, { metadata: { namespace: "other", name: "key" } });
    };
    await expect(manager.reconcile(Widget, key)).rejects.toThrow(
      "Secret key is not in the namespace default, so Widget web cannot own it.",
    );
  });

  test("create keeps the first version, and no child is made from an outdated spec", async () => {
    const { kube, manager } = await begin();
    let serial = 0;
    manager
      .controller(Widget)
      .owns(ConfigMap)
      .reconcile(async (_, { create }) => {
        if (++serial === 1) await kube.mergePatch(Widget, key, { spec: { size: 3 } });
        await create(ConfigMap, { metadata: { name: "web" }, data: { serial: String(serial) } });
      });
    await expect(manager.reconcile(Widget, key)).rejects.toMatchObject({ code: "conflict" });
    await manager.reconcile(Widget, key);
    await manager.reconcile(Widget, key);
    expect((await kube.get(ConfigMap, key))?.data).toEqual({ serial: "2" });
  });

  test("a cluster-scoped owner is triggered by its children in any namespace", async () => {
    const { kube, manager, run, settle } = await begin();
    await kube.create(Fleet, Fleet.build({ name: "all" }, {}));
    manager
      .controller(Fleet)
      .owns(ConfigMap)
      .reconcile(async (_, { apply, get, owned, setCondition }) => {
        await expect(get(ConfigMap, "web")).rejects.toThrow(
          "Fleet is cluster-scoped; read the ConfigMap with kube.get",
        );
        await apply(ConfigMap, { metadata: key });
        setCondition({
          type: "Ready",
          status: true,
          reason: "Counted",
          message: String((await owned(ConfigMap)).length),
        });
      });
    await run();
    await kube.delete(ConfigMap, key);
    await settle();
    expect(await kube.get(ConfigMap, key)).toBeDefined();
    expect(currentCondition(await kube.get(Fleet, { name: "all" }), "Ready")?.message).toBe("1");
  });
});

describe("the status", () => {
  test("is one write for a pass, which triggers no other", async () => {
    const { kube, manager, run, count } = await begin();
    manager.controller(Widget).reconcile((widget, { setStatus, setCondition }) => {
      count(widget);
      setStatus({ url: "https://example.org" });
      setCondition({ type: "Ready", status: "Unknown", reason: "Asking" });
      setCondition({ type: "Ready", status: true, reason: "Serving" });
    });
    kube.clearWrites();
    expect(await run()).toEqual(["web"]);
    expect(kube.writes()).toEqual([
      { verb: "patch", kind: "Widget", name: "web", subresource: "status" },
    ]);
    const ready = {
      type: "Ready",
      status: "True",
      reason: "Serving",
      observedGeneration: 1,
      lastTransitionTime: "2026-01-01T00:00:00Z",
    };
    expect((await kube.get(Widget, key))?.status).toEqual({
      url: "https://example.org",
      observedGeneration: 1,
      conditions: [ready],
    });
  });

  test("triggers no pass if the watch reports it before the API server answers", async () => {
    const { clock, kube } = await begin();
    const mergePatch: Kube["mergePatch"] = async (...given) => {
      const answer = await kube.mergePatch(...given);
      await clock.sleep(10);
      return answer;
    };
    const manager = createManager({ name: "slow", kube: { ...kube, mergePatch }, clock });
    manager
      .controller(Widget)
      .reconcile((_, { setStatus }) => setStatus({ url: String(clock.now()) }));
    kube.clearWrites();
    void manager.run(new AbortController().signal);
    await clock.advance(1000);
    expect(kube.writes()).toHaveLength(1);
  });

  test("names the field of an invalid spec until it is corrected, and the reconciler never sees it", async () => {
    const { kube, manager, run, settle, count, ready } = await begin();
    await kube.mergePatch(Widget, key, { spec: { size: 2 } });
    manager.controller(Widget).reconcile(count);
    expect(await run()).toEqual([]);
    expect(await ready()).toMatchObject({
      status: "False",
      reason: "InvalidSpec",
      message: "spec.size: use an odd number",
    });
    expect(await kube.list(Event)).toMatchObject([
      { type: "Warning", reason: "InvalidSpec", source: { component: "my-widgets" } },
    ]);
    await kube.mergePatch(Widget, key, { spec: { size: 3 } });
    expect(await settle()).toEqual(["web"]);
    expect((await kube.get(Widget, key))?.status?.conditions).toEqual([]);
  });

  test.each([
    [new Error("Bearer abc.def was refused"), "Bearer [redacted] was refused", true],
    [new TerminalError("No such region"), "No such region", false],
    [new KubeError("serverError", "etcd is slow"), undefined, true],
  ])("reports %s unless a retry mends it", async (error, message, isRetried) => {
    const { manager, run, count, ready } = await begin();
    manager.controller(Widget).reconcile((widget) => {
      count(widget);
      throw error;
    });
    expect((await run()).length > 1).toBe(isRetried);
    expect((await ready())?.message).toBe(message);
  });

  test("says that a pass has reached its time limit, after which it writes no child", async () => {
    const { clock, kube, manager, run, ready } = await begin();
    manager
      .controller(Widget, { reconcileTimeoutMs: 100 })
      .owns(ConfigMap)
      .reconcile(async (widget, pass) => {
        await clock.sleep(200);
        await withChild(widget, pass);
      });
    await run();
    expect(await ready()).toMatchObject({
      status: "False",
      reason: "ReconcileFailed",
      message: "The pass took longer than 0.1 s",
    });
    expect(await kube.list(ConfigMap)).toEqual([]);
  });
});

test.each([
  ["while it runs", true],
  ["before it starts", false],
])(
  "a controller cleans up after an object that its predicate no longer accepts, and that is deleted %s",
  async (_, isRunning) => {
    const { kube, manager, count, run, settle } = await begin();
    await kube.mergePatch(Widget, key, { metadata: { finalizers: ["example.org/cleanup"] } });
    manager
      .controller(Widget, { when: matching({ labels: { replicate: "true" } }) })
      .finalize("example.org/cleanup", count)
      .reconcile(count);
    if (isRunning) expect(await run()).toEqual([]);
    await kube.delete(Widget, key);
    expect(await (isRunning ? settle() : run())).toEqual(["web"]);
    expect(await kube.get(Widget, key)).toBeUndefined();
  },
);

test.each([
  [
    new Error("connect ECONNREFUSED 127.0.0.1:53"),
    "fetch failed: connect ECONNREFUSED 127.0.0.1:53",
  ],
  [
    new AggregateError([new Error("no route to ::1"), new Error("no route to 127.0.0.1")]),
    "fetch failed: no route to ::1",
  ],
  [
    new Error("no answer from https://me:1234@localhost"),
    "fetch failed: no answer from https://[redacted]@localhost",
  ],
  [new Error("failed"), "fetch failed"],
])("the status of a failed pass names the cause %p", async (cause, message) => {
  const { manager, run, ready } = await begin();
  manager
    .controller(Widget)
    .reconcile(() => Promise.reject(new TypeError("fetch failed", { cause })));
  await run();
  expect(await ready()).toMatchObject({ status: "False", message });
});

test("a finalizer is added before the first pass, and stays until the clean-up is done", async () => {
  const { kube, manager, run, settle, ready } = await begin();
  const seen: unknown[] = [];
  let isBusy = true;
  manager
    .controller(Widget)
    .finalize("example.org/cleanup", (_, { setCondition }) => {
      setCondition({ type: "Ready", status: false, reason: isBusy ? "Busy" : "Deleted" });
      return isBusy ? { requeueAfterMs: 0 } : {};
    })
    .reconcile(({ metadata }) => void seen.push(...(metadata.finalizers ?? ["none"])));
  await run();
  expect(new Set(seen)).toEqual(new Set(["example.org/cleanup"]));
  await kube.mergePatch(Widget, key, { spec: { size: 2 } });
  await kube.delete(Widget, key);
  await settle();
  expect((await ready())?.reason).toBe("Busy");
  isBusy = false;
  await settle();
  expect(await kube.get(Widget, key)).toBeUndefined();
});

describe("a clean-up with steps", () => {
  const fail = (error: Error) => () => Promise.reject(error);

  test.each([
    ["is blocked", () => blocked("NoKey", "The Secret has no key."), "NoKey"],
    ["waits", () => waiting("Draining", "Clients are connected."), "Draining"],
    ["waits for a time", () => waiting("Draining", "Clients are connected.", 5000), "Draining"],
    ["throws", fail(new Error("no answer")), "StepFailed"],
    ["throws a TerminalError", fail(new TerminalError("The key is wrong.")), "StepFailed"],
  ])("keeps the finalizer while a step %s", async (_, unfinished, reason) => {
    const { kube, manager, run, settle, ready, count } = await begin();
    let isRepaired = false;
    let isUnregistered = false;
    manager
      .controller(Widget)
      .finalize("example.org/cleanup", (_widget, pass) =>
        runSteps(pass, async (steps) => {
          const first = await steps.run("key", () => (isRepaired ? done : unfinished()));
          const unregister = () => {
            isUnregistered = true;
            return done;
          };
          await steps.run("unregister", unregister, { needs: [first] });
        }),
      )
      .reconcile(count);
    await run();

    await kube.delete(Widget, key);
    await settle();
    expect((await ready())?.reason).toBe(reason);

    // no watch reports the repair
    isRepaired = true;
    for (let second = 0; second < 10; second++) await settle();
    expect([isUnregistered, await kube.get(Widget, key)]).toEqual([true, undefined]);
  });

  test("keeps the finalizer if it does not return the result of its steps", async () => {
    const { kube, manager, run, settle, ready, count } = await begin();
    manager
      .controller(Widget)
      .finalize("example.org/cleanup", async (_widget, pass) => {
        await runSteps(pass, async ({ report }) => report(blocked("NoKey", "It has no key.")));
      })
      .reconcile(count);
    await run();

    await kube.delete(Widget, key);
    await settle();

    expect((await ready())?.reason).toBe("NoKey");
  });
});

describe("triggers", () => {
  test("references follow the present spec, within one namespace", async () => {
    const { kube, manager, run, settle, count } = await begin();
    await kube.mergePatch(Widget, key, { spec: { secret: "one" } });
    manager
      .controller(Widget)
      .references(Secret, ({ spec }) => spec.secret)
      .reconcile(count);
    await run();
    await kube.create(Secret, plain("Secret", { namespace: "other", name: "one" }));
    await kube.create(Secret, plain("Secret", { namespace: "default", name: "two" }));
    expect(await settle()).toEqual([]);
    await kube.create(Secret, plain("Secret", { namespace: "default", name: "one" }));
    expect(await settle()).toEqual(["web"]);
    await kube.mergePatch(Widget, key, { spec: { secret: "two" } });
    await settle();
    await kube.delete(Secret, { namespace: "default", name: "one" });
    expect(await settle()).toEqual([]);
  });

  test("watches maps through an index, if the predicate accepts the change", async () => {
    const { kube, manager, run, settle, count } = await begin();
    await kube.create(Node, plain("Node", { name: "1" }));
    const bySize = manager.index(Widget, ({ spec }) => String(spec.size));
    manager
      .controller(Widget)
      .watches(Node, ({ metadata }) => bySize.find(metadata.name), {
        when: changed(({ spec }) => spec?.unschedulable),
      })
      .reconcile(count);
    await run();
    await kube.mergePatch(Node, { name: "1" }, { metadata: { labels: { seen: "yes" } } });
    expect(await settle()).toEqual([]);
    await kube.mergePatch(Node, { name: "1" }, { spec: { unschedulable: true } });
    expect(await settle()).toEqual(["web"]);
    await kube.delete(Widget, key);
    await settle();
    expect(bySize.find("1")).toEqual([]);
  });

  test("an index or a map that throws stops no other trigger", async () => {
    const { kube, manager, run, settle, count } = await begin();
    const fail = () => {
      throw new TypeError("A field is missing");
    };
    manager
      .controller(Widget)
      .references(Pod, fail)
      .watches(Secret, fail)
      .watches(Secret, () => [{ name: "web" }])
      .reconcile(count);
    expect(await run()).toEqual(["web"]);
    await kube.create(Secret, plain("Secret", { ...key, name: "token" }));
    expect(await settle()).toEqual(["web"]);
  });

  test("matching accepts objects that match, or have just stopped to", async () => {
    const { kube, manager, run, settle, count } = await begin();
    manager.controller(Secret, { when: matching({ labels: { copy: "yes" } }) }).reconcile(count);
    await kube.create(Secret, plain("Secret", key));
    expect(await run()).toEqual([]);
    for (const [copy, passes] of [
      ["yes", ["web"]],
      ["no", ["web"]],
      ["never", []],
    ] as const) {
      await kube.mergePatch(Secret, key, { metadata: { labels: { copy } } });
      expect(await settle()).toEqual(passes);
    }
  });

  test("a cache with a selector has only those objects, and asks the server for wider lists", async () => {
    const { kube, manager, run, count } = await begin();
    await kube.create(Secret, { ...plain("Secret", key), type: "example.org/token" });
    await kube.create(Secret, plain("Secret", { ...key, name: "other" }));
    manager.cache(Secret, { fields: { type: "example.org/token" } });
    manager.controller(Secret).reconcile(count);
    expect(await run()).toEqual(["web"]);
    expect(await manager.kube.get(Secret, { ...key, name: "other" })).toBeUndefined();
    expect(await manager.kube.list(Secret)).toHaveLength(2);
  });

  test("intervals and the handle trigger passes, but only in the watched namespace", async () => {
    const { clock, kube, manager, run, settle, count } = await begin({ namespace: "default" });
    const far = { namespace: "other", name: "far" };
    await kube.create(Widget, Widget.build(far, {}));
    const { enqueue, enqueueAll } = manager
      .controller(Widget, { intervalMs: 60_000 })
      .reconcile(count);
    expect(await run()).toEqual(["web"]);
    enqueue(far);
    enqueueAll("other");
    expect(await settle()).toEqual([]);
    enqueueAll();
    expect(await settle()).toEqual(["web"]);
    await clock.advance(59_000);
    expect(await settle()).toEqual(["web"]);
  });
});

test.each(["run", "reconcile"])(
  "with %s, get and indexes see only what the cache selects",
  async (how) => {
    const { kube, manager, run } = await begin();
    await kube.create(Secret, plain("Secret", { ...key, name: "shown", labels: { app: "web" } }));
    await kube.create(Secret, plain("Secret", { ...key, name: "hidden" }));
    manager.cache(Secret, { labels: { app: "web" } });
    const index = manager.index(Secret, () => "all");
    const namesOf = (secrets: readonly (Secret | undefined)[]) =>
      secrets.flatMap((secret) => secret?.metadata.name ?? []).sort();
    const seen: object[] = [];
    manager.controller(Widget).reconcile(async (_, { get, list }) => {
      const got = [await get(Secret, "shown"), await get(Secret, "hidden")];
      seen.push({
        got: namesOf(got),
        indexed: namesOf(index.find("all")),
        listed: namesOf(await list(Secret)),
      });
    });

    await (how === "run" ? run() : manager.reconcile(Widget, key));

    expect(seen).toEqual([{ got: ["shown"], indexed: ["shown"], listed: ["hidden", "shown"] }]);
  },
);

test("a setup reads objects that the cache will not select", async () => {
  const { kube, manager } = await begin();
  const settings = await kube.create(Secret, plain("Secret", key));
  manager.cache(Secret, { labels: { app: "web" } });

  expect(await manager.kube.get(Secret, key)).toEqual(settings);
});

test("production waits for the Lease, and names its metrics after the operator", async () => {
  const { clock, kube, manager, run, settle, count } = await begin({
    production: { namespace: "system", port: 0 },
  });
  const lease = { namespace: "system", name: "my-widgets" };
  const spec = { holderIdentity: "another", leaseDurationSeconds: 15 };
  await kube.create(Lease, { apiVersion: Lease.apiVersion, kind: "Lease", metadata: lease, spec });
  manager.controller(Widget).reconcile(count);
  expect(await run()).toEqual([]);
  await clock.advance(20_000);
  expect(await settle()).toEqual(["web"]);
  const text = await manager.registry.metrics();
  expect(text).toContain(
    'my_widgets_object_not_ready_seconds{kind="Widget",namespace="default",name="web"}',
  );
  expect(text).toContain("process_resident_memory_bytes");
  expect(text).not.toContain("jackdaw");
});

test("mistakes in a declaration are reported at once", async () => {
  const { kube, manager, count } = await begin();
  expect(() => createManager({ name: "My Widgets", kube })).toThrow('name is "My Widgets"');
  expect(() => manager.controller(Secret).finalize("cleanup", count)).toThrow("has no domain");
  await expect(manager.run(new AbortController().signal)).rejects.toThrow(
    "The controller of Secret has no reconciler",
  );
  const twice = createManager({ name: "twice", kube });
  twice.controller(Widget).reconcile(count);
  expect(() => twice.controller(Widget).reconcile(count)).toThrow(
    "Two controllers are called widget",
  );
  const other = await begin();
  await other.run();
  expect(() => other.manager.controller(Pod)).toThrow("declare Pod before run");
});
