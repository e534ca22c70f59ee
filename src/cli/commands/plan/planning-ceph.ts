import type {
  Ceph,
  CephCommand,
  CephCommandOptions,
  CephConnector,
  CephIdentity,
} from "../../../operator/ceph/ceph.ts";
import { type CephError, isCephError } from "../../../operator/ceph/ceph-error.ts";
import { makeCephxKey } from "../../../operator/ceph/cephx-key.ts";
import { isSecretArgument } from "../../../operator/ceph/describe-command.ts";
import { isMutation } from "../../../operator/ceph/is-mutation.ts";

/** What a plan shows instead of a secret. */
export const hidden = "(secret)";

/**
 * A connector that asks Ceph only what changes nothing, and the commands that it recorded instead
 * of sending them.
 */
export interface PlanningCeph {
  readonly connector: CephConnector;
  /** Each command once, in order, without secrets. */
  readonly commands: () => readonly CephCommand[];
  /** The number of questions that were sent to Ceph. */
  readonly asked: () => number;
  /** The questions that got no answer, with the namespace of their cluster. */
  readonly unanswered: () => readonly { readonly namespace: string; readonly error: CephError }[];
}

/**
 * Wraps a connector. A command that would change something is recorded and answered as if it had
 * worked. Ceph's later answers do not show its effect, except that a created user exists. So each
 * question is sent once, and each cluster keeps its first connection, whatever addresses the plan
 * gives to its mons.
 */
export function createPlanningCeph(connector: CephConnector): PlanningCeph {
  const recorded = new Map<string, CephCommand>();
  const users = new Map<string, readonly [unknown]>();
  const answerTo = (command: CephCommand): unknown => {
    const entity = String(command["entity"]);
    const key = makeCephxKey({
      type: "aes",
      random: (length) => new Uint8Array(length),
      nowSeconds: 0,
    });
    if (command.prefix === "auth rotate") return [{ entity, key }];
    if (command.prefix === "auth get-or-create-pending") return [{ entity, pending_key: key }];
    if (command.prefix !== "auth get-or-create") return "";
    const answer = [{ entity, key, caps: capsOf(command["caps"]) }] as const;
    users.set(entity, answer);
    return answer;
  };
  const connections = new Map<string, Ceph>();
  const answers = new Map<string, Promise<unknown>>();
  const unanswered: { readonly namespace: string; readonly error: CephError }[] = [];
  const askOnce = (
    identity: CephIdentity,
    command: CephCommand,
    options?: CephCommandOptions,
  ): Promise<unknown> => {
    const { namespace } = identity;
    return answers.getOrInsertComputed(
      JSON.stringify([namespace, command, options?.target ?? "mon", options?.input]),
      async () => {
        try {
          return await connections
            .getOrInsertComputed(namespace, () => connector.connect(identity))
            .command(command, options);
        } catch (error) {
          if (isCephError(error) && error.unanswered) unanswered.push({ namespace, error });
          throw error;
        }
      },
    );
  };
  const planned = (identity: CephIdentity): Ceph => ({
    command: async <T>(command: CephCommand, options?: CephCommandOptions) => {
      const made = command.prefix === "auth get" ? users.get(String(command["entity"])) : undefined;
      if (made !== undefined) return made as T;
      // The Pods that a plan starts never report to the mons. With Ceph's answer, the roll-out
      // would wait for ever for the first mgr's new process.
      if (command.prefix === "mgr metadata") return [] as T;
      // An MDS whose Pod the plan has replaced would seem to run beside its successor.
      if (command.prefix === "mds metadata") {
        const listed = (await askOnce(identity, command, options)) as readonly object[];
        return listed.map((each) => ({ ...each, pod_name: undefined })) as T;
      }
      if (!isMutation(command)) return (await askOnce(identity, command, options)) as T;
      const shown = withoutSecrets(command, options?.secretArguments);
      recorded.set(JSON.stringify(shown), shown);
      return answerTo(command) as T;
    },
    close: async () => {},
  });
  return {
    connector: { connect: planned, release: async () => {}, close: () => connector.close() },
    commands: () => [...recorded.values()],
    asked: () => answers.size,
    unanswered: () => unanswered,
  };
}

/**
 * The command without secret arguments, and without keys of users. What it reads from its standard
 * input is not part of it.
 */
function withoutSecrets(
  { prefix, ...args }: CephCommand,
  secret: readonly string[] = [],
): CephCommand {
  return {
    prefix,
    ...Object.fromEntries(
      Object.entries(args).map(([name, value]) => [
        name,
        isSecretArgument(name, value, secret) ? hidden : value,
      ]),
    ),
  };
}

/** `["mon", "allow r"]` as `{ mon: "allow r" }`. */
function capsOf(list: unknown): Readonly<Record<string, string>> {
  const words = Array.isArray(list) ? list.map(String) : [];
  return Object.fromEntries(
    words.flatMap((word, index) => (index % 2 === 0 ? [[word, words[index + 1] ?? ""]] : [])),
  );
}
