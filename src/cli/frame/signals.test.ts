import { EventEmitter } from "node:events";
import { afterEach, expect, jest, test } from "@jest/globals";
import { abortOnSignals } from "./signals.ts";

afterEach(() => void jest.useRealTimers());

test.each(["SIGTERM", "SIGHUP", "SIGQUIT", "SIGALRM"])("%s lets a command clean up", (name) => {
  const signals = new EventEmitter();
  const stop = new AbortController();
  abortOnSignals(signals, stop);

  signals.emit(name);

  expect(stop.signal.reason).toEqual(new Error(`got ${name}`));
});

// a signal that has no listener ends the process
test.each([
  ["at once", undefined, false],
  ["only after the given time", 1000, true],
])("a second Ctrl-C ends the process %s", (_when, repeatMs, isIgnored) => {
  jest.useFakeTimers();
  const signals = new EventEmitter();
  const stop = new AbortController();
  abortOnSignals(signals, stop, repeatMs);

  signals.emit("SIGINT");

  expect(stop.signal.aborted).toBe(true);
  expect(signals.emit("SIGINT")).toBe(isIgnored);
  jest.advanceTimersByTime(1000);
  expect(signals.emit("SIGINT")).toBe(false);
});
