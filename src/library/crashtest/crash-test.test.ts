import { setTimeout } from "node:timers/promises";
import { afterEach, describe, expect, test } from "@jest/globals";
import {
  applyWhenDifferent,
  ConfigMap,
  defineKind,
  type Kube,
  type KubeObject,
  type ObjectKey,
  PersistentVolumeClaim,
  Secret,
} from "../kube/index.ts";
import { createManager, defineOperator } from "../runtime/index.ts";
import { commandFor } from "./crash-test.ts";
import {
  type CrashTestOptions,
  crashTest,
  nameOfFault,
  type OperatorParts,
  plansFor,
  runWorkload,
  type Scenario,
  type Workload,
  type World,
} from "./index.ts";

interface Note extends KubeObject {
  spec: { text: string };
  status?: { isSent?: boolean };
}
const Note = defineKind<Note>({
  apiVersion: "example.org/v1",
  kind: "Note",
  plural: "notes",
  namespaced: true,
});
const key = { namespace: "default", name: "hello" };
const note: Note = {
  apiVersion: Note.apiVersion,
  kind: Note.kind,
  metadata: key,
  spec: { text: "Hello" },
};
const crd = {
  apiVersion: "apiextensions.k8s.io/v1",
  kind: "CustomResourceDefinition",
  metadata: { name: "notes.example.org" },
  spec: {
    group: "example.org",
    scope: "Namespaced",
    names: { kind: "Note", plural: "notes" },
    versions: [
      {
        name: "v1",
        served: true,
        storage: true,
        subresources: { status: {} },
        schema: {
          openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true },
        },
      },
    ],
  },
};

/** The letters that were sent. */
type Post = string[];
type Pass = (found: Note, parts: OperatorParts<Post>) => Promise<unknown>;

/** `makePass` is called for each process. */
function scenarioOf(makePass: () => Pass): Omit<Scenario<Post>, "workloads"> {
  return {
    crds: [crd],
    service: () => [],
    operator: (parts) =>
      defineOperator("notes", (manager) => {
        const pass = makePass();
        const reconcile = async (request: ObjectKey) => {
          const found = await manager.kube.get(Note, request);
          if (found !== undefined) await pass(found, { ...parts, kube: manager.kube });
          return {};
        };
        manager.controller(Note).owns(ConfigMap).reconcileRequests({ reconcile });
      }),
  };
}

function write(kube: Kube, { metadata: { name = "", uid = "" } }: Note, text: string) {
  const ownerReferences = [
    { apiVersion: Note.apiVersion, kind: Note.kind, name, uid, controller: true },
  ];
  const metadata = { ...key, ownerReferences };
  return applyWhenDifferent(
    kube,
    ConfigMap,
    { apiVersion: "v1", kind: "ConfigMap", metadata, data: { text } },
    { fieldManager: "notes" },
  );
}

const copy: Pass = (found, { kube }) => write(kube, found, found.spec.text);
const create: Workload<Post> = { name: "create", act: ({ user }) => user.create(Note, note) };
const failed = async (pass: () => Pass, workload = create, more: Partial<Scenario<Post>> = {}) =>
  new Map(
    (await runWorkload({ ...scenarioOf(pass), ...more }, workload)).failures.map(
      ({ plan, problems }) => [plan, problems],
    ),
  );

