// What each way to install marks against deletions. long/protection.test.ts and
// long/chart-keeps-storage.test.ts show the effect on a real API server.

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "@jest/globals";
import { objectsIn, renderChart, renderValues } from "./support/helm.ts";
import { buildOverlay } from "./support/overlay.ts";
import { top } from "./support/test-cluster.ts";

const manifest = (name: string) => readFileSync(join(top, "manifests", name), "utf8");

describe("the objects of the chart rook-ceph-cluster", () => {
  const confirmed = "cephClusterSpec.cleanupPolicy.confirmation=yes-really-destroy-data";

  test.each([
    ["keepStorage=null", ["keep"]],
    ["keepStorage=null,deletionProtection=false", ["keep"]],
    ["keepStorage=false", [undefined]],
    [`keepStorage=null,${confirmed}`, [undefined]],
    [`keepStorage=true,${confirmed}`, ["keep"]],
  ])("have with %s Helm's policy %j, if they describe storage", async (settings, expected) => {
    const values = join(top, "test/charts/all-values/rook-ceph-cluster.yaml");
    const objects = await renderChart("rook-ceph-cluster", "-f", values, `--set=${settings}`);

    const policies = objects
      .filter(({ kind }) => /^Ceph|Class$|^ConfigMap$/.test(kind) && kind !== "CephObjectStoreUser")
      .map(({ metadata }) => metadata.annotations?.["helm.sh/resource-policy"]);
    expect([...new Set(policies)]).toEqual(expected);
  });

  test.each([
    [
      null,
      {
        "argocd.argoproj.io/sync-options": "Delete=false",
        "helm.sh/resource-policy": "keep-on-uninstall",
      },
    ],
    [false, undefined],
  ])("let an S3 user be pruned, with keepStorage %j", async (keepStorage, annotations) => {
    const cephObjectStoreUsers = [{ name: "a", spec: { store: "ceph-objectstore" } }];

    const objects = await renderValues("rook-ceph-cluster", { keepStorage, cephObjectStoreUsers });

    expect(objects["CephObjectStoreUser a"]?.metadata).toEqual({
      name: "a",
      namespace: "rook-ceph",
      annotations,
    });
  });

  test.each([{}, { keepStorage: "", deletionProtection: null }])(
    "are protected against Helm, Argo CD and kubectl with the values %j",
    async (values) => {
      const objects = await renderValues("rook-ceph-cluster", values);

      const annotations = {
        "argocd.argoproj.io/sync-options": expect.stringContaining("Prune=false"),
        "helm.sh/resource-policy": "keep",
      };
      expect(Object.values(objects)).toMatchObject(
        Object.keys(objects).map(() => ({ metadata: { annotations } })),
      );
      expect(objects).toHaveProperty(
        [
          "ValidatingAdmissionPolicyBinding keep-ceph.rook-ceph.rook-ceph-cluster",
          "spec",
          "paramRef",
          "namespace",
        ],
        "rook-ceph",
      );
    },
  );
});

describe("a user's own sync options for Argo CD", () => {
  const key = "argocd.argoproj.io/sync-options";

  test.each([
    ["Replace=true", true, "Replace=true,Prune=false"],
    ["PruneLast=true", true, "PruneLast=true,Prune=false"],
    ["Replace=true, Prune=confirm", true, "Replace=true, Prune=confirm"],
    ["Replace=true", false, "Replace=true"],
  ])("%s with deletionProtection %s become %s", async (given, deletionProtection, expected) => {
    const annotations = { [key]: given };
    const storageClass = { enabled: true, name: "images", annotations };

    const objects = await renderValues("rook-ceph-cluster", {
      deletionProtection,
      cephClusterMetadata: { annotations },
      cephBlockPools: [{ name: "images", spec: { replicated: { size: 3 } }, storageClass }],
    });

    for (const name of ["CephCluster rook-ceph", "StorageClass images"])
      expect(objects[name]?.metadata.annotations?.[key]).toBe(expected);
  });
});

test("the operator's chart keeps what the daemons' Pods need, and no permission of the operator", async () => {
  const objects = await renderValues(
    "rook-ceph",
    {},
    { args: ["--api-versions=security.openshift.io/v1"] },
  );

  const kept = Object.entries(objects).filter(
    ([, { metadata }]) => metadata.annotations?.["helm.sh/resource-policy"] === "keep",
  );
  expect(kept.map(([name]) => name).sort()).toEqual([
    "Role rook-ceph-osd-key-rotation",
    "RoleBinding rook-ceph-osd-key-rotation",
    "SecurityContextConstraints rook-ceph",
    "SecurityContextConstraints rook-ceph-csi",
    "ServiceAccount rook-ceph-default",
    "ServiceAccount rook-ceph-mgr",
    "ServiceAccount rook-ceph-nvmeof",
    "ServiceAccount rook-ceph-osd",
    "ServiceAccount rook-ceph-rgw",
  ]);
});

test.each([
  [{}, true],
  [{ keepStorage: false }, false],
])(
  "with %j, the chart's policy refuses a deletion in the foreground: %s",
  async (values, expected) => {
    const objects = await renderValues("rook-ceph-cluster", values);

    const policy = JSON.stringify(
      objects["ValidatingAdmissionPolicy keep-ceph.rook-ceph.rook-ceph-cluster"],
    );
    expect(policy).toContain('"namespaces"');
    expect(policy.includes('"cephclusters"')).toBe(expected);
  },
);

describe("the manifests", () => {
  test.each([
    ["nothing else", "", undefined, ["rook-ceph"]],
    ["another namespace", "namespace: storage", undefined, ["storage"]],
    ["a suffix", "nameSuffix: -blue", undefined, ["rook-ceph"]],
    ["its own policy", "", "rook-ceph", ["rook-ceph", "rook-ceph"]],
    ["its own policy and namespace", "namespace: storage", "storage", ["storage", "storage"]],
    ["the policy of a second cluster", "namespace: storage", "second", ["storage", "second"]],
  ])("protect the namespaces of an overlay with %s", async (_what, setting, own, expected) => {
    const policy = manifest("protection.yaml");
    const resources = ["../jackdaw/manifests", ...(own === undefined ? [] : ["protection.yaml"])];

    const objects = objectsIn(
      await buildOverlay({
        "kustomization.yaml": `resources: [${resources.join()}]\n${setting}`,
        "protection.yaml": policy.replaceAll("rook-ceph", own ?? ""),
      }),
    );

    const policies = objects.filter(({ kind }) => kind === "ValidatingAdmissionPolicy");
    expect(objects.filter(({ kind }) => kind === "ValidatingAdmissionPolicyBinding")).toMatchObject(
      expected.map((namespace, index) => ({
        spec: { policyName: policies[index]?.metadata.name, paramRef: { namespace } },
      })),
    );
  });

  test("and the chart mark each CRD, so that neither Argo CD nor Flux prunes it", async () => {
    const crds = [
      ...objectsIn(manifest("crds.yaml")),
      ...objectsIn(manifest("csi-crds.yaml")),
      ...(await renderChart("rook-ceph")),
    ].filter(({ kind }) => kind === "CustomResourceDefinition");

    const marks = crds.map(({ metadata: { annotations = {} } }) =>
      [
        annotations["argocd.argoproj.io/sync-options"],
        annotations["kustomize.toolkit.fluxcd.io/prune"],
      ].join(" "),
    );
    expect([...new Set(marks)]).toEqual(["Prune=false,Delete=false disabled"]);
  });
});
