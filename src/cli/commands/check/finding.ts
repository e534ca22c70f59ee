import type { HazardCode } from "../../../operator/hazards/find-hazards.ts";

export type { Operator } from "../../../operator/hazards/hazard.ts";

/** The codes of warnings about files that are no hazards. */
export type FileWarningCode =
  | "UnknownField"
  | "InvalidValue"
  | "NoEffect"
  | "MisspelledOption"
  | "ValuesNotRead"
  | "KeyRenderedTwice"
  | "OverrideUnderFlux"
  | "FluxUndoesOnTimeout"
  | "FluxUninstallsOnFailure"
  | "UnsupportedCeph"
  | "StorageNotInFiles"
  | "DriverNotInFiles"
  | "DriverWithoutSnapshots"
  | "NamespaceWithoutCluster"
  | "DaemonsOfExternalCluster"
  | "TooFewNodes"
  | "NameRepeated";

/** What is wrong with one field of a manifest. */
export interface FieldFinding {
  /**
   * `error`: Kubernetes or the operator refuses the value. `warning`: it does not do what it says,
   * or is dangerous.
   */
  readonly severity: "error" | "warning";
  /**
   * `syntax`: no YAML. `schema`: the API server refuses it. `rule`: the operator objects. `effect`:
   * the operator ignores it. `danger`: it puts data at risk. `reference`: it does not fit the other
   * objects.
   */
  readonly type: "syntax" | "schema" | "rule" | "effect" | "danger" | "reference";
  /** From the object's root: `spec.mon.count`. */
  readonly field?: string | undefined;
  /** Names the field. */
  readonly message: string;
  /** Every warning has one, by which a comment accepts it. An error has none. */
  readonly code?: HazardCode | FileWarningCode | undefined;
  /** What `CODE=CAUSE` must name to accept the warning; undefined if it has only its code. */
  readonly cause?: string | undefined;
  /** Set if an annotation accepts it by its code alone. The JSON does not have it. */
  readonly isHidden?: true | undefined;
}

/** A warning about a field. */
export function warning(
  code: HazardCode | FileWarningCode,
  type: FieldFinding["type"],
  field: string,
  message: string,
): FieldFinding {
  return { severity: "warning", type, field, message, code };
}
