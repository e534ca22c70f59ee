const folder = "src/operator/cluster/mon";
const decide = `${folder}/decide.ts`;
const observe = `${folder}/observe.ts`;
const lostMon = `${folder}/lost-mon.test.ts`;
const halfDead = `${folder}/half-dead-node.test.ts`;
const repair = { test: "src/operator/daemons/pod/asleep.test.ts", named: "a long repair ends" };
const portable = { file: decide, test: `${folder}/decide.test.ts`, named: "on a portable PVC" };

/** The guards before a mon counts as lost, and before it is stopped for its successor. */
export const mutants = [
  {
    name: "failover-dated-by-the-pod",
    what: "a mon's time in quorum on a node that is not Ready counts as an outage",
    file: decide,
    find: "mon.out.mayHaveServedUntil ?? mon.out.since",
    put: "mon.out.since",
    test: halfDead,
    named: "reboots its node",
  },
  {
    name: "failover-delays-the-next",
    what: "the election after one failover restarts the timeout of another lost mon",
    file: observe,
    find: "quorum === undefined || datesFromMapChange(quorum)",
    put: "quorum === undefined",
    test: halfDead,
    named: "does not delay",
  },
  {
    name: "failover-of-a-starting-pod",
    what: "a mon whose Pod was refused for long is replaced while its first Pod starts",
    file: decide,
    find: "(mon.startsSince ?? 0) + timeoutMs",
    put: "(mon.startsSince ?? 0) + timeoutMs / 2",
    test: lostMon,
    named: "gets ten minutes to start",
  },
  {
    name: "failover-of-a-paused-mon",
    what: "a mon whose Deployment a user has paused is replaced",
    file: decide,
    find: "isUnmanaged || heldBy !== undefined",
    put: 'isUnmanaged || (heldBy !== undefined && heldBy !== "pause")',
    test: lostMon,
    named: "is paused",
  },
  {
    ...repair,
    name: "failover-after-a-repair-with-a-ready-pod",
    what: "the time in which a mon slept in a ready Pod counts as an outage",
    file: observe,
    find: "Math.max(readySince(ready), quorumSince, repairedAt)",
    put: "Math.max(readySince(ready), quorumSince)",
  },
  {
    ...repair,
    name: "failover-after-a-repair-with-an-unready-pod",
    what: "the time in which a mon slept in an unready Pod counts as an outage",
    file: observe,
    find: "Math.max(Math.min(...times), repairedAt)",
    put: "Math.min(...times)",
  },
  {
    name: "failover-locates-by-a-deleted-pod",
    what: "a portable mon that has moved is located by its Pod on the dead node",
    file: `${folder}/placement/location.ts`,
    find: "const names = staying.flatMap(",
    put: "const names = pods.flatMap(",
    test: `${folder}/pod/dead-node.test.ts`,
  },
  {
    ...portable,
    name: "failover-stops-a-mon-that-is-not-lost",
    what: "a portable mon is stopped for a successor before its timeout",
    find: "hasOnlyNode && needsNode && isLost(seen, mon)",
    put: "hasOnlyNode && needsNode",
  },
  {
    ...portable,
    name: "failover-stops-a-mon-on-a-useless-node",
    what: "a portable mon is stopped although its successor could not use its node",
    find: "return hasOnlyNode && needsNode",
    put: "return needsNode",
  },
  {
    ...portable,
    name: "failover-stops-a-mon-for-a-placed-one",
    what: "a portable mon is stopped although its successor has a node",
    find: "return hasOnlyNode && needsNode",
    put: "return hasOnlyNode",
  },
  {
    ...portable,
    name: "failover-keeps-a-mon-stopped-without-quorum",
    what: "a stopped mon remains stopped although only it could restore the quorum",
    find: "mons.some((each) => each.isInQuorum) && newer?.isInQuorum !== true",
    put: "newer?.isInQuorum !== true",
  },
];
