// Nothing in Kubernetes or Ceph tells whether a daemon still served when it got its template. So
// the apply that changes the template also records that, in a label of the Deployment. A label
// restarts no daemon, and its removal does not raise the Deployment's generation.

import { createHash } from "node:crypto";
import type { Deployment, Named } from "../../../library/kube/index.ts";

type PodTemplate = NonNullable<Deployment["spec"]>["template"];

/** Its value has the fields of a `ChangeRecord`, such as `serving.7.3f2a9c01b4de` or `down.7`. */
export const beforeChangeLabel = "ceph.rook.io/before-change";

/** How a daemon was when the operator changed its Pod. */
export interface ChangeRecord {
  readonly before: "serving" | "down";
  /** That of the CephCluster. It tells which of two daemons has got the later edit. */
  readonly generation: number;
  /** That of the template with which the daemon served before the roll-out, unless it has that again. */
  readonly digest?: string | undefined;
}

/** Undefined without the label, and if the operator has not written its value. */
export function readRecord({ metadata }: Deployment): ChangeRecord | undefined {
  const [before, generation = "", digest] = metadata.labels?.[beforeChangeLabel]?.split(".") ?? [];
  if ((before !== "serving" && before !== "down") || !/^\d+$/.test(generation)) return undefined;
  return { before, generation: Number(generation), digest };
}

/** The value of the label. */
export function formatRecord({ before, generation, digest }: ChangeRecord): string {
  return [before, generation, digest].filter((part) => part !== undefined).join(".");
}

/**
 * The record of a daemon that serves, and gets the template with the digest `next`. A template
 * from the middle of a roll-out may still kill it, so only the one before counts for a revert.
 */
export function recordOfServing(
  earlier: ChangeRecord | undefined,
  change: { readonly generation: number; readonly present: string; readonly next: string },
): ChangeRecord {
  const { generation, present, next } = change;
  const trusted = earlier?.digest ?? present;
  return { before: "serving", generation, digest: trusted === next ? undefined : trusted };
}

/** The wanted Deployment with this record. */
export function withRecord(
  wanted: Named<Deployment>,
  record: ChangeRecord | undefined,
): Named<Deployment> {
  if (record === undefined) return wanted;
  const labels = { ...wanted.metadata.labels, [beforeChangeLabel]: formatRecord(record) };
  return { ...wanted, metadata: { ...wanted.metadata, labels } };
}

/** The wanted Deployment with the record of the found one, which an apply would otherwise remove. */
export function keepingRecord(
  wanted: Named<Deployment>,
  found: Deployment | undefined,
): Named<Deployment> {
  return withRecord(wanted, found && readRecord(found));
}

/** Identifies a template as the API server stores it, whatever the order of its fields. */
export function digestTemplate(template: PodTemplate | undefined): string {
  const text = JSON.stringify(template ?? {}, (_, value: unknown) => {
    if (typeof value !== "object" || value === null || Array.isArray(value)) return value;
    return Object.fromEntries(Object.entries(value).toSorted(([a], [b]) => (a < b ? -1 : 1)));
  });
  return createHash("sha256").update(text).digest("hex").slice(0, 12);
}
