import { afterAll, beforeAll, describe, expect, test } from "@jest/globals";
import { inlineCommands } from "../../support/inline-commands.ts";
import { daemonRemedy, remedies, remedyPlaceholders } from "../../support/remedies.ts";
import {
  createCephCluster,
  deployToolbox,
  toolbox,
  waitForReady,
} from "../support/ceph-cluster.ts";
import { whenCrdsAreEstablished } from "../support/established.ts";
import { chart, helm } from "../support/helm.ts";
import { applyText, execInPod, getObject, kubectl, listObjects } from "../support/kubectl.ts";
import { namespace, operator } from "../support/operator.ts";
import { filledIn, Reader } from "../support/reader.ts";
import { testCluster } from "../support/test-cluster.ts";

const shell = (commands: string) => toolbox(["bash", "-ec", `exec 2>&1\n${commands}`]);

/** OpenShift's kind without its schema and its effect, and the two objects of Rook's chart. */
const constraints = {
  kind: `
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: securitycontextconstraints.security.openshift.io }
spec:
  group: security.openshift.io
  scope: Cluster
  names: { kind: SecurityContextConstraints, plural: securitycontextconstraints, shortNames: [scc] }
  versions: [{ name: v1, served: true, storage: true, schema: { openAPIV3Schema: { type: object, x-kubernetes-preserve-unknown-fields: true } } }]`,
  objects: ["rook-ceph", "rook-ceph-csi"]
    .map(
      (name) =>
        `apiVersion: security.openshift.io/v1\nkind: SecurityContextConstraints\nmetadata: { name: ${name} }\nallowHostPID: false`,
    )
    .join("\n---\n"),
};

/** Objects that refer to missing ones, so they have a status and nothing in Ceph. */
const waiting = Object.entries({
  CephObjectZone: {
    zoneGroup: "missing",
    metadataPool: { replicated: { size: 3 } },
    dataPool: { replicated: { size: 3 } },
  },
  CephObjectStore: { zone: { name: "missing" }, gateway: { port: 80, instances: 1 } },
  CephObjectStoreAccount: { store: "missing" },
}).map(([kind, spec]) => ({
  apiVersion: "ceph.rook.io/v1",
  kind,
  metadata: { namespace, name: "waiting" },
  spec,
}));

/** A volume for the teardown to list. Nothing mounts it. */
const volume = {
  apiVersion: "v1",
  kind: "PersistentVolume",
  metadata: { name: "left-over" },
  spec: {
    capacity: { storage: "1Gi" },
    accessModes: ["ReadWriteOnce"],
    csi: { driver: "rook-ceph.rbd.csi.ceph.com", volumeHandle: "none" },
  },
};

function shownBy(command: string): RegExp {
  if (command.includes("persistentvolume")) return /left-over/;
  return command.includes("cephobject") ? /waiting.*False/s : /Ready|condition met|HEALTH_/;
}

describe("the commands in sentences and tables of the pages, on three nodes", () => {
  let reader: Reader;

  beforeAll(async () => {
    reader = await Reader.create();
    await testCluster.up(3);
    const devices: Record<string, string[]> = {};
    for (const node of [1, 2, 3]) devices[`node${node}`] = [await testCluster.addDisk(node)];
    await operator.deploy();
    await createCephCluster({ mons: 1, mgrs: 1, devices });
    await waitForReady();
    await deployToolbox();
    await reader.do(
      "kubectl apply -f manifests/examples/pool.yaml -f manifests/examples/filesystem.yaml",
    );
    await kubectl([
      "wait",
      "-n",
      namespace,
      "--for=condition=Ready",
      "--timeout=110s",
      "cephblockpool,cephfilesystem",
      "--all",
    ]);
    await applyText(waiting.map((object) => JSON.stringify(object)).join("\n---\n"));
    for (const { kind } of waiting)
      await kubectl(["wait", "-n", namespace, "--for=condition=Ready=False", `${kind}/waiting`]);
    // it would repair what some of the commands do
    await operator.scale(0);
  });
  afterAll(async () => {
    await reader.leave();
    await testCluster.down();
  });

  test("kubectl: those that show the cluster", async () => {
    const commands = [
      "docs/operate/check.md",
      "docs/operate/uninstall.md",
      "manifests/monitoring/ceph-rules.yaml",
      "manifests/monitoring/operator-rules.yaml",
      "docs/reference/codes.md",
    ]
      .flatMap((page) => inlineCommands(page, "kubectl"))
      .filter((command) => / (?:get|describe|wait|exec) /.test(command));
    expect(commands.length).toBeGreaterThan(6);
    await applyText(JSON.stringify(volume));

    for (const command of commands)
      expect(await reader.do(command.replace("kubectl", `kubectl -n ${namespace}`))).toMatch(
        shownBy(command),
      );
  });

  test("kubectl: deletes what Helm keeps in the namespace of a cluster", async () => {
    const left = () => listObjects("other", "rolebinding,role,serviceaccount");
    await helm([
      "install",
      "rook-ceph-cluster",
      chart("rook-ceph-cluster"),
      "--namespace",
      "other",
      "--create-namespace",
      "--set=keepStorage=false",
    ]);
    await helm(["uninstall", "rook-ceph-cluster", "--namespace", "other"]);
    expect((await left()).map(({ kind }) => kind)).toContain("RoleBinding");

    const command =
      inlineCommands("docs/install/several-clusters.md", "kubectl").find((each) =>
        each.includes(" NAMESPACE delete "),
      ) ?? "false";
    await reader.do(filledIn(command, { NAMESPACE: "other" }));

    expect((await left()).map(({ metadata }) => metadata.name)).toEqual(["default"]);
  });

  test("oc, with kubectl in its place: replaces the constraints of Rook's chart", async () => {
    await applyText(constraints.kind);
    await whenCrdsAreEstablished();
    await applyText(constraints.objects);

    for (const command of inlineCommands("docs/install/kubectl.md", "oc"))
      await reader.do(command.replace("oc", "kubectl"));

    expect(await getObject(namespace, "scc", "rook-ceph")).toMatchObject({ allowHostPID: true });
    expect(await getObject(namespace, "scc", "rook-ceph-csi")).toMatchObject({
      allowHostPID: true,
    });
  });

  test.each(["osd.0", "mon.a", "mds.myfs-a"])(`${daemonRemedy}, for %s`, async (name) => {
    const command = filledIn(daemonRemedy, { NAME: name }).split(" ");

    expect(
      await execInPod(namespace, `deploy/rook-ceph-${name.replace(".", "-")}`, command),
    ).toContain('"ops"');
  });

  test.each(remedies)("$command", async ({ command, before, rest = "", after, prints }) => {
    if (before !== undefined) await shell(before);

    const printed = await shell(`${filledIn(command, remedyPlaceholders)} ${rest}`);

    expect(after === undefined ? printed : await shell(after)).toMatch(prints);
  });
});
