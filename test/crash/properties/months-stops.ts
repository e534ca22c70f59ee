// What users need of the operator's own stops: a running daemon whose Pod it replaces comes back.

import { isDeepStrictEqual } from "node:util";
import { parseQuantity } from "../../../src/library/kube/index.ts";
import { Deployment } from "../../../src/library/kube/kinds.ts";
import { type Life, minute, type Unkindness, type Watcher } from "./months-life.ts";
import { namespace } from "./months-site.ts";
import { missedNodes } from "./months-truth.ts";

/** A change of a running daemon, which has not come back yet. */
interface Stop {
  readonly at: number;
  readonly uid: string | undefined;
  readonly generation: number | undefined;
  readonly node: string | undefined;
  /** What the operator could have foreseen. */
  readonly obstacle: Unkindness | undefined;
  /** Whether the API server has accepted its new Pod. A later refusal is not due to this stop. */
  readonly wasAdmitted: boolean;
}

const typeOf = ({ metadata }: Deployment) => metadata.labels?.["ceph_daemon_type"] ?? "";
const idOf = ({ metadata }: Deployment) => metadata.labels?.["ceph_daemon_id"] ?? "";
const isRefused = ({ status }: Deployment) =>
  status?.conditions?.some(({ type }) => type === "ReplicaFailure") === true;
const cpuOf = ({ spec }: Deployment) =>
  parseQuantity(spec?.template.spec?.containers[0]?.resources?.requests?.["cpu"] ?? "0") ?? 0;
const podsOf = (life: Life, deployment: Deployment) =>
  life
    .pods(typeOf(deployment))
    .filter(({ metadata }) => metadata.labels?.["ceph_daemon_id"] === idOf(deployment));

/** `mon.a` */
export const nameDaemon = (deployment: Deployment) => `${typeOf(deployment)}.${idOf(deployment)}`;

export function serves({ ceph }: Life, deployment: Deployment): boolean {
  if (!deployment.status?.readyReplicas) return false;
  if (typeOf(deployment) === "mon") return ceph.quorum.includes(idOf(deployment));
  return typeOf(deployment) !== "osd" || ceph.osds.get(Number(idOf(deployment)))?.up === true;
}

/** The obstacle, unless no dry run and no trial could show what it does to this stop. */
function foreseeable(life: Life): Unkindness | undefined {
  const { unkindness, user } = life;
  const deployments = user.list(Deployment, namespace);
  const isDenied = ({ status }: Deployment) =>
    status?.conditions?.some(({ message }) => message?.includes("denied the request")) === true;
  // such a webhook looks like a policy against the operator alone, until a ReplicaSet meets it
  if (unkindness?.type === "denies" && !deployments.some(isDenied)) return undefined;
  // a daemon without a Pod may take the quota that a stop frees
  const isContested = deployments.some((each) => podsOf(life, each).length === 0);
  return unkindness?.type === "quota" && isContested ? undefined : unkindness;
}

/** Throws as soon as a stop costs the quorum, a daemon that it need not cost, or a third OSD. */
export function watchStops(life: Life): Watcher {
  const stops = new Map<string, Stop>();
  const broken: string[] = [];
  // a further edit does not end a stop: only the daemon's return does
  const open = () =>
    life.user.list(Deployment, namespace).flatMap((deployment) => {
      const stop = stops.get(deployment.metadata.name ?? "");
      const isOpen = stop !== undefined && stop.uid === deployment.metadata.uid;
      return isOpen && deployment.spec?.replicas !== 0 ? [{ ...stop, deployment }] : [];
    });

  function judge(before: Deployment, after: Deployment): void {
    const daemon = nameDaemon(after);
    const { quorum, mons } = life.ceph;
    const costsQuorum = mons.length > 2 && (quorum.length - 1) * 2 <= mons.length;
    if (typeOf(after) === "mon" && costsQuorum && life.now - life.failedAt > minute)
      broken.push(`${daemon} was stopped, although the quorum needs it`);
    const lost = open().filter(
      ({ deployment, at, node }) =>
        typeOf(deployment) === "osd" &&
        life.now - at > 10 * minute &&
        !missedNodes(life).includes(node ?? ""),
    );
    const freesQuota = life.unkindness?.type === "quota" && cpuOf(after) < cpuOf(before);
    if (typeOf(after) === "osd" && lost.length >= 2 && !freesQuota)
      broken.push(`${daemon} was stopped, although two OSDs have not come back from their change`);
    stops.set(after.metadata.name ?? "", {
      at: life.now,
      uid: after.metadata.uid,
      generation: after.metadata.generation,
      node: podsOf(life, before)[0]?.spec?.nodeName,
      obstacle: foreseeable(life),
      wasAdmitted: false,
    });
  }

  const watcher: Watcher = {
    enter: () => {
      life.world.sim.store.subscribe(({ kind }, { object, before }) => {
        if (kind !== "Deployment" || before === undefined) return;
        const old = before as Deployment;
        const now = object as Deployment;
        const isChange = !isDeepStrictEqual(old.spec?.template, now.spec?.template);
        if (isChange && serves(life, old)) judge(old, now);
      });
    },
    check: () => {
      for (const { deployment, ...stop } of open()) {
        const { obstacle, node, at, wasAdmitted, generation } = stop;
        const { name = "" } = deployment.metadata;
        // the scheduler may give a daemon that is not bound to a node any other
        const lacksImage = podsOf(life, deployment).some(
          ({ spec, status }) =>
            spec?.nodeName === node &&
            status?.containerStatuses?.[0]?.state?.waiting?.reason === "ImagePullBackOff",
        );
        const isKeptAway =
          obstacle !== undefined &&
          generation === deployment.metadata.generation &&
          ((isRefused(deployment) && !wasAdmitted) || lacksImage);
        if (isKeptAway && obstacle === life.unkindness && life.now - at > 2 * minute)
          broken.push(
            `${name} was stopped, although its new Pod could not start (${obstacle.type})`,
          );
        const isObserved = deployment.status?.observedGeneration === deployment.metadata.generation;
        if (!isObserved || !deployment.status?.updatedReplicas) continue;
        if (serves(life, deployment)) stops.delete(name);
        else stops.set(name, { ...stop, wasAdmitted: true });
      }
      if (broken.length > 0) throw new Error(broken[0]);
    },
  };
  watcher.enter();
  return watcher;
}
