import { writeFile } from "node:fs/promises";
import { expect, test } from "@jest/globals";
import { whenCrdsAreEstablished } from "../support/established.ts";
import { eventually } from "../support/eventually.ts";
import { chart, helmVersions } from "../support/helm.ts";
import { type HelmBench, withHelmBench } from "../support/helm-bench.ts";
import { buildOverlay } from "../support/overlay.ts";
import { commandsOf } from "../support/reader.ts";
import { top } from "../support/test-cluster.ts";

const [override = ""] = commandsOf("docs/operate/back-up.md", "Prevent a deletion");
const crds = [
  "crd/cephclusters.ceph.rook.io",
  "crd/cephblockpools.ceph.rook.io",
  "crd/objectbucketclaims.objectbucket.io",
];

/** What the API server answers to a deletion, which it does not carry out. Flags may follow the name. */
const tryToDelete = ({ kubectl }: HelmBench, object: string) =>
  kubectl(["delete", ...object.split(" "), "--dry-run=server"]).then(
    () => "allowed",
    (error: unknown) => String(error),
  );

/**
 * The API server reads policies and CephClusters from a cache, and learns of new kinds every 30 s.
 */
async function expectAnswer(
  bench: HelmBench,
  objects: readonly string[],
  answer: string,
): Promise<void> {
  for (const object of objects)
    await eventually(
      `${object}: ${answer}`,
      async () => expect(await tryToDelete(bench, object)).toContain(answer),
      { seconds: 90 },
    );
}

test("the policy keeps a cluster's namespace and the CRDs until the CephCluster is gone or annotated, and nothing else", () =>
  withHelmBench(3, async (bench) => {
    const { shell, kubectl } = bench;
    const needed = ["namespace/rook-ceph", ...crds];
    const refusal = "CephCluster rook-ceph/my-cluster needs ";
    await shell(
      "kubectl create namespace rook-ceph; kubectl create namespace other; kubectl apply -f manifests/protection.yaml",
    );
    expect(await tryToDelete(bench, "namespace/rook-ceph")).toBe("allowed");

    await shell("kubectl apply --server-side -f manifests/crds.yaml -f manifests/csi-crds.yaml");
    await whenCrdsAreEstablished(kubectl);
    const metadata = { name: "my-cluster", finalizers: ["cephcluster.ceph.rook.io"] };
    await kubectl(["create", "-f", "-"], {
      apiVersion: "ceph.rook.io/v1",
      kind: "CephCluster",
      metadata,
      spec: {},
    });
    await expectAnswer(bench, needed, refusal);
    await expect(kubectl(["delete", "namespace", "rook-ceph", "--wait=false"])).rejects.toThrow(
      "kubectl -n rook-ceph annotate cephcluster my-cluster ceph.rook.io/unprotected=true",
    );
    for (const object of ["namespace/other", "crd/drivers.csi.ceph.io"])
      expect(await tryToDelete(bench, object)).toBe("allowed");

    await kubectl(["delete", "cephcluster", "my-cluster", "--wait=false"]);
    await shell(override);
    await expectAnswer(bench, needed, "allowed");
    await kubectl([
      "annotate",
      "cephcluster",
      "my-cluster",
      "--overwrite",
      "ceph.rook.io/unprotected=false",
    ]);
    await expectAnswer(bench, needed, refusal);

    await kubectl([
      "patch",
      "cephcluster",
      "my-cluster",
      "--type=merge",
      "-p",
      '{"metadata":{"finalizers":null}}',
    ]);
    await expectAnswer(bench, needed, "allowed");
    await shell("kubectl delete -f manifests/crds.yaml");
    for (const object of ["namespace/rook-ceph", "namespace/other"])
      expect(await tryToDelete(bench, object)).toBe("allowed");
  }));

test("the policy keeps the daemons' accounts, and refuses a deletion in the foreground until the user gives up the data", () =>
  withHelmBench(3, async (bench) => {
    const { shell, kubectl } = bench;
    const inForeground = (object: string) => `${object} --cascade=foreground`;
    const accounts = ["default", "mgr", "osd"].map((name) => `serviceaccount/rook-ceph-${name}`);
    const permissions = ["role", "rolebinding"].map((kind) => `${kind}/rook-ceph-osd-key-rotation`);
    const cluster = "cephcluster/rook-ceph";
    const filesystem = "cephfilesystem/myfs";
    const store = "cephobjectstore/my-store";
    await shell("kubectl create -f manifests/crds.yaml -f manifests/common.yaml");
    await whenCrdsAreEstablished(kubectl);
    await shell(
      `cd manifests; kubectl create -f protection.yaml -f cluster.yaml
       cd examples; kubectl create -f filesystem.yaml -f object-store.yaml -f pool.yaml
       kubectl -n default create serviceaccount rook-ceph-osd`,
    );

    await expectAnswer(
      bench,
      [...accounts, ...permissions],
      "CephCluster rook-ceph/rook-ceph needs",
    );
    await expectAnswer(bench, [cluster, filesystem, store].map(inForeground), "would stop the");
    const harmless = [
      cluster,
      filesystem,
      store,
      `${cluster} --cascade=orphan`,
      inForeground("cephblockpool/images"),
      "serviceaccount/rook-ceph-system",
      "serviceaccount/rook-ceph-osd --namespace=default",
    ];
    await expectAnswer(bench, harmless, "allowed");

    await kubectl(["annotate", cluster, filesystem, "rook.io/force-deletion=true"]);
    await expectAnswer(bench, [inForeground(filesystem)], "allowed");
    await expectAnswer(bench, [cluster, store].map(inForeground), "would stop the");

    const spec = { cleanupPolicy: { confirmation: "yes-really-destroy-data" } };
    await kubectl(["patch", cluster, "--type=merge", "-p", JSON.stringify({ spec })]);
    await expectAnswer(bench, [cluster, store].map(inForeground), "allowed");
    await expectAnswer(bench, accounts, " needs ");

    await kubectl(["delete", cluster]);
    await expectAnswer(bench, [...accounts, ...permissions], "allowed");
  }));

