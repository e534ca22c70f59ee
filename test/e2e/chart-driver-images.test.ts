// csi/driver-images.test.ts shows that the real ceph-csi-operator reacts to these changes.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { describe, expect, test } from "@jest/globals";
import { parseAllDocuments } from "yaml";
import type { ConfigMap, Deployment } from "../../src/library/kube/kinds.ts";
import type { KubeObject } from "../../src/library/kube/object.ts";
import { renderValues } from "./support/helm.ts";
import { top } from "./support/test-cluster.ts";

test("an empty image means the chart's default, unless another ceph-csi-operator may know a newer one", async () => {
  const imagesWith = async (csi: object) =>
    (
      (await renderValues("rook-ceph", { csi }))[
        "ConfigMap rook-csi-operator-image-set-configmap"
      ] as ConfigMap
    ).data;
  const cephcsi = { repository: "", tag: "" };

  expect(await imagesWith({ cephcsi })).toEqual(await imagesWith({}));
  expect(await imagesWith({ cephcsi, installCsiOperator: false })).not.toHaveProperty("plugin");
});

describe("a new image of the CSI drivers", () => {
  const imageSet = "ConfigMap rook-csi-operator-image-set-configmap";
  const manager = "Deployment ceph-csi-controller-manager";
  const drivers = ["cephfs", "rbd"].map((type) => `Driver rook-ceph.${type}.csi.ceph.com`);
  const render = (csi: object) =>
    renderValues("rook-ceph", { csi: { drivers: { enabled: true }, ...csi } });

  /** The objects that differ after a change of the values below `csi`, in the order of Helm. */
  async function changedBy(change: object, csi: object = {}): Promise<string[]> {
    const [before, after] = await Promise.all([render(csi), render({ ...csi, ...change })]);
    return Object.keys(after).filter((name) => !isDeepStrictEqual(before[name], after[name]));
  }

  test.each([{ cephcsi: { tag: "new" } }, { registrar: { repository: "example.com/registrar" } }])(
    "changes ceph-csi-operator after the ConfigMap, and no Driver: %j",
    async (change) => {
      expect(await changedBy(change)).toEqual([imageSet, manager]);
    },
  );

  test("changes the Drivers after the ConfigMap if the chart does not install ceph-csi-operator", async () => {
    expect(await changedBy({ cephcsi: { tag: "new" } }, { installCsiOperator: false })).toEqual([
      imageSet,
      ...drivers,
      "OperatorConfig ceph-csi-operator-config",
    ]);
  });

  test("changes ceph-csi-operator after the ConfigMap in the manifests, too: its Pod lists the images, as in the chart", async () => {
    const manifest = Object.fromEntries(
      parseAllDocuments(readFileSync(join(top, "manifests/csi.yaml"), "utf8"))
        .map((document) => document.toJS() as KubeObject)
        .map((object) => [`${object.kind} ${object.metadata.name ?? ""}`, object]),
    );
    const annotationsOf = (object: unknown) =>
      (object as Deployment).spec?.template.metadata?.annotations;
    const images = Object.values((manifest[imageSet] as ConfigMap).data ?? {});
    const expected = { "ceph.rook.io/csi-images": images.sort().join("\n") };

    expect(annotationsOf(manifest[manager])).toEqual(expected);
    expect(annotationsOf((await render({}))[manager])).toEqual(expected);
    expect(Object.keys(manifest).filter((name) => name === imageSet || name === manager)).toEqual([
      imageSet,
      manager,
    ]);
  });
});
