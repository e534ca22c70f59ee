// A drain that goes as planned.

import { boundTo, timeOfDay } from "../../../operator/daemons/pod/pods.ts";
import { advise, command } from "../../../operator/daemons/trouble/advice.ts";
import { nodeTrouble } from "../../../operator/daemons/trouble/node-trouble.ts";
import { plural, sayAre, sayObjects } from "../../../operator/text.ts";
import type { Observed } from "../observe.ts";
import { absentSince, maintenanceMsOf } from "../planned-work.ts";
import type { Problem } from "../problem.ts";
import type { Topic } from "../topics.ts";
import { type Away, harmOf, typesOf } from "./daemons.ts";

/** One problem for all nodes in maintenance for which these daemons wait. */
export function maintenanceProblems(seen: Observed, daemons: readonly Away[]): Problem[] {
  if (daemons.length === 0) return [];
  const nodes = [...new Set(daemons.flatMap(({ drainedNodes }) => drainedNodes))];
  const names = nodes.map(({ metadata }) => metadata.name);
  const off = nodes.flatMap((node) => (nodeTrouble(node) === undefined ? [] : node.metadata.name));
  const since = Math.min(
    ...daemons.map(({ pod, drainedNodes }) =>
      pod ? absentSince(seen, pod, drainedNodes) : seen.now,
    ),
  );
  const limit = `this counts as planned until ${timeOfDay(since + maintenanceMsOf(seen))} (osdMaintenanceTimeout)`;
  const { severity, claims } = harmOf(seen, daemons);
  const uncordon = names.map((name) => command`kubectl uncordon ${name}`);
  const boot = off.length === 0 ? "" : `bring ${sayObjects(off)} back up, and `;
  const homeless = daemons.filter(
    ({ deployment, trouble }) =>
      boundTo(deployment) === undefined && trouble?.code === "unschedulable",
  );
  const rgws = homeless.filter(({ type }) => type.type === "rgw").map(({ name }) => name);
  const orMakeRoom =
    rgws.length === 0
      ? []
      : [advise(`if only S3 is down, you can instead let another node take ${sayObjects(rgws)}`)];
  return [
    {
      severity: severity === "outage" ? severity : "progress",
      code: "NodeInMaintenance",
      summary: `${plural(names.length, "Node")} ${sayAre(names)} cordoned for maintenance`,
      detail: off.length === 0 ? limit : `${sayAre(off)} not ready, as during a reboot; ${limit}`,
      since,
      evidence: homeless.map(
        ({ name, trouble }) => `no other node can take ${name}: ${trouble?.detail}`,
      ),
      help: [advise("stop no other node; when the maintenance is over", ...uncordon)],
      effects: [`${sayAre(daemons.map(({ name }) => name))} down`],
      claims,
      ifHarmful: {
        detail:
          "clients need the evicted daemons: a pool serves only with min_size replicas, the mons with a majority, and an object store with an RGW",
        help: [advise(`${boot}end the maintenance now`, ...uncordon), ...orMakeRoom],
      },
      explains: [...typesOf(daemons), ...names.map((name): Topic => `node ${name}`)],
      follows: ["recovery"],
    },
  ];
}
