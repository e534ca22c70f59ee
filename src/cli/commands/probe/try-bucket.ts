// The trip of one bucket: a claim, a put and a get from a Pod. The clean-up deletes it.

import {
  ConfigMap,
  isOwnedBy,
  keyOf,
  type Pod,
  Secret,
  type Stored,
  secretText,
} from "../../../library/kube/index.ts";
import { CephObjectStore } from "../../../operator/api/ceph-object-store/ceph-object-store.ts";
import { advertisedEndpointOf, urlOf } from "../../../operator/api/ceph-object-store/endpoints.ts";
import { unlessKubeError } from "../../../operator/api/if-installed.ts";
import { ObjectBucketClaim } from "../../../operator/api/object-bucket-claim/object-bucket-claim.ts";
import { forceDeletion } from "../../../operator/api/shared/force-deletion.ts";
import type { GatewayAccess } from "../../../operator/ceph/ceph.ts";
import { isCephError } from "../../../operator/ceph/ceph-error.ts";
import { exchange } from "../../../operator/ceph/gateway/exchange.ts";
import { advise, command } from "../../../operator/daemons/trouble/advice.ts";
import { findGateway } from "../../../operator/rgw/find-gateway.ts";
import { waitFor } from "../../waiting/wait-for.ts";
import type { Found, Mark } from "./marks.ts";
import { metadataIn } from "./ownership.ts";
import { askPod, endPod, startPod } from "./pods.ts";
import { createInRun } from "./tools.ts";
import { markStep, type Trip, unlessRefused } from "./try-volume.ts";

interface Bucket {
  readonly name: string;
  readonly gateway: GatewayAccess;
}

function failure({ storageClass }: Trip, what: string, detail: string | undefined): Found[] {
  const summary = `A bucket of StorageClass ${storageClass.metadata.name} ${what}`;
  const words =
    "check that the class refers to a CephObjectStore that is Ready, and that the operator serves bucket claims, as docs/s3/buckets.md describes";
  const help = [advise(words, command`jackdaw status`)];
  return [{ severity: "fault", code: "BucketUnusable", summary, detail, help }];
}

/** What an application would get for the claim; undefined until the operator has handed it out. */
async function bucketOf(
  { run: { kube } }: Trip,
  claim: Stored<ObjectBucketClaim>,
  store: CephObjectStore,
): Promise<Bucket | undefined> {
  if (claim.status?.phase !== "Bound") return undefined;
  const secret = await kube.get(Secret, keyOf(claim));
  const config = await kube.get(ConfigMap, keyOf(claim));
  if (config === undefined || !isOwnedBy(config, claim.metadata.uid)) return undefined;
  const { BUCKET_NAME: name, BUCKET_HOST: host, BUCKET_PORT: port } = config.data ?? {};
  const accessKey = secretText(secret, "AWS_ACCESS_KEY_ID");
  const secretKey = secretText(secret, "AWS_SECRET_ACCESS_KEY");
  if (!name || !host || !accessKey || !secretKey) return undefined;
  const url = urlOf({ ...advertisedEndpointOf(store), host, port: Number(port) });
  const trusted = (await unlessKubeError(findGateway(kube, store)))?.found;
  const { certificates, isInsecure } = trusted ?? {};
  return { name, gateway: { url, keys: { accessKey, secretKey }, certificates, isInsecure } };
}

async function putAndGet(trip: Trip, pod: Stored<Pod>, { name, gateway }: Bucket): Promise<Mark[]> {
  const { run } = trip;
  const node = pod.spec?.nodeName;
  // large enough for several packets
  const sample = `probe ${run.id} `.repeat(4096).trim();
  const send = async (method: "PUT" | "GET") => {
    const request = { prefix: `${method} of an object`, method, path: `/${name}/sample` };
    const input = method === "PUT" ? sample : "";
    try {
      const body = await exchange(
        request,
        { gateway, input, now: run.clock.now() },
        async (sent) => {
          const reply = await askPod(run, pod, "send", sent);
          return reply.failure === undefined ? reply.answer : { failure: reply.failure };
        },
      );
      return method === "GET" && body !== sample ? "the object came back changed" : undefined;
    } catch (error) {
      if (!isCephError(error)) throw error;
      return error.words;
    }
  };
  const ofPut = await send("PUT");
  if (ofPut !== undefined)
    return [markStep(trip, "write", failure(trip, "takes no object", ofPut), node)];
  const written = markStep(trip, "write", "ok", node);
  const ofGet = await send("GET");
  const outcome =
    ofGet === undefined ? "ok" : failure(trip, "does not give its object back", ofGet);
  return [written, markStep(trip, "read", outcome, node)];
}

/** @throws KubeError, or the reason of the run's signal */
export async function tryBucket(trip: Trip): Promise<Mark[]> {
  const { run, plan, suffix, storageClass, nodes } = trip;
  const storeName = storageClass.parameters?.["objectStoreName"] ?? "";
  const stores = await run.kube.list(CephObjectStore, { namespace: plan.seen.namespace });
  const store = stores.find(({ metadata }) => metadata.name === storeName);
  if (store === undefined) {
    const detail = `There is no CephObjectStore "${storeName}".`;
    return [markStep(trip, "claim", failure(trip, "cannot be created", detail))];
  }
  // without force, the bucket with the sample would outlive its claim by an hour
  const metadata = { ...metadataIn(run, suffix), annotations: { [forceDeletion]: "true" } };
  const { apiVersion, kind } = ObjectBucketClaim;
  const spec = { storageClassName: storageClass.metadata.name, generateBucketName: metadata.name };
  const created = await unlessRefused(
    createInRun(run, ObjectBucketClaim, { apiVersion, kind, metadata, spec }),
  );
  if ("why" in created) return [markStep(trip, "claim", created)];
  let claim = created;
  const bucket = await waitFor(run, async () => {
    claim = (await run.kube.get(ObjectBucketClaim, keyOf(created))) ?? claim;
    return bucketOf(trip, claim, store);
  });
  if (bucket === undefined) {
    const said = claim.status?.conditions?.find(({ type }) => type === "Ready")?.message;
    const detail =
      said ?? `No operator has bound its bucket claim within ${run.timeoutMs / 1000} s.`;
    return [markStep(trip, "claim", failure(trip, "is not created", detail))];
  }
  const claimed = markStep(trip, "claim", "ok");
  const [node] = nodes;
  if (node === undefined)
    return [claimed, markStep(trip, "write", { why: "no node has passed the network's checks" })];
  const started = await startPod(run, plan, { purpose: suffix, node: node.name });
  const marks =
    started.state === "running"
      ? await putAndGet(trip, started.pod, bucket)
      : [markStep(trip, "write", { why: `its Pod does not run: ${started.why}` })];
  await endPod(run, started);
  return [claimed, ...marks];
}