describe("runWorkload", () => {
  test("a command that is not idempotent fails where its answer is lost or the status that records it", async () => {
    const failures = await failed(() => async (found, { kube, command, service }) => {
      if (found.status?.isSent === true) return;
      await command("send", () => service.push(found.spec.text));
      await kube.mergePatch(Note, key, { status: { isSent: true } }, { subresource: "status" });
    });
    expect([...failures.keys()]).toEqual(
      expect.arrayContaining([
        "command:kill:1",
        "command:timeOutAfter:1",
        "write:refuse:1",
        "twoOperators",
      ]),
    );
    expect(failures.has("command:timeOutBefore:1")).toBe(false);
    expect(failures.get("wipeStatus:1")).toEqual(["service ends otherwise: + [1]: Hello"]);
  });

  test("a pass may survive an unanswered question, and ask for another pass", async () => {
    const operator: Scenario<Post>["operator"] = ({ clock, query }) =>
      defineOperator("notes", (manager) => {
        const reconcile = async (request: ObjectKey) => {
          const found = await manager.kube.get(Note, request);
          if (found === undefined) return {};
          const ageMs = clock.now() - Date.parse(found.metadata.creationTimestamp ?? "");
          if (ageMs < 10_000) return { requeueAfterMs: 10_000 };
          const answer = await query("open", () => true).catch(() => false);
          if (!answer) return { requeueAfterMs: 2000 };
          await write(manager.kube, found, found.spec.text);
          return {};
        };
        manager.controller(Note).owns(ConfigMap).reconcileRequests({ reconcile });
      });

    const scenario = { ...scenarioOf(() => copy), operator };

    expect(await runWorkload(scenario, create, "read:timeOut:1")).toMatchObject({ failures: [] });
  });

  test("a generated name fails where a second object is created", async () => {
    const failures = await failed(() => async (_found, { kube }) => {
      if ((await kube.list(ConfigMap)).length > 0) return;
      await kube.create(ConfigMap, {
        apiVersion: "v1",
        kind: "ConfigMap",
        metadata: { namespace: "default", generateName: "note-" },
      });
    });
    expect(failures.has("write:kill:1")).toBe(false);
    expect(failures.get("twoOperators")).toContain(
      "added ConfigMap default/note-*: 2 times instead of 1",
    );
  });

  test("the second of two operators comes after before()", async () => {
    const scenario = scenarioOf(() => async (found, { command, service }) => {
      if (service.length === 0) await command("send", () => service.push(found.spec.text));
    });
    const failures = async (workload: Workload<Post>) =>
      (await runWorkload(scenario, workload, "twoOperators")).failures;
    expect(await failures(create)).toHaveLength(1);
    expect(await failures({ name: "rest", before: create.act, act: () => {} })).toEqual([]);
  });

  test("another operator's kind may be in a group of Kubernetes itself", async () => {
    const Route = defineKind({
      apiVersion: "gateway.networking.k8s.io/v1",
      kind: "HTTPRoute",
      plural: "httproutes",
      namespaced: true,
    });
    const operator = defineOperator("routes", (manager) =>
      manager.controller(Route).reconcile(() => {}),
    );
    expect(
      (await runWorkload({ operator }, { name: "rest", act: () => {} }, "none")).failures,
    ).toEqual([]);
  });

  test("a given CRD may be in a group of Kubernetes itself", async () => {
    const other = {
      ...crd,
      metadata: { name: "notes.storage.k8s.io" },
      spec: { ...crd.spec, group: "storage.k8s.io" },
    };
    expect(
      (await runWorkload({ ...scenarioOf(() => copy), crds: [crd, other] }, create, "none"))
        .failures,
    ).toEqual([]);
  });

  test("a swallowed error fails where the write is refused", async () => {
    const failures = await failed(() => (found, parts) => copy(found, parts).catch(() => {}));
    expect(failures.get("write:refuse:1")).toContain(
      "ConfigMap default/hello is not there in the end",
    );
  });

  test("a stale view makes an old value come back, which the invariant sees", async () => {
    const text = (value: string) => (now: Note) => ({ ...now, spec: { text: value } });
    const seen = new WeakSet<Post>();
    const failures = await failed(
      () => copy,
      {
        name: "edit twice",
        before: create.act,
        act: ({ user, clock }) => {
          user.change(Note, note, text("second"));
          clock.after(500, () => user.change(Note, note, text("third")));
        },
      },
      {
        invariant: ({ user, service }) => {
          const now = user.get(ConfigMap, key)?.data?.["text"];
          if (now === "third") seen.add(service);
          return now === "third" || !seen.has(service);
        },
      },
    );
    expect(failures.get("write:staleAct:2")).toContain("the invariant returned false");
    expect(failures.has("write:kill:2")).toBe(false);
  });

  test("a value of the process fails at the restart in the end", async () => {
    let processes = 0;
    const failures = await failed(() => {
      const text = String(++processes);
      return (found, { kube }) => write(kube, found, text);
    });
    expect([...failures]).toEqual([
      [
        "none",
        ["a new operator still changes something at the end: modified ConfigMap default/hello"],
      ],
    ]);
  });

  test("a random value fails once, unless it may differ; a query may take real time", async () => {
    const pass =
      (): Pass =>
      async (found, { kube, query }) => {
        if ((await kube.get(ConfigMap, key)) !== undefined) return;
        const digest = await query("digest", () =>
          crypto.subtle.digest("SHA-1", crypto.getRandomValues(new Uint8Array(16))),
        );
        await write(kube, found, Buffer.from(digest).toString("hex"));
      };
    expect([...(await failed(pass)).keys()]).toEqual(["none"]);
    expect(await failed(pass, create, { mayDiffer: /data\.text$/g })).toEqual(new Map());
  });

  test("an operator that never stops writing fails", async () => {
    const failures = await failed(
      () =>
        (found, { kube, clock }) =>
          clock.sleep(60_000 - 1).then(() => write(kube, found, `${clock.now()}`)),
    );
    expect(failures.get("none")).toEqual([
      expect.stringMatching(
        /^the operator does not come to rest within an hour after act\(\); .+ durationMs$/,
      ),
    ]);
  });

  test("a request without a declared right is refused", async () => {
    const scenario = scenarioOf(
      () => (found, parts) => parts.kube.list(Secret).then(() => copy(found, parts)),
    );
    const { failures } = await runWorkload(scenario, {
      ...create,
      check: ({ user }) => user.list(ConfigMap).length === 1,
    });
    expect(failures[0]?.problems).toContain("check() returned false");
    expect(failures[0]?.timeline.findLast(({ type }) => type === "problem")?.text).toContain(
      'cannot list resource "secrets"',
    );
  });

  test("a manager that is wired by hand passes every plan", async () => {
    const operator = ({ identity, ...parts }: OperatorParts<Post>) => {
      const election = identity === undefined ? undefined : { namespace: "default", identity };
      const manager = createManager({ ...parts, name: "notes", election });
      manager
        .controller(Note)
        .owns(ConfigMap)
        .reconcile(async (found, { kube }) => {
          await write(kube, found, found.spec.text);
        });
      return manager;
    };
    const { plans, failures } = await runWorkload({ ...scenarioOf(() => copy), operator }, create);
    expect(plans).toEqual(
      expect.arrayContaining(["write:pause:1", "write:stale:1", "watch:gone:1", "twoOperators"]),
    );
    expect(failures).toEqual([]);
  });

  test("the volume of a claim may have another name in each plan", async () => {
    const spec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
    const operator = defineOperator("claims", (manager) => {
      const builder = manager.controller(Note).owns(PersistentVolumeClaim);
      builder.reconcile(async (_found, pass) => {
        await pass.create(PersistentVolumeClaim, { metadata: key, spec });
      });
    });
    expect(
      await failed(
        () => copy,
        { ...create, check: ({ user }) => user.list(PersistentVolumeClaim).length === 1 },
        { operator },
      ),
    ).toEqual(new Map());
  });

  test("a failed check ends the workload", async () => {
    const failures = await failed(() => copy, {
      ...create,
      check: () => Promise.reject(new Error("no greeting")),
    });
    expect([...failures]).toEqual([["none", ["check() failed: no greeting"]]]);
  });
});

