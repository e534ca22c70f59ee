import { join } from "node:path";
import { describe, expect, test } from "@jest/globals";
import { whenCrdsAreEstablished } from "../support/established.ts";
import { chart, helmVersions } from "../support/helm.ts";
import { withHelmBench } from "../support/helm-bench.ts";
import { top } from "../support/test-cluster.ts";

const operatorRelease = ["rook-ceph", chart("rook-ceph")];
const clusterRelease = ["rook-ceph-cluster", chart("rook-ceph-cluster")];

const constraintsDefinition = {
  apiVersion: "apiextensions.k8s.io/v1",
  kind: "CustomResourceDefinition",
  metadata: { name: "securitycontextconstraints.security.openshift.io" },
  spec: {
    group: "security.openshift.io",
    scope: "Cluster",
    names: { kind: "SecurityContextConstraints", plural: "securitycontextconstraints" },
    versions: [
      {
        name: "v1",
        served: true,
        storage: true,
        schema: {
          openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true },
        },
      },
    ],
  },
};

describe.each(helmVersions)("with Helm %i", (version) => {
  test("a Rook before 1.20 that starts no drivers can be upgraded, unless another driver runs as its account", () =>
    withHelmBench(version, async ({ helm, kubectl, chartOf, list }) => {
      const name = "rook-csi-rbd-plugin-sa";
      const data = { ROOK_CSI_ENABLE_RBD: "true", ROOK_CSI_DISABLE_DRIVER: "true" };
      const rook = await chartOf("rook-ceph", [
        { apiVersion: "v1", kind: "ServiceAccount", metadata: { name } },
        {
          apiVersion: "v1",
          kind: "ConfigMap",
          metadata: { name: "rook-ceph-operator-config" },
          data,
        },
      ]);
      const labels = { app: "driver" };
      const template = {
        metadata: { labels },
        spec: { serviceAccountName: name, containers: [{ name: "plugin", image: "plugin" }] },
      };
      const spec = { selector: { matchLabels: labels }, template };
      await helm(["install", "rook-ceph", rook, "--create-namespace"]);
      await kubectl(["create", "--filename=-"], {
        apiVersion: "apps/v1",
        kind: "DaemonSet",
        metadata: { name: "driver" },
        spec,
      });
      await expect(helm(["upgrade", ...operatorRelease])).rejects.toThrow("older than 1.20");

      await kubectl(["delete", "daemonset", "driver"]);
      await helm(["upgrade", ...operatorRelease]);
      expect(await list("deployments")).toHaveProperty(["rook-ceph-operator"]);
    }));

  test("constraints that a user applied stay the user's, and the chart creates the missing ones", () =>
    withHelmBench(version, async ({ helm, kubectl, list }) => {
      await kubectl(["create", "--filename=-"], constraintsDefinition);
      await whenCrdsAreEstablished(kubectl);
      await kubectl(["apply", "--filename", join(top, "manifests/openshift.yaml")]);
      await kubectl(["delete", "securitycontextconstraints", "rook-ceph-csi"]);
      const before = await list("securitycontextconstraints");

      await helm(["install", ...operatorRelease, "--create-namespace"]);
      expect(await list("securitycontextconstraints")).toEqual({
        ...before,
        "rook-ceph-csi": expect.anything(),
      });
    }));

  test("a driver that runs without a Driver prevents a second one, but the registration of a deleted Driver does not", () =>
    withHelmBench(version, async ({ helm, kubectl, list }) => {
      const name = "rook-ceph.rbd.csi.ceph.com";
      await helm(["install", ...operatorRelease, "--create-namespace"]);
      await kubectl(["create", "--filename=-"], {
        apiVersion: "storage.k8s.io/v1",
        kind: "CSIDriver",
        metadata: { name },
        spec: {},
      });
      await whenCrdsAreEstablished(kubectl);
      expect(await helm(["install", ...clusterRelease])).toContain(`Driver ${name} (no release)`);
      expect(await list("drivers.csi.ceph.io")).toEqual({});

      await kubectl([
        "annotate",
        "csidriver",
        name,
        `csi.ceph.io/ownerref=${JSON.stringify({ Namespace: "rook-ceph", Name: name })}`,
      ]);
      await helm(["upgrade", ...clusterRelease]);
      expect(await list("drivers.csi.ceph.io")).toHaveProperty([name]);
    }));
});
