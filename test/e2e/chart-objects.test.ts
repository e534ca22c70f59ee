import { readFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, test } from "@jest/globals";
import { parseAllDocuments } from "yaml";
import type { ConfigMap, Deployment } from "../../src/library/kube/kinds.ts";
import type { KubeObject } from "../../src/library/kube/object.ts";
import { gitOpsExamples } from "../charts/git-ops-examples.ts";
import { renderChart, renderValues } from "./support/helm.ts";
import { buildOverlay } from "./support/overlay.ts";
import { run } from "./support/run.ts";
import { testCluster, top } from "./support/test-cluster.ts";

interface Binding extends KubeObject {
  readonly subjects: readonly { readonly name: string; readonly namespace?: string }[];
  readonly roleRef: { readonly kind: string; readonly name: string };
}

interface Role extends KubeObject {
  readonly rules: readonly {
    readonly verbs: readonly string[];
    readonly resources?: readonly string[];
  }[];
}

const objectsIn = (text: string) =>
  parseAllDocuments(text).map((document) => document.toJS() as KubeObject);
const objectsOf = (path: string) => objectsIn(readFileSync(join(top, path), "utf8"));
const nameOf = ({ kind, metadata: { name = "" } }: KubeObject) => `${kind} ${name}`;
const byName = (objects: readonly KubeObject[]) =>
  Object.fromEntries(objects.map((object) => [nameOf(object), object]));
const podOf = (object: unknown) => (object as Deployment).spec?.template.spec;

/** Turns off the two protections, which Rook's chart does not have. */
const unprotected = "--set=keepStorage=false,deletionProtection=false";

