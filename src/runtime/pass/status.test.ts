import { describe, expect, test } from "@jest/globals";
import { defineKind, type KubeObject } from "../../kube/object.ts";
import { createFakeKube } from "../../simkube/api/fake-kube.ts";
import { patchStatus } from "./status.ts";

const Widget = defineKind<KubeObject & { status?: object }>({
  apiVersion: "example.org/v1",
  kind: "Widget",
  plural: "widgets",
  namespaced: true,
});
const key = { namespace: "default", name: "web" };
const widget = { apiVersion: Widget.apiVersion, kind: Widget.kind, metadata: key };

/** An object that a pass has read, on the API server and in the cache. */
async function begin() {
  const live = createFakeKube();
  const seen = await live.create(Widget, widget);
  const kube = { ...live, get: () => Promise.resolve(seen) } as typeof live;
  return { live, seen, deps: { kube, live } };
}

describe("the status of an object that a pass has read", () => {
  test("is written", async () => {
    const { live, seen, deps } = await begin();
    expect(await patchStatus(deps, Widget, seen, { phase: "Ready" })).toBe(true);
    expect((await live.get(Widget, key))?.status).toEqual({ phase: "Ready" });
  });

  test("does not overwrite a newer one by another operator", async () => {
    const { live, seen, deps } = await begin();
    await live.mergePatch(
      Widget,
      key,
      { status: { phase: "Progressing" } },
      { subresource: "status" },
    );
    await expect(patchStatus(deps, Widget, seen, { phase: "Ready" })).rejects.toMatchObject({
      code: "conflict",
    });
    expect((await live.get(Widget, key))?.status).toEqual({ phase: "Progressing" });
  });

  test("keeps fields that another client has added and the cache contains", async () => {
    const { live, seen } = await begin();
    await live.mergePatch(
      Widget,
      key,
      { status: { observedGeneration: 1 } },
      { subresource: "status" },
    );
    expect(await patchStatus({ kube: live, live }, Widget, seen, { phase: "Ready" })).toBe(true);
    expect((await live.get(Widget, key))?.status).toEqual({
      observedGeneration: 1,
      phase: "Ready",
    });
  });

  test("is not written if the object was deleted", async () => {
    const { live, seen, deps } = await begin();
    await live.delete(Widget, key);
    expect(await patchStatus(deps, Widget, seen, { phase: "Ready" })).toBe(false);
  });

  test("is not written to another object with the same name", async () => {
    const { live, seen, deps } = await begin();
    await live.delete(Widget, key);
    await live.create(Widget, widget);
    expect(await patchStatus(deps, Widget, seen, { phase: "Ready" })).toBe(false);
    expect((await live.get(Widget, key))?.status).toBeUndefined();
  });
});
