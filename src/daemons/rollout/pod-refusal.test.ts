import { expect, test } from "@jest/globals";
import { stored } from "../../../test/support/stored.ts";
import type { Deployment, Pod } from "../../kube/kinds.ts";
import type { Kube } from "../../kube/kube.ts";
import { KubeError } from "../../kube/kube-error.ts";
import { podRefusal } from "./pod-refusal.ts";

const spec = { containers: [{ name: "mon", resources: { requests: { memory: "1Gi" } } }] };
const present = stored<Pod>({ apiVersion: "v1", kind: "Pod", metadata: { name: "old" }, spec });
const wanted = stored<Deployment>({
  apiVersion: "apps/v1",
  kind: "Deployment",
  metadata: { namespace: "rook-ceph" },
  spec: { selector: {}, template: { spec } },
});
const quota = (requested: string) =>
  `exceeded quota: q, requested: pods=1,requests.memory=${requested}, used: pods=4,requests.memory=5Gi, limited: pods=4,requests.memory=6Gi`;

test.each([
  ["a quota that the new Pod exceeds", quota("3Gi"), true],
  ["a quota that has room once the present Pod is gone", quota("2Gi"), false],
  [
    "Pod Security, which would refuse the present Pod, too",
    'violates PodSecurity "baseline:latest": hostPath volumes',
    true,
  ],
  [
    "a Role from before the operator needed this right",
    'User "x" cannot create resource "pods" in API group "" in the namespace "a"',
    false,
  ],
  [
    "a webhook that cannot be asked in a dry run",
    'admission webhook "x" does not support dry run',
    false,
  ],
  [
    "a policy that refuses every Pod from the operator",
    'admission webhook "x" denied the request: only controllers create Pods',
    false,
  ],
])("whether the new Pod counts as refused: %s", async (_case, message, isRefused) => {
  const kube: Pick<Kube, "apply"> = {
    apply: ({ kind }, object) =>
      kind === "Pod"
        ? Promise.reject(new KubeError("forbidden", message))
        : Promise.resolve(object),
  };

  expect(await podRefusal(kube, { wanted, found: wanted }, present)).toBe(
    isRefused ? message : undefined,
  );
});

test("a policy counts if it accepts the present Pod", async () => {
  const message = 'admission webhook "x" denied the request: no such team';
  const labelled = stored<Deployment>({
    ...wanted,
    spec: { selector: {}, template: { metadata: { labels: { team: "x" } }, spec } },
  });
  const kube: Pick<Kube, "apply"> = {
    apply: (_kind, object) =>
      object.metadata.labels?.["team"] === undefined
        ? Promise.resolve(object)
        : Promise.reject(new KubeError("forbidden", message)),
  };

  expect(await podRefusal(kube, { wanted: labelled, found: wanted }, present)).toBe(message);
});
