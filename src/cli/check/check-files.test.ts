import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { afterAll, describe, expect, test } from "@jest/globals";
import type { Io } from "../command.ts";
import { loadResources } from "../plan/newer-rook.ts";
import { plainScreen } from "../terminal.ts";
import { checkFiles } from "./check-files.ts";
import { satisfies } from "./check-object.ts";
import { explainFiles } from "./explain.ts";
import { readManifestFiles } from "./read-files.ts";
import { runCheck } from "./run.ts";

const head = (kind: string) => `apiVersion: ceph.rook.io/v1\nkind: ${kind}\nmetadata:\n  name: a\n`;
const pool = `${head("CephBlockPool")}spec:\n  replicated:\n    size: 3\n`;
const cluster = `${head("CephCluster")}spec:\n  cephVersion: { image: ceph }\n  dataDirHostPath: /var/lib/rook\n`;

const resources = await loadResources();
const check = (text: string, isFound = false) => checkFiles([{ name: "a.yaml", text, isFound }], resources);
const said = async (text: string) => (await check(text)).findings.map(({ line, severity, message }) => `${line} ${severity} ${message}`);

describe("the check of manifests", () => {
  test("finds nothing in the project's own", async () => {
    const files = await readManifestFiles(["manifests"], Readable.from([]));
    const result = await checkFiles(
      files.filter(({ name }) => !name.endsWith("crds.yaml")),
      resources,
    );
    expect(result.findings).toEqual([]);
    expect(result.checked).toBeGreaterThan(20);
  });

  test.each([
    ["an unknown field", `${pool}    sise: 2\n`, "8 error spec.replicated.sise: Unknown field"],
    ["a wrong type", pool.replace("3", '"3"'), '7 error spec.replicated.size: Invalid value: "3": must be of type integer'],
    ["a word that kubectl takes for a boolean", `${pool}  deviceClass: no\n`, "8 error spec.deviceClass: Invalid value: false"],
    ["a label that is a number", pool.replace("spec", "  labels: { a: 1 }\nspec"), "5 error metadata.labels"],
    ["an invalid name", pool.replace("name: a", "name: A_b"), '4 error metadata.name: Invalid value: "A_b"'],
    ["a spec that is indented too far", pool.replace("spec", "  spec: {}\nspec"), "5 error metadata.spec: Unknown field"],
    ["a missing spec", head("CephBlockPool"), "1 error spec: Required value"],
    ["a CEL rule", `${cluster}  network:\n    provider: multus\n`, "8 error spec.network: network.provider multus requires"],
    ["a rule of the operator", cluster.replace("/var/lib/rook", "/etc/ceph"), '7 error spec.dataDirHostPath is "/etc/ceph": it must not'],
    ["a rule of one step", `${pool}  mirroring:\n    enabled: true\n`, "8 error spec.mirroring.mode is not set"],
    [
      "a field without effect",
      `${cluster}  network:\n    multiClusterService:\n      enabled: true\n`,
      "warning spec.network.multiClusterService",
    ],
    [
      "an option with its own field",
      `${cluster}  cephConfig:\n    global:\n      a: b\n      mgr/dashboard/ssl: c\n`,
      "11 warning spec.cephConfig",
    ],
    ["a mistyped kind", head("CephBlokPool"), '2 error kind is "CephBlokPool": ceph.rook.io/v1 has no such kind'],
    ["a mistyped version", pool.replace("v1", "v2"), '1 error apiVersion is "ceph.rook.io/v2": write ceph.rook.io/v1'],
    ["a key that occurs twice", `${pool}    size: 2\n`, "8 error Invalid YAML: Map keys must be unique"],
    ["an alias without its anchor", `${pool}  parameters: *none\n`, "error Invalid YAML"],
    ["a later document", `kind: Pod\n---\n---\n${pool}  x: 1\n`, "11 error spec.x: Unknown field"],
    [
      "an item of a list",
      `kind: List\nitems:\n- kind: Pod\n- ${`${pool}  x: 1`.replaceAll("\n", "\n  ")}`,
      "11 error spec.x: Unknown field",
    ],
  ])("names the line of %s", async (_what, text, finding) => {
    expect(await said(text)).toContainEqual(expect.stringContaining(finding));
  });

  test("reads dates, times, merged keys and a status as kubectl and the API server do", async () => {
    const more = "  parameters:\n    <<: { a: 2024-01-01 }\n    b: 1:30\n  enableRBDStats: yes\n  deviceClass:\nstatus: { phase: 1 }\n";
    expect(await said(pool + more)).toEqual([]);
  });

  test("passes over other kinds, and in a folder over others' templates", async () => {
    const template = "kind: Pod\n{{- if .Values.a }}\na: b\n";
    expect(await check(`apiVersion: example.org/v1\nkind: Other\n---\n- a\n---\n${template}`, true)).toMatchObject({
      passedOver: 3,
      findings: [],
    });
    expect(await said("apiVersion: example.org/v1\nkind: CephCluster\n")).toEqual([]);
    expect(await said(template)).toEqual([expect.stringContaining("check what Helm renders")]);
    expect((await check(template.replace("Pod", "CephCluster"), true)).findings).toHaveLength(1);
  });

  test("names non-breaking spaces, also in a folder", async () => {
    const { findings } = await check(pool.replaceAll(": ", ":\u00a0"), true);
    expect(findings).toMatchObject([{ message: expect.stringContaining("non-breaking spaces") }]);
  });

  test.each([
    ["no finding", pool, true, 0],
    ["a warning", `${cluster}  mgr: { modules: [{ name: rook, enabled: true }] }\n`, false, 0],
    ["a warning with --strict", `${cluster}  mgr: { modules: [{ name: rook, enabled: true }] }\n`, true, 2],
    ["an error", `${pool}  x: 1\n`, false, 2],
  ])("has the exit code and the JSON for %s", async (_what, text, strict, code) => {
    const printed: string[] = [];
    const io = { env: {}, stdout: {}, stdin: Readable.from([text]), print: (json: string) => printed.push(json) } as unknown as Io;
    const flags = { filename: ["-"], strict, output: "json", namespace: undefined, kubeconfig: undefined, context: undefined };
    expect(await runCheck(flags, [], io)).toBe(code);
    expect(JSON.parse(printed.join(""))).toMatchObject({ passed: code === 0, checked: 1 });
  });

  test("prints file, line and column", async () => {
    expect(explainFiles(await check(`${pool}  x: 1\n---\nkind: Pod\n`), plainScreen)).toBe(
      "a.yaml:8:3: error: CephBlockPool/a: spec.x: Unknown field: check its spelling and its indentation\n" +
        "1 error, 0 warnings in 1 object of 1 file; passed over 1 of other kinds\n",
    );
  });
});

