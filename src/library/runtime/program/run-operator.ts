import { once } from "node:events";
import { basename } from "node:path";
import { parseArgs } from "node:util";
import type { KubeConfig } from "@kubernetes/client-node";
import { Registry } from "prom-client";
import { explainFailure, resourceName } from "../../kube/client/explain-failure.ts";
import { createHttpKube, type HttpKubeOptions } from "../../kube/client/http-kube.ts";
import { systemClock } from "../../kube/clock.ts";
import { ConfigurationError } from "../../kube/credentials/configuration-error.ts";
import { loadCredentials } from "../../kube/credentials/credentials.ts";
import { credentialsFrom } from "../../kube/credentials/library-credentials.ts";
import type { Kube } from "../../kube/kube.ts";
import { isKubeError } from "../../kube/kube-error.ts";
import { groupOf, type Kind } from "../../kube/object.ts";
import { electionPatienceMs } from "../election/leader-election.ts";
import { createWinstonLogger } from "../logging/logging.ts";
import {
  type ControllerManager,
  createManager,
  metricsPrefixOf,
} from "../manager/controller-manager.ts";
import { createRuntimeMetrics } from "../metrics/metrics.ts";
import { awaitDescription, manifestsOf } from "./manifests.ts";
import type { Operator } from "./operator.ts";
import { isResource } from "./resource.ts";

/** The surroundings of a command. */
export interface CommandIo {
  /** How users start the program, for messages: `node main.ts`. */
  readonly program: string;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly stdout: NodeJS.WritableStream;
  readonly stderr: NodeJS.WritableStream;
  readonly stop: AbortSignal;
  readonly kubeConfig?: KubeConfig | undefined;
}

const usage = (program: string): string => `Usage: ${program} [COMMAND] [OPTIONS]

Commands:
  run          Runs the controllers; the default
  crds         Prints the CustomResourceDefinitions
  manifests    Prints all that runs the operator in a cluster: CRDs, RBAC and Deployment

Options:
  --kubeconfig FILE       As for kubectl; in a Pod, its service account is the default
  --context NAME          As for kubectl
  --watch-namespace NAME  The only namespace to watch; all by default
  --production            Leader election, /healthz, /readyz, /metrics, and logs as JSON
  --namespace NAME        The operator's own namespace, with its Lease
  --port NUMBER           Of health and metrics; 8080 by default, 0 for none
  --verbose               Also logs passes that change nothing
  --image NAME            For manifests: the operator's image
`;

const flags = {
  kubeconfig: { type: "string" },
  context: { type: "string" },
  "watch-namespace": { type: "string" },
  production: { type: "boolean" },
  namespace: { type: "string", short: "n" },
  port: { type: "string" },
  verbose: { type: "boolean" },
  image: { type: "string" },
  help: { type: "boolean", short: "h" },
} as const;

type Flags = ReturnType<typeof parseArgs<{ options: typeof flags }>>["values"];

/**
 * The main function of an operator. It reads the command line (see `--help`), finds the cluster as
 * kubectl does, and runs the controllers until SIGINT or SIGTERM. The commands `crds` and
 * `manifests` print YAML instead. Then it ends the process. With `kubeConfig`, a `KubeConfig` of
 * client-node, the program selects the cluster itself, and `--kubeconfig` and `--context` are
 * refused.
 *
 * @example await runOperator(operator);
 */
export async function runOperator(
  operator: Operator,
  { kubeConfig }: { readonly kubeConfig?: KubeConfig | undefined } = {},
): Promise<never> {
  const stop = new AbortController();
  for (const signal of ["SIGINT", "SIGTERM"])
    process.once(signal, () => stop.abort(new Error(`Received ${signal}`)));
  // the runtime's timers keep no process alive, and without a connection nothing else does
  setInterval(() => {}, 3_600_000);
  const { argv, env, stdout, stderr } = process;
  const program = `node ${basename(argv[1] ?? "main.ts")}`;
  const exitCode = await runCommand(operator, {
    program,
    args: argv.slice(2),
    env,
    stdout,
    stderr,
    stop: stop.signal,
    kubeConfig,
  });
  await Promise.all(
    [stdout, stderr].map((stream) => new Promise((resolve) => stream.write("", resolve))),
  );
  // a pass that ignores its signal must not outlive the Lease
  process.exit(exitCode);
}

/**
 * `runOperator` without the process. Resolves to the exit code.
 *
 * @example await runCommand(operator, { ...process, program: "widgets", args: ["crds"], stop: signal });
 */
export async function runCommand(operator: Operator, io: CommandIo): Promise<number> {
  const print = async (objects: readonly object[]): Promise<number> => {
    // in a bundle, this module has only its default export
    const { stringify } = (await import("yaml")).default;
    // Kubernetes reads YAML 1.1, in which `on` and `no` are booleans
    io.stdout.write(
      objects
        .map((object) => stringify(object, { version: "1.1", aliasDuplicateObjects: false }))
        .join("---\n"),
    );
    return 0;
  };
  try {
    const { values, command } = readArguments(io);
    if (values.help === true) {
      io.stdout.write(usage(io.program));
      return 0;
    }
    if (command === "run") return await run(operator, values, io);
    if (command === "crds") return await print((await describeAndWarn(operator, io)).crds());
    if (command !== "manifests")
      throw new ConfigurationError(`There is no command "${command}"; use run, crds or manifests.`);
    if (!values.image)
      throw new ConfigurationError("manifests needs the operator's image; add --image NAME.");
    const { image, namespace, "watch-namespace": watchNamespace, port, verbose } = values;
    const options = {
      image,
      namespace,
      watchNamespace,
      port: port === undefined ? undefined : Number(port),
      verbose,
    };
    return await print(manifestsOf(operator, options, await describeAndWarn(operator, io)));
  } catch (error) {
    if (!(error instanceof ConfigurationError)) throw error;
    io.stderr.write(`${operator.name}: ${error.message}\n`);
    return 2;
  }
}

