import { type Document, isMap, isSeq, LineCounter, parseAllDocuments, type Tags } from "yaml";
import { fieldsOf, type SimResource } from "../../simkube/index.ts";
import { checkObject, type FieldFinding } from "./check-object.ts";
import { locate } from "./locate.ts";
import type { ManifestFile } from "./read-files.ts";

/** A finding with its place; lines and columns begin at 1. */
export interface FileFinding extends FieldFinding {
  readonly file: string;
  readonly line: number;
  readonly column: number;
  /** `CephCluster/rook-ceph`; undefined if the text is no YAML. */
  readonly object?: string | undefined;
}

/** The result of `jackdaw check -f`, and its JSON. */
export interface FilesResult {
  readonly files: number;
  /** The number of objects of the operator's kinds. */
  readonly checked: number;
  /** The number of other documents. */
  readonly passedOver: number;
  /** In the order of files and lines. */
  readonly findings: readonly FileFinding[];
}

/** Checks the objects of these kinds in these files, without a cluster. */
export async function checkFiles(files: readonly ManifestFile[], resources: readonly SimResource[]): Promise<FilesResult> {
  const results: Omit<FilesResult, "files">[] = [];
  for (const file of files) results.push(await checkFile(file, resources));
  const sum = (field: "checked" | "passedOver") => results.reduce((total, result) => total + result[field], 0);
  return {
    files: files.length,
    checked: sum("checked"),
    passedOver: sum("passedOver"),
    findings: results.flatMap((each) => each.findings),
  };
}

/** kubectl reads YAML 1.1, in which `yes` and `off` are booleans, but takes dates and `1:30` for text. */
const asKubectl = {
  version: "1.1",
  prettyErrors: false,
  logLevel: "silent",
  customTags: (tags: Tags) => tags.filter((tag) => typeof tag === "string" || !(tag.tag.endsWith(":timestamp") || tag.format === "TIME")),
} as const;

async function checkFile({ name, text, isFound }: ManifestFile, resources: readonly SimResource[]): Promise<Omit<FilesResult, "files">> {
  const lineCounter = new LineCounter();
  const findings: FileFinding[] = [];
  const add = (offset: number, finding: FieldFinding, object?: string) => {
    const { line, col } = lineCounter.linePos(offset);
    findings.push({ file: name, line, column: col, object, ...finding });
  };
  const isOfInterest = !isFound || resources.some(({ kind }) => new RegExp(`kind\\W+${kind}\\b`).test(text));
  let [checked, passedOver] = [0, 0];
  for (const document of parseAllDocuments(text, { ...asKubectl, lineCounter })) {
    const read = objectsIn(document);
    if ("error" in read) {
      if (isOfInterest) add(read.offset, { severity: "error", type: "syntax", message: `Invalid YAML: ${read.error}${hintFor(text)}` });
      else passedOver += 1;
      continue;
    }
    for (const { node, object } of read) {
      const found = await findingsOf(object, resources);
      if (found === undefined) passedOver += 1;
      else checked += 1;
      const who = [object["kind"], fieldsOf(object["metadata"])["name"]].filter((part) => typeof part === "string").join("/");
      for (const finding of found ?? []) add(locate(document, node, finding.field ?? ""), finding, who || undefined);
    }
  }
  return { checked, passedOver, findings: findings.toSorted((a, b) => a.line - b.line || a.column - b.column) };
}

/** The usual causes of an error that the parser's words do not show. */
function hintFor(text: string): string {
  if (text.includes("{{")) return "; if this is a template, check what Helm renders from it";
  return text.includes("\u00a0") ? "; the file has non-breaking spaces, as from a web page: replace them with blanks" : "";
}

interface Written {
  readonly node: unknown;
  readonly object: Readonly<Record<string, unknown>>;
}

/** A document's object, or the items of a List. Of its errors only the first counts, since the others follow from it. */
function objectsIn(document: Document.Parsed): readonly Written[] | { readonly error: string; readonly offset: number } {
  const [error] = document.errors;
  if (error !== undefined) return { error: error.message, offset: error.pos[0] };
  const unpack = (node: unknown, value: unknown): Written[] => {
    const object = fieldsOf(value);
    const items = isMap(node) && String(object["kind"]).endsWith("List") ? node.get("items") : undefined;
    if (isSeq(items)) return items.items.flatMap((item, index) => unpack(item, (object["items"] as unknown[])[index]));
    return value === null ? [] : [{ node, object }];
  };
  try {
    // as the API server gets it: JSON, in which aliases are copies
    return unpack(document.contents, JSON.parse(JSON.stringify(document.toJS({ maxAliasCount: 10_000 }) ?? null)));
  } catch (cause) {
    // an alias without its anchor, or one that contains itself
    return { error: (cause as Error).message.split("\n")[0] ?? "", offset: document.contents?.range[0] ?? 0 };
  }
}

/** Undefined for an object of another program. One that only mistypes its kind or its version is none. */
async function findingsOf(object: Written["object"], resources: readonly SimResource[]): Promise<FieldFinding[] | undefined> {
  const { apiVersion, kind } = object;
  const wrong = (field: "apiVersion" | "kind", remedy: string): FieldFinding[] => [
    { severity: "error", type: "schema", field, message: `${field} is ${JSON.stringify(object[field]) ?? "not set"}: ${remedy}` },
  ];
  const meant = resources.find((each) => each.kind.toLowerCase() === String(kind).trim().toLowerCase());
  if (meant === undefined) {
    const isOurGroup = resources.some((each) => each.apiVersion === apiVersion);
    return isOurGroup ? wrong("kind", `${String(apiVersion)} has no such kind; docs/reference/fields.md lists the kinds`) : undefined;
  }
  const isOtherGroup = typeof apiVersion === "string" && apiVersion.includes(".") && !/rook|ceph|bucket/i.test(apiVersion);
  if (isOtherGroup) return undefined;
  if (apiVersion !== meant.apiVersion) return wrong("apiVersion", `write ${meant.apiVersion}`);
  return kind === meant.kind ? checkObject(meant, object) : wrong("kind", `write ${meant.kind}`);
}
