/** A field of a spec with an invalid value. */
export interface SpecProblem {
  /** Its path below `spec`. */
  readonly field: string;
  /** Its value, any JSON; undefined or null if it is not set. */
  readonly value: unknown;
  /** What a valid value looks like. */
  readonly message: string;
}
