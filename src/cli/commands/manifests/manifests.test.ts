import { readFileSync } from "node:fs";
import { describe, expect, test } from "@jest/globals";
import { parseAllDocuments } from "yaml";
import type { KubeObject } from "../../../library/kube/index.ts";
import { namespaceObjects, type Right } from "../../../operator/rights.ts";
import { readFlags } from "../../frame/read-flags.ts";
import { commands } from "../index.ts";
import { readManifestOptions } from "./read-options.ts";
import { renderManifests } from "./render.ts";

const textOf = (name: string) =>
  readFileSync(new URL(`../../../../manifests/${name}.yaml`, import.meta.url), "utf8");
/** As kubectl reads them. */
const objectsIn = (text: string) =>
  parseAllDocuments(text, { version: "1.1" }).map((document) => document.toJS() as KubeObject);

// the real CRDs take seconds to parse; src/cli/main.test.ts prints them
const files = {
  bucketClaims: textOf("bucket-claims"),
  common: textOf("common"),
  csi: textOf("csi"),
  operator: textOf("operator"),
  fencing: textOf("fencing"),
  protection: textOf("protection"),
  protectionCopy: textOf("protection-copy"),
  crds: "kind: CephCrds\n",
  csiCrds: "kind: CsiCrds\n",
};
const read = (args: readonly string[]) =>
  readManifestOptions(readFlags(commands.manifests, args).flags);
const printed = (...args: string[]) => objectsIn(renderManifests(files, read(args)));
const image = ["--image", "jackdaw/operator:dev"];

