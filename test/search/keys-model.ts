// One daemon's key under rotations and lock-outs. The decisions are the real `decideKey`; Ceph,
// Kubernetes and the writes of each action are the rules below. The model assumes two things:
// Kubernetes shows a frozen kubelet at once, and a process that runs reports to the mons before they
// drop a dead one. In the seconds before either, no operator can know of that process.

import { decideKey, type KeyAction } from "../../src/operator/daemons/keys/decide.ts";
import {
  ages,
  type Fault,
  identifyState,
  isSameTemplate,
  isValid,
  type KeyState,
  makeKey,
  observeKey,
  observeProcesses,
  type Role,
  readKey,
  type SimPod,
  type Template,
} from "./keys-state.ts";
import type { Model, Move } from "./search.ts";

type Moves = Generator<Move<KeyState>>;

/**
 * Each of `faults` may come once, at any time. The operator may be killed, and users may delete
 * stuck Pods by force and power nodes off, any number of times.
 */
export function createKeyModel(role: Role, faults: readonly Fault[]): Model<KeyState> {
  const template: Template = { generation: 1, restartKey: undefined, edits: 0 };
  const pod = { ...makePod(template), key: 1, isListed: role !== "client" };
  const start: KeyState = {
    role,
    key: 1,
    pending: undefined,
    isPendingUsed: false,
    secretKey: 1,
    secretGeneration: 1,
    wantedGeneration: 1,
    template,
    heldBy: undefined,
    pods: [pod],
    canPodsStart: true,
    isFightReported: false,
    faultsLeft: faults,
    hasFrozen: false,
    hasLeftLockOut: false,
    retiredKey: undefined,
  };
  return {
    starts: [start],
    keyOf: identifyState,
    *movesOf(state) {
      yield* listUserMoves(state);
      // the fight goes on, but nothing else happens until the user acts
      if (state.isFightReported) return;
      yield* listOperatorMoves(state);
      yield* listKubernetesMoves(state);
      yield* listCephMoves(state);
      if (state.faultsLeft.length === 0) return;
      for (const [label, to] of listFaults(state)) {
        const index = state.faultsLeft.findIndex((each) => each === label || each === "any");
        const faultsLeft = state.faultsLeft.toSpliced(index, 1);
        if (index >= 0) yield { label, to: { ...to, faultsLeft }, isOptional: true };
      }
    },
    judgeEnd,
    describe: (state) => JSON.stringify(state),
  };
}

function makePod(template: Template): SimPod {
  const idle = { key: undefined, age: 0, isListed: false, isRepair: false };
  return { template, node: "ready", object: "present", ...idle };
}

function change(state: KeyState, edit: (next: KeyState) => void): KeyState {
  const next = { ...state, pods: state.pods.map((pod) => ({ ...pod })) };
  edit(next);
  next.pods = next.pods.filter((pod) => pod.object !== "gone" || runs(pod) || pod.isListed);
  if (!isValid(next, next.retiredKey)) next.retiredKey = undefined;
  for (const pod of next.pods) if (!isSuccessor(next, pod)) pod.age = 0;
  return next;
}

function changePod(
  state: KeyState,
  pod: SimPod,
  edit: (own: SimPod, next: KeyState) => void,
): KeyState {
  return change(state, (next) => {
    const own = next.pods[state.pods.indexOf(pod)];
    if (own !== undefined) edit(own, next);
  });
}

function setInPod(state: KeyState, pod: SimPod, values: Partial<SimPod>): KeyState {
  return changePod(state, pod, (own) => Object.assign(own, values));
}

const runs = (pod: SimPod) => pod.key !== undefined;
const isCaredFor = (pod: SimPod) => pod.object === "present" && pod.node === "ready";

/** Only the age of such a Pod decides anything. */
function isSuccessor({ pods }: KeyState, pod: SimPod): boolean {
  const mayBeListed = (other: SimPod) => !isCaredFor(other) && (runs(other) || other.isListed);
  return runs(pod) && isCaredFor(pod) && pods.some(mayBeListed);
}

function commit(state: KeyState): void {
  state.key = state.pending ?? state.key;
  state.pending = undefined;
  state.isPendingUsed = false;
  state.hasLeftLockOut = false;
}

/** A process whose login fails exits. */
function logIn(state: KeyState, pod: SimPod): void {
  if (pod.key !== state.key && state.pending !== undefined) state.isPendingUsed = true;
  if (!isValid(state, pod.key)) pod.key = undefined;
}

// The operator

function* listOperatorMoves(state: KeyState): Moves {
  const facts = observeKey(state);
  const isManaged = state.heldBy !== "label";
  // as `currentKey` asks, before the roll-out
  const isDue = state.wantedGeneration > state.secretGeneration;
  const rotation = isDue ? { isTurn: isManaged } : undefined;
  yield* carryOut(state, decideKey({ ...facts, rotation }));
  if (isDue && isManaged)
    for (const move of carryOut(state, decideKey({ ...facts, rotation: { isTurn: false } })))
      yield { ...move, isOptional: true };

  if (isManaged && state.secretGeneration > state.template.generation) {
    const template = { ...state.template, generation: state.secretGeneration };
    yield { label: "the roll-out changes the Deployment", to: { ...state, template } };
  }

  // as `tendKeys` asks
  if (state.role === "client" || state.secretKey === undefined) return;
  const action = decideKey({ ...facts, processes: observeProcesses(state) });
  if (action.type !== "store") yield* carryOut(state, action);
}