describe("the objects of the chart rook-ceph-cluster", () => {
  test("are those of Rook's chart with the same defaults, apart from the type of keys", async () => {
    const keyType = "--set=cephClusterSpec.security.cephx.csi.keyType=aes";

    expect(byName(await renderChart("rook-ceph-cluster", unprotected, keyType))).toEqual(
      byName(objectsOf("test/charts/expected/defaults.yaml")),
    );
  });

  // In a server-side apply, as by Argo CD, a map that loses its last field becomes an invalid null.
  test("name no type of keys, and have no empty map in which earlier versions had one", async () => {
    const objects = byName(await renderChart("rook-ceph-cluster"));

    expect(objects["CephCluster rook-ceph"]).not.toHaveProperty("spec.security");
  });

  describe("with every value, in a namespace of its own", () => {
    let objects: Record<string, KubeObject>;

    beforeAll(async () => {
      const values = join(top, "test/charts/all-values/rook-ceph-cluster.yaml");
      objects = byName(
        await renderChart(
          "rook-ceph-cluster",
          "--values",
          values,
          "--namespace",
          "storage",
          unprotected,
        ),
      );
    });

    test("are those of Rook's chart, except for permissions, the toolbox and alert rules", () => {
      const own = /^(CephCluster|Deployment|PrometheusRule|Role|RoleBinding|ServiceAccount) /;

      expect(
        Object.fromEntries(Object.entries(objects).filter(([name]) => !own.test(name))),
      ).toEqual(byName(objectsOf("test/charts/expected/all-values.yaml")));
    });

    test("have the metadata, image and monitoring of the values in the CephCluster", () => {
      expect(objects["CephCluster home"]).toMatchObject({
        metadata: { labels: { team: "storage" }, annotations: { contact: "storage" } },
        spec: {
          cephVersion: { image: "quay.io/ceph/ceph:v20.2.5", imagePullPolicy: "Always" },
          monitoring: {
            enabled: true,
            interval: "15s",
            exporter: { perfCountersPrioLimit: 5 },
            externalMgrPrometheusPort: 9283,
          },
        },
      });
    });

    test("include the alert rules, with the changes of prometheusRuleOverrides", () => {
      const { metadata, spec } = objects["PrometheusRule prometheus-ceph-rules"] as KubeObject & {
        readonly spec: {
          readonly groups: readonly { readonly rules: readonly { readonly alert: string }[] }[];
        };
      };
      const rules = spec.groups.flatMap((group) => group.rules);

      expect(metadata).toMatchObject({
        namespace: "monitoring",
        labels: { prometheus: "rook-prometheus", role: "alert-rules", team: "storage" },
        annotations: { contact: "storage" },
      });
      expect(
        rules.filter(({ alert }) => ["CephHealthError", "CephHealthWarning"].includes(alert)),
      ).toHaveLength(1);
      expect(rules.find(({ alert }) => alert === "CephOSDDown")).toMatchObject({
        for: "3m",
        labels: { severity: "critical" },
        annotations: { summary: expect.any(String) },
      });
    });

    test("leave the permissions and service accounts behind, which the operator needs until the CephCluster is gone", () => {
      const needed = Object.values(objects).filter(({ kind }) =>
        ["Role", "RoleBinding", "ServiceAccount"].includes(kind),
      );

      expect(needed.map(nameOf)).toEqual(
        expect.arrayContaining(["Role rook-ceph-operator", "RoleBinding rook-ceph-operator"]),
      );
      for (const { metadata } of needed)
        expect(metadata.annotations).toEqual({
          "helm.sh/resource-policy": "keep",
          "argocd.argoproj.io/sync-options": "Prune=false,Delete=false",
        });
    });

    test("include the service accounts of all Pods, also of those that Rook created", () => {
      const accounts = Object.values(objects).filter(({ kind }) => kind === "ServiceAccount");

      expect(accounts.map(({ metadata: { name = "" } }) => name).sort()).toEqual(
        ["cmd-reporter", "default", "mgr", "nvmeof", "osd", "purge-osd", "rgw"].map(
          (name) => `rook-ceph-${name}`,
        ),
      );
      for (const account of accounts)
        expect(account).toMatchObject({
          metadata: {
            namespace: "storage",
            labels: { "app.kubernetes.io/part-of": "rook-ceph-operator" },
          },
          imagePullSecrets: [{ name: "registry" }],
        });
      expect(objects["RoleBinding rook-ceph-operator"]).toMatchObject({
        metadata: { namespace: "storage" },
        subjects: [{ kind: "ServiceAccount", name: "rook-ceph-system", namespace: "rook-ceph" }],
      });
    });
  });

  test("lack no kind in `helm template`, also with the kinds that Argo CD knows before its first sync", async () => {
    const kindsOf = async (...[name, ...args]: Parameters<typeof renderChart>) =>
      (await renderChart(name, ...args))
        .map(({ kind }) => kind)
        .filter((kind) => kind === "CephObjectStore" || kind === "Driver");
    const drivers = ["--set", "csi.drivers.enabled=true"];

    for (const args of [[], ["--api-versions", "v1/Pod"]]) {
      expect(await kindsOf("rook-ceph-cluster", ...args)).toEqual(["CephObjectStore"]);
      expect(await kindsOf("rook-ceph", ...drivers, ...args)).toEqual(["Driver", "Driver"]);
      expect(await kindsOf("rook-ceph-cluster", ...drivers, ...args)).toEqual([
        "CephObjectStore",
        "Driver",
        "Driver",
      ]);
    }
  });

  test("include drivers that match the StorageClasses, in the operator's namespace, where nothing prunes them", async () => {
    const values = {
      csi: { drivers: { enabled: true } },
      operatorNamespace: "operator",
      csiDriverNamePrefix: "home",
    };
    const objects = await renderValues("rook-ceph-cluster", values);
    const shared = Object.values(objects).filter(
      ({ metadata }) => metadata.labels?.["app.kubernetes.io/component"] === "csi-driver",
    );

    expect(objects["StorageClass ceph-block"]).toMatchObject({
      provisioner: "home.rbd.csi.ceph.com",
    });
    expect(shared.map(nameOf)).toEqual(
      expect.arrayContaining([
        "Driver home.rbd.csi.ceph.com",
        "ClusterRole rook-ceph-csi-rbd-nodeplugin",
      ]),
    );
    for (const { metadata } of shared) {
      expect(metadata.namespace ?? "operator").toBe("operator");
      expect(metadata.annotations).toMatchObject({
        "argocd.argoproj.io/sync-options": "Prune=false,Delete=false",
      });
    }
  });

  test("apply all values of an erasure coded pool's class, unless the pool has Rook's parameters", async () => {
    const storageClass = {
      enabled: true,
      name: "ec",
      volumeBindingMode: "WaitForFirstConsumer",
      parameters: { mounter: "rbd-nbd" },
    };
    const objects = await renderValues("rook-ceph-cluster", {
      cephECBlockPools: [{ name: "ec", storageClass }],
    });

    expect(objects["StorageClass ec"]).toMatchObject({
      volumeBindingMode: "WaitForFirstConsumer",
      parameters: { mounter: "rbd-nbd", clusterID: "rook-ceph", imageFeatures: "layering" },
    });
  });

  test.each([
    [{}, "example.com:5000/ceph:v19.2.3@sha256:12"],
    [{ tag: "v20" }, "example.com:5000/ceph:v20"],
    [{ repository: "mirror/ceph" }, "mirror/ceph:v19.2.3@sha256:12"],
    [{ image: "tools:1" }, "tools:1"],
  ])(
    "give the toolbox %j the image %s, if the spec names the cluster's",
    async (toolbox, image) => {
      const cephClusterSpec = { cephVersion: { image: "example.com:5000/ceph:v19.2.3@sha256:12" } };
      const objects = await renderValues("rook-ceph-cluster", {
        toolbox: { enabled: true, ...toolbox },
        cephClusterSpec,
      });

      expect(podOf(objects["Deployment rook-ceph-tools"])?.containers).toMatchObject([{ image }]);
    },
  );
});

