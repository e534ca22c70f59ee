import { readFileSync } from "node:fs";
import { describe, expect, test } from "@jest/globals";
import { fieldsWithoutEffect, obsoleteFields, unsupportedFields } from "../../src/api/ceph-cluster/unsupported.ts";
import { structuralSchema } from "../../src/api/crd/structural-schema.ts";
import { loadCrds } from "../../src/kinds/index.ts";
import { fieldTable } from "../support/spec-fields.ts";
import { covers, fieldAt, leavesOf, specWith, valuesFor } from "../support/spec-leaves.ts";

const page = readFileSync(new URL("../../docs/reference/fields.md", import.meta.url), "utf8");

/** The defaults that docs/reference/fields.md lists for a kind: its field and its value as JSON. */
function defaultsOnPage(kind: string): [path: string, value: unknown][] {
  const section = page.split(`\n## ${kind}\n`)[1]?.split("\n## ")[0] ?? "";
  const table = section.split("\n| Not reported | ")[1]?.split("\n\n")[0] ?? "";
  return [...table.matchAll(/^\| `([^`]+)` \| `([^`]+)` \|$/gm)].map(([, path = "", value = ""]) => [path, JSON.parse(value)]);
}

/** The fields that the operator names to the user of such an object. */
function reported(kind: string, spec: object): string[] {
  return kind === "CephCluster" ? [...unsupportedFields(spec), ...obsoleteFields(spec)] : fieldsWithoutEffect(spec, fieldTable(kind, spec));
}

describe.each(await loadCrds())("$kind", (crd) => {
  const { kind } = crd;
  const schema = structuralSchema(crd.spec);
  const defaults = defaultsOnPage(kind);

  test.each(leavesOf(schema))("%s acts, or the operator reports it once", (path, node) => {
    for (const value of valuesFor(node)) {
      const spec = specWith(path, value);
      const acts = fieldTable(kind, spec).acting.some((known) => covers(known, path));
      const isDefault = defaults.some(([field, usual]) => field === path && usual === value);

      expect(reported(kind, spec).filter((name) => covers(name, path))).toHaveLength(acts || isDefault ? 0 : 1);
    }
  });

  test("has the fields that act", () => {
    expect(fieldTable(kind).acting.filter((path) => fieldAt(schema, path) === undefined)).toEqual([]);
  });

  test("only the defaults in docs/reference/fields.md are not reported", () => {
    const table = fieldTable(kind);
    expect(defaults).toEqual([...(table.usual ?? [])]);
    for (const [path, value] of defaults) {
      expect(reported(kind, specWith(path, value))).toEqual([]);
      expect(reported(kind, specWith(path, typeof value === "object" ? { limits: { memory: "7Gi" } } : "other"))).toEqual([path]);
    }
  });
});