type Write = "pending key" | "Secret" | "Secret with its generation" | "restart";

/** Yields the action, and each part of it that a kill or a lost request leaves. */
function* carryOut(state: KeyState, action: KeyAction): Moves {
  if (action.type === "nothing") return;
  const label = `the operator decides: ${action.type}`;
  const breaks = judgeAct(state, action);
  if (action.type === "rotate" || action.type === "lockOut") {
    const writes: Write[] =
      action.type === "rotate"
        ? ["pending key", "Secret with its generation"]
        : ["pending key", "Secret", "restart"];
    let to = state;
    for (const write of writes) {
      to = makeWrite(to, write);
      if (write === writes.at(-1)) yield { label, to, breaks };
      else
        yield {
          label: `${label}, and is killed after the ${write}`,
          to: { ...to, hasLeftLockOut: to.hasLeftLockOut || action.type === "lockOut" },
          isOptional: true,
        };
    }
    return;
  }
  const to = change(state, (next) => {
    if (action.type === "store") next.secretKey = readKey(action.key);
    if (action.type === "commit") commit(next);
    if (action.type === "awaitUser") next.isFightReported = true;
    const listed = next.pods.find(({ isListed }) => isListed);
    if (action.type === "endSession" && listed !== undefined && runs(listed)) logIn(next, listed);
  });
  yield { label, to, breaks };
}

function makeWrite(state: KeyState, write: Write): KeyState {
  const { pending, template, wantedGeneration } = state;
  switch (write) {
    case "pending key":
      return { ...state, pending: pending ?? makeKey(state) };
    case "Secret":
      return { ...state, secretKey: pending };
    case "Secret with its generation":
      return { ...state, secretKey: pending, secretGeneration: wantedGeneration };
    case "restart":
      return { ...state, template: { ...template, restartKey: pending } };
  }
}

function judgeAct(state: KeyState, action: KeyAction): string | undefined {
  if (action.type === "store" && !isValid(state, readKey(action.key)))
    return "the Secret gets a key that Ceph refuses";
  if (action.type === "lockOut" && !state.hasFrozen) return "a daemon without a rival is restarted";
  if (action.type === "lockOut" && state.heldBy !== undefined) return "a held daemon is restarted";
  if (action.type !== "commit") return undefined;

  if (state.secretKey !== state.pending) return "a commit ends the key in the Secret";
  const running = state.pods.filter(runs);
  const losers = running.filter(({ key }) => key === state.key);
  if (losers.some(({ isRepair }) => isRepair)) return "a repair daemon is locked out";
  if (losers.some(isCaredFor)) return "a daemon whose Pod is not deleted loses its key";
  if (!losers.some(({ node }) => node === "frozen")) return undefined;
  const hasHeir = running.some(({ key }) => key === state.pending);
  return hasHeir ? undefined : "the only working daemon is locked out";
}

// Kubernetes and Ceph

function* listKubernetesMoves(state: KeyState): Moves {
  for (const pod of state.pods) {
    const move = (label: string, values: Partial<SimPod>) => ({
      label,
      to: setInPod(state, pod, values),
    });
    const isWanted =
      pod.isRepair ||
      (state.heldBy !== "scale" &&
        pod.node === "ready" &&
        isSameTemplate(pod.template, state.template));
    if (pod.object === "present" && !isWanted)
      yield move("Kubernetes deletes a Pod", { object: "deleted" });
    if (pod.object === "deleted" && pod.node === "ready")
      yield move("a Pod ends", { object: "gone", key: undefined });
    if (isCaredFor(pod) && !runs(pod) && state.canPodsStart && state.secretKey !== undefined)
      yield { label: "a container starts", to: changePod(state, pod, startContainer) };
    if (isSuccessor(state, pod) && mayAge(state, pod))
      yield move("time passes", { age: pod.age + 1 });
  }
  // `Recreate` waits for no Pod that the operator has released
  const isBlocked = state.pods.some(
    ({ object, node }) => object === "present" || (object === "deleted" && node === "ready"),
  );
  if (!isBlocked && state.heldBy !== "scale")
    yield {
      label: "Kubernetes creates a Pod",
      to: change(state, (next) => next.pods.push(makePod(next.template))),
    };
}

function startContainer(pod: SimPod, state: KeyState): void {
  pod.key = state.secretKey;
  if (state.role === "client") return;
  logIn(state, pod);
  // await-commit.sh
  if (pod.key === state.pending && pod.template.generation > 1) pod.key = undefined;
}

/** The mons list no dead process for 50 s beside its successor. */
function mayAge({ pods }: KeyState, { age }: SimPod): boolean {
  const nextAge = ages[age + 1];
  if (nextAge === undefined) return false;
  return nextAge < 50 || !pods.some((pod) => pod.isListed && !runs(pod));
}

