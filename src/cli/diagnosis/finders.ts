// The list of all that looks for problems. docs/develop/cli.md has the recipe for a new entry.

import { isRook, type OperatorState, operatorState } from "../rules/operator.ts";
import { groupSnapshotProblems } from "./applications/group-snapshots.ts";
import { applicationProblems, ownClassProblems } from "./applications/problems.ts";
import { snapshotProblems } from "./applications/snapshot-problems.ts";
import { spaceProblems } from "./applications/space.ts";
import { unreadyPodProblems } from "./applications/unready-pods.ts";
import { checkTopics } from "./health-checks/table.ts";
import type { Observed } from "./observe.ts";
import { isOperatorStarting } from "./planned-work.ts";
import type { Problem } from "./problem.ts";
import { awaitedImageProblems } from "./problems/awaited-images.ts";
import { awaitedRequestProblems } from "./problems/awaited-requests.ts";
import { clusterProblems, gapProblems, oldHealthProblems } from "./problems/blind-spots.ts";
import { cephProblems } from "./problems/ceph.ts";
import { obstaclesOf } from "./problems/ceph-faults.ts";
import { certificateProblems } from "./problems/certificates.ts";
import {
  type Away,
  daemonsAway,
  nodeProblems,
  operatorProblems,
  outProblems,
  recoveryProblems,
  restartProblems,
  shutdownProblems,
  startingProblems,
  troubleProblems,
} from "./problems/daemons.ts";
import { deletionProblems, stoppedClusterProblems } from "./problems/deletions.ts";
import { failingDiskProblems, wornDiskProblems } from "./problems/disks.ts";
import { doubledDaemonProblems } from "./problems/doubled-daemons.ts";
import { drainProblems } from "./problems/drains.ts";
import { driverProblems } from "./problems/drivers.ts";
import { fenceProblems, needsReboot } from "./problems/fences.ts";
import { goneVolumeProblems } from "./problems/gone-volumes.ts";
import { hazardProblems, movedPrimaryProblems } from "./problems/hazards.ts";
import { hostnameProblems } from "./problems/hostnames.ts";
import { maintenanceProblems } from "./problems/maintenance.ts";
import { cephCauses } from "./problems/missed-daemons.ts";
import { missingOsdProblems, osdWithoutDeploymentProblems } from "./problems/missing-osds.ts";
import {
  addressProblems,
  emptyMapProblems,
  familyProblems,
  identityProblems,
  leftoverProblems,
  refusedKeyProblems,
  storeProblems,
} from "./problems/mons.ts";
import { networkProblems } from "./problems/network.ts";
import { type ObjectState, objectStates } from "./problems/object-states.ts";
import { objectProblems } from "./problems/objects.ts";
import { takenMdsProblems } from "./problems/preserved-filesystems.ts";
import { releasedBucketProblems } from "./problems/released-buckets.ts";
import { sharedNodeProblems } from "./problems/shared-nodes.ts";
import { refusalProblems, workloadProblems } from "./problems/workloads.ts";
import { logProblems } from "./rook/errors.ts";
import { unattendedProblems, updateProblems } from "./rook/unfinished-update.ts";
import { anyDaemon, type TopicKind } from "./topics.ts";

/** What was observed, and the conclusions that several finders share. */
export interface Facts {
  readonly seen: Observed;
  readonly operator: OperatorState;
  readonly isOperatorDown: boolean;
  readonly states: readonly ObjectState[];
  readonly ofObjects: ReturnType<typeof objectProblems>;
  /** The daemons that wait for a node in maintenance. */
  readonly drained: readonly Away[];
  /** The other daemons whose Pods are not ready. */
  readonly away: readonly Away[];
  /** Those of them that fail by themselves, and those that fail because Ceph does not serve. */
  readonly failing: readonly Away[];
  readonly hindered: readonly Away[];
}

/** Looks for the problems of one subject. */
export interface Finder {
  /** For the messages of tests. */
  readonly name: string;
  /** A pure function. `earlier` has the problems of the finders above this one. */
  readonly find: (facts: Facts, earlier: readonly Problem[]) => readonly Problem[];
  /** All topics that one of its problems may explain. */
  readonly explains?: readonly TopicKind[];
  /** All topics that one of its problems may follow. */
  readonly follows?: readonly TopicKind[];
}

/** What keeps the clients of Ceph, such as gateways, from starting. */
const obstacles: readonly TopicKind[] = [
  "mon",
  "osd",
  "placement",
  "inactive",
  "paused",
  "osdsFull",
  "quotaReached",
];

