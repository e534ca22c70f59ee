// Which kustomizations, and which of Flux's Kustomizations, build a file or a folder. Repositories
// have hundreds of both, so a search in the text chooses the few that are parsed.
import { dirname, resolve, sep } from "node:path";
import type { DocumentText } from "./documents.ts";
import { isKustomization, pathsNamedIn, type Repository } from "./repository.ts";
import type { Written } from "./written.ts";

/** All paths are absolute. */
export interface Builds {
  /** The kustomization in a folder; empty if it has none. */
  readonly kustomizationIn: (folder: string) => readonly Written[];
  /** The kustomizations that have this file or folder among their resources or components. */
  readonly listing: (path: string) => readonly Written[];
  /** Flux's Kustomizations whose `path` is this folder. */
  readonly applying: (folder: string) => readonly Written[];
}

/** The absolute path of the folder in whose file this is written. */
export const folderOf = ({ place }: Written): string => resolve(dirname(place.file));

/** Indexes the builds of a repository, and parses nothing yet. */
export function buildsOf({ texts, parse }: Repository): Builds {
  const kustomizations = texts
    .filter(({ start }) => isKustomization(start.file))
    .map((part) => ({
      part,
      folder: resolve(dirname(part.start.file)),
      named: new Set(pathsNamedIn({ name: part.start.file, text: part.text })),
    }));
  const root = commonFolderOf(texts);
  // The files do not tell where the root of a source is, so any folder above the file may be it.
  // For the path of the root itself, that would match all those folders.
  const foldersAt = (path: string, file: string) =>
    /^[./]*$/.test(path) ? [root] : foldersAbove(file).map((above) => resolve(above, `./${path}`));
  const ofFlux = texts
    .filter(({ text }) => /^apiVersion\W+kustomize\.toolkit\.fluxcd\.io\//m.test(text))
    .map((part) => ({
      part,
      named: new Set(pathFieldsIn(part).flatMap((path) => foldersAt(path, part.start.file))),
    }));
  return {
    kustomizationIn: (folder) =>
      kustomizations.filter((each) => each.folder === folder).flatMap(({ part }) => parse(part)),
    listing: (path) =>
      kustomizations
        .filter(({ named }) => named.has(path))
        .flatMap(({ part }) => parse(part))
        .filter((each) => resourcesOf(each).includes(path)),
    applying: (folder) =>
      ofFlux
        .filter(({ named }) => folder === root || named.has(folder))
        .flatMap(({ part }) => parse(part))
        .filter((each) =>
          foldersAt(each.at("spec", "path").text, each.place.file).includes(folder),
        ),
  };
}

/** The values of all fields `path`, without their anchors and quotes. */
const pathFieldsIn = ({ text }: DocumentText) =>
  [...text.matchAll(/\bpath:\s+(?:&\S+\s+)?["']?([^\s"',}]+)/g)].map(([, path = ""]) => path);

const resourcesOf = (kustomization: Written) =>
  ["resources", "bases", "components"]
    .flatMap((list) => kustomization.at(list).items)
    .map(({ text }) => resolve(folderOf(kustomization), text));

/** The nearest comes first. */
function foldersAbove(path: string): string[] {
  const folder = dirname(resolve(path));
  return folder === resolve(path) ? [] : [folder, ...foldersAbove(folder)];
}

function commonFolderOf(texts: readonly DocumentText[]): string {
  const files = texts.map(({ start }) => resolve(start.file));
  const hasAll = (folder: string) => files.every((file) => file.startsWith(`${folder}${sep}`));
  return foldersAbove(files[0] ?? "").find(hasAll) ?? sep;
}
