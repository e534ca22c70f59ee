import { randomBytes } from "node:crypto";
import { createSessionConnector } from "../../ceph/exec/session-connector.ts";
import { createRadosConnector } from "../../ceph/librados/rados-connector.ts";
import { createHttpKube, createPodSessions, loadCredentials, silentLogger, systemClock } from "../../kube/index.ts";
import { version } from "../../version.ts";
import { SettingsError } from "../read-flags.ts";
import { readSettings } from "../settings.ts";
import { explainPlan, explainProgress } from "./explain.ts";
import { exitCodeOf, makePlan, type Progress } from "./make-plan.ts";
import { planSettings, settingsWarnings } from "./plan-settings.ts";
import { readOnce } from "./read-once.ts";

interface Output {
  write(text: string): unknown;
}

/**
 * Runs `jackdaw plan`: prints what the operator would do in the cluster that the flags name, and does none of it. Writes its progress to
 * `errors`. Resolves to the exit code; see `exitCodeOf`.
 *
 * @throws SettingsError, ConfigurationError, KubeError
 */
export async function runPlan(
  args: readonly string[],
  env: Readonly<Record<string, string | undefined>>,
  output: Output,
  errors: Output = process.stderr,
): Promise<number> {
  const { format, rest } = outputOf(args);
  const read = (config: Readonly<Record<string, string>>) => readSettings(rest, { ...env, ...config }, ["output"]);
  const given = read({});
  const [clock, log] = [systemClock, silentLogger];
  const credentials = await loadCredentials({ kubeconfig: given.kubeconfig, context: given.context, env, clock });
  const http = createHttpKube({ credentials, clock, log, userAgent: `jackdaw-plan/${version}` });
  const kube = readOnce(http);
  try {
    const settings = await planSettings(read, { kube, clock });
    const connector =
      settings.cephTransport === "librados"
        ? createRadosConnector({ clock, log })
        : createSessionConnector({ open: createPodSessions(credentials), kube, clock });
    try {
      const made = await makePlan({
        onProgress: progressTo(errors),
        ...{ kube, connector, now: clock.now(), random: (count) => randomBytes(count), namespace: settings.watchNamespace },
        ...{ operatorNamespace: settings.namespace, deviceIntervalMs: settings.deviceIntervalMs, hostAccess: settings.hostAccess },
        claimFields: settings.claimFields,
      });
      const plan = { ...made, warnings: [...(await settingsWarnings(read, kube)), ...made.warnings] };
      output.write(format === "json" ? `${JSON.stringify(plan, null, 2)}\n` : explainPlan(plan));
      return exitCodeOf(plan);
    } finally {
      await connector.close();
    }
  } finally {
    await http.close();
  }
}

/** Writes a line whenever there is something new to say. */
function progressTo(errors: Output): (progress: Progress) => void {
  let last = "";
  return (progress) => {
    const line = explainProgress(progress);
    if (line !== last) errors.write(line);
    last = line;
  };
}

/** Separates `--output json` or `-o json` from the flags of the operator. */
function outputOf(args: readonly string[]): { readonly format: "text" | "json"; readonly rest: readonly string[] } {
  const at = args.findIndex((arg) => /^(--output|-o)(=|$)/.test(arg));
  if (at < 0) return { format: "text", rest: args };
  const joined = /=(.*)/s.exec(args[at] ?? "")?.[1];
  const format = joined ?? args[at + 1];
  if (format !== "json" && format !== "text") throw new SettingsError(`--output is "${format ?? ""}"; it must be text or json`);
  return { format, rest: [...args.slice(0, at), ...args.slice(at + (joined === undefined ? 2 : 1))] };
}
