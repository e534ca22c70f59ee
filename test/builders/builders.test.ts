import { readdirSync, readFileSync } from "node:fs";
import { describe, expect, test } from "@jest/globals";
import { parse } from "yaml";
import * as kubeKinds from "../../src/library/kube/kinds.ts";
import { podScripts } from "../crash/pod-scripts.ts";
import { builtObjects } from "./built-objects.ts";
import { exportedFunctions } from "./exported-functions.ts";
import { goldenYaml, namingScripts } from "./golden-yaml.ts";
import { scriptFiles } from "./script-files.ts";

const src = new URL("../../src/operator/", import.meta.url);
const golden = new URL("golden/", import.meta.url);
const scripts = scriptFiles(new URL("..", src));
const modules = ["cluster", "kinds", "daemons", "pools", "reconciler", "csi"].flatMap((folder) =>
  readdirSync(new URL(`${folder}/`, src), { recursive: true, encoding: "utf8" })
    .filter((file) => file.endsWith(".ts") && !file.endsWith(".test.ts"))
    .map((file) => `${folder}/${file}`),
);

/** What builders make their objects of: it is seen in theirs. */
const shared: readonly string[] = [
  "agentDeployment",
  "budgetOf",
  "clusterSecret",
  "daemonDeployment",
  "keepingRecord",
  "keepingUsersSecurity",
  "rookSecret",
  "serverService",
  "withContainers",
  "withRecord",
];

/** Types of objects that Kubernetes makes: a function that answers with one has looked it up. */
const neverBuilt: readonly string[] = ["Pod", "Node"];

/** Kinds that a module of the operator defines. */
const ownKinds: readonly string[] = ["ServiceMonitor", "CephConnection", "ClientProfile"];

/**
 * Whether it is the type of an object that the operator makes: `Deployment`, `Named<Job>`,
 * `Secret | undefined`.
 */
function isObject(type: string | undefined): boolean {
  const kinds = type?.split(" | ").map((each) => each.replace(/^Named<(\w+)>$/, "$1")) ?? [];
  return kinds.some(
    (each) =>
      (Object.hasOwn(kubeKinds, each) && !neverBuilt.includes(each)) || ownKinds.includes(each),
  );
}

const buildersIn = (text: string) =>
  exportedFunctions(text).filter(
    ({ name, returns }) => isObject(returns) && !shared.includes(name),
  );

/** Each module with a function that makes an object. */
const builderModules = modules.flatMap((path) => {
  const builders = buildersIn(readFileSync(new URL(path, src), "utf8"));
  return builders.length === 0 ? [] : [{ path, names: builders.map(({ name }) => name) }];
});

describe("an object that a builder makes", () => {
  test.each(Object.entries(builtObjects))(
    "%s is as its golden file has it; `make golden` writes it",
    (name, { object }) => {
      const file = new URL(`${name}.yaml`, golden);
      const text = readFileSync(file, "utf8");

      expect(goldenYaml(object, scripts)).toBe(text);
      expect(parse(text)).toEqual(namingScripts(object, scripts));
    },
  );

  test("has the only golden files", () => {
    expect(
      readdirSync(golden)
        .map((file) => file.replace(/\.yaml$/, ""))
        .sort(),
    ).toEqual(Object.keys(builtObjects).sort());
  });

  test("have all their scripts in the list by which the ends of crash plans name them", () => {
    expect(podScripts).toEqual(Object.fromEntries(scripts));
  });

  test("names scripts in golden files instead of holding them", () => {
    const texts = Object.keys(builtObjects).map((name) =>
      readFileSync(new URL(`${name}.yaml`, golden), "utf8"),
    );
    expect(
      [...scripts.keys()].filter((file) => texts.some((text) => text.includes(`<${file}>`))).sort(),
    ).toEqual([...scripts.keys()].sort());
  });
});

