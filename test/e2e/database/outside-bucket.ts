// An S3 bucket that does not depend on Ceph: rclone serves a folder of its Pod.

import { applyObjects, kubectl } from "../support/kubectl.ts";

const name = "outside";
const port = 9000;

/** How Pods reach the bucket `backups`. */
export const outsideBucket = {
  endpoint: `http://${name}.default.svc.cluster.local:${port}`,
  accessKey: "outside-access-key",
  secretKey: "outside-secret-key",
};

/** Starts the server unless it runs, and waits until it listens. The image must have rclone. */
export async function startOutsideBucket(image: string, nodeName: string): Promise<void> {
  const metadata = { namespace: "default", name, labels: { app: name } };
  const keys = `${outsideBucket.accessKey},${outsideBucket.secretKey}`;
  const container = {
    name,
    image,
    command: ["rclone", "serve", "s3", "/buckets", `--addr=:${port}`, `--auth-key=${keys}`],
    readinessProbe: { tcpSocket: { port } },
    volumeMounts: [{ name, mountPath: "/buckets/backups" }],
  };
  const pod = { nodeName, containers: [container], volumes: [{ name, emptyDir: {} }] };
  const service = { selector: metadata.labels, ports: [{ port }] };
  await applyObjects(
    { apiVersion: "v1", kind: "Pod", metadata, spec: pod },
    { apiVersion: "v1", kind: "Service", metadata, spec: service },
  );
  await kubectl(["wait", "--for=condition=Ready", `pod/${name}`, "--timeout=3m"], { seconds: 190 });
}
