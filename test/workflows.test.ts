import { spawnSync } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { expect, test } from "@jest/globals";
import { parse } from "yaml";

type Permissions = Readonly<Record<string, string>>;

interface Job {
  readonly uses?: string;
  readonly permissions?: Permissions;
  readonly container?: { readonly image: string };
  readonly steps?: readonly { readonly uses?: string; readonly run?: string }[];
}

interface Workflow {
  readonly permissions: Permissions;
  readonly jobs: Readonly<Record<string, Job>>;
}

const folder = ".github/workflows";
const workflows = readdirSync(folder).map((file) => ({
  file,
  ...(parse(readFileSync(`${folder}/${file}`, "utf8")) as Workflow),
}));
const jobs = workflows.flatMap((workflow) =>
  Object.entries(workflow.jobs).map(([name, job]) => ({
    name: `${workflow.file}: ${name}`,
    permissions: workflow.permissions,
    steps: [],
    ...job,
  })),
);

/** The images that are named by a tag, and not by a digest. docs/design/testing.md lists them. */
const unpinnedImages = ["debian", "node", "quay.io/ceph/ceph"];

// `make test` says so if the program is missing
const hasActionlint = spawnSync("actionlint", ["-version"]).status === 0;

(hasActionlint ? test : test.skip)("the workflows pass actionlint", () => {
  const { status, stdout, stderr } = spawnSync("actionlint", ["-no-color"], { encoding: "utf8" });

  expect({ status, said: stdout + stderr }).toEqual({ status: 0, said: "" });
});

test("each action is pinned to a commit", () => {
  const actions = jobs
    .flatMap((job) => [job, ...job.steps])
    .flatMap(({ uses }) => uses ?? [])
    .filter((action) => !action.startsWith("./"));

  expect(actions).toContainEqual(expect.stringContaining("actions/checkout@"));
  expect(actions.filter((action) => !/@[0-9a-f]{40}$/.test(action))).toEqual([]);
});

test("each image is pinned to a digest, or is a known exception", () => {
  const bases = readFileSync("Dockerfile", "utf8").match(/(?<=^FROM )\S+/gm) ?? [];
  const unpinned = [...bases, ...jobs.flatMap(({ container }) => container?.image ?? [])]
    .filter((image) => !image.includes("@sha256:"))
    .map((image) => image.replace(/:.*/, ""));

  expect([...new Set(unpinned)].sort()).toEqual(unpinnedImages);
});

test("a workflow gives its jobs only the right to read, unless a job asks for more", () => {
  for (const { file, permissions } of workflows)
    expect({ file, permissions }).toEqual({ file, permissions: { contents: "read" } });
});

test("a job that may sign or publish runs only GitHub's actions, and no code of the repository", () => {
  const withRights = jobs.filter(({ permissions }) => Object.values(permissions).includes("write"));
  const runsOurCode =
    /\b(?:make|node|npx|docker (?:build|run)|npm (?!publish .*--ignore-scripts)\w+) |tools\//;
  const isRisky = ({ uses, run = "" }: { uses?: string; run?: string }) =>
    uses === undefined ? runsOurCode.test(run) : !/^actions\/(?!checkout@)/.test(uses);

  expect(withRights.map(({ name }) => name)).toContain("release.yml: push");
  expect(withRights.filter(({ steps }) => steps.some(isRisky)).map(({ name }) => name)).toEqual([]);
});
