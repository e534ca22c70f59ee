/** The operator for which the checks judge. */
export type Operator = "jackdaw" | "rook";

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
}
