import type { KubeObject, Pod } from "../../library/kube/index.ts";
import type { CephCluster, CephClusterSpec } from "../api/ceph-cluster/ceph-cluster.ts";
import type { SpaceFacts } from "../capacity/observe.ts";
import type { CephVersion } from "../ceph/ceph-version.ts";
import type { ConfigSetting } from "../ceph/commands/config.ts";
import type { CrushMap } from "../ceph/commands/crush.ts";
import type { OsdMap, OsdUse } from "../ceph/commands/osd.ts";
import type { DaemonPlaces } from "./daemon-places.ts";

/** The operator that runs a cluster. */
export type Operator = "jackdaw" | "rook";

/** What is known besides the object. A rule finds nothing if a fact that it needs is absent. */
export interface HazardFacts {
  readonly operator: Operator;
  /** The CephCluster to which the object belongs. */
  readonly cluster?: CephCluster | undefined;
  /** The version of Ceph that the object's daemons run, or are to run. */
  readonly cephVersion?: CephVersion | undefined;
  /** The values of the nodes' label `kubernetes.io/arch`. */
  readonly architectures?: readonly string[] | undefined;
  /** The nodes whose kernels are too old for keys of the type aes256k. */
  readonly withoutAes256k?:
    | readonly { readonly name: string; readonly kernel: string }[]
    | undefined;
  /** The keys that the CSI drivers have, in the form of `status.cephx.csi`. */
  readonly csiKeys?:
    | { readonly keyType?: string | undefined; readonly keyGeneration?: number | undefined }
    | undefined;
  /** The result of `nodesUnfitForReadAffinity`. Without it, any node may be among them. */
  readonly unfitForReadAffinity?: readonly string[] | undefined;
  /** `ms_mode` in the mount options of the CephFS Driver. */
  readonly driverMountMode?: string | undefined;
  readonly crush?: CrushMap | undefined;
  readonly osdMap?: OsdMap | undefined;
  readonly use?: readonly OsdUse[] | undefined;
  /** The mons' configuration; at least what `judgedSettings` keeps of it. */
  readonly settings?: readonly ConfigSetting[] | undefined;
  readonly places?: DaemonPlaces | undefined;
  readonly space?: SpaceFacts | undefined;
  /** The names of the object's pools that `lacksSpareChunk`, for a caller without `space`. */
  readonly withoutSpareChunk?: readonly string[] | undefined;
  /** The other objects of the cluster. */
  readonly children?: readonly KubeObject[] | undefined;
  /** The operator's own Pods. */
  readonly operatorPods?: readonly Pod[] | undefined;
}

/** What a rule has found in one object. */
export interface HazardFinding {
  /** The field to correct, from the object's root: `spec.mon.count`. */
  readonly field: string;
  /** Other fields whose values cause the hazard. */
  readonly related?: readonly string[];
  /**
   * What a user accepts, if the same code can later stand for a worse harm: `19.2.3`. It has no
   * blank and no comma. Users write it into their files, so its form must not change.
   */
  readonly cause?: string;
  /** What is wrong, and the remedy. It names the field. */
  readonly message: string;
}

/** One kind of valid input that will not do what it says, or will do harm later. */
export interface HazardRule {
  readonly kinds: readonly string[];
  readonly under: Operator | "both";
  /**
   * `warning`: the status always has it, and so has the event AtRisk. `remark`: the status has it
   * while the object is Ready.
   */
  readonly level: "warning" | "remark";
  /**
   * `field`: each field can be judged alone, also in a patch. `object`: the rule needs the whole
   * object. `cluster`: it needs facts that only a running cluster has.
   */
  readonly needs: "field" | "object" | "cluster";
  /** Whole sentences for the reference, in Markdown. */
  readonly meaning: string;
  readonly remedy: string;
  /** A pure function. `object` is of one of `kinds`, and its fields have their schema's types. */
  readonly find: (object: KubeObject, facts: HazardFacts) => readonly HazardFinding[];
}

/** Rules by their codes. */
export type HazardRules = Readonly<Record<string, HazardRule>>;

/** The spec of an object that a rule for CephClusters gets. */
export const clusterSpecOf = (object: KubeObject): CephClusterSpec => (object as CephCluster).spec;
