import {
  type Clock,
  createTextReader,
  isKubeError,
  monotonicMs,
  silentLogger,
} from "../../../library/kube/index.ts";
import { version } from "../../../operator/version.ts";
import { chooseNamespace } from "../../cluster/clusters.ts";
import { withKubernetes } from "../../cluster/connect.ts";
import { decide, examine, renderStatus, type Status } from "../../diagnosis/index.ts";
import type { Io } from "../../frame/command.ts";
import { formatJson, printable } from "../../frame/printable.ts";
import { readDuration, SettingsError, type Switches, type Texts } from "../../frame/read-flags.ts";
import { screenOf } from "../../frame/terminal.ts";
import { poll, sleepUnlessAborted } from "../../waiting/poll.ts";
import { findSubject, readSubject } from "./subject.ts";
import { exitCodeOf, sayAwaited } from "./verdict.ts";

/** The command line of `jackdaw status`. */
export type StatusFlags = Texts<"namespace" | "kubeconfig" | "context" | "output" | "timeout"> &
  Switches<"watch" | "wait" | "wait-for-rebalance" | "all">;

/** What `follow` needs. */
export interface Following {
  readonly look: () => Promise<Status>;
  readonly clock: Clock;
  /** Gets each status, or the error of a look that may succeed later. */
  readonly show: (status: Status | Error) => void;
  readonly stop: AbortSignal;
  /**
   * Milliseconds after which to stop waiting for a cluster that needs nothing; undefined to go on
   * until `stop`.
   */
  readonly waitMs: number | undefined;
  /** Whether the wait also lasts while Ceph moves data. */
  readonly awaitsRebalance: boolean;
}

/** Milliseconds between two looks, at least. */
const pauseMs = 2000;
/** Milliseconds within which Ceph shows that data has begun to move; OSDs report every 5 s. */
const reportMs = 15_000;
/** The lines that the status may fill where no terminal says how many it has. */
const usualHeight = 50;

/**
 * Runs `jackdaw status`. Resolves to the exit code; see `exitCodeOf`.
 *
 * @throws SettingsError, ConfigurationError, KubeError
 */
export async function runStatus(
  given: StatusFlags,
  io: Io,
  operands: readonly string[] = [],
): Promise<number> {
  const awaitsRebalance = given["wait-for-rebalance"];
  const flags = { ...given, wait: given.wait || awaitsRebalance };
  const wanted = readSubject(operands);
  const waitMs = waitMsOf(flags);
  return withKubernetes(flags, { env: io.env, agent: "jackdaw-status" }, async (connection) => {
    const sources = { ...connection, kube: connection.kube, smartReadings: new Map() };
    const place = wanted
      ? await findSubject(sources, wanted, flags.namespace)
      : { namespace: await chooseNamespace(connection, flags.namespace) };
    const access = { program: io.program, kubeconfig: flags.kubeconfig, context: flags.context };
    const { clock } = connection;
    const isLive = flags.watch || flags.wait;
    const stop = isLive ? io.untilStopped("unread") : undefined;
    // A slow disk is a warning about the cluster, which neither a wait nor a single claim needs.
    const pause = flags.wait || wanted ? undefined : pauseForDisks(clock, io, stop);
    const look = async () => {
      // the API server waits long for the kubelet of a dead node
      const reader = createTextReader({
        ...connection,
        log: silentLogger,
        userAgent: `jackdaw-status/${version}`,
        patienceMs: 2000,
      });
      try {
        return decide(await examine({ ...sources, ...place, reader, pause }), access);
      } finally {
        await reader.close();
      }
    };
    const last =
      stop === undefined
        ? await look()
        : await follow({ look, show: liveOutput(flags, io), clock, stop, waitMs, awaitsRebalance });
    // a watch has shown it already
    if (!flags.watch && !(flags.wait && redraws(flags, io))) io.print(textOf(last, flags, io));
    if (!flags.wait) return exitCodeOf(last);
    if (sayAwaited(last, awaitsRebalance) === undefined) return 0;
    // a cluster whose data still moves may be healthy
    return Math.max(exitCodeOf(last), exitCodeOf({ state: "progress" }));
  });
}

