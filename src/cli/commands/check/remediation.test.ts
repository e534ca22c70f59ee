import { describe, expect, test } from "@jest/globals";
import { stringify } from "yaml";
import { gitOpsExamples } from "../../../../test/charts/git-ops-examples.ts";
import { loadResources } from "../../compatibility/newer-rook.ts";
import { checkFiles } from "./check-files.ts";
import type { Operator } from "./finding.ts";

type Files = Readonly<Record<string, string>>;

const resources = await loadResources();
const check = (files: Files, operator?: Operator) =>
  checkFiles(
    Object.entries(files).map(([name, text]) => ({ name, text, isFound: true })),
    resources,
    operator,
  );
const findings = async (files: Files, operator?: Operator) =>
  (await check(files, operator)).findings.filter(({ code }) => code?.startsWith("Flux"));
/** The action that Flux undoes after a timeout, or the code of the other warning. */
const warned = async (files: Files, operator?: Operator) =>
  (await findings(files, operator)).map(({ code, cause }) => cause ?? code).join();

const release = (line = "") => `apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: { name: storage, labels: { tier: data } }
spec:
  chart: { spec: { chart: rook-ceph-cluster } }
  ${line}
`;
const retries = "remediation: { retries: 2 }";
const onlyRetry = "strategy: { name: RetryOnFailure }";

describe("a HelmRelease of the cluster", () => {
  test.each([
    ["timeout: 5m", ""],
    [`install: { ${retries} }`, "install"],
    [`install: { ${retries}, disableWait: true }`, ""],
    [`install: { ${retries}, ${onlyRetry} }`, ""],
    [`upgrade: { ${retries} }`, "upgrade"],
    [`upgrade: { ${retries}, disableWait: true }`, ""],
    [`upgrade: { ${retries}, ${onlyRetry} }`, ""],
    [`upgrade: { ${retries} }\n  install: { disableWait: true }`, "upgrade"],
    [`upgrade: { ${retries} }\n  waitStrategy: { name: legacy }`, ""],
    [`upgrade: { ${retries} } # jackdaw: accept FluxUndoesOnTimeout=upgrade`, ""],
    ["upgrade: { remediation: { retries: 0 } }", ""],
    ["upgrade: { remediation: { retries: -1 } }", "upgrade"],
    ["upgrade: { remediation: { retries: 0, remediateLastFailure: true } }", "upgrade"],
    ["upgrade: { remediation: { retries: 3, remediateLastFailure: false } }", "upgrade"],
    [`upgrade: { cleanupOnFail: true, ${onlyRetry} }`, "upgrade"],
    ["upgrade: { remediation: { strategy: uninstall } }", ""],
    [
      "upgrade: { disableWait: true, remediation: { retries: 1, strategy: uninstall } }",
      "FluxUninstallsOnFailure",
    ],
  ])("with %j gets the warning %j", async (line, expected) => {
    expect(await warned({ "a.yaml": release(line) })).toBe(expected);
  });

  test("is warned only about upgrades under Rook, and no other release is warned", async () => {
    const text = release(`install: { ${retries} }\n  upgrade: { ${retries} }`);
    expect(await warned({ "a.yaml": text }, "rook")).toBe("upgrade");
    expect(await warned({ "a.yaml": text.replace("rook-ceph-cluster", "rook-ceph") })).toBe("");
  });

  test("is told of deleted storage only where the chart does not keep it", async () => {
    const harmOf = async (line: string, operator: Operator) =>
      (await findings({ "a.yaml": release(line) }, operator))[0]?.message;
    const install = `install: { ${retries} }`;
    const upgrade = `upgrade: { ${retries} }`;

    expect(await harmOf(upgrade, "rook")).toContain("deletes new pools");
    expect(await harmOf(upgrade, "jackdaw")).toContain("back, which sets Ceph's image back;");
    expect(await harmOf(install, "jackdaw")).toContain("uninstalls the new Helm release;");
    expect(await harmOf("upgrade: { cleanupOnFail: true }", "jackdaw")).toContain(
      "deletes the pools",
    );
  });

  test("is not checked if a variable decides", async () => {
    const files = { "a.yaml": release(`upgrade: { ${retries}, disableWait: "\${NO_WAIT}" }`) };
    expect(await warned(files)).toBe("");
    expect((await check(files)).unchecked.map(({ message }) => message)).toContain(
      "HelmRelease/storage: variables in spec.upgrade.disableWait",
    );
  });
});

