// Follows docs/install/drivers.md with the real ceph-csi-operator. The templates of the
// drivers' workloads show the result, so neither Ceph nor the drivers have to run.
import { mkdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "@jest/globals";
import { parseAllDocuments } from "yaml";
import type { Deployment, Pod } from "../../../src/library/kube/kinds.ts";
import type { KubeObject } from "../../../src/library/kube/object.ts";
import { csiImages } from "../support/csi-images.ts";
import { whenCrdsAreEstablished } from "../support/established.ts";
import { eventually, rest } from "../support/eventually.ts";
import { type ChartName, chart, helm } from "../support/helm.ts";
import { kubectl, listObjects } from "../support/kubectl.ts";
import { namespace } from "../support/operator.ts";
import { filledIn, Reader } from "../support/reader.ts";
import { testCluster, top } from "../support/test-cluster.ts";

const page = "docs/install/drivers.md";
/** Version 0.4.0, whose chart changes only the ConfigMap of images. */
const release = "8ededc89";
const withoutJackdaw = "--set=image.tag=absent,image.pullPolicy=Never";
const imageOf = (tag: string) => `quay.io/cephcsi/cephcsi:${tag}`;

let reader: Reader;
const former = (name: ChartName) => [name, join(reader.folder, "former/charts", name)];

/** The two DaemonSets and the two Deployments of the drivers. Rejects while any is missing. */
async function workloads() {
  const all = await listObjects<Deployment>(namespace, "daemonsets,deployments");
  const ofDrivers = all.filter(({ metadata }) => metadata.name?.includes(".csi.ceph.com-"));
  expect(ofDrivers).toHaveLength(4);
  return ofDrivers.map(({ metadata: { name, uid, generation }, spec }) => ({
    name,
    uid,
    generation,
    template: spec?.template,
  }));
}

const whenDriversExist = () =>
  eventually("ceph-csi-operator has created the drivers", workloads, { seconds: 120 });

const csiOperatorPods = () =>
  listObjects<Pod>(namespace, "pods", "control-plane=ceph-csi-op-controller-manager");

async function expectDriversToGet(tag: string): Promise<void> {
  await reader.follow(page, "Check that the drivers have the new image", { IMAGE: imageOf(tag) });
  await eventually("the controller plugins have the image, too", async () => {
    for (const { template } of await workloads())
      expect(template?.spec?.containers[0]?.image).toBe(imageOf(tag));
  });
}

beforeAll(async () => {
  await testCluster.up(1);
  for (const archive of csiImages.archives.filter((path) => path.includes("/ceph-csi-operator-")))
    await testCluster.loadImage(archive);
  await testCluster.loadImage(csiImages.formerCsiOperator);
  reader = await Reader.create();
  await mkdir(join(reader.folder, "former"));
  await reader.do(`git -C '${top}' archive ${release} charts | tar -x -C former`);
});

afterAll(async () => {
  await reader.leave();
  await testCluster.down();
});

describe("with the charts, where the cluster's release owns the drivers", () => {
  beforeAll(async () => {
    await helm(["install", ...former("rook-ceph"), "--create-namespace", withoutJackdaw]);
    await whenCrdsAreEstablished();
    await helm(["install", ...former("rook-ceph-cluster")]);
    await whenDriversExist();
  });

  test("a new image in the ConfigMap alone, as in version 0.4.0, takes effect only when a Driver changes", async () => {
    // the passes that follow the creation of the drivers would also read the ConfigMap
    await rest(3000);
    const before = await workloads();
    await helm(["upgrade", ...former("rook-ceph"), withoutJackdaw, "--set=csi.cephcsi.tag=first"]);
    await rest(10_000);
    expect(await workloads()).toEqual(before);

    await reader.follow(page, "Make ceph-csi-operator read the images");
    await expectDriversToGet("first");
  });

  test("the upgrade from version 0.4.0 gives the drivers new sidecars, and keeps a pinned image", async () => {
    const oldPods = (await csiOperatorPods()).map(({ metadata }) => metadata.name);
    for (const name of ["rook-ceph", "rook-ceph-cluster"] as const)
      await helm(["upgrade", name, chart(name), "--reset-then-reuse-values"]);

    await eventually(
      "a new ceph-csi-operator has reconciled both drivers",
      async () => {
        const [name = "", ...others] = (await csiOperatorPods()).map((pod) => pod.metadata.name);
        expect(others).toEqual([]);
        expect(oldPods).not.toContain(name);
        const log = await kubectl(["logs", "-n", namespace, name]);
        for (const type of ["rbd", "cephfs"])
          expect(log).toMatch(new RegExp(`Driver reconciliation completed.*\\.${type}\\.csi`));
      },
      { seconds: 120, everyMs: 2000 },
    );
    await expectDriversToGet("first");
    expect(JSON.stringify(await workloads())).toContain("csi-provisioner:v6.3.0");
  });

  test("Helm changes the image", async () => {
    await reader.follow(page, "Change the image with Helm", { VERSION: "helm" });
    await expectDriversToGet("helm");
  });
});

describe("with manifests/csi.yaml", () => {
  const deleteNow = ["delete", "-n", namespace, "--cascade=foreground"];

  beforeAll(async () => {
    await helm(["uninstall", "rook-ceph", "--wait", "--cascade=foreground"]);
    await kubectl([...deleteNow, "drivers.csi.ceph.io,operatorconfigs,leases", "--all"]);
    await reader.do("kubectl apply --server-side --force-conflicts -f manifests/csi.yaml");
    await whenDriversExist();
  });

  test("kubectl changes the image", async () => {
    const placeholders = { FILE: "manifests/csi.yaml", IMAGE: imageOf("kubectl") };
    await reader.follow(page, "Change the image with kubectl", placeholders);
    await expectDriversToGet("kubectl");
  });

  test("Kustomize changes the image", async () => {
    const text = await readFile(join(top, page), "utf8");
    const [addition = ""] = /^ {3}patches:\n[^`]+\n/m.exec(text) ?? [];
    const kustomization = `resources: [csi.yaml]\n${addition.replaceAll(/^ {3}/gm, "")}`;
    await reader.write(
      "manifests/kustomization.yaml",
      filledIn(kustomization, { IMAGE: imageOf("kustomize") }),
    );
    await reader.follow(page, "Change the image with Kustomize", { DIRECTORY: "manifests" });
    await expectDriversToGet("kustomize");
  });

  test("a manual edit changes the image", async () => {
    await reader.follow(page, "Edit the ConfigMap manually", { IMAGE: imageOf("manual") });
    await reader.follow(page, "Make ceph-csi-operator read the images");
    await expectDriversToGet("manual");
  });

  test("Helm changes the image of its own drivers if it has not installed ceph-csi-operator", async () => {
    const allButCsiOperator = parseAllDocuments(await reader.do("cat manifests/csi.yaml"))
      .map((document) => document.toJS() as KubeObject)
      .filter(({ metadata }) => !metadata.name?.startsWith("ceph-csi"));
    await kubectl([...deleteNow, "-f", "-"], {
      input: JSON.stringify({ apiVersion: "v1", kind: "List", items: allButCsiOperator }),
    });
    const values = "--set=csi.installCsiOperator=false,csi.drivers.enabled=true";
    await helm(["install", "rook-ceph", chart("rook-ceph"), withoutJackdaw, values]);
    await whenDriversExist();
    await rest(3000);

    await reader.follow(page, "Change the image with Helm", { VERSION: "separate" });
    await expectDriversToGet("separate");
  });
});
