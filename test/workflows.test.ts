import { spawnSync } from "node:child_process";
import { expect, test } from "@jest/globals";

// `make test` says so if the program is missing
const hasActionlint = spawnSync("actionlint", ["-version"]).status === 0;

(hasActionlint ? test : test.skip)("the workflows pass actionlint", () => {
  const { status, stdout, stderr } = spawnSync("actionlint", ["-no-color"], { encoding: "utf8" });

  expect({ status, said: stdout + stderr }).toEqual({ status: 0, said: "" });
});
