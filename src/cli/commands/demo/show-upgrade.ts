import { CephCluster } from "../../../api/ceph-cluster/ceph-cluster.ts";
import { type Clock, type Kube, keyOf, Pod } from "../../../kube/index.ts";
import type { KubeStore } from "../../../simkube/index.ts";
import { demoKey } from "./demo-cluster.ts";
import type { DemoOperator } from "./demo-operator.ts";

/** Long enough to see that no operator runs. */
const downtimeMs = 1_500;

export interface UpgradeShow {
  /** The user's client. */
  readonly kube: Kube;
  readonly store: KubeStore;
  readonly image: string;
  readonly clock: Clock;
  /** Undefined if the user runs the operator. */
  readonly operator: DemoOperator | undefined;
  /** Reports the user's actions. */
  readonly tell: (text: string) => void;
}

/**
 * Upgrades Ceph like a user, and deletes a Pod during the upgrade: once the first OSD runs the new
 * image, it deletes the Pod of an OSD with the old one. At half of the OSDs, it kills the operator.
 * Resolves when the cluster is Ready and all daemons run the new image; never if that does not
 * happen.
 */
export async function showUpgrade(show: UpgradeShow): Promise<void> {
  const { kube, store, image, operator, tell } = show;
  const osdCount = osdsOf(store).length;
  tell(`kubectl patch cephcluster rook-ceph: spec.cephVersion.image is now ${image}`);
  await kube.mergePatch(CephCluster, demoKey, { spec: { cephVersion: { image } } });

  const victim = await when(store, () => {
    const osds = osdsOf(store);
    const old = osds.filter(
      (pod) => imageOf(pod) !== image && pod.metadata.deletionTimestamp === undefined,
    );
    return old.length === osds.length ? undefined : { pod: old.at(-1) };
  });
  if (victim.pod !== undefined) {
    const { name } = keyOf(victim.pod);
    tell(`kubectl delete pod ${name}: during the upgrade`);
    await kube.delete(Pod, { namespace: demoKey.namespace, name });
  }
  await when(store, () => {
    const updated = osdsOf(store).filter((pod) => imageOf(pod) === image);
    return updated.length >= osdCount / 2 ? {} : undefined;
  });
  if (operator !== undefined) await showKill(operator, show);
  await when(store, () =>
    isReady(store) && daemonsOf(store).every((pod) => imageOf(pod) === image) ? {} : undefined,
  );
}

/** Takes away the two places in which an operator could have noted how far the upgrade has come. */
async function showKill(operator: DemoOperator, { kube, clock, tell }: UpgradeShow): Promise<void> {
  tell("kills the operator in the middle of the upgrade: its memory is gone");
  await operator.kill();
  tell("wipes the status of the CephCluster: nothing says how far the upgrade has come");
  await kube.mergePatch(CephCluster, demoKey, { status: null }, { subresource: "status" });
  await clock.sleep(downtimeMs);
  tell("starts a new operator: it runs every step from the top, and finds what is left to do");
  operator.start();
}

/** Calls `ask` now and after every change, until it returns a value. */
export function when<T extends object>(store: KubeStore, ask: () => T | undefined): Promise<T> {
  const answer = Promise.withResolvers<T>();
  const look = (): boolean => {
    const found = ask();
    if (found !== undefined) answer.resolve(found);
    return found !== undefined;
  };
  if (!look()) {
    const unsubscribe = store.subscribe(() => {
      if (look()) unsubscribe();
    });
  }
  return answer.promise;
}

function podsOf(store: KubeStore): Pod[] {
  return store.list(store.resource(Pod), demoKey.namespace) as unknown as Pod[];
}

function osdsOf(store: KubeStore): Pod[] {
  return podsOf(store).filter(({ metadata }) => metadata.labels?.["app"] === "rook-ceph-osd");
}

function daemonsOf(store: KubeStore): Pod[] {
  const apps = ["mon", "mgr", "osd"].map((type) => `rook-ceph-${type}`);
  return podsOf(store).filter(({ metadata }) => apps.includes(metadata.labels?.["app"] ?? ""));
}

const imageOf = (pod: Pod) => pod.spec?.containers[0]?.image;

function isReady(store: KubeStore): boolean {
  const cluster = store.get(store.resource(CephCluster), demoKey) as unknown as
    | CephCluster
    | undefined;
  const ready = cluster?.status?.conditions?.find(({ type }) => type === "Ready");
  return ready?.status === "True" && ready.observedGeneration === cluster?.metadata.generation;
}
