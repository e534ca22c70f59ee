import { basename } from "node:path";
import { ConfigurationError, isKubeError } from "../library/kube/index.ts";
import { commands } from "./commands/index.ts";
import { type Command, clusterFlags, type Io, outputFlag } from "./frame/command.ts";
import { requireWholeWrites } from "./frame/output.ts";
import { printable } from "./frame/printable.ts";
import {
  asksForHelp,
  quoteArgument,
  readFlags,
  SettingsError,
  UnknownArgumentError,
} from "./frame/read-flags.ts";
import { abortOnSignals } from "./frame/signals.ts";

const startedAs = basename(process.argv[1] ?? "");
/** kubectl runs `kubectl jackdaw` as the program `kubectl-jackdaw`. */
const program = startedAs.startsWith("kubectl-") ? "kubectl jackdaw" : "jackdaw";

/**
 * The commands that work with and without `ceph` before them: Rook's own Deployment starts the
 * operator with `rook ceph operator`.
 */
const afterCeph = [
  "operator",
  "plan",
  "recover",
  "osd",
  "demo",
  "crds",
  "manifests",
  "export-external",
  "rights",
  "init",
  "version",
];

/** Runs the command line; resolves to the exit code. */
async function main(args: readonly string[]): Promise<number> {
  const typed = startedAs.startsWith("kubectl_complete-")
    ? args
    : args[0] === "__complete"
      ? args.slice(1)
      : undefined;
  if (typed !== undefined)
    return print((await import("./frame/completion.ts")).completionsOf(commands, typed));
  // as with kubectl, the flags that many commands share may come first
  const { operands } = readFlags(
    { flags: { ...clusterFlags, ...outputFlag }, passesOn: true },
    args,
  );
  const isHelp = operands[0] === "help";
  const words = inUsualForm(operands.slice(isHelp ? 1 : 0));
  // of two names that begin alike, the longer one counts
  const longestFirst = Object.entries<Command>(commands).sort(([a], [b]) => b.length - a.length);
  const found = longestFirst.find(([name]) =>
    name.split(" ").every((word, index) => words[index] === word),
  );
  if (found === undefined)
    return isHelp || asksForHelp({}, words)
      ? print(await help(undefined, process.stdout))
      : refuse(words);
  const [name, command] = found;
  const rest = [
    ...args.slice(0, args.length - operands.length),
    ...words.slice(name.split(" ").length),
  ];
  if (isHelp || asksForHelp(command, rest)) return print(await help(name, process.stdout));
  try {
    const code = await command.start(rest, io);
    // Node writes to a pipe in the background, and the exit after a failure would drop the rest;
    // the operator must not wait for its reader
    if (code === 1 && name !== "operator")
      await Promise.all([flushed(process.stdout), flushed(process.stderr)]);
    return code;
  } catch (error) {
    if (!(error instanceof UnknownArgumentError)) throw error;
    const suggestion = (await import("./frame/help.ts")).suggestionFor(
      commands,
      error.argument,
      name,
    );
    throw suggestion === undefined
      ? error
      : new SettingsError(`unknown argument ${quoteArgument(error.argument)}. ${suggestion}`);
  }
}

/** The arguments, with the command's name as `commands` has it. */
function inUsualForm(args: readonly string[]): readonly string[] {
  const words =
    args[0] === "ceph" && [...afterCeph, "--version"].includes(args[1] ?? "")
      ? args.slice(1)
      : args;
  if (words[0] === "--version") return ["version"];
  return words[0] === "osd" ? ["ceph", ...words] : words;
}

async function help(name: string | undefined, stream: NodeJS.WriteStream): Promise<string> {
  const [{ helpOf }, { screenOf }] = await Promise.all([
    import("./frame/help.ts"),
    import("./frame/terminal.ts"),
  ]);
  return helpOf(commands, name, program, screenOf(stream, process.env));
}

/**
 * Says why the arguments name no command, with a similar command or else with all; resolves to the
 * exit code.
 */
