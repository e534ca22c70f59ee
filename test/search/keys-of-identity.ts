// The keys of the admin and of `mon.` under rotations. The order of the actions is the real
// `planIdentityKeys`. Keys are numbers here.

import {
  type IdentityAction,
  planIdentityKeys,
} from "../../src/operator/daemons/keys/plan-identity.ts";
import type { Model, Move } from "./search.ts";

interface IdentityState {
  readonly admin: number;
  readonly pending: number | undefined;
  readonly mon: number;
  readonly secret: {
    readonly admin: number;
    readonly mon: number;
    readonly adminGeneration: number;
    readonly monGeneration: number;
  };
  readonly wantedGeneration: number;
  /** What the pass has yet to do. */
  readonly actions: readonly IdentityAction[];
  /** Ceph's answer to the first action's command, if that was sent. */
  readonly keyInHand: number | undefined;
  readonly killsLeft: number;
}

const start: IdentityState = {
  admin: 1,
  pending: undefined,
  mon: 1,
  secret: { admin: 1, mon: 1, adminGeneration: 1, monGeneration: 1 },
  wantedGeneration: 1,
  actions: [],
  keyInHand: undefined,
  killsLeft: 3,
};

export const identityModel: Model<IdentityState> = {
  starts: [start],
  keyOf: (state) => JSON.stringify(state),
  describe: (state) => JSON.stringify(state),
  movesOf,
  judgeEnd: (state) => {
    const { secret, wantedGeneration } = state;
    if (!isAdminAccepted(state)) return "the operator is locked out";
    if (secret.mon !== state.mon) return "the Secret lacks the key of the mons";
    const generation = Math.min(secret.adminGeneration, secret.monGeneration);
    return generation < wantedGeneration ? "a rotation does not end" : undefined;
  },
};

function isAdminAccepted({ admin, pending, secret }: IdentityState): boolean {
  return secret.admin === admin || secret.admin === pending;
}

function commit(state: IdentityState): IdentityState {
  return { ...state, admin: state.pending ?? state.admin, pending: undefined };
}

function* movesOf(state: IdentityState): Generator<Move<IdentityState>> {
  const { secret, wantedGeneration, actions, killsLeft } = state;
  yield { label: "a login commits the pending key", to: commit(state), isOptional: true };
  const [action] = actions;
  if (action !== undefined) {
    yield { label: `the operator continues: ${action}`, to: continueAction(state, action) };
    const killed = { ...state, actions: [], keyInHand: undefined, killsLeft: killsLeft - 1 };
    if (killsLeft > 0) yield { label: "the operator is killed", to: killed, isOptional: true };
    return;
  }
  if (wantedGeneration < 4) {
    const to = { ...state, wantedGeneration: wantedGeneration + 1 };
    yield { label: "a user requests a rotation", to, isOptional: true };
  }
  const isAdminDue = secret.adminGeneration < wantedGeneration;
  if (!isAdminAccepted(state)) {
    const to = { ...state, secret: { ...secret, admin: state.admin } };
    if (isAdminDue && secret.mon === state.mon)
      yield { label: "the operator reads the admin's key as mon.", to };
    return;
  }
  for (const areAllMonsInQuorum of [true, false]) {
    const planned = planIdentityKeys({
      isAdminDue,
      isMonDue: secret.monGeneration < wantedGeneration,
      isAdminKeyPending: secret.admin === state.pending,
      isMonKeyReplaced: secret.mon !== state.mon,
      areAllMonsInQuorum,
    });
    const missesMon = !areAllMonsInQuorum && planned.includes("rotateMon");
    yield {
      label: `the operator plans: ${planned.join(", ")}`,
      to: { ...state, actions: planned },
      isOptional: !areAllMonsInQuorum,
      breaks: missesMon ? "a mon misses the new key" : undefined,
    };
  }
}

/** Sends the action's command, or makes its write. */
function continueAction(state: IdentityState, action: IdentityAction): IdentityState {
  const { secret, keyInHand, wantedGeneration } = state;
  const ended = { ...state, actions: state.actions.slice(1), keyInHand: undefined };
  if (action === "commitAdmin") return commit(ended);
  if (action === "rotateAdmin") {
    const pending = state.pending ?? state.admin + 1;
    if (keyInHand === undefined) return { ...state, pending, keyInHand: pending };
    return { ...ended, secret: { ...secret, admin: keyInHand, adminGeneration: wantedGeneration } };
  }
  if (action === "rotateMon" && keyInHand === undefined)
    return { ...state, mon: state.mon + 1, keyInHand: state.mon + 1 };
  return { ...ended, secret: { ...secret, mon: state.mon, monGeneration: wantedGeneration } };
}
