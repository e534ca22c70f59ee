import { describe, expect, test } from "@jest/globals";
import {
  addDriver,
  applicationScene,
  hanging,
  network,
  problemsOf,
  subvolumePath,
  summariesOf,
  templateOf,
} from "../../../../test/support/application-scene.ts";
import { commandsOf, forbidding, rbd, remediesOf } from "../../../../test/support/status-scene.ts";
import { keyOf } from "../../../../test/support/store-objects.ts";
import { DaemonSet, Node, Pod, VolumeAttachment } from "../../../library/kube/index.ts";
import { taintFor } from "../../../operator/csi/observe/out-of-service.ts";

const unmounted = (error: string, volume = "pvc-block") =>
  `MountVolume.MountDevice failed for volume "${volume}" : rpc error: code = Internal desc = ${error}`;

describe("a Pod that cannot mount", () => {
  test.each([
    ["rbd: map failed: (110) Connection timed out", "DriverHangs"],
    [
      "mount error: no mds server is up or the cluster is laggy modprobe: FATAL: Module ceph not found",
      "DriverHangs",
    ],
    [
      "rbd: failed to load rbd kernel module (1) rbd: map failed: (2) No such file or directory",
      "KernelModuleMissing",
    ],
    ["mount error: no mds (Metadata Server) is up. The cluster might be laggy", "DriverHangs"],
    [
      "an error (exit status 1) occurred while running modprobe args: [ceph]",
      "KernelModuleMissing",
    ],
    [
      "RBD image feature set mismatch. rbd: map failed: (6) No such device or address",
      "FeaturesRefused",
    ],
    ["rbd: sysfs write failed rbd: map failed: (22) Invalid argument", "KernelRefusesOptions"],
    ["rbd: sysfs write failed rbd: map failed: (1) Operation not permitted", "KeyRefused"],
    ["'fsck' found errors on device /dev/rbd0 but could not correct them", "FilesystemCorrupt"],
    [
      "staging path /var/lib/k0s/kubelet/plugins/globalmount does not exist on node",
      "KubeletFolderDiffers",
    ],
    [
      "rbd: mapping succeeded but /dev/rbd0 is not accessible, is host /dev mounted?",
      "NodeLacksDevices",
    ],
    ["mount: /dev/rbd0 already mounted or mount point busy", "DeviceBusy"],
    ["invalid VolumeID: string underflow", "VolumeIncomplete"],
    ["cannot map image images/csi-vol-1 it is not primary", "ImageNotPrimary"],
    ["error generating volume 0001: image not found", "VolumeGone"],
    [
      'failed to find the secret node in the namespace rook-ceph with error: secrets "node" not found',
      "SecretMissing",
    ],
    [`driver name ${rbd} not found in the list of registered CSI drivers`, "DriverNotOnNode"],
    [
      "stat /var/lib/kubelet/plugins/kubernetes.io/csi/pv/pvc-block/globalmount: permission denied",
      "MountBroken",
    ],
    ["rbd image images/csi-vol-1 is still being used", "ImageInUse"],
    ["something that nobody has seen yet", "VolumeError"],
  ])("with the error %s is reported as %s, with that text", async (error, code) => {
    const { addPod, tell, answer, look } = await applicationScene();
    await tell(await addPod("app-0", "db"), "FailedMount", unmounted(error));
    // an image that nobody has open any more is no fault
    if (code === "ImageInUse") answer("csi watcher ls", [`${network}3:0/1234`]);

    expect(problemsOf(await look())).toMatchObject([
      { severity: "fault", code, claims: ["shop/db"], detail: expect.stringContaining(error) },
    ]);
  });

  test("after a reboot is found by its event, although it is still Running", async () => {
    const { addPod, setStatus, tell, timeAt, look } = await applicationScene();
    const pod = await addPod("app-0", "db", { phase: "Running" });
    const setSandbox = (status: string) =>
      setStatus(Pod, pod, {
        conditions: [
          { type: "PodReadyToStartContainers", status, lastTransitionTime: timeAt(300) },
        ],
      });
    await tell(pod, "FailedMount", unmounted(hanging));
    await setSandbox("False");
    expect(problemsOf(await look())).toMatchObject([
      { code: "DriverHangs", since: new Date(timeAt(300)).toISOString() },
    ]);

    await setSandbox("True");
    expect(summariesOf(await look())).toEqual([]);
  });

  test("shares one problem with those that have its cause on other nodes", async () => {
    const { addPod, tell, look } = await applicationScene();
    for (const nodeName of ["node1", "node2", "node3"])
      await tell(
        await addPod(nodeName, "files", { nodeName }),
        "FailedMount",
        unmounted(`${nodeName}: ${hanging}`, "pvc-shared"),
      );

    expect(summariesOf(await look())).toEqual([
      expect.stringContaining(
        "because node node1 (also node2 and node3) probably gets no answer from Ceph",
      ),
    ]);
  });

  const inUse = unmounted("rbd image images/csi-vol-1 is still being used");
  const owned = (files: number) => `Setting volume ownership for /a, processed ${files} files.`;

  test.each([
    ["an image that no client has open", 5, "FailedMount", inUse, "progress"],
    ["an image that no client has open", 540, "FailedMount", inUse, "fault"],
    [
      "a count of files that stands still",
      540,
      "VolumePermissionChangeInProgress",
      owned(9),
      "fault",
    ],
    [
      "a count of files that rises",
      540,
      "VolumePermissionChangeInProgress",
      `(combined from similar events): ${owned(9)}`,
      "progress",
    ],
  ])("with %s for %d minutes has a limit", async (_name, minutes, reason, message, severity) => {
    const { addPod, tell, answer, look } = await applicationScene();
    await tell(await addPod("app-0", "db"), reason, message, { at: minutes * 60 - 30 });
    answer("csi watcher ls", []);
    const problem = (await look(minutes * 60)).problems.find(({ isOfTenant }) => isOfTenant);

    expect(problem?.severity).toBe(severity);
    expect(problem?.remedy.some(({ text }) => text.startsWith("wait"))).toBe(severity !== "fault");
  });

  test("is on its way while the kubelet changes the owner of its files", async () => {
    const { addPod, tell, look } = await applicationScene();
    const folder = "/var/lib/kubelet/pods/1/volumes/kubernetes.io~csi/pvc-block/mount";
    await tell(
      await addPod("app-0", "db"),
      "VolumePermissionChangeInProgress",
      `Setting volume ownership for ${folder}, processed 900000 files.`,
    );

    expect(problemsOf(await look())).toMatchObject([
      { severity: "progress", code: "ChangingOwnership" },
    ]);
  });

  test.each([
    [
      "FailedMount",
      'MountVolume.SetUp failed for volume "config" : configmap "app" not found',
      "Warning",
    ],
    [
      "FailedMount",
      "Unable to attach or mount volumes: unmounted volumes=[config], unattached volumes=[data config]: timed out",
      "Warning",
    ],
    ["FailedCreatePodSandBox", "failed to setup network for sandbox", "Warning"],
    ["Pulling", 'Pulling image "huge"', "Normal"],
  ])("is no problem of this cluster if its last event is %s: %s", async (reason, message, type) => {
    const { addPod, tell, look } = await applicationScene();
    const pod = await addPod("app-0", "db");
    await tell(pod, "FailedMount", unmounted(hanging), { at: -100 });
    await tell(pod, reason, message, { type });

    expect(summariesOf(await look())).toEqual([]);
  });

  test("on a tainted node gets a command that lets the driver tolerate the taint, and keeps its other tolerations", async () => {
    const scene = await applicationScene();
    const { kube, addPod, unregister, look } = scene;
    await addDriver(scene);
    const name = `${rbd}-nodeplugin`;
    const tolerations = [{ key: "storage", operator: "Exists" }];
    await kube.create(DaemonSet, {
      apiVersion: "apps/v1",
      kind: "DaemonSet",
      metadata: keyOf(name),
      spec: templateOf(name, { tolerations }),
    });
    await kube.mergePatch(
      Node,
      { name: "node2" },
      { spec: { taints: ["gpu", "storage"].map((key) => ({ key, effect: "NoSchedule" })) } },
    );
    await unregister("node2");
    for (const pod of ["a", "b"]) await addPod(pod, "db");
    const status = await look();

    expect(problemsOf(status)).toMatchObject([
      {
        summary: `Pods shop/a and shop/b cannot mount their volumes, because node node2 does not have the CSI driver ${rbd}`,
        detail: "its Pods do not tolerate the taint gpu",
      },
    ]);
    const patch = {
      spec: {
        nodePlugin: {
          tolerations: [...tolerations, { key: "gpu", operator: "Exists", effect: "NoSchedule" }],
        },
      },
    };
    expect(commandsOf(status)).toEqual([
      `kubectl -n rook-ceph patch drivers.csi.ceph.io ${rbd} --type=merge -p '${JSON.stringify(patch)}'`,
    ]);
  });

  test("on a node that the plugin of a Rook without Drivers avoids is sent to Rook's settings", async () => {
    const { kube, addPod, unregister, look } = await applicationScene();
    const spec = templateOf("csi-rbdplugin", { nodeSelector: { role: "storage" } });
    await kube.create(DaemonSet, {
      apiVersion: "apps/v1",
      kind: "DaemonSet",
      metadata: keyOf("csi-rbdplugin"),
      spec,
    });
    await unregister("node2");
    await addPod("app-0", "db");

    expect(remediesOf(await look())).toContain(
      "CSI_PLUGIN_NODE_AFFINITY in Rook's settings\nkubectl -n rook-ceph edit configmap rook-ceph-operator-config",
    );
  });

  test("is an effect of a plugin that crashes, and is told of the kubelet's folder if the plugin runs", async () => {
    const { kube, addPod, addDriverPod, unregister, look } = await applicationScene();
    await unregister("node2");
    await addPod("app-0", "db");
    await addDriverPod("csi-rbdplugin", "node2", {
      terminated: { exitCode: 1, message: "modprobe failed" },
    });
    expect(problemsOf(await look())).toMatchObject([{ code: "DriverDown", claims: ["shop/db"] }]);

    await kube.delete(Pod, keyOf("csi-rbdplugin-node2"), { gracePeriodSeconds: 0 });
    await addDriverPod("csi-rbdplugin", "node2");
    expect(remediesOf(await look())).toContain("ROOK_CSI_KUBELET_DIR_PATH");
  });

  test("names the Pod that has its volume on another node, and waits while that one ends", async () => {
    const { kube, addPod, attach, tell, look } = await applicationScene();
    await addPod("old", "db", { nodeName: "node1", phase: "Running" });
    await attach("node1", "db");
    await tell(
      await addPod("app-0", "db"),
      "FailedAttachVolume",
      'Multi-Attach error for volume "pvc-block" Volume is already used by pod(s) old',
    );
    expect(summariesOf(await look())).toEqual([
      expect.stringContaining("because Pod shop/old uses the volume on node node1"),
    ]);

    await kube.delete(Pod, keyOf("shop/old"), { gracePeriodSeconds: 600 });
    expect(problemsOf(await look())).toMatchObject([
      { severity: "progress", code: "VolumeNotDetached" },
    ]);
    expect(problemsOf(await look(700))).toMatchObject([
      { severity: "fault", code: "VolumeNotDetached" },
    ]);
  });

  test("is an effect of a lost node with its volume, whose taint comes after what must be certain", async () => {
    const { addPod, attach, setNode, look } = await applicationScene();
    await attach("node1", "db");
    await setNode("node1", { conditions: [{ type: "Ready", status: "Unknown" }] });
    await addPod("app-0", "db");
    const status = await look();

    expect(problemsOf(status)).toMatchObject([
      { code: "NodeNotReady", effects: [expect.stringContaining("Pod shop/app-0")] },
    ]);
    expect(remediesOf(status)).toMatch(
      /make certain that node node1 is off.*\nkubectl taint node node1 node.kubernetes.io\/out-of-service=/,
    );
    expect(commandsOf(status).filter((each) => each.includes("taint"))).toHaveLength(1);
  });

  test.each([
    ["that still reports", { node1: "False" }, 0],
    ["among several silent ones", { node1: "Unknown", node3: "Unknown" }, 1],
  ])("gets no advice to taint or delete a node %s", async (_which, readiness, hints) => {
    const { addPod, attach, setNode, look } = await applicationScene();
    await attach("node1", "db");
    for (const [name, status] of Object.entries(readiness))
      await setNode(name, { conditions: [{ type: "Ready", status }] });
    await addPod("app-0", "db");
    const told = await look();
    const remedies = remediesOf(told);

    expect(told.problems[0]?.remedy[0]?.text).toBe("bring the node back up");
    expect(remedies).not.toContain("kubectl taint");
    expect(remedies.match(/check the network first/g) ?? []).toHaveLength(hints);
  });

  test("gets no advice to taint a node that the operator has fenced", async () => {
    const { kube, addPod, attach, setNode, look } = await applicationScene();
    await attach("node1", "db");
    await setNode("node1", { conditions: [{ type: "Ready", status: "Unknown" }] });
    await kube.mergePatch(Node, { name: "node1" }, { spec: { taints: [taintFor("boot")] } });
    await addPod("app-0", "db");
    const status = await look();

    expect(problemsOf(status)).toMatchObject([
      { effects: [expect.stringContaining("the operator has fenced node node1")] },
    ]);
    expect(remediesOf(status)).not.toMatch(/kubectl taint|delete its Node/);
  });

  test("names the client that has its image open, from Ceph's answer and not from the event", async () => {
    const { addPod, tell, answer, look } = await applicationScene();
    await tell(
      await addPod("app-0", "db"),
      "FailedMount",
      unmounted("rbd image other/$(reboot) is still being used"),
    );
    answer("csi watcher ls", [`${network}2:0/7`, `${network}3:0/1234`]);
    const status = await look();

    expect(summariesOf(status)).toEqual([
      "Pod shop/app-0 cannot mount its volume, because a client on node node3 still has image images/csi-vol-1 open",
    ]);
    expect(commandsOf(status)).toEqual([
      "jackdaw tools rbd status images/csi-vol-1",
      `jackdaw tools ceph osd blocklist add ${network}3:0/1234 604800`,
    ]);
    expect(remediesOf(status)).toMatch(/first make certain .*\n.*blocklist add/);

    answer("csi watcher ls", []);
    expect((await look()).state).toBe("progress");
  });

  test("names the Pod that has its image open, and shows only the last of the driver's attempts", async () => {
    const { addPod, setStatus, tell, answer, look } = await applicationScene();
    const error = "rbd image images/csi-vol-1 is still being used";
    await tell(
      await addPod("app-0", "db"),
      "FailedMount",
      unmounted(`All attempts fail:\n#1: ${error}\n#2: ${error}`),
    );
    await setStatus(Pod, await addPod("backup", "files", { phase: "Running" }), {
      podIP: "10.9.9.9",
    });
    answer("csi watcher ls", ["10.9.9.9:0/1234"]);

    expect(problemsOf(await look())).toMatchObject([
      {
        summary: expect.stringContaining("a client in Pod shop/backup"),
        detail: `MountVolume.MountDevice failed for volume "pvc-block" : ${error}`,
      },
    ]);
  });

  test.each([
    [{ range_blocklist: { [`cidr:${network}2:0/32`]: "2099" } }, `range rm ${network}2:0/32`],
    [
      {
        blocklist: {
          [`${network}2:0/0`]: "2099",
          [`${network}1:0/77`]: "2099",
          [`${network}3:6800/0`]: "2099",
        },
      },
      `rm ${network}2:0/0`,
    ],
  ])(
    "on a node that is fenced by %j has that cause, which is a warning before",
    async (entries, lift) => {
      const { addPod, answer, look } = await applicationScene();
      answer("osd dump", entries);
      expect(problemsOf(await look())).toMatchObject([{ severity: "warning", code: "NodeFenced" }]);
      await addPod("app-0", "db");
      const status = await look();

      expect(problemsOf(status)).toMatchObject([{ severity: "fault", code: "NodeFenced" }]);
      expect(commandsOf(status)).toEqual([`jackdaw tools ceph osd blocklist ${lift}`]);
      expect(remediesOf(status)).toContain("first make certain that node node2");
    },
  );
});

