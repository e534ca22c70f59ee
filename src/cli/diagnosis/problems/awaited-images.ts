// A CephCluster is Ready once its own daemons have a new image. The objects with further daemons
// stay Ready until their next pass, so only its condition `Progressing` shows that the update goes on.

import { advise } from "../../../operator/daemons/trouble/advice.ts";
import { isRook, operatorLog } from "../../rules/operator.ts";
import type { Observed } from "../observe.ts";
import { helpToWait, type Problem, patienceMs } from "../problem.ts";
import type { ObjectState } from "./object-states.ts";

/** The rest of an update, if no other object tells of it; at most one problem. */
export function awaitedImageProblems(seen: Observed, states: readonly ObjectState[]): Problem[] {
  const { cluster, now } = seen;
  const ofCluster = states.find(({ object }) => object === cluster);
  if (ofCluster?.isReady !== true || !ofCluster.isProgressing || isRook(seen)) return [];
  const withDaemons = states.filter(({ definition }) => (definition.daemonTypes ?? []).length > 0);
  // an object that is not Ready tells of its update itself
  if (withDaemons.some(({ isReady, isProgressing }) => !isReady && isProgressing)) return [];
  const progress = cluster?.status?.conditions?.find(({ type }) => type === "Progressing");
  const since = Math.max(...withDaemons.map((each) => each.since ?? 0));
  const isOverdue = now - since >= patienceMs;
  return [
    {
      severity: isOverdue ? "fault" : "progress",
      code: "UpdateUnfinished",
      summary: progress?.message ?? "",
      since,
      help: [
        isOverdue
          ? advise("see why the operator does not continue", operatorLog(seen))
          : helpToWait,
      ],
      follows: ["operator"],
    },
  ];
}
