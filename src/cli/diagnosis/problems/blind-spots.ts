// What keeps this command from seeing a cluster.

import { isExternal } from "../../../operator/api/ceph-cluster/ceph-cluster.ts";
import { parseDuration } from "../../../operator/api/shared/duration.ts";
import { timeOf } from "../../../operator/daemons/pod/pods.ts";
import { advise, command } from "../../../operator/daemons/trouble/advice.ts";
import { sayObjects } from "../../../operator/text.ts";
import { isRook, lastCheckOf, operatorLog } from "../../rules/operator.ts";
import type { Observed } from "../observe.ts";
import { type Problem, patienceMs } from "../problem.ts";

/** A namespace without a CephCluster. */
export function clusterProblems({ cluster, clusters, namespace }: Observed): Problem[] {
  if (cluster !== undefined || "failure" in clusters) return [];
  const others = [...new Set(clusters.value.items.map(({ metadata }) => metadata.namespace))]
    .sort()
    .slice(0, 3);
  const help = others.map((other) =>
    advise("choose the namespace of one", command`jackdaw status -n ${other}`),
  );
  const fallback = advise(
    "create one, as docs/install/kubectl.md describes; to check the installation",
    command`jackdaw check`,
  );
  return [
    {
      severity: "fault",
      code: "ClusterMissing",
      summary: `There is no CephCluster in namespace ${namespace}`,
      help,
      fallback,
      explains: ["cluster"],
      follows: ["namespace"],
    },
  ];
}

/** A user who cannot see the CephCluster must not be told that it is well. */
export function gapProblems({ gaps, clusters }: Observed): Problem[] {
  if (gaps.length === 0) return [];
  const rights = [
    ...new Set(
      gaps.flatMap(({ right }) => (right === undefined ? [] : `${right.verb} ${right.resource}`)),
    ),
  ].sort();
  const failure = gaps.find(({ right }) => right === undefined)?.failure;
  const why = [
    ...(rights.length === 0 ? [] : [`you may not ${sayObjects(rights)}`]),
    ...(failure === undefined ? [] : [failure]),
  ];
  const help =
    rights.length === 0
      ? advise("try again", command`jackdaw status`)
      : advise(
          "ask an administrator for these permissions; to list yours",
          command`kubectl auth can-i --list`,
        );
  const isBlind = "failure" in clusters || failure !== undefined;
  return [
    {
      severity: isBlind ? "fault" : "warning",
      code: "Incomplete",
      summary: `This status is incomplete: ${why.join("; ")}`,
      help: [help],
      effects: [...new Set(gaps.flatMap(({ unchecked }) => unchecked ?? []))]
        .sort()
        .map((what) => `Not checked: ${what}`),
    },
  ];
}

/** The command does not ask an external cluster, so all depends on the operator's last look. */
export function oldHealthProblems(seen: Observed): Problem[] {
  const { cluster, now } = seen;
  const since = timeOf(lastCheckOf(seen));
  if (cluster === undefined || !isExternal(cluster) || since === undefined) return [];
  const { disabled, interval = "" } = cluster.spec.healthCheck?.daemonHealth?.status ?? {};
  if (now - since < patienceMs + (parseDuration(interval) ?? 0)) return [];
  return [
    {
      severity: isRook(seen) && !disabled ? "fault" : "warning",
      code: "HealthOutdated",
      summary: "The health of the external cluster is old, and nothing shows how it is now",
      since,
      help: [
        advise("to see how it is now", command`ceph status`),
        disabled
          ? advise("switch healthCheck.daemonHealth.status of the CephCluster on")
          : advise("see why the operator does not ask", operatorLog(seen)),
      ],
      follows: ["operator"],
    },
  ];
}
