import { readFileSync } from "node:fs";
import { afterEach, expect, test } from "@jest/globals";
import { parseAllDocuments } from "yaml";
import {
  KubeError,
  Namespace,
  silentLogger,
  ValidatingAdmissionPolicy,
  ValidatingAdmissionPolicyBinding,
} from "../../../library/kube/index.ts";
import { createFakeKube, createVirtualClock } from "../../../library/simkube/index.ts";
import { keepPolicyCopied } from "./copy-policy.ts";

const name = "keep-ceph.rook-ceph";
const copy = { name: `${name}.copy` };
const [policy, binding] = parseAllDocuments(readFileSync("manifests/protection.yaml", "utf8")).map(
  (document): unknown => document.toJS(),
) as [ValidatingAdmissionPolicy, ValidatingAdmissionPolicyBinding];

let stop = new AbortController();
afterEach(() => stop.abort());

/** The operator runs before the policy exists. `failures` are the answers to its first writes. */
async function install(...failures: KubeError[]) {
  const kube = createFakeKube();
  const clock = createVirtualClock();
  const metadata = { name: "rook-ceph" };
  await kube.apply(
    Namespace,
    { apiVersion: "v1", kind: "Namespace", metadata },
    { fieldManager: "kubectl" },
  );
  const apply: typeof kube.apply = (kind, object, options) => {
    const failure = failures.shift();
    return failure === undefined ? kube.apply(kind, object, options) : Promise.reject(failure);
  };
  stop = new AbortController();
  void keepPolicyCopied({ kube: { ...kube, apply }, clock, log: silentLogger, name }, stop.signal);
  await kube.create(ValidatingAdmissionPolicy, policy);
  await clock.advance(1000);
  await kube.create(ValidatingAdmissionPolicyBinding, binding);
  await clock.advance(1000);
  return { kube, clock };
}

test("the copy follows the policy, outlasts it, and belongs to the namespace", async () => {
  const { kube, clock } = await install();

  await kube.mergePatch(ValidatingAdmissionPolicy, { name }, { spec: { failurePolicy: "Fail" } });
  await clock.advance(1000);
  await kube.delete(ValidatingAdmissionPolicy, { name });
  await kube.delete(ValidatingAdmissionPolicyBinding, { name });
  await clock.advance(60_000);

  expect(await kube.list(ValidatingAdmissionPolicy)).toMatchObject([
    { metadata: copy, spec: { ...policy.spec, failurePolicy: "Fail" } },
  ]);
  const { uid } = (await kube.get(Namespace, { name: "rook-ceph" }))?.metadata ?? {};
  expect(await kube.list(ValidatingAdmissionPolicyBinding)).toMatchObject([
    {
      metadata: { ...copy, ownerReferences: [{ kind: "Namespace", uid }] },
      spec: { ...binding.spec, policyName: copy.name },
    },
  ]);
});

test("it tries again while the API server does not know the kind CephCluster yet", async () => {
  const { kube, clock } = await install(new KubeError("invalid", "paramKind: Forbidden"));
  expect(await kube.get(ValidatingAdmissionPolicyBinding, copy)).toBeUndefined();

  await clock.advance(10_000);

  expect(await kube.get(ValidatingAdmissionPolicyBinding, copy)).toBeDefined();
});
