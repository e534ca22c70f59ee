import { spawnSync } from "node:child_process";
import type { PythonModule } from "../../src/scripts/python-program.ts";
import { pythonScene } from "./python-scene.ts";
import standIns from "./scene-on-files.py";

const input = {
  fsid: "11111111-2222-4333-8444-555555555555",
  node: "node1",
  keyType: "aes",
  deviceClass: "",
  devices: [],
  osd: 3,
  uuid: "0d9c3a52-5d8e-4f6c-9f0b-6a3f1e2d4c5b",
  retires: false,
  passphraseIn: "Secret",
  claimUid: "uid",
  isEncrypted: false,
  namespace: "rook-ceph",
  dataDir: "/var/lib/rook",
  method: "quick",
};

/**
 * Runs Python code beside a module and the stand-ins of scene-on-files.py, and returns what it
 * prints, errors included.
 */
export function onFiles(module: PythonModule, run: string, wanted: object = {}): string {
  const env = { ...process.env, WANTED: JSON.stringify({ ...input, ...wanted }) };
  const program = `import sys; sys.modules["rados"] = sys\n${pythonScene(module, { standIns, run: `import sys\n${run}` })}`;
  const { stdout, stderr } = spawnSync("python3", ["-S", "-c", program], { env, encoding: "utf8" });
  return (stdout + stderr).trim();
}
