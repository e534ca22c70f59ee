// A drain that goes as planned.

import { advise, command } from "../../../../daemons/diagnosis/advice.ts";
import { nodeTrouble } from "../../../../daemons/diagnosis/node-trouble.ts";
import { timeOfDay } from "../../../../daemons/pod/pods.ts";
import { plural, sayAre } from "../../../../text.ts";
import type { Observed } from "../observe.ts";
import { maintenanceMsOf } from "../planned-work.ts";
import type { Problem } from "../problem.ts";
import type { Topic } from "../topics.ts";
import { type Away, harmOf, typesOf } from "./daemons.ts";

/** One problem for all nodes in maintenance for which these daemons wait. */
export function maintenanceProblems(seen: Observed, daemons: readonly Away[]): Problem[] {
  if (daemons.length === 0) return [];
  const nodes = [...new Set(daemons.flatMap(({ drainedNodes }) => drainedNodes))];
  const names = nodes.map(({ metadata }) => metadata.name);
  const off = nodes.flatMap((node) => (nodeTrouble(node) === undefined ? [] : node.metadata.name));
  const since = Math.min(...daemons.map((daemon) => daemon.since ?? seen.now));
  const limit = `this counts as planned until ${timeOfDay(since + maintenanceMsOf(seen))} (osdMaintenanceTimeout)`;
  const { severity, claims } = harmOf(seen, daemons);
  return [
    {
      severity: severity === "outage" ? severity : "progress",
      code: "NodeInMaintenance",
      summary: `${plural(names.length, "Node")} ${sayAre(names)} cordoned for maintenance`,
      detail: off.length === 0 ? limit : `${sayAre(off)} not ready, as during a reboot; ${limit}`,
      since,
      help: [
        advise(
          "stop no other node; when the maintenance is over",
          ...names.map((name) => command`kubectl uncordon ${name}`),
        ),
      ],
      effects: [`${sayAre(daemons.map(({ name }) => name))} down`],
      claims,
      isPlanned: true,
      explains: [...typesOf(daemons), ...names.map((name): Topic => `node ${name}`)],
      follows: ["recovery"],
    },
  ];
}
