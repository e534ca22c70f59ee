import winston from "winston";
import { type Clock, systemClock } from "../../kube/clock.ts";
import type { LogFields, Logger } from "../../kube/logger.ts";
import { logValue, redactMatches, redactText } from "./log-value.ts";
import { terminalLines, textLine } from "./text-lines.ts";

/** The levels, from the most to the least important. */
export type LogLevel = "error" | "warn" | "info" | "debug";

const ranks: Readonly<Record<LogLevel, number>> = { error: 0, warn: 1, info: 2, debug: 3 };

/** Options of `createWinstonLogger`. */
export interface WinstonLoggerOptions {
  /** Less important entries are dropped. A function may return another level for each entry. */
  level: LogLevel | (() => LogLevel);
  /**
   * `json`: one object per line, with `time`, `level`, `message` and the fields; `text`: for
   * humans, with short lines if the stream is a terminal.
   */
  format: "json" | "text";
  /** Standard output if absent. */
  stream?: NodeJS.WritableStream;
  /** Patterns of secrets in your own formats, which are redacted too. */
  secrets?: readonly RegExp[];
  /** The system clock if absent. */
  clock?: Pick<Clock, "now">;
}

/**
 * Creates a `Logger` with winston, one line per entry. It redacts everything that looks like a
 * secret, and logs errors with their causes.
 *
 * @example
 * const log = createWinstonLogger({ level: "info", format: "json" }).child({ controller: "widgets" });
 * log.info("ConfigMap written", { name: "web" });
 */
export function createWinstonLogger(options: WinstonLoggerOptions): Logger {
  const { format, stream, clock = systemClock } = options;
  const secrets = (options.secrets ?? []).map(
    ({ source, flags }) => new RegExp(source, `${flags.replace("g", "")}g`),
  );
  const isWanted = (level: LogLevel): boolean => {
    const least = typeof options.level === "function" ? options.level() : options.level;
    return ranks[level] <= ranks[least];
  };
  const output = stream ?? process.stdout;
  const isTerminal = "isTTY" in output && output.isTTY === true;
  const forHumans = isTerminal ? terminalLines(output) : textLine;
  const toLine = format === "json" ? jsonLine : forHumans;
  const logger = winston.createLogger({
    level: "debug",
    format: winston.format.printf((info) =>
      toLine(
        new Date(clock.now()).toISOString(),
        info.level,
        String(info.message),
        info["fields"] as LogFields,
      ),
    ),
    transports: [
      stream === undefined
        ? new winston.transports.Console()
        : new winston.transports.Stream({ stream }),
    ],
  });
  const make = (bound: LogFields): Logger => {
    // fields have a key of their own, because winston appends a field named `message` to the
    // message
    const write = (entryLevel: LogLevel, message: string, fields: LogFields = {}): void => {
      if (!isWanted(entryLevel)) return;
      const entry = redactMatches(
        { message: redactText(message), fields: logValue({ ...bound, ...fields }) },
        secrets,
      );
      logger.log({ level: entryLevel, ...entry });
    };
    return {
      debug: (message, fields) => write("debug", message, fields),
      info: (message, fields) => write("info", message, fields),
      warn: (message, fields) => write("warn", message, fields),
      error: (message, fields) => write("error", message, fields),
      child: (fields) => make({ ...bound, ...fields }),
      isEnabled: isWanted,
    };
  };
  return make({});
}

function jsonLine(time: string, level: string, message: string, fields: LogFields): string {
  const entry: Record<string, unknown> = { time, level, message };
  for (const [name, value] of Object.entries(fields))
    entry[name in entry ? `${name}_` : name] = value;
  return JSON.stringify(entry);
}
