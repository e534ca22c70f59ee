import { readFileSync } from "node:fs";
import { expect, test } from "@jest/globals";
import { kindFiles } from "../support/kind-files.ts";

test.each(Object.entries(await kindFiles()))(
  "%s is current; `make manifests` writes it",
  (path, text) => {
    expect(readFileSync(new URL(`../../${path}`, import.meta.url), "utf8")).toBe(text);
  },
);
