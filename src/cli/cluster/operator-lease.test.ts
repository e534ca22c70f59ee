import { expect, test } from "@jest/globals";
import type { Lease, Pod } from "../../library/kube/index.ts";
import { version } from "../../operator/version.ts";
import { holderIdentity } from "../settings/lease-holder.ts";
import { leaderOf } from "./operator-lease.ts";

const pod: Pod = { apiVersion: "v1", kind: "Pod", metadata: { name: "rook-ceph-operator-a" } };

function buildOf(holder: string, ageMs = 0) {
  const spec = { holderIdentity: holder, renewTime: new Date(0).toISOString() };
  const lease: Lease = { apiVersion: "coordination.k8s.io/v1", kind: "Lease", metadata: {}, spec };
  return leaderOf(lease, [pod], ageMs).build;
}

test.each(["rook-ceph-operator-a", "my_v2_laptop"])("the Lease tells the build on %s", (host) => {
  expect(buildOf(`${host}_1f_v0.3.0-rc.1+0123abcd`)).toEqual({
    version: "0.3.0-rc.1",
    commit: "0123abcd",
  });
});

test("a program that was built without a clone tells only its version", () => {
  expect(buildOf(holderIdentity("laptop", "1f"))).toEqual({ version, commit: undefined });
});

test.each([
  ["another program", "rook-ceph-operator-a_1f", 0],
  ["a Pod that is gone", "rook-ceph-operator-b_1f_v0.2.0+0123abcd", 0],
  ["an operator that has stopped renewing it", "rook-ceph-operator-a_1f_v0.2.0+0123abcd", 61_000],
])("the Lease of %s tells no build", (_, holder, ageMs) => {
  expect(buildOf(holder, ageMs)).toBeUndefined();
});
