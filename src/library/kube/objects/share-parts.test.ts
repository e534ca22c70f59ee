import { describe, expect, test } from "@jest/globals";
import * as fc from "fast-check";
import { deepFreeze } from "../cache/deep-freeze.ts";
import { shareParts } from "./share-parts.ts";

describe("sharing parts with a model", () => {
  test("keeps equal parts once, at any depth", () => {
    const pod = (id: number) => ({
      name: `osd-${id}`,
      volumes: [{ name: "dev" }],
      env: [{ value: "same" }, { value: String(id) }],
    });
    const model = pod(0);

    const shared = shareParts(pod(1), model);

    expect(shared.volumes).toBe(model.volumes);
    expect(shared.env[0]).toBe(model.env[0]);
    expect(shared).toEqual(pod(1));
  });

  test("changes neither value, nor the order of their fields", async () => {
    // few names and values, so that many parts are equal or nearly so
    const { json } = fc.letrec((tie) => ({
      json: fc.oneof(
        { maxDepth: 3 },
        fc.constantFrom(0, "0", null),
        fc.array(tie("json"), { maxLength: 2 }),
        fc.dictionary(fc.constantFrom("0", "a", "b", "__proto__"), tie("json"), { maxKeys: 2 }),
      ),
    }));
    const text = json.map((value) => JSON.stringify(value));
    await fc.assert(
      fc.property(text, text, (own, other) => {
        const model: unknown = JSON.parse(other);
        expect(JSON.stringify(shareParts(JSON.parse(own), model))).toBe(own);
        expect(JSON.stringify(model)).toBe(other);
      }),
      { numRuns: 2000 },
    );
  });

  test("leaves a frozen value as it is", () => {
    const value = deepFreeze({ labels: { app: "web" }, name: "a" });

    expect(shareParts(value, { labels: { app: "web" }, name: "b" })).toBe(value);
  });
});
