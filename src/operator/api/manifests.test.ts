import { readdirSync, readFileSync } from "node:fs";
import { describe, expect, test } from "@jest/globals";
import { parseAllDocuments } from "yaml";
import type { Deployment, ResourceRequirements } from "../../library/kube/kinds.ts";
import type { KubeObject } from "../../library/kube/object.ts";
import { parseQuantity } from "../../library/kube/objects/quantity.ts";
import type { CephCluster } from "./ceph-cluster/ceph-cluster.ts";
import { clusterSpec } from "./ceph-cluster/schema/spec.ts";
import { unsupportedFields } from "./ceph-cluster/unsupported.ts";
import { validateCluster } from "./ceph-cluster/validate-cluster.ts";

const folder = new URL("../../../manifests/", import.meta.url);
type MdsSpec = KubeObject & { spec: { metadataServer: { resources?: ResourceRequirements } } };
// cosi.yaml has the rights of another program
const files = readdirSync(folder).filter((name) => name.endsWith(".yaml") && name !== "cosi.yaml");

function objectsIn(name: string): KubeObject[] {
  return parseAllDocuments(readFileSync(new URL(name, folder), "utf8")).map((document) => {
    expect(document.errors).toEqual([]);
    return document.toJS() as KubeObject;
  });
}

// csi.yaml has the accounts and rights of ceph-csi-operator and its drivers, which have their own
// tests below
const everything = files.filter((name) => name !== "csi.yaml").flatMap(objectsIn);

interface Rule {
  apiGroups: string[];
  resources: string[];
  verbs: string[];
}

const rulesIn = (objects: readonly KubeObject[]) =>
  objects
    .filter((object) => object.kind === "ClusterRole" || object.kind === "Role")
    .flatMap((role) => (role as KubeObject & { rules: Rule[] }).rules);

// only those who turn fencing on apply fencing.yaml
const rules = rulesIn(
  files.filter((name) => name !== "csi.yaml" && name !== "fencing.yaml").flatMap(objectsIn),
);

const deployments = everything.filter((object) => object.kind === "Deployment") as Deployment[];

/** Verbs that the roles give for a resource, `group/resource`. */
const granted = (resource: string) => [
  ...new Set(
    rules.flatMap((rule) =>
      rule.apiGroups.some((g) => rule.resources.some((r) => `${g}/${r}` === resource))
        ? rule.verbs
        : [],
    ),
  ),
];

describe("the manifests", () => {
  test.each(files)("%s contains objects with a kind and a name", (name) => {
    for (const object of objectsIn(name)) {
      expect(object).toMatchObject({
        apiVersion: expect.any(String),
        kind: expect.any(String),
        metadata: { name: expect.any(String) },
      });
    }
  });

  test.each(["cluster.yaml", "cluster-test.yaml", "second-cluster.yaml"])(
    "the CephCluster in %s can be, and all that it says acts",
    (name) => {
      const cluster = (objectsIn(name) as CephCluster[]).find(({ kind }) => kind === "CephCluster");

      expect(validateCluster(cluster?.spec ?? {})).toEqual([]);
      expect(unsupportedFields(cluster?.spec ?? {})).toEqual([]);
      expect(clusterSpec.strict().safeParse(cluster?.spec).error).toBeUndefined();
    },
  );

  test.each(["cluster.yaml", "cluster-test.yaml", "second-cluster.yaml"])(
    "one daemon of each type of %s, and an MDS, fit a node of 2 cores and 8 GiB",
    (name) => {
      const cluster = (objectsIn(name) as CephCluster[]).find(({ kind }) => kind === "CephCluster");
      const [filesystem] = objectsIn("examples/filesystem.yaml") as MdsSpec[];
      const { mon, mgr, osd } = cluster?.spec.resources ?? {};
      const all = [mon, mgr, osd, filesystem?.spec.metadataServer.resources].map(
        (each) => each?.requests ?? {},
      );
      const sum = (of: string) =>
        all.reduce(
          (total, requests) => total + (parseQuantity(String(requests[of])) ?? Number.NaN),
          0,
        );

      expect(sum("cpu")).toBeLessThanOrEqual(2);
      expect(sum("memory")).toBeLessThanOrEqual(8 * 1024 ** 3);
    },
  );

  test("every Pod has an existing ServiceAccount", () => {
    const accountsIn = (namespace: string) =>
      everything
        .filter(
          (object) => object.kind === "ServiceAccount" && object.metadata.namespace === namespace,
        )
        .map((account) => account.metadata.name ?? "")
        .sort();
    const accounts = accountsIn("rook-ceph");

    expect(accounts).toEqual([
      "rook-ceph-cmd-reporter",
      "rook-ceph-default",
      "rook-ceph-mgr",
      "rook-ceph-osd",
      "rook-ceph-purge-osd",
      "rook-ceph-system",
    ]);
    expect(accountsIn("rook-ceph-second")).toEqual(
      accounts.filter((name) => name !== "rook-ceph-system"),
    );
    for (const deployment of deployments)
      expect(accounts).toContain(deployment.spec?.template.spec?.serviceAccountName);
  });

  test("OpenShift lets every ServiceAccount's Pods run, and the docs name each for a pull secret", () => {
    const [constraints] = objectsIn("openshift.yaml") as (KubeObject & { users: string[] })[];
    const accounts = everything.filter(
      ({ kind, metadata }) => kind === "ServiceAccount" && metadata.namespace === "rook-ceph",
    );
    const names = accounts.map(({ metadata }) => metadata.name ?? "").sort();
    expect(constraints?.users).toEqual(
      names.map((name) => `system:serviceaccount:rook-ceph:${name}`),
    );

    const page = readFileSync(new URL("../docs/install/kubectl.md", folder), "utf8");
    const [, said = ""] = page.split("Do that for each service account whose Pods pull images:");
    for (const name of names) expect(said.split("\n## ")[0]).toContain(`\`${name}\``);
  });

  test("no Pod requires root or more privileges than it has", () => {
    for (const deployment of deployments) {
      const pod = deployment.spec?.template.spec;
      expect(pod?.securityContext).toMatchObject({ runAsNonRoot: true, runAsUser: 2016 });
      for (const container of pod?.containers ?? [])
        expect(container.securityContext).toMatchObject({
          allowPrivilegeEscalation: false,
          capabilities: { drop: ["ALL"] },
        });
    }
  });

  test("the Pod that mounts volumes by hand has the node's devices and root, and no access to Kubernetes", () => {
    const [mounts] = objectsIn("rescue/direct-mount.yaml") as Deployment[];
    const pod = mounts?.spec?.template.spec;
    expect(pod?.automountServiceAccountToken).toBe(false);
    expect(pod?.containers).toMatchObject([
      { securityContext: { privileged: true, runAsUser: 0 } },
    ]);
  });

  test("kubectl's plugin finds the operator by the label and container that Rook's has", () => {
    const operator = deployments.find(
      (deployment) => deployment.metadata.name === "rook-ceph-operator",
    );

    expect(operator?.spec?.template.metadata?.labels).toEqual({ app: "rook-ceph-operator" });
    expect(operator?.spec?.template.spec?.containers).toMatchObject([
      { name: "rook-ceph-operator", args: ["ceph", "operator"] },
    ]);
  });
});

