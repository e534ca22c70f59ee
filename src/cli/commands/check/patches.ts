import { parseField } from "./documents.ts";
import { type Repository, writtenOf } from "./repository.ts";
import { compose, nest, partsOf, type Written } from "./written.ts";

/** A patch of Kustomize. */
export interface Patch {
  /** The document as the user wrote it. */
  readonly source: Written;
  /** Selects the objects to patch. If it is no map, the patch itself names its object. */
  readonly target: Written;
  /** The fields that it sets, each time with the kind and the name of its target. */
  readonly objects: readonly Written[];
}

/** The patches that kustomizations, Flux's Kustomizations and others contain or name. */
export function patchesIn(repository: Repository): Patch[] {
  const lists = writtenOf(repository.documents)
    .flatMap((document) => partsOf(document))
    .filter(([path]) => /(^|\.)patches(StrategicMerge|Json6902)?$/.test(path));
  return lists
    .flatMap(([, list]) => list.items)
    .flatMap((entry) => patchesOfEntry(entry, repository));
}

/** The patches that one entry of a list such as `patches` contains or names. */
export function patchesOfEntry(entry: Written, repository: Repository): Patch[] {
  const given = entry.isMap ? (entry.children.get("path") ?? entry.at("patch")) : entry;
  const sources = repository.beside(given) ?? writtenOf(parseField(given, true));
  const target = entry.at("target");
  return sources.map((source) => ({ source, target, objects: objectsOf(source, target) }));
}

function objectsOf(source: Written, target: Written): Written[] {
  const bodies = source.isMap ? [source] : source.items.flatMap(bodyOfOperation);
  return bodies.map((body) => {
    // with a target, Kustomize ignores the name in the patch
    const name = target.isMap ? target.at("name") : body.at("metadata", "name");
    const metadata = { ...body.at("metadata").fields, name };
    return compose(
      { ...body.fields, kind: target.children.get("kind") ?? body.at("kind"), metadata },
      source.place,
    );
  });
}

function bodyOfOperation(operation: Written): Written[] {
  if (!["add", "replace"].includes(operation.at("op").text)) return [];
  return [nest(keysOfOperation(operation), operation.at("value"))];
}

/** The keys that lead to the field which an operation of a JSON patch changes. */
export function keysOfOperation(operation: Written): string[] {
  const keys = operation.at("path").text.split("/").slice(1);
  return keys.map((key) => key.replaceAll("~1", "/").replaceAll("~0", "~"));
}

/** Whether one of these patches sets a field whose path matches. */
export function anySets(patches: readonly Pick<Patch, "objects">[], field: RegExp): boolean {
  return patches
    .flatMap(({ objects }) => objects)
    .some((object) => partsOf(object).some(([path]) => field.test(path)));
}
