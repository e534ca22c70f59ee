import type { Deployment, KubeObject } from "../../../library/kube/index.ts";
import type { SimResource } from "../../../library/simkube/index.ts";
import { names } from "../../../operator/daemons/names.ts";
import { isJackdaw } from "../../../operator/daemons/operator-deployment.ts";
import { sayObjects } from "../../../operator/text.ts";
import { operatorName } from "../../cluster/operator.ts";
import { type Acceptance, applyAcceptances } from "./accepted.ts";
import { toolboxFindings, valueFindings } from "./chart.ts";
import { type Completeness, checkObject, type Question } from "./check-object.ts";
import { checkDrivers } from "./drivers.ts";
import { hazardFindings } from "./file-hazards.ts";
import type { FieldFinding, Operator } from "./finding.ts";
import { overrideFilesOf } from "./generators.ts";
import type { ManifestFile } from "./read-files.ts";
import {
  classFindings,
  clustersFor,
  externalFindings,
  homelessFindings,
  hostFindings,
  indexStorage,
  isCephClass,
  mistypedParameters,
  repetitionsIn,
  type StorageIndex,
} from "./references.ts";
import { checkRemediation } from "./remediation.ts";
import { openRepository, type Unchecked, writtenOf } from "./repository.ts";
import { cephOfOtherRook, rookChartFindings, unknownImage } from "./rook-chart.ts";
import { type Unit, unitsOf } from "./units.ts";
import { unknownPaths } from "./unknown-values.ts";
import { locate, type Place, type Written } from "./written.ts";

/** A finding with its place. */
export interface FileFinding extends FieldFinding, Place {
  /** `CephCluster/rook-ceph`; undefined if the text is no YAML, or a value of the chart. */
  readonly object?: string | undefined;
}

/** The result of `jackdaw check -f`, and its JSON. Lists are in the order of files and lines. */
export interface FilesResult {
  readonly files: number;
  /**
   * The number of objects of the operator's kinds, also those that values describe, and of
   * StorageClasses that it compared with them.
   */
  readonly checked: number;
  /** The number of other documents. */
  readonly passedOver: number;
  readonly findings: readonly FileFinding[];
  /** The warnings that a comment or an annotation accepts by their code alone. */
  readonly accepted: readonly FileFinding[];
  /** The words of comments that accept nothing, in files without a syntax error. */
  readonly staleAcceptances: readonly Acceptance[];
  /** The CephClusters among the objects, without patches. */
  readonly clusters: readonly (Place & { readonly name: string })[];
  readonly unchecked: readonly Unchecked[];
  /** Whether the files install Rook's operator or charts. */
  readonly hasRook: boolean;
}

/**
 * Checks the objects of these kinds in these files, and those that the cluster's chart makes of
 * values in them, without a cluster.
 */
