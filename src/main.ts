import { writeFile } from "node:fs/promises";
import { asksForHelp, quoteArgument, readFlags, SettingsError } from "./cli/read-flags.ts";
import { namespaceOf, readSettings, type Setting, settings } from "./cli/settings.ts";
import { ConfigurationError, isKubeError } from "./kube/index.ts";
import { version } from "./version.ts";

const usage = `usage: jackdaw operator [--kubeconfig FILE] [--context NAME] [--log-level debug] …   runs the operator (docs/reference/settings.md has every flag)
       jackdaw plan [--kubeconfig FILE] [--watch-namespace NAME] [--output json]     prints what the operator would do, and does nothing; exits with 2 if there is something to do
       jackdaw recover [--namespace NAME] [--dry-run] [--yes] …                      brings back a cluster that has lost Kubernetes, its quorum, its Secret or its mon stores (docs/disasters.md)
       jackdaw demo [--nodes 3] [--osds-per-node 2] [--once]                         starts a simulated cluster and shows what the operator does
       jackdaw manifests --crds [--no-csi]                                           prints the CRDs of an installation; apply them first, with kubectl apply --server-side
       jackdaw manifests --image IMAGE [--namespace NAME] [--no-csi] …               prints the operator with its rights, and the CSI drivers; --bucket-claims adds the rights for claims in all namespaces
       jackdaw crds [--write FILE]                                                   prints the CustomResourceDefinitions
       jackdaw rights NAMESPACE                                                      prints the objects that a namespace needs for a CephCluster, for kubectl apply
       jackdaw export-external [--namespace NAME] [--pools a,b] [--conf FILE] …      creates users in a Ceph cluster, and prints the objects with which another Kubernetes uses it
       jackdaw ceph osd remove --osd-ids 0,3 [--force-osd-removal true]              removes OSDs that are down; Rook's Job and kubectl plugin call it
       jackdaw init NAME                                                             creates the folder NAME with a project for a controller of your own
       jackdaw version                                                               prints the version; the same as --version`;

/** The usage, and the flags of the operator with their variables. */
function help(): string {
  const flags = settings.map(({ flag, env = "" }: Setting) => `  --${flag.padEnd(32)}${env}`.trimEnd());
  return `${usage}\n\nflags of operator and plan, each with a value, and their environment variables:\n${flags.join("\n")}\n`;
}

/** Runs the command line; resolves to the exit code. */
async function main(args: readonly string[]): Promise<number> {
  if (asksForHelp(args)) return print(help());
  // Rook's own Deployment starts the operator with `rook ceph operator`
  const [command, ...rest] = args[0] === "ceph" ? args.slice(1) : args;
  switch (command) {
    case "operator": {
      const { runOperator } = await import("./cli/operator.ts");
      return runOperator((config) => readSettings(rest, { ...process.env, ...config }), process.env, untilStopped());
    }
    case "plan": {
      const { runPlan } = await import("./cli/plan/run.ts");
      return runPlan(rest, process.env, process.stdout);
    }
    case "recover": {
      const { runRecover } = await import("./cli/recover/run.ts");
      return runRecover(rest, process);
    }
    case "osd": {
      const [action, ...flags] = rest;
      if (action !== "remove") throw new SettingsError(`jackdaw ceph osd does not support "${action ?? ""}"; it supports remove`);
      const { runOsdRemoval } = await import("./cli/osd-removal/run.ts");
      return runOsdRemoval(flags, process.env, process, untilStopped());
    }
    case "demo": {
      const { runDemo } = await import("./cli/demo/demo.ts");
      return runDemo(rest, process.stdout, untilStopped());
    }
    case "crds":
      return printCrds(rest);
    case "manifests": {
      const { runManifests } = await import("./cli/manifests/run.ts");
      return print(runManifests(rest));
    }
    case "export-external": {
      const { runExport } = await import("./cli/export-external/run.ts");
      return print(await runExport(rest, process.env));
    }
    case "rights": {
      const [namespace, ...more] = rest;
      if (namespace === undefined || namespace.startsWith("-") || more.length > 0)
        throw new SettingsError("jackdaw rights requires exactly one argument: the namespace of a CephCluster");
      const { renderRights } = await import("./rights.ts");
      return print(renderRights(namespaceOf("the argument", namespace), readSettings([], process.env).namespace));
    }
    case "init": {
      const { runInit } = await import("./cli/init/run.ts");
      return print(runInit(rest, { cwd: process.cwd(), program: process.argv[1] ?? "" }));
    }
    case "version":
    case "--version":
      return print(`rook: v${version}\njackdaw: v${version}\nnode: ${process.version}\n`);
    case undefined:
    default:
      process.stderr.write(`jackdaw: ${sayUnknown(command)}\n${usage}\n`);
      return 2;
  }
}

async function printCrds(args: readonly string[]): Promise<number> {
  const file = readFlags(args, "the flags", ["write"]).write;
  const { renderCrds } = await import("./api/crd/crd.ts");
  const { loadCrds } = await import("./kinds/index.ts");
  const text = renderCrds(await loadCrds());
  return file === undefined ? print(text) : save(file, text);
}

function sayUnknown(command: string | undefined): string {
  if (command === undefined) return "a command is required";
  return command.startsWith("-") ? `the command must come before ${quoteArgument(command)}` : `unknown command ${quoteArgument(command)}`;
}

/** Prints the whole result of a command; returns its exit code. A reader such as `head` may stop early. */
function print(text: string): number {
  process.stdout.on("error", (error: NodeJS.ErrnoException) => {
    if (error.code !== "EPIPE") throw error;
  });
  process.stdout.write(text);
  return 0;
}

/** Writes the result of a command to the file of `--write`; resolves to its exit code. */
async function save(file: string, text: string): Promise<number> {
  try {
    await writeFile(file, text);
    return 0;
  } catch (cause) {
    const { code = "unknown error" } = cause as NodeJS.ErrnoException;
    throw new SettingsError(`cannot write "${file}" (${code}); --write must name a file in a folder that exists and is writable`, {
      cause,
    });
  }
}

/** Aborts when the process gets a signal to end. */
function untilStopped(): AbortSignal {
  const stop = new AbortController();
  for (const signal of ["SIGTERM", "SIGINT"] as const) process.once(signal, () => stop.abort(new Error(`got ${signal}`)));
  return stop.signal;
}

/** The error for the user: one sentence if the user can fix it, otherwise with the stack. */
function say(error: unknown): string {
  if (error instanceof SettingsError || error instanceof ConfigurationError) return error.message;
  if (isKubeError(error)) return error.message;
  return error instanceof Error ? (error.stack ?? error.message) : String(error);
}

// only this timer keeps the process alive between requests, because all timers of the clock are unreferenced
const alive = setInterval(() => {}, 3_600_000);
try {
  const code = await main(process.argv.slice(2));
  // exit at once after a failure: a pass that ignores its abort signal could still be running
  if (code === 1) process.exit(1);
  process.exitCode = code;
} catch (error) {
  process.stderr.write(`jackdaw: ${say(error)}\n`);
  process.exitCode = 1;
} finally {
  clearInterval(alive);
}
