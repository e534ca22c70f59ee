import type { Kind, KubeReader, Pod } from "../../library/kube/index.ts";
import {
  inspectCustom,
  resourceOfDefinition,
  type SimResource,
} from "../../library/simkube/index.ts";
import { listIfInstalled, unlessKubeError } from "../../operator/api/if-installed.ts";
import { sayObjects } from "../../operator/text.ts";
import { ownCrds } from "./own-crds.ts";

/** The minor version of the newest Rook whose fields and objects the operator knows. */
const knownMinor = 21;

/** The newest release of Rook whose fields the operator knows. Patch releases add fields, too. */
export const knownRook = `1.${knownMinor}.5`;

/**
 * The warning about a version of Rook, such as `v1.22.0`, that is newer than the known one;
 * undefined for any other text.
 */
export function newerRookWarning(version: string): string | undefined {
  const [major = 0, minor = 0] = /^v?(\d+)\.(\d+)\./.exec(version)?.slice(1).map(Number) ?? [];
  if (major < 1 || (major === 1 && minor <= knownMinor)) return undefined;
  return `Rook ${version} is newer than 1.${knownMinor}, the newest that this version knows; test the move with a test cluster first`;
}

/**
 * The warning about Pods with a newer ceph-csi-operator or driver than `manifest`, the text of
 * manifests/csi.yaml; undefined without any.
 */
export function newerCsiWarning(pods: readonly Pod[], manifest: string): string | undefined {
  const imagesIn = (text: string) => [
    ...text.matchAll(/(?<![\w-])(ceph-csi-operator|cephcsi):v(\d+\.\d+\.\d+)/g),
  ];
  const known = new Map(imagesIn(manifest).map(([, name, version]) => [name, version]));
  const newer = pods
    .flatMap(({ spec }) => spec?.containers.flatMap(({ image = "" }) => imagesIn(image)) ?? [])
    .filter(
      ([, name, version = ""]) =>
        version.localeCompare(known.get(name) ?? version, "en", { numeric: true }) > 0,
    );
  if (newer.length === 0) return undefined;
  const images = sayObjects([...new Set(newer.map(([image]) => image))].sort());
  return `Pods run ${images}, newer than in the manifests of this version; do not apply manifests/csi*.yaml, and give --no-csi to jackdaw manifests`;
}

/** The operator's kinds, as an API server knows them. */
export async function loadResources(): Promise<SimResource[]> {
  return (await ownCrds()).flatMap((crd) => resourceOfDefinition(crd));
}

/** The fields of stored objects that the CRDs of this release lack. */
export interface DroppedFields {
  /** One for each field, except those in `refusals`. */
  readonly warnings: readonly string[];
  /** One for each field without which its object would stand for something else in Ceph. */
  readonly refusals: readonly string[];
  /** What the user may not list: `objectbuckets`, `cephclusters outside namespace rook-ceph`. */
  readonly unseen: readonly string[];
}

/** In any kind, these would say which pool, file system or user an object stands for. */
const namingFields: readonly string[] = ["spec.name", "spec.tenant"];

/**
 * Looks at all namespaces, because CRDs apply to all; only at `namespace` for a kind that the user
 * may not list in all.
 */
export async function droppedFields(kube: KubeReader, namespace?: string): Promise<DroppedFields> {
  const unseen: string[] = [];
  const ofKinds = (await loadResources()).map(async (resource) => {
    const listIn = (where?: string) =>
      unlessKubeError(listIfInstalled(kube, resource as Kind, where), "forbidden");
    const all = await listIn();
    const some =
      all === undefined && resource.namespaced && namespace !== undefined
        ? await listIn(namespace)
        : undefined;
    if (all === undefined)
      unseen.push(
        some === undefined ? resource.plural : `${resource.plural} outside namespace ${namespace}`,
      );
    const objects = all ?? some ?? [];
    const dropped = objects.flatMap((object) => {
      const name = [object.metadata.namespace, object.metadata.name].filter(Boolean).join("/");
      const { unknown } = inspectCustom(resource, { ...object, metadata: undefined });
      return [...new Set(unknown.map((field) => field.replaceAll(/\[\d+\]/g, "[]")))].map(
        (field) => ({ field, name }),
      );
    });
    return [...Map.groupBy(dropped, ({ field }) => field)].map(([field, holders]) => ({
      field,
      objects: `${resource.kind} ${sayObjects(holders.map(({ name }) => name))}`,
    }));
  });
  const warnings: string[] = [];
  const refusals: string[] = [];
  for (const { field, objects } of (await Promise.all(ofKinds)).flat()) {
    const loss = `Jackdaw's CRDs would drop ${field} of ${objects}`;
    if (namingFields.includes(field))
      refusals.push(`${loss}, which would then name something else in Ceph; keep Rook`);
    else warnings.push(`${loss}; remove the field first, or keep Rook`);
  }
  return { warnings, refusals, unseen: unseen.sort() };
}

/** What a plan says about the dropped fields. */
export function droppedFieldWarnings(dropped: DroppedFields): readonly string[] {
  const { unseen } = dropped;
  const warnings = [...dropped.refusals, ...dropped.warnings];
  if (unseen.length === 0) return warnings;
  const gap = `You do not have the permission to list some objects, so the plan has not looked at ${sayObjects(unseen, 5)}`;
  return [
    ...warnings,
    `${gap}; Jackdaw's CRDs may drop fields of theirs, so run jackdaw check as an administrator`,
  ];
}