function* listCephMoves(state: KeyState): Moves {
  if (state.isPendingUsed) yield { label: "Ceph commits the key", to: change(state, commit) };
  for (const pod of state.pods.filter(runs)) {
    if (isCaredFor(pod) && !isValid(state, pod.key))
      yield {
        label: "a process with an invalid key has to log in again",
        to: changePod(state, pod, (own, next) => logIn(next, own)),
      };
    // Two former processes fight until a successor starts, and the status says why none does.
    const isFutile =
      !state.canPodsStart &&
      state.pods.every((each) => !runs(each) || !isCaredFor(each)) &&
      state.pods.some((each) => runs(each) && each.isListed);
    if (!pod.isListed && state.role !== "client" && !isFutile)
      yield { label: "a process reports to the mons", to: changePod(state, pod, takeName) };
  }
  const dead = state.pods.find(({ isListed }) => isListed);
  if (dead !== undefined && !state.pods.some(runs))
    yield { label: "the mons drop a dead process", to: setInPod(state, dead, { isListed: false }) };
}

function takeName(pod: SimPod, state: KeyState): void {
  for (const displaced of state.pods.filter(({ isListed }) => isListed)) {
    displaced.isListed = false;
    if (state.role === "mds" && runs(displaced)) logIn(state, displaced);
  }
  pod.isListed = true;
}

// Faults and users

function* listFaults(state: KeyState): Generator<readonly [Fault, KeyState]> {
  const { template, key } = state;
  const wantedGeneration = state.wantedGeneration + 1;
  yield ["a user requests a rotation", { ...state, wantedGeneration, retiredKey: key }];
  if (state.canPodsStart) yield ["no Pod can start any more", { ...state, canPodsStart: false }];
  if (state.pending !== undefined) {
    yield ["a login fails", { ...state, isPendingUsed: true }];
    const secretGeneration = template.generation;
    yield ["the Secret is lost", { ...state, secretKey: undefined, secretGeneration }];
  }
  if (state.role === "client") return;

  if (state.heldBy === undefined) {
    yield ["a user excludes the Deployment", { ...state, heldBy: "label" }];
    yield ["a user scales the Deployment to 0", { ...state, heldBy: "scale" }];
    const edited = { ...template, edits: template.edits + 1 };
    yield ["a user edits the spec", { ...state, template: edited }];
  }
  for (const pod of state.pods) {
    if (!runs(pod) || pod.node !== "ready" || pod.isRepair) continue;
    const frozen = setInPod(state, pod, { node: "frozen" });
    yield ["a kubelet freezes", { ...frozen, hasFrozen: true }];
    if (pod.object !== "present") continue;
    // Kubernetes notices a dead node later than the mons do
    yield ["a node dies", setInPod(state, pod, { node: "dead", key: undefined, isListed: false })];
    yield ["a container crashes", setInPod(state, pod, { key: undefined })];
    yield ["a user deletes a Pod", setInPod(state, pod, { object: "deleted" })];
  }
}

/** What users do about a fault. */
function* listUserMoves(state: KeyState): Moves {
  const act = (label: string, to: KeyState) => ({
    label,
    to: { ...to, isFightReported: false },
    isOptional: true,
  });
  if (!state.canPodsStart) yield act("Pods can start again", { ...state, canPodsStart: true });
  for (const pod of state.pods.filter(({ node }) => node !== "ready")) {
    if (pod.object !== "gone")
      yield act("a Pod is deleted by force", setInPod(state, pod, { object: "gone" }));
    if (runs(pod))
      yield act("a node is powered off", setInPod(state, pod, { node: "dead", key: undefined }));
  }
  if (state.heldBy === undefined) return;
  if (state.heldBy === "scale" && state.pods.length === 0) {
    const repair = { ...makePod(state.template), isRepair: true };
    yield act("a user makes a copy of the Deployment", { ...state, pods: [repair] });
  }
  const release = (next: KeyState) => {
    next.heldBy = undefined;
    next.pods = next.pods.filter(({ isRepair }) => !isRepair);
  };
  yield act("a user ends the hold", change(state, release));
}

function judgeEnd(state: KeyState): string | undefined {
  const { pending, secretKey, template } = state;
  if (!isValid(state, secretKey) && !state.isFightReported) return "Ceph refuses the Secret's key";
  const isStopped = state.heldBy === "scale" && state.pods.length === 0;
  if (isStopped && state.retiredKey !== undefined && !state.isFightReported)
    return "a stopped daemon keeps its old key";
  // the status names a held Deployment, and a fight beside it
  if (state.heldBy !== undefined) return undefined;
  if (template.generation < state.wantedGeneration) return "a rotation does not end";
  const running = state.pods.filter(runs);
  // the status says why a Pod does not start
  if (!state.canPodsStart && !running.some(isCaredFor)) return undefined;
  if (running.length !== 1 || !running.every(isCaredFor)) return "no single daemon runs";
  if (state.retiredKey !== undefined) return "a rotated key stays valid";
  // The former process has ended by itself. Ceph accepts both keys, so nothing is worth a restart.
  return pending === undefined || state.hasLeftLockOut ? undefined : "a key stays pending";
}
