import type { Ceph, CephCommand, CephCommandOptions } from "../ceph.ts";
import { CephError, isCephError } from "../ceph-error.ts";

/**
 * Ceph's verdict on stopping daemons. `why` is its message, `answer` the JSON that came with it, if
 * any.
 */
export type StopVerdict =
  { readonly ok: true } | { readonly ok: false; readonly why: string; readonly answer?: unknown };

/** Whether an answer is a report that allows stopping. */
export const saysOkToStop = (answer: unknown): answer is { readonly osds?: unknown } =>
  typeof answer === "object" &&
  answer !== null &&
  "ok_to_stop" in answer &&
  answer.ok_to_stop === true;

/**
 * Runs one of the `ok-to-stop` commands. Success means yes, EBUSY no, EAGAIN that Ceph cannot tell
 * now; any other error is thrown. `EIO` if a success does not have the answer that `isConsent`
 * expects: about mons and MDSs Ceph prints none.
 */
export async function stopVerdict(
  ceph: Ceph,
  command: CephCommand,
  options?: CephCommandOptions,
  isConsent: (answer: unknown) => boolean = (answer) => answer === "" || saysOkToStop(answer),
): Promise<StopVerdict> {
  try {
    if (!isConsent(await ceph.command(command, options)))
      throw new CephError("EIO", command.prefix, "the answer is not a verdict");
    return { ok: true };
  } catch (error) {
    if (isCephError(error, "EBUSY", "EAGAIN"))
      return {
        ok: false,
        why: error.words,
        ...(error.answer === undefined ? {} : { answer: error.answer }),
      };
    throw error instanceof Error ? error : new CephError("EUNKNOWN", command.prefix, String(error));
  }
}
