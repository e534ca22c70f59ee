import {
  ConfigMap,
  Deployment,
  Job,
  PodDisruptionBudget,
  Secret,
} from "../../src/library/kube/kinds.ts";
import type { Kind, KubeObject } from "../../src/library/kube/object.ts";
import { CephFilesystem, names } from "../../src/operator/api/ceph-filesystem/ceph-filesystem.ts";
import { ObjectBucket } from "../../src/operator/api/object-bucket-claim/object-bucket-claim.ts";
import { releasedLabel } from "../../src/operator/api/object-bucket-claim/released-bucket.ts";
import { parseKeyring } from "../../src/operator/ceph/keyring.ts";
import { closedBudgets } from "../../src/operator/cluster/for-steps/close-budget.ts";
import { apps } from "../../src/operator/cluster/for-steps/names.ts";
import { beforeChangeLabel, readRecord } from "../../src/operator/daemons/rollout/change-record.ts";
import { type CrashWorld, clusterKey } from "./crash-world.ts";

/** How a plan loses one record of progress. */
export interface Loss {
  /** For the names of plans. */
  readonly name: string;
  /** The record's first key in test/marks. */
  readonly key: string;
  /** A function for each such record that exists now, which loses it. */
  readonly find: (world: CrashWorld) => (() => void)[];
  /** The unmet wish of a workload that is the cost which that table states. */
  readonly cost?: RegExp;
  /** With this advice in an object's status, the work may wait for a user. */
  readonly advice?: RegExp;
}

const deletions =
  <T extends KubeObject>(kind: Kind<T>, isRecord: (object: T) => boolean): Loss["find"] =>
  ({ user }) =>
    user
      .list(kind)
      .filter(isRecord)
      .map((object) => () => user.remove(kind, object));

const jobsOf = (app: string) => deletions(Job, ({ metadata }) => metadata.labels?.["app"] === app);

const rotations: Loss["find"] = ({ sim }) => {
  const entries = sim.ceph.state()?.configKeys;
  return [...(entries ?? [])]
    .filter(([, value]) => value.includes('"replaces"'))
    .map(
      ([key]) =>
        () =>
          entries?.delete(key),
    );
};

/** The record is the lack of these keys, so it is lost when a user imports them again. */
const deletedMdsKeys: Loss["find"] = ({ sim, user }) => {
  const entities = sim.ceph.state()?.entities;
  const isDeleting = user.list(CephFilesystem).some(({ metadata }) => metadata.deletionTimestamp);
  if (entities === undefined || !isDeleting) return [];
  return user
    .list(Secret, clusterKey.namespace)
    .filter(({ metadata }) => names.mdsOfKeyring(metadata.name ?? "") !== undefined)
    .flatMap(({ data }) => parseKeyring(atob(data?.["keyring"] ?? "")))
    .filter(({ entity }) => !entities.has(entity))
    .map(
      ({ entity, key, caps }) =>
        () =>
          entities.set(entity, { key, caps: { ...caps } }),
    );
};

const rollOutsWithoutRoom: Loss["find"] = ({ user }) => {
  const strategy = { type: "RollingUpdate", rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } };
  const withSurge = (each: Deployment): Deployment =>
    each.spec === undefined ? each : { ...each, spec: { ...each.spec, strategy } };
  return user
    .list(Deployment)
    .filter(({ metadata }) => metadata.labels?.["rgw"] !== undefined)
    .filter(({ spec }) => spec?.strategy?.rollingUpdate?.maxSurge === 0)
    .map((each) => () => user.change(Deployment, each, withSurge));
};

const absentMons: Loss["find"] = ({ user }) => {
  const emptied = (each: ConfigMap) => ({ ...each, data: { ...each.data, outOfQuorum: "" } });
  return user
    .list(ConfigMap)
    .filter(({ data }) => Boolean(data?.["outOfQuorum"]))
    .map((each) => () => user.change(ConfigMap, each, emptied));
};

const boundBuckets: Loss["find"] = ({ user }) =>
  user
    .list(ObjectBucket)
    .filter(({ status }) => status?.phase === "Bound")
    .map((each) => () => user.setStatus(ObjectBucket, each, undefined));

const changeRecords: Loss["find"] = ({ user }) => {
  const withoutRecord = (each: Deployment): Deployment => {
    const { [beforeChangeLabel]: _record, ...labels } = each.metadata.labels ?? {};
    return { ...each, metadata: { ...each.metadata, labels } };
  };
  return user
    .list(Deployment)
    .filter((each) => readRecord(each) !== undefined)
    .map((each) => () => user.change(Deployment, each, withoutRecord));
};

/** One for each record of progress or of unfinished work in Kubernetes or Ceph, and two others. */
export const losses: readonly Loss[] = [
  {
    name: "wipeJob",
    key: "osd.rook.io/goal",
    find: jobsOf(apps.osdWipe),
    // the successor of a replaced osd.1 has a new id
    cost: /^Ceph has OSDs 0,2, Kubernetes 0,2$/,
    advice: /is up but out; to use it, run ceph osd in \d/,
  },
  {
    name: "cleanupJobs",
    key: "rook-ceph-cleanup",
    find: jobsOf(apps.cleanup),
    advice: /restore it from a backup, or remove cleanupPolicy.confirmation/,
  },
  {
    name: "fence",
    key: "isInForce",
    find: deletions(ConfigMap, ({ data = {} }) => Object.values(data).join().includes("isInForce")),
    cost: /^node\d is on the blocklist$/,
  },
  { name: "rotation", key: "replaces", find: rotations },
  {
    name: "mdsKeys",
    key: "mds.*",
    find: deletedMdsKeys,
    advice: /^Cannot check file system .* set the annotation/,
  },
  { name: "noSurge", key: "maxSurge: 0", find: rollOutsWithoutRoom },
  { name: "changeRecords", key: beforeChangeLabel, find: changeRecords },
  {
    name: "closedBudget",
    key: "maxUnavailable: 0",
    find: deletions(PodDisruptionBudget, (each) => closedBudgets([each]).length > 0),
  },
  { name: "absentMons", key: "rook-ceph-mon-endpoints/outOfQuorum", find: absentMons },
  { name: "boundBucket", key: "status.phase", find: boundBuckets },
  {
    name: "releasedBucket",
    key: releasedLabel,
    find: deletions(ObjectBucket, ({ metadata }) => releasedLabel in (metadata.labels ?? {})),
    // the bucket is kept, or its user after a purge
    cost: /^phases: $|^objects, users and buckets: 0,1,[01]$/,
  },
];
