// `make degraded` runs this file.
import { expect, test } from "@jest/globals";
import { allCells, complaintsOf, titleOf } from "./cells.ts";

test.each(allCells.map((cell) => [titleOf(cell), cell] as const))(
  "%s",
  async (_, cell) => {
    expect(await complaintsOf(cell)).toEqual([]);
  },
  120_000,
);
