import { type ParseArgsConfig, parseArgs } from "node:util";

/** An invalid flag or setting; the message is meant for the user. */
export class SettingsError extends Error {
  override readonly name = "SettingsError";
}

/** Whether the command line asks for help: `jackdaw help`, or `--help` or `-h` with any command. */
export function asksForHelp(args: readonly string[]): boolean {
  return args[0] === "help" || args.some((arg) => arg === "--help" || arg === "-h");
}

/** An unknown argument for a message. A flag loses its value, which may be a secret, as in kubectl's `--token=…`. */
export function quoteArgument(argument = ""): string {
  return JSON.stringify(argument.replace(/^(-[^=]*)=.*/s, "$1"));
}

/**
 * Reads `--name=value` and `--name value`. A flag in `switches` is `true` without a value. If a flag is repeated, the last value applies.
 *
 * @throws SettingsError for anything else, and for a flag without its value
 * @example readFlags(["--nodes", "5", "--once"], "the demo's flags", ["nodes", "once"], ["once"]) // { nodes: "5", once: "true" }
 */
export function readFlags<Flag extends string>(
  args: readonly string[],
  what: string,
  flags: readonly Flag[],
  switches: readonly Flag[] = [],
): Partial<Record<Flag, string>> {
  const options: ParseArgsConfig["options"] = {};
  for (const flag of flags) options[flag] = { type: switches.includes(flag) ? "boolean" : "string" };
  const { tokens } = parseArgs({ args: [...args], options, strict: false, allowPositionals: true, tokens: true });
  const given: Partial<Record<Flag, string>> = {};
  for (const token of tokens) {
    const flag = token.kind === "option" ? flags.find((name) => token.rawName === `--${name}`) : undefined;
    if (token.kind !== "option" || flag === undefined)
      throw new SettingsError(
        `unknown argument ${quoteArgument(args[token.index])}; ${what} are ${flags.map((name) => `--${name}`).join(", ")}`,
      );
    const value = token.value ?? (switches.includes(flag) ? "true" : undefined);
    if (value === undefined) throw new SettingsError(`--${flag} requires a value`);
    given[flag] = value;
  }
  return given;
}
