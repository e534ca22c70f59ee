import { formatCephVersion } from "../../ceph/ceph-version.ts";
import { counted, sayAre } from "../../text.ts";
import { sayLabel } from "../image/daemon-images.ts";
import type { BehindReason } from "../image/plan-versions.ts";
import { doNotReconcileLabel } from "../labels.ts";
import { names } from "../names.ts";
import { sayEndingPod } from "../pod/stuck-pods.ts";
import { sayUnfitNodes } from "../trouble/say-misfit.ts";
import type { Earlier, Held } from "./hold.ts";
import type { OrderedPart } from "./ordered-part.ts";
import type { Progress } from "./roll-out.ts";

/**
 * `osd.3 waits: osd.2 is not back yet`; `sayOwn` renders the reasons that are specific to the kind.
 */
export function sayHold<Own>({ daemon, why }: Held<Own>, sayOwn: (why: Own) => string): string {
  return `${daemon} waits: ${sayReason(why, sayOwn)}`;
}

/** Follows `osd.3 waits:`. */
export function sayReason<Own>(reason: Held<Own>["why"], sayOwn: (why: Own) => string): string {
  switch (reason.type) {
    case "notItsTurn":
      return sayEarlier(reason.first, reason.part);
    case "broken":
      return sayBroken(reason.daemon);
    case "paused":
      return "its Deployment is paused; resume its rollout";
    case "overrideUnreadable":
      return `it could not start again, because Ceph cannot read ConfigMap ${names.override}`;
    case "awaits":
      return `${reason.daemon} is not back yet`;
    case "justChanged":
      return "the operator's cache is behind the API server";
    case "behind":
      return sayBehind(reason.why);
    case "noNode": {
      const { hostname, nodes, fields } = reason;
      if (hostname === undefined)
        return `${sayUnfitNodes(nodes, fields)}, so it could not start again`;
      return `its node ${nodes.length === 0 ? `${hostname} is gone` : sayUnfitNodes(nodes, fields)}, so it could not start there again`;
    }
    case "formerPod":
      return `it could not start again, because its former ${sayEndingPod(reason.pod)}`;
    case "imageUntried":
      return `its node ${reason.hostname} has not run the new image yet`;
    case "own":
      return sayOwn(reason.why);
  }
}

const sayBroken = (daemon: string): string =>
  `${daemon} has not come back from a change; fix or revert that change, or scale its Deployment to 0`;

function sayEarlier(first: Earlier, part: OrderedPart | undefined): string {
  if (first.cause === "unfinished") return "daemons that update before it have not finished";
  if (first.cause === "justLeft")
    return `${first.daemon} has just gone away, and gets 5 minutes to come back`;
  if (first.cause === "failed") return sayBroken(first.daemon);
  if (first.cause === "restart" || part === undefined)
    return `the ${first.type} daemons restart first; see the CephCluster`;
  const wait =
    first.cause === "refused"
      ? `the new Pod of ${first.daemon} could not start; see the CephCluster`
      : `their update waits until ${first.daemon} is back`;
  return `its change includes ${sayOrderedPart(part)}, which the ${first.type} daemons get first; ${wait}`;
}

const orderedParts: Readonly<Record<OrderedPart, string>> = {
  image: "a new image",
  keys: "new keys",
  network: "other network settings",
};

/** Follows `its change includes`. */
export const sayOrderedPart = (part: OrderedPart): string => orderedParts[part];

/** Why a type of daemon has not reached the target version. */
export function sayBehind(reason: BehindReason): string {
  switch (reason.type) {
    case "unmanaged":
      return `it is not reconciled and stays at ${sayLabel(reason.label)}; remove its label ${doNotReconcileLabel}, or end its maintenance`;
    case "isAt":
      return `it is still at ${sayLabel(reason.label)}`;
    case "stillRuns": {
      const version =
        reason.version === undefined ? "" : sayLabel(formatCephVersion(reason.version));
      return `Ceph reports ${counted(reason.daemons, "daemon")} still running ${version}`;
    }
  }
}

/** `1 of 3`; during an update `1 of 3 at 20.2.4`. */
export function sayProgress({ done, of, label }: Progress): string {
  return `${done} of ${of}${label === undefined ? "" : ` at ${sayLabel(label)}`}`;
}

/** `osd.3 and osd.4 are being changed`; empty if no daemon is. */
export function sayMoving({ moving }: { readonly moving: readonly string[] }): string {
  if (moving.length === 0) return "";
  return `${sayAre(moving)} being changed`;
}
