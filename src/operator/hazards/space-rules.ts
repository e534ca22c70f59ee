import type { KubeObject } from "../../library/kube/index.ts";
import type { CephClusterSpec } from "../api/ceph-cluster/ceph-cluster.ts";
import { optionsOf } from "../api/ceph-cluster/ceph-options.ts";
import { withDefaults } from "../api/ceph-cluster/defaults.ts";
import { weightingOf } from "../api/ceph-cluster/osd-settings.ts";
import { layOutForLosses } from "../capacity/layout.ts";
import { lossModel, mayFillAnother } from "../capacity/loss.ts";
import type { SpaceFacts } from "../capacity/observe.ts";
import { isUnderweight, weightBySize } from "../capacity/weights.ts";
import { onceFor } from "../daemons/lookups.ts";
import { sayObjects } from "../text.ts";
import { clusterSpecOf, type HazardFacts, type HazardFinding, type HazardRules } from "./hazard.ts";

/** The hazards that come from the data on a cluster's disks. */
export const spaceRules = {
  DiskLossFillsAnother: {
    kinds: ["CephCluster"],
    under: "both",
    level: "warning",
    needs: "cluster",
    meaning:
      "If one disk fails, the OSDs that must take its data become too full, and Ceph cannot restore all replicas. In a cluster with three hosts, only the other OSDs on the host of the failed disk can take its data.",
    remedy:
      "See the figures with [`jackdaw capacity`](../disks/capacity.md). Add a disk to the host of the OSD that would become too full, or [get space back](../disks/free-space.md).",
    find: (_cluster, { space }) => (space === undefined ? [] : lossThatFills(space)),
  },
  WeightBelowSize: {
    kinds: ["CephCluster"],
    under: "both",
    level: "warning",
    needs: "cluster",
    meaning:
      "The CRUSH weight of an OSD is far below the size of its disk, for example because you have replaced the disk with a larger one. Ceph distributes data in proportion to the weights of the OSDs.",
    remedy: "Set `storage.allowOsdCrushWeightUpdate` to true. Ceph then moves data.",
    find: lowWeights,
  },
} as const satisfies HazardRules;

/** `jackdaw status` asks several times, and a large cluster takes a moment. */
const lossThatFills = onceFor((space: SpaceFacts): HazardFinding[] => {
  if (!mayFillAnother(space)) return [];
  const model = lossModel(space, layOutForLosses(space));
  // While an OSD is down or being emptied, the next loss would be the second one, and each restart
  // of a node would raise this warning.
  if (model.leaving.length > 0) return [];
  const { loss } = model.worstDevice() ?? {};
  if (loss?.outcome !== "outOfRoom") return [];
  // The message has no figures and names no OSD: under writes, the worst disk changes from pass to
  // pass, and each change of the message would be a new event.
  const message =
    "if one disk fails, its data may not fit on the OSDs that must take it, and Ceph cannot restore all replicas; see which with jackdaw capacity, and add a disk there or get space back (docs/disks/free-space.md)";
  return [{ field: "spec.storage", message }];
});

function lowWeights(cluster: KubeObject, { use = [] }: HazardFacts): HazardFinding[] {
  const spec = clusterSpecOf(cluster);
  if (spec.storage?.allowOsdCrushWeightUpdate === true) return [];
  // Ceph stores a weight in steps of 1/65536
  const isAsked = (weight: number) =>
    weightsIn(spec).some((asked) => Math.abs(asked - weight) < 0.0001);
  const [first, ...others] = use
    .filter((osd) => isUnderweight(osd) && !isAsked(osd.crush_weight))
    .sort((a, b) => a.id - b.id);
  if (first === undefined) return [];
  const also =
    others.length === 0 ? "" : ` (likewise ${sayObjects(others.map(({ id }) => `osd.${id}`))})`;
  const message = `osd.${first.id} has the CRUSH weight ${first.crush_weight.toFixed(4)} for ${weightBySize(first).toFixed(4)} TiB${also}, so Ceph treats it as a smaller disk; set storage.allowOsdCrushWeightUpdate to true, which moves data`;
  return [{ field: "spec.storage.allowOsdCrushWeightUpdate", message }];
}

/** The weights that the spec gives to any of its new OSDs. */
const weightsIn = onceFor((spec: CephClusterSpec): number[] => {
  const { storage } = withDefaults(spec);
  const ofDisks = [storage, ...storage.nodes]
    .flatMap((place) => [place, ...place.devices])
    .map(({ config }) => weightingOf([config]));
  const weights = [
    ...[...ofDisks, ...storage.deviceSets].map(({ initialWeight }) => initialWeight),
    ...optionsOf(spec).map(({ name, value }) =>
      name === "osd_crush_initial_weight" ? value : undefined,
    ),
  ];
  return weights.filter((weight) => weight !== undefined).map(Number);
});
