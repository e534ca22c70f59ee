import { expect, test } from "@jest/globals";
import type { CachedKube } from "../kube/cache/cached-kube.ts";
import { defineKind, type KubeObject } from "../kube/object.ts";
import { readReadiness } from "./read-readiness.ts";

const Widget = defineKind({ apiVersion: "example.org/v1", kind: "Widget", plural: "widgets", namespaced: true });
const Gadget = defineKind({ apiVersion: "example.org/v1", kind: "Gadget", plural: "gadgets", namespaced: true });

test("objects of kinds that the cache cannot read are omitted: a scrape does not ask the API server", async () => {
  const trouble = { detail: "Forbidden.", since: 0, isForbidden: true };
  const asked: unknown[] = [];
  const cache: Pick<CachedKube, "health" | "list"> = {
    health: () => ({
      synced: true,
      details: [],
      kinds: [
        { kind: "Widget", synced: true, objects: 1, trouble: { ...trouble, isForbidden: false } },
        { kind: "Gadget", synced: true, objects: 1, trouble },
      ],
    }),
    list: async <T extends KubeObject>() => {
      asked.push("list");
      return [{ ...Widget, metadata: { namespace: "a", name: "web", creationTimestamp: "1970-01-01T00:00:00Z" } } as unknown as T];
    },
  };

  const found = await readReadiness(cache, [Widget, Gadget], { now: 5000 });

  expect(found).toEqual([{ kind: "Widget", namespace: "a", name: "web", notReadyMs: 5000 }]);
  expect(asked).toEqual(["list"]);
});
