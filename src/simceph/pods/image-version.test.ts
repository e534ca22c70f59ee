import { expect, test } from "@jest/globals";
import { versionOfImage } from "./image-version.ts";

test.each([
  ["quay.io/ceph/ceph:v20.2.1-20260101", "20.2.1"],
  ["example.com:5000/ceph:v18", "18.2.7"],
  ["ceph:v20.2@sha256:00", "20.2.4"],
  ["ceph:v20.3", undefined],
  ["ceph", undefined],
])("%s has the version %s", (image, version) => {
  expect(versionOfImage(image)).toBe(version);
});
