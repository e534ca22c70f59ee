import { expect, test } from "@jest/globals";
import { parseQuantity } from "./quantity.ts";

test("a quantity is a number with a known suffix", () => {
  expect(["1500m", "1.5Gi", "1.", ".5k", "2e3", "1E"].map(parseQuantity)).toEqual([
    1.5,
    1.5 * 2 ** 30,
    1,
    500,
    2000,
    1e18,
  ]);
  expect(["", ".", "1.2.3", "1 GB", "1GB", "1constructor"].map(parseQuantity)).toEqual(
    Array(6).fill(undefined),
  );
});
