// A Pod on the node with its own kernel, in which a test runs commands on mounted volumes.

import { kernelNode } from "./kernel-node.ts";
import { applyObjects, execInPod, kubectl } from "./kubectl.ts";

/** Claims a volume in the namespace `default`. */
export const claim = (name: string, storageClassName = "ceph-block", storage = "1Gi") =>
  applyObjects({
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    metadata: { namespace: "default", name },
    spec: {
      storageClassName,
      accessModes: ["ReadWriteOnce"],
      resources: { requests: { storage } },
    },
  });

/** Starts the Pod `app`, which has each of these claims in a folder of its name. */
export async function mount(...claims: string[]): Promise<void> {
  const volumeMounts = claims.map((name) => ({ name, mountPath: `/${name}` }));
  const spec = {
    ...kernelNode.scheduling,
    terminationGracePeriodSeconds: 1,
    containers: [{ name: "app", image: "busybox:1.37", command: ["sleep", "9999"], volumeMounts }],
    volumes: claims.map((name) => ({ name, persistentVolumeClaim: { claimName: name } })),
  };
  const metadata = { namespace: "default", name: "app" };
  await applyObjects({ apiVersion: "v1", kind: "Pod", metadata, spec });
  await kubectl(["wait", "--for=condition=Ready", "pod/app", "--timeout=300s"], { seconds: 310 });
}

/** Runs shell commands in that Pod, and returns their output. */
export const inApp = (commands: string) => execInPod("default", "app", ["sh", "-ec", commands]);
