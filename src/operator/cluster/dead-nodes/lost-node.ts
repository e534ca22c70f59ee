// The facts from which the operator decides about a node that Kubernetes has lost.

import type { Node, Stored } from "../../../library/kube/index.ts";
import type { CrushMap } from "../../ceph/commands/crush.ts";
import type { FsMount, ImageClients } from "../../ceph/commands/csi-volumes.ts";
import type { ClientSession } from "../../ceph/commands/mon.ts";
import type { OsdMap } from "../../ceph/commands/osd.ts";
import type { StuckPg } from "../../ceph/commands/pg.ts";
import type { World } from "../for-steps/world.ts";
import type { Storage, Uses } from "./volumes.ts";

/** What Kubernetes knows of a silent node, with all `nodes` and Ceph's `pods`. */
export interface LostNode extends Pick<World, "nodes" | "pods" | "now" | "fenceDelayMs"> {
  readonly node: Stored<Node>;
  /** When Kubernetes marked the node `Unknown`. */
  readonly since: number;
  readonly storage: Storage;
  readonly uses: Uses;
  /** The nodes that have a fence in the record of any cluster. */
  readonly fenced: readonly string[];
}

/** The PGs that do not serve, with the rules of their pools; `unknown` if no mgr answers. */
export type PgView =
  { readonly inactive: readonly StuckPg[]; readonly crush: CrushMap } | "unknown";

/** What Ceph knows of that node. */
export interface CephView {
  readonly osdMap: OsdMap;
  readonly quorum: readonly string[];
  readonly hasAllMons: boolean;
  /**
   * The time from the mons' last election to the `now` of the pass; negative if that election came
   * during the pass. No election before the answer about `sessions` is missed.
   */
  readonly quorumAgeMs: number;
  /** Undefined if all PGs serve, or the node has no OSD. */
  readonly pgs?: PgView | undefined;
  /**
   * A mon keeps the session of a dead client for 5 minutes. So sessions show addresses, but no
   * life.
   */
  readonly sessions: readonly ClientSession[];
  /** By the name of the PersistentVolume. */
  readonly images: ReadonlyMap<string, ImageClients>;
  /**
   * The mounts of the node's file systems, except where an MDS is taking over; undefined if no MDS
   * was asked. Beside a mapped image, those of an MDS that did not answer are missing, too.
   */
  readonly mounts: readonly FsMount[] | undefined;
  /** An MDS is taking over one of these file systems, so its sessions say nothing. */
  readonly isFailingOver: boolean;
}
