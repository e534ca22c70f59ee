import { describe, expect, test } from "@jest/globals";
import { applicationScene, network } from "../../../../test/support/application-scene.ts";
import { claimOf, screen } from "../../../../test/support/status-scene.ts";
import { PersistentVolumeClaim } from "../../../library/kube/index.ts";
import { findSubject, readSubject } from "./subject.ts";
import { awaitedIn, exitCodeOf } from "./verdict.ts";

const pod = { subject: { kind: "Pod", namespace: "shop", name: "app-0" } } as const;
const claim = {
  subject: { kind: "PersistentVolumeClaim", namespace: "shop", name: "new" },
} as const;

describe("the argument of status", () => {
  test.each([
    [["db"]],
    [["svc/db"]],
    [["pod/"]],
    [["pod/DB"]],
    [["pod/a/b/c"]],
    [["pod/a", "pod/b"]],
  ])("%j is refused", (operands) => {
    expect(() => readSubject(operands)).toThrow("name one PVC or Pod, as pvc/NAME or pod/NAME");
  });

  test("is found in any namespace, and -n may be that of the application or of the cluster", async () => {
    const { kube } = await applicationScene();
    const find = async (operand: string, given?: string, own?: string) => {
      const wanted = readSubject([operand]);
      const found =
        wanted && (await findSubject({ kube, credentials: { namespace: own } }, wanted, given));
      return `${found?.subject.namespace} in ${found?.namespace}`;
    };
    for (const given of [undefined, "shop", "rook-ceph"])
      expect(await find("pvc/db", given)).toBe("shop in rook-ceph");
    await expect(find("pvc/db", "default")).rejects.toThrow(
      "there is no PersistentVolumeClaim db in namespace default",
    );

    await kube.create(PersistentVolumeClaim, claimOf("default/db", "block"));
    expect([
      await find("pvc/db"),
      await find("pvc/db", undefined, "shop"),
      await find("pvc/shop/db"),
    ]).toEqual(["default", "shop", "shop"].map((namespace) => `${namespace} in rook-ceph`));
    await expect(find("pvc/db", undefined, "rook-ceph")).rejects.toThrow(
      "the namespaces default, shop each have a PersistentVolumeClaim db",
    );
  });
});

describe("the status of one application", () => {
  test("shows the links of a Pod up to the broken one, and no problem of others", async () => {
    const { addPod, addClaim, addDriverPod, attach, tell, answer, look } = await applicationScene();
    await addClaim("rook-ceph-typo");
    await addDriverPod("csi-rbdplugin-provisioner", "node1");
    await attach("node2", "db");
    await tell(
      await addPod("app-0", "db"),
      "FailedMount",
      "rbd image images/csi-vol-1 is still being used",
    );
    answer("csi watcher ls", [`${network}3:0/1234`]);
    const status = await look(600, pod);

    expect(screen(status)).toMatchInlineSnapshot(`
"Pod shop/app-0 needs your help

PVC       ok      shop/db is Bound, ReadWriteOnce
Class     ok      block
Pool      ok      images
Driver    ok      rook-ceph.rbd.csi.ceph.com, 1 of 1 provisioners ready
Volume    ok      pvc-block
Pod       -       app-0 on node2, not ready
Attach    ok      to node2
Plugin    ok      registered on node2
Mount     -       not done for app-0
Client    broken  a client on node node3 still has image images/csi-vol-1 open
Space     -       not checked

FAULT     Pod shop/app-0 cannot mount its volume, because a client on node node3
          still has image images/csi-vol-1 open, for 10 min [ImageInUse]
          rbd image images/csi-vol-1 is still being used
PVCs      shop/db
Remedy    end that client: unmount and unmap the image there, or reboot that
          machine. To see it:
            jackdaw tools rbd status images/csi-vol-1
          if you cannot, first make certain that nothing there still needs to
          write to any image, and that it is no rbd-mirror: a kernel has one
          client for all its images, and loses what it has not yet written. Then
          shut it out, and reboot that machine before the entry ends in a week:
            jackdaw tools ceph osd blocklist add 192.0.2.3:0/1234 604800

Manual    docs/reference/codes.md explains each code
"
`);
    expect([exitCodeOf(status), awaitedIn(status)?.code]).toEqual([2, "ImageInUse"]);
  });

  test("shows a Pod that works, with Ceph's client", async () => {
    const { addPod, attach, answer, look } = await applicationScene();
    await addPod("app-0", "db", { phase: "Running" });
    await attach("node2", "db");
    answer("csi watcher ls", [`${network}2:0/1234`]);

    expect(screen(await look(600, pod))).toMatch(
      /^Pod shop\/app-0 has no problem.*Mount +ok +done\nClient +ok +Ceph serves node2\nSpace +- +not checked\n$/s,
    );
  });

  test("shows a new claim as on its way, and the mistake of its class at once", async () => {
    const right = await applicationScene();
    const wrong = await applicationScene();
    await right.addClaim("block");
    await wrong.addClass("typo", { pool: "replicapool" });
    await wrong.addClaim("typo");

    expect((await right.look(5, claim)).state).toBe("progress");
    expect(screen(await wrong.look(5, claim))).toMatch(
      /Class +ok +typo\nPool +broken +StorageClass typo has the pool "replicapool"/,
    );
  });

  test("names a claim that a Pod lacks", async () => {
    const { addPod, look } = await applicationScene();
    await addPod("app-0", "typo");

    expect((await look(5, pod)).problems).toMatchObject([
      { severity: "fault", summary: "PVC shop/typo does not exist" },
    ]);
  });
});

test("a claim that its StatefulSet cannot create has that error", async () => {
  const { kube, tell, addPod, look } = await applicationScene();
  const set = {
    apiVersion: "apps/v1",
    kind: "StatefulSet",
    metadata: { namespace: "shop", name: "pg" },
  };
  const error = 'persistentvolumeclaims "data-pg-10" is forbidden: exceeded quota: storage';
  await tell(set, "FailedCreate", error);
  await addPod("app-0", "data-pg-10");
  const find = (name: string) =>
    findSubject(
      { kube, credentials: { namespace: "shop" } },
      { kind: "PersistentVolumeClaim", namespace: undefined, name },
      undefined,
    );
  const detail = `StatefulSet shop/pg reports: ${error}`;

  await expect(find("data-pg-10")).rejects.toThrow(detail);
  await expect(find("data-pg-1")).rejects.toThrow(/PersistentVolumeClaim data-pg-1$/);
  expect((await look(600, pod)).problems).toMatchObject([{ code: "ClaimMissing", detail }]);
});