describe("the operator of the chart rook-ceph", () => {
  const containerWith = async (values: object) =>
    podOf((await renderValues("rook-ceph", values))["Deployment rook-ceph-operator"])
      ?.containers[0];
  const defaults = {
    runAsNonRoot: true,
    runAsUser: 2016,
    runAsGroup: 2016,
    readOnlyRootFilesystem: true,
    capabilities: { drop: ["ALL"] },
  };

  test.each([
    [{ privileged: true }, { privileged: true }],
    [
      { readOnlyRootFilesystem: false },
      { readOnlyRootFilesystem: false, allowPrivilegeEscalation: false },
    ],
    [
      { runAsUser: 0, runAsNonRoot: null },
      { runAsUser: 0, runAsNonRoot: false, allowPrivilegeEscalation: false },
    ],
  ])(
    "gets the security context %j without contradictions",
    async (containerSecurityContext, expected) => {
      expect((await containerWith({ containerSecurityContext }))?.securityContext).toEqual({
        ...defaults,
        ...expected,
      });
    },
  );

  test.each([
    [{}, undefined],
    [{ serveMetrics: false }, "false"],
  ])("with %j has %s in JACKDAW_SERVE_METRICS", async (values, expected) => {
    const objects = await renderValues("rook-ceph", values);
    const { data } = objects["ConfigMap rook-ceph-operator-config"] as ConfigMap;

    expect(data?.["JACKDAW_SERVE_METRICS"]).toBe(expected);
  });

  test.each([
    { repository: "ghcr.io/rook/ceph" },
    { repository: "rook/ceph", tag: "master" },
    { repository: "registry-1.docker.io/rook/ceph" },
    { repository: "mirror.example.com/rook/ceph", tag: "v1.20.6@sha256:12" },
  ])("cannot be Rook's, as with the image %j", async (image) => {
    await expect(containerWith({ image })).rejects.toThrow(
      `image.repository is ${image.repository}, which is Rook's operator`,
    );
  });

  test.each([
    ["in a user's registry", "example.com/rook/ceph", false],
    ["while it is stopped", "ghcr.io/rook/ceph", true],
  ])("may have an image with Rook's name %s", async (_when, repository, scaleDownOperator) => {
    const container = await containerWith({ image: { repository }, scaleDownOperator });

    expect(container?.image).toBe(`${repository}:dev`);
  });

  test("listens on healthPort, which must be a port", async () => {
    expect(await containerWith({ useOperatorHostNetwork: true, healthPort: 18_080 })).toMatchObject(
      {
        ports: [{ name: "health", containerPort: 18_080 }],
        env: expect.arrayContaining([{ name: "JACKDAW_HEALTH_PORT", value: "18080" }]),
      },
    );
    await expect(containerWith({ healthPort: 0 })).rejects.toThrow(
      "healthPort is 0; use a port from 1 to 65535",
    );
  });
});