describe("a user who acts while the operator is down", () => {
  const edit = (text: string) => (world: World<Post>) =>
    void world.user.change(Note, note, (now) => ({ ...now, spec: { text } }));
  const change: Workload<Post> = { name: "change", before: create.act, act: edit("Bye") };
  const changeBack = (afterMs: number): Workload<Post> => ({
    ...change,
    act: (world) => {
      change.act(world);
      world.clock.after(afterMs, () => edit("Hello")(world));
    },
  });
  /** Copies the text when it differs from the one of the last pass. */
  const compareWithMemory = (): Pass => {
    let last: string | undefined;
    return async (found, parts) => {
      if ((last ?? found.spec.text) !== found.spec.text) await copy(found, parts);
      last = found.spec.text;
    };
  };

  test("shows a controller that compares with its memory, which no other fault does", async () => {
    expect([...(await failed(compareWithMemory, change))]).toEqual([
      [
        "down:1",
        [
          "ConfigMap default/hello is not there in the end",
          "added ConfigMap default/hello: 0 times instead of 1",
        ],
      ],
    ]);
  });

  test("has a plan for each later action, such as a change back", async () => {
    const { failures } = await runWorkload(
      scenarioOf(compareWithMemory),
      changeBack(60_000),
      "down",
    );
    expect(failures).toMatchObject([
      {
        plan: "down:2",
        fault: "the operator is down during action 2 of the user, and starts 10 s later",
        problems: ["ConfigMap default/hello ends otherwise: - data.text: Hello | + data.text: Bye"],
      },
    ]);
  });

  test("asks for no trace of a state that no operator could see", async () => {
    const keepEach: Pass = async ({ spec: { text } }, { service, command }) =>
      service.includes(text) || command("keep", () => service.push(text));
    const scenario = scenarioOf(() => keepEach);
    expect(await runWorkload(scenario, changeBack(5_000), "down")).toEqual({
      plans: ["down:1", "down:2"],
      failures: [],
    });
    const checked = {
      ...changeBack(5_000),
      check: ({ service }: World<Post>) => service.length === 2,
    };
    expect((await runWorkload(scenario, checked, "down")).failures).toMatchObject([
      { plan: "down:1" },
    ]);
  });

  test.each([5_000, 10_000])(
    "asks for no trace of a state of the service that ends after %d ms",
    async (ms) => {
      const answer: Pass = async ({ spec: { text } }, { service, command }) =>
        service.includes(text) || command("send", () => service.push(text));
      const act = (world: World<Post>) => {
        change.act(world);
        void world.clock.sleep(ms).then(() => world.service.push("Later"));
      };
      const scenario = scenarioOf(() => answer);
      expect(await runWorkload(scenario, { ...change, act }, "down:1")).toEqual({
        plans: ["down:1"],
        failures: [],
      });
    },
  );

  const withoutFinalizer = ({ service, command }: OperatorParts<Post>) =>
    defineOperator("notes", (manager) => {
      const reconcile = async (request: ObjectKey) => {
        const wanted = (await manager.kube.get(Note, request)) === undefined ? [] : [request.name];
        if (service.length !== wanted.length)
          await command("set", () => service.splice(0, 1, ...wanted));
        return {};
      };
      manager.controller(Note).reconcileRequests({ reconcile });
    });
  const remove: Workload<Post> = {
    name: "delete",
    before: create.act,
    act: ({ user }) => user.remove(Note, note),
  };
  const leftBehind = "service ends otherwise: - [] | + [0]: hello";

  test("shows a clean-up without a finalizer, which no other fault does", async () => {
    expect([...(await failed(() => copy, remove, { operator: withoutFinalizer }))]).toEqual([
      ["down:1", [leftBehind]],
    ]);
  });

  const other: ConfigMap = { apiVersion: "v1", kind: "ConfigMap", metadata: key };
  test.each<[string, Workload<Post>["act"]]>([
    ["does nothing", () => {}],
    [
      "writes another object twice",
      ({ user }) => user.remove(ConfigMap, user.create(ConfigMap, other)),
    ],
  ])("shows it also if a later action in the downtime %s", async (_what, later) => {
    const act = (world: World<Post>) => {
      remove.act(world);
      world.clock.after(5_000, () => later(world));
    };
    const { failures } = await runWorkload(
      { ...scenarioOf(() => copy), operator: withoutFinalizer },
      { ...remove, act },
      "down",
    );
    expect(failures).toMatchObject([{ plan: "down:1", problems: [leftBehind] }]);
  });

  test("is among the plans of another harness only if that asks for it", () => {
    const counts = {
      writes: 0,
      commands: 0,
      reads: 0,
      watchEvents: 0,
      statusWrites: 0,
      userActions: 1,
    };
    expect(plansFor(counts).map(nameOfFault)).toEqual(["none", "twoOperators"]);
    expect(plansFor(counts, 1, { withDown: true }).map(nameOfFault)).toEqual([
      "none",
      "twoOperators",
      "down:1",
    ]);
    expect(plansFor(counts, 1, { withDown: true, underFaults: ["down"] }).map(nameOfFault)).toEqual(
      ["none", "down:1"],
    );
  });
});

