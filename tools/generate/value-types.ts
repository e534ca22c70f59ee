/** The schema of a field in a CRD, as far as this file reads it. */
export interface FieldSchema {
  readonly type?: string;
  readonly properties?: Readonly<Record<string, FieldSchema>>;
  readonly items?: FieldSchema;
  readonly additionalProperties?: FieldSchema | boolean;
  readonly "x-kubernetes-int-or-string"?: boolean;
}

/**
 * The type of a chart's value. `templates/_values.tpl` converts what a user wrote to it.
 *
 * - `group`: a map that templates read; `map`: one that they pass on
 * - `name`: text that templates read, where `false` means unset; `text`: text that they pass on
 * - `flag`: a boolean; `switch`: one for which any text is true, as in Rook's charts
 */
export interface ValueType {
  readonly is:
    | "group"
    | "map"
    | "list"
    | "flag"
    | "switch"
    | "integer"
    | "number"
    | "quantity"
    | "name"
    | "text"
    | "any";
  readonly fields?: Readonly<Record<string, ValueType>>;
  /** Of the elements of a list, or of the values of a map with keys of the user's choice. */
  readonly each?: ValueType;
  /** Whether a map can also be YAML in a string. */
  readonly mayBeText?: true;
}

interface ChartValues {
  readonly defaults: unknown;
  /** Values for defaults that are empty, which do not show their types. */
  readonly examples: unknown;
  /**
   * The schemas of values that are fields of a CRD, by path. `[]` in a path stands for the elements
   * of a list.
   */
  readonly fields: Readonly<Record<string, FieldSchema>>;
}

/** Maps of text with keys of the user's choice. */
const marks = /(^|\.)(annotations|labels|nodeSelector|operatorPodLabels)$/;
/** Maps whose content the templates or the API server check. */
const open =
  /(^|\.)(affinity|containerSecurityContext|defaults|parameters|podSecurityContext|prometheusRuleOverrides|resources|spec)$/;
/**
 * Rook's charts take "false" for true. To read it as false here would change a class, or delete
 * what runs, in the move from Rook.
 */
const switches = /^(rbacEnable|crds\.enabled|csi\.installCsiOperator)$|Class\.(enabled|isDefault)$/;
/** Rook's chart renders these labels only if they are a string. */
const textualMap = "cephBlockPools[].storageClass.labels";

type ValueMap = Readonly<Record<string, unknown>>;

const isMap = (value: unknown): value is ValueMap =>
  typeof value === "object" && value !== null && !Array.isArray(value);

/**
 * The types of a chart's values.
 *
 * @throws if neither a default nor an example shows the type of a value
 */
export function valueTypes({ defaults, examples, fields }: ChartValues): ValueType {
  const typeOf = (value: unknown, path: string): ValueType => {
    const field = fields[path];
    if (field !== undefined) return typeOfField(field);
    if (value === null || value === undefined)
      throw new Error(`${path} is empty: test/charts/all-values needs an example`);
    // templates read only the elements of the lists of Ceph's objects
    const isPassedOn = path.replace(/^ceph\w+\[\]/, "").includes("[]");
    if (Array.isArray(value)) return { is: "list", each: typeOf(value[0], `${path}[]`) };
    if (typeof value === "boolean") return { is: switches.test(path) ? "switch" : "flag" };
    if (typeof value === "number") return { is: "integer" };
    if (!isMap(value)) return { is: isPassedOn ? "text" : "name" };
    if (marks.test(path))
      return {
        is: "map",
        each: { is: "text" },
        ...(path === textualMap ? { mayBeText: true } : {}),
      };
    if (open.test(path)) return { is: "map" };
    const below = Object.entries(value).map(([key, item]) => [
      key,
      typeOf(item, path === "" ? key : `${path}.${key}`),
    ]);
    return { is: isPassedOn ? "map" : "group", fields: Object.fromEntries(below) };
  };
  return typeOf(withExamples(defaults, examples), "");
}

/**
 * The values with an example for each that is empty or missing. Of a list, only the first element.
 */
function withExamples(value: unknown, example: unknown): unknown {
  if (
    value === undefined ||
    value === null ||
    (typeof value === "object" && Object.keys(value).length === 0)
  )
    return example ?? value;
  if (Array.isArray(value))
    return [withExamples(value[0], Array.isArray(example) ? example[0] : undefined)];
  if (!isMap(value)) return value;
  const examples = isMap(example) ? example : {};
  const keys = new Set([...Object.keys(value), ...Object.keys(examples)]);
  return Object.fromEntries([...keys].map((key) => [key, withExamples(value[key], examples[key])]));
}

const fieldTypes: Readonly<Record<string, ValueType["is"]>> = {
  array: "list",
  boolean: "flag",
  integer: "integer",
  number: "number",
  object: "map",
  string: "text",
};

function typeOfField({
  type = "",
  properties,
  items,
  additionalProperties,
  ...extensions
}: FieldSchema): ValueType {
  const below = Object.entries(properties ?? {}).map(([key, field]) => [key, typeOfField(field)]);
  const each = typeof additionalProperties === "object" ? additionalProperties : items;
  return {
    is:
      extensions["x-kubernetes-int-or-string"] === true ? "quantity" : (fieldTypes[type] ?? "any"),
    ...(below.length === 0 ? {} : { fields: Object.fromEntries(below) }),
    ...(each === undefined ? {} : { each: typeOfField(each) }),
  };
}
