import { counted, plural, sayObjects } from "../../text.ts";
import type { ClockDifference } from "./cluster-clock.ts";

/** The sentence about clocks that differ; none if all agree. */
export function explainClocks(differences: readonly ClockDifference[]): string[] {
  if (differences.length === 0) return [];
  const byAmount = Map.groupBy(differences, ({ aheadMs }) => sayAmount(aheadMs));
  const groups = [...byAmount].map(([amount, same]) => {
    const owners = sayObjects(same.map(sayOwner).sort());
    const clocks = plural(same.length, "clock");
    return `the ${clocks} of ${owners} ${plural(same.length, "is", "are")} ${amount} the API server's`;
  });
  return [`${sayObjects(groups.sort())}, so let all machines use the same time servers`];
}

function sayOwner(difference: ClockDifference): string {
  if (difference.of === "node") return `node ${difference.node}`;
  return difference.of === "operator" ? "the operator" : "another API server";
}

/** It is rounded, because each change of the message is a write of the status. */
function sayAmount(aheadMs: number): string {
  const minutes = Math.round(Math.abs(aheadMs) / 60_000);
  const hours = Math.round(minutes / 60);
  const amount = minutes < 120 ? counted(minutes, "minute") : counted(hours, "hour");
  return `${amount} ${aheadMs > 0 ? "ahead of" : "behind"}`;
}
