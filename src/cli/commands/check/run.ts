import { createPodSessions, createTextReader, silentLogger } from "../../../library/kube/index.ts";
import { createSessionConnector } from "../../../operator/ceph/exec/session-connector.ts";
import { version } from "../../../operator/version.ts";
import { accessFlags, withKubernetes } from "../../cluster/connect.ts";
import { loadResources } from "../../compatibility/newer-rook.ts";
import type { Io } from "../../frame/command.ts";
import { formatJson } from "../../frame/printable.ts";
import { SettingsError, type Switches, type Texts } from "../../frame/read-flags.ts";
import { screenOf } from "../../frame/terminal.ts";
import { explainChecks } from "../../installation/index.ts";
import { namespaceOf } from "../../settings/settings.ts";
import { checkFiles } from "./check-files.ts";
import { annotateFiles, explainFiles } from "./explain.ts";
import type { Operator } from "./finding.ts";
import { readManifestFiles } from "./read-files.ts";

type CheckFlags = Texts<"namespace" | "kubeconfig" | "context" | "output"> &
  Switches<"strict"> & {
    readonly filename: readonly string[];
    readonly exclude: readonly string[];
    readonly operator: Operator | undefined;
  };

/**
 * Runs `jackdaw check`. Resolves to 2 if something fails, with `--strict` also for anything else
 * that is not in order, and otherwise to 0. `more` are the files that a shell makes of `-f *.yaml`.
 *
 * @throws SettingsError, ConfigurationError, KubeError if it cannot check at all
 */
export async function runCheck(
  flags: CheckFlags,
  more: readonly string[],
  io: Io,
): Promise<number> {
  const screen = screenOf(io.stdout, io.env);
  const end = (result: object, text: string, grades: readonly string[]): number => {
    const passed = grades.every(
      (grade) => grade === "ok" || (!flags.strict && grade !== "error" && grade !== "failed"),
    );
    io.print(flags.output === "json" ? formatJson({ passed, ...result }) : text);
    return passed ? 0 : 2;
  };
  if (flags.filename.length > 0) {
    // only `-` opens the input
    const input = { [Symbol.asyncIterator]: () => io.stdin.iterator() };
    const files = await readManifestFiles([...flags.filename, ...more], input, flags.exclude);
    const result = await checkFiles(files, await loadResources(), flags.operator);
    const text =
      flags.output === "github"
        ? annotateFiles(result, flags.operator)
        : explainFiles(result, screen, flags.operator);
    return end(result, text, [
      ...result.findings.map(({ severity }) => severity),
      result.checked === 0 ? "warning" : "ok",
    ]);
  }
  if (more.length > 0)
    throw new SettingsError(`write -f before the files: ${io.program} check -f ${more.join(" ")}`);
  if (flags.exclude.length > 0 || flags.output === "github")
    throw new SettingsError(
      `${flags.output === "github" ? "--output github" : "--exclude"} is for files; name them with -f`,
    );
  const { checkCluster } = await import("../../installation/check-cluster.ts");
  const found = await withKubernetes(
    flags,
    { env: io.env, agent: "jackdaw-check" },
    async ({ kube, credentials, clock }) => {
      const reader = createTextReader({
        credentials,
        log: silentLogger,
        userAgent: `jackdaw-check/${version}`,
      });
      const connector = createSessionConnector({
        open: createPodSessions(credentials),
        kube,
        clock,
      });
      try {
        // the checks find the operator and all CephClusters themselves
        return await checkCluster(
          { kube, clock },
          reader,
          namespaceOf("--namespace", flags.namespace ?? "rook-ceph"),
          flags.operator ?? "jackdaw",
          connector,
        );
      } finally {
        await Promise.all([reader.close(), connector.close()]);
      }
    },
  );
  const checks = found.map((check) => ({
    ...check,
    command: check.command && forUser(check.command, io.program, accessFlags(flags)),
  }));
  return end(
    { checks },
    explainChecks(checks, screen),
    checks.map(({ result }) => result),
  );
}

/**
 * A remedy as this user must type it. The commands of `jackdaw` in it only print, and need no
 * cluster.
 */
function forUser(command: string, program: string, access: string): string {
  return command
    .replaceAll(/(?<=^|\| )kubectl/g, (kubectl) => kubectl + access)
    .replace(/(?<=^|=\S+ )jackdaw(?= )/, program);
}