test("the values of the examples for Flux and Argo CD protect the CephCluster, and give Argo CD drivers", async () => {
  const examples = gitOpsExamples().filter(
    ({ object }) => object.metadata.name === "rook-ceph-cluster",
  );
  const [flux, argo] = await Promise.all(
    examples.map(({ values }) => renderValues("rook-ceph-cluster", values)),
  );

  for (const objects of [flux, argo])
    expect(objects).toMatchObject({
      "CephCluster rook-ceph": { metadata: { annotations: { "helm.sh/resource-policy": "keep" } } },
      "ValidatingAdmissionPolicy keep-ceph.rook-ceph.rook-ceph-cluster": {},
    });
  expect(argo).toHaveProperty(["Driver rook-ceph.rbd.csi.ceph.com"]);
  const mayBePruned = ({ metadata }: KubeObject) =>
    metadata.annotations?.["argocd.argoproj.io/sync-options"]?.includes("Prune=false") !== true;
  expect(
    Object.values(argo ?? {})
      .filter(mayBePruned)
      .map(nameOf),
  ).toEqual([]);
});

test.each(["rook-ceph", "rook-ceph-cluster"] as const)(
  "%s turns on the fencing of its drivers on request",
  async (name) => {
    const objects = await renderValues(name, {
      csi: { drivers: { enabled: true, defaults: { enableFencing: true } } },
    });

    for (const type of ["rbd", "cephfs"])
      expect(objects[`Driver rook-ceph.${type}.csi.ceph.com`]).toHaveProperty(
        "spec.enableFencing",
        true,
      );
  },
);

describe("the node plugins of rook-ceph", () => {
  const fence = {
    key: "node.kubernetes.io/out-of-service",
    operator: "Exists",
    effect: "NoExecute",
  };
  const own = { key: "storage", operator: "Exists" };
  const all = { operator: "Exists" };
  const tolerating = (...tolerations: object[]) => ({ nodePlugin: { tolerations } });

  test.each([
    ["do not tolerate a fence while fencing is off", false, { defaults: tolerating(own) }, [own]],
    ["tolerate a fence", true, {}, [fence]],
    ["keep the default tolerations", true, { defaults: tolerating(own) }, [own, fence]],
    [
      "keep their own",
      true,
      { defaults: tolerating(all), rbd: { spec: tolerating(own) } },
      [own, fence],
    ],
    ["do not change if they tolerate everything", true, { defaults: tolerating(all) }, [all]],
  ])("%s", async (_name, fenceDeadNodes, drivers, expected) => {
    const values = { fenceDeadNodes, csi: { drivers: { enabled: true, ...drivers } } };

    const objects = await renderValues("rook-ceph", values);

    expect(objects["Driver rook-ceph.rbd.csi.ceph.com"]).toHaveProperty(
      "spec.nodePlugin.tolerations",
      expected,
    );
  });
});

describe("on OpenShift", () => {
  const args = ["--api-versions", "security.openshift.io/v1", "--namespace", "storage"];

  test.each([
    ["rook-ceph", ["rook-ceph", "rook-ceph-csi"], ["ceph-csi"]],
    ["rook-ceph-cluster", ["rook-cluster-storage"], []],
  ] as const)(
    "%s has constraints for the accounts of all Pods that need privileges",
    async (name, constraints, unprivileged) => {
      const objects = Object.values(
        await renderValues(name, { csi: { drivers: { enabled: name === "rook-ceph" } } }, { args }),
      );
      const ofKind = (wanted: string) =>
        objects.filter(({ kind }) => kind === wanted) as (KubeObject & {
          readonly users: string[];
        })[];
      const users = ofKind("SecurityContextConstraints").flatMap((each) => each.users);
      const accounts = ofKind("ServiceAccount").map(({ metadata }) => metadata.name ?? "");

      expect(ofKind("SecurityContextConstraints").map(({ metadata }) => metadata.name)).toEqual(
        constraints,
      );
      expect(
        accounts.filter((account) => !users.includes(`system:serviceaccount:storage:${account}`)),
      ).toEqual(unprivileged);
    },
  );
});

const shortLeases = { leaseDuration: 30, renewDeadline: 20, retryPeriod: 5 };

