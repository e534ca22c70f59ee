import { clearScreenDown, cursorTo, moveCursor } from "node:readline";
import type { WriteStream } from "node:tty";
import { styleText } from "node:util";
import { wrap } from "../../frame/terminal.ts";
import type { DaemonCount, Happening } from "./narrator.ts";

/** The output of the demo. */
export interface Screen {
  /** Shows an event, `seconds` after the start. */
  tell(happening: Happening, seconds: number): void;
  /** Shows the overall progress; a live screen keeps it visible. */
  show(picture: Picture): void;
  /** Begins a section, such as an act. */
  heading(title: string): void;
  /** Shows a longer text. */
  say(text: string): void;
  /** Stops updating; the output stays visible. */
  end(): void;
}

/** Overview of the cluster. */
export interface Picture {
  readonly seconds: number;
  readonly phase: string;
  readonly daemons: readonly DaemonCount[];
}

type Style = Parameters<typeof styleText>[0];

const colours: Readonly<Record<Happening["about"], Style>> = {
  cluster: "cyan",
  user: "bold",
  pod: "gray",
  node: "magenta",
  event: "green",
  warning: "yellow",
};

/** A live screen on a terminal, plain lines elsewhere. */
export function createScreen(out: NodeJS.WriteStream): Screen {
  return out.isTTY ? liveScreen(out) : plainScreen(out);
}

/** The time and the subject, which stand before a text. */
function headOf(about: Happening["about"], seconds: number): string {
  return `${seconds.toFixed(1).padStart(7)}s  ${about.padEnd(8)} `;
}

/** The lines for a terminal. What the user does stands out as a whole. */
function linesOf({ about, text }: Happening, seconds: number, columns: number): string {
  const head = headOf(about, seconds);
  const lines = wrap(text, columns - 1, head, " ".repeat(head.length));
  if (about === "user") return styleText(colours.user, lines);
  return lines.replace(about, styleText(colours[about], about));
}

function plainScreen(out: NodeJS.WritableStream): Screen {
  return {
    tell: ({ about, text }, seconds) => void out.write(`${headOf(about, seconds)}${text}\n`),
    show: () => {},
    heading: (title) => void out.write(`\n== ${title}\n`),
    say: (text) => void out.write(`${text}\n`),
    end: () => {},
  };
}

/** Lines scroll above an overview that is redrawn continuously. */
function liveScreen(out: WriteStream): Screen {
  let picture: Picture | undefined;
  let drawn = 0;
  const wipe = (): void => {
    if (drawn === 0) return;
    moveCursor(out, 0, -drawn);
    cursorTo(out, 0);
    clearScreenDown(out);
    drawn = 0;
  };
  const draw = (): void => {
    if (picture === undefined) return;
    const lines = render(picture, out.columns || 100);
    out.write(`${lines.join("\n")}\n`);
    drawn = lines.length;
  };
  const above = (text: string): void => {
    wipe();
    out.write(`${text}\n`);
    draw();
  };
  return {
    tell: (happening, seconds) => above(linesOf(happening, seconds, out.columns || 100)),
    show: (next) => {
      picture = next;
      wipe();
      draw();
    },
    heading: (title) => above(`\n${styleText(["bold", "underline"], title)}`),
    say: above,
    end: () => {
      picture = undefined;
    },
  };
}

function render({ seconds, phase, daemons }: Picture, columns: number): string[] {
  const isReady = phase === "Ready";
  const dots = (count: DaemonCount) =>
    count.all > 30
      ? `${count.ready}/${count.all}`
      : styleText("green", "●".repeat(count.ready)) +
        styleText("gray", "○".repeat(Math.max(0, count.all - count.ready)));
  return [
    styleText("gray", "─".repeat(Math.min(columns - 1, 100))),
    `${seconds.toFixed(0).padStart(5)}s  ${styleText([isReady ? "green" : "cyan", "bold"], phase)}`,
    `        ${daemons.map((count) => `${count.type}s ${dots(count)}`).join("   ")}`,
  ];
}