/** Returns the pause between two samples. It tells a terminal once why the answer takes longer. */
function pauseForDisks(clock: Clock, { stderr }: Io, stop: AbortSignal | undefined) {
  let owesNote = stderr.isTTY;
  return async (ms: number): Promise<void> => {
    if (owesNote) stderr.write("A disk looks slow; taking more samples for up to 20 s\n");
    owesNote = false;
    await sleepUnlessAborted(clock, ms, stop);
  };
}

/** @throws SettingsError */
function waitMsOf({ wait, timeout }: StatusFlags): number | undefined {
  if (timeout === undefined) return wait ? 600_000 : undefined;
  if (!wait)
    throw new SettingsError("--timeout has no effect without --wait; add that, or leave it out");
  return readDuration("--timeout", timeout);
}

/**
 * Looks again and again, and resolves to the last status. It outlasts an API server that is away
 * for a while.
 *
 * @throws KubeError if the last look has failed, or one fails for good
 */
export async function follow(following: Following): Promise<Status> {
  const { look, clock, show, stop, waitMs, awaitsRebalance } = following;
  let calmSince: number | undefined;
  const isOver = (seen: Status | Error): boolean => {
    const isCalm = !(seen instanceof Error) && sayAwaited(seen, awaitsRebalance) === undefined;
    calmSince = isCalm ? (calmSince ?? monotonicMs(clock)) : undefined;
    return (
      calmSince !== undefined && (!awaitsRebalance || monotonicMs(clock) - calmSince >= reportMs)
    );
  };
  const result = await poll(clock, {
    look: async () => {
      const seen = await look().catch((error: unknown) => {
        if (isKubeError(error) && error.transient) return error;
        throw error;
      });
      show(seen);
      return seen;
    },
    isDone: (seen) => waitMs !== undefined && isOver(seen),
    // a large cluster gets as much rest as a look takes
    pauseMs: (lookMs) => Math.max(pauseMs, lookMs),
    timeoutMs: waitMs,
    signal: stop,
  });
  if (result instanceof Error) throw result;
  return result;
}

const redraws = ({ output }: StatusFlags, { stdout, env }: Io) =>
  output !== "json" && stdout.isTTY && env["TERM"] !== "dumb";

function textOf(status: Status, { output, all, watch }: StatusFlags, { stdout, env }: Io): string {
  if (output === "json") return formatJson(status, watch ? 0 : 2);
  // the prompt needs a line
  const height = all ? undefined : (stdout.rows || usualHeight) - 1;
  return renderStatus(status, { ...screenOf(stdout, env), height });
}

/**
 * A terminal is redrawn. Elsewhere, `--watch` prints each status that differs from the last, and
 * `--wait` says what it waits for.
 */
function liveOutput(flags: StatusFlags, io: Io): Following["show"] {
  let last = "";
  return (result) => {
    const isError = result instanceof Error;
    if (redraws(flags, io))
      return void io.print(
        `\u001b[H\u001b[J${isError ? `${printable(result.message)}\n` : textOf(result, flags, io)}`,
      );
    const awaited = isError ? result.message : sayAwaited(result, flags["wait-for-rebalance"]);
    const essence =
      (isError || !flags.watch
        ? awaited
        : JSON.stringify({ ...result, time: "", capacity: undefined })) ?? "";
    if (essence === last) return;
    last = essence;
    if (!isError && flags.watch)
      io.print(
        `${flags.output === "json" ? "" : `--- ${result.time}\n`}${textOf(result, flags, io)}`,
      );
    else if (essence !== "") io.stderr.write(`waiting: ${printable(essence)}\n`);
  };
}