describe.each(["rook-ceph", "rook-ceph-cluster"] as const)("the Leases of %s's Drivers", (name) => {
  const own = { renewDeadline: 60 };
  const containerExtraArgs = { "csi-attacher": ["--leader-election-renew-deadline=60s"] };

  test.each([
    ["the defaults", { defaults: { leaderElection: own } }, [own, own]],
    ["a spec", { rbd: { spec: { leaderElection: own } } }, [own, shortLeases]],
    [
      "a flag",
      { rbd: { spec: { controllerPlugin: { containerExtraArgs } } } },
      [undefined, shortLeases],
    ],
  ])(
    "get none of the chart's times beside one that the user sets in %s",
    async (_where, drivers, wanted) => {
      const objects = await renderValues(name, { csi: { drivers: { enabled: true, ...drivers } } });

      const leases = ["rbd", "cephfs"].map((type) => {
        const driver: (KubeObject & { spec?: { leaderElection?: object } }) | undefined =
          objects[`Driver rook-ceph.${type}.csi.ceph.com`];
        return driver?.spec?.leaderElection;
      });
      expect(leases).toEqual(wanted);
    },
  );
});

// ceph-csi-operator does not wait for the OperatorConfig, which Helm creates after the Drivers
test.each(["rook-ceph", "rook-ceph-cluster"] as const)(
  "a Driver of %s has all its settings without the OperatorConfig",
  async (name) => {
    const small = { requests: { cpu: "10m" } };
    const large = { limits: { memory: "1Gi" } };
    const defaults = {
      enableFencing: true,
      kernelMountOptions: { ms_mode: "secure" },
      nodePlugin: {
        labels: { all: "yes" },
        tolerations: [{ operator: "Exists" }],
        resources: { plugin: small, registrar: small },
      },
    };
    const spec = {
      enableFencing: false,
      kernelMountOptions: { recover_session: "clean" },
      nodePlugin: { labels: { own: "yes" }, tolerations: [], resources: { plugin: large } },
    };
    const objects = await renderValues(name, {
      csi: { drivers: { enabled: true, defaults, cephfs: { spec } } },
    });
    const complete = (type: string, { nodePlugin, ...rest }: { readonly nodePlugin: object }) => ({
      ...rest,
      imageSet: { name: "rook-csi-operator-image-set-configmap" },
      leaderElection: shortLeases,
      snapshotPolicy: "volumeSnapshot",
      controllerPlugin: {
        priorityClassName: "system-cluster-critical",
        serviceAccountName: `rook-ceph-csi-${type}-ctrlplugin`,
        containerExtraArgs: { "csi-provisioner": ["--retry-interval-max=10s"] },
      },
      nodePlugin: {
        ...nodePlugin,
        priorityClassName: "system-node-critical",
        serviceAccountName: `rook-ceph-csi-${type}-nodeplugin`,
      },
    });

    expect(objects["Driver rook-ceph.rbd.csi.ceph.com"]).toHaveProperty(
      "spec",
      complete("rbd", defaults),
    );
    expect(objects["Driver rook-ceph.cephfs.csi.ceph.com"]).toHaveProperty(
      "spec",
      complete("cephfs", {
        ...spec,
        nodePlugin: { ...spec.nodePlugin, resources: { plugin: large, registrar: small } },
      }),
    );
  },
);

