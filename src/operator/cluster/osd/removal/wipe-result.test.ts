import { expect, test } from "@jest/globals";
import { namespace, osdWorld, placedOsds } from "../../../../../test/support/osd-world.ts";
import { type Line, loggerInto } from "../../../../../test/support/recorded-log.ts";
import { Deployment } from "../../../../library/kube/index.ts";
import { CephCluster } from "../../../api/ceph-cluster/ceph-cluster.ts";
import { createReconciler } from "../../../reconciler/create-reconciler.ts";
import { clusterKind } from "../../kind.ts";
import type { PlacedOsd } from "../../storage/placed-osd.ts";
import { sayEnded } from "./explain.ts";

const key = { namespace, name: "rook-ceph" };

test.each([
  [undefined, "data discarded, not overwritten"],
  // Rook's operator writes this into a CephCluster that lacks the field
  [{}, "data discarded, not overwritten"],
  [{ method: "quick" }, "only labels erased: its data may still be readable"],
  [{ method: "complete" }, "data overwritten"],
])(
  "with sanitizeDisks %j, the event and the log of a removal say: %s",
  async (sanitizeDisks, fate) => {
    const world = await osdWorld(["sdb", "sdb", "sdb", "sdb"], {
      useAllNodes: true,
      useAllDevices: true,
    });
    const id = (await placedOsds(world)).find(({ hostname }) => hostname === "node4")?.id;
    await world.kube.mergePatch(CephCluster, key, { spec: { cleanupPolicy: { sanitizeDisks } } });
    await world.kube.mergePatch(
      Deployment,
      { namespace, name: `rook-ceph-osd-${id}` },
      { metadata: { annotations: { "osd.rook.io/remove": `yes-really-remove-osd-${id}` } } },
    );
    const lines: Line[] = [];
    const reconciler = createReconciler(clusterKind, {
      ...world.dependencies,
      log: loggerInto(lines),
    });
    const endings = () => world.events().filter(({ reason }) => reason === "OSDDestroyed");
    for (let pass = 0; pass < 30 && endings().length === 0; pass += 1) {
      await reconciler.reconcile(key, new AbortController().signal);
      await world.clock.advance(10_000);
    }

    const message = `Purged osd.${id} and wiped /dev/sdb on node4 (${fate})`;
    expect(endings()).toMatchObject([{ message }]);
    expect(lines).toContainEqual(expect.objectContaining({ level: "info", message }));
  },
);

const osd = { id: 1, hostname: "node2", device: "/dev/sdb" } as PlacedOsd;

test("the event has a result for each device of the OSD", () => {
  const fates = { "/dev/sdb": "unsupported", "/dev/sdc": "discarded" };

  expect(sayEnded(osd, "remove", { wiped: Object.keys(fates), left: ["/dev/sdd"], fates })).toBe(
    "Purged osd.1 and wiped /dev/sdb on node2 (labels erased, but it does not support discard: its data may still be readable), /dev/sdc on node2 (data discarded, not overwritten), but could not wipe /dev/sdd on node2, where its data may remain",
  );
});

test("the event says whether the volumes of deleted claims were wiped", () => {
  const onClaims = { ...osd, claims: { names: { data: "set1-data-0" } } } as PlacedOsd;
  const fates = { "/dev/sdb": "overwritten" };

  expect(sayEnded(onClaims, "remove", { wiped: [], left: [] })).toContain("data may remain");
  expect(sayEnded(onClaims, "remove", { wiped: ["/dev/sdb"], left: [], fates })).toBe(
    "Purged osd.1 and deleted its PVCs; it wiped volume /dev/sdb (data overwritten)",
  );
});
