import { describe, expect, test } from "@jest/globals";
import { applicationScene } from "../../../../test/support/application-scene.ts";
import { screen } from "../../../../test/support/status-scene.ts";
import { KubeError, PersistentVolumeClaim } from "../../../library/kube/index.ts";
import { StorageClass } from "../../../operator/api/object-bucket-claim/storage-class.ts";

const subject = { kind: "Pod", namespace: "shop", name: "app-0" } as const;
const mib = 2 ** 20;

/** The status of a running Pod, whose kubelet gives this answer. */
async function statusWith(answer: object, allowVolumeExpansion = true, claimStatus = {}) {
  const { kube, addPod, attach, look } = await applicationScene();
  await kube.mergePatch(StorageClass, { name: "block" }, { allowVolumeExpansion });
  const claim = { namespace: "shop", name: "db" };
  await kube.mergePatch(
    PersistentVolumeClaim,
    claim,
    { status: claimStatus },
    { subresource: "status" },
  );
  await addPod("app-0", "db", { phase: "Running" });
  await attach("node2", "db");
  const volume = [{ pvcRef: claim, ...answer }];
  const read = async (path: string) => {
    if (path !== "/api/v1/nodes/node2/proxy/stats/summary") return "";
    if (answer instanceof Error) throw answer;
    return JSON.stringify({ pods: [{}, { volume }] });
  };
  return look(600, { subject, reader: { read } });
}
const using = (used: number, free: number) => ({
  usedBytes: used * mib,
  availableBytes: free * mib,
});

describe("the status of a Pod", () => {
  test("reports a full volume as a fault, with the patch that enlarges it", async () => {
    const status = await statusWith(using(920, 0));

    expect(status.state).toBe("fault");
    expect(screen(status)).toMatch(/Space +broken +100% used/);
    expect(screen(status)).toContain(
      `kubectl -n shop patch pvc db --type=merge -p '{"spec":{"resources":{"requests":{"storage":"2Gi"}}}}'`,
    );
  });

  test.each([
    ["half full", using(500, 500), "healthy"],
    ["nearly full", using(950, 50), "warning"],
    ["large, with a hundredth free", using(9_900_000, 100_000), "warning"],
    ["out of inodes", { ...using(500, 500), inodes: 100, inodesFree: 0 }, "fault"],
    ["without a count of inodes", { ...using(500, 500), inodes: 0, inodesFree: 0 }, "healthy"],
  ])("judges a volume that is %s", async (_what, stats, state) => {
    expect((await statusWith(stats)).state).toBe(state);
  });

  test("offers no patch that Kubernetes would refuse", async () => {
    const text = screen(await statusWith(using(920, 0), false));

    expect(text).toContain("allowVolumeExpansion");
    expect(text).not.toContain("patch pvc");
  });

  test.each([
    [
      "its file system has yet to grow",
      {},
      { conditions: [{ type: "FileSystemResizePending", status: "True" }] },
    ],
    ["the figures are older than the PVC's last change", { time: "1999-01-01T00:00:00Z" }, {}],
  ])(
    "still reports a full volume, but offers no further patch, if %s",
    async (_why, stats, claim) => {
      const status = await statusWith({ ...using(920, 0), ...stats }, true, claim);

      expect(status.state).toBe("fault");
      expect(screen(status)).not.toContain("patch pvc");
    },
  );

  test.each([
    [new KubeError("unauthorized", "the kubelet refuses"), "the kubelet refuses"],
    [new KubeError("forbidden", "no access to node2"), "no access to node2"],
    [{ capacityBytes: 1000 * mib }, "the kubelet reports no use"],
  ])("says that the space was not checked: %s", async (answer, why) => {
    const status = await statusWith(answer);

    expect(status.state).toBe("healthy");
    expect(screen(status)).toMatch(new RegExp(`Space +- +not checked: ${why}`));
  });
});

test("a PVC with a class for buckets is told to become an ObjectBucketClaim", async () => {
  const { addClass, addClaim, look } = await applicationScene();
  await addClass("s3", {}, { provisioner: "rook-ceph.ceph.rook.io/bucket" });
  await addClaim("s3");

  const { problems } = await look();

  expect(problems).toContainEqual(expect.objectContaining({ code: "ClassForBuckets" }));
});
