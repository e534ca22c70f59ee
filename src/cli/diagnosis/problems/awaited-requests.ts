// An annotation changes no generation. So a CephCluster stays Ready until the operator's next pass,
// and only the Deployments show that a user has requested something.

import type { Deployment, Stored } from "../../../library/kube/index.ts";
import {
  osdOfDeployment,
  requestOn,
  requestsReplacement,
} from "../../../operator/cluster/for-commands.ts";
import { isUnmanaged } from "../../../operator/daemons/pod/asleep.ts";
import { sayObjects } from "../../../operator/text.ts";
import { isRook } from "../../rules/operator.ts";
import type { Observed } from "../observe.ts";
import { helpToWait, type Problem } from "../problem.ts";
import type { ObjectState } from "./object-states.ts";

/** `replace osd.1`; undefined without a valid request. */
function requestOf(deployment: Stored<Deployment>): string | undefined {
  if (isUnmanaged(deployment)) return undefined;
  const { labels } = deployment.metadata;
  if (requestsReplacement(deployment)) return `replace mon ${labels?.["mon"]}`;
  const osd = osdOfDeployment(deployment);
  const goal = osd && requestOn(deployment, osd).goal;
  return goal && `${goal} osd.${osd.id}`;
}

/** The requests that a Ready CephCluster does not show yet; at most one problem. */
export function awaitedRequestProblems(seen: Observed, states: readonly ObjectState[]): Problem[] {
  // a CephCluster that is not Ready tells of the work itself
  const isReady = states.some((state) => state.object === seen.cluster && state.isReady);
  if (!isReady || isRook(seen)) return [];
  const requests = seen.deployments.flatMap((deployment) => requestOf(deployment) ?? []);
  if (requests.length === 0) return [];
  return [
    {
      severity: "progress",
      code: "RequestPending",
      summary: `The operator has yet to ${sayObjects(requests)}`,
      help: [helpToWait],
      follows: ["operator"],
    },
  ];
}
