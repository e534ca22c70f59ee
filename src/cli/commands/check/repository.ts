import { basename, dirname, resolve, sep } from "node:path";
import { isAboutCeph } from "./about-ceph.ts";
import { type DocumentText, type Parsed, parseDocuments, splitDocuments } from "./documents.ts";
import type { ManifestFile } from "./read-files.ts";
import type { Place, Written } from "./written.ts";

/** Something that the check could not look at, or only in part. */
export interface Unchecked extends Place {
  readonly message: string;
}

/** The files of one run. */
export interface Repository {
  /** The documents that may concern Ceph, and all of the files that the user named. */
  readonly documents: readonly Parsed[];
  /** The number of the others, which it has not parsed. */
  readonly others: number;
  /**
   * The documents of the file that a field names by a path from its own folder; undefined if the
   * run has no such file.
   */
  readonly beside: (reference: Written, path?: string) => readonly Written[] | undefined;
  /** The ceph.conf that a generator names by this path; undefined if the run has not read it. */
  readonly confAt: (path: Written) => string | undefined;
  /** Whether the run has a file with this path. */
  readonly has: (path: string) => boolean;
  /**
   * The same as `beside` for a path from the root of some Git repository, which may be this one.
   */
  readonly fromRoot: (path: string) => readonly Written[] | undefined;
  /** The texts of all documents, also of those that do not concern Ceph. */
  readonly texts: readonly DocumentText[];
  /** Parses one of these texts, and only once; empty if it is no YAML. */
  readonly parse: (text: DocumentText) => readonly Written[];
}

const aboutCharts = /rook-ceph-(?:cluster|operator)|charts\/rook-ceph\b|rook\/rook-ceph\b/;

/** What may install CSI drivers or their accounts, or has the operator's values for them. */
const aboutDrivers =
  /ceph-csi-drivers|plugin-sa\b|charts\.rook\.io|chart\W+(?:[\w-]+\/)?rook-ceph\b|oci:\S+\/rook-ceph\b|chartRef:.{0,100}(?:rook|ceph|csi)/s;

/**
 * Reads what may concern Ceph. Parsing takes nearly all the time of a run, so a search in the text
 * comes first.
 */
export function openRepository(files: readonly ManifestFile[]): Repository {
  const kustomized = new Set(
    files
      .filter(({ name }) => isKustomization(name))
      .flatMap(pathsNamedIn)
      .filter((path) => /\.ya?ml$/.test(path)),
  );
  const documentsOf = ({ name, text }: ManifestFile): DocumentText[] => {
    // Flux builds every folder with Kustomize. A kustomization also names files of values, but
    // leaves them to Helm
    const mark = kustomized.has(resolve(name)) ? /^(?:kind|- op):/m : /^kind: HelmRelease\b/m;
    return splitDocuments(name, text).map((part) => ({
      ...part,
      isKustomized: mark.test(part.text),
    }));
  };
  const texts = new Map(
    files.map((file) => [resolve(file.name), { file, parts: documentsOf(file) }]),
  );
  const parsed = new Map<DocumentText, Parsed[]>();
  const read = (part: DocumentText) => parsed.getOrInsertComputed(part, parseDocuments);
  const documents: Parsed[] = [];
  let others = 0;
  for (const { file, parts } of texts.values())
    for (const part of parts) {
      const found = mayMatter(file, part)
        ? read(part).filter((each) => "written" in each || !file.isFound || isAboutCeph(part))
        : [];
      for (const each of found) documents.push(each);
      if (found.length === 0) others += 1;
    }
  const contentOf = (path = "") => texts.get(path)?.parts.flatMap((part) => writtenOf(read(part)));
  return {
    documents,
    others,
    texts: [...texts.values()].flatMap(({ parts }) => parts),
    parse: (text) => writtenOf(read(text)),
    beside: (reference, path = reference.text) =>
      contentOf(resolve(dirname(reference.place.file), path)),
    confAt: ({ text, place }) => texts.get(resolve(place.file))?.file.confTexts?.get(text),
    has: (path) => texts.has(resolve(path)),
    fromRoot: (path) =>
      contentOf(
        [...texts.keys()]
          .filter((each) => each.endsWith(resolve(sep, path)))
          .sort((a, b) => a.length - b.length)[0],
      ),
  };
}

/** The documents that could be read. */
export const writtenOf = (documents: readonly Parsed[]): Written[] =>
  documents.flatMap((each) => ("written" in each ? [each.written] : []));

/** Whether a file has the name by which Kustomize finds it in its folder. */
export const isKustomization = (name: string): boolean => /^kustomization\./i.test(basename(name));

/** Each word of a kustomization as an absolute path. All that it names is among these. */
export function pathsNamedIn({ name, text }: Pick<ManifestFile, "name" | "text">): string[] {
  const words = text.replaceAll(/#.*/g, "").split(/[\s"',[\]{}]+/);
  return words.filter((word) => word !== "").map((word) => resolve(dirname(name), word));
}

function mayMatter({ name, isFound }: ManifestFile, part: DocumentText): boolean {
  if (/^kind: CustomResourceDefinition$/m.test(part.text)) return false;
  const mayNameFiles = isKustomization(name) && /patches|Generator/.test(part.text);
  const mayInstall = aboutCharts.test(part.text) || aboutDrivers.test(part.text);
  return !isFound || mayNameFiles || isAboutCeph(part) || mayInstall;
}