describe("an operator that writes a ConfigMap each minute", () => {
  const operator = defineOperator("minutes", async (manager) => {
    await setTimeout(1);
    manager
      .controller(Note)
      .owns(ConfigMap)
      .reconcile(async ({ metadata, spec }, { apply, clock }) => {
        await apply(ConfigMap, {
          metadata: { name: metadata.name },
          data: { ...spec, minute: new Date(clock.now()).toJSON().slice(11, 16) },
        });
        return { requeueAfterMs: 60_000 - (clock.now() % 60_000) };
      });
  });
  const workload = (durationMs: number, data: object): Workload => ({
    name: "minutes",
    durationMs,
    act: ({ user, clock }) => {
      user.create(Note, note);
      clock.after(4 * 3_600_000, () =>
        user.change(Note, note, (now) => ({ ...now, spec: { text: "later" } })),
      );
    },
    check: ({ user }) => expect(user.get(ConfigMap, key)?.data).toEqual(data),
  });

  test("passes every plan of a workload with a duration, with an async setup and without a CRD", async () => {
    const short = {
      ...workload(120_000, { text: "Hello", minute: "00:03" }),
      act: ({ user }: World) => user.create(Note, note),
    };
    const { plans, failures } = await runWorkload({ operator }, short);
    expect(failures).toEqual([]);
    expect(plans).toContain("write:pause:3");
  });

  test("sees an action after four hours", async () => {
    expect(
      (
        await runWorkload(
          { operator },
          workload(5 * 3_600_000, { text: "later", minute: "05:01" }),
          "none",
        )
      ).failures,
    ).toEqual([]);
  });

  test("needs a duration that ends", async () => {
    await expect(runWorkload({ operator }, workload(Number.NaN, {}))).rejects.toThrow(
      'durationMs of "minutes" is NaN',
    );
  });
});

