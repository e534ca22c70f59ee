import { readFile } from "node:fs/promises";
import { delimiter, dirname, resolve, sep } from "node:path";
import { LineCounter, parseDocument } from "yaml";
import { z } from "zod";
import { ConfigurationError } from "./configuration-error.ts";

/** YAML reads a name such as 123 as a number. */
const scalar = z.union([z.string(), z.number(), z.boolean()]).transform(String);
/** As with kubectl, an empty value is the same as none. */
const text = z.nullish(scalar).transform((value) => value || undefined);
const flag = z.nullish(scalar).transform((value) => /^(true|yes|on)$/i.test(value ?? ""));

const pluginSchema = z.object({
  apiVersion: text,
  command: scalar,
  args: z.array(scalar).nullish(),
  env: z.array(z.object({ name: scalar, value: text })).nullish(),
  installHint: text,
  interactiveMode: text.pipe(z.enum(["Never", "IfAvailable", "Always"]).optional()),
  provideClusterInfo: flag,
});
const clusterSchema = z.object({
  server: scalar,
  "certificate-authority": text,
  "certificate-authority-data": text,
  "insecure-skip-tls-verify": flag,
  "tls-server-name": text,
  "proxy-url": text,
  "disable-compression": flag,
  extensions: z.array(z.object({ name: text, extension: z.unknown().optional() })).nullish(),
});
const userSchema = z.object({
  "client-certificate": text,
  "client-certificate-data": text,
  "client-key": text,
  "client-key-data": text,
  token: text,
  tokenFile: text,
  // client-node's name for it
  "token-file": text,
  username: text,
  password: text,
  as: text,
  "as-uid": text,
  "as-groups": z.array(scalar).nullish(),
  "as-user-extra": z.record(z.string(), z.array(scalar)).nullish(),
  exec: pluginSchema.nullish(),
  "auth-provider": z.looseObject({ name: text }).nullish(),
});
const contextSchema = z.object({ cluster: text, user: text, namespace: text });
/** Only the entries of the selected context are checked further. */
const entries = z.array(z.looseObject({ name: text })).nullish();
const fileSchema = z.object({ "current-context": text, clusters: entries, users: entries, contexts: entries });

export type KubeconfigCluster = z.output<typeof clusterSchema>;
export type KubeconfigUser = z.output<typeof userSchema>;
export type KubeconfigPlugin = z.output<typeof pluginSchema>;

/** A cluster, user or context. */
export interface KubeconfigEntry<T> {
  readonly fields: T;
  /** For messages: `user "admin" in /home/me/.kube/config`. */
  readonly where: string;
}

/** The selected context of some kubeconfig files. The paths in it are absolute. */
export interface Kubeconfig {
  readonly cluster: KubeconfigEntry<KubeconfigCluster>;
  /** Without fields if the context has no user. */
  readonly user: KubeconfigEntry<KubeconfigUser>;
  readonly namespace: string | undefined;
  /** All files as one kubeconfig with this current context, in JSON. */
  readonly merged: string;
}

type Section = "cluster" | "user" | "context";

/** An entry before it is checked. */
interface RawEntry {
  readonly name: string;
  readonly file: string;
  readonly fields: unknown;
}

/**
 * Reads and merges files as kubectl does: the first file that has a name, or a current context, takes precedence. Relative paths start at
 * the folder of their file.
 *
 * @throws ConfigurationError that names the file and the field or line, but quotes none of its content except names
 * @example const { cluster, user } = await readKubeconfig(["kubeconfig.yaml"], "staging");
 */
