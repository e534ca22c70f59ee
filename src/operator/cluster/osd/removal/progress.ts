import type { Trouble } from "../../../daemons/trouble/trouble.ts";
import type { Refusal } from "../../../reconciler/deletion/gate.ts";
import type { PlacedOsd } from "../../storage/placed-osd.ts";
import type { LossRisk, RemovalGoal } from "./decide.ts";

/** How far the removal of one OSD is. */
export type RemovalStage =
  | { readonly type: "beginning" | "cancelling" | "deletingClaims" | "ending" }
  /**
   * `pgsLeft`: undefined while the OSD is down, or without a mgr. Ceph reports no bytes for an OSD
   * that is out.
   */
  | {
      readonly type: "draining";
      readonly isUp: boolean;
      readonly pgsLeft: number | undefined;
      readonly risk: LossRisk | undefined;
      /** Those that hold up the removal while no data moves. */
      readonly pools: readonly string[];
      /** The other OSDs that are down, and so cannot take its data. */
      readonly othersDown: readonly PlacedOsd[];
    }
  | { readonly type: "stopping"; readonly trouble?: Trouble | undefined }
  | { readonly type: "wiping"; readonly trouble: Trouble | undefined }
  | { readonly type: "refused"; readonly refusal: Refusal };

/** An OSD that is being removed. No other step changes it. */
export interface Removal {
  readonly osd: PlacedOsd;
  readonly goal: RemovalGoal;
  readonly stage: RemovalStage;
}

/** The state of all requests. */
export interface Removals {
  readonly underWay: readonly Removal[];
  /** The OSDs whose migration is confirmed and has not begun. */
  readonly queued: readonly PlacedOsd[];
  readonly keptEncrypted: readonly KeptEncrypted[];
  /** The ids without a disk, for which they wait. */
  readonly waiting: readonly Pick<PlacedOsd, "id" | "hostname">[];
  readonly unconfirmed: readonly UnconfirmedRequest[];
}

/** An OSD whose migration would remove its encryption, and has no valid confirmation for that. */
export interface KeptEncrypted {
  readonly osd: PlacedOsd;
  /** `outdated`: it was given for an earlier OSD with this id. */
  readonly confirmation: "missing" | "outdated";
}

/** An annotation that requests nothing, because its value does not name this OSD. */
export interface UnconfirmedRequest {
  readonly goal: Exclude<RemovalGoal, "migrate">;
  readonly value: string;
  readonly osd: PlacedOsd;
}
