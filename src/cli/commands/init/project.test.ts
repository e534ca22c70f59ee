import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { afterAll, expect, test } from "@jest/globals";
import { parse } from "yaml";
import { filesOfPage, filesOfText } from "../../../../test/examples/page-files.ts";
import { compile } from "../../../../test/releases/library.ts";
import {
  createHttpKube,
  defineKind,
  loadCredentials,
  systemClock,
} from "../../../library/kube/index.ts";
import { silentLogger } from "../../../library/kube/logger.ts";
import { isConditionTrue } from "../../../library/runtime/index.ts";
import { projectFiles } from "./project.ts";

const tutorial = "docs/develop/controllers/tutorial.md";
// with its own tsconfig.json, the project would look for the installed package
const { "tsconfig.json": _, ...project } = projectFiles("shop", "file:jackdaw.tgz");
const node = (...args: string[]) => promisify(execFile)(process.execPath, args);

const folders: string[] = [];
afterAll(() => folders.forEach((folder) => rmSync(folder, { recursive: true })));

/** Writes the project inside the repository, where its packages are found. */
function writeProject(changes: Readonly<Record<string, string>>): string {
  mkdirSync("build", { recursive: true });
  const folder = mkdtempSync(resolve("build/project-"));
  folders.push(folder);
  for (const [name, text] of Object.entries({ ...project, ...changes }))
    writeFileSync(join(folder, name), text);
  return folder;
}

test("the tutorial shows the project's own files", () => {
  const [beforeEdits = ""] = readFileSync(tutorial, "utf8").split("## Add a step");
  const shown = filesOfText(beforeEdits);

  expect([...shown.keys()]).toEqual(["operator.ts", "operator.test.ts", "pods.ts"]);
  expect(project).toMatchObject(Object.fromEntries(shown));
});

test("with the tutorial's new step, the project compiles, and jest passes its tests", async () => {
  const folder = writeProject(Object.fromEntries(filesOfPage(tutorial)));
  const sources = { "^jackdaw/(.*)$": resolve("src/library/$1/public.ts") };

  expect(compile(folder, { include: [".", resolve("src/*/*.d.ts")] })).toBe("");
  const { stderr } = await node(
    "--experimental-vm-modules",
    "node_modules/jest/bin/jest.js",
    `--config=${folder}/package.json`,
    `--moduleNameMapper=${JSON.stringify(sources)}`,
    "--no-color",
  );

  expect(stderr).toMatch(/Tests: +4 passed, 4 total/);
}, 300_000);

test("dev.ts brings the example to Ready, also if the controller owns a kind of another project", async () => {
  const monitors = `import { defineKind } from "jackdaw/kube";
    const ServiceMonitor = defineKind({
      apiVersion: "monitoring.coreos.com/v1", kind: "ServiceMonitor", plural: "servicemonitors", namespaced: true,
    });`;
  const controller = project["operator.ts"]?.replace(".reconcile(", ".owns(ServiceMonitor)$&");
  const folder = writeProject({ "operator.ts": `${monitors}\n${controller}` });
  // the project has no node_modules, so both of its processes run from bundles
  for (const name of ["dev", "main"])
    await node("test/support/bundle.mjs", `${folder}/${name}.ts`, `${folder}/${name}.mjs`);
  writeFileSync(`${folder}/main.ts`, 'import "./main.mjs";\n');
  const example = parse(project["example.yaml"] ?? "");
  const kind = defineKind({ ...example, plural: "memcacheds", namespaced: true });
  const key = { namespace: "default", name: "sessions" };

  const dev = spawn(process.execPath, [`${folder}/dev.mjs`], { stdio: ["ignore", "pipe", "pipe"] });
  const ended = once(dev, "close");
  let printed = "";
  for (const output of [dev.stdout, dev.stderr]) output.on("data", (text) => (printed += text));
  const until = async (isReached: () => boolean | Promise<boolean>) => {
    while (!(await isReached())) {
      expect(printed).not.toMatch(/InvalidImage|Failed running/);
      if (dev.exitCode !== null) throw new Error(printed);
      await sleep(100);
    }
  };
  try {
    await until(() => printed.includes("Starting"));
    const credentials = await loadCredentials({ kubeconfig: `${folder}/dev.kubeconfig`, env: {} });
    const client = { credentials, clock: systemClock, log: silentLogger, userAgent: "user" };
    const kube = createHttpKube(client);
    await kube.create(kind, { ...example, metadata: key });

    await until(async () => isConditionTrue(await kube.get(kind, key), "Ready"));

    await kube.close();
  } finally {
    dev.kill();
    await ended;
  }
  expect(printed).not.toMatch(/^\S+ (error|warn)/m);
}, 300_000);
