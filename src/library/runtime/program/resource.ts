import { ConfigurationError } from "../../kube/credentials/configuration-error.ts";
import type { CustomResourceDefinition } from "../../kube/kinds.ts";
import type { Kind, KubeObject, ObjectMeta } from "../../kube/object.ts";
import { TerminalError } from "../controller/terminal-error.ts";
import type { Condition } from "../pass/conditions.ts";
import { buildCrd, type CrdParts, type PrinterColumn } from "./crd.ts";
import { type Structural, toStructural, withoutNullableEnums } from "./structural-schema.ts";

/**
 * A schema of zod 4.2 or later. Only its Standard Schema interface is used, so the runtime does not
 * load zod.
 */
export interface Schema<Input = unknown, Output = Input> {
  readonly "~standard": {
    readonly types?: { readonly input: Input; readonly output: Output } | undefined;
    readonly validate: (value: unknown) => Validated<Output> | Promise<Validated<Output>>;
    readonly jsonSchema: { readonly input: ToJsonSchema; readonly output: ToJsonSchema };
  };
}

type ToJsonSchema = (options: {
  readonly target: "openapi-3.0";
  readonly libraryOptions?: Record<string, unknown>;
}) => Record<string, unknown>;

type Validated<Output> =
  { readonly value: Output; readonly issues?: undefined } | { readonly issues: readonly Issue[] };

interface Issue {
  readonly message: string;
  readonly path?: readonly (PropertyKey | { readonly key: PropertyKey })[] | undefined;
}

/** What `defineResource` needs to know of a kind. */
export interface ResourceOptions<Input, Spec, Status> {
  /** A domain: `example.org`. */
  readonly group: string;
  /** `v1` if absent. */
  readonly version?: string;
  /** UpperCamelCase. */
  readonly kind: string;
  /** The English plural of the kind in lower case if absent. */
  readonly plural?: string;
  readonly shortNames?: readonly string[];
  /** `Namespaced` if absent. */
  readonly scope?: "Namespaced" | "Cluster";
  /** For `kubectl explain`. */
  readonly description?: string;
  /** Of the CRD. A group in `k8s.io` or `kubernetes.io` needs `api-approved.kubernetes.io`. */
  readonly annotations?: Readonly<Record<string, string>>;
  /** May have defaults and refinements, but no transforms: its output is stored. */
  readonly spec: Schema<Input, Spec>;
  /**
   * The fields besides `conditions` and `observedGeneration`, which every status has. All become
   * optional.
   */
  readonly status?: Schema<unknown, Status>;
  /** Shown after Ready, and before the age and the message. */
  readonly columns?: readonly PrinterColumn[];
}

/** An object of a kind from `defineResource`. */
export interface CustomObject<Spec, Status = unknown> extends KubeObject {
  spec: Spec;
  status?: Partial<Status> & { conditions?: Condition[]; observedGeneration?: number };
}

/** A kind with its schema. It is accepted wherever a `Kind` is. */
export interface Resource<T extends CustomObject<unknown> = CustomObject<unknown>, Input = never>
  extends Kind<T> {
  /**
   * Its CustomResourceDefinition. @throws ConfigurationError if Kubernetes cannot describe a field
   */
  crd(): CustomResourceDefinition;
  /**
   * Checks a spec, and fills in its defaults. @throws TerminalError that names each invalid field
   */
  parse(spec: unknown): T["spec"];
  /**
   * An object to create; in the namespace `default` unless `metadata` has one. @throws
   * TerminalError like `parse`
   */
  build(metadata: ObjectMeta & { name: string }, spec: Input): T;
}

/** The type of a kind's objects: `type Widget = ObjectOf<typeof Widget>`. */
export type ObjectOf<K extends Kind> = NonNullable<K["objectType"]>;

/**
 * Defines a custom kind: its TypeScript type, its CRD and its validation come from one schema. The
 * API server makes the checks that a CRD can express. A controller makes the others before each
 * pass, and reports them in the condition `Ready`.
 *
 * @throws ConfigurationError if Kubernetes would reject a name
 * @example
 * const Widget = defineResource({
 *   group: "example.org",
 *   kind: "Widget",
 *   spec: z.object({ size: z.int().min(1).default(1) }),
 *   status: z.object({ url: z.string() }),
 * });
 * await kube.create(Widget, Widget.build({ name: "web" }, { size: 3 }));
 */
export function defineResource<Input, Spec, Status = unknown>(
  options: ResourceOptions<Input, Spec, Status>,
): Resource<CustomObject<Spec, Status>, Input> {
  const { group, version = "v1", kind, plural = pluralOf(kind), scope = "Namespaced" } = options;
  check(
    "group",
    group,
    /^[a-z0-9][a-z0-9-]*(\.[a-z0-9][a-z0-9-]*)+$/,
    "a domain in lower case, such as example.org",
  );
  check("version", version, /^[a-z][a-z0-9]*$/, "a name such as v1 or v1alpha1");
  check("kind", kind, /^[A-Z][A-Za-z0-9]*$/, "UpperCamelCase, such as MailQueue");
  check("plural", plural, /^[a-z][a-z0-9-]*$/, "lower case, such as widgets");
  if ((options.spec as Partial<Schema> | undefined)?.["~standard"]?.jsonSchema === undefined)
    throw new ConfigurationError(
      `The spec of ${kind} has no JSON Schema; use z.object(…) of zod 4.2 or later, not of zod/mini.`,
    );
  const apiVersion = `${group}/${version}`;
  const namespaced = scope === "Namespaced";
  const parse = (spec: unknown): Spec => {
    const result = validate(options.spec, spec ?? {});
    if (result.issues === undefined) return result.value;
    throw new TerminalError(result.issues.map(formatIssue).join("; "), { reason: "InvalidSpec" });
  };
  return {
    apiVersion,
    kind,
    plural,
    namespaced,
    keepsManagers: true,
    crd: () => crdOf(options, { apiVersion, names: { kind, plural }, scope }),
    parse,
    build: (metadata, spec) => ({
      apiVersion,
      kind,
      metadata: namespaced ? { namespace: "default", ...metadata } : metadata,
      spec: parse(spec),
    }),
  };
}