describe("the CSI objects of the chart rook-ceph", () => {
  let objects: Record<string, KubeObject>;
  const ofKind = (wanted: string) => Object.values(objects).filter(({ kind }) => kind === wanted);

  /** The rules of all roles that the chart binds to a service account. */
  const rulesOf = (account: string) =>
    ([...ofKind("ClusterRoleBinding"), ...ofKind("RoleBinding")] as Binding[])
      .filter(({ subjects }) =>
        subjects.some(({ name, namespace }) => name === account && namespace === "rook-ceph"),
      )
      .flatMap(({ roleRef }) => (objects[`${roleRef.kind} ${roleRef.name}`] as Role).rules);

  beforeAll(async () => {
    const image = "ceph-csi-operator.controllerManager.manager.image";
    objects = byName(
      await renderChart(
        "rook-ceph",
        "--set",
        `csi.drivers.enabled=true,${image}.repository=example.com/csi,${image}.tag=v9`,
      ),
    );
  });

  test("run ceph-csi-operator with the image of the values, and with the selector of Rook's subchart", () => {
    expect(objects["Deployment ceph-csi-controller-manager"]).toMatchObject({
      spec: {
        selector: { matchLabels: { "control-plane": "ceph-csi-op-controller-manager" } },
        template: {
          spec: {
            serviceAccountName: "ceph-csi",
            containers: [{ image: "example.com/csi:v9", command: ["/manager"] }],
          },
        },
      },
    });
  });

  test("place ceph-csi-operator as the values of Rook's subchart say", async () => {
    const placement = {
      nodeSelector: { role: "storage" },
      tolerations: [{ operator: "Exists" }],
      priorityClassName: "high",
    };
    const controllerManager = {
      ...placement,
      replicas: 2,
      manager: { env: { watchNamespace: "$(HOME)" } },
    };
    const values = {
      "ceph-csi-operator": {
        fullnameOverride: "",
        imagePullSecrets: [{ name: "csi" }],
        controllerManager,
      },
    };
    const deployment = (await renderValues("rook-ceph", values))[
      "Deployment rook-ceph-ceph-csi-controller-manager"
    ];

    expect(deployment).toMatchObject({ spec: { replicas: 2 } });
    expect(podOf(deployment)).toMatchObject({ ...placement, imagePullSecrets: [{ name: "csi" }] });
    expect(podOf(deployment)?.containers[0]?.env).toContainEqual({
      name: "WATCH_NAMESPACE",
      value: "$$(HOME)",
    });
  });

  test.each(["rbd", "cephfs"])("give the %s driver its service accounts and its images", (type) => {
    expect(objects[`Driver rook-ceph.${type}.csi.ceph.com`]).toMatchObject({
      spec: {
        controllerPlugin: { serviceAccountName: `rook-ceph-csi-${type}-ctrlplugin` },
        nodePlugin: { serviceAccountName: `rook-ceph-csi-${type}-nodeplugin` },
      },
    });
    const name = "rook-csi-operator-image-set-configmap";
    expect(ofKind("OperatorConfig")).toMatchObject([
      { spec: { driverSpecDefaults: { imageSet: { name } } } },
    ]);
    expect(objects[`ConfigMap ${name}`]).toMatchObject({
      data: { plugin: expect.stringContaining("cephcsi") },
    });
  });

  test.each([
    [
      "ceph-csi",
      [
        "watch drivers",
        "watch clientprofiles",
        "create daemonsets",
        "create deployments",
        "create csidrivers",
        "update leases",
      ],
    ],
    [
      "rook-ceph-csi-rbd-ctrlplugin",
      [
        "get secrets",
        "create persistentvolumes",
        "patch volumeattachments/status",
        "update leases",
      ],
    ],
    [
      "rook-ceph-csi-cephfs-ctrlplugin",
      ["get secrets", "create persistentvolumes", "patch volumesnapshotcontents", "update leases"],
    ],
    ["rook-ceph-csi-rbd-nodeplugin", ["get secrets", "get nodes", "list volumeattachments"]],
    ["rook-ceph-csi-cephfs-nodeplugin", ["get secrets", "get nodes"]],
  ])("include the service account %s with its permissions", (account, needed) => {
    const granted = rulesOf(account).flatMap(({ verbs, resources = [] }) =>
      verbs.flatMap((verb) => resources.map((each) => `${verb} ${each}`)),
    );

    expect(ofKind("ServiceAccount").map(nameOf)).toContain(`ServiceAccount ${account}`);
    expect(granted).toEqual(expect.arrayContaining(needed));
  });
});