describe("a running Pod", () => {
  async function evicted(sessions: readonly object[]) {
    const scene = await applicationScene();
    for (const node of ["node1", "node2"]) {
      await scene.addPod(`on-${node}`, "files", { nodeName: node, phase: "Running" });
      await scene.attach(node, "files");
    }
    scene.answer("osd dump", { blocklist: { [`${network}2:0/1234`]: "2099" } });
    scene.answer(
      "csi mount ls",
      sessions.map((session) => ({
        address: "10.9.9.9:0/1",
        hostname: "other",
        root: subvolumePath,
        ...session,
      })),
    );
    return scene;
  }

  test("whose client Ceph has evicted is told to mount again, and not to lift the blocklist", async () => {
    const { look } = await evicted([
      { hostname: "node1" },
      { hostname: "node2", root: "/volumes/csi/other" },
    ]);
    const status = await look();

    expect(summariesOf(status)).toEqual([
      "Pod shop/on-node2 cannot use its volume, because Ceph has evicted and blocklisted the client that has mounted PVC shop/files on node node2",
    ]);
    expect(commandsOf(status)).toEqual([
      "kubectl cordon node2",
      "kubectl -n shop delete pod on-node2",
      expect.stringMatching(/^kubectl wait volumeattachment\/csi-[\da-f]{64} --for=delete/),
      "kubectl uncordon node2",
    ]);
  });

  test("shares one problem with a new Pod that its evicted client keeps from mounting", async () => {
    const { addPod, tell, look } = await evicted([{ hostname: "node1" }]);
    await tell(
      await addPod("new", "files"),
      "FailedMount",
      unmounted("lstat /var/lib/kubelet/1/globalmount: permission denied", "pvc-shared"),
    );

    expect(summariesOf(await look())).toEqual([
      expect.stringMatching(/^Pods shop\/new and shop\/on-node2 .* Ceph has evicted/),
    ]);
  });

  test.each([
    [
      "has a session, so that the entry is that of a mgr",
      [{ hostname: "node1" }, { address: `${network}2:0/5678` }],
    ],
    ["may have one of the sessions with unknown names", [{ hostname: "node1" }, {}]],
    ["may have the only session", [{}]],
  ])("is no problem if its node %s", async (_what, sessions) => {
    expect(summariesOf(await (await evicted(sessions)).look())).toEqual([]);
  });
});

