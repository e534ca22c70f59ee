import { isDeepStrictEqual } from "node:util";
import { expect, test } from "@jest/globals";
import * as fc from "fast-check";
import { isSameJson } from "./is-same-json.ts";

test.each<[unknown, unknown, boolean]>([
  [{ a: 1, b: [2] }, { b: [2], a: 1 }, true],
  [{ a: undefined }, {}, true],
  [{ a: null }, {}, false],
  [{ a: 1 }, { a: 1, b: 2 }, false],
  [{ a: 1, b: undefined }, { a: 1, c: 2 }, false],
  [{ constructor: 1 }, { other: 1 }, false],
  [[1, 2], [2, 1], false],
  [[1], [1, 2], false],
  [[], {}, false],
  ["1", 1, false],
])("%j and %j are the same: %s", (left, right, expected) => {
  expect([isSameJson(left, right), isSameJson(right, left)]).toEqual([expected, expected]);
});

test("agrees with a comparison of what JSON makes of both values", async () => {
  const { value } = fc.letrec((tie) => ({
    value: fc.oneof(
      { maxDepth: 2 },
      fc.constantFrom(null, 1, "a"),
      fc.array(tie("value"), { maxLength: 2 }),
      fc.dictionary(fc.constantFrom("a", "b"), fc.option(tie("value"), { nil: undefined })),
    ),
  }));
  const asJson = (each: unknown): unknown => JSON.parse(JSON.stringify(each));

  await fc.assert(
    fc.property(value, value, (left, right) => {
      expect(isSameJson(left, right)).toBe(isDeepStrictEqual(asJson(left), asJson(right)));
      expect(isSameJson(left, asJson(left))).toBe(true);
    }),
    { seed: 1, numRuns: 300 },
  );
});
