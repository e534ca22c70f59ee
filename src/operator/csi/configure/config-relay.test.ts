import { expect, test } from "@jest/globals";
import { ConfigMap, KubeError, Pod, silentLogger } from "../../../library/kube/index.ts";
import { createFakeKube, createVirtualClock } from "../../../library/simkube/index.ts";
import { Driver } from "../observe/drivers.ts";
import { relayConfig } from "./config-relay.ts";

const namespace = "default";
const driver = "default.rbd.csi.ceph.com";

/** A driver with two Pods, and another Pod. `failures` are the answers to the first patches. */
async function setUp(...failures: KubeError[]) {
  const kube = createFakeKube();
  const clock = createVirtualClock();
  await kube.create(Driver, {
    apiVersion: Driver.apiVersion,
    kind: "Driver",
    metadata: { namespace, name: driver },
    spec: {},
  });
  for (const [name, app] of Object.entries({
    a: `${driver}-nodeplugin`,
    b: `${driver}-ctrlplugin`,
    c: "other",
  })) {
    const spec = { containers: [{ name, image: "image" }] };
    await kube.create(Pod, {
      apiVersion: "v1",
      kind: "Pod",
      metadata: { namespace, name, labels: { app } },
      spec,
    });
  }
  let patched: string[] = [];
  const mergePatch: typeof kube.mergePatch = (kind, key, patch) => {
    patched.push(key.name);
    const failure = failures.shift();
    return failure === undefined ? kube.mergePatch(kind, key, patch) : Promise.reject(failure);
  };
  const start = () => {
    const stop = new AbortController();
    void relayConfig(
      { kube: { ...kube, mergePatch }, clock, log: silentLogger, namespace },
      stop.signal,
    );
    return stop;
  };
  const configure = (config: string) =>
    kube.apply(
      ConfigMap,
      {
        apiVersion: "v1",
        kind: "ConfigMap",
        metadata: { namespace, name: "ceph-csi-config" },
        data: { config },
      },
      { fieldManager: "csi" },
    );
  /** The Pods that it patches in these milliseconds. */
  const patchesIn = async (ms: number) => {
    await clock.advance(ms);
    const names = patched;
    patched = [];
    return names;
  };
  return { start, configure, patchesIn };
}

test("changes the drivers' Pods once for each change of their ConfigMap, those that create volumes first", async () => {
  const { start, configure, patchesIn } = await setUp();
  const first = start();
  expect(await patchesIn(60_000)).toEqual([]);

  for (const config of ["one cluster", "two clusters"]) {
    await configure(config);
    expect(await patchesIn(1)).toEqual(["b", "a"]);
  }
  first.abort();

  const second = start();
  expect(await patchesIn(60_000)).toEqual([]);
  second.abort();
});

test.each([
  ["a lost connection", new KubeError("unreachable", "no answer"), ["b", "b", "a"]],
  ["a Pod that is gone", new KubeError("notFound", "no such Pod"), ["b", "a"]],
  ["a missing permission", new KubeError("forbidden", "cannot patch pods"), ["b"]],
])("a change that came while the operator was down, and %s", async (_, failure, patches) => {
  const { start, configure, patchesIn } = await setUp(failure);
  await configure("one cluster");
  const stop = start();

  expect(await patchesIn(60_000)).toEqual(patches);
  stop.abort();
});