describe("the files to check", () => {
  const folder = mkdtempSync(join(tmpdir(), "check-"));
  afterAll(() => rmSync(folder, { recursive: true }));
  const read = (path: string, input: readonly Buffer[] = []) => readManifestFiles([path], Readable.from(input));

  test("are those below a folder, except hidden ones", async () => {
    for (const below of ["b", ".git", "empty"]) mkdirSync(join(folder, below));
    for (const file of ["b/c.yml", "a.json", ".git/d.yaml", "README.md"]) writeFileSync(join(folder, file), "");
    expect((await read(folder)).map(({ name }) => name)).toEqual([join(folder, "a.json"), join(folder, "b/c.yml")]);
    await expect(read(join(folder, "empty"))).rejects.toThrow("has no file that ends in .yaml");
    await expect(read(join(folder, "none"))).rejects.toThrow("(ENOENT)");
  });

  test("may come from the input, as Windows writes them, but must come", async () => {
    expect(await read("-", [Buffer.from("\ufeffa: b\r\n", "utf16le")])).toMatchObject([{ text: "a: b\n" }]);
    await expect(read("-")).rejects.toThrow("the standard input is empty");
  });
});

describe("CEL", () => {
  test("evaluates every rule of the CRDs for a new object", () => {
    const text = JSON.stringify(resources);
    const rules = Array.from(text.matchAll(/"rule":("[^"]*")/g), ([, rule = ""]) => JSON.parse(rule) as string);
    const ofNew = [...new Set(rules)].filter((rule) => !rule.includes("oldSelf"));
    expect(ofNew.length).toBeGreaterThan(5);
    expect(ofNew.filter((rule) => !satisfies(rule, {}))).toEqual([]);
  });

  test.each([
    ["size(self.a) <= (has(self.n) && self.n > 0 ? self.n : 1)", { a: [1, 2], n: 2 }, { a: [1, 2], n: 0 }],
    ["(has(self.a) ? 1 : 0) + (has(self.b) ? 1 : 0) <= 1", { a: 0 }, { a: 0, b: 0 }],
    ["!has(self.a) || self.a + 1 == 2", { a: null }, { a: 2 }],
    ["size(self.a.b) > 0", { a: { b: "x" } }, { a: {} }],
    ["!self.a || self.b == '' && self.c != 'x'", { a: true, b: "", c: "y" }, { a: true, b: "", c: "x" }],
    ["self.all(k, k.matches('^[A-Z]+$'))", { A: 1 }, { A: 1, b: 1 }],
  ])("evaluates %s", (rule, good, bad) => expect([satisfies(rule, good), satisfies(rule, bad)]).toEqual([true, false]));
});
