import { describe, test } from "@jest/globals";
import { RuleTester } from "oxlint/plugins-dev";
import { emptyIdentity } from "./empty-identity.ts";

RuleTester.describe = describe;
RuleTester.it = test;

const bad = (name: string, code: string, errors = 1) => ({ name, code, errors });

new RuleTester({ languageOptions: { sourceType: "module" } }).run("empty-identity", emptyIdentity, {
  valid: [
    { name: "a label", code: 'const app = pod.metadata.labels?.["name"] ?? "";' },
    {
      name: "a name outside metadata",
      code: 'const { name = "" } = zone, other = reference.name ?? "";',
    },
    { name: "another default", code: 'const { namespace = "default" } = pod.metadata;' },
  ],
  invalid: [
    bad("a name", 'const name = pod.metadata.name ?? "";'),
    bad("a UID of an object that may be missing", 'const uid = pod?.metadata.uid || "";'),
    bad("the last of several choices", 'const name = spec.name ?? metadata.name ?? "";'),
    bad(
      "a declaration",
      'const { namespace: own = "", name = "", labels = {} } = pod.metadata;',
      2,
    ),
    bad(
      "a declaration for an object that may be missing",
      'const { name = "" } = pod?.metadata ?? {};',
    ),
    bad("a parameter", 'const nameOf = ({ metadata: { name = "" } }) => name;'),
  ],
});