describe("the manifests", () => {
  const manifests = ["crds", "common", "bucket-claims", "operator"].flatMap((name) =>
    objectsOf(`manifests/${name}.yaml`),
  );

  test("are the objects of the chart rook-ceph with its defaults, except for what its values add", async () => {
    const rendered = byName(
      await renderChart("rook-ceph", "--set", "csi.installCsiOperator=false"),
    );
    // Helm itself creates the namespace
    const expected = byName(manifests.filter(({ kind }) => kind !== "Namespace"));

    for (const [name, object] of Object.entries(expected))
      expect({ name, object: rendered[name] }).toEqual({ name, object: inChart(object) });
    expect(Object.keys(rendered).filter((name) => expected[name] === undefined)).toEqual([
      // for Pods that Rook created, and for the CSI drivers: both need Rook's chart or this one
      "ServiceAccount rook-ceph-rgw",
      "ServiceAccount rook-ceph-nvmeof",
      "ConfigMap rook-csi-operator-image-set-configmap",
    ]);
  });

  test("of the CSI drivers are those of the chart, except for its labels and its OperatorConfig", async () => {
    const rendered = byName(await renderChart("rook-ceph", "--set", "csi.drivers.enabled=true"));
    const without = byName(await renderChart("rook-ceph", "--set", "csi.installCsiOperator=false"));
    const csi = byName(["csi-crds", "csi"].flatMap((name) => objectsOf(`manifests/${name}.yaml`)));
    const { "Deployment ceph-csi-controller-manager": deployment, ...others } = csi;
    const pod = podOf(deployment);
    const containers = pod?.containers.map((each) => ({
      ...each,
      env: expect.arrayContaining([...(each.env ?? [])]),
    }));

    for (const [name, { metadata, ...rest }] of Object.entries(others))
      expect(rendered[name]).toEqual({
        ...rest,
        metadata: expect.objectContaining({
          ...metadata,
          ...(metadata.annotations && {
            annotations: expect.objectContaining({ ...metadata.annotations }),
          }),
        }),
      });
    expect(podOf(rendered["Deployment ceph-csi-controller-manager"])).toEqual({
      ...pod,
      containers,
    });
    expect(Object.keys(rendered).filter((name) => !(name in csi || name in without))).toEqual([
      "OperatorConfig ceph-csi-operator-config",
    ]);
  });

  const kustomized = [
    ...structuredClone(manifests),
    ...objectsOf("manifests/kustomize/protection.yaml"),
  ];
  const operator = podOf(byName(kustomized)["Deployment rook-ceph-operator"])?.containers[0];
  operator?.env?.push({ name: "JACKDAW_COPY_POLICY", value: "keep-ceph.by.kustomize" });

  test("are what Kustomize installs, with the policy against deletions", async () => {
    const text = await run(testCluster.hyperkube, ["kubectl", "kustomize", join(top, "manifests")]);

    expect(byName(objectsIn(text))).toEqual(byName(kustomized));
  });

  test("get the user's image from the kustomization in docs/install/kubectl.md", async () => {
    const [, overlay = ""] =
      /```yaml\n(resources:[^`]+)```/.exec(
        readFileSync(join(top, "docs/install/kubectl.md"), "utf8"),
      ) ?? [];

    const text = await buildOverlay({ "kustomization.yaml": overlay });

    expect(byName(objectsIn(text.replace("REGISTRY/jackdaw:TAG", "jackdaw/operator:dev")))).toEqual(
      byName(kustomized),
    );
    expect(text).not.toContain("jackdaw/operator:dev");
  });
});

/** What the chart makes of an object of the manifests. */
function inChart(object: KubeObject): unknown {
  const { name, namespace } = object.metadata;
  // labels of a release; CRDs have an annotation, with which Helm keeps them
  const metadata = {
    ...(namespace === undefined ? {} : { namespace }),
    name,
    [object.kind === "CustomResourceDefinition" ? "annotations" : "labels"]: expect.anything(),
    // Helm keeps the accounts and permissions of the daemons, too
    ...(/^rook-ceph-(default|mgr|osd)/.test(name ?? "") && { annotations: expect.anything() }),
  };
  // each setting is a value
  if (object.kind === "ConfigMap")
    return { ...object, metadata, data: expect.objectContaining({ ROOK_LOG_LEVEL: "INFO" }) };
  if (object.kind !== "Deployment") return { ...object, metadata };
  const { spec } = object as Deployment;
  const pod = spec?.template.spec;
  const containers = pod?.containers.map((container) => ({
    ...container,
    env: expect.arrayContaining([...(container.env ?? [])]),
    securityContext: expect.objectContaining({ ...container.securityContext }),
    // Rook's defaults are higher
    resources: { limits: { memory: "1Gi" }, requests: { cpu: "200m", memory: "128Mi" } },
  }));
  return {
    ...object,
    metadata,
    spec: { ...spec, template: { ...spec?.template, spec: { ...pod, containers } } },
  };
}
