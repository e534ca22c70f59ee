import { createInterface } from "node:readline/promises";
import { asStored, createHttpKube, createPodExec, loadCredentials, silentLogger, systemClock } from "../../kube/index.ts";
import { version } from "../../version.ts";
import { readFlags, SettingsError } from "../read-flags.ts";
import { namespaceOf } from "../settings.ts";
import { recover } from "./recover.ts";
import type { RecoveryOptions } from "./recovery.ts";

const switches = ["rebuild", "dry-run", "yes"] as const;
const flags = ["namespace", "fsid", "without", "kubeconfig", "context", ...switches] as const;

/** The command line of `jackdaw recover`. */
export interface RecoveryFlags extends RecoveryOptions {
  readonly isConfirmed: boolean;
  readonly kubeconfig: string | undefined;
  readonly context: string | undefined;
}

/** @throws SettingsError */
export function readRecoveryFlags(args: readonly string[]): RecoveryFlags {
  const given = readFlags(args, "the flags of recover", flags, switches);
  const isOn = (flag: (typeof switches)[number]) => {
    const { [flag]: value = "false" } = given;
    if (value !== "true" && value !== "false") throw new SettingsError(`--${flag} is "${value}"; give it without a value`);
    return value === "true";
  };
  return {
    namespace: namespaceOf("--namespace", given.namespace ?? "rook-ceph"),
    fsid: given.fsid,
    without: (given.without ?? "").split(",").filter((name) => name !== ""),
    mayRebuild: isOn("rebuild"),
    isDryRun: isOn("dry-run"),
    isConfirmed: isOn("yes"),
    kubeconfig: given.kubeconfig,
    context: given.context,
  };
}

/**
 * Runs `jackdaw recover`. Resolves to the exit code: 1 if the user has declined.
 *
 * @throws SettingsError, ConfigurationError, KubeError
 */
export async function runRecover(
  args: readonly string[],
  { env, stdin, stdout }: Pick<NodeJS.Process, "env" | "stdin" | "stdout">,
): Promise<number> {
  const options = readRecoveryFlags(args);
  if (!options.isConfirmed && !options.isDryRun && !stdin.isTTY)
    throw new SettingsError("the command asks before it changes anything, but has no terminal; run it with --dry-run, then with --yes");
  const clock = systemClock;
  const credentials = await loadCredentials({ kubeconfig: options.kubeconfig, context: options.context, env, clock });
  const kube = createHttpKube({ credentials, clock, log: silentLogger, userAgent: `jackdaw-recover/${version}` });
  const confirm = async () => {
    if (options.isConfirmed) return true;
    const terminal = createInterface({ input: stdin, output: stdout });
    const answer = await terminal.question('Type "yes" to go on: ').catch(() => "");
    terminal.close();
    return answer.trim() === "yes";
  };
  try {
    const say = (line: string) => void stdout.write(`${line}\n`);
    return (await recover({ kube: asStored(kube), exec: createPodExec(credentials), clock, say, confirm }, options)) ? 0 : 1;
  } finally {
    await kube.close();
  }
}
