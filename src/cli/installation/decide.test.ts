import { readFileSync } from "node:fs";
import { afterEach, describe, expect, test } from "@jest/globals";
import { parseAllDocuments } from "yaml";
import {
  closeAll,
  kubernetes,
  namespace,
  nodeOf,
  operator,
  problemsOf,
} from "../../../test/support/installation-scene.ts";
import { storeNewerFields } from "../../../test/support/newer-fields.ts";
import {
  ClusterRoleBinding,
  ConfigMap,
  Deployment,
  type Kube,
  KubeError,
  Lease,
  Namespace,
  Node,
  Pod,
  type Stored,
  systemClock,
  ValidatingAdmissionPolicy,
  ValidatingAdmissionPolicyBinding,
} from "../../library/kube/index.ts";
import { leaseHeldBy } from "../../library/runtime/election/lease-record.ts";
import { CephCluster } from "../../operator/api/ceph-cluster/ceph-cluster.ts";
import { StorageClass } from "../../operator/api/object-bucket-claim/storage-class.ts";
import { aboutObject } from "../findings/finding.ts";
import { plainScreen } from "../frame/terminal.ts";
import { checkInstallation } from "./decide.ts";
import { explainChecks } from "./explain.ts";

afterEach(closeAll);

describe("the check of an installation", () => {
  test("passes before and after it, and changes nothing", async () => {
    const { raw, observe, install } = await kubernetes();
    const text = explainChecks(checkInstallation(await observe()), plainScreen);
    expect(text).toMatch(
      /^ok +Operator +not installed yet$[^]*3 of 3 nodes can run[^]*\n0 failed, 1 warning\n$/m,
    );
    expect(text.split("\n").filter((line) => line.length > 80)).toEqual([]);
    await install();
    const before = raw.version();
    expect(problemsOf(await observe())).toEqual([]);
    expect(raw.version()).toBe(before);
  });

  test("of several operators, judges the one that the mons name, as the status does", async () => {
    const { store, observe } = await kubernetes();
    for (const home of ["first", "second"])
      store.create(Deployment, {
        ...operator,
        metadata: { ...operator.metadata, namespace: home },
      });
    const labels = {
      app: "rook-ceph-mon",
      rook_cluster: namespace,
      "rook.io/operator-namespace": "second",
    };
    store.create(Deployment, {
      ...operator,
      metadata: { namespace, name: "rook-ceph-mon-a", labels },
    });

    expect((await observe()).namespace).toBe("second");
  });

  test("warns of two operators that watch one namespace, until each watches its own", async () => {
    const { store, observe } = await kubernetes();
    const rivals = async () =>
      problemsOf(await observe()).filter((line) => line.includes("both watch"));
    const restrict = (home: string) =>
      store.create(ConfigMap, {
        apiVersion: "v1",
        kind: "ConfigMap",
        metadata: { namespace: home, name: "rook-ceph-operator-config" },
        data: { ROOK_CURRENT_NAMESPACE_ONLY: "true" },
      });
    for (const home of ["first", "second"])
      store.create(Deployment, {
        ...operator,
        metadata: { ...operator.metadata, namespace: home },
      });

    expect(await rivals()).toEqual([
      expect.stringContaining("namespaces first and second both watch all namespaces"),
    ]);
    restrict("first");
    expect(await rivals()).toEqual([expect.stringContaining("both watch namespace first")]);
    restrict("second");
    expect(await rivals()).toEqual([]);
  });

  test("warns of an operator outside Kubernetes that has the Lease of another namespace", async () => {
    const { store, observe, install } = await kubernetes();
    await install();
    const metadata = { namespace: "default", name: "rook-ceph-operator" };
    const timing = { identity: "laptop_1", leaseDurationMs: 15_000 };
    store.create(Lease, leaseHeldBy({ metadata }, timing, systemClock.now()));

    expect(problemsOf(await observe())).toEqual([
      expect.stringContaining("rook-ceph and default (outside Kubernetes) may both watch"),
    ]);
  });

  test("fails for a Rook that runs, and for an old Kubernetes", async () => {
    const { store, observe } = await kubernetes();
    const spec = { containers: [{ name: "a", image: "mirror.example.com/operator:v1.20.0" }] };
    const template = { metadata: { labels: { a: "a" } }, spec };
    store.create(Deployment, {
      ...operator,
      metadata: { ...operator.metadata, namespace: "other" },
      spec: { selector: { matchLabels: { a: "a" } }, template },
    });
    expect(problemsOf({ ...(await observe()), version: "v1.29.9-eks-1" })).toEqual([
      "failed: v1.29.9-eks-1 is too old; update Kubernetes to 1.30 or later",
      expect.stringContaining("failed: Rook's operator runs in namespace other"),
    ]);
  });

  test("for Rook, wants its operator to run alone, and asks for nothing that only Jackdaw needs", async () => {
    const { store, observe, install, addCluster } = await kubernetes();
    const forRook = async () => checkInstallation(await observe({ judgedFor: "rook" }));
    const ofRook = async () =>
      (await forRook()).flatMap(({ name, result, message }) =>
        name === "rook" ? [`${result}: ${message}`] : [],
      );
    expect(await ofRook()).toEqual(["warning: Rook's operator is not installed"]);

    const template = {
      metadata: { labels: { a: "a" } },
      spec: { containers: [{ name: "a", image: "rook/ceph:v1.22.1" }] },
    };
    const metadata = { ...operator.metadata, namespace: "other" };
    const rook = store.create(Deployment, {
      ...operator,
      metadata,
      spec: { selector: { matchLabels: { a: "a" } }, template },
    });
    expect(await ofRook()).toEqual(["failed: it has no ready Pod in namespace other"]);
    expect(problemsOf(await observe())).toContainEqual(
      expect.stringContaining("add --operator rook"),
    );

    store.setStatus(Deployment, rook, { replicas: 1, readyReplicas: 1 });
    addCluster("other");
    expect(await ofRook()).toEqual(["ok: rook/ceph:v1.22.1 runs in namespace other"]);
    expect(JSON.stringify(await forRook())).not.toMatch(/jackdaw|protection|rights/i);

    await install();
    expect(await ofRook()).toContainEqual(
      expect.stringContaining("failed: Jackdaw runs in namespace rook-ceph"),
    );
  });

  test("names a newer Rook, and the stored fields that the CRDs would drop", async () => {
    const { store, observe } = await kubernetes();
    const template = {
      metadata: { labels: { a: "a" } },
      spec: { containers: [{ name: "a", image: "registry:5000/rook:v1.22.1@sha256:12" }] },
    };
    store.create(Deployment, {
      ...operator,
      spec: { replicas: 0, selector: { matchLabels: { a: "a" } }, template },
    });
    storeNewerFields(store, namespace);

    expect(problemsOf(await observe())).toEqual(
      expect.arrayContaining([
        expect.stringContaining("warning: Rook v1.22.1 is newer than 1.21"),
        expect.stringContaining(
          "failed: Jackdaw's CRDs would drop spec.tenant of CephObjectStoreUser rook-ceph/ann",
        ),
        expect.stringContaining("warning: Jackdaw's CRDs would drop spec.comment of"),
      ]),
    );
  });

  test("calls those releases of Kubernetes tested that the README's badge names", async () => {
    const badge = /Kubernetes-1\.(\d+)_to_1\.(\d+)-/.exec(readFileSync("README.md", "utf8"));
    const oldest = Number(badge?.[1]);
    const newest = Number(badge?.[2]);
    const { observe } = await kubernetes();
    const seen = await observe();
    const resultOf = (minor: number) =>
      checkInstallation({ ...seen, version: `v1.${minor}.2` }).find(
        ({ name }) => name === "kubernetes",
      )?.result;

    expect([oldest - 1, oldest, newest, newest + 1].map(resultOf)).toEqual([
      "failed",
      "ok",
      "ok",
      "warning",
    ]);
  });

  test("warns of a newer ceph-csi-operator or driver until the operator is installed", async () => {
    const { store, observe, install } = await kubernetes();
    const images = [
      "mirror:5000/ceph-csi-operator:v1.10.0",
      "quay.io/cephcsi/cephcsi:v3.100.0@sha256:12",
      "cephcsi:v3.9.0",
      "other:v9.0.0",
    ];
    const containers = images.map((image, index) => ({ name: `c${index}`, image }));
    store.create(Pod, {
      apiVersion: "v1",
      kind: "Pod",
      metadata: { namespace, name: "csi" },
      spec: { containers },
    });
    const newer = async () =>
      checkInstallation(await observe()).filter(({ message }) => message.includes("--no-csi"));
    const message = expect.stringMatching(
      /^Pods run ceph-csi-operator:v1.10.0\W+(and )?cephcsi:v3.100.0, newer than/,
    );

    expect(await newer()).toMatchObject([{ name: "drivers", result: "warning", message }]);
    await install();
    expect(await newer()).toMatchObject([{ result: "ok", message }]);
  });

  test("names the rights, service accounts and CRDs that the operator lacks", async () => {
    const { store, observe, install, addCluster } = await kubernetes();
    await install();
    addCluster("second");
    for (const binding of store.list(ClusterRoleBinding)) store.remove(ClusterRoleBinding, binding);
    const seen = await observe();
    const [first, second, ...rest] = "value" in seen.crds ? seen.crds.value : [];
    if (first === undefined || second === undefined) throw new Error("no CRDs");
    const crds = {
      value: [{ ...first, found: undefined }, { ...second, found: first.wanted }, ...rest],
    };
    expect(problemsOf({ ...seen, crds })).toEqual([
      expect.stringMatching(
        /^failed: 1 of \d+ \(cephclusters.ceph.rook.io\) are missing \$ jackdaw crds/,
      ),
      expect.stringMatching(/^warning: 1 of \d+ \(cephclients.ceph.rook.io\) are missing fields/),
      expect.stringMatching(/^failed: the operator may not list nodes, .* apply the manifests/),
      expect.stringMatching(
        /^failed: the operator may not create configmaps, .* in namespace second \$ jackdaw rights second \|/,
      ),
      expect.stringContaining(
        "failed: Ceph's Pods do not have the service accounts second/rook-ceph-default",
      ),
    ]);
  });

  test.each(["jackdaw", "rook"] as const)(
    "names a fence that is left, with the command that lifts it, for %s",
    async (judgedFor) => {
      const { store, observe } = await kubernetes();
      const data = {
        gone: JSON.stringify({
          bootID: "boot",
          addresses: ["10.244.3.0/24"],
          since: "2026-01-01T00:00:00Z",
        }),
      };
      store.create(ConfigMap, {
        apiVersion: "v1",
        kind: "ConfigMap",
        metadata: { namespace, name: "jackdaw-fences" },
        data,
      });

      expect(
        checkInstallation({ ...(await observe()), judgedFor }).filter(
          ({ name }) => name === "fences",
        ),
      ).toMatchObject([
        {
          result: "warning",
          message: expect.stringMatching(
            /^node gone is still fenced.*ceph osd blocklist range rm 10\.244\.3\.0\/24$/,
          ),
        },
      ]);
    },
  );

  test("warns of each cluster that the policy against deletions does not protect", async () => {
    const { store, observe, addCluster } = await kubernetes();
    const [policy, binding] = parseAllDocuments(
      readFileSync("manifests/protection.yaml", "utf8"),
    ).map((each) => each.toJS() as never);
    if (policy === undefined || binding === undefined) throw new Error("no policy");
    const warnings = async () =>
      checkInstallation(await observe()).filter(
        ({ name, result }) => name === "protection" && result !== "ok",
      );
    const lacking = (home: string) => ({
      result: "warning",
      message: expect.stringMatching(`namespace ${home} .* install the policy`),
    });
    const cluster = addCluster(namespace);
    addCluster("second");
    store.create(ValidatingAdmissionPolicyBinding, binding);
    expect(await warnings()).toMatchObject([lacking(namespace), lacking("second")]);

    store.create(ValidatingAdmissionPolicy, policy);
    expect(await warnings()).toMatchObject([lacking("second")]);

    store.remove(CephCluster, cluster);
    const metadata = { namespace, name: "a", annotations: { "ceph.rook.io/unprotected": "true" } };
    store.create(CephCluster, { ...cluster, metadata });
    const command = "kubectl -n rook-ceph annotate cephcluster a ceph.rook.io/unprotected-";
    expect(await warnings()).toMatchObject([{ result: "warning", command }, lacking("second")]);
  });

  test("goes on where the user lacks a right", async () => {
    const problems = problemsOf(await (await kubernetes()).observe({ user: "guest" }), []);
    expect(problems).toContain("unknown: you may not list nodes");
    expect(problems.filter((line) => !line.startsWith("unknown"))).toEqual([]);
  });

  test("finds Pod Security in a label, and in the answer to a dry run", async () => {
    const { store, observe, install } = await kubernetes();
    const refusal = new KubeError(
      "forbidden",
      'pods "a" is forbidden: violates PodSecurity "baseline:latest": privileged',
    );
    const wrap = (kube: Kube) => ({ ...kube, apply: () => Promise.reject(refusal) });
    expect(problemsOf(await observe({ wrap }))).toEqual([
      expect.stringContaining("warning: a Pod of Ceph in a new namespace violates"),
    ]);
    await install();
    const remedy =
      "$ kubectl label --overwrite namespace rook-ceph pod-security.kubernetes.io/enforce=privileged";
    expect(problemsOf(await observe({ wrap }))).toEqual([
      `failed: a Pod of Ceph in namespace rook-ceph violates PodSecurity "baseline:latest" ${remedy}`,
    ]);
    const labels = { "pod-security.kubernetes.io/enforce": "restricted" };
    store.change(
      Namespace,
      { apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } },
      (each) => ({
        ...each,
        metadata: { ...each.metadata, labels },
      }),
    );
    expect(problemsOf(await observe())).toEqual([
      expect.stringContaining('violates PodSecurity "restricted"'),
    ]);
  });

  test("proposes the profile for small nodes if the defaults lack room, and it has room", async () => {
    const { store, observe, install } = await kubernetes();
    const withMemory = async (memory: string) => {
      for (const node of store.list(Node))
        store.setStatus(Node, node, { ...node.status, allocatable: { cpu: "4", memory } });
      return problemsOf(await observe());
    };
    const proposal = "the profile for small nodes would fit: see docs/install/profiles.md";
    const ofChart = [
      "warning: 0 of 3 nodes can run a mon, a mgr, an OSD and an MDS with the defaults of the chart rook-ceph-cluster, which needs 3; " +
        "these request 3.75 CPUs and 9.7 GiB; unsuitable nodes: node1 (too little memory), node2 (too little memory) and node3 (too little memory); " +
        proposal,
    ];
    expect(await withMemory("10Gi")).toEqual([]);
    expect(await withMemory("7600Mi")).toEqual(ofChart);
    expect(await withMemory("5Gi")).toEqual([
      expect.stringMatching(`manifests/cluster.yaml, .* 1 CPU and 6 GiB; .*${proposal}$`),
    ]);
    expect(await withMemory("3Gi")).toEqual([
      expect.stringMatching(/memory\); manifests\/cluster-test.yaml runs on one small node$/),
    ]);

    await install();
    expect(await withMemory("7600Mi")).toEqual([]);
    const labels = { "app.kubernetes.io/managed-by": "Helm" };
    store.change(Deployment, operator, (each) => ({
      ...each,
      metadata: { ...each.metadata, labels },
    }));
    expect(await withMemory("7600Mi")).toEqual(ofChart);
  });

  describe("with a cluster on three nodes", () => {
    /**
     * `running` and `waiting` are Pods as `TYPE MEMORY NODE`; those of the type `app` are in
     * another namespace, and have no priority.
     */
    async function problemsWith(
      allocatable: string,
      running: readonly string[],
      waiting: readonly string[] = [],
    ) {
      const { store, observe, install, addCluster } = await kubernetes();
      await install();
      addCluster(namespace);
      for (const node of store.list(Node))
        store.setStatus(Node, node, {
          ...node.status,
          allocatable: { cpu: "4", memory: allocatable },
        });
      const message = "0/3 nodes are available: 3 Insufficient memory.";
      const pods = [...running, ...waiting].map((line, index) => {
        const [type = "", memory = "", node = ""] = line.split(" ");
        const isApp = type === "app";
        const runs = index < running.length;
        const containers = [{ name: type, resources: { requests: { memory } } }];
        const place = runs
          ? { nodeName: node }
          : node && { nodeSelector: { "kubernetes.io/hostname": node } };
        return {
          metadata: {
            name: `${type}-${index}`,
            ...(isApp ? { namespace: "apps" } : { namespace, labels: { ceph_daemon_type: type } }),
          },
          spec: { containers, priority: isApp ? 0 : 1000, ...place },
          status: {
            conditions: runs
              ? []
              : [{ type: "PodScheduled", status: "False", reason: "Unschedulable", message }],
          },
        } as unknown as Stored<Pod>;
      });
      return problemsOf({ ...(await observe()), pods: { value: pods } });
    }
    const onEach = (...pods: string[]) =>
      [1, 2, 3].flatMap((n) => pods.map((pod) => `${pod} node${n}`));
    const base = onEach("mon 1Gi", "osd 4Gi");
    const proposal =
      "with the requests of the profile for small nodes it would fit: see docs/install/profiles.md";

    test("says nothing while all Pods have room, however little is left", async () => {
      expect(
        await problemsWith("7Gi", [
          ...base,
          "mgr 1Gi node1",
          "mds 1Gi node1",
          ...onEach("app 10Mi").slice(1),
        ]),
      ).toEqual([]);
    });

    test("compares a daemon that waits with its node, and proposes the profile", async () => {
      expect(
        await problemsWith("5Gi", ["mon 1Gi node2", "mgr 1Gi node2"], ["osd 4Gi node2"]),
      ).toEqual([
        expect.stringMatching(/^failed: no node takes osd-2/),
        `warning: Pod rook-ceph/osd-2 requests 4 GiB of memory, but node2 can allocate 5 GiB, of which the Pods in namespace rook-ceph request 2 GiB; ${proposal}`,
      ]);
    });

    test("proposes it for an application only on small nodes, and only if that makes room", async () => {
      expect(await problemsWith("7Gi", base, ["app 3Gi"])).toEqual([
        expect.stringMatching(
          `^warning: Pod apps/app-6 requests 3 GiB .* request 5 GiB; ${proposal}$`,
        ),
      ]);
      expect(await problemsWith("7Gi", base, ["app 5Gi"])).toEqual([]);
      expect(
        await problemsWith("7Gi", onEach("mon 512Mi", "osd 2Gi", "app 3Gi"), ["app 3Gi"]),
      ).toEqual([]);
      expect(await problemsWith("64Gi", base, ["app 60Gi"])).toEqual([]);
    });

    test("warns of an MDS that could not leave a failed node, unless it can displace applications", async () => {
      expect(
        await problemsWith("10Gi", [...base, "mds 4Gi node1", "mds 4Gi node2", "app 4Gi node3"]),
      ).toEqual([]);
      expect(
        await problemsWith("10Gi", [...base, "mds 4Gi node1", "mds 4Gi node2", "osd 4Gi node3"]),
      ).toEqual([
        expect.stringMatching(
          `^warning: if node1 fails, no node takes Pod rook-ceph/mds-6: it requests 4 GiB .* request 9 GiB; ${proposal}$`,
        ),
      ]);
    });

    test("proposes no profile for a daemon on large nodes", async () => {
      expect(await problemsWith("64Gi", ["osd 40Gi node1"], ["osd 40Gi node1"])).toContainEqual(
        expect.stringMatching(/request 40 GiB; lower the requests, or free resources on a node$/),
      );
    });
  });

  test("compares kernels, nodes and drivers with what a cluster needs", async () => {
    const { store, observe, install, addCluster } = await kubernetes();
    store.setStatus(Node, nodeOf(1), {
      ...store.get(Node, { name: "node1" })?.status,
      allocatable: { cpu: "8", memory: "2Gi" },
      nodeInfo: { kernelVersion: "5.4.0-1" },
    });
    expect(problemsOf(await observe())).toEqual([
      expect.stringMatching(/^warning: 2 of 3 nodes can run .* node1 \(too little memory\)/),
    ]);
    await install();
    addCluster(namespace, { mon: { count: 5 }, network: { connections: { requireMsgr2: true } } });
    const provisioner = "rook-ceph.rbd.csi.ceph.com";
    store.create(StorageClass, {
      apiVersion: StorageClass.apiVersion,
      kind: "StorageClass",
      metadata: { name: "block" },
      provisioner,
      parameters: { clusterID: namespace },
    });
    expect(problemsOf(await observe(), ["protection", "snapshots"])).toEqual([
      expect.stringMatching(/^failed: .*block/),
      "failed: node1 cannot mount volumes over msgr2, which needs Linux 5.11; update the kernel",
      "warning: mon.count is 5 in namespace rook-ceph, but only 3 of 3 nodes can take a mon",
      expect.stringMatching(/^warning: .*StorageClass block lacks pool.*\[ClassLacksParameter]$/),
    ]);
    const annotations = { "csi.volume.kubernetes.io/nodeid": `{"${provisioner}":"node2"}` };
    store.change(Node, nodeOf(2), (each) => ({
      ...each,
      metadata: { ...each.metadata, annotations },
    }));
    expect(checkInstallation(await observe())).toContainEqual({
      name: "drivers",
      result: "ok",
      message: `${provisioner} runs on 1 of 3 nodes`,
    });
  });
});

