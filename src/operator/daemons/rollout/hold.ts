import type { BehindReason } from "../image/plan-versions.ts";
import type { EndingPod } from "../pod/stuck-pods.ts";
import type { FitFields, UnfitNode } from "../trouble/say-misfit.ts";
import type { OrderedPart } from "./ordered-part.ts";

/** Why the daemons of a type do not have their turn. `type` is the earlier type, such as `osd`. */
export type EarlierRestart =
  /** One of its daemons is restarting, or the operator still has to replace the Pod of `daemon`. */
  | { readonly cause: "restart"; readonly type: string; readonly daemon?: string }
  /** `daemon` has gone away within 5 minutes, without a change of its Deployment. */
  | { readonly cause: "justLeft"; readonly type: string; readonly daemon: string }
  /** Its change waits for `daemon`, which a change may have taken down. */
  | { readonly cause: "failed"; readonly type: string; readonly daemon: string }
  /**
   * Its change waits for the mon or OSD `daemon`, whose fault is older than that change. This holds
   * back only the parts of a Pod that `orderedPartOf` names.
   */
  | { readonly cause: "olderFault"; readonly type: string; readonly daemon: string }
  /** A guard refuses the new Pod of `daemon`. This holds back the same parts. */
  | { readonly cause: "refused"; readonly type: string; readonly daemon: string };

/** What has to happen before a type restarts. `unfinished`: an earlier step of this pass. */
export type Earlier = EarlierRestart | { readonly cause: "unfinished" };

/**
 * Why a pending change of a daemon has to wait. `Own` is the reason specific to its kind: why a
 * daemon of this type must not be stopped.
 */
export type HoldReason<Own> =
  /** `part` is what keeps its change from going ahead of an update that waits. */
  | { readonly type: "notItsTurn"; readonly first: Earlier; readonly part?: OrderedPart }
  /** A change has taken this daemon of a later type down. */
  | { readonly type: "broken"; readonly daemon: string }
  /** A user has paused its Deployment. */
  | { readonly type: "paused" }
  /** Ceph refuses the ceph.conf in rook-config-override. */
  | { readonly type: "overrideUnreadable" }
  /** Another daemon is not back yet. */
  | { readonly type: "awaits"; readonly daemon: string }
  /**
   * An object on which the decision depends has changed in the API server since the pass read it.
   */
  | { readonly type: "justChanged" }
  /** No change is left to apply, but the type has not reached the target version. */
  | { readonly type: "behind"; readonly why: BehindReason }
  /**
   * No node takes its new Pod now. `hostname`: the node to which it is bound; that one is gone if
   * `nodes` is empty.
   */
  | {
      readonly type: "noNode";
      readonly hostname: string | undefined;
      readonly nodes: readonly UnfitNode[];
      readonly fields: FitFields;
    }
  /** Kubernetes would start its new Pod only after this one has ended. */
  | { readonly type: "formerPod"; readonly pod: EndingPod }
  /** No Job has run its new image on its node. */
  | { readonly type: "imageUntried"; readonly hostname: string }
  | { readonly type: "own"; readonly why: Own };

/** A daemon with a pending change, and why it has to wait. */
export interface Held<Own> {
  readonly daemon: string;
  readonly why: HoldReason<Own>;
  /** When to check again, if known. */
  readonly recheckAfterMs?: number;
  /** The hold lasts until a user acts. */
  readonly needsUser?: boolean;
}

/**
 * Which daemons with a pending change may be stopped now. If none may, `held` names the first one.
 * `isRefused`: Ceph refuses it.
 */
export type StopChoice<Own> =
  | { readonly stop: readonly string[] }
  | {
      readonly held: Omit<Held<Own>, "why"> & { readonly why: Own };
      readonly isRefused: boolean;
    };

/** The hold of a daemon whose pass has read objects that have changed since. */
export const justChanged = (daemon: string): Held<never> => ({
  daemon,
  why: { type: "justChanged" },
  recheckAfterMs: 1000,
});
