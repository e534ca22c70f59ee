// The pattern of the Ceph operator: each pass runs every step, and nothing records the progress.
import { Deployment, Pod, Service, type Stored } from "jackdaw/kube";
import {
  blocked,
  defineOperator,
  defineResource,
  done,
  type ObjectOf,
  type Pass,
  runSteps,
  waiting,
} from "jackdaw/runtime";
import { z } from "zod";

export const Memcached = defineResource({
  group: "cache.example.org",
  kind: "Memcached",
  spec: z.object({ image: z.string().min(1), replicas: z.int().min(1).default(3) }),
});

type Cache = Stored<ObjectOf<typeof Memcached>>;
type Reason = "DetectingVersion" | "InvalidImage" | "StartingDaemons";

function reconcile(cache: Cache, pass: Pass) {
  return runSteps<Reason>(pass, async ({ run }) => {
    await run("monitoring", () => configureMonitoring(cache, pass));
    const { found: version } = await run("version", () => detectVersion(cache, pass));
    if (version !== undefined) await run("daemons", () => startDaemons(cache, pass, version));
  });
}

async function configureMonitoring({ metadata: { name } }: Cache, { apply }: Pass) {
  await apply(Service, {
    metadata: { name, annotations: { "prometheus.io/probe": "true" } },
    spec: { selector: { memcached: name }, ports: [{ port: 11211 }] },
  });
  return done;
}

/** Runs the image once. The finished Pod is kept, so each pass finds the answer again. */
async function detectVersion({ metadata, spec: { image } }: Cache, { create, remove }: Pass) {
  const command = ["sh", "-c", "memcached --version > /dev/termination-log"];
  const pod = await create(Pod, {
    metadata: { name: `${metadata.name}-version`, annotations: { image } },
    spec: { restartPolicy: "Never", containers: [{ name: "version", image, command }] },
  });
  const isOutdated = pod.metadata.annotations?.["image"] !== image;
  if (isOutdated) await remove(Pod, pod);
  const end = pod.status?.containerStatuses?.[0]?.state?.terminated;
  if (isOutdated || end === undefined)
    return waiting("DetectingVersion", `Detecting the version of ${image}.`);
  const version = /^memcached ([\d.]+)/.exec(end.message ?? "")?.[1];
  if (version === undefined) return blocked("InvalidImage", `${image} reports no version.`);
  return { outcome: done, found: version };
}

async function startDaemons({ metadata, spec }: Cache, { apply }: Pass, version: string) {
  const { image, replicas } = spec;
  const labels = { memcached: metadata.name };
  const daemons = await apply(Deployment, {
    metadata: { name: metadata.name, labels: { "app.kubernetes.io/version": version } },
    spec: {
      replicas,
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec: { containers: [{ name: "memcached", image }] } },
    },
  });
  const {
    observedGeneration,
    replicas: all,
    updatedReplicas,
    readyReplicas,
  } = daemons.status ?? {};
  const isCurrent = observedGeneration === daemons.metadata.generation;
  if (isCurrent && [all, updatedReplicas, readyReplicas].every((count) => count === replicas))
    return done;
  return waiting("StartingDaemons", `Starting ${replicas} daemons of version ${version}.`);
}

export const memcached = defineOperator("memcached", (manager) => {
  manager.controller(Memcached).owns(Service).owns(Pod).owns(Deployment).reconcile(reconcile);
});
