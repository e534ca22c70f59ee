import { expect, test } from "@jest/globals";
import { parseCephVersion } from "./ceph-version.ts";
import { faultsOf, recommendedVersions, rgwFaultsOf } from "./known-faults.ts";

test.each(Object.values(recommendedVersions))("the recommended %s has no listed fault", (text) => {
  const version = parseCephVersion(text);

  expect(version && [...faultsOf(version, ["arm64"]), ...rgwFaultsOf(version)]).toEqual([]);
});
