import { type CephErrorCode, isCephError } from "./ceph-error.ts";

/** Milliseconds after which an unanswered command is sent again. */
export const unansweredAgainMs = 5_000;

/** The answer; undefined if the command fails with one of `codes`, or, without codes, with any error of Ceph. */
export async function orUndefined<T>(answer: Promise<T>, ...codes: CephErrorCode[]): Promise<T | undefined> {
  try {
    return await answer;
  } catch (error) {
    if (isCephError(error, ...codes)) return undefined;
    throw error;
  }
}

/** The answer; undefined if what the command names does not exist. */
export function unlessAbsent<T>(answer: Promise<T>): Promise<T | undefined> {
  return orUndefined(answer, "ENOENT");
}
