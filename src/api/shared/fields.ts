import { z } from "zod";

// Each function creates an optional field with its description, so that a schema reads as a list of fields.

export const flag = (description: string) => z.boolean().describe(description).optional();

export const text = (description: string) => z.string().describe(description).optional();

export const texts = (description: string) => z.array(z.string()).describe(description).optional();

/** A string that the API server validates against a pattern. */
export const textLike = (pattern: string, description: string) => z.string().regex(new RegExp(pattern)).describe(description).optional();

/** An enum of strings. */
export const oneOf = <const T extends readonly [string, ...string[]]>(words: T, description: string) =>
  z.enum(words).describe(description).optional();

/** An integer; `format` is its size where Rook's CRD has one. */
export const whole = (description: string, limits: { minimum?: number; maximum?: number; format?: "int32" | "int64" } = {}) =>
  z
    .int()
    .meta({ ...limits, description })
    .optional();

/** A TCP port; with `from` 0, the value 0 means the default port. */
export const port = (description: string, from: 0 | 1 = 0) => whole(description, { minimum: from, maximum: 65_535 });

/** A ratio from 0 to 1. */
export const ratio = (description: string) => z.number().min(0).max(1).describe(description).nullable().optional();

/** A map of strings. */
export const textMap = (description: string) => z.record(z.string(), z.string()).describe(description).nullable().optional();

/** CEL validation rules for the API server; a rule with `oldSelf` compares with the previous value. */
export const rules = (...validations: readonly { readonly rule: string; readonly message: string }[]) => ({
  "x-kubernetes-validations": validations,
});

/**
 * For an object whose unknown fields the API server keeps, as with Rook's CRD: a strict apply does not refuse them, and the operator reports
 * them as without effect.
 */
export const keepsUnknown = { "x-kubernetes-preserve-unknown-fields": true } as const;
