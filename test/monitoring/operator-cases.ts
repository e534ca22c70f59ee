import { type AlertCases, type SeriesValues, withLabels } from "./alert-case.ts";

/** What Prometheus scrapes from the nth replica of the operator. */
const fromOperator = (series: SeriesValues, replica = 1): SeriesValues =>
  withLabels(
    {
      namespace: "rook-ceph",
      job: "rook-ceph-operator",
      pod: `rook-ceph-operator-${replica}`,
      instance: `operator-${replica}:8080`,
    },
    series,
  );

const leader = 'leader_election_master_status{name="rook-ceph-operator"}';
const following = 'jackdaw_cache_following{kind="Pod",namespace="second"}';
const followingEverywhere = 'jackdaw_cache_following{kind="Node",namespace=""}';
const mirroring = 'jackdaw_mirroring_unwell{kind="CephBlockPool",namespace="rook-ceph",name="rbd"}';
const notReady =
  'jackdaw_object_not_ready_seconds{kind="CephBlockPool",namespace="rook-ceph",name="rbd"}';
const ofController = (metric: string) => `${metric}{controller="cephcluster"}`;

/** A certificate that is valid between these days; the tests begin at day 0. */
const certificate = (from: number, until: number): SeriesValues =>
  withLabels(
    ofCertificate,
    fromOperator({
      jackdaw_certificate_not_before_timestamp_seconds: `${from * 86_400}x200`,
      jackdaw_certificate_not_after_timestamp_seconds: `${until * 86_400}x200`,
    }),
  );
const ofCertificate = { namespace: "rook-ceph", name: "store", secret: "tls" };

/** A case for each alert in manifests/monitoring/operator-rules.yaml. */
export const operatorCases: AlertCases = {
  JackdawNoLeader: {
    fires: fromOperator({ [leader]: "0x200" }),
    // one works, the other is on standby
    silent: { ...fromOperator({ [leader]: "0x200" }), ...fromOperator({ [leader]: "1x200" }, 2) },
    labels: {},
  },
  JackdawPassesFailing: {
    fires: fromOperator({ [ofController("controller_runtime_reconcile_errors_total")]: "0+1x200" }),
    // some failures after a restart of the API server
    silent: fromOperator({
      [ofController("controller_runtime_reconcile_errors_total")]: "0+1x9 9x200",
    }),
    labels: { controller: "cephcluster" },
    after: 45,
  },
  JackdawPassStuck: {
    fires: fromOperator({
      'workqueue_longest_running_processor_seconds{name="cephcluster",controller="cephcluster"}':
        "200+60x200",
    }),
    silent: fromOperator({
      'workqueue_longest_running_processor_seconds{name="cephcluster",controller="cephcluster"}':
        "20x200",
    }),
    labels: { controller: "cephcluster" },
  },
  JackdawBug: {
    fires: fromOperator({
      [ofController("controller_runtime_reconcile_panics_total")]: "0 0 1x200",
    }),
    silent: fromOperator({ [ofController("controller_runtime_reconcile_panics_total")]: "0x200" }),
    labels: { controller: "cephcluster" },
  },
  JackdawCacheNotFollowing: [
    {
      fires: fromOperator({ [following]: "0x200" }),
      silent: fromOperator({ [following]: "0x5 1x200" }),
      labels: { kind: "Pod", namespace: "second" },
    },
    {
      fires: fromOperator({ [followingEverywhere]: "0x200" }),
      silent: fromOperator({ [followingEverywhere]: "1x200" }),
      labels: { kind: "Node" },
    },
  ],
  JackdawCertificateExpiring: [
    { fires: certificate(-352, 13), silent: certificate(-350, 15), labels: ofCertificate },
    { fires: certificate(-11, 1), silent: certificate(-8, 4), labels: ofCertificate },
    { fires: certificate(-366, -1), silent: certificate(-1, 364), labels: ofCertificate },
  ],
  JackdawFencedNodeNeedsReboot: {
    fires: fromOperator({ 'jackdaw_fenced_node_needs_reboot{node="node3"}': "0x2 1x200" }),
    // the node is still dead
    silent: fromOperator({ 'jackdaw_fenced_node_needs_reboot{node="node3"}': "0x200" }),
    labels: { node: "node3" },
  },
  JackdawMirroringUnwell: {
    fires: fromOperator({ [mirroring]: "0x2 1x200" }),
    // a new image has no status at first
    silent: fromOperator({ [mirroring]: "1x5 0x200" }),
    labels: { kind: "CephBlockPool", namespace: "rook-ceph", name: "rbd" },
  },
  JackdawObjectNotReady: {
    fires: {
      ...fromOperator({ [notReady]: "3700x200" }),
      ...fromOperator({ [notReady]: "3700x200" }, 2),
    },
    silent: fromOperator({ [notReady]: "3500x200" }),
    labels: { kind: "CephBlockPool", namespace: "rook-ceph", name: "rbd" },
    value: "1h 1m 40s",
  },
};
