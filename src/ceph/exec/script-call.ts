import { type CephAnswer, connectError, decodeAnswer, encodeCommand } from "../answer.ts";
import type { CephCommand, CephCommandOptions, CephIdentity } from "../ceph.ts";
import { CephError } from "../ceph-error.ts";
import { defaultTimeoutMs } from "../limits.ts";
import { parseTarget } from "../target.ts";
import clientCommands from "./client-commands.py";
import type { PodExec } from "./pod-exec.ts";
import script from "./run-command.py";
import twoStepRule from "./two-step-rule.py";

/** The output of the script. */
type ScriptAnswer = CephAnswer & { readonly connected: boolean };

/**
 * The program that sends a command to Ceph, or runs it as a client, wherever Ceph's Python modules are. The key is only in its standard
 * input, so that it does not appear in process lists.
 */
export function scriptCall(
  identity: CephIdentity,
  command: CephCommand,
  options: CephCommandOptions,
): { readonly command: readonly string[]; readonly stdin: string } {
  const request = {
    user: identity.user,
    key: identity.key,
    monHost: identity.monHost,
    command: encodeCommand(command),
    input: options.input ?? "",
    target: parseTarget(options.target),
    timeoutSeconds: Math.max(1, Math.ceil((options.timeoutMs ?? defaultTimeoutMs) / 1000)),
  };
  return { command: ["python3", "-c", [twoStepRule, clientCommands, script].join("\n")], stdin: JSON.stringify(request) };
}

/**
 * The result of the command; `where` the program ran, for errors.
 *
 * @throws CephError `unreachable` if the program gave no answer
 */
export function readScriptAnswer(command: CephCommand, where: string, result: Awaited<ReturnType<PodExec>>): unknown {
  const answer = parseAnswer(command, where, result);
  if (!answer.connected) throw connectError(command.prefix, answer.ret, answer.outs);
  return decodeAnswer(command, answer);
}

function parseAnswer(command: CephCommand, where: string, result: Awaited<ReturnType<PodExec>>): ScriptAnswer {
  const line = result.stdout.trim().split("\n").at(-1) ?? "";
  try {
    return JSON.parse(line) as ScriptAnswer;
  } catch (cause) {
    const why = result.stderr.trim().split("\n").at(-1) ?? "";
    const message = `${where} gave no answer (exit code ${result.exitCode})${why === "" ? "" : `: ${why}`}`;
    throw new CephError("unreachable", command.prefix, message, { cause });
  }
}
