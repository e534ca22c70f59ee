import { z } from "zod";
import { type Structural, toStructural } from "../../../library/runtime/index.ts";
import type { FieldMarks } from "../shared/fields.ts";

/**
 * Converts a zod type into a structural schema, without the marks of its fields. @throws
 * ConfigurationError for a union
 */
export function structuralSchema(type: z.ZodType): Structural {
  const schema = z.toJSONSchema(type, {
    target: "openapi-3.0",
    io: "input",
    unrepresentable: "any",
    // the API server refuses null for an enum even if the enum has it, so the enum must not offer it
    override: ({ jsonSchema }) => {
      if (jsonSchema.enum) jsonSchema.enum = jsonSchema.enum.filter((value) => value !== null);
    },
  }) as Structural;
  return toStructural(withoutMarks(schema), "schema");
}

/** The API server knows none of these. */
const marks: Readonly<Record<keyof FieldMarks, true>> = {
  support: true,
  onRemoval: true,
  usual: true,
  reportedAsOne: true,
  enabledBy: true,
  knownKeys: true,
};

function withoutMarks({
  properties,
  items,
  additionalProperties,
  ...rest
}: Structural): Structural {
  const fields = Object.entries(properties ?? {}).map(([name, value]) => [
    name,
    withoutMarks(value),
  ]);
  return {
    ...Object.fromEntries(Object.entries(rest).filter(([keyword]) => !(keyword in marks))),
    ...(properties === undefined ? {} : { properties: Object.fromEntries(fields) }),
    ...(items === undefined ? {} : { items: withoutMarks(items) }),
    ...(typeof additionalProperties === "object"
      ? { additionalProperties: withoutMarks(additionalProperties) }
      : {}),
  };
}
