import type { ValueType } from "./value-types.ts";

/** What people write for a value that they do not set. Helm itself removes a default for null. */
const empty = { enum: [null, "", [], {}, false] };

const textLike = (pattern: string) => ({ type: "string", pattern });
const anyCase = (words: string) =>
  words.replaceAll(/[a-z]/g, (letter) => `[${letter}${letter.toUpperCase()}]`);

/**
 * A type, and other forms that the templates convert to it. With `else`, Helm's error names only
 * the type.
 */
const typeWith = (type: string | readonly string[], ...forms: readonly object[]) => ({
  if: { anyOf: [empty, ...forms] },
  else: { type },
});

const flag = typeWith("boolean", textLike(`^(${anyCase("true|false|yes|no|on|off")}|0|1)$`), {
  enum: [0, 1],
});

const definitions: Readonly<Record<ValueType["is"], object>> = {
  group: typeWith("object"),
  map: typeWith("object"),
  list: typeWith("array"),
  flag,
  switch: flag,
  integer: typeWith("integer", textLike("^-?[0-9]+$")),
  number: typeWith("number", textLike("^-?[0-9]+([.][0-9]+)?$")),
  quantity: typeWith(["number", "string"]),
  // a tag such as 1.2 is a number in YAML
  name: typeWith("string", { type: "number" }),
  text: typeWith("string", { type: ["number", "boolean"] }),
  any: {},
};

/**
 * The JSON schema of a chart's values: `helm lint` and `helm install` refuse a value that the
 * templates cannot convert to its type. Unknown values are allowed, because users keep old ones in
 * their files.
 */
export function valuesSchema(type: ValueType): object {
  return { $schema: "http://json-schema.org/draft-07/schema#", definitions, ...schemaOf(type) };
}

function schemaOf({ is, fields, each, mayBeText }: ValueType): object {
  const own =
    mayBeText === true ? typeWith("object", { type: "string" }) : { $ref: `#/definitions/${is}` };
  if (fields === undefined && each === undefined) return own;
  const properties = Object.entries(fields ?? {}).map(([name, field]) => [name, schemaOf(field)]);
  return {
    // this draft ignores the neighbors of $ref
    allOf: [own],
    ...(fields === undefined ? {} : { properties: Object.fromEntries(properties) }),
    ...(each === undefined
      ? {}
      : { [is === "list" ? "items" : "additionalProperties"]: schemaOf(each) }),
  };
}
