import { execFileSync } from "node:child_process";
import { afterAll, beforeAll, describe, expect, test } from "@jest/globals";
import { version } from "../../src/version.ts";
import { Reader } from "./support/reader.ts";
import { top } from "./support/test-cluster.ts";

const repository = "registry.example.com/some/jackdaw";
const image = `${repository}:${version}`;
const release = `'${top}/tools/release'`;
const operatorImagesIn = (text: string) => [...new Set(text.match(/[\w./]*jackdaw[\w/]*:[\w.]+/g))];

let reader: Reader;

beforeAll(async () => {
  reader = await Reader.create();
});
afterAll(() => reader.leave());

test.each([
  [`v99.0.0 ${repository} out`, `the tag is v99.0.0, but package.json has the version ${version}`],
  [`v${version} ${image} out`, "without a tag"],
  [`v${version} ${repository} charts`, "exists; remove it"],
])("tools/release refuses %s", async (args, refusal) => {
  await expect(reader.do(`${release} ${args}`)).rejects.toThrow(refusal);
});

describe("a release", () => {
  beforeAll(async () => {
    await reader.do(`${release} v${version} ${repository} out; tar -xf out/jackdaw-${version}.tgz; ln -s '${top}/node_modules' package`);
  }, 600_000);

  test("has charts that install its image", async () => {
    expect(await reader.do("ls out/charts")).toBe(`rook-ceph-${version}.tgz\nrook-ceph-cluster-${version}.tgz\n`);
    for (const values of ["", "--set image=null"])
      expect(await reader.do(`helm template out/charts/rook-ceph-${version}.tgz ${values}`)).toContain(`image: ${image}`);
    expect(await reader.do("grep -r jackdaw/operator out/sources/charts out/sources/manifests || true")).toBe("");
  });

  test("has a package whose manifests and command name that image, and no other", async () => {
    const jackdaw = (args: string) => reader.do(`'${process.execPath}' package/dist/main.mjs ${args}`);
    const imagesIn = async (printing: Promise<string>) => operatorImagesIn((await printing).match(/^ *image: .*/gm)?.join("\n") ?? "");

    expect(await imagesIn(reader.do("grep -rh image: package/manifests"))).toEqual([image]);
    expect(await imagesIn(jackdaw("manifests"))).toEqual([image]);
    expect(await imagesIn(jackdaw("manifests --image mirror.example.com/jackdaw:own"))).toEqual(["mirror.example.com/jackdaw:own"]);
    expect(await jackdaw("version")).toContain(
      execFileSync("git", ["rev-parse", "--short=12", "HEAD"], { cwd: top, encoding: "utf8" }).trim(),
    );
  });
});

// a job of CI has such a root, and the release waits for that job
test("the test cluster says at once that it cannot keep its state on an overlay", async () => {
  const mount =
    "mount -t tmpfs none layers; mkdir layers/{a,b,c}; mount -t overlay none -o lowerdir=layers/a,upperdir=layers/b,workdir=layers/c root";
  const up = `CLUSTER_STATE=$PWD/root/state ${top}/test/cluster/cluster up`;

  await expect(reader.do(`mkdir layers root; unshare --mount bash -ec '${mount}; ${up}'`)).rejects.toThrow(
    /is on an overlay.*CLUSTER_STATE/,
  );
});