/**
 * What the operator declares. Names each kind whose CRD it could print and does not: nothing shows
 * whether that kind is its own.
 */
async function describeAndWarn(
  operator: Operator,
  { stderr }: CommandIo,
): ReturnType<typeof awaitDescription> {
  const described = await awaitDescription(operator);
  const printed = new Set(described.crds().map(({ metadata }) => metadata.name));
  for (const kind of described.kinds().filter(isResource))
    if (!printed.has(resourceName(kind)))
      stderr.write(
        `${operator.name}: The CRD ${resourceName(kind)} is omitted, because no controller has a kind of its group. ` +
          `If the kind is your own, add manager.provide(${kind.kind}); otherwise describe it with defineKind.\n`,
      );
  return described;
}

function readArguments({ args, program }: CommandIo): { values: Flags; command: string } {
  const parse = () => {
    try {
      return parseArgs({ args: [...args], options: flags, allowPositionals: true });
    } catch (error) {
      throw new ConfigurationError(
        `${(error as Error).message.split(/\.\s/)[0]}; see ${program} --help.`,
        { cause: error },
      );
    }
  };
  const { values, positionals } = parse();
  const { port = "0" } = values;
  if (!/^\d+$/.test(port) || Number(port) > 65_535)
    throw new ConfigurationError(`--port is "${port}"; use a number from 0 to 65535.`);
  for (const flag of ["namespace", "watch-namespace"] as const)
    if (!/^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/.test(values[flag] ?? "default"))
      throw new ConfigurationError(
        `--${flag} is "${values[flag]}"; use the name of one namespace.`,
      );
  return { values, command: positionals.join(" ") || "run" };
}

async function run({ name, setup }: Operator, values: Flags, io: CommandIo): Promise<number> {
  const {
    kubeconfig,
    context,
    production = false,
    namespace = `${name}-system`,
    port = "8080",
  } = values;
  const log = createWinstonLogger({
    level: values.verbose ? "debug" : "info",
    format: production ? "json" : "text",
    stream: io.stdout,
  });
  const registry = new Registry();
  const metrics = createRuntimeMetrics(registry, { prefix: metricsPrefixOf(name) });
  if (io.kubeConfig !== undefined && (kubeconfig || context))
    throw new ConfigurationError(
      "This program selects its cluster itself; remove --kubeconfig and --context.",
    );
  const credentials = io.kubeConfig
    ? credentialsFrom(io.kubeConfig, { clock: systemClock })
    : await loadCredentials({
        kubeconfig,
        context,
        env: io.env,
        prefersServiceAccount: production,
      });
  // the API server takes the field manager of other writes than applies from the user agent
  const client: HttpKubeOptions = {
    credentials,
    clock: systemClock,
    log,
    userAgent: name,
    onRequest: (info) => metrics.kubeRequest(info),
  };
  const kube = createHttpKube(client);
  const electionKube = createHttpKube({ ...client, patienceMs: electionPatienceMs });
  try {
    const watched = values["watch-namespace"];
    const serving = {
      production: { namespace, port: Number(port) },
      election: { namespace, kube: electionKube },
    };
    const manager = createManager({
      name,
      kube,
      log,
      registry,
      metrics,
      namespace: watched,
      ...(production ? serving : {}),
    });
    await setup(manager);
    log.info("Starting", { operator: name, server: credentials.server });
    const checkKinds = async (): Promise<void> => {
      for (const kind of manager.kinds())
        await checkAccess(kube, kind, watched, () => installHint(manager, kind, io));
    };
    // a user on the command line gets an error at once; a Pod keeps trying, and reports in its log
    // and at /readyz what it waits for
    if (!production && !io.stop.aborted) await Promise.race([once(io.stop, "abort"), checkKinds()]);
    if (io.stop.aborted) return 0;
    return (await manager.run(io.stop)).exitCode;
  } finally {
    await Promise.all([kube.close(), electionKube.close()]);
  }
}

function installHint(
  manager: ControllerManager,
  { apiVersion, plural }: Kind,
  { program }: CommandIo,
): string {
  return manager.crds().some(({ metadata }) => metadata.name === `${plural}.${groupOf(apiVersion)}`)
    ? `Install it: ${program} crds | kubectl apply -f -`
    : "Install the operator that has this kind; if it is your own, pass it to manager.provide.";
}

/**
 * Asks for no objects, by a name that none can have. @throws ConfigurationError without a cluster,
 * a CRD or a right
 */
async function checkAccess(
  kube: Kube,
  kind: Kind,
  namespace: string | undefined,
  howToInstall: () => string,
): Promise<void> {
  try {
    await kube.list(kind, {
      ...(namespace === undefined ? {} : { namespace }),
      fields: { "metadata.name": "-" },
    });
  } catch (error) {
    if (!isKubeError(error)) throw error;
    if (error.code === "notFound" && isResource(kind))
      throw new ConfigurationError(`The cluster has no CRD for ${kind.kind}. ${howToInstall()}`);
    const isTooWide = error.code === "forbidden" && kind.namespaced && namespace === undefined;
    const hint = isTooWide ? " With permissions in one namespace, add --watch-namespace NAME." : "";
    throw new ConfigurationError(`${explainFailure("list", kind, namespace, error)}${hint}`, {
      cause: error,
    });
  }
}