async function refuse([first, second, third = ""]: readonly string[]): Promise<number> {
  if (first === "ceph" && second === "osd")
    throw new SettingsError(
      `jackdaw ceph osd does not support "${third}"; it supports remove. "${program} tools ceph osd …" runs Ceph's own program.`,
    );
  const isOfCeph = first === "rbd" || (first === "ceph" && second !== undefined);
  // `status` alone is a command
  const word =
    first !== "ceph"
      ? first
      : second !== undefined && Object.hasOwn(commands, second)
        ? `ceph ${second}`
        : second;
  const similar =
    first === undefined
      ? undefined
      : (await import("./frame/help.ts")).suggestionFor(commands, first);
  const suggestion = isOfCeph ? `"${program} tools ${first} …" runs Ceph's own program.` : similar;
  const more =
    suggestion === undefined ? `\n${await help(undefined, process.stderr)}` : `. ${suggestion}\n`;
  process.stderr.write(`jackdaw: ${sayUnknown(word)}${more}`);
  return 2;
}

function sayUnknown(command: string | undefined): string {
  if (command === undefined) return "a command is required";
  return command.startsWith("-")
    ? `the command must come before ${quoteArgument(command)}`
    : `unknown command ${quoteArgument(command)}`;
}

function print(text: string): number {
  watchedOutput().write(text);
  return 0;
}

function flushed(stream: NodeJS.WriteStream): Promise<unknown> {
  return new Promise((resolve) => void stream.write("", resolve));
}

/** Standard output, whose reader may stop early. Any other failure ends the command. */
function watchedOutput(): NodeJS.WriteStream {
  return process.stdout.off("error", unlessReaderLeft).on("error", unlessReaderLeft);
}

/** Whether the command ends by itself when its output fails, so that it can clean up first. */
let stopsWhenUnread = false;
let isOutputIncomplete = false;

function unlessReaderLeft({ code }: NodeJS.ErrnoException): void {
  if (code === "EPIPE" || isOutputIncomplete) return;
  isOutputIncomplete = true;
  process.stderr.write(`jackdaw: cannot write the output (${code}); it is incomplete\n`);
  if (stopsWhenUnread) process.exitCode = 1;
  else process.exit(1);
}

function untilStopped(also?: "unread", repeatMs?: number): AbortSignal {
  const stop = new AbortController();
  if (also === "unread") {
    stopsWhenUnread = true;
    watchedOutput().once("error", (error) => stop.abort(error));
    // after a terminal has closed, each write to standard error fails too
    process.stderr.on("error", () => {});
  }
  abortOnSignals(process, stop, repeatMs);
  return stop.signal;
}

/** The error for the user: one sentence if the user can fix it, otherwise with the stack. */
function say(error: unknown): string {
  if (error instanceof SettingsError || error instanceof ConfigurationError) return error.message;
  if (isKubeError(error)) return error.message;
  return error instanceof Error ? (error.stack ?? error.message) : String(error);
}

const io: Io = {
  env: process.env,
  // Node opens the input when it is first used
  get stdin() {
    return process.stdin;
  },
  stdout: process.stdout,
  stderr: process.stderr,
  program,
  print,
  untilStopped,
};

/** An error names commands as the user types them. */
function asTyped(text: string): string {
  return text.replaceAll(
    new RegExp(
      `(?<=^|[ "])(?<!kubectl |PACKAGE )jackdaw(?= (?:${Object.keys(commands).join("|")})\\b)`,
      "g",
    ),
    program,
  );
}

requireWholeWrites(process.stdout, unlessReaderLeft);
// only this timer keeps the process alive between requests, because all timers of the clock are
// unreferenced
const alive = setInterval(() => {}, 3_600_000);
// the single program is CommonJS, which cannot wait at the top level
main(process.argv.slice(2))
  .finally(() => clearInterval(alive))
  .then(
    (code) => {
      // exit at once after a failure: a pass that ignores its abort signal could still be running
      if (code === 1 || isOutputIncomplete) process.exit(1);
      process.exitCode = code;
    },
    (error: unknown) => {
      // an error may quote an object, or a server
      process.stderr.write(`jackdaw: ${printable(asTyped(say(error)).split("\n")).join("\n")}\n`);
      process.exitCode = 1;
    },
  );
