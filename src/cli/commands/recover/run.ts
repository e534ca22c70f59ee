import { createPodExec, isKubeError } from "../../../library/kube/index.ts";
import { readBackup } from "../../backups/files.ts";
import type { Backup } from "../../backups/format.ts";
import { withKubernetes } from "../../cluster/connect.ts";
import { refuseSimulatedNodes } from "../../cluster/simulated-nodes.ts";
import type { Io } from "../../frame/command.ts";
import { printable } from "../../frame/printable.ts";
import { readTimeout, SettingsError, type Switches, type Texts } from "../../frame/read-flags.ts";
import { doubledSignalMs } from "../../frame/signals.ts";
import { ask, confirmationFor } from "../../frame/terminal.ts";
import { namespaceOf } from "../../settings/settings.ts";
import { appFor } from "./node-pods.ts";
import { recover } from "./recover.ts";
import { interruptible, type RecoveryOptions } from "./recovery.ts";
import { watchStart } from "./watch.ts";

type Given = Texts<
  "namespace" | "fsid" | "without" | "trust" | "abandon" | "from" | "key" | "kubeconfig" | "context"
> &
  Switches<"rebuild" | "without-backup" | "dry-run" | "yes"> &
  Partial<Record<"first-pool" | "fs-id" | "one-rank", readonly string[]>> &
  Partial<Texts<"timeout">>;

/** Its answer is not "yes", which a user who wants the recovery would type without reading. */
const cancelQuestion =
  'Press Enter to continue with the mons, or type "cancel" if a deletion was a mistake: ';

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
    firstPools: new Map(given["first-pool"]?.map(readFirstPool)),
    filesystemIds: new Map(given["fs-id"]?.map(readFilesystemId)),
    withOneRank: given["one-rank"] ?? [],
    isDryRun: given["dry-run"],
    kubeconfig: given.kubeconfig,
    context: given.context,
  };
}

function readFirstPool(text: string): [filesystem: string, pool: string] {
  const [, filesystem, pool] = /^([^=]+)=(.+)$/.exec(text) ?? [];
  if (filesystem !== undefined && pool !== undefined) return [filesystem, pool];
  throw new SettingsError(
    `--first-pool is "${text}"; it must name a file system and its pool, such as myfs=myfs-replicated`,
  );
}

function readFilesystemId(text: string): [filesystem: string, id: number] {
  const [, filesystem, id] = /^([^=]+)=([1-9]\d{0,8})$/.exec(text) ?? [];
  if (filesystem !== undefined) return [filesystem, Number(id)];
  throw new SettingsError(
    `--fs-id is "${text}"; it must name a file system and its id as a decimal number, such as myfs=2`,
  );
}

async function backupIn({ from, key }: Given): Promise<Backup | undefined> {
  if (from !== undefined && key !== undefined) return readBackup(from, key);
  if ((from ?? key) === undefined) return undefined;
  throw new SettingsError(
    "give both --from, the file of a backup, and --key, the file with its private key",
  );
}

/**
 * Runs `jackdaw recover`. Resolves to the exit code: 1 if the user has declined or has stopped the
 * command, and 2 if something keeps the daemons from starting.
 *
 * @throws SettingsError, ConfigurationError, KubeError
 */
export async function runRecover(given: Given, io: Io): Promise<number> {
  const { env, stdin, stdout, stderr, program } = io;
  const timeoutMs = readTimeout(given.timeout ?? "10m");
  const options = readRecoveryFlags(given, await backupIn(given));
  const signal = io.untilStopped("unread", doubledSignalMs);
  signal.addEventListener("abort", () => stderr.write(sayStopping(options)));
  const confirm = confirmationFor(given, { stdin, stdout }, signal);
  const asksToCancel = given.yes
    ? undefined
    : async () => (await ask({ stdin, stdout }, cancelQuestion, signal)) === "cancel";
  return withKubernetes(
    options,
    { env, agent: "jackdaw-recover" },
    async ({ kube, credentials, connector, clock }) => {
      await refuseSimulatedNodes(kube, `${program} recover`);
      const say = (line: string) =>
        void stdout.write(
          `${printable(line.replaceAll(/jackdaw(?= recover| status)/g, () => program))}\n`,
        );
      const exec = createPodExec(credentials);
      const tools = { kube, connector, clock, say, exec, confirm, asksToCancel, signal };
      try {
        const outcome = await recover(tools, options);
        if (outcome === "declined") return 1;
        if (outcome === "unchanged" || outcome === "cancelled") return 0;
        return await watchStart({ ...interruptible(tools), connector }, outcome, timeoutMs);
      } catch (error) {
        // a failure of the clean-up is another error, which the user must see
        if (error !== signal.reason && !isKubeError(error, "aborted")) throw error;
        stderr.write("Stopped before the end.\n");
        return 1;
      }
    },
  );
}

/** A second signal ends the process before it has deleted its Pods. */
function sayStopping(options: RecoveryOptions): string {
  const pods = `app=${appFor(options)} in namespace ${options.namespace}`;
  return `Stopping. If you end the clean-up too, delete the Pods with the label ${pods}.\n`;
}
