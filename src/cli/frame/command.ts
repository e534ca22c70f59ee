import { type Flags, type Given, readFlags, type Syntax } from "./read-flags.ts";

/** What a command gets from its process. */
export interface Io extends Pick<NodeJS.Process, "env" | "stdin" | "stdout" | "stderr"> {
  /** How the user starts the program, for commands to copy: `jackdaw` or `kubectl jackdaw`. */
  readonly program: string;
  /**
   * Writes a result to standard output, whose reader may stop early, as `head` does. Returns 0, the
   * exit code of a success.
   */
  readonly print: (text: string) => number;
  /**
   * Returns a signal that aborts on SIGINT, SIGTERM, SIGHUP and the like, which from then on no
   * longer end the process. With `unread`, it also aborts once standard output takes no more, and no
   * failed write ends the process. A second signal ends it, unless it comes within `repeatMs`.
   */
  readonly untilStopped: (also?: "unread", repeatMs?: number) => AbortSignal;
}

/** The headings of the help, in its order. */
export const groups = [
  "Look at a cluster",
  "Install and run",
  "Repair",
  "Try and develop",
] as const;

interface Described<F extends Flags> extends Syntax<F> {
  readonly group: (typeof groups)[number];
  /** For the list of commands: lower case, without a period, at most 58 characters. */
  readonly summary: string;
  /** Sentences for the command's own help, such as its exit codes. */
  readonly details?: string;
  /** Each has what follows the program's name, and what that does. */
  readonly examples: readonly (readonly [line: string, about: string])[];
}

/** An entry of `commands`. */
export interface Command<F extends Flags = Flags> extends Described<F> {
  /** Runs the command with the arguments after its name; resolves to the exit code. */
  readonly start: (args: readonly string[], io: Io) => Promise<number>;
}

/**
 * `run` resolves to the exit code. It imports the command's code itself, so that no other command
 * loads that.
 */
export function defineCommand<const F extends Flags>({
  run,
  ...described
}: Described<F> & { readonly run: (given: Given<F>, io: Io) => Promise<number> }): Command<F> {
  return { ...described, start: async (args, io) => run(readFlags(described, args), io) };
}

/** The flags that select a Kubernetes cluster; see `withKubernetes`. */
export const kubeFlags = {
  kubeconfig: { value: "FILE", about: "the kubeconfig; default: KUBECONFIG, or ~/.kube/config" },
  context: { value: "NAME", about: "the context in the kubeconfig; default: the current one" },
} as const satisfies Flags;

/** The flags that select a CephCluster; see `chooseNamespace`. */
export const clusterFlags = {
  namespace: {
    short: "n",
    value: "NAME",
    about:
      "the namespace of the CephCluster; default: the context's namespace if it has a CephCluster, else the only namespace that has one, else rook-ceph",
  },
  ...kubeFlags,
} as const satisfies Flags;

export const outputFlag = {
  output: {
    short: "o",
    value: "FORMAT",
    choices: ["text", "json"],
    about: "text or json; default: text",
  },
} as const satisfies Flags;

/** Commands by their names, which may have several words. */
export type Commands = Readonly<Record<string, Command>>;
