import type { EndingPod } from "../pod/stuck-pods.ts";
import type { Trouble } from "../trouble/trouble.ts";
import type { Lack } from "./lack.ts";

/** What a roll-out knows about one daemon. */
export interface RolloutState {
  /** `mon.a`, `osd.3` */
  readonly daemon: string;
  /**
   * Which part of its Deployment differs from the wanted one. A change of labels alone stops no
   * daemon.
   */
  readonly lacks: Lack;
  /** Its newest template runs, its Pod is ready and not being deleted, and Ceph reports it up. */
  readonly isBack: boolean;
  /** Ceph reports it up. This is current, while the operator's view of its Pod may be old. */
  readonly serves: boolean;
  /**
   * Whether it must be back before another daemon is stopped. False for an OSD that is out: its
   * data has been copied elsewhere.
   */
  readonly isAwaited: boolean;
  /**
   * The API server has just rejected its Deployment or the same change of several others, or its
   * new Pod could not start.
   */
  readonly isRejected?: boolean;
  /** It runs, but cannot serve before its Deployment changes. */
  readonly isStuck?: boolean;
  /** Its Pod has something that a new one could not get, such as a decrypted device. */
  readonly keepsPod?: boolean;
  /**
   * Its container waits on a Ready node, as in a crash loop. Ceph may still report it up, if no
   * other daemon is left to report it down.
   */
  readonly isHalted?: boolean;
  /** Its container has run for longer than one in a crash loop does. */
  readonly staysRunning?: boolean;
  /** It has had no Pod for a while, because a ResourceQuota is used up. */
  readonly lacksQuota?: boolean;
  /** Its change frees a resource that such a daemon lacks. */
  readonly freesQuota?: boolean;
  /** It has no Pod, except for those that have ended or are overdue. */
  readonly lacksPod?: boolean;
  /** It runs or starts, and a change would leave it without a Pod until this one has ended. */
  readonly formerPod?: EndingPod;
  /** It is scaled to 0, or paused without a ready Pod: no other daemon waits for it. */
  readonly isStopped?: boolean;
  /** Its Deployment is paused, so its Pod gets a new template only when a user resumes it. */
  readonly isPaused?: boolean;
  /**
   * What keeps its Pod from running although its node could run it. A change of the daemon may fix
   * this.
   */
  readonly trouble?: Trouble | undefined;
  /** It is not back, and its only change is an image that cannot bring it back. */
  readonly isIncurable?: boolean;
  /** Daemons with the same key get the same change; one success proves it for all. */
  readonly changeKey?: string | undefined;
}

/** What to do with the daemons of a type, by name and in order. */
export interface RolloutDecision {
  /** Missing: created. */
  readonly make: readonly string[];
  /** Changed without stopping a daemon. */
  readonly relabel: readonly string[];
  /** Changed at once: they do not run, and the change may fix them. */
  readonly cure: readonly string[];
  /** Expected back; until then no daemon is stopped. */
  readonly awaited: readonly string[];
  /**
   * Running and different: to be stopped and changed in this order when the others allow it. If
   * some of them serve despite a trouble and must be back before others are stopped, only those.
   */
  readonly candidates: readonly string[];
  /** Different, not running and not expected back: changed when no candidate can be stopped. */
  readonly last: readonly string[];
  /**
   * The candidates that need not wait for the awaited daemons, because those all wait for the quota
   * that these candidates free.
   */
  readonly relief: readonly string[];
}

/** What the roll-out does with a daemon. */
type Fate = "make" | "relabel" | "cure" | "ask" | "askFirst" | "last" | "await" | "leave";

interface Rule {
  readonly fate: Fate;
  readonly because: string;
  readonly holds: (state: RolloutState, options: RuleOptions) => boolean;
}

/** The rules' settings for one type of daemon. */
export interface RuleOptions {
  /**
   * Whether a daemon that Ceph does not report up, such as an MDS, holds no unique data, so that a
   * change costs nothing.
   */
  readonly changesIdle?: boolean;
}

const isAway = ({ isBack, isAwaited, isStopped = false }: RolloutState) =>
  !isBack && isAwaited && !isStopped;
const differs = ({ lacks }: RolloutState) => lacks === "template";
const isTroubled = ({ trouble }: RolloutState) => trouble !== undefined;
const keepsImage = ({ isIncurable = false, serves }: RolloutState) => isIncurable && !serves;

