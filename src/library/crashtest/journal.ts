import { Event } from "../kube/index.ts";

/** A write to Kubernetes, as the plans count them. */
export interface TappedWrite {
  readonly verb: string;
  readonly kind: string;
  readonly name: string;
  readonly namespace?: string | undefined;
  /** Kubernetes answers with the result, and stores nothing. */
  readonly isDryRun?: true;
}

/** A command that an external service refused, with the code of its error. */
export interface RefusedCommand<Command> {
  readonly command: Command;
  readonly code: string;
  /** The namespace that the service belongs to. */
  readonly namespace: string;
}

/** An event, as one line, about something in a namespace. */
export interface ToldEvent {
  readonly what: string;
  readonly namespace: string | undefined;
}

/** Writes that come by themselves and are no part of a plan. */
export const uncounted: ReadonlySet<string> = new Set([Event.kind, "Lease"]);

/** What operators did since `begin`, in order. */
export interface Journal<Command = unknown> {
  /** From here on everything counts. */
  begin(): void;
  hasBegun(): boolean;
  /**
   * A write is about to be sent; returns its number, or undefined before `begin`. A dry run
   * counts only if it is the first one for its object since the last write.
   */
  write(write: TappedWrite): number | undefined;
  /** A write, an event among them, was refused with a code of `KubeError`. */
  refused(write: TappedWrite, code: string): void;
  /** Kubernetes was read: `get Secret`. */
  read(what: string): void;
  /** An event was recorded. */
  event(event: ToldEvent): void;
  /** A command that changes an external service is about to be sent. */
  command(command: Command): number | undefined;
  /** The service refused a command that would change it. */
  commandRefused(refused: RefusedCommand<Command>): void;
  /** The service is asked; returns the number of this kind of question, if it is new. */
  ask(question: string): number | undefined;
  /** A change by others reaches an operator. */
  watchEvent(): number | undefined;
  /**
   * The user acts at this time; returns the number of the action, if it is new. All that a user
   * does in one moment is one action.
   */
  userAction(now: number): number | undefined;
  counts(): JournalCounts;
  entries(): JournalEntries<Command>;
}

/** How many places for faults there were. */
export interface JournalCounts {
  readonly writes: number;
  readonly commands: number;
  /** Kinds of questions to external services. */
  readonly reads: number;
  readonly watchEvents: number;
  readonly statusWrites: number;
  /** Without it, there is no plan `down`. */
  readonly userActions?: number;
}

export interface JournalEntries<Command> {
  readonly writes: readonly TappedWrite[];
  readonly refusedWrites: readonly (TappedWrite & { readonly code: string })[];
  readonly commands: readonly Command[];
  readonly refusedCommands: readonly RefusedCommand<Command>[];
  /** Reads of Kubernetes and questions to external services, each with how often. */
  readonly reads: ReadonlyMap<string, number>;
  /** The kinds of questions, in the order in which each was first asked. */
  readonly questions: readonly string[];
  readonly events: readonly ToldEvent[];
}

export const isStatusWrite = ({ verb }: TappedWrite): boolean => verb.endsWith(" status of");

/** An empty journal. */
export function createJournal<Command>(): Journal<Command> {
  let begun = false;
  let watchEvents = 0;
  const actionTimes = new Set<number>();
  const writes: TappedWrite[] = [];
  const refusedWrites: (TappedWrite & { readonly code: string })[] = [];
  const commands: Command[] = [];
  const refusedCommands: RefusedCommand<Command>[] = [];
  const reads = new Map<string, number>();
  const questions = new Set<string>();
  const events: ToldEvent[] = [];
  const isRepeated = repeatedDryRuns();
  const count = (what: string): void => void reads.set(what, (reads.get(what) ?? 0) + 1);
  return {
    begin: () => {
      begun = true;
    },
    hasBegun: () => begun,
    write: (write) => {
      if (!begun) return undefined;
      if (!isRepeated(write)) return writes.push(write);
      count(`dry run of ${write.verb} ${write.kind}`);
      return undefined;
    },
    refused: (write, code) => {
      if (begun) refusedWrites.push({ ...write, code });
    },
    read: (what) => {
      if (begun) count(what);
    },
    event: (event) => {
      if (begun) events.push(event);
    },
    command: (command) => (begun ? commands.push(command) : undefined),
    commandRefused: (refused) => {
      if (begun) refusedCommands.push(refused);
    },
    ask: (question) => {
      if (!begun) return undefined;
      count(question);
      if (questions.has(question)) return undefined;
      return questions.add(question).size;
    },
    watchEvent: () => (begun ? ++watchEvents : undefined),
    userAction: (now) => (begun && !actionTimes.has(now) ? actionTimes.add(now).size : undefined),
    counts: () => ({
      writes: writes.length,
      commands: commands.length,
      reads: questions.size,
      watchEvents,
      statusWrites: writes.filter(isStatusWrite).length,
      userActions: actionTimes.size,
    }),
    entries: () => ({
      writes: [...writes],
      refusedWrites: [...refusedWrites],
      commands: [...commands],
      refusedCommands: [...refusedCommands],
      reads: new Map(reads),
      questions: [...questions],
      events: [...events],
    }),
  };
}

/** Returns whether a write is a dry run that was made before, with no write since. */
function repeatedDryRuns(): (write: TappedWrite) => boolean {
  const tried = new Set<string>();
  return ({ kind, name, namespace, isDryRun }) => {
    if (isDryRun !== true) {
      tried.clear();
      return false;
    }
    const id = `${kind} ${namespace ?? ""}/${name}`;
    if (tried.has(id)) return true;
    tried.add(id);
    return false;
  };
}
