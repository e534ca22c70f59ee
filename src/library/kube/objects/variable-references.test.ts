import { expect, test } from "@jest/globals";
import * as fc from "fast-check";
import { escapeReferences, expandReferences } from "./variable-references.ts";

const variables = new Map([
  ["A", "$(B)"],
  ["B", "b"],
]);

test.each([
  ["$(B)-$(B)", "b-b"],
  ["$(A)", "$(B)"],
  ["$$(B)", "$(B)"],
  ["$$$(B)", "$b"],
  ["$(C) $(cat $$)", "$(C) $(cat $$)"],
  ["$(B $$", "$(B $"],
  ["$B ^sd$", "$B ^sd$"],
])("a kubelet expands %s to %s", (text, expanded) => {
  expect(expandReferences(text, variables)).toBe(expanded);
});

test("an escaped text reaches the container unchanged", async () => {
  const texts = fc.string({ unit: fc.constantFrom("$", "(", ")", "A", "$(B)") });

  await fc.assert(
    fc.property(texts, (text) => expandReferences(escapeReferences(text), variables) === text),
  );
});

test("a text without references needs no escape", () => {
  expect(escapeReferences('{"filter":"^sd$","name":"a$b"}')).toBe('{"filter":"^sd$","name":"a$b"}');
});
