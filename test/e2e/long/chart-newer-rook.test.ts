import { describe, expect, jest, test } from "@jest/globals";
import { parseAllDocuments } from "yaml";
import type { ConfigMap, Deployment } from "../../../src/library/kube/index.ts";
import type { CephCluster } from "../../../src/operator/api/ceph-cluster/ceph-cluster.ts";
import { whenCrdsAreEstablished } from "../support/established.ts";
import { chart, helm as helmAlone, helmVersions } from "../support/helm.ts";
import { type HelmBench, withHelmBench } from "../support/helm-bench.ts";
import { namespace } from "../support/operator.ts";

jest.setTimeout(600_000);

const operatorRelease = ["rook-ceph", chart("rook-ceph")];
const clusterRelease = ["rook-ceph-cluster", chart("rook-ceph-cluster")];
const imageSet = "rook-csi-operator-image-set-configmap";
const manager = "ceph-csi-controller-manager";

const codedSpec = {
  metadataPool: { replicated: { size: 3 } },
  dataPool: { erasureCoded: { dataChunks: 2, codingChunks: 1 } },
};
const pinsNewerOperator = {
  "ceph-csi-operator": { controllerManager: { manager: { image: { tag: "v1.100.0" } } } },
};
const formerDefaults = {
  csi: { cephcsi: { tag: "v3.17.1" }, attacher: { tag: "v4.12.0" } },
  "ceph-csi-operator": { controllerManager: { manager: { image: { tag: "v1.0.4" } } } },
};

function crdOf(kind: string) {
  const plural = `${kind.toLowerCase()}s`;
  const schema = {
    openAPIV3Schema: { type: "object", properties: { ofNewerRelease: { type: "string" } } },
  };
  const spec = {
    group: "csi.ceph.io",
    scope: "Namespaced",
    names: { kind, plural },
    versions: [{ name: "v1", served: true, storage: true, schema }],
  };
  return {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: `${plural}.csi.ceph.io` },
    spec,
  };
}

/** What a release of Rook's operator has of a ceph-csi-operator with this tag. */
function csiObjects(tag: string, images: Readonly<Record<string, string>>): object[] {
  const labels = {
    "control-plane": "ceph-csi-op-controller-manager",
    "app.kubernetes.io/name": "ceph-csi",
    "app.kubernetes.io/instance": "rook-ceph",
  };
  const template = {
    metadata: { labels },
    spec: { containers: [{ name: "manager", image: `quay.io/cephcsi/ceph-csi-operator:${tag}` }] },
  };
  const apiVersion = "rbac.authorization.k8s.io/v1";
  const name = "ceph-csi-manager-role";
  const rules = [{ apiGroups: ["csi.ceph.io"], resources: ["futurekinds"], verbs: ["list"] }];
  const roleRef = { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name };
  const subjects = [{ kind: "ServiceAccount", name: "ceph-csi", namespace }];
  return [
    ...["ClientProfile", "FutureKind"].map(crdOf),
    { apiVersion: "v1", kind: "ConfigMap", metadata: { name: imageSet }, data: images },
    {
      apiVersion: "apps/v1",
      kind: "Deployment",
      metadata: { name: manager },
      spec: { selector: { matchLabels: labels }, template },
    },
    { apiVersion, kind: "ClusterRole", metadata: { name }, rules },
    {
      apiVersion,
      kind: "ClusterRoleBinding",
      metadata: { name: `${name}binding` },
      roleRef,
      subjects,
    },
    {
      apiVersion: "networking.k8s.io/v1",
      kind: "NetworkPolicy",
      metadata: { name: manager },
      spec: { podSelector: { matchLabels: labels } },
    },
  ];
}