test("the operator may write the copy of the policy, and no other policy", () =>
  withHelmBench(3, async ({ shell, kubectl }) => {
    const applyAs = (name: string) =>
      shell(
        `sed s/keep-ceph.rook-ceph/${name}/ manifests/protection.yaml |
         kubectl apply --server-side --as=system:serviceaccount:rook-ceph:rook-ceph-system -f -`,
      );
    await shell("cd manifests; kubectl create -f crds.yaml -f common.yaml -f protection-copy.yaml");
    await whenCrdsAreEstablished(kubectl);

    await eventually("the API server knows the CRDs", () => applyAs("keep-ceph.rook-ceph.copy"), {
      seconds: 90,
    });

    await expect(applyAs("keep-ceph.rook-ceph")).rejects.toThrow("forbidden");
  }));

test("the chart's policy keeps the release's namespace, also while the CephCluster outlives the release", () =>
  withHelmBench(3, async (bench) => {
    const { shell, helm, list } = bench;
    const install = [
      "upgrade",
      "--install",
      "ceph",
      `${top}/charts/rook-ceph-cluster`,
      "--namespace",
      "storage",
      "--create-namespace",
    ];
    await shell(
      "kubectl create namespace rook-ceph; kubectl apply --server-side -f manifests/crds.yaml",
    );
    await whenCrdsAreEstablished(bench.kubectl);
    await helm(install, { deletionProtection: false });
    expect(await list("validatingadmissionpolicies")).toEqual({});

    await helm([...install, "--reset-values"]);
    await helm(["uninstall", "ceph", "--namespace", "storage"]);

    await expectAnswer(bench, ["namespace/storage", ...crds], "CephCluster storage/storage needs ");
    expect(await tryToDelete(bench, "namespace/rook-ceph")).toBe("allowed");
  }));

test.each(helmVersions)(
  "an upgrade with Helm %i leaves alone the policies that a user has applied with kubectl",
  (version) =>
    withHelmBench(version, async (bench) => {
      const { shell, helm, list } = bench;
      const release = ["rook-ceph-cluster", chart("rook-ceph-cluster")];
      const bindings = () => list("validatingadmissionpolicybindings");
      const ofChart = "keep-ceph.rook-ceph.rook-ceph-cluster";
      await shell("kubectl create namespace rook-ceph; kubectl create -f manifests/crds.yaml");
      await whenCrdsAreEstablished(bench.kubectl);
      await helm(["install", ...release], { deletionProtection: false });
      const underNameOfChart = `sed s/keep-ceph.rook-ceph/${ofChart}/ manifests/protection.yaml`;
      await shell(
        `kubectl apply -f manifests/protection.yaml; ${underNameOfChart} | kubectl apply -f -`,
      );
      const before = await bindings();

      await helm(["upgrade", ...release, "--reset-values"]);
      expect(await bindings()).toEqual(before);

      await shell(`${underNameOfChart} | kubectl delete -f -`);
      await helm(["upgrade", ...release]);
      expect(await bindings()).toEqual({ ...before, [ofChart]: expect.anything() });
      expect(await bindings()).toHaveProperty(
        [ofChart, "metadata", "annotations", "helm.sh/resource-policy"],
        "keep",
      );
    }),
);

test("the kustomization's policy keeps the namespace of an overlay, which can be deleted after its CephCluster", () =>
  withHelmBench(3, async (bench) => {
    const { shell, kubectl, list } = bench;
    const file = `${bench.kubeconfig}-overlay.yaml`;
    const overlay = "namespace: storage\nresources: [../jackdaw/manifests]";
    await writeFile(file, await buildOverlay({ "kustomization.yaml": overlay }));
    await shell(`kubectl apply --server-side -f '${file}'`);
    await whenCrdsAreEstablished(kubectl);
    await kubectl(["create", "--namespace=storage", "-f", "-"], {
      apiVersion: "ceph.rook.io/v1",
      kind: "CephCluster",
      metadata: { name: "mine" },
      spec: {},
    });
    await expectAnswer(bench, ["namespace/storage", ...crds], "CephCluster storage/mine needs ");

    await kubectl(["delete", "--namespace=storage", "cephcluster", "mine"]);
    await expectAnswer(bench, ["namespace/storage"], "allowed");
    await shell(`kubectl delete --ignore-not-found --wait=false -f '${file}'`);

    await eventually("the CRDs and the policy are gone", async () =>
      expect(await list("crds,validatingadmissionpolicies")).toEqual({}),
    );
  }));
