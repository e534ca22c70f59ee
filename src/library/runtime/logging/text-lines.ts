import { styleText } from "node:util";
import type { LogFields } from "../../kube/logger.ts";

/**
 * `2026-01-01T00:00:00.000Z info  Message name=value`, and the stacks of errors on separate lines.
 *
 * @example textLine("2026-01-01T00:00:00.000Z", "info", "Created", { name: "web" });
 */
export function textLine(time: string, level: string, message: string, fields: LogFields): string {
  return `${time} ${level.padEnd(5)} ${message}${fieldsText(fields)}`;
}

/**
 * The lines for a person who watches a terminal, with the local time and without repetitions:
 *
 * ```text
 * 13:37:54 rook-ceph mons: Created Deployment rook-ceph-mon-a
 * 13:37:55 CephCluster rook-ceph is not Ready (StartingMons): Starting mons: 0 of 3 in quorum
 * ```
 *
 * The second line is in bold, because it reports a change of the conditions.
 *
 * @example const toLine = terminalLines(process.stdout);
 */
export function terminalLines(stream: NodeJS.WritableStream): typeof textLine {
  const styled = (style: Parameters<typeof styleText>[0], text: string) =>
    styleText(style, text, { stream });

  return (time, level, message, fields) => {
    const clock = styled("dim", new Date(time).toTimeString().slice(0, 8));
    const start = level === "info" ? clock : `${clock} ${styled(styleOfLevel(level), level)}`;
    const { kind, namespace, name, step, object, ready, reason, ...others } = fields;
    const isOfPass = typeof kind === "string" && typeof name === "string";
    if (!isOfPass) return `${start} ${message}${fieldsText(fields)}`;

    if (typeof ready === "string" && typeof reason === "string") {
      const isReady = ready === "True";
      const state = `${kind} ${name} is ${isReady ? "Ready" : "not Ready"} (${reason}): ${message}`;
      return `${start} ${styled(["bold", isReady ? "green" : "cyan"], state)}${fieldsText(others)}`;
    }
    const who = typeof step === "string" ? `${name} ${step}` : name;
    // an object in the namespace of the reconciled one needs no namespace
    const written =
      typeof object === "string" ? ` ${object.replace(` ${String(namespace)}/`, " ")}` : "";
    return `${start} ${who}: ${message}${written}${fieldsText({ ready, reason, ...others })}`;
  };
}

function styleOfLevel(level: string): "red" | "yellow" | "dim" {
  if (level === "error") return "red";
  return level === "warn" ? "yellow" : "dim";
}

/** ` name=value` for each field, and then the stacks of errors on separate lines. */
function fieldsText(fields: LogFields): string {
  let line = "";
  const stacks: string[] = [];
  for (const [name, value] of Object.entries(fields)) {
    if (value === undefined) continue;
    line += ` ${name}=${isToldError(value) ? quoted(errorText(value, stacks)) : textOf(value)}`;
  }
  return [line, ...stacks].join("\n");
}

interface ToldError {
  name: string;
  message: string;
  code?: unknown;
  stack?: string;
  cause?: unknown;
}

function isToldError(value: unknown): value is ToldError {
  return (
    typeof value === "object" &&
    value !== null &&
    "name" in value &&
    typeof value.name === "string" &&
    "message" in value &&
    typeof value.message === "string"
  );
}

function errorText(error: ToldError, stacks: string[]): string {
  if (error.stack !== undefined) stacks.push(error.stack.replaceAll(/^\s*/gm, "    "));
  const own = `${error.name}${error.code === undefined ? "" : ` ${textOf(error.code)}`}: ${error.message}`;
  if (error.cause === undefined) return own;
  return `${own}; caused by ${isToldError(error.cause) ? errorText(error.cause, stacks) : textOf(error.cause)}`;
}

function textOf(value: unknown): string {
  return typeof value === "string" ? quoted(value) : JSON.stringify(value);
}

function quoted(text: string): string {
  return /^[^\s"=]+$/.test(text) ? text : JSON.stringify(text);
}