export async function checkFiles(
  files: readonly ManifestFile[],
  resources: readonly SimResource[],
  operator: Operator = "jackdaw",
): Promise<FilesResult> {
  const repository = openRepository(files);
  const { units, strays } = unitsOf(repository, operator);
  const releases = units.flatMap(({ release }) => release ?? []);
  const unread = [
    ...repository.documents.filter((each) => "error" in each),
    ...releases.flatMap((release) => release.unread),
  ];
  const missing: Unchecked[] = [
    ...unread.flatMap(({ isTemplate, place }) =>
      isTemplate ? [{ ...place, message: "a template; check what it renders" }] : [],
    ),
    ...releases.flatMap((release) => release.missing),
  ];
  const { checked, findings, gaps } = await checkUnits(units, {
    resources,
    operator,
    hasAll: missing.length === 0,
  });
  const ofFiles = [
    ...unread.flatMap(({ isTemplate, place, error }) =>
      isTemplate ? [] : [{ ...place, ...syntaxError, message: error }],
    ),
    ...releases.flatMap((release) => [
      ...valueFindings(release, operator),
      ...toolboxFindings(release),
      ...(operator === "rook" ? rookChartFindings(release) : []),
    ]),
    ...(operator === "rook" ? units.flatMap(cephOfOtherRook) : []),
    ...strays,
  ];
  const unopened = files.flatMap(({ name, unread: why }) =>
    why === undefined ? [] : [{ file: name, line: 1, column: 1, message: why }],
  );
  const used = units.filter(({ objects }) => objects.some((each) => checked.has(each)));
  const clusters = used
    .flatMap(({ form, objects }) => (form === "patch" ? [] : objects))
    .filter((each) => checked.has(each) && each.at("kind").text === "CephCluster")
    .map((each) => ({ ...each.place, name: each.at("metadata", "name").text }));
  const sources = new Set(
    used.flatMap(({ source, release }) => [source, ...(release?.layers ?? [])]),
  );
  const documents = writtenOf(repository.documents);
  const unreadOverrides = documents
    .flatMap(overrideFilesOf)
    .filter((path) => repository.confAt(path) === undefined)
    .map(({ text, place }) => ({
      ...place,
      message: `ConfigMap/${names.override}: the file ${text}, which the command could not read`,
    }));
  const unknownImages = operator === "rook" ? units.flatMap(unknownImage) : [];
  const drivers = checkDrivers(repository, units, operator);
  const flux = checkRemediation(repository, units, operator);
  const all = inOrder<FileFinding>(
    [...ofFiles, ...findings, ...drivers.findings, ...flux.findings],
    files,
  );
  const { open, hidden, stale } = applyAcceptances(all, files);
  // a document with a syntax error has no other findings, which its comments could accept
  const broken = new Set(all.flatMap(({ type, file }) => (type === "syntax" ? file : [])));
  return {
    files: files.length,
    checked: checked.size,
    passedOver:
      repository.others +
      documents.filter((each) => !checked.has(each) && !sources.has(each)).length,
    findings: open,
    accepted: hidden.map((finding) => ({ ...finding, isHidden: undefined })),
    staleAcceptances: stale.filter(({ file }) => !broken.has(file)),
    clusters: inOrder(clusters, files),
    unchecked: inOrder(
      [
        ...unopened,
        ...unreadOverrides,
        ...missing,
        ...units.flatMap(guessedChart),
        ...gaps,
        ...unknownImages,
        ...drivers.gaps,
        ...flux.gaps,
      ],
      files,
    ),
    hasRook:
      files.some(({ text }) => /charts\.rook\.io|ghcr\.io\/rook\//.test(text)) ||
      documents.some(isRook),
  };
}

interface Judging {
  readonly resources: readonly SimResource[];
  readonly operator: Operator;
  /** Whether no template and no missing values may describe further objects. */
  readonly hasAll: boolean;
}

async function checkUnits(units: readonly Unit[], { resources, operator, hasAll }: Judging) {
  const patches = units.flatMap(({ form, objects }) => (form === "patch" ? objects : []));
  const ofCeph = units
    .flatMap(({ objects }) => objects)
    .filter((each) => each.at("kind").text.startsWith("Ceph"));
  const clusters = units.flatMap(({ form, objects }) =>
    form === "patch" ? [] : objects.filter(isCluster),
  );
  const wholeClusters = new Set(
    units.flatMap((unit) =>
      unit.objects.filter(
        (each) => isCluster(each) && completenessOf(each, unit, patches) === "whole",
      ),
    ),
  );
  const allStorage = indexStorage(ofCeph);
  const checked = new Set<Written>();
  const findings: FileFinding[] = [];
  const gaps: Unchecked[] = [];
  const add = (object: Written, finding: FieldFinding) =>
    findings.push({
      ...locate(object, finding.field ?? ""),
      object: titleOf(object) || undefined,
      ...finding,
    });
  for (const unit of units) {
    // the chart's classes come with their storage, whatever else is missing
    const storage = hasAll || unit.release !== undefined ? allStorage : indexStorage([]);
    for (const object of unit.objects) {
      const completeness = completenessOf(object, unit, patches);
      const [first, ...others] = clustersFor(object, clusters);
      const sibling = unit.release && unit.objects.find(isCluster);
      const cluster = isCluster(object)
        ? object
        : (sibling ?? (others.length === 0 ? first : undefined));
      const found = await findingsOf(object, storage, {
        resources,
        operator,
        completeness,
        isPartial: completeness !== "whole",
        cluster,
        placeOfDefaults: unit.release?.place,
      });
      if (found === undefined) continue;
      checked.add(object);
      const isWhole = hasAll && completeness === "whole";
      const amongOthers = [
        ...(isWhole ? homelessFindings(object, clusters) : []),
        ...(isWhole && cluster && wholeClusters.has(cluster) ? hostFindings(object, cluster) : []),
        ...(isWhole && cluster && operator === "jackdaw" ? externalFindings(object, cluster) : []),
      ];
      for (const finding of [...found, ...amongOthers]) add(object, finding);
      gaps.push(...gapsOf(object, unit));
    }
    const whole = unit.form === "whole" ? unit.objects.filter((each) => checked.has(each)) : [];
    for (const [object, finding] of repetitionsIn(whole)) add(object, finding);
  }
  return { checked, findings, gaps };
}

const isCluster = (object: Written) => object.at("kind").text === "CephCluster";

/** Undefined for an object that does not concern Ceph, or about which the files tell nothing. */
async function findingsOf(
  object: Written,
  storage: StorageIndex,
  question: Question,
): Promise<FieldFinding[] | undefined> {
  if (titleOf(object) === `ConfigMap/${names.override}`)
    return hazardFindings(object, withTexts(object, "data"), question);
  if (!isCephClass(object)) return checkObject(object, question);
  const own = [
    ...mistypedParameters(object),
    ...hazardFindings(object, withTexts(object, "parameters"), question),
  ];
  const compared = classFindings(object, storage);
  return compared === undefined && own.length === 0 ? undefined : [...own, ...(compared ?? [])];
}

/** An object of Kubernetes' own kinds in which this field is a map of texts, as hazards expect. */
function withTexts(object: Written, field: string): KubeObject {
  const texts = Object.entries(object.at(field).fields).map(([key, { text, value }]) => [
    key,
    typeof value === "number" ? String(value) : text,
  ]);
  return { ...(object.value as KubeObject), [field]: Object.fromEntries(texts) };
}

const syntaxError = { severity: "error", type: "syntax" } as const;

const titleOf = (object: Written) =>
  [object.at("kind").text, object.at("metadata", "name").text].filter(Boolean).join("/");

const isRook = (object: Written) =>
  titleOf(object) === `Deployment/${operatorName}` &&
  object.at("spec", "template", "spec", "containers", "0", "image").text !== "" &&
  !isJackdaw(object.value as Deployment);

function completenessOf(
  object: Written,
  { form, release }: Unit,
  patches: readonly Written[],
): Completeness {
  if (form !== "whole") return "partial";
  const isTarget = (patch: Written) => {
    // the name of a target may be a regular expression
    const name = patch.at("metadata", "name").text;
    return (
      patch.at("kind").text === object.at("kind").text &&
      (!/^[\w-]+$/.test(name) || name === object.at("metadata", "name").text)
    );
  };
  return (release?.missing.length ?? 0) > 0 || patches.some(isTarget) ? "base" : "whole";
}

/** Values that no release names get fewer rules, since a user's own chart may read them too. */
function guessedChart({ form, release }: Unit): Unchecked[] {
  if (form === "patch" || release === undefined || release.isNamed) return [];
  const message =
    "unknown keys and the chart's version; nothing specifies the chart of these values, so the command has assumed rook-ceph-cluster";
  return [{ ...release.place, message }];
}

/** What the check of an object has left open. */
function gapsOf(object: Written, { form }: Unit): Unchecked[] {
  const gap = (place: Place, what: string) => [
    { ...place, message: `${titleOf(object)}: ${what}` },
  ];
  if (form === "patch")
    return gap(object.place, "the result of this patch; its own fields are checked");
  if (form === "template")
    return gap(object.place, "what this template renders; its fixed fields are checked");
  const paths = unknownPaths(object).filter((path) =>
    /^(spec|parameters\.(pool|dataPool|fsName|objectStoreName)$)/.test(path),
  );
  const [first] = paths;
  return first === undefined
    ? []
    : gap(locate(object, first), `variables or encrypted values in ${sayObjects(paths)}`);
}

/** Ready to print, and without repetitions, which arise where several releases share values. */
function inOrder<T extends Place>(list: readonly T[], files: readonly ManifestFile[]): T[] {
  const ranks = new Map(files.map(({ name }, index) => [name, index]));
  const rankOf = ({ file }: Place) => ranks.get(file) ?? 0;
  // `withoutActions` has put these in the place of a template's actions
  const texts = list.map((each) => JSON.stringify(each).replaceAll(/\$\(_+\)/g, "{{…}}"));
  const unique = [...new Set(texts)].map((text) => JSON.parse(text) as T);
  return unique.sort((a, b) => rankOf(a) - rankOf(b) || a.line - b.line || a.column - b.column);
}
