import { readFileSync } from "node:fs";

/** Everything that a release has offered, once: sorted by the offer, behind its first release. */
export const offersFile = "test/releases/offers.txt";

/** The commit of the first release of each offer, by the offer. */
export type RecordedOffers = ReadonlyMap<string, string>;

export function readOffers(text = readFileSync(offersFile, "utf8")): RecordedOffers {
  const lines = [...text.matchAll(/^(\S+) (.+)$/gm)];
  return new Map(lines.map(([, commit = "", offer = ""]) => [offer, commit]));
}

/** The text of `offersFile`. */
export function writeOffers(recorded: RecordedOffers): string {
  return [...recorded.keys()]
    .sort()
    .map((offer) => `${recorded.get(offer)} ${offer}\n`)
    .join("");
}

/** Adds the offers of a release that are not yet recorded. It never removes or changes one. */
export function addOffers(
  recorded: RecordedOffers,
  commit: string,
  offers: readonly string[],
): RecordedOffers {
  return new Map([...offers.map((offer) => [offer, commit] as const), ...recorded]);
}
