import { monConfirmation, replaceMonAnnotation, sayMonRequest } from "../../daemons/mon-request.ts";
import { monIpAnnotation } from "../../daemons/names.ts";
import { sayObjects } from "../../text.ts";
import { names } from "../for-steps/names.ts";
import type { DifferingMon } from "./differences.ts";
import { nameMon } from "./explain.ts";

/** One remark for each type of difference, with the remedy for the first mon that has it. */
export function explainDifferences(namespace: string, mons: readonly DifferingMon[]): string[] {
  const groups = Map.groupBy(mons, ({ difference }) => difference.type);
  return [...groups.values()].flatMap(([first, ...others]) => {
    if (first === undefined) return [];
    const { what, remedy } = sayDifference(namespace, first);
    const ids = others.map(({ mon }) => mon.id);
    const likewise = ids.length === 0 ? "" : ` (likewise mon ${sayObjects(ids)})`;
    return `${what}${likewise}: ${remedy}`;
  });
}

const quoted = (value: string): string => JSON.stringify(value.slice(0, 80));

function sayDifference(
  namespace: string,
  { mon, difference }: DifferingMon,
): { what: string; remedy: string } {
  const replace = `replace the mon with ${sayMonRequest(namespace, mon.id)}`;
  switch (difference.type) {
    case "unconfirmed":
      return {
        what: `annotation ${replaceMonAnnotation} of Deployment ${names.mon(mon.id)} is ${quoted(difference.value)} and has no effect`,
        remedy: `set it to ${monConfirmation(mon.id)}`,
      };
    case "invalidAddress":
      return {
        what: `${nameMon(mon)} ignores its node's annotation ${monIpAnnotation}, which is ${quoted(difference.value)}`,
        remedy: "set it to one IP address",
      };
    case "address":
      return {
        what: `${nameMon(mon)} listens on ${difference.has}, but its node's address for mons is now ${difference.asked}`,
        remedy: replace,
      };
    case "outsideRanges":
      return {
        what: `${nameMon(mon)} listens on ${difference.has}, outside network.addressRanges.public`,
        remedy: `name the address for mons in its node's annotation ${monIpAnnotation}`,
      };
    case "storageClass":
      return {
        what: `mon ${mon.id} has a PVC of the class ${quoted(difference.has)}, but spec.mon requests ${quoted(difference.asked)}`,
        remedy: replace,
      };
  }
}