export async function readKubeconfig(files: readonly string[], wanted: string | undefined): Promise<Kubeconfig> {
  const read = [];
  for (const file of files) read.push({ file, ...checked(fileSchema, parsed(await contentOf(file), file) ?? {}, `kubeconfig ${file}`) });
  const all = { cluster: entriesOf("cluster", read), user: entriesOf("user", read), context: entriesOf("context", read) };
  const where = files.join(delimiter);
  const name = wanted ?? read.find((each) => each["current-context"] !== undefined)?.["current-context"];
  const found = all.context.get(name ?? "");
  if (found === undefined) {
    const known = all.context.size === 0 ? "it has no contexts" : `available: ${[...all.context.keys()].join(", ")}`;
    throw new ConfigurationError(
      name === undefined
        ? `${where} has no current context: select one with --context (${known}).`
        : `${where} has no context "${name}": select another with --context (${known}).`,
    );
  }
  const context = entryOf("context", contextSchema, found).fields;
  const referredTo = (section: "cluster" | "user"): RawEntry => {
    const entry = all[section].get(context[section] ?? "");
    if (entry !== undefined) return entry;
    throw new ConfigurationError(
      `The context "${name}" of ${where} refers to the ${section} "${context[section] ?? ""}", which does not exist: correct the kubeconfig.`,
    );
  };
  const cluster = entryOf("cluster", clusterSchema, referredTo("cluster"));
  // no credentials are sent without TLS
  const isAnonymous = context.user === undefined || /^http:/i.test(cluster.fields.server);
  const user = (isAnonymous ? all.user.get(context.user ?? "") : referredTo("user")) ?? { name: "", file: found.file, fields: {} };
  const listOf = (section: Section) => [...all[section].values()].map(({ name, fields }) => ({ name, [section]: fields }));
  return {
    cluster,
    user: entryOf("user", userSchema, user),
    namespace: context.namespace,
    merged: JSON.stringify({ "current-context": name, clusters: listOf("cluster"), users: listOf("user"), contexts: listOf("context") }),
  };
}

async function contentOf(file: string): Promise<string> {
  try {
    return await readFile(file, "utf8");
  } catch (error) {
    throw new ConfigurationError(
      `Cannot read the kubeconfig ${file} (${(error as NodeJS.ErrnoException).code ?? "unknown error"}): ` +
        "set a readable file with --kubeconfig or KUBECONFIG.",
      { cause: error },
    );
  }
}

/** The parser's own errors quote the file, so neither their messages nor they as causes are passed on. */
function parsed(content: string, file: string): unknown {
  const lineCounter = new LineCounter();
  const document = parseDocument(content, { lineCounter, uniqueKeys: false, merge: true, logLevel: "silent" });
  const invalid = (why: string) => new ConfigurationError(`${file} is not a kubeconfig: invalid YAML ${why}; correct the file.`);
  const [error] = document.errors;
  if (error !== undefined) {
    const { line, col } = lineCounter.linePos(error.pos[0]);
    throw invalid(`at line ${line}, column ${col} (${error.code.toLowerCase().replaceAll("_", " ")})`);
  }
  try {
    return document.toJS();
  } catch {
    throw invalid("in an alias: quote values that begin with *");
  }
}

function checked<T>(schema: z.ZodType<T>, value: unknown, where: string): T {
  const { data, error } = schema.safeParse(value);
  if (error === undefined) return data;
  const [issue] = error.issues;
  const field = issue === undefined || issue.path.length === 0 ? "its content" : issue.path.join(".");
  const wanted =
    issue?.code === "invalid_value"
      ? `one of ${issue.values.join(", ")}`
      : issue?.code !== "invalid_type"
        ? "a string"
        : issue.expected === "array"
          ? "a list"
          : "a map";
  throw new ConfigurationError(`The ${where} is invalid: ${field} must be ${wanted}.`);
}

function entryOf<T>(section: Section, schema: z.ZodType<T>, { name, file, fields }: RawEntry): KubeconfigEntry<T> {
  const where = `${section} "${name}" in ${file}`;
  return { fields: checked(schema, fields ?? {}, where), where };
}

function entriesOf(section: Section, files: readonly (z.output<typeof fileSchema> & { readonly file: string })[]): Map<string, RawEntry> {
  const found = new Map<string, RawEntry>();
  for (const { file, [`${section}s` as const]: list } of files)
    for (const { name, [section]: fields } of list ?? [])
      if (name !== undefined && !found.has(name)) found.set(name, { name, file, fields: withAbsolutePaths(fields, dirname(file)) });
  return found;
}

const pathFields: readonly string[] = ["certificate-authority", "client-certificate", "client-key", "tokenFile", "token-file"];

function withAbsolutePaths(fields: unknown, folder: string): unknown {
  if (typeof fields !== "object" || fields === null || Array.isArray(fields)) return fields;
  const absolute = (name: string, value: unknown): unknown => {
    if (name === "exec") return withAbsolutePaths(value, folder);
    if (typeof value !== "string" || value === "") return value;
    // a command without a folder is searched in PATH
    return pathFields.includes(name) || (name === "command" && value.includes(sep)) ? resolve(folder, value) : value;
  };
  return Object.fromEntries(Object.entries(fields).map(([name, value]) => [name, absolute(name, value)]));
}
