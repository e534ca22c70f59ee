import { withoutSecrets } from "../../daemons/diagnosis/secret-shapes.ts";

/**
 * Whoever may write an event chooses its length, and so the time that patterns take: those for
 * causes, and the quicker ones for secrets.
 */
const longestRead = 2000;
const longestScrubbed = 10_000;

/**
 * A long text without its middle: the beginning of an error has the step, and its end the cause.
 * The words that the cuts would split are left out too, because a part of a key no longer looks
 * like one.
 */
export function shorten(text: string, most = 400): string {
  if (text.length <= most) return text;
  const head = text.slice(0, most / 4).split(/(?=\s)/);
  const tail = text.slice((-3 * most) / 4).split(/(?<=\s)/);
  return `${head.slice(0, -1).join("")} … ${tail.slice(1).join("")}`.trim();
}

/**
 * What is read of an event or a condition. A long one loses its secrets before its middle, because
 * that cut could part a value from its name.
 */
export function readPart(message: string): string {
  if (message.length <= longestRead) return message;
  const beginning =
    message.length <= longestScrubbed
      ? message
      : `${message.slice(0, message.lastIndexOf(" ", longestScrubbed) + 1)}…`;
  return shorten(withoutSecrets(beginning), longestRead);
}
