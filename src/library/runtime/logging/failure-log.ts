import { type Clock, monotonicMs } from "../../kube/clock.ts";
import type { LogFields, Logger } from "../../kube/logger.ts";
import type { Request } from "../controller/reconciler.ts";

/** Milliseconds after which the log repeats a failure that lasts. */
const repeatAfterMs = 600_000;

/** One cause for which passes fail. */
interface Failure {
  /** The message and the fields of the line that first reported it. */
  readonly message: string;
  readonly fields: LogFields;
  readonly since: number;
  /** The objects whose latest passes have had it. */
  readonly objects: Set<string>;
  times: number;
  loggedAt: number;
}

/** The log of one pass. */
interface PassFailures {
  readonly log: Logger;
  /** The pass has run to its end, so the failures that it has not reported are over. */
  end(): void;
}

/** Returns the log for a pass over an object. */
type FailureLog = (request: Request) => PassFailures;

/**
 * Keeps a lasting failure from flooding the log. A failure is a warning or an error with the field
 * `error`; all other lines pass unchanged.
 *
 * 1. A cause is logged when the first object has it.
 * 2. While it lasts, it is logged every ten minutes, with the fields `times`, `objects` and `since`.
 * 3. When the last object has had a pass without it, the log says `Failure has ended`.
 *
 * @example const { log: passLog, end } = createFailureLog(log, systemClock)({ namespace: "default", name: "web" });
 */
export function createFailureLog(log: Logger, clock: Clock): FailureLog {
  const failures = new Map<string, Failure>();
  const causesOf = new Map<string, Set<string>>();

  /** Counts a failure. Returns the fields to add to its line, or undefined if it is no news. */
  const count = (cause: string, object: string, message: string, fields: LogFields) => {
    causesOf.getOrInsert(object, new Set()).add(cause);
    const now = monotonicMs(clock);
    const known = failures.get(cause);
    if (known === undefined) {
      const objects = new Set([object]);
      failures.set(cause, {
        message,
        fields,
        since: clock.now(),
        objects,
        times: 1,
        loggedAt: now,
      });
      return {};
    }
    known.objects.add(object);
    known.times += 1;
    if (now - known.loggedAt < repeatAfterMs) return undefined;
    known.loggedAt = now;
    return { ...totalsOf(known), objects: known.objects.size };
  };

  const release = (cause: string, object: string): void => {
    const failure = failures.get(cause);
    failure?.objects.delete(object);
    if (failure === undefined || failure.objects.size > 0) return;
    failures.delete(cause);
    const { message, fields } = failure;
    const about = Object.entries(fields).filter(([field]) => namingFields.has(field));
    const named = { ...Object.fromEntries(about), failure: message };
    log.info("Failure has ended", { ...named, ...totalsOf(failure) });
  };

  return (request) => {
    const object = `${request.namespace}/${request.name}`;
    const seen = new Set<string>();
    const filtering = (inner: Logger): Logger => {
      const write = (level: "warn" | "error", message: string, fields?: LogFields): void => {
        if (fields?.["error"] === undefined) return inner[level](message, fields);
        const cause = `${message}: ${causeOf(fields["error"], request)}`;
        seen.add(cause);
        const totals = count(cause, object, message, fields);
        if (totals === undefined) inner.debug(message, fields);
        else inner[level](message, { ...fields, ...totals });
      };
      return {
        debug: (message, fields) => inner.debug(message, fields),
        info: (message, fields) => inner.info(message, fields),
        warn: (message, fields) => write("warn", message, fields),
        error: (message, fields) => write("error", message, fields),
        child: (fields) => filtering(inner.child(fields)),
        isEnabled: (level) => inner.isEnabled?.(level) ?? true,
      };
    };
    return {
      log: filtering(log),
      end: () => {
        for (const cause of causesOf.get(object) ?? [])
          if (!seen.has(cause)) release(cause, object);
        if (seen.size === 0) causesOf.delete(object);
        else causesOf.set(object, seen);
      },
    };
  };
}

/** The fields by which a reader finds the first line of a failure that has ended. */
const namingFields: ReadonlySet<string> = new Set(["kind", "namespace", "name", "step"]);

function totalsOf({ times, since }: Failure): LogFields {
  return { times, since: new Date(since).toISOString() };
}

/**
 * The text of an error without what differs between objects and attempts: the object's name and
 * namespace, and long numbers such as ports, versions and IDs. Status codes are shorter, and stay.
 */
function causeOf(error: unknown, { namespace, name }: Request): string {
  const text = error instanceof Error ? `${error.name}: ${error.message}` : String(error);
  return text
    .replaceAll(/[\w.-]*\w/g, (word) => (word === name || word === namespace ? "*" : word))
    .replaceAll(/\d{4,}/g, "#");
}
