import {
  type Deployment,
  type KubeReader,
  type ObjectMeta,
  Secret,
} from "../../../library/kube/index.ts";
import { parseJson } from "../../text.ts";
import type { BuildContext } from "../pod/context.ts";

/**
 * The generation of a key, in the form of Rook's `status.cephx`. Ceph keeps none, so the operator
 * writes it together with the key.
 */
export interface KeyRecord {
  readonly keyGeneration: number;
  /** The version of Ceph when the key was created: `20.2.4-0`. */
  readonly keyCephVersion?: string | undefined;
  /** Rook created the key, and daemons already run with it. */
  readonly isInherited?: true | undefined;
}

/** The annotation with a `KeyRecord`: of a keyring's Secret, and of an OSD's Pods. */
export const keyRecordAnnotation = "cephx-status";

/**
 * The annotation of Pods that names the key with which they start: `rook-ceph-mgr-a-keyring/2`. Its
 * change restarts them.
 */
export const keyIdAnnotation = "cephx-key-identifier";

/**
 * Reads a record from its JSON or from a status; undefined for anything else. Rook omits generation
 * 0, which keys older than its records have.
 */
export function keyRecordOf(value: unknown): KeyRecord | undefined {
  const found = typeof value === "string" ? parseJson(value) : value;
  if (typeof found !== "object" || found === null) return undefined;
  const {
    keyGeneration = 0,
    keyCephVersion,
    isInherited,
  }: Partial<Record<keyof KeyRecord, unknown>> = found;
  if (typeof keyGeneration !== "number" || keyCephVersion === "Uninitialized") return undefined;
  return {
    keyGeneration,
    keyCephVersion: typeof keyCephVersion === "string" ? keyCephVersion : undefined,
    isInherited: isInherited === true || undefined,
  };
}

/** A key without a record is the first one. */
export function generationOf(record: KeyRecord | undefined): number {
  return record?.keyGeneration ?? 1;
}

/**
 * A key's own record, unless `inStatus`, an entry of `status.cephx`, shows that Rook has a later
 * one.
 */
export function recordOrRooks(
  own: KeyRecord | undefined,
  inStatus: unknown,
): KeyRecord | undefined {
  const rooks = keyRecordOf(inStatus);
  const isLater =
    rooks !== undefined &&
    (own === undefined ? rooks.keyGeneration !== 1 : rooks.keyGeneration > own.keyGeneration);
  return isLater ? { ...rooks, isInherited: true } : own;
}

/** The record of a keyring's Secret. */
export function recordIn(secret: Secret | undefined): KeyRecord | undefined {
  return keyRecordOf(secret?.metadata.annotations?.[keyRecordAnnotation]);
}

/** The metadata of a keyring's Secret with the record of its key. */
export function withRecord(metadata: ObjectMeta, record: KeyRecord | undefined): ObjectMeta {
  if (record === undefined) return metadata;
  return {
    ...metadata,
    annotations: { ...metadata.annotations, [keyRecordAnnotation]: JSON.stringify(record) },
  };
}

/**
 * The generations of the keys that the operator has created on request, by the names of their
 * Secrets.
 */
export type KeyGenerations = ReadonlyMap<string, number>;

/**
 * Adds the records of Secrets, by their names. No generation decreases, so an outdated copy of a
 * Secret restarts no daemon.
 */
export function withRecords(
  known: KeyGenerations | undefined,
  records: Iterable<readonly [string, KeyRecord | undefined]>,
): KeyGenerations {
  const all = new Map(known);
  for (const [secret, record] of records)
    if (record !== undefined && record.isInherited !== true)
      all.set(secret, Math.max(record.keyGeneration, all.get(secret) ?? 0));
  return all;
}

/**
 * The generations in a cluster's Secrets. Those in its Deployments count too, because a Secret may
 * be lost.
 */
export async function readKeyGenerations(
  kube: KubeReader,
  { namespace, spec }: Pick<BuildContext, "namespace" | "spec">,
  deployments: readonly Deployment[],
): Promise<KeyGenerations> {
  const secrets =
    spec.security.cephx.daemon.generation === 0 ? [] : await kube.list(Secret, { namespace });
  return withRecords(undefined, [
    ...deployments
      .flatMap((each) => keyIdOf(each) ?? [])
      .map(({ secret, generation }) => [secret, { keyGeneration: generation }] as const),
    ...secrets.map((secret) => [secret.metadata.name, recordIn(secret)] as const),
  ]);
}

/** The key with which a Deployment's Pods start; undefined for their first one. */
export function keyIdOf({
  spec,
}: Deployment): { readonly secret: string; readonly generation: number } | undefined {
  const [, secret, generation] =
    /^(.+)\/(\d+)$/.exec(spec?.template.metadata?.annotations?.[keyIdAnnotation] ?? "") ?? [];
  return secret === undefined ? undefined : { secret, generation: Number(generation) };
}

type Volumes = readonly {
  readonly secret?: { readonly secretName?: string | undefined } | undefined;
}[];

/** The annotations of Pods with these volumes; none if their key was never rotated. */
export function keyAnnotations(
  generations: KeyGenerations | undefined,
  volumes: Volumes,
): Record<string, string> {
  const secret = volumes
    .map((volume) => volume.secret?.secretName ?? "")
    .find((name) => generations?.has(name));
  return secret === undefined ? {} : { [keyIdAnnotation]: `${secret}/${generations?.get(secret)}` };
}

/** The Deployments whose Pods mount a Secret. */
export function mounting(deployments: readonly Deployment[], secret: string): Deployment[] {
  return deployments.filter(({ spec }) =>
    spec?.template.spec?.volumes?.some((volume) => volume.secret?.secretName === secret),
  );
}
