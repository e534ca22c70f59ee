// PostgreSQL on an RBD volume, and a file server on CephFS. Both run on a node with its own kernel.

import { expect } from "@jest/globals";
import { claim } from "../support/app-pod.ts";
import { eventually } from "../support/eventually.ts";
import { onEitherKernelNode } from "../support/kernel-node.ts";
import { applyObjects, execInPod, kubectl } from "../support/kubectl.ts";
import fileServer from "./file_server.py";

const startPostgres = `
if [ ! -e "$PGDATA" ]; then
  initdb --data-checksums --username=postgres --auth=trust --no-sync
  echo "host all all all trust" >>"$PGDATA/pg_hba.conf"
  sync --file-system "$PGDATA"
fi
exec postgres -c listen_addresses='*' -c unix_socket_directories=/tmp -c recovery_init_sync_method=syncfs`;

const postgres = {
  command: ["sh", "-ec", startPostgres],
  env: [
    { name: "PGDATA", value: "/data/postgres" },
    { name: "PGHOST", value: "/tmp" },
    { name: "PGUSER", value: "postgres" },
  ],
  // an orderly stop would write again from memory what the volume may have lost
  lifecycle: {
    preStop: { exec: { command: ["pg_ctl", "stop", "--mode=immediate", "--no-wait"] } },
  },
};

/** A StatefulSet that has the claim of its name in /data, and its Service. */
function application(name: string, port: number, container: object): Record<string, unknown>[] {
  const metadata = { namespace: "default", name };
  const labels = { app: name };
  const spec = {
    ...onEitherKernelNode,
    terminationGracePeriodSeconds: 3,
    securityContext: {
      runAsUser: 999,
      runAsGroup: 999,
      fsGroup: 999,
      fsGroupChangePolicy: "OnRootMismatch",
    },
    containers: [
      {
        name,
        image: "jackdaw/postgres:test",
        volumeMounts: [{ name, mountPath: "/data" }],
        ...container,
      },
    ],
    volumes: [{ name, persistentVolumeClaim: { claimName: name } }],
  };
  return [
    { apiVersion: "v1", kind: "Service", metadata, spec: { selector: labels, ports: [{ port }] } },
    {
      apiVersion: "apps/v1",
      kind: "StatefulSet",
      metadata,
      spec: {
        replicas: 1,
        selector: { matchLabels: labels },
        template: { metadata: { labels }, spec },
      },
    },
  ];
}

/** Creates the claim `postgres`. */
export const claimForPostgres = () => claim("postgres", "rook-ceph-block");

/** Creates the claim `files`. */
export const claimForFiles = () => claim("files", "rook-cephfs");

/** Starts both applications on their claims, and does not wait for them. */
export const startApplications = () =>
  applyObjects(
    ...application("postgres", 5432, postgres),
    ...application("files", 8000, { command: ["python3", "-c", fileServer] }),
  );

/** Ends both applications, and waits until no node has their volumes, and so none has a cache. */
export async function stopApplications(): Promise<void> {
  await kubectl(["scale", "statefulset", "postgres", "files", "--replicas=0"]);
  const areDetached = async () =>
    expect(await kubectl(["get", "volumeattachments", "-o", "name"])).toBe("");
  await eventually("the volumes are detached", areDetached, { seconds: 200, everyMs: 2000 });
}

/** Runs shell commands beside the database, and gives their output. */
export const inPostgres = (commands: string) =>
  execInPod("default", "postgres-0", ["sh", "-ec", commands], { seconds: 300 });

/** Rejects if a table or an index is corrupt, or if a page has a wrong checksum. */
export const checkDatabase = () => inPostgres("pg_amcheck --install-missing --heapallindexed >&2");
