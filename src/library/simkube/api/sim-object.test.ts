import { expect, test } from "@jest/globals";
import * as fc from "fast-check";
import { wireCopy } from "./sim-object.ts";

test("wireCopy returns what JSON carries of any value", async () => {
  await fc.assert(
    fc.property(fc.anything({ withDate: true, withSparseArray: true, withMap: true }), (value) => {
      expect(wireCopy({ value })).toEqual(JSON.parse(JSON.stringify({ value })));
    }),
    { seed: 1, numRuns: 300 },
  );
});

test("wireCopy drops undefined fields, and shares no object with its argument", () => {
  const port = { port: 80, name: undefined };

  const copy = wireCopy({ ports: [port] });
  port.port = 443;

  expect(copy).toStrictEqual({ ports: [{ port: 80 }] });
});
