// The errors of Rook's operator that name a cause. A text only chooses the words: no command
// depends on it.

import { type Advice, advise } from "../../../operator/daemons/trouble/advice.ts";
import { lastWords, remedyFor } from "../../../operator/daemons/trouble/last-words.ts";
import { errorsOfPreparing } from "../../logs/logs.ts";
import { operatorLog } from "../../rules/operator.ts";
import type { Observed } from "../observe.ts";
import type { Problem } from "../problem.ts";
import { helpFirstMons } from "../problems/mons.ts";

/** Errors of Rook's operator with a known remedy. The first row that matches wins. */
export const rooksErrors: readonly (readonly [error: RegExp, help: string])[] = [
  [/waiting for monitors to reach quorum/, helpFirstMons.text],
  [
    /cannot start \d+ mons on \d+ node|failed to schedule canary/,
    "too few nodes can take a mon: add nodes, tolerate their taints in placement.mon, or lower mon.count",
  ],
  [
    /refusing to deploy \d+ monitors on the same host/,
    "on the host network each mon needs a node of its own: set mon.allowMultiplePerNode to false",
  ],
  [
    /does not meet the minimum version|allowUnsupported must be set/,
    "this Rook does not support that Ceph: change cephVersion.image, or the version of Rook",
  ],
  [
    /is not healthy, refusing to upgrade/,
    "Rook updates only a healthy Ceph: repair what its health checks name first",
  ],
  [
    /skipping reconcile since ceph health/,
    "Rook changes no pool, file system or store while Ceph has HEALTH_ERR: repair that first",
  ],
  [
    /waiting for connection info of the external|invalid user health checker key/,
    "import the external cluster into the namespace of this CephCluster: Secret rook-ceph-mon with its user and key, and ConfigMap rook-ceph-mon-endpoints",
  ],
  [
    /failed to discover network CIDRs|network canary/,
    "Rook cannot learn the ranges of the Multus networks: check that network.selectors refers to networks that assign addresses, or set network.addressRanges",
  ],
  [
    /object is being deleted: jobs/,
    "the Job's last run is still being deleted: look for its Pod in Terminating, and check the garbage collector of kube-controller-manager",
  ],
  [
    /failed calling webhook/,
    "that admission webhook does not answer: repair it, or delete its configuration if its program is gone",
  ],
  [
    /servicemonitors?\b.* is forbidden/,
    "Rook may not create ServiceMonitors: apply monitoring/rbac.yaml, or set monitoring.enabled in the operator's chart too",
  ],
  [
    /failed to (complete|run) ceph version job|determine ceph version.*timed out/,
    "the Job rook-ceph-detect-version has not answered: check that its Pod can pull cephVersion.image, finds a node, and reaches the API server",
  ],
  [
    /requireSafeReplicaSize is true/,
    "one replica loses data with its disk: raise replicated.size, or for a test set requireSafeReplicaSize to false",
  ],
  [
    /unrecognized (failure domain|crush)/,
    "no OSD has that level in its CRUSH location: correct the pool's spec; labels of a node count only for new OSDs",
  ],
  [
    /pg_num_min \d+ > pg_num/,
    "that pool has fewer PGs than the minimum that Rook sets: raise its pg_num to that minimum with ceph osd pool set",
  ],
  [
    /no osds available for the device class/,
    "no OSD has that class: correct deviceClass, or add such disks",
  ],
  [
    /mon_max_pg_per_osd|total pgs, which exceeds max/,
    "the pool would exceed the limit of PGs per OSD: add OSDs, lower pg_num, or raise mon_max_pg_per_osd in cephConfig",
  ],
  [
    /is forbidden: User \W{1,2}system:serviceaccount:/,
    "Rook does not have this permission: apply common.yaml or the chart of this very version, for this namespace",
  ],
  [
    /no matches for kind/,
    "Kubernetes does not have this CRD: apply the CRDs of this very version, or those of Prometheus for monitoring.enabled",
  ],
  [
    /violates PodSecurity/,
    "allow privileged Pods in the namespace: label it pod-security.kubernetes.io/enforce=privileged",
  ],
  [
    /RADOS permission denied|handle_auth_bad_method/,
    "the mons refuse Rook's key: they may be those of an earlier cluster in dataDirHostPath, or Secret rook-ceph-mon has changed",
  ],
  [
    /RADOS timed out|authenticate timed out/,
    "Rook gets no answer from the mons: check their quorum, and that its Pod reaches them on ports 3300 and 6789",
  ],
  [
    /(get|create) (ceph |object )*user .*NoSuchBucket/i,
    "the RGW takes the host name that Rook calls for a bucket: remove rgw_dns_name from Ceph's configuration, and list further names in hosting.dnsNames",
  ],
  [
    /InvalidLocationConstraint/,
    "the RGW does not know the region or placement of the request: correct it in the StorageClass",
  ],
  [
    /signal: interrupt|timeout waiting for (the command|process) radosgw-admin/,
    "a command of Ceph has hung: check that the PGs of its pools are active, and that Rook's Pod reaches the OSDs",
  ],
  [
    /failed to (commit|update).* period/,
    "radosgw-admin refuses the realm: .rgw.root may have the remains of an earlier store of this name, or Rook's image has an older Ceph than the cluster and needs an update",
  ],
  [/sharedPool does not exist/, "create the pools that sharedPools lists, or correct their names"],
  [
    /InvalidAccessKeyId|SignatureDoesNotMatch/,
    "the RGW refuses the keys of Rook's user rgw-admin-ops-user: the endpoint may be that of another store or zone",
  ],
  [
    /x509: /,
    "Rook does not accept the certificate: it must be valid, name the address that Rook calls, and come with its CA",
  ],
  [
    /not ok-to-stop/,
    "stopping that OSD would make PGs inactive: restore missing replicas first; a pool with one replica, or on one node, never allows it",
  ],
];

/** The step for the first known error in a text of Rook; none for an unknown one. */
export function helpWithRooksError(text: string): Advice[] {
  // most errors of daemons mean something else in the operator
  const isOfAnyProgram = /dial tcp|executable file not found/.test(text);
  const help =
    rooksErrors.find(([error]) => error.test(text))?.[1] ??
    (isOfAnyProgram ? remedyFor(text) : undefined);
  return help === undefined ? [] : [advise(help)];
}

/**
 * The cause in each output of ceph-volume that a message quotes, with its node and devices. It
 * stands amid dozens of other lines.
 */
export function quotedCauses(message: string): string[] {
  const [, ...failures] = message.split("failed to provision OSD(s) on ");
  return failures.flatMap((failure) => {
    const cause = failure.trim().includes("\n")
      ? lastWords(errorsOfPreparing(failure.split("\n")))
      : undefined;
    const places = new Set(failure.match(/^\w+ \S+(?=\.)|\/dev\/[\w/-]+/g));
    return cause === undefined
      ? []
      : `${[...places].join(", ")}: ${cause.replace(/^stderr: (… -1 )?/, "")}`;
  });
}

/**
 * A warning about an error that only Rook's log has. During an outage or an update, its errors are
 * effects.
 */
export function logProblems(seen: Observed, others: readonly Problem[]): Problem[] {
  const detail = seen.causes.lastingError;
  if (detail === undefined) return [];
  if (
    others.some(
      (each) =>
        each.severity === "outage" || each.severity === "progress" || each.detail?.includes(detail),
    )
  )
    return [];
  const help = [...helpWithRooksError(detail), advise("see", operatorLog(seen))];
  return [
    {
      severity: "warning",
      code: "OperatorFailing",
      summary: "Rook logs an error that no status shows",
      detail,
      help,
    },
  ];
}