test.each([
  ["rook-ceph-operator-a_1f_v0.2.0+0123abcd", "it is version 0.2.0, commit 0123abcd"],
  ["rook-ceph-operator-a_1f", "its commit is unknown: the Lease does not contain it"],
  ["", "its commit is unknown: none of its Pods holds the Lease"],
])('with a Lease of "%s", the check of the operator says: %s', async (holderIdentity, said) => {
  const { store, observe, install } = await kubernetes();
  await install();
  store.create(Pod, {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { namespace, name: "rook-ceph-operator-a", labels: { app: "rook-ceph-operator" } },
    spec: { containers: [{ name: "operator", image: "jackdaw/operator:dev" }] },
  });
  store.create(Lease, {
    apiVersion: "coordination.k8s.io/v1",
    kind: "Lease",
    metadata: { namespace, name: "rook-ceph-operator" },
    spec: { holderIdentity, renewTime: new Date().toISOString().replace("Z", "000Z") },
  });

  expect(checkInstallation(await observe())).toContainEqual({
    name: "operator",
    result: "ok",
    message: `jackdaw/operator:dev runs in namespace rook-ceph; ${said}`,
  });
});

test("an account without exec passes, with a line on what was not checked", async () => {
  const { observe } = await kubernetes();
  const refused = { verb: "create", resource: "pods/exec" };
  const hazards = { value: [{ namespace, hazards: [], silent: undefined, refused }] };

  expect(checkInstallation({ ...(await observe()), hazards }).at(-1)).toEqual({
    name: "hazards",
    result: "ok",
    message: expect.stringContaining("are not checked, because you may not create pods/exec"),
  });
});

test("a hazard that its code alone accepts is named, and passes", async () => {
  const { observe } = await kubernetes();
  const hazard = {
    code: "EvenMonCount",
    severity: "note",
    subject: aboutObject({
      apiVersion: "ceph.rook.io/v1",
      kind: "CephCluster",
      metadata: { name: "a", namespace },
    }),
    summary: "4 mons",
    help: [],
    inStatus: "4 mons",
    acceptance: "EvenMonCount=4",
    isHidden: true,
  } as const;
  const hazards = { value: [{ namespace, hazards: [], hidden: [hazard], silent: undefined }] };

  expect(checkInstallation({ ...(await observe()), hazards }).at(-1)).toMatchObject({
    result: "ok",
    message: expect.stringMatching(/^accepted: .*4 mons \[EvenMonCount=4]$/),
  });
});
