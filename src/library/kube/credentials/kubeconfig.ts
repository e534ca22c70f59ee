import { isUtf8 } from "node:buffer";
import { readFileSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { delimiter, dirname, resolve, sep } from "node:path";
import type { Cluster, User } from "@kubernetes/client-node";
import { LineCounter, parseDocument } from "yaml";
import { z } from "zod";
import { KubeConfig } from "./client-library.ts";
import { ConfigurationError, NoContextError } from "./configuration-error.ts";

/** YAML reads a name such as 123 as a number. */
const scalar = z.union([z.string(), z.number(), z.boolean()]).transform(String);
/** As with kubectl, an empty value is the same as none. */
const text = z.nullish(scalar).transform((value) => value || undefined);

/** The fields of a user that client-node drops or does not check. */
const userSchema = z.object({
  token: text,
  "as-uid": text,
  "as-groups": z.array(scalar).nullish(),
  "as-user-extra": z.record(z.string(), z.array(scalar)).nullish(),
  exec: z.optional(
    z.object({
      apiVersion: text,
      command: scalar,
      installHint: text,
      provideClusterInfo: z.boolean().optional(),
      args: z.array(scalar).nullish(),
      env: z.array(z.object({ name: scalar, value: text })).nullish(),
      interactiveMode: z.enum(["Never", "IfAvailable", "Always"]).optional(),
    }),
  ),
});
/** The fields of a cluster that client-node drops, and that a plugin gets. */
const clusterSchema = z.object({
  "disable-compression": z.boolean().optional(),
  extensions: z.array(z.object({ name: text, extension: z.unknown().optional() })).nullish(),
});
/** Only the entries of the selected context are checked further. */
const entries = z.array(z.looseObject({ name: text })).nullish();
const fileSchema = z.object({
  "current-context": text,
  clusters: entries,
  users: entries,
  contexts: entries,
});

/** Some kubeconfig files with their selected context. The paths in them are absolute. */
export interface Kubeconfig {
  readonly config: KubeConfig;
  readonly cluster: Cluster;
  /** Without credentials if the context has no user. */
  readonly user: User;
  readonly clusterFields: z.output<typeof clusterSchema>;
  readonly userFields: z.output<typeof userSchema>;
  /** For messages: `user "admin" in /home/me/.kube/config`. */
  readonly where: Readonly<Record<"cluster" | "user", string>>;
}

/**
 * Loads files into client-node, merged as kubectl does it: the first file that has a name, or a
 * current context, takes precedence. Relative paths start at the folder of their file.
 *
 * @throws ConfigurationError that names the file and the field or line, but quotes none of its
 *   content except names
 * @example const { cluster, user } = await readKubeconfig(["kubeconfig.yaml"], "staging");
 */
export async function readKubeconfig(
  files: readonly string[],
  wanted: string | undefined,
): Promise<Kubeconfig> {
  const read: (z.output<typeof fileSchema> & { readonly file: string })[] = [];
  for (const file of files)
    read.push({
      file,
      ...checked(fileSchema, parsed(await contentOf(file), file) ?? {}, `kubeconfig ${file}`),
    });
  const entriesOf = (section: "cluster" | "user" | "context") =>
    read
      .flatMap(({ file, [`${section}s` as const]: list }) =>
        (list ?? []).map((entry) => ({ file, entry })),
      )
      .filter(
        ({ entry }, at, all) => all.findIndex((each) => each.entry.name === entry.name) === at,
      )
      .map(({ file, entry }) => ({
        name: entry.name,
        file,
        [section]: forLibrary(entry[section], dirname(file)),
      }));
  const all = {
    clusters: entriesOf("cluster"),
    users: entriesOf("user"),
    contexts: entriesOf("context"),
  };
  const name =
    wanted ?? read.find((each) => each["current-context"] !== undefined)?.["current-context"];
  const config = new KubeConfig();
  config.loadFromString(JSON.stringify({ ...all, "current-context": name }), {
    onInvalidEntry: "filter",
  });

  const source = files.join(delimiter);
  const context = config.getContextObject(name ?? "");
  const names = all.contexts.flatMap((each) => each.name ?? []);
  if (name === undefined || !names.includes(name)) {
    const problem =
      name === undefined
        ? "no current context: select one"
        : `no context "${name}": select another`;
    throw new (name === undefined ? NoContextError : ConfigurationError)(
      `${source} has ${problem} with --context (${names.length > 0 ? `available: ${names.join(", ")}` : "it has no contexts"}).`,
    );
  }
  const missing = (what: string) =>
    new ConfigurationError(
      `The context "${name}" of ${source} refers to the ${what}: correct the kubeconfig.`,
    );
  const cluster = config.getCurrentCluster();
  if (context === null || cluster === null)
    throw missing(`cluster "${context?.cluster ?? ""}", which does not exist or has no server`);
  // no credentials are sent without TLS
  const isAnonymous = !context.user || /^http:/i.test(cluster.server);
  const user = config.getCurrentUser() ?? (isAnonymous ? { name: "anonymous" } : undefined);
  if (user === undefined) throw missing(`user "${context.user}", which does not exist`);
  const ofCluster = all.clusters.find((each) => each.name === cluster.name);
  const ofUser = all.users.find((each) => each.name === context.user);
  const where = {
    cluster: `cluster "${cluster.name}" in ${ofCluster?.file}`,
    user: `user "${user.name}" in ${ofUser?.file ?? source}`,
  };
  refuseRemovedProvider(user, where.user);
  const clusterFields = checked(clusterSchema, ofCluster?.["cluster"], where.cluster);
  return {
    config,
    cluster,
    user,
    where,
    clusterFields,
    userFields: checked(userSchema, ofUser?.["user"] ?? {}, where.user),
  };
}

/** The auth providers that kubectl and client-node lack, and the plugins that replace them. */
const removedProviders: ReadonlyMap<string, string> = new Map([
  ["gcp", "gke-gcloud-auth-plugin"],
  ["azure", "kubelogin"],
]);

/**
 * client-node ignores a removed provider, so it would send the user's requests without a token.
 *
 * @throws ConfigurationError that names the plugin to use instead
 */
function refuseRemovedProvider(user: User, where: string): void {
  const name = (user.authProvider as { name?: string } | undefined)?.name ?? "";
  const plugin = removedProviders.get(name);
  if (plugin !== undefined)
    throw new ConfigurationError(
      `The ${where} has the auth-provider "${name}", which Kubernetes has removed: use exec with the plugin ${plugin} instead.`,
    );
}

const pathFields: readonly string[] = [
  "certificate-authority",
  "client-certificate",
  "client-key",
  "tokenFile",
  "token-file",
];
const flagFields: readonly string[] = [
  "insecure-skip-tls-verify",
  "disable-compression",
  "provideClusterInfo",
];

/** The fields of an entry, written so that client-node reads them as kubectl does. */
function forLibrary(entry: unknown, folder: string): unknown {
  if (typeof entry !== "object" || entry === null || Array.isArray(entry)) return entry;
  const corrected = (name: string, value: unknown): unknown => {
    if (name === "exec") return forLibrary(value, folder);
    const { data } = scalar.safeParse(value);
    if (flagFields.includes(name)) return /^(true|yes|on)$/i.test(data ?? "");
    // a command without a folder is searched in PATH
    const isPath =
      pathFields.includes(name) || (name === "command" && data?.includes(sep) === true);
    return isPath && data !== undefined ? resolve(folder, data) : (data ?? value);
  };
  const given = new Map(
    Object.entries(entry).filter(([, value]) => value !== null && value !== ""),
  );
  const inEffect = [...given].filter(([name]) => !given.has(`${name}-data`));
  const {
    "token-file": alias,
    tokenFile = alias,
    ...fields
  } = Object.fromEntries(inEffect.map(([name, value]) => [name, corrected(name, value)]));
  // the file takes precedence if it has a token, and only client-node's provider reads it again
  if (typeof tokenFile === "string" && (!given.has("token") || hasContent(tokenFile)))
    return {
      ...fields,
      token: undefined,
      exec: undefined,
      "auth-provider": { name: "tokenFile", config: { tokenFile } },
    };
  return given.has("token") ? { ...fields, exec: undefined, "auth-provider": undefined } : fields;
}

function hasContent(file: string): boolean {
  try {
    return readFileSync(file, "utf8").trim() !== "";
  } catch {
    return false;
  }
}

async function contentOf(file: string): Promise<string> {
  const bytes = await readFile(file).catch((cause: NodeJS.ErrnoException) => {
    throw new ConfigurationError(
      `Cannot read the kubeconfig ${file} (${cause.code ?? "unknown error"}): ` +
        "set a readable file with --kubeconfig or KUBECONFIG.",
      { cause },
    );
  });
  if (!isUtf8(bytes))
    throw new ConfigurationError(`The kubeconfig ${file} is not UTF-8: save it as UTF-8.`);
  return bytes.toString();
}

/**
 * The parser's own errors quote the file, so neither their messages nor they as causes are passed
 * on.
 */
function parsed(content: string, file: string): unknown {
  const lineCounter = new LineCounter();
  const document = parseDocument(content, {
    lineCounter,
    uniqueKeys: false,
    merge: true,
    logLevel: "silent",
  });
  const invalid = (why: string) =>
    new ConfigurationError(`${file} is not a kubeconfig: invalid YAML ${why}; correct the file.`);
  const [error] = document.errors;
  if (error !== undefined) {
    const { line, col } = lineCounter.linePos(error.pos[0]);
    throw invalid(
      `at line ${line}, column ${col} (${error.code.toLowerCase().replaceAll("_", " ")})`,
    );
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
  const field =
    issue === undefined || issue.path.length === 0 ? "its content" : issue.path.join(".");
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
