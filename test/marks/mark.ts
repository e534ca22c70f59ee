/** Where a mark stands. The key of an entry in a ConfigMap is `NAME/KEY`. */
export type Place =
  | "label"
  | "annotation"
  | "finalizer"
  | "ConfigMap"
  | "key of a Secret"
  | "config-key"
  | "tag in RGW"
  | "on a disk"
  | "other";

/** What a mark can be to the operator. */
export const natures = {
  derived: "The operator derives these marks from the spec, from Kubernetes or from Ceph.",
  identity:
    "These records store facts about an object that the operator could not find out in any other way later.",
  ownership:
    "These records say who has created an object or made a change, so that the operator undoes only its own changes.",
  progress:
    "These records say how far an operation has progressed. None says which step comes next. Each covers an act that the operator cannot observe afterwards. The first three protect data and keys, and the others protect availability.",
  unfinished:
    "These are no notes about an operation, but parts of the operation itself. A later pass finds them, and finishes the work.",
  input: "Users or other programs set these marks. The operator only reads them.",
} as const;

export type Nature = keyof typeof natures;

interface Described {
  readonly place: Place;
  /** `*` stands for any text. */
  readonly keys: readonly string[];
  /** What has it. */
  readonly on: string;
  readonly says: string;
}

/** A mark that a later pass reads, and cannot write again once it is lost. */
export interface RecordMark extends Described {
  readonly is: "identity" | "ownership" | "progress" | "unfinished";
  readonly ifLost: string;
}

/** Something that the operator writes or reads, apart from specs, Pods and settings of Ceph. */
export type Mark = RecordMark | (Described & { readonly is: "derived" | "input" });

/** The keys of these marks, as one pattern for a whole key. */
export function patternOf(marks: readonly Mark[]): RegExp {
  const patterns = marks
    .flatMap(({ keys }) => keys)
    .map((key) => key.replaceAll(".", "\\.").replaceAll("*", ".*"));
  return new RegExp(`^(?:${patterns.join("|")})$`);
}
