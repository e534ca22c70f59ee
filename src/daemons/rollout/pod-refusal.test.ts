import { expect, test } from "@jest/globals";
import type { Deployment, Pod } from "../../kube/kinds.ts";
import type { Kube } from "../../kube/kube.ts";
import { KubeError } from "../../kube/kube-error.ts";
import { podRefusal } from "./pod-refusal.ts";

const spec = { containers: [{ name: "mon", resources: { requests: { memory: "1Gi" } } }] };
const present: Pod = { apiVersion: "v1", kind: "Pod", metadata: { name: "old" }, spec };
const wanted: Deployment = { apiVersion: "apps/v1", kind: "Deployment", metadata: {}, spec: { selector: {}, template: { spec } } };
const quota = (requested: string) =>
  `exceeded quota: q, requested: pods=1,requests.memory=${requested}, used: pods=4,requests.memory=5Gi, limited: pods=4,requests.memory=6Gi`;

test.each([
  ["a quota that the new Pod exceeds", quota("3Gi"), true],
  ["a quota that has room once the present Pod is gone", quota("2Gi"), false],
  ["a policy", 'violates PodSecurity "baseline:latest": hostPath volumes', true],
  [
    "a Role from before the operator needed this right",
    'User "x" cannot create resource "pods" in API group "" in the namespace "a"',
    false,
  ],
  ["a webhook that cannot be asked in a dry run", 'admission webhook "x" does not support dry run', false],
])("whether the new Pod counts as refused: %s", async (_case, message, isRefused) => {
  const kube: Pick<Kube, "apply"> = {
    apply: ({ kind }, object) => (kind === "Pod" ? Promise.reject(new KubeError("forbidden", message)) : Promise.resolve(object)),
  };

  expect(await podRefusal(kube, wanted, present)).toBe(isRefused ? message : undefined);
});
