import { advise } from "../../../operator/daemons/trouble/advice.ts";
import { daemonPlaces } from "../../../operator/hazards/daemon-places.ts";
import { counted } from "../../../operator/text.ts";
import { known } from "../../cluster/fact.ts";
import { hazardsOfCluster, type ObjectHazard } from "../../cluster/hazards.ts";
import { saySubjects } from "../../findings/finding.ts";
import { isRook } from "../../rules/operator.ts";
import type { Observed } from "../observe.ts";
import type { Problem } from "../problem.ts";

/** The hazards of the cluster under the operator that runs it. */
export function hazardsOf(seen: Observed): ObjectHazard[] {
  const { cluster, ceph, nodes, override } = seen;
  if (cluster === undefined) return [];
  return hazardsOfCluster({
    operator: isRook(seen) ? "rook" : "jackdaw",
    cluster,
    objects: seen.objects.map(({ object }) => object),
    classes: known(seen.csi.classes) ?? [],
    override,
    nodes,
    crush: ceph.type === "answered" ? ceph.crush : undefined,
    space: ceph.type === "answered" ? ceph.space : undefined,
    settings: ceph.type === "answered" ? ceph.settings : undefined,
    // a list that has failed may have the spec of a pool
    places:
      seen.unread.length > 0 ? undefined : daemonPlaces({ ...seen, pods: seen.workloads.pods }),
    operatorPods: seen.operator?.pods,
  });
}

/** One problem for each hazard. Objects with the same hazard share one. */
export function hazardProblems(seen: Observed): Problem[] {
  const groups = Map.groupBy(hazardsOf(seen), ({ summary }) => summary);
  return [...groups.values()].flatMap(([first, ...others]) => {
    if (first === undefined) return [];
    const title = saySubjects([first.subject], seen.namespace);
    const also = others.length === 0 ? "" : ` (also ${others.length} more)`;
    return { ...first, summary: `${title}${also}: ${first.summary}` };
  });
}

/**
 * Linux sends its requests to the primary OSD that CRUSH chooses, and another OSD ignores them. The
 * command reads the OSD map only if Ceph or an application has some trouble.
 */
export function movedPrimaryProblems({ ceph, applications }: Observed): Problem[] {
  const ofChecks = ceph.type === "answered" ? ceph.checks.osdMap : undefined;
  const moved = (applications.osdMap ?? ofChecks)?.pg_upmap_primaries ?? [];
  if (moved.length === 0) return [];
  const remedy =
    "set the balancer's mode to upmap, and remove each entry with the command rm-pg-upmap-primary of ceph osd; see docs/reference/codes.md#readbalancer";
  return [
    {
      severity: "warning",
      code: "PrimariesMoved",
      summary: `Volumes that a kernel mounts can hang, because pg_upmap_primaries has moved the primary OSD of ${counted(moved.length, "PG")}`,
      help: [advise(remedy)],
    },
  ];
}