async function csiOf({ list, kubectl }: HelmBench) {
  const crds = await kubectl([
    "get",
    "crd",
    "clientprofiles.csi.ceph.io",
    "futurekinds.csi.ceph.io",
    "--output=json",
  ]);
  const ask = ["auth", "can-i", "--list", `--as=system:serviceaccount:${namespace}:ceph-csi`];
  const { plugin, attacher } = (await list<ConfigMap>("configmaps"))[imageSet]?.data ?? {};
  const image = (await list<Deployment>("deployments"))[manager]?.spec?.template.spec?.containers[0]
    ?.image;
  return {
    tags: [image, plugin, attacher].map((each) => each?.replace(/.*:/, "") || "none"),
    newerCrds: crds.match(/"ofNewerRelease": \{\s+"type"/g)?.length,
    hasNewerRights: (await kubectl(ask)).includes("futurekinds"),
    policies: Object.keys(await list("networkpolicies")),
  };
}

describe.each(helmVersions)("with Helm %i, a move from a newer Rook", (version) => {
  test("keeps its ceph-csi-operator, with the CRDs, permissions and images, until the values ask for others", () =>
    withHelmBench(version, async (bench) => {
      const { helm, chartOf } = bench;
      const images = { plugin: "", attacher: "registry.k8s.io/sig-storage/csi-attacher:v4.100.0" };
      await helm([
        "install",
        "rook-ceph",
        await chartOf("rook-ceph", csiObjects("v1.100.0", images)),
        "--create-namespace",
      ]);
      const newer = await csiOf(bench);
      expect(newer).toEqual({
        tags: ["v1.100.0", "none", "v4.100.0"],
        newerCrds: 2,
        hasNewerRights: true,
        policies: [manager],
      });

      const values = { crds: { enabled: false } };
      const notes = await helm(["upgrade", ...operatorRelease], values);
      expect(notes).toMatch(
        /ceph-csi-operator:v1.100.0\n[^]*csi-attacher:v4.100.0\n[^]*plugin: [^]*csi.allowDowngrade/,
      );
      expect(await csiOf(bench)).toEqual(newer);
      await helm(["upgrade", ...operatorRelease], {
        ...values,
        csi: { attacher: { tag: "v4.1.0" } },
      });
      expect(await csiOf(bench)).toEqual({ ...newer, tags: ["v1.100.0", "none", "v4.1.0"] });

      await helm(["upgrade", ...operatorRelease], { ...values, ...pinsNewerOperator });
      expect(await csiOf(bench)).toMatchObject({ newerCrds: 2, hasNewerRights: true });

      await helm(["upgrade", ...operatorRelease], { ...values, csi: { allowDowngrade: true } });
      expect(await csiOf(bench)).toEqual({
        tags: ["v1.1.2", "v3.17.2", "v4.13.0"],
        newerCrds: 1,
        hasNewerRights: false,
        policies: [],
      });
    }));

  test("starts no downgrade with a tag that Rook has ignored", () =>
    withHelmBench(version, async (bench) => {
      const { helm, chartOf } = bench;
      const rook = await chartOf("rook-ceph", csiObjects("v1.100.0", { plugin: "" }));
      await helm(["install", "rook-ceph", rook, "--create-namespace"]);
      const pluginAfter = async (csi: object) => {
        await helm(["upgrade", ...operatorRelease], { crds: { enabled: false }, csi });
        return (await csiOf(bench)).tags[1];
      };
      const cephcsi = { tag: "v3.16.3" };

      expect(await pluginAfter({ cephcsi })).toBe("none");
      expect(await pluginAfter({ cephcsi })).toBe("none");
      expect(await pluginAfter({ cephcsi, allowDowngrade: true })).toBe("v3.16.3");
    }));

  test.each([
    ["v1.1.0", {}, ["v1.1.2", "none", "none"]],
    ["v1.1.2", {}, ["v1.1.2", "none", "none"]],
    ["v1.1.0", formerDefaults, ["v1.1.0", "none", "none"]],
    // the choice of 1.1.2 would need a newer CPU than that of 1.0.5
    ["v1.0.5", {}, ["v1.1.2", "v3.17.2", "v4.13.0"]],
  ])("downgrades no driver that ceph-csi-operator %s has chosen: %j", (tag, values, tags) =>
    withHelmBench(version, async (bench) => {
      const { helm, chartOf } = bench;
      const rook = await chartOf("rook-ceph", csiObjects(tag, { plugin: "", attacher: "" }));
      await helm(["install", "rook-ceph", rook, "--create-namespace"]);
      const tagsAfterUpgrade = async () => {
        await helm(["upgrade", ...operatorRelease], { crds: { enabled: false }, ...values });
        return (await csiOf(bench)).tags;
      };

      expect([await tagsAfterUpgrade(), await tagsAfterUpgrade()]).toEqual([tags, tags]);
    }),
  );

  test("gives the mapOptions of an erasure coded pool only to a new class", () =>
    withHelmBench(version, async ({ helm, kubectl, list }) => {
      await helm([
        "install",
        ...operatorRelease,
        "--create-namespace",
        "--set",
        "csi.installCsiOperator=false",
      ]);
      await whenCrdsAreEstablished(kubectl);
      const options = { mapOptions: "queue_depth=256", unmapOptions: "force" };
      const upgrade = (parametersOfPools: Record<string, object>) =>
        helm(["upgrade", "--install", ...clusterRelease], {
          cephECBlockPools: Object.entries(parametersOfPools).map(([name, parameters]) => ({
            name,
            spec: codedSpec,
            parameters: { clusterID: namespace, ...parameters },
            storageClass: { enabled: true, name },
          })),
        });
      await upgrade({ old: {} });
      await upgrade({ old: options, added: options });

      const notes = await upgrade({ old: options, added: options });

      const classes = await list("storageclasses");
      expect(classes["added"]).toMatchObject({ parameters: options });
      expect(classes["old"]).not.toHaveProperty("parameters.mapOptions");
      expect(notes.match(/cephECBlockPools\S+\.mapOptions/g)).toEqual([
        "cephECBlockPools[0].parameters.mapOptions",
      ]);
    }));

  test("is the only source of what stays: a value that a user removes has its default again", () =>
    withHelmBench(version, async ({ helm, kubectl, list }) => {
      const images = async (values: object) => {
        await helm(["upgrade", "--install", ...operatorRelease, "--create-namespace"], values);
        return (
          await kubectl(["get", `deployment/${manager}`, `configmap/${imageSet}`, "--output=json"])
        ).match(/(?<=[\w-]:)v[\d.]+(?=")/g);
      };
      const pinned = {
        csi: { cephcsi: { tag: "v3.100.0" }, attacher: { tag: "v4.100.0" }, resizer: { tag: "" } },
        "ceph-csi-operator": { controllerManager: { manager: { image: { tag: "v1.1.100" } } } },
      };
      expect(await images(pinned)).toEqual(
        expect.arrayContaining(["v1.1.100", "v3.100.0", "v4.100.0"]),
      );
      expect(await images({ csi: { attacher: { tag: "v4.12.0" } } })).toEqual(
        expect.arrayContaining(["v1.1.2", "v3.17.2", "v4.12.0", "v2.2.1"]),
      );

      const requiresMsgr2 = async (connections: object) => {
        await helm(["upgrade", "--install", ...clusterRelease], {
          cephClusterSpec: { network: { connections } },
        });
        return (await list<CephCluster>("cephclusters"))[namespace]?.spec.network?.connections
          ?.requireMsgr2;
      };
      expect([await requiresMsgr2({ requireMsgr2: true }), await requiresMsgr2({})]).toEqual([
        true,
        false,
      ]);
      // earlier releases of the chart set no annotation
      await requiresMsgr2({ requireMsgr2: true });
      const metadata = {
        annotations: { "ceph.rook.io/require-msgr2-from": null },
        finalizers: ["cephcluster.ceph.rook.io"],
      };
      await kubectl([
        "patch",
        "cephcluster",
        namespace,
        "--type=merge",
        "--field-manager=jackdaw",
        "-p",
        JSON.stringify({ metadata }),
      ]);
      expect(await requiresMsgr2({})).toBe(false);
    }));

  test("keeps the protocols of its cluster, and the parameters of its classes", () =>
    withHelmBench(version, async ({ helm, kubectl, chartOf, list }) => {
      await helm([
        "install",
        ...operatorRelease,
        "--create-namespace",
        "--set",
        "csi.installCsiOperator=false",
      ]);
      await whenCrdsAreEstablished(kubectl);
      const coded = {
        name: "coded",
        spec: codedSpec,
        parameters: { clusterID: namespace },
        storageClass: { enabled: true, name: "coded" },
      };
      const values = { cephFileSystems: [], cephObjectStores: [], cephECBlockPools: [coded] };
      const rendered = await helmAlone(["template", ...clusterRelease, "--values", "-"], {
        version,
        input: JSON.stringify(values),
      });
      const secrets = {
        "csi.storage.k8s.io/controller-modify-secret-name": "a",
        "csi.storage.k8s.io/node-publish-secret-namespace": "b",
      };
      const rooks = parseAllDocuments(rendered.replace("requireMsgr2: false", "requireMsgr2: true"))
        .map((document) => document.toJS() as { kind: string; parameters?: object })
        .filter(({ kind }) => ["CephCluster", "StorageClass"].includes(kind))
        .map(({ parameters, ...rest }) => ({
          ...rest,
          ...(parameters && { parameters: { ...parameters, ...secrets } }),
        }));
      await helm(["install", "rook-ceph-cluster", await chartOf("rook-ceph-cluster", rooks)]);
      const requiresMsgr2 = async (cephClusterSpec: object) => {
        await helm(["upgrade", ...clusterRelease], { ...values, cephClusterSpec });
        return (await list<CephCluster>("cephclusters"))[namespace]?.spec.network?.connections
          ?.requireMsgr2;
      };

      expect([await requiresMsgr2({}), await requiresMsgr2({ network: null })]).toEqual([
        true,
        true,
      ]);
      expect(await list("storageclasses")).toMatchObject({
        "ceph-block": { parameters: secrets },
        coded: { parameters: secrets },
      });
      expect([
        await requiresMsgr2({ network: { connections: { requireMsgr2: false } } }),
        await requiresMsgr2({}),
      ]).toEqual([false, false]);
    }));
});
