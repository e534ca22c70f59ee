import { expect, test } from "@jest/globals";
import { csiDefinitions } from "../../../../test/support/csi-definitions.ts";
import { type Line, loggerInto } from "../../../../test/support/recorded-log.ts";
import { CustomResourceDefinition, KubeError } from "../../../library/kube/index.ts";
import { createFakeKube, createVirtualClock } from "../../../library/simkube/index.ts";
import { createCsiProbe } from "./csi-probe.ts";

function setUp(mayWatch: boolean) {
  const kube = createFakeKube({ strict: true });
  const clock = createVirtualClock();
  const lines: Line[] = [];
  const counts = { requests: 0, installed: 0 };
  const get: typeof kube.get = (kind, key) => {
    counts.requests += 1;
    return kube.get(kind, key);
  };
  const refused = {
    listForWatch: () =>
      Promise.reject(new KubeError("forbidden", "cannot list customresourcedefinitions")),
  };
  const probe = createCsiProbe({
    kube: { ...kube, get, ...(mayWatch ? {} : refused) },
    clock,
    log: loggerInto(lines),
    namespace: "default",
    looksAgain: true,
    onInstalled: () => void (counts.installed += 1),
  });
  const stop = new AbortController();
  void probe.run({ stop: stop.signal });
  const install = () =>
    Promise.all(csiDefinitions.map((each) => kube.create(CustomResourceDefinition, each)));
  return { clock, counts, lines, probe, stop, install };
}

test("asks once while the kinds are missing, and notices at once when they are installed", async () => {
  const { clock, counts, probe, stop, install } = setUp(true);
  await clock.advance(600_000);
  expect([await probe.hasCsi(), counts]).toEqual([false, { requests: 1, installed: 0 }]);

  await install();
  await clock.advance(1);
  stop.abort();

  expect([await probe.hasCsi(), counts]).toEqual([true, { requests: 2, installed: 1 }]);
});

test("warns if it may not watch the CRD", async () => {
  const { clock, lines, stop } = setUp(false);
  await clock.advance(1);
  stop.abort();

  expect(lines).toContainEqual(
    expect.objectContaining({ level: "warn", error: "cannot list customresourcedefinitions" }),
  );
});
