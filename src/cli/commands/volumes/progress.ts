// The line that shows the progress of a measurement.

/** Milliseconds before the first line of progress, and between two lines in a log. */
const quietMs = { terminal: 1000, log: 15_000 } as const;

/** Shows the progress. On a terminal it is one line, which `end` removes. */
export function progressOn(
  stream: { readonly isTTY?: boolean; readonly write: (text: string) => unknown },
  now: () => number,
) {
  const isTerminal = stream.isTTY === true;
  const clear = "\r\u001b[K";
  let last = now();
  return {
    show: (text: string): void => {
      if (now() - last < quietMs[isTerminal ? "terminal" : "log"]) return;
      last = now();
      stream.write(isTerminal ? `${clear}${text}` : `${text}\n`);
    },
    end: (): void => {
      if (isTerminal) stream.write(clear);
    },
  };
}
