import type { CephCommand } from "../../operator/ceph/ceph.ts";
import { type CephErrno, CephError } from "../../operator/ceph/ceph-error.ts";
import type { GatewayMetadata, SimGateway } from "../state/realm-gateways.ts";
import type { SimState } from "../state/sim-state.ts";

/** The input of a command's handler. */
export interface SimCall {
  readonly state: SimState;
  readonly command: CephCommand;
  readonly input: string;
  readonly now: number;
  readonly random: (n: number) => Uint8Array;
  /** The version of a daemon if it is unknown. */
  readonly version: string;
  /** Finds the RGW of any cluster that answers at a URL. */
  readonly gatewayAt?: (url: string) => SimGateway | undefined;
  /** The RGWs in this cluster's service map. */
  readonly listGateways?: () => readonly GatewayMetadata[];
}

/**
 * Executes a command and returns the answer, as JSON or text. Throws a `CephError` if Ceph rejects
 * the command.
 */
export type SimHandler = (call: SimCall) => unknown;

/** Handlers by the command's prefix. */
export type SimHandlers = Readonly<Record<string, SimHandler>>;

/** Rejects a command like Ceph. */
export function refuse(call: SimCall, errno: CephErrno, message: string): CephError {
  return new CephError(errno, call.command.prefix, message);
}

/** The version of the mons, which execute the command. */
export function monVersion({ state, version }: SimCall): string {
  return state.mons[0]?.version ?? version;
}

/** A required string argument. */
export function text(call: SimCall, name: string): string {
  const value = call.command[name];
  if (value === undefined || typeof value === "object")
    throw refuse(call, "EINVAL", `bad or missing field '${name}'`);
  return String(value);
}

/** A required list argument. */
export function list(call: SimCall, name: string): string[] {
  const value = call.command[name];
  if (typeof value !== "object") throw refuse(call, "EINVAL", `bad or missing field '${name}'`);
  return [...value];
}

/** A boolean argument in string form. */
export function flagValue(call: SimCall, name: string): boolean {
  const value = text(call, name);
  if (!/^(true|yes|1|false|no|0)$/.test(value))
    throw refuse(call, "EINVAL", `value must be false|no|0 or true|yes|1, and is '${value}'`);
  return /^(true|yes|1)$/.test(value);
}

/** Parses an integer. */
export function wholeNumber(call: SimCall, value: string): number {
  if (!/^-?\d+$/.test(value.trim()))
    throw refuse(
      call,
      "EINVAL",
      `error parsing integer value '${value}': Expected option value to be integer, got '${value}'`,
    );
  return Number(value);
}