describe("a volume that stays attached without a Pod", () => {
  const error = 'secrets "rook-csi-rbd-provisioner" not found';

  async function withDetachError(nodeName: string, claim: string, persistentVolumeName: string) {
    const scene = await applicationScene();
    await addDriver(scene);
    await scene.addPod("app-0", claim);
    const attachment = await scene.kube.create(VolumeAttachment, {
      apiVersion: "storage.k8s.io/v1",
      kind: "VolumeAttachment",
      metadata: { name: "csi-1", finalizers: ["external-attacher/ceph"] },
      spec: { attacher: rbd, nodeName, source: { persistentVolumeName } },
    });
    await scene.setStatus(VolumeAttachment, attachment, {
      attached: true,
      detachError: { message: error },
    });
    await scene.kube.delete(VolumeAttachment, { name: "csi-1" });
    return scene;
  }

  test.each(["node1", "node2"])("has the error of its attachment to %s", async (node) => {
    const { attach, look } = await withDetachError(node, "db", "pvc-block");
    // a Node lists the volume only between the attempts
    const duringAttempt = await look();
    await attach(node, "db");

    for (const status of [duringAttempt, await look()]) {
      expect(problemsOf(status)).toMatchObject([{ code: "VolumeNotDetached", detail: error }]);
      expect(problemsOf(status)[0]?.involved[0]).toMatchObject({
        name: `${rbd}-ctrlplugin-node1`,
        container: "csi-rbdplugin",
      });
      expect(remediesOf(status)).not.toContain("reboot");
    }
  });

  test("is not in the way of other nodes if they may share it", async () => {
    const { look } = await withDetachError("node1", "files", "pvc-shared");

    expect(problemsOf(await look())).toMatchObject([{ code: "VolumeWaiting" }]);
  });

  test("needs a reboot only while it is mounted, also if attachments cannot be read", async () => {
    const { kube, addPod, attach, setNode, look } = await applicationScene();
    await addPod("app-0", "db");
    await attach("node1", "db");
    const status = await look(600, { kube: forbidding(kube, VolumeAttachment) });
    expect(problemsOf(status)).toMatchObject([{ detail: expect.stringContaining("not checked") }]);
    expect(remediesOf(status)).not.toContain("reboot");

    await setNode("node1", { volumesInUse: [`kubernetes.io/csi/${rbd}^block`] });
    expect(remediesOf(await look())).toContain("drain and reboot node node1");
  });
});
