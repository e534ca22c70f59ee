// An object as Flux applies it: with the patches of all builds on the way from its file upward.
import { dirname, resolve } from "node:path";
import { applyPatch } from "./apply-patch.ts";
import { type Builds, folderOf } from "./builds.ts";
import { patchesOfEntry } from "./patches.ts";
import type { Repository } from "./repository.ts";
import { compose, merge, type Written } from "./written.ts";

interface Walk {
  readonly repository: Repository;
  readonly builds: Builds;
  /** The folders on the way so far. They end loops: Flux's first Kustomization applies itself. */
  readonly trail: readonly string[];
}

/**
 * A custom resource with its patches, once for each way in which the files apply it, as for several
 * clusters. It is unchanged if no build has its file.
 */
export function asApplied(object: Written, repository: Repository, builds: Builds): Written[] {
  return upFrom(resolve(object.place.file), object, { repository, builds, trail: [] });
}

const entering = (folder: string, walk: Walk): Walk => ({
  ...walk,
  trail: [...walk.trail, folder],
});

/** `object` is as the file or folder at `path` yields it. */
function upFrom(path: string, object: Written, walk: Walk): Written[] {
  const { builds, trail } = walk;
  const listed = builds
    .listing(path)
    .filter((kustomization) => !trail.includes(folderOf(kustomization)))
    .flatMap((kustomization) => {
      const folder = folderOf(kustomization);
      const inner = entering(folder, walk);
      return upFrom(folder, kustomized(object, kustomization, folder, inner), inner);
    });
  const isFolder = trail.at(-1) === path;
  // a Kustomization of Flux may get its patches from the one that applies it
  const applied = (isFolder ? builds.applying(path) : [])
    .flatMap((ofFlux) => upFrom(resolve(ofFlux.place.file), ofFlux, walk))
    .map((ofFlux) => kustomized(object, ofFlux.at("spec"), path, walk));
  if (listed.length > 0 || applied.length > 0) return [...listed, ...applied];
  // in a folder without a kustomization, Flux takes all that is below it
  const parent = dirname(path);
  const isEnd = trail.includes(parent) || builds.kustomizationIn(parent).length > 0;
  return isEnd ? [object] : upFrom(parent, object, entering(parent, walk));
}

/**
 * Applies a kustomization, or the spec of Flux's, in Kustomize's order: components, patches, the
 * namespace and labels, and the JSON patches of the older form.
 */
function kustomized(object: Written, settings: Written, folder: string, walk: Walk): Written {
  const patchesAt = (...lists: string[]) =>
    lists
      .flatMap((list) => settings.at(list).items)
      .flatMap((entry) => patchesOfEntry(entry, walk.repository));
  let result = object;
  for (const { text } of settings.at("components").items) {
    const path = resolve(folder, text);
    if (walk.trail.includes(path)) continue;
    for (const component of walk.builds.kustomizationIn(path))
      result = kustomized(result, component, path, entering(path, walk));
  }
  result = patchesAt("patchesStrategicMerge", "patches").reduce(applyPatch, result);
  result = merge(result, compose({ metadata: metadataFrom(settings) }, result.place));
  return patchesAt("patchesJson6902").reduce(applyPatch, result);
}

/** What a kustomization gives to all its objects, and by which later patches can select them. */
function metadataFrom(settings: Written): object {
  const pairs = settings.at("labels").items.map((entry) => entry.at("pairs"));
  return {
    namespace: settings.at("namespace"),
    labels: pairs.reduce(merge, settings.at("commonLabels")),
    annotations: settings.at("commonAnnotations"),
  };
}
