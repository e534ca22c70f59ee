import { sayHelp } from "../../../operator/daemons/trouble/advice.ts";
import { advisesRecovery } from "../../../operator/daemons/trouble/last-words.ts";
import { adviceOf, sayTroubles, type Troubled } from "../../../operator/daemons/trouble/trouble.ts";
import { explainFault, serveFromLastCopy } from "../../../operator/reconciler/health/explain.ts";
import { sayObjects } from "../../../operator/text.ts";
import type { Lack } from "./decide-start.ts";
import type { OsdObstacle } from "./osd-obstacles.ts";
import { hostnameLabel } from "./places.ts";

/** `osd.0, osd.1 and file system myfs`. */
export function sayLacks(lacks: readonly Lack[]): string {
  return sayObjects(lacks.map(sayLack), 6);
}

function sayLack(lack: Lack): string {
  switch (lack.type) {
    case "quorum":
      return "a quorum of the mons";
    case "mgr":
      return "an active mgr";
    case "osd":
      return `osd.${lack.id}`;
    case "pgs":
      return "active placement groups";
    case "filesystem":
      return `file system ${lack.name}`;
  }
}

/** What `jackdaw status` says of PGs that stay inactive. The OSDs that are down are given up. */
export function explainInactivePgs(lacks: readonly Lack[]): string[] {
  const fault = lacks.find((lack) => lack.type === "pgs")?.fault;
  if (fault === undefined) return [];
  const { what, help } = explainFault(fault, { spec: {} });
  return [`${what}; ${sayHelp(help.concat(serveFromLastCopy(fault) ?? []))}`];
}

/** One sentence for each thing that the user must change. */
export function explainOsdObstacles(
  obstacles: readonly OsdObstacle[],
  namespace: string,
): string[] {
  const byCause = Map.groupBy(obstacles, (obstacle) => sayCause(obstacle, namespace));
  return [...byCause].map(([cause, alike]) => {
    const osds = alike.map(({ osd }) => `osd.${osd.id} on ${osd.place}`);
    return `${sayObjects(osds, osds.length)} ${cause}`;
  });
}

function sayCause(obstacle: OsdObstacle, namespace: string): string {
  switch (obstacle.type) {
    case "nodeNotListed":
      return "cannot start until spec.storage.nodes of the CephCluster has the present names of the nodes; correct it, and remove no OSD";
    case "formerSubnet":
      return `may have no address in ${obstacle.ranges.join(" or ")} any more; if the nodes have moved to another subnet, correct spec.network.addressRanges of the CephCluster`;
    case "formerNode": {
      const nodeSelector = { [hostnameLabel]: obstacle.osd.place };
      const patch = JSON.stringify({ spec: { template: { spec: { nodeSelector } } } });
      return `cannot start while its Deployment asks for the previous node ${obstacle.hostname}, which Rook does not correct; run: kubectl -n ${namespace} patch deployment ${obstacle.deployment} -p '${patch}'`;
    }
  }
}

/**
 * The diagnosis of a Pod may advise a recovery. A second one would only stop the daemons again, so
 * that advice is replaced.
 */
export function explainTroubles(troubles: readonly Troubled[], now: number): string[] {
  const withoutRecovery = troubles.map(({ object, trouble }) => {
    const help = adviceOf(trouble).some(advisesRecovery) ? "see the log of its Pod" : trouble.help;
    return { object, trouble: { ...trouble, help } };
  });
  return sayTroubles(withoutRecovery, now, 10);
}
