// The client of the database, the file server and the bucket. It runs on a node that no chapter
// disturbs, and its log is the record of all acknowledged writes.

import { expect } from "@jest/globals";
import { eventually } from "../support/eventually.ts";
import { applyObjects, execInPod, kubectl } from "../support/kubectl.ts";
import { startApplications, stopApplications } from "./applications.ts";
import program from "./witness_client.py";

export const witnesses = ["database", "files", "bucket"] as const;

/** An acknowledged write. Times are milliseconds since 1970. */
export interface Write {
  readonly witness: (typeof witnesses)[number];
  readonly number: number;
  /** When its first attempt began. */
  readonly began: number;
  readonly ended: number;
  /** How many attempts have failed before. */
  readonly failures: number;
  /** Those of the first attempts. */
  readonly errors: readonly string[];
}

/** The name of the client's Pod, and the key of its node's label and taint. */
export const client = "client";

/** Starts a client with an empty record, and waits until it has written to all three witnesses. */
export async function startClient(): Promise<void> {
  await kubectl(["delete", "pod", client, "--ignore-not-found"]);
  const container = {
    name: client,
    image: "jackdaw/witness:test",
    command: ["python3", "-c", program, "write"],
    envFrom: [{ configMapRef: { name: "photos" } }, { secretRef: { name: "photos" } }],
  };
  await applyObjects({
    apiVersion: "v1",
    kind: "Pod",
    metadata: { namespace: "default", name: client },
    spec: {
      nodeSelector: { [client]: "true" },
      tolerations: [{ key: client, operator: "Exists" }],
      restartPolicy: "Never",
      terminationGracePeriodSeconds: 1,
      containers: [container],
    },
  });
  await whenAllWrite();
}

/** The writes that were acknowledged after a time; by default all. */
export async function acknowledged(since = 0): Promise<Write[]> {
  const log = await kubectl(["logs", client, `--since-time=${new Date(since).toISOString()}`]);
  const lines = log.split("\n").filter((line) => line !== "");
  return lines.map((line) => JSON.parse(line) as Write).filter(({ ended }) => ended > since);
}

/** Waits for a new write of each witness, so that none that hangs goes uncounted. */
export async function whenAllWrite(): Promise<void> {
  const since = Date.now();
  const haveWritten = async () => {
    const writes = (await acknowledged(since)).filter(({ began }) => began > since);
    expect(new Set(writes.map(({ witness }) => witness))).toEqual(new Set(witnesses));
  };
  await eventually("all witnesses write", haveWritten, { seconds: 600, everyMs: 3000 });
}

/** The acknowledged writes that the witnesses do not return with their right content. */
export async function lostWrites(): Promise<Write[]> {
  const writes = await acknowledged();
  const lostBy = async (witness: Write["witness"]) => {
    const command = ["python3", "-c", program, "intact", witness];
    const printed = await execInPod("default", client, command, { seconds: 600 });
    const intact = new Set(JSON.parse(printed) as number[]);
    return writes.filter((write) => write.witness === witness && !intact.has(write.number));
  };
  return (await Promise.all(witnesses.map(lostBy))).flat();
}

/** Mounts both volumes anew, so that whatever the applications return comes from Ceph. */
export async function mountAgain(): Promise<void> {
  await stopApplications();
  await startApplications();
  await whenAllWrite();
}