/** Causes come before their effects: a finder stands below all that may explain its problems. */
export const finders: readonly Finder[] = [
  {
    name: "deletions",
    find: ({ seen, operator, states }) =>
      deletionProblems(seen.deletions, seen.namespace, operator.type === "running" ? [] : states),
    explains: ["namespace", "cluster", "recovery", "operator", ...anyDaemon],
  },
  {
    name: "daemons that a deletion has stopped",
    find: ({ seen, states }) => stoppedClusterProblems(seen, states),
    explains: ["recovery", ...anyDaemon],
    follows: ["namespace"],
  },
  {
    name: "missing cluster",
    find: ({ seen }) => clusterProblems(seen),
    explains: ["cluster"],
    follows: ["namespace"],
  },
  {
    name: "recovery",
    find: ({ seen }) => recoveryProblems(seen),
    explains: ["recovery", "operator", ...anyDaemon],
  },
  {
    name: "shutdown",
    find: ({ seen }) => shutdownProblems(seen),
    explains: ["shutdown", "recovery", "operator", "operatorNode", "flags", ...anyDaemon],
  },
  {
    name: "fenced nodes",
    find: ({ seen, away }) => fenceProblems(seen, away),
    explains: ["node", ...anyDaemon],
  },
  {
    name: "lost nodes",
    find: ({ seen, away }) => nodeProblems(seen, away),
    explains: ["node", "operatorNode", ...anyDaemon],
    follows: ["shutdown"],
  },
  {
    name: "daemons that run twice",
    find: ({ seen }) => doubledDaemonProblems(seen),
    explains: ["mgr", "mds", "object"],
    follows: ["node"],
  },
  {
    name: "daemons on volumes of their own cluster",
    find: ({ seen }) => ownClassProblems(seen),
    explains: ["devices", "mon", "stores"],
  },
  {
    name: "stores of mons",
    find: ({ seen, away }) => [...storeProblems(seen, away), ...emptyMapProblems(seen)],
    explains: ["mon", "stores", "osd", "placement"],
    follows: ["recovery"],
  },
  {
    name: "identity of mons",
    find: ({ seen }) => [
      ...identityProblems(seen),
      ...refusedKeyProblems(seen),
      ...leftoverProblems(seen),
    ],
    explains: ["mon", "stores"],
    follows: ["recovery"],
  },
  {
    name: "addresses of mons",
    find: ({ seen }) => [...addressProblems(seen), ...familyProblems(seen)],
    explains: ["mon", "stores"],
    follows: ["recovery"],
  },
  {
    name: "daemons that cannot run",
    find: ({ seen, failing }) => troubleProblems(seen, failing),
    explains: ["devices", "placement", ...anyDaemon],
    follows: ["recovery", "stores"],
  },
  {
    name: "network",
    find: ({ seen, isOperatorDown }) => networkProblems(seen, isOperatorDown),
    explains: ["mon", "clock", "check"],
    follows: ["mon", "recovery"],
  },
  {
    name: "OSDs that are out",
    find: ({ seen }) => outProblems(seen),
    explains: ["osd"],
  },
  {
    name: "operator",
    find: ({ seen, operator }) => operatorProblems(seen, operator),
    explains: ["operator"],
    follows: ["operatorNode", "namespace", "recovery"],
  },
  {
    name: "missing OSDs",
    find: ({ seen }) => [...missingOsdProblems(seen), ...osdWithoutDeploymentProblems(seen)],
    explains: ["placement", "devices", "osd", "inactive"],
    follows: ["recovery", "stores"],
  },
  {
    name: "preserved file systems",
    find: ({ seen }) => takenMdsProblems(seen),
    explains: ["mds"],
  },
  {
    name: "Pods that restart",
    find: ({ seen }) => restartProblems(seen),
    explains: ["object"],
  },
  {
    name: "daemons that Ceph blocks",
    find: ({ seen }) => cephCauses(seen),
    explains: ["osd", "flags", "mds"],
    follows: ["mds", "object"],
  },
  {
    name: "nodes in maintenance",
    find: ({ seen, drained }) => maintenanceProblems(seen, drained),
    explains: ["node", ...anyDaemon],
    follows: ["recovery"],
  },
  {
    name: "objects that may be causes",
    find: ({ ofObjects }) => ofObjects.causes,
    explains: ["placement", "devices", "inactive", "version", "zone", ...anyDaemon],
    follows: ["recovery", "devices", ...anyDaemon],
  },
  {
    name: "daemons that start",
    find: ({ seen, failing }) => startingProblems(seen, failing),
    explains: anyDaemon,
    follows: anyDaemon,
  },
  {
    name: "Ceph's health",
    find: ({ seen, isOperatorDown }) => cephProblems(seen, isOperatorDown),
    explains: [
      ...obstacles,
      "copies",
      "flags",
      "noSpace",
      "mgr",
      "node",
      ...checkTopics("explains"),
    ],
    follows: [...obstacles, "slow", "network", "mgr", "object", "node", ...checkTopics("follows")],
  },
  {
    name: "daemons that wait for Ceph",
    find: ({ seen, hindered }) =>
      [...troubleProblems(seen, hindered), ...startingProblems(seen, hindered)].map((problem) => ({
        ...problem,
        follows: [...obstaclesOf(seen), ...(problem.follows ?? [])],
      })),
    explains: anyDaemon,
    follows: [...obstacles, "recovery", "stores", ...anyDaemon],
  },
  {
    name: "refused Pods",
    find: ({ seen }) => refusalProblems(seen),
    explains: ["driver", "plugin"],
    follows: ["namespace"],
  },
  {
    name: "CSI drivers",
    find: ({ seen }) => driverProblems(seen),
    explains: ["csiOperator", "driver", "driverMissing", "provisioner", "plugin", "object"],
    follows: ["csiOperator", "driver"],
  },
  {
    name: "drains",
    find: ({ seen }) => drainProblems(seen, isRook(seen)),
    follows: ["shutdown", ...anyDaemon],
  },
  {
    name: "work that Rook leaves undone",
    find: ({ seen, isOperatorDown }) => [
      ...(isRook(seen) && !isOperatorDown ? unattendedProblems(seen) : []),
      ...updateProblems(seen),
    ],
    explains: ["operator"],
    follows: ["operator"],
  },
  {
    name: "daemons that wait for their image",
    find: ({ seen, states }) => awaitedImageProblems(seen, states),
    follows: ["operator"],
  },
  {
    name: "requests that the operator has yet to see",
    find: ({ seen, states }) => awaitedRequestProblems(seen, states),
    follows: ["operator"],
  },
  {
    name: "all other Pods, Jobs and nodes",
    find: ({ seen }, earlier) => workloadProblems(seen, earlier),
    // it leaves out the objects and nodes that an earlier problem explains
    follows: [...obstacles, "recovery", "stores", "shutdown", "object", "node"],
  },
  {
    name: "failing disks",
    find: ({ seen }) => failingDiskProblems(seen),
  },
  {
    name: "worn disks",
    find: ({ seen }) => wornDiskProblems(seen),
  },
  {
    name: "buckets of deleted bucket claims",
    find: ({ seen }) => releasedBucketProblems(seen),
  },
  {
    name: "certificates",
    find: ({ seen, states }) => certificateProblems(seen, states),
  },
  {
    name: "hostnames",
    find: ({ seen }) => hostnameProblems(seen),
  },
  {
    name: "daemons that share a node",
    find: ({ seen, drained, away }) => sharedNodeProblems(seen, [...drained, ...away]),
  },
  {
    name: "volumes that are gone",
    find: ({ seen }) => goneVolumeProblems(seen),
    follows: ["recovery", "stores"],
  },
  {
    name: "hazards",
    find: ({ seen }) => [...movedPrimaryProblems(seen), ...hazardProblems(seen)],
  },
  {
    name: "failed requests",
    find: ({ seen }) => gapProblems(seen),
  },
  {
    name: "old health",
    find: ({ seen }) => oldHealthProblems(seen),
    follows: ["operator"],
  },
  {
    name: "objects that are effects",
    find: ({ ofObjects }) => ofObjects.effects,
    explains: ["zone", ...anyDaemon],
    follows: [
      ...obstacles,
      ...anyDaemon,
      "recovery",
      "operator",
      "cluster",
      "version",
      "devices",
      "zone",
      "node",
    ],
  },
  {
    name: "applications",
    find: ({ seen }) => [
      ...applicationProblems(seen),
      ...spaceProblems(seen),
      ...unreadyPodProblems(seen),
      ...snapshotProblems(seen),
      ...groupSnapshotProblems(seen.unlockedMembers),
    ],
    follows: [
      ...obstacles,
      "mgr",
      "mds",
      "slow",
      "slowMds",
      "node",
      "driverMissing",
      "provisioner",
      "plugin",
    ],
  },
  {
    name: "Rook's log",
    find: ({ seen }, earlier) => logProblems(seen, earlier),
  },
];

/** Draws the conclusions that several finders need. */
export function factsOf(seen: Observed): Facts {
  const operator = operatorState(seen);
  const isOperatorDown = operator.type === "down";
  const states = objectStates(seen);
  const { drained = [], away = [] } = Object.groupBy(daemonsAway(seen), ({ drainedNodes }) =>
    drainedNodes.length > 0 ? "drained" : "away",
  );
  const isCephInTheWay = obstaclesOf(seen).length > 0;
  const unfenced = away.filter(({ node }) => !needsReboot(seen, node));
  const { failing = [], hindered = [] } = Object.groupBy(unfenced, ({ needsCeph }) =>
    needsCeph && isCephInTheWay ? "hindered" : "failing",
  );
  const areStale = isOperatorDown && !isOperatorStarting(seen, operator);
  const ofObjects = objectProblems(seen, states, areStale);
  return { seen, operator, isOperatorDown, states, ofObjects, drained, away, failing, hindered };
}

/** The problems of all finders. Each comes after all that may cause it. */
export function findProblems(facts: Facts): Problem[] {
  const problems: Problem[] = [];
  for (const { find } of finders) problems.push(...find(facts, problems));
  return problems;
}
