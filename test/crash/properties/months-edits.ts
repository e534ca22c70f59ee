// Edits that concern all daemons, and what users need of them: a harmless edit arrives, also beside
// a dead disk, and a bad one stops after its first victim.

import { Deployment, Node } from "../../../src/library/kube/kinds.ts";
import { hangsAnnotation } from "../../../src/simceph/pods/daemon-pods.ts";
import { pgStates } from "../../../src/simceph/state/placement-groups.ts";
import { type Choice, setAnnotation } from "./months-deeds.ts";
import { type Errand, hour, type Life, type Watcher } from "./months-life.ts";
import { isInService } from "./months-needs.ts";
import { namespace } from "./months-site.ts";
import { nameDaemon, serves } from "./months-stops.ts";

const harmlessAnnotation = "example.com/edited-at";

export const editErrands = {
  *editOfAll(life: Life): Errand {
    setAnnotation(life, "all", harmlessAnnotation, String(life.now));
    yield 0;
  },
  /** Each daemon with this change crashes, until the user takes it back. */
  *badEditOfAll(life: Life, { forMs }: Choice): Errand {
    if (life.isUpdateBad) return;
    setAnnotation(life, "all", hangsAnnotation, "and crashes");
    yield forMs;
    setAnnotation(life, "all", hangsAnnotation, undefined);
  },
};

const readAnnotation = ({ spec }: Deployment, key: string) =>
  spec?.template.metadata?.annotations?.[key];

/** The mons, mgrs and OSDs that serve without the last harmless edit, such as `mon.a`. */
export function findUnedited(life: Life): string[] {
  const wanted = life.cluster.spec.annotations?.["all"]?.[harmlessAnnotation];
  return life.user
    .list(Deployment, namespace)
    .filter((each) => /^(mon|mgr|osd)\./.test(nameDaemon(each)) && serves(life, each))
    .filter((each) => readAnnotation(each, harmlessAnnotation) !== wanted)
    .map(nameDaemon);
}

/** Whether nothing is wrong but dead disks, and no other work is under way. */
function isOnlyDiskDead(life: Life): boolean {
  return (
    life.user.list(Node).every(isInService) &&
    life.ceph.quorum.length === 3 &&
    life.ceph.mgrs.length === life.site.mgrs &&
    life.changes.length === 0 &&
    life.unkindness === undefined &&
    life.slowness === undefined &&
    !life.isUpdateBad &&
    !life.isShutDown
  );
}

/** The daemons that could get the harmless edit now. An OSD needs all replicas of its data. */
function findDue(life: Life): string[] {
  if (!isOnlyDiskDead(life)) return [];
  const isClean = pgStates(life.ceph).every(({ state_name }) => state_name === "active+clean");
  return findUnedited(life).filter((name) => isClean || !name.startsWith("osd."));
}

/**
 * An OSD whose disk dies during an update looks like a victim of that update, so no operator can
 * know that the update is harmless. The update may then wait, if the status names the OSD and a
 * remedy.
 */
function waitsForSuspect({ ceph, cluster, diedInUpdate }: Life): boolean {
  const message = cluster.status?.message ?? "";
  const suspects = [...ceph.osds.values()].filter(({ uuid }) => diedInUpdate.has(uuid));
  const namesSuspect = suspects.some(({ id }) => new RegExp(`osd\\.${id}\\b`).test(message));
  return namesSuspect && message.includes("revert");
}

/** Throws if a harmless edit stands still for an hour, or a bad one costs two mons or two mgrs. */
export function watchEdits(life: Life): Watcher {
  /** The daemons that served when they got the bad edit, and still have it. */
  const victims = new Set<string>();
  let standstill = { due: "", ms: 0 };
  const watcher: Watcher = {
    enter: () => {
      life.world.sim.store.subscribe(({ kind }, { type, object, before }) => {
        if (kind !== "Deployment") return;
        const now = object as Deployment;
        const old = before as Deployment | undefined;
        if (type === "deleted" || readAnnotation(now, hangsAnnotation) === undefined)
          victims.delete(nameDaemon(now));
        else if (old && readAnnotation(old, hangsAnnotation) === undefined && serves(life, old))
          victims.add(nameDaemon(now));
      });
    },
    check: (ms) => {
      for (const type of ["mon.", "mgr."]) {
        const ofType = [...victims].filter((name) => name.startsWith(type));
        if (ofType.length > 1) throw new Error(`a bad edit has stopped ${ofType.join(" and ")}`);
      }
      const due = findDue(life).join(", ");
      standstill = { due, ms: due === standstill.due ? standstill.ms + ms : 0 };
      if (due !== "" && standstill.ms > hour && !waitsForSuspect(life))
        throw new Error(`for an hour, a harmless edit has not reached ${due}`);
    },
  };
  watcher.enter();
  return watcher;
}
