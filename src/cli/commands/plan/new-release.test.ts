import { expect, test } from "@jest/globals";
import { newReleaseWarning } from "./new-release.ts";

const reef = {
  image: "quay.io/ceph/ceph:v18.2.7",
  label: "18.2.7-0",
  version: { major: 18, minor: 2, extra: 7, build: 0, name: "" },
};

test.each([
  [
    "quay.io/ceph/ceph:v20.2.4",
    "specifies the new major version 20, and the mons run 18.2.7; the operator will update all daemons",
  ],
  ["registry:5000/ceph:v19@sha256:20ab", "version 19"],
  ["quay.io/ceph/ceph:v21.2.0-20261001", "the operator will refuse it: update to 20 first"],
  ["registry:5000/ceph", "specifies no version"],
  ["registry/rhceph:8-85", "specifies no version"],
])("warns about %s", (image, words) => {
  expect(newReleaseWarning(image, [reef])).toContain(words);
});

test("does not warn within a release, for a new cluster, or once the update has begun", () => {
  const image = "quay.io/ceph/ceph:v20.2.4";
  expect(newReleaseWarning("quay.io/ceph/ceph:v18.2.8", [reef])).toBeUndefined();
  expect(newReleaseWarning(image, [])).toBeUndefined();
  expect(newReleaseWarning(image, [reef, { ...reef, image }])).toBeUndefined();
});