describe("crashTest", () => {
  const careless = {
    ...scenarioOf(() => (found, parts) => copy(found, parts).catch(() => {})),
    workloads: [{ ...create, name: "a note" }],
  };
  const given = process.env["CRASH_PLAN"];
  const messages = (options: CrashTestOptions<Post>, selection = "") => {
    const runs: (() => Promise<void>)[] = [];
    process.env["CRASH_PLAN"] = selection;
    crashTest({ ...options, test: (_name, run) => runs.push(run) });
    return Promise.all(runs.map((run) => run().then(() => "passed", String)));
  };
  afterEach(() => {
    process.env["CRASH_PLAN"] = given ?? "";
  });

  test("a failure names the fault and the command that repeats it", async () => {
    const [message] = await messages(careless);
    expect(message).toContain(
      'write:refuse:1: at "apply ConfigMap default/hello", it does not happen: the server answers 503',
    );
    expect(message).toMatch(
      /Repeat it: CRASH_PLAN='a note\/write:refuse:1' .+ src\/library\/crashtest\/crash-test\.test\.ts\n/,
    );
  });

  test("CRASH_PLAN runs one plan, and shows its timeline", async () => {
    const [message] = await messages(careless, "a note/write:refuse:1");
    expect(message).toContain("1 of 1 crash plans failed");
    expect(message).toMatch(/ s {2}added Note default\/hello/);
    expect(await messages(careless, "a note/write:kill")).toEqual(["passed"]);
  });

  test("a wrong CRASH_PLAN fails, and names what there is", async () => {
    expect(await messages(careless, "note")).toEqual([
      "Error: CRASH_PLAN names none of these workloads: a note",
    ]);
    expect(await messages(careless, "a note/write:kill:9")).toEqual([
      expect.stringContaining("no plan write:kill:9. Its plans: none write:kill:1"),
    ]);
  });

  test("workloads must exist and have names of their own", () => {
    expect(() => messages({ ...careless, workloads: [] })).toThrow("at least one workload");
    expect(() => messages({ ...careless, workloads: [create, create] })).toThrow(
      'Two workloads have the name "create"',
    );
  });

  test.each([
    [{ npm_lifecycle_event: "test", JEST_WORKER_ID: "1" }, "npm run test -- 'a b.test.ts'"],
    [{ npm_lifecycle_event: "npx", VITEST: "true" }, "npx vitest run 'a b.test.ts'"],
    [{ JEST_WORKER_ID: "1" }, "NODE_OPTIONS=--experimental-vm-modules npx jest 'a b.test.ts'"],
    [{ NODE_TEST_CONTEXT: "child-v8" }, "node --test 'a b.test.ts'"],
  ])("the command for %j", (env, command) => expect(commandFor("a b.test.ts", env)).toBe(command));
});
