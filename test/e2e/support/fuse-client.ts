import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { applyText, execInPod, kubectl } from "./kubectl.ts";
import { namespace } from "./operator.ts";
import { top } from "./test-cluster.ts";

const deployment = "deploy/rook-direct-mount";

/**
 * The Pod of manifests/rescue/direct-mount.yaml, which mounts file systems with ceph-fuse as the
 * cluster's admin.
 */
export const fuseClient = {
  /** Creates the Pod, and waits until it runs. */
  async start(): Promise<void> {
    await applyText(await readFile(join(top, "manifests/rescue/direct-mount.yaml"), "utf8"));
    await kubectl(["rollout", "status", "-n", namespace, deployment, "--timeout=60s"], {
      seconds: 70,
    });
  },

  /** Runs a script of bash in it. */
  run(script: string, seconds = 120): Promise<string> {
    return execInPod(namespace, deployment, ["bash", "-euc", script], { seconds });
  },

  /** Mounts a file system at a folder, such as `/mnt`. */
  async mount(filesystem: string, folder: string): Promise<void> {
    await fuseClient.run(
      `mkdir -p ${folder}; ceph-fuse --client_fs ${filesystem} --log-to-stderr=false ${folder} >/dev/null 2>&1`,
    );
  },

  async unmount(folder: string): Promise<void> {
    await fuseClient.run(`umount ${folder}`);
  },
};