/**
 * Whether a kind comes from `defineResource`.
 *
 * @example const crds = [Widget, ConfigMap].flatMap((kind: Kind) => (isResource(kind) ? [kind.crd()] : []));
 */
export function isResource(kind: Kind): kind is Resource {
  return "crd" in kind;
}

function check(field: string, value: string, pattern: RegExp, wanted: string): void {
  if (!pattern.test(value))
    throw new ConfigurationError(
      `The ${field} of a resource is ${JSON.stringify(value)}; use ${wanted}.`,
    );
}

function pluralOf(kind: string): string {
  const word = kind.toLowerCase();
  if (word.endsWith("y") && !/(a|e|o|u)y$/.test(word)) return `${word.slice(0, -1)}ies`;
  return /(s|x|z|ch|sh)$/.test(word) ? `${word}es` : `${word}s`;
}

function validate<Output>(schema: Schema<unknown, Output>, value: unknown): Validated<Output> {
  const result = schema["~standard"].validate(value);
  if ("then" in result)
    throw new ConfigurationError(
      "The schema of a spec has an asynchronous check; make it in the reconciler.",
    );
  return result;
}

function formatIssue({ path = [], message }: Issue): string {
  const keys = path.map((part) => (typeof part === "object" ? part.key : part));
  return `spec${keys.map((key) => (typeof key === "number" ? `[${key}]` : `.${String(key)}`)).join("")}: ${message}`;
}

function crdOf(
  options: ResourceOptions<unknown, unknown, unknown>,
  parts: Pick<CrdParts, "apiVersion" | "names" | "scope">,
): CustomResourceDefinition {
  const { kind, shortNames = [], description, annotations } = options;
  const spec = structuralOf(options.spec, `${kind}.spec`);
  const mayBeAbsent = (spec.required ?? []).length === 0;
  const fields = options.status && structuralOf(options.status, `${kind}.status`).properties;
  const ready = '.status.conditions[?(@.type=="Ready")]';
  const schema = {
    type: "object",
    ...(description === undefined ? {} : { description }),
    ...(mayBeAbsent ? {} : { required: ["spec"] }),
    properties: {
      apiVersion: { type: "string" },
      kind: { type: "string" },
      metadata: { type: "object" },
      // the API server fills in defaults only inside objects that exist
      spec:
        mayBeAbsent && validate(options.spec, {}).issues === undefined
          ? { ...spec, default: {} }
          : spec,
      status: {
        type: "object",
        properties: {
          ...fields,
          observedGeneration: { type: "integer" },
          conditions: conditionsSchema(),
        },
      },
    },
  };
  const columns: PrinterColumn[] = [
    { name: "Ready", type: "string", jsonPath: `${ready}.status` },
    ...(options.columns ?? []),
    { name: "Age", type: "date", jsonPath: ".metadata.creationTimestamp" },
    { name: "Message", type: "string", jsonPath: `${ready}.message` },
  ];
  const crd = buildCrd({ ...parts, shortNames, columns, schema });
  return annotations === undefined
    ? crd
    : { ...crd, metadata: { ...crd.metadata, annotations: { ...annotations } } };
}

function structuralOf(schema: Schema, path: string): Structural {
  const { input, output } = schema["~standard"].jsonSchema;
  const options = {
    target: "openapi-3.0",
    libraryOptions: { override: withoutStricterChecks },
  } as const;
  try {
    // fails for a transform, whose result would be stored
    output(options);
  } catch (error) {
    throw new ConfigurationError(
      `${path} cannot be described in a CRD: ${(error as Error).message}.`,
      { cause: error },
    );
  }
  return withoutNullableEnums(toStructural(input(options), path));
}

/** Leaves out the checks by which the API server would reject values that zod accepts. */
function withoutStricterChecks({
  zodSchema,
  jsonSchema,
}: {
  zodSchema: ZodString;
  jsonSchema: Structural;
}): void {
  // the API server's format has no place for `web-1`
  if (zodSchema["_zod"]?.def?.format === "hostname") delete jsonSchema["format"];
  // zod drops the flags of a pattern, so the API server would reject `WEB` for `/^web$/i`
  if (
    zodSchema["_zod"]?.def?.checks?.some((each) =>
      /[^dgy]/.test(each["_zod"]?.def?.pattern?.flags ?? ""),
    )
  )
    delete jsonSchema["pattern"];
}

/** The part of zod's definition of a string that has its format and its patterns. */
interface ZodString {
  readonly _zod?: {
    readonly def?: {
      readonly format?: string;
      readonly pattern?: RegExp;
      readonly checks?: readonly ZodString[];
    };
  };
}

function conditionsSchema(): Structural {
  return {
    type: "array",
    "x-kubernetes-list-type": "map",
    "x-kubernetes-list-map-keys": ["type"],
    items: {
      type: "object",
      required: ["type", "status"],
      properties: {
        type: { type: "string" },
        status: { type: "string", enum: ["True", "False", "Unknown"] },
        reason: { type: "string" },
        message: { type: "string" },
        observedGeneration: { type: "integer" },
        lastTransitionTime: { type: "string", format: "date-time" },
      },
    },
  };
}