/** The first rule that holds for a daemon determines its fate. */
const rules: readonly Rule[] = [
  {
    fate: "leave",
    because:
      "its Deployment or its new Pod is refused: the next pass tries again, and the others go on",
    holds: ({ isRejected = false }) => isRejected,
  },
  {
    fate: "make",
    because: "it is missing, and creating it stops nothing",
    holds: ({ lacks }) => lacks === "deployment",
  },
  {
    fate: "await",
    because: "it is to come back with the image that it has",
    holds: (state) => keepsImage(state) && isAway(state),
  },
  {
    fate: "leave",
    because: "no other daemon waits for it, and it could not start with its new image",
    holds: keepsImage,
  },
  {
    fate: "ask",
    because: "it would stop when a user resumes its Deployment, and it may serve by then",
    holds: (state) => differs(state) && state.isPaused === true,
  },
  {
    fate: "relabel",
    because: "it has no Pod that would be stopped",
    holds: (state) => differs(state) && state.isStopped === true,
  },
  { fate: "ask", because: "it runs and differs", holds: (state) => differs(state) && state.isBack },
  {
    fate: "await",
    because: "its Pod may come up, and a new one would wait for a former Pod",
    holds: (state) => differs(state) && state.formerPod !== undefined,
  },
  {
    fate: "leave",
    because: "its Pod may serve again, and a new one could not start",
    holds: (state) => differs(state) && state.keepsPod === true && !state.serves,
  },
  {
    fate: "cure",
    because: "it cannot serve before the change",
    holds: (state) => differs(state) && state.isStuck === true && !state.serves,
  },
  {
    fate: "cure",
    because: "Ceph does not report it up, and other daemons hold its data",
    holds: (state, { changesIdle = false }) => changesIdle && differs(state) && !state.serves,
  },
  {
    fate: "cure",
    because: "it has no Pod that would be stopped, and the change may give it one",
    holds: (state) => differs(state) && state.lacksPod === true && state.isAwaited && !state.serves,
  },
  {
    fate: "askFirst",
    because:
      "it serves despite its trouble, and the change may fix it: until then no other daemon is stopped",
    holds: (state) => differs(state) && isTroubled(state) && state.isAwaited && state.serves,
  },
  {
    fate: "cure",
    because: "it does not run, and the change may fix it",
    holds: (state) => differs(state) && isTroubled(state) && state.isAwaited,
  },
  {
    fate: "ask",
    because: "no other daemon waits for it, but Ceph reports it up: it may hold unique data",
    holds: (state) => differs(state) && isTroubled(state) && state.serves,
  },
  {
    fate: "last",
    because: "no other daemon waits for it, and Ceph does not report it up: the others may need it",
    holds: (state) => differs(state) && !state.isAwaited && !state.serves,
  },
  { fate: "relabel", because: "labels stop nothing", holds: ({ lacks }) => lacks === "labels" },
  { fate: "await", because: "it is starting, or lost", holds: isAway },
  { fate: "leave", because: "it is as wanted, or no other daemon waits for it", holds: () => true },
];

/** Sorts daemons by what to do with them; no daemon is stopped while another is on its way back. */
export function decideRollout(
  daemons: readonly RolloutState[],
  options: RuleOptions = {},
): RolloutDecision {
  const due = haltedToCure(daemons);
  const fated = daemons.map((state) => ({
    state,
    fate: due.has(state) ? "cure" : rules.find(({ holds }) => holds(state, options))?.fate,
  }));
  const of = (...fates: readonly Fate[]) =>
    fated.flatMap(({ state, fate }) =>
      fate !== undefined && fates.includes(fate) ? [state.daemon] : [],
    );
  const awaited = fated.filter(
    ({ state, fate }) =>
      fate === "make" || (isAway(state) && fate !== "ask" && fate !== "askFirst"),
  );
  const first = of("askFirst");
  // behind a daemon that has failed for good, their turn would never come, not even for the
  // rollback that mends them
  const isStalled = fated.some(({ state, fate }) => fate === "await" && isTroubled(state));
  const failing = fated.flatMap(({ state, fate }) =>
    fate === "last" && isTroubled(state) ? state.daemon : [],
  );
  // two lost OSDs stop a bad change. They get its correction before a third OSD is stopped for it.
  const mayHaveStoppedAChange = failing.length >= 2;
  const overdue = isStalled || mayHaveStoppedAChange ? failing : [];
  const awaitQuota =
    awaited.length > 0 &&
    awaited.every(({ state }) => state.lacksQuota === true && isChanged(state));
  const relief = fated.filter(({ state, fate }) => fate === "ask" && state.freesQuota === true);
  return {
    make: of("make"),
    relabel: of("relabel"),
    cure: [...of("cure"), ...overdue],
    awaited: awaited.map(({ state }) => state.daemon),
    candidates: first.length > 0 ? first : of("ask"),
    last: of("last").filter((daemon) => !overdue.includes(daemon)),
    relief: awaitQuota ? relief.map(({ state }) => state.daemon) : [],
  };
}

/**
 * The daemons that are changed at once although Ceph reports them up, because they do not run. Of
 * those with the same change, one goes first, and the others follow once its container stays
 * running.
 */
function haltedToCure(daemons: readonly RolloutState[]): ReadonlySet<RolloutState> {
  const isCurable = (state: RolloutState) =>
    differs(state) &&
    state.serves &&
    state.isHalted === true &&
    state.isIncurable !== true &&
    state.keepsPod !== true &&
    state.isPaused !== true &&
    state.isRejected !== true;
  if (!daemons.some(isCurable)) return new Set();
  const due = groupsOf(daemons).flatMap((alike) => {
    const halted = alike.filter(isCurable);
    const before = alike.filter(isChanged);
    if (before.some(({ staysRunning }) => staysRunning)) return halted;
    // one that Ceph reports down has got the change at once, and may have a dead disk
    return before.some(({ serves }) => serves) ? [] : halted.slice(0, 1);
  });
  return new Set(due);
}

/** Groups the daemons that get the same change. */
export function groupsOf(daemons: readonly RolloutState[]): RolloutState[][] {
  return [...Map.groupBy(daemons, ({ changeKey }) => changeKey).values()];
}

/** Whether it already has the change. */
export function isChanged({ lacks }: RolloutState): boolean {
  return lacks === "nothing" || lacks === "labels";
}

/**
 * Whether a change is known to work for daemons with the same key: one of them has it and is back.
 */
export function isProven(alike: readonly RolloutState[]): boolean {
  return alike.some((each) => isChanged(each) && each.isBack && each.isPaused !== true);
}