describe("a builder", () => {
  const tried = new Set(Object.values(builtObjects).map(({ builder }) => builder));

  test("is known by the type that it returns", () => {
    const text = [
      "export function a(one: string): Deployment {\n  if (one) {\n  }\n}",
      "export function b(\n  { two = 1 }: { two?: number } = {},\n): Secret | undefined {\n}",
      "export function c() {\n  const d = (): Job => {\n  };\n}",
      "export function e(): string {\n}",
      "export function f(): Pod | undefined {\n}",
    ].join("\n\n");
    expect(exportedFunctions(text).map(({ name, returns }) => `${name}: ${returns}`)).toEqual([
      "a: Deployment",
      "b: Secret | undefined",
      "c: undefined",
      "e: string",
      "f: Pod | undefined",
    ]);
    expect(buildersIn(text).map(({ name }) => name)).toEqual(["a", "b"]);
  });

  test.each(builderModules.map(({ path, names }) => [path, names] as const))(
    "of %s has a golden file",
    async (path, names) => {
      const exported = (await import(`../../src/operator/${path}`)) as Readonly<
        Record<string, unknown>
      >;

      expect(names.filter((name) => !tried.has(exported[name]))).toEqual([]);
      // a function beside them that does not say what it returns could be one, too
      const said = exportedFunctions(readFileSync(new URL(path, src), "utf8")).filter(
        ({ returns }) => returns !== undefined,
      );
      const functions = Object.keys(exported).filter(
        (name) => typeof exported[name] === "function",
      );
      expect(functions.sort()).toEqual(said.map(({ name }) => name).sort());
    },
  );

  test("is where objects are made, and nowhere else", () => {
    const textOf = (path: string) => readFileSync(new URL(path, src), "utf8");
    const makers = modules.filter(
      (path) =>
        /apiVersion: "[a-z./]*v1",\s+kind: "/.test(textOf(path)) &&
        !textOf(path).includes("defineKind"),
    );
    const known = [
      // a Deployment's own template, and only for a dry run
      "daemons/rollout/pod-refusal.ts",
      ...builderModules.map(({ path }) => path),
      ...modules.filter((path) =>
        shared.some((name) => textOf(path).includes(`function ${name}(`)),
      ),
    ];
    expect(
      textOf("daemons/rollout/pod-refusal.ts").match(/apiVersion: "[^"]*",\s+kind: "\w+"/g),
    ).toEqual([expect.stringMatching(/^apiVersion: "v1",\s+kind: "Pod"$/)]);
    expect(makers.length).toBeGreaterThan(5);
    expect(makers.filter((path) => !known.includes(path))).toEqual([]);
  });

  test("is found wherever one is", () => {
    const found = builderModules.flatMap(({ names }) => names);
    expect(found.length).toBe(tried.size);
    expect(found).toEqual(
      expect.arrayContaining(["monDeployment", "mdsBudget", "identitySecret", "prepareJob"]),
    );
  });
});

describe("every object that is built", () => {
  const objects = Object.entries(builtObjects).map(([name, { object }]) => [name, object] as const);

  test("of a Pod that may run anywhere leaves a lost node after seconds", () => {
    const free = objects.flatMap(([name, object]) => {
      const spec =
        "spec" in object
          ? (object.spec as kubeKinds.Deployment["spec"])?.template?.spec
          : undefined;
      return spec === undefined || spec.nodeSelector !== undefined || spec.nodeName !== undefined
        ? []
        : [[name, spec] as const];
    });

    expect(free.map(([name]) => name)).toEqual(
      expect.arrayContaining(["mgr-deployment-alone", "mds-deployment", "version-job"]),
    );
    for (const [, { tolerations }] of free)
      expect(tolerations).toEqual(
        expect.arrayContaining(
          ["not-ready", "unreachable"].map((state) =>
            expect.objectContaining({
              key: `node.kubernetes.io/${state}`,
              effect: "NoExecute",
              tolerationSeconds: 5,
            }),
          ),
        ),
      );
  });

  test("and is a budget lets Pods go that are not ready", () => {
    const budgets = objects.flatMap(([, object]) =>
      object.kind === "PodDisruptionBudget" ? [object] : [],
    );

    expect(budgets.length).toBeGreaterThan(3);
    for (const budget of budgets)
      expect(budget).toMatchObject({ spec: { unhealthyPodEvictionPolicy: "AlwaysAllow" } });
  });

  test("and is a Job that reads disks can end while a disk hangs: the first process of a PID namespace waits for all others", () => {
    const jobs = objects.flatMap(([name, object]) => {
      const spec =
        object.kind === "Job" ? (object as kubeKinds.Job).spec?.template.spec : undefined;
      return spec?.volumes?.some(({ hostPath }) => hostPath?.path === "/dev") === true
        ? [{ name, hostPID: spec.hostPID }]
        : [];
    });

    expect(jobs.length).toBeGreaterThan(3);
    expect(jobs.filter(({ hostPID }) => hostPID !== true)).toEqual([]);
  });
});
