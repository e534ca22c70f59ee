import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "@jest/globals";
import { parse } from "yaml";
import { version } from "../../src/version.ts";
import { Reader } from "./support/reader.ts";
import { top } from "./support/test-cluster.ts";

const { jobs } = parse(readFileSync(join(top, ".github/workflows/release.yml"), "utf8")) as {
  jobs: { publish: { steps: readonly { name?: string; run?: string }[] } };
};
const step = (name: string) => jobs.publish.steps.find((each) => each.name === name)?.run ?? "false";
const checkTag = (tag: string) => `GITHUB_REF_NAME=${tag} GITHUB_REPOSITORY=Some/Jackdaw GITHUB_ENV=variables\n${step("check the tag")}`;

let reader: Reader;

beforeAll(async () => {
  reader = await Reader.create();
  await reader.write("package.json", readFileSync(join(top, "package.json"), "utf8"));
});
afterAll(() => reader.leave());

test("the release workflow refuses a tag that is not the package's version", async () => {
  await expect(reader.do(checkTag("v99.0.0"))).rejects.toThrow(`the tag is v99.0.0, but package.json has the version ${version}`);
});

test("the release workflow packs charts that install the image of the release", async () => {
  await reader.do(`${checkTag(`v${version}`)}\n. ./variables\n${step("pack the charts")}`);

  expect(await reader.do("ls build/charts")).toBe(`rook-ceph-${version}.tgz\nrook-ceph-cluster-${version}.tgz\n`);
  for (const values of ["", "--set image=null"])
    expect(await reader.do(`helm template build/charts/rook-ceph-${version}.tgz ${values}`)).toContain(`ghcr.io/some/jackdaw:${version}`);
});
