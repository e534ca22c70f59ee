// What `jackdaw status` says in each case: the severity of its first problem, and a part of its
// remedy.

import { expect } from "@jest/globals";
import { decide, type Status } from "../../src/cli/diagnosis/decide.ts";
import { observe } from "../../src/cli/diagnosis/observe.ts";
import { patienceMs } from "../../src/cli/diagnosis/problem.ts";
import { type Severity } from "../../src/cli/findings/finding.ts";
import type { CrashWorld } from "../crash/crash-world.ts";
import type { Row } from "./why-not-case.ts";

type Expected = readonly [severity: Severity, remedy: string];

const editCluster: Expected = ["fault", "kubectl -n rook-ceph edit cephcluster rook-ceph"];
const editPool: Expected = ["fault", "kubectl -n rook-ceph edit cephblockpool images"];
const describe: Expected = ["fault", "kubectl -n rook-ceph describe ceph"];
const describeJob: Expected = ["fault", "kubectl -n rook-ceph describe job rook-ceph-"];
const logs: Expected = ["fault", "kubectl logs -n rook-ceph rook-ceph-"];
/**
 * Only the message says that the operator waits in vain, so it takes some minutes until that is a
 * fault.
 */
const wait: Expected = ["progress", "jackdaw status --watch"];

const ofReason: Readonly<Record<string, Expected>> = {
  DevicesRefused: ["fault", "jackdaw disks"],
  NoUsableDevices: ["fault", "jackdaw disks"],
  DetectingVersion: describeJob,
  PreparingOSDs: describeJob,
  UpdatingOSDs: wait,
  Deleting: wait,
  NotEnoughNodes: editCluster,
  NetworkChangeBlocked: editCluster,
  DowngradeRefused: editCluster,
  UnsupportedVersion: editCluster,
  DeviceClassMissing: editPool,
  CrushRootMissing: editPool,
  NotEnoughDomains: editPool,
  InvalidSpec: editPool,
  SecretTaken: ["fault", "edit cephclient"],
  KeyTypeRefused: ["fault", "edit cephclient"],
  UpgradeRefused: describe,
  NamespaceTaken: describe,
  DaemonsNotSupported: describe,
  UserTaken: describe,
  ClusterIdTaken: describe,
  DataDirTaken: [
    "fault",
    "if this CephCluster is new, delete it, and create it again with another directory",
  ],
  ClusterMissing: ["fault", "jackdaw check"],
  MissingRights: [
    "fault",
    "exec deploy/rook-ceph-operator -- rook rights rook-ceph | kubectl apply -f -",
  ],
  NodeDrained: ["progress", "kubectl uncordon node2"],
  NotReconciled: ["warning", "label cephcluster rook-ceph ceph.rook.io/do-not-reconcile-"],
  RemovingOSDs: ["fault", "kubectl -n rook-ceph describe cephcluster"],
  StartingMDSs: ["outage", logs[1]],
  MDSServesOtherFilesystem: ["fault", "refuse_standby_for_another_fs true"],
  StartingMgrs: logs,
};

const ofCause: Readonly<Record<string, Expected>> = {
  "the data of a replaced OSD has nowhere to go": ["fault", "a pool needs more hosts or zones"],
  "no room for an OSD on its node": ["fault", "If the message describes a problem, fix it"],
  "OSDs with a limit below their request": ["fault", "If the message describes a problem, fix it"],
  "a wrong passphrase of an OSD": ["outage", "do not reboot its node"],
  // these clusters have one OSD, which is too few for any pool
  "a disk that is too small for `osdsPerDevice`": ["outage", "jackdaw disks"],
  "`osdsPerDevice` for a partition or a volume": ["outage", "jackdaw disks"],
  "a key management service other than Vault": ["outage", editCluster[1]],
  // in these two, Ceph itself reports an error
  "an update while Ceph is in HEALTH_ERR": ["outage", "ceph osd df"],
  "an update that a pool does not allow (ok-to-stop)": ["fault", "rotate the keys"],
  "an image that cannot be pulled": editCluster,
  "an image that is not Ceph's": logs,
  "a preparing Job that fails": logs,
  "a preparing Job that a policy forbids": describe,
  "a preparing Job with a limit below its request": describe,
  "a node in storage.nodes that is not ready": ["fault", "kubectl describe node"],
  "a node that is lost": ["fault", "kubectl describe node node2"],
  "a mon's folder belongs to another cluster": ["fault", "only if nobody needs"],
  "a syntax error in the user's ceph.conf": ["fault", "correct ConfigMap rook-config-override"],
  "a daemon without access to its folder (SELinux)": ["fault", "ROOK_HOSTPATH_REQUIRES_PRIVILEGED"],
  "a mon that runs out of memory": ["fault", "raise resources.mon.limits.memory"],
  "dataDirHostPath cannot be written to": ["fault", "make it writable"],
  // a slow start fails that probe too
  "a failing probe": wait,
  "a daemon's Pod that is refused": ["fault", "create the service account"],
  "a standby mgr that is crash-looping": logs,
  "a missing disk of an OSD": ["fault", "osd.rook.io/replace=yes-really-replace-osd-1"],
  "an OSD that cannot read its label": ["fault", "keep the disk as it is"],
  "a purged OSD whose Pod restarts": ["fault", "delete deployment rook-ceph-osd-1"],
  "an OSD that runs out of memory": ["fault", "lower osd_memory_target"],
  "an OSD whose asynchronous I/O is refused (aio-max-nr)": ["fault", "raise fs.aio-max-nr"],
  "an OSD that is out": ["fault", "jackdaw tools ceph osd in 1"],
  "an OSD that the flag noup keeps down": ["fault", "jackdaw tools ceph osd unset noup"],
  "a Pod that was evicted by its node": ["fault", "free up disk space"],
  "a majority of the mons is down": ["outage", logs[1]],
  "the mons run and do not answer": ["outage", "logs -l app=rook-ceph-mon"],
  "an IP family that Kubernetes does not assign to Services": wait,
  "new addresses of all nodes, on the host network": ["outage", "192.0.2.1 on node1"],
  "dependents of a CephCluster that is being deleted": ["fault", "jackdaw recover"],
  "more chunks than failure domains": ["outage", editPool[1]],
  "a pool whose OSDs are down": ["outage", logs[1]],
  "a pool before Ceph responds": editCluster,
  "a deleted pool that is not empty": ["fault", "jackdaw recover"],
};

function firstOf({
  problems: [first],
}: Status): readonly [severity: string | undefined, remedy: string | undefined] {
  return [
    first?.severity,
    first?.remedy.flatMap(({ text, commands }) => [text, ...commands]).join("\n"),
  ];
}

/**
 * Runs the command on a case. In none of them does waiting help, so at the latest after a while, it
 * must not advise that.
 */
export async function expectStatus(
  { kube, sim, clock }: CrashWorld,
  { cause, reason }: Row,
  namespace: string,
): Promise<void> {
  const seen = await observe({ kube, connector: sim.ceph, clock, namespace });
  const [severity, remedy = "an entry in statuses.ts"] = ofCause[cause] ?? ofReason[reason] ?? [];

  expect(firstOf(decide(seen))).toEqual([severity, expect.stringContaining(remedy)]);
  const later = decide({ ...seen, now: seen.now + patienceMs + 1000 });
  expect(
    later.problems.filter((each) => each.code === reason && each.severity === "progress"),
  ).toEqual([]);
  expect(firstOf(later)[1]).not.toContain(wait[1]);
}
