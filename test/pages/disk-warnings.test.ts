import { readFileSync } from "node:fs";
import { expect, test } from "@jest/globals";

const textOf = (path: string) => readFileSync(new URL(`../../${path}`, import.meta.url), "utf8");

test.each([
  ["docs/start/quick-start.md", "kubectl apply -f manifests/cluster-test.yaml"],
  ["docs/install/helm.md", "helm install rook-ceph-cluster"],
  ["docs/install/profiles.md", "kubectl apply -f manifests/cluster-small.yaml"],
])("%s warns of overwritten disks before the step that selects all disks", (page, step) => {
  const text = textOf(page);

  expect(text).toContain(step);
  expect(text.slice(0, text.indexOf(step))).toMatch(/\[!WARNING\]\n> .* overwrites every disk/);
});

test.each(["docs/install/helm.md", "docs/disks/add.md"])(
  "%s says what to do before a disk filter is removed",
  (page) => {
    expect(textOf(page)).toContain("Before you remove a disk filter, set `useAllDevices: false`");
  },
);