describe("the manifest of the CSI drivers", () => {
  const objects = objectsIn("csi.yaml") as (KubeObject & {
    rules?: Rule[];
    subjects?: { name: string }[];
  })[];
  const accounts = objects
    .filter(({ kind }) => kind === "ServiceAccount")
    .map(({ metadata }) => metadata.name ?? "");

  test("gives rights without a wildcard, and only to its own ServiceAccounts", () => {
    const words = objects
      .flatMap((role) => role.rules ?? [])
      .flatMap((rule) => [...rule.apiGroups, ...rule.resources, ...rule.verbs]);

    expect(words.filter((word) => word.includes("*"))).toEqual([]);
    expect(
      new Set(objects.flatMap(({ subjects = [] }) => subjects.map(({ name }) => name))),
    ).toEqual(new Set(accounts));
  });

  test("runs ceph-csi-operator without root or privileges", () => {
    const securityContext = { allowPrivilegeEscalation: false, capabilities: { drop: ["ALL"] } };
    const pod = {
      serviceAccountName: "ceph-csi",
      securityContext: { runAsNonRoot: true },
      containers: [{ securityContext }],
    };

    expect(objects.filter(({ kind }) => kind === "Deployment")).toMatchObject([
      { spec: { template: { spec: pod } } },
    ]);
  });

  test("has only ServiceAccounts that the docs name for a pull secret", () => {
    const page = readFileSync(new URL("../docs/install/kubectl.md", folder), "utf8");

    for (const name of accounts) expect(page).toContain(`\`${name}\``);
  });
});

describe("the operator's permissions", () => {
  test("have no wildcard", () => {
    expect(
      rules
        .flatMap((rule) => [...rule.apiGroups, ...rule.resources, ...rule.verbs])
        .filter((word) => word.includes("*")),
    ).toEqual([]);
  });

  test("grow for fencing only by a list of all Pods and patches of Nodes", () => {
    const added = rulesIn(objectsIn("fencing.yaml")).map(
      ({ resources, verbs }) => `${verbs.join()} ${resources.join()}`,
    );

    expect(added.sort()).toEqual(["list pods", "patch nodes"]);
  });

  test("do not reach into Pods, nor to permissions themselves", () => {
    const reached = rules.flatMap((rule) => rule.resources);

    for (const resource of [
      "pods/exec",
      "roles",
      "clusterroles",
      "rolebindings",
      "clusterrolebindings",
      "serviceaccounts",
    ])
      expect(reached).not.toContain(resource);
  });

  test.each([
    ...["/secrets", "/services", "apps/deployments", "policy/poddisruptionbudgets"].map(
      (resource) => [resource, "create delete get list patch watch"] as const,
    ),
    ["/configmaps", "create get list patch watch"],
    ["batch/jobs", "create delete list patch watch"],
    ["/nodes", "list watch"],
    // create: only in dry runs, before a daemon is stopped
    ["/pods", "create delete list patch watch"],
    ["/limitranges", "list"],
    ["/resourcequotas", "list"],
    ["/events", "create get list patch"],
    ["coordination.k8s.io/leases", "create get update"],
    ["/persistentvolumes", "list"],
    ["ceph.rook.io/cephclusters", "get list patch watch"],
    ["ceph.rook.io/cephclusters/status", "patch"],
    ["ceph.rook.io/cephclusters/finalizers", "update"],
  ])("for %s are: %s", (resource, verbs) => {
    expect([...new Set(granted(resource))].sort().join(" ")).toBe(verbs);
  });
});
