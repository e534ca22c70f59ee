import { sayTroubles, type Troubled } from "../../../daemons/trouble/trouble.ts";
import { parseJson, plural, sayObjects } from "../../../text.ts";

/** The codes with which remove_stores.py keeps a store. */
const whyKept: Readonly<Record<string, string>> = {
  unreadable: "its fsid cannot be read",
  elsewhere: "a link or a mount leads to it",
  otherFiles: "it has files that no mon has created",
};

/** The act, for the gate. */
export const sayRemoval = (mons: readonly string[], hostnames: readonly string[]): string =>
  `remove any store of the former ${plural(mons.length, "mon")} ${sayObjects(mons)} from ${plural(hostnames.length, "node")} ${sayObjects(hostnames)}`;

/** A Job that has succeeded. */
export interface FinishedRemoval {
  readonly name: string;
  readonly hostname: string;
  readonly answer: string;
}

/** One remark for each store that the Job has kept. */
export function explainKept({ name, hostname, answer }: FinishedRemoval, folder: string): string[] {
  const { kept = [] } = (parseJson(answer) ?? {}) as { kept?: [mon: string, code: string][] };
  return kept.map(
    ([mon, code]) =>
      `${folder}/mon-${mon} on node ${hostname} may have the cluster's keys, but the operator keeps it, because ${whyKept[code] ?? code}; if no cluster needs it, delete it, and then Job ${name}`,
  );
}

/** The remarks on Jobs that fail or cannot be created. */
export function explainFailures(troubled: readonly Troubled[], now: number): string[] {
  return sayTroubles(troubled, now, 1).map(
    (sentence) => `The stores of former mons may remain on their nodes: ${sentence}`,
  );
}