describe("jackdaw manifests", () => {
  test.each([
    [image, ["csiCrds", "crds", "common", "protectionCopy", "operator", "csi", "protection"]],
    [
      [...image, "--no-csi", "--no-protection"],
      ["crds", "common", "operator"],
    ],
    [
      [...image, "--no-csi=false", "--bucket-claims"],
      [
        "csiCrds",
        "crds",
        "common",
        "bucketClaims",
        "protectionCopy",
        "operator",
        "csi",
        "protection",
      ],
    ],
    [["--crds"], ["csiCrds", "crds"]],
    [["--crds", "--no-csi", ...image], ["crds"]],
  ] as const)("%j prints the objects of %j", (args, names) => {
    const variable = "            - { name: JACKDAW_COPY_POLICY, value: keep-ceph.rook-ceph }\n";
    const copying = files.operator.replace(/^ +ports:$/m, `${variable}$&`);
    const texts = args.some((each) => each === "--no-protection")
      ? files
      : { ...files, operator: copying };

    expect(printed(...args)).toEqual(names.flatMap((name) => objectsIn(texts[name])));
  });

  test("lets the operator of another namespace copy the policy of that namespace", () => {
    const objects = printed(...image, "--namespace", "storage");
    const name = "keep-ceph.storage";

    expect(objects.filter(({ metadata }) => metadata?.name === name).slice(0, 2)).toMatchObject([
      { rules: [{ resourceNames: [name] }, { resourceNames: [`${name}.copy`] }] },
      { roleRef: { name }, subjects: [{ namespace: "storage" }] },
    ]);
    expect(JSON.stringify(objects)).toContain(`"JACKDAW_COPY_POLICY","value":"${name}"`);
  });

  test("--fence-dead-nodes turns the setting on, and limits the operator of that namespace to its taint", () => {
    const objects = printed(...image, "--fence-dead-nodes", "--namespace", "storage");

    expect(JSON.stringify(objects)).not.toMatch(/rook-ceph[".:]/);
    expect(JSON.stringify(objects)).toContain("system:serviceaccount:storage:rook-ceph-system");
    expect(objects).toContainEqual(
      expect.objectContaining({
        data: expect.objectContaining({ JACKDAW_FENCE_DEAD_NODES: "true" }),
      }),
    );
    expect(objects).toContainEqual(
      expect.objectContaining({
        spec: { policyName: "fence-nodes.storage", validationActions: ["Deny"] },
      }),
    );
  });

  test("only --fence-dead-nodes lets the node plugins stay on a fenced node", () => {
    const key = "node.kubernetes.io/out-of-service";
    const tolerations = [{ key, operator: "Exists", effect: "NoExecute" }];
    const driver = {
      spec: { nodePlugin: { priorityClassName: "system-node-critical", tolerations } },
    };
    const drivers = printed(...image, "--fence-dead-nodes").filter(({ kind }) => kind === "Driver");

    expect(drivers).toMatchObject([driver, driver]);
    expect(JSON.stringify(printed(...image))).not.toContain(key);
  });

  test("warns above each Driver that the toleration replaces those of the user", () => {
    const warnings = (...args: string[]) =>
      renderManifests(files, read(args)).match(/^# spec.nodePlugin.tolerations replaces/gm) ?? [];

    expect(warnings(...image, "--fence-dead-nodes")).toHaveLength(2);
    expect(warnings(...image)).toEqual([]);
  });

  test("marks the policy and its binding, so that Argo CD and Flux do not prune them", () => {
    const annotations = {
      "argocd.argoproj.io/sync-options": "Prune=false,Delete=false",
      "kustomize.toolkit.fluxcd.io/prune": "disabled",
    };

    expect(printed(...image).slice(-2)).toMatchObject([
      { kind: "ValidatingAdmissionPolicy", metadata: { annotations } },
      { kind: "ValidatingAdmissionPolicyBinding", metadata: { annotations } },
    ]);
  });

  test.each([
    "jackdaw",
    "localhost:5000/a/b_c:1.0",
    "[::1]:5000/a",
    `Example.com/jackdaw:V1@sha256:${"0f".repeat(32)}`,
    "1:20",
    "no",
  ])("gives the image %s to the operator alone", (name) => {
    const running = (image: unknown) => ({
      spec: { template: { spec: { containers: [{ image }] } } },
    });

    expect(printed("--image", name).filter(({ kind }) => kind === "Deployment")).toMatchObject([
      running(name),
      running(expect.stringContaining("/ceph-csi-operator:")),
    ]);
  });

  test.each(["storage", "on", "123", "a".repeat(32)])(
    "moves everything to the namespace %s, and names the drivers after it",
    (namespace) => {
      const objects = printed(...image, "--bucket-claims", "--namespace", namespace);
      const namesOf = (kind: string) =>
        objects.filter((object) => object.kind === kind).map(({ metadata }) => metadata.name);

      expect(JSON.stringify(objects)).not.toMatch(/rook-ceph[".:]/);
      expect(objects).toEqual(expect.arrayContaining(namespaceObjects(namespace, namespace)));
      expect(objects.slice(-2)).toMatchObject([
        { metadata: { name: `keep-ceph.${namespace}` } },
        { spec: { policyName: `keep-ceph.${namespace}`, paramRef: { namespace } } },
      ]);
      expect(namesOf("Namespace")).toEqual([namespace]);
      expect(namesOf("Driver")).toEqual([
        `${namespace}.rbd.csi.ceph.com`,
        `${namespace}.cephfs.csi.ceph.com`,
      ]);
    },
  );

  test("installations in two namespaces share only objects that are equal in both", () => {
    const flags = [...image, "--bucket-claims", "--fence-dead-nodes"];
    const idOf = ({ kind, metadata }: KubeObject) =>
      [kind, metadata?.namespace, metadata?.name].join();
    const first = new Map(printed(...flags).map((object) => [idOf(object), object]));
    const second = printed(...flags, "--namespace", "storage");
    const shared = second.filter((object) => first.has(idOf(object)));

    expect(shared).toEqual(shared.map((object) => first.get(idOf(object))));
    expect(second).toContainEqual(
      expect.objectContaining({
        kind: "ClusterRoleBinding",
        metadata: { name: "rook-ceph-global.storage" },
        roleRef: expect.objectContaining({ name: "rook-ceph-global" }),
        subjects: [expect.objectContaining({ namespace: "storage" })],
      }),
    );
  });

  test.each([
    [[], "--image is required"],
    [["--image"], "--image requires a value"],
    [["--image", ""], '--image is ""; it must name an image'],
    [["--image", "--no-csi"], '--image is "--no-csi"; it must name an image'],
    [["--image", "IMAGE"], '--image is "IMAGE"; it must name an image'],
    [["--image", "/jackdaw:0.1.0"], '--image is "/jackdaw:0.1.0"; it must name an image'],
    [["--image", "https://example.com/jackdaw"], "it must name an image"],
    [["--image", "jackdaw\nkind: Pod"], '--image is "jackdaw\\nkind: Pod"'],
    [[...image, "--namespace", ""], '--namespace is ""; it must be the name of one namespace'],
    [
      [...image, "--namespace", "a".repeat(33)],
      "the names of the CSI drivers begin with it, so it must have at most 32 characters",
    ],
    [[...image, "--no-csi=no"], '--no-csi is "no"; it must be true or false'],
    [
      [...image, "--csi"],
      'unknown argument "--csi"; the flags are --image, --namespace, --crds, --no-csi, --bucket-claims',
    ],
  ])("refuses %j", (args, sentence) => {
    expect(() => read(args)).toThrow(sentence);
  });

  test("accepts a long namespace without the drivers", () => {
    expect(read([...image, "--no-csi", "--namespace", "a".repeat(63)]).namespace).toHaveLength(63);
  });
});

describe("the CSI drivers", () => {
  const objects = objectsIn(files.csi);
  const find = <T>(kind: string, name: string) =>
    objects.find((object) => object.kind === kind && object.metadata.name === name) as
      | T
      | undefined;
  const imageSet = "rook-csi-operator-image-set-configmap";

  test("run a Ceph-CSI that knows aes256k keys: 3.17.1 or later", () => {
    const tag =
      find<{ readonly data: { readonly plugin: string } }>(
        "ConfigMap",
        imageSet,
      )?.data.plugin.split(":")[1] ?? "";

    expect(tag.localeCompare("v3.17.1", "en", { numeric: true })).toBeGreaterThanOrEqual(0);
  });

  test.each(["rbd", "cephfs"])(
    "%s has its images, priorities and accounts without an OperatorConfig",
    (type) => {
      expect(find("Driver", `rook-ceph.${type}.csi.ceph.com`)).toMatchObject({
        spec: {
          imageSet: { name: imageSet },
          controllerPlugin: {
            priorityClassName: "system-cluster-critical",
            serviceAccountName: `rook-ceph-csi-${type}-ctrlplugin`,
          },
          nodePlugin: {
            priorityClassName: "system-node-critical",
            serviceAccountName: `rook-ceph-csi-${type}-nodeplugin`,
          },
        },
      });
    },
  );

  test.each(["rbd", "cephfs"])(
    "%s may protect a snapshot with a finalizer while it restores it",
    (type) => {
      const rules =
        find<{ readonly rules: readonly Right[] }>(
          "ClusterRole",
          `rook-ceph-csi-${type}-ctrlplugin`,
        )?.rules ?? [];

      expect(rules.filter(({ resources }) => resources.includes("volumesnapshots"))).toEqual([
        {
          apiGroups: ["snapshot.storage.k8s.io"],
          resources: ["volumesnapshots"],
          verbs: ["get", "list", "update", "watch"],
        },
      ]);
    },
  );
});
