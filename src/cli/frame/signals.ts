import type { EventEmitter } from "node:events";

/**
 * The signals with which users and programs end a process. SIGHUP comes when a terminal closes, and
 * SIGQUIT is Ctrl-\.
 */
const endingSignals = ["SIGTERM", "SIGINT", "SIGHUP", "SIGQUIT", "SIGALRM"] as const;

/**
 * Milliseconds within which one signal may come twice. npx passes a Ctrl-C on, although the terminal
 * has sent it to the command too, and `timeout` signals both the command and its process group.
 */
export const doubledSignalMs = 1000;

/**
 * Aborts on the process's first signal that would end it. The same signal ends the process if it
 * comes again, but with `repeatMs` only after that time.
 */
export function abortOnSignals(
  process: Pick<EventEmitter, "on" | "off">,
  stop: AbortController,
  repeatMs?: number,
): void {
  for (const signal of endingSignals) {
    const forget = () => void process.off(signal, onSignal);
    const onSignal = () => {
      if (repeatMs === undefined) forget();
      else setTimeout(forget, repeatMs).unref();
      stop.abort(new Error(`got ${signal}`));
    };
    process.on(signal, onSignal);
  }
}
