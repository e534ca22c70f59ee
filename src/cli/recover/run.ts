import { asStored, createPodExec } from "../../kube/index.ts";
import { readBackup } from "../backup/files.ts";
import type { Backup } from "../backup/format.ts";
import type { Io } from "../command.ts";
import { withKubernetes } from "../connect.ts";
import { printable } from "../printable.ts";
import { SettingsError, type Switches, type Texts } from "../read-flags.ts";
import { namespaceOf } from "../settings.ts";
import { confirmationFor } from "../terminal.ts";
import { recover } from "./recover.ts";
import type { RecoveryOptions } from "./recovery.ts";

type Given = Texts<
  "namespace" | "fsid" | "without" | "trust" | "abandon" | "from" | "key" | "kubeconfig" | "context"
> &
  Switches<"rebuild" | "without-backup" | "dry-run" | "yes">;

/** The command line of `jackdaw recover`. */
export interface RecoveryFlags extends RecoveryOptions {
  readonly kubeconfig: string | undefined;
  readonly context: string | undefined;
}

/** @throws SettingsError */
export function readRecoveryFlags(given: Given, backup?: Backup): RecoveryFlags {
  if (given.trust !== undefined && !/^mon\.[^,]+$/.test(given.trust))
    throw new SettingsError(
      `--trust is "${given.trust}"; it must name the store of one mon, such as mon.a`,
    );
  return {
    namespace: namespaceOf("--namespace", given.namespace ?? backup?.namespace ?? "rook-ceph"),
    backup,
    fsid: given.fsid,
    without: (given.without ?? "").split(",").filter((name) => name !== ""),
    mayRebuild: given.rebuild,
    trusted: given.trust,
    abandoned: given.abandon,
    dropsBackup: given["without-backup"],
    isDryRun: given["dry-run"],
    kubeconfig: given.kubeconfig,
    context: given.context,
  };
}

async function backupIn({ from, key }: Given): Promise<Backup | undefined> {
  if (from !== undefined && key !== undefined) return readBackup(from, key);
  if ((from ?? key) === undefined) return undefined;
  throw new SettingsError(
    "give both --from, the file of a backup, and --key, the file with its private key",
  );
}

/**
 * Runs `jackdaw recover`. Resolves to the exit code: 1 if the user has declined.
 *
 * @throws SettingsError, ConfigurationError, KubeError
 */
export async function runRecover(
  given: Given,
  { env, stdin, stdout, program }: Io,
): Promise<number> {
  const options = readRecoveryFlags(given, await backupIn(given));
  const confirm = confirmationFor(given, { stdin, stdout });
  return withKubernetes(
    options,
    { env, agent: "jackdaw-recover" },
    async ({ kube, credentials, clock }) => {
      const say = (line: string) =>
        void stdout.write(
          `${printable(line.replaceAll("jackdaw recover", `${program} recover`))}\n`,
        );
      return (await recover(
        { kube: asStored(kube), exec: createPodExec(credentials), clock, say, confirm },
        options,
      ))
        ? 0
        : 1;
    },
  );
}
