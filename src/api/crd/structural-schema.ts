import { z } from "zod";
import type { FieldMarks } from "../shared/fields.ts";

/** A node of an OpenAPI v3 schema in a CustomResourceDefinition. */
export interface Structural {
  type?: string;
  properties?: Record<string, Structural>;
  items?: Structural;
  additionalProperties?: Structural;
  required?: string[];
  [keyword: string]: unknown;
}

/**
 * Converts a zod type into a structural schema, as the API server requires. It supports only the zod types used here: the API server
 * rejects types that zod writes with `anyOf` or `oneOf` (unions, tuples), and so does the test of the CRD.
 */
export function structuralSchema(type: z.ZodType): Structural {
  const { $schema: _schema, ...schema } = z.toJSONSchema(type, {
    target: "openapi-3.0",
    io: "input",
    unrepresentable: "any",
  }) as Structural;
  return tidy(schema);
}

/** The bounds that `z.int()` adds; they are redundant with the format. */
const safe = [Number.MIN_SAFE_INTEGER, Number.MAX_SAFE_INTEGER] as const;

/** The API server knows none of these. */
const marks: Readonly<Record<keyof FieldMarks, true>> = {
  support: true,
  onRemoval: true,
  usual: true,
  reportedAsOne: true,
  enabledBy: true,
  knownKeys: true,
};

function tidy(schema: Structural): Structural {
  const {
    type,
    description,
    nullable,
    pattern,
    minimum,
    maximum,
    properties,
    items,
    additionalProperties,
    propertyNames: _names,
    ...rest
  } = schema;
  return {
    ...(type === undefined ? {} : { type }),
    ...(description === undefined ? {} : { description }),
    ...(nullable === undefined ? {} : { nullable }),
    ...Object.fromEntries(Object.entries(rest).filter(([keyword]) => !(keyword in marks))),
    // only JavaScript requires an escaped slash
    ...(typeof pattern === "string" ? { pattern: pattern.replaceAll("\\/", "/") } : {}),
    ...(minimum === undefined || minimum === safe[0] ? {} : { minimum }),
    ...(maximum === undefined || maximum === safe[1] ? {} : { maximum }),
    ...(properties === undefined
      ? {}
      : { properties: Object.fromEntries(Object.entries(properties).map(([name, value]) => [name, tidy(value)])) }),
    ...(items === undefined ? {} : { items: tidy(items) }),
    // zod sets `additionalProperties: false` for closed objects; the API server prunes unknown fields instead
    ...(typeof additionalProperties === "object" ? { additionalProperties: tidy(additionalProperties) } : {}),
  };
}
