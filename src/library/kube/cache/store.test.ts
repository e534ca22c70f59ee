import { describe, expect, test } from "@jest/globals";
import * as fc from "fast-check";
import type { ListSelection } from "../kube.ts";
import type { KubeObject } from "../object.ts";
import { isSelected } from "../objects/selection.ts";
import { createObjectStore } from "./store.ts";

const object = (
  namespace: string,
  name: string,
  extra: Partial<KubeObject["metadata"]> = {},
): KubeObject => ({
  apiVersion: "v1",
  kind: "Pod",
  metadata: { namespace, name, uid: `${name}-1`, resourceVersion: "1", ...extra },
});

describe("the store", () => {
  test("Adding an object is an addition, a change or nothing, depending on its version", () => {
    const store = createObjectStore();
    const first = object("a", "x");
    const second = object("a", "x", { resourceVersion: "2" });
    expect(store.put(first)).toEqual([{ type: "added", object: first }]);
    expect(store.put({ ...first })).toEqual([]);
    expect(store.put(second)).toEqual([{ type: "modified", object: second, old: first }]);
    expect(store.get({ namespace: "a", name: "x" })).toBe(second);
    expect(store.size).toBe(1);
  });

  test("An index finds the objects with a key without a search, and follows their changes", () => {
    let reads = 0;
    const index = {
      keyOf: ({ metadata }: KubeObject) => {
        reads += 1;
        return metadata.annotations?.["key"];
      },
    };
    const store = createObjectStore([], [index]);
    const plain = createObjectStore();
    const keyed = (namespace: string, name: string, key: string) =>
      object(namespace, name, { annotations: { key }, resourceVersion: key });
    for (const each of [store, plain]) {
      for (let n = 0; n < 100; n += 1) each.put(keyed("a", `x${n}`, String(n)));
      for (const more of [keyed("a", "x1", "7"), keyed("b", "y", "7"), object("a", "z")])
        each.put(more);
      each.remove({ namespace: "a", name: "x2" });
    }
    const find = (from: typeof store) =>
      ["7", "1", "2"].map((key) =>
        from.list({ namespace: "a", indexed: { index, key } }).map(({ metadata }) => metadata.name),
      );
    reads = 0;

    expect(find(store)).toEqual([["x7", "x1"], [], []]);
    expect(reads).toBe(2);
    expect(find(plain)).toEqual([["x1", "x7"], [], []]);
  });

  test("A new UID under the same name is a deletion and an addition", () => {
    const store = createObjectStore();
    const first = object("a", "x");
    const second = object("a", "x", { uid: "other" });
    store.put(first);
    expect(store.put(second)).toEqual([
      { type: "deleted", object: first },
      { type: "added", object: second },
    ]);
    expect(store.size).toBe(1);
  });

  test("An object of a cluster-scoped kind is found without a namespace", () => {
    const store = createObjectStore();
    const node = { apiVersion: "v1", kind: "Node", metadata: { name: "n" } };
    store.put(node);
    expect(store.get({ name: "n" })).toBe(node);
    expect(store.list()).toEqual([node]);
    expect(store.remove({ name: "n" })).toEqual([{ type: "deleted", object: node }]);
    expect(store.remove({ name: "n" })).toEqual([]);
  });

  test("After any sequence of changes, every selection finds exactly the matching objects", async () => {
    const letter = fc.constantFrom("a", "b", "c");
    const meta = fc.record({
      namespace: letter,
      name: letter,
      app: fc.option(letter),
      tier: fc.option(letter),
      owner: fc.option(letter),
    });
    const act = fc.record({ remove: fc.boolean(), meta });
    const selectionOf = fc.record<ListSelection>(
      {
        namespace: letter,
        ownerUid: letter,
        labels: fc.dictionary(fc.constantFrom("app", "tier"), letter),
      },
      { requiredKeys: [] },
    );
    await fc.assert(
      fc.property(
        fc.array(act, { maxLength: 30 }),
        fc.array(selectionOf, { maxLength: 5 }),
        (acts, selections) => {
          const store = createObjectStore(["app"]);
          const model = new Map<string, KubeObject>();
          for (const [version, { remove, meta }] of acts.entries()) {
            const { namespace, name, app, tier, owner } = meta;
            const each = object(namespace, name, {
              resourceVersion: String(version),
              labels: { ...(app === null ? {} : { app }), ...(tier === null ? {} : { tier }) },
              ...(owner === null
                ? {}
                : { ownerReferences: [{ apiVersion: "v1", kind: "Node", name: "o", uid: owner }] }),
            });
            if (remove) {
              store.remove({ namespace, name });
              model.delete(`${namespace}/${name}`);
            } else {
              store.put(each);
              model.set(`${namespace}/${name}`, each);
            }
          }
          expect(store.size).toBe(model.size);
          for (const selection of [{}, ...selections]) {
            const wanted = [...model.values()].filter((each) => isSelected(each, selection));
            expect(new Set(store.list(selection))).toEqual(new Set(wanted));
          }
        },
      ),
    );
  });
});
