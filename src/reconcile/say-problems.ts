import type { SpecProblem } from "../api/shared/spec-problem.ts";

/** The condition message for invalid fields of any kind's spec. */
export function sayProblems(problems: readonly SpecProblem[]): string {
  return problems
    .map(
      ({ field, value, message }) =>
        `${field === "metadata.name" ? "" : "spec."}${field} is ${JSON.stringify(value ?? undefined) ?? "not set"}: ${message}`,
    )
    .join("; ");
}
