import { setImmediate as nextTurn } from "node:timers/promises";
import type { Clock } from "../kube/index.ts";
import type { Ceph, CephCommand, CephCommandOptions, CephConnector } from "./ceph.ts";
import { abortedError } from "./limits.ts";

/** Questions about the whole cluster that the pass of each object asks. Their answers are large, and have readonly types. */
const shared: ReadonlySet<string> = new Set(["status", "osd pool ls", "osd crush dump", "config dump", "osd dump", "pg dump_stuck"]);

/** Milliseconds for which a question waits for the answer to an equal one: that one may be lost. */
const longestWaitMs = 100;

/**
 * Lets callers that ask Ceph the same question at the same time share one command. A caller joins only a command that has not been sent yet,
 * so no answer is older than its question, and each shows all changes that were done before. A command is sent at the next turn of the event
 * loop, or when the last equal one is answered. Its time limit counts from then. A caller that aborts ends it only if it was the last one.
 */
export function shareAnswers(connector: CephConnector, clock: Clock): CephConnector {
  const sharing = new WeakMap<Ceph, Ceph>();
  return {
    connect: (identity) => {
      const connection = connector.connect(identity);
      const known = sharing.get(connection) ?? shareOn(connection, clock);
      sharing.set(connection, known);
      return known;
    },
    release: (namespace) => connector.release(namespace),
    close: () => connector.close(),
    changesEnded: connector.changesEnded,
  };
}

/** One command, and those who wait for it. */
interface Round {
  readonly answer: Promise<unknown>;
  readonly abandon: AbortController;
  callers: number;
}

function shareOn(connection: Ceph, clock: Clock): Ceph {
  const gathering = new Map<string, Round>();
  const sent = new Map<string, Promise<unknown>>();

  const send = async (key: string, command: CephCommand, options: CephCommandOptions): Promise<unknown> => {
    const earlier = sent.get(key);
    if (earlier !== undefined) await endOf(earlier, clock);
    await nextTurn();
    if (options.signal?.aborted === true) return undefined;
    gathering.delete(key);
    const answer = connection.command(command, options);
    sent.set(key, answer);
    return answer.finally(() => sent.get(key) === answer && sent.delete(key));
  };

  return {
    close: () => connection.close(),
    command: <T>(command: CephCommand, given: CephCommandOptions = {}) => {
      const { signal, ...options } = given;
      if (!shared.has(command.prefix) || signal?.aborted === true) return connection.command<T>(command, given);
      const key = JSON.stringify([command, options]);
      let round = gathering.get(key);
      if (round === undefined || round.abandon.signal.aborted) {
        const abandon = new AbortController();
        round = { abandon, callers: 0, answer: send(key, command, { ...options, signal: abandon.signal }) };
        gathering.set(key, round);
      }
      return join(round, command.prefix, signal) as Promise<T>;
    },
  };
}

function endOf(answer: Promise<unknown>, clock: Clock): Promise<void> {
  return new Promise((resolve) => {
    const cancel = clock.after(longestWaitMs, resolve);
    const end = (): void => {
      cancel();
      resolve();
    };
    answer.then(end, end);
  });
}

function join(round: Round, prefix: string, signal: AbortSignal | undefined): Promise<unknown> {
  round.callers += 1;
  if (signal === undefined) return round.answer;
  return new Promise((resolve, reject) => {
    const leave = (): void => {
      reject(abortedError(prefix, signal));
      round.callers -= 1;
      if (round.callers === 0) round.abandon.abort(signal.reason);
    };
    signal.addEventListener("abort", leave, { once: true });
    round.answer.finally(() => signal.removeEventListener("abort", leave)).then(resolve, reject);
  });
}
