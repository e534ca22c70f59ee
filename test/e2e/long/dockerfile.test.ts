import { mkdtemp, readFile, realpath, rm, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "@jest/globals";
import { version } from "../../../src/operator/version.ts";
import { createCephCluster, waitForReady } from "../support/ceph-cluster.ts";
import { installPackage } from "../support/install-package.ts";
import { execInPod, kubectl } from "../support/kubectl.ts";
import { namespace, operator } from "../support/operator.ts";
import { run } from "../support/run.ts";
import { testCluster, top } from "../support/test-cluster.ts";
import { commitWorkingTree } from "../support/user-folder.ts";

/** As in manifests/operator.yaml. */
const image = "docker.io/jackdaw/operator:dev";
let folder: string;

/** With a store of its own, and without a container runtime. */
async function buildah(...args: string[]): Promise<string> {
  const store = [
    "--root",
    join(folder, "store"),
    "--runroot",
    join(folder, "run"),
    "--storage-driver",
    "overlay",
  ];
  return (
    await run("buildah", [...store, ...args], {
      seconds: 900,
      env: { BUILDAH_ISOLATION: "chroot", TMPDIR: folder },
    })
  ).trim();
}

const npmSetting = async (name: string) => (await run("npm", ["config", "get", name])).trim();

/**
 * Makes the Dockerfile's two images from the test cluster's Ceph image: one with this machine's Node
 * and npm, and one without libatomic, which Node needs.
 */
async function makeStandIns(): Promise<void> {
  const [node = "", ceph = ""] =
    (await readFile(join(top, "Dockerfile"), "utf8")).match(/(?<=^FROM )\S+/gm) ?? [];
  const npm = dirname(dirname(await realpath((await run("which", ["npm"])).trim())));
  const archive = `docker-archive:${join(testCluster.state, "images/ceph-sid.tar")}`;
  const debian = await buildah("pull", "--quiet", archive);
  const bare = await buildah("from", "--pull-never", debian);
  await buildah("run", bare, "--", "sh", "-ec", "rm /usr/lib/*-linux-gnu/libatomic.so.*; ldconfig");
  // the layer below has no history, and buildah refuses an incomplete one
  await buildah("commit", "--quiet", "--omit-history", "--rm", bare, ceph);
  const container = await buildah("from", "--pull-never", debian);
  const copy =
    'cp "$0" "$2/bin/node" && cp -r "$1" "$2/lib/npm" && ln -s ../lib/npm/bin/npm-cli.js "$2/bin/npm"';
  await run("sh", [
    "-c",
    copy,
    process.execPath,
    npm,
    join(await buildah("mount", container), "usr/local"),
  ]);
  // the test cluster's image has no /usr/share/doc
  const license = await realpath("/usr/share/doc/libatomic1/copyright");
  await buildah("copy", "--quiet", container, license, license);
  // the packages come from the cache that `npm ci` has filled
  const settings = [
    "npm_config_offline=true",
    "npm_config_cache=/npm-cache",
    `npm_config_registry=${await npmSetting("registry")}`,
  ];
  await buildah("config", ...settings.flatMap((setting) => ["--env", setting]), container);
  await buildah("commit", "--quiet", "--rm", container, `docker.io/library/${node}`);
}

beforeAll(async () => {
  await installPackage("buildah");
  folder = await mkdtemp(join(testCluster.state, "dockerfile-"));
  await commitWorkingTree(join(folder, "clone"));
  await makeStandIns();
  await buildah(
    "build",
    "--pull-never",
    "--volume",
    `${await npmSetting("cache")}:/npm-cache`,
    "--tag",
    image,
    join(folder, "clone"),
  );
  await buildah("push", "--quiet", image, `docker-archive:${join(folder, "image.tar")}:${image}`);
}, 1_200_000);
// the store stays mounted on itself
afterAll(() =>
  run("umount", [join(folder, "store/overlay")])
    .catch(() => "")
    .then(() => rm(folder, { recursive: true, force: true })),
);

test("the image has the bundle and koffi for one platform, and neither source maps nor other packages", async () => {
  const container = await buildah("from", "--pull-never", image);
  const files = (
    await buildah("run", container, "--", "find", "/app", "-type", "f", "!", "-name", "*.mjs")
  ).split("\n");

  expect(files.sort()).toEqual([
    "/app/licenses.txt",
    "/app/node_modules/@koromix/koffi-linux-x64/index.js",
    "/app/node_modules/@koromix/koffi-linux-x64/linux_x64/koffi.node",
    "/app/node_modules/@koromix/koffi-linux-x64/package.json",
    "/app/node_modules/koffi/LICENSE.txt",
    "/app/node_modules/koffi/index.cjs",
    "/app/node_modules/koffi/package.json",
    "/app/node_modules/koffi/src/koffi/index.cjs",
    "/app/node_modules/koffi/src/koffi/src/static.cjs",
    "/app/sbom.cdx.json",
  ]);
  const sbom = await buildah("run", container, "--", "cat", "/app/sbom.cdx.json");
  for (const purl of ["pkg:npm/koffi@", "pkg:npm/aws4@", "pkg:generic/node@", "pkg:oci/ceph?"])
    expect(sbom).toContain(purl);
  expect(await buildah("run", container, "--", "rook", "version")).toContain(
    `jackdaw: v${version}`,
  );
});

test("the build fails without the koffi of its architecture", async () => {
  const dockerfile = await readFile(join(top, "Dockerfile"), "utf8");
  const withoutKoffi = "USER 0\nRUN rm -r /app/node_modules/@koromix/koffi-linux-x64";
  const lastSteps = dockerfile.slice(dockerfile.indexOf("\nUSER "));
  const file = join(folder, "Dockerfile");
  await writeFile(file, `FROM ${image}\n${withoutKoffi}${lastSteps}`);

  await expect(
    buildah("build", "--pull-never", "--file", file, join(top, "image")),
  ).rejects.toThrow(/native Koffi module/);
});

describe("in a cluster", () => {
  afterAll(() => testCluster.down());

  test("the image brings a CephCluster to Ready, without root", async () => {
    await testCluster.up(1);
    const devices = { node1: [await testCluster.addDisk(1)] };
    await testCluster.loadImage(join(folder, "image.tar"));
    await operator.prepare();
    await kubectl(["apply", "--server-side", "-f", join(top, "manifests/operator.yaml")]);
    await createCephCluster({ mons: 1, mgrs: 1, devices, config: { osd_pool_default_size: "1" } });

    await waitForReady(400);

    const inOperator = (...command: string[]) =>
      execInPod(namespace, "deployment/rook-ceph-operator", command);
    expect(await inOperator("id", "-un")).toBe("rook\n");
    expect(await inOperator("cat", "/proc/1/maps")).toContain("librados.so");
  }, 900_000);
});