describe("a patch of HelmReleases", () => {
  const entry = (kind: string, spec: object, target: object = {}) => ({
    patch: stringify({ kind, metadata: { name: "unused" }, spec }),
    target: { kind, ...target },
  });
  const operation = (kind: string, op: string, path: string, value?: unknown) => ({
    patch: stringify([{ op, path, value }]),
    target: { kind },
  });
  const upgrade = { strategy: { name: "RemediateOnFailure" }, remediation: { retries: 2 } };
  const rollback = entry("HelmRelease", { upgrade });
  const noWait = entry("HelmRelease", { upgrade: { disableWait: true } });
  const forChildren = (...patches: object[]) => entry("Kustomization", { patches });
  const flux = (path: string, ...patches: object[]) =>
    stringify({
      apiVersion: "kustomize.toolkit.fluxcd.io/v1",
      kind: "Kustomization",
      metadata: { name: "some" },
      spec: { path, patches },
    });
  const releaseFile = "repo/base/ceph/release.yaml";
  const kustomizationFile = "repo/base/ceph/kustomization.yaml";
  const childFile = "repo/apps/storage/ceph.yaml";
  const parentFile = "repo/cluster/apps.yaml";
  /** The first Kustomization applies itself and the parent, and the parent applies the child. */
  const plain = {
    "repo/cluster/first.yaml": flux("./cluster"),
    [parentFile]: flux("./apps"),
    "repo/apps/storage/kustomization.yaml": "resources: [./ceph.yaml]",
    [childFile]: flux("./base/ceph"),
    [kustomizationFile]:
      "namespace: rook-ceph\ncommonLabels: { team: a }\nresources: [release.yaml]",
    [releaseFile]: release(`upgrade: { ${onlyRetry} }`),
  };
  const parent = (...patches: object[]) => ({ [parentFile]: flux("./apps", ...patches) });
  const child = (...patches: object[]) => ({ [childFile]: flux("./base/ceph", ...patches) });
  const own = (more: object) => ({
    [kustomizationFile]: stringify({ resources: ["release.yaml"], ...more }),
  });

  test("overrides the release, and the warning names both places", async () => {
    expect(await findings({ ...plain, ...parent(forChildren(rollback)) })).toMatchObject([
      {
        file: releaseFile,
        line: 6,
        object: "HelmRelease/storage",
        message: expect.stringMatching(
          /cluster\/apps.yaml:23, Flux then rolls .*disableWait: true$/,
        ),
      },
    ]);
  });

  test("does no harm to the release in docs/install/gitops.md", async () => {
    const text = gitOpsExamples()
      .filter(({ object }) => object.kind === "HelmRelease")
      .map(({ object }) => stringify(object))
      .join("---\n");
    const files = { ...plain, ...parent(forChildren(rollback)) };
    const waiting = text.replaceAll("disableWait: true", "disableWait: false");
    expect(await warned({ ...files, [releaseFile]: text })).toBe("");
    expect(await warned({ ...files, [releaseFile]: waiting })).toBe("upgrade");
  });

  test.each<[string, Files]>([
    ["in a kustomization", own({ patches: [rollback] })],
    [
      "in a file that names the release",
      {
        ...own({ patchesStrategicMerge: ["patch.yaml"] }),
        "repo/base/ceph/patch.yaml": rollback.patch.replace("unused", "storage"),
      },
    ],
    [
      "in a component, even one that names itself",
      {
        ...own({ components: ["../common"] }),
        "repo/base/common/kustomization.yaml": stringify({
          components: ["."],
          patches: [rollback],
        }),
      },
    ],
    [
      "in an overlay for another cluster",
      {
        "repo/lab/kustomization.yaml": stringify({
          resources: ["../base/ceph"],
          patches: [rollback],
        }),
      },
    ],
    ["in a Kustomization for the root", { [childFile]: flux("./", rollback) }],
    ["as a JSON patch", child(operation("HelmRelease", "replace", "/spec/upgrade", upgrade))],
    [
      "if a later one removes disableWait",
      child(noWait, rollback, operation("HelmRelease", "remove", "/spec/upgrade/disableWait")),
    ],
    [
      "if the parent appends it",
      parent(operation("Kustomization", "add", "/spec/patches/-", rollback)),
    ],
    [
      "if it replaces the child's own patches",
      { ...child(noWait), ...parent(forChildren(rollback)) },
    ],
  ])("counts %s", async (_where, files) => {
    expect(await warned({ ...plain, ...files })).toBe("upgrade");
  });

  test.each<[string, Files]>([
    ["for another folder", { [parentFile]: flux("./lab", forChildren(rollback)) }],
    [
      "for other children",
      parent(entry("Kustomization", { patches: [rollback] }, { name: "dns" })),
    ],
    ["in the parent, which applies no release itself", parent(rollback)],
    ["without a target, for another name", child({ patch: rollback.patch })],
    ["beside one that turns the wait off", { ...own({ patches: [noWait] }), ...child(rollback) }],
    ["before one that takes it back", child(rollback, entry("HelmRelease", { upgrade: null }))],
  ])("gives no warning %s", async (_where, files) => {
    expect(await warned({ ...plain, ...files })).toBe("");
  });

  test.each([
    [{ name: "dns|storage", group: "helm.toolkit.fluxcd.io", version: "v2" }, "upgrade"],
    [{ name: "age" }, ""],
    [{ name: "(" }, ""],
    [{ namespace: "rook-ceph" }, "upgrade"],
    [{ namespace: "shop" }, ""],
    [{ labelSelector: "team=a,defaults notin (off)" }, "upgrade"],
    [{ labelSelector: "tier!=data" }, ""],
    [{ annotationSelector: "tier=data" }, ""],
  ])("with the target %j gives the warning %j", async (target, expected) => {
    const files = child(entry("HelmRelease", { upgrade }, target));
    expect(await warned({ ...plain, ...files })).toBe(expected);
  });
});
