import { type Clock, Deployment, type Kube, keyOf, Pod } from "../../../library/kube/index.ts";
import type { KubeStore } from "../../../library/simkube/index.ts";
import { CephCluster } from "../../../operator/api/ceph-cluster/ceph-cluster.ts";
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
  readonly operator: Killable | undefined;
  readonly beginAct: (title: string) => void;
  /** Reports the user's actions. */
  readonly tell: (text: string) => void;
}

type Killable = Pick<DemoOperator, "kill" | "start">;

/** What the upgrade has outlasted. */
export interface UpgradeReport {
  readonly deletedPod: string | undefined;
  /**
   * Numbers of mons, mgrs and OSDs: all, those that had the new image when the operator was killed, and those that
   * the next operator has changed. Undefined if the user runs the operator.
   */
  readonly takeover: Readonly<Record<"daemons" | "upgraded" | "changed", number>> | undefined;
}

/**
 * Upgrades Ceph like a user. It kills the operator at half of the mons, and deletes a Pod when the
 * first OSD restarts. Resolves when the cluster is Ready and all daemons run the new image; never if
 * that does not happen.
 */
export async function showUpgrade(show: UpgradeShow): Promise<UpgradeReport> {
  const { kube, store, image, operator, beginAct, tell } = show;
  const monCount = monsOf(store).length;
  const nodes = new Set(osdsOf(store).map(({ spec }) => spec?.nodeName));
  beginAct("Upgrade Ceph");
  if (nodes.size < 3)
    tell(
      "expects outages: with fewer than three nodes, clients wait while a mon or an OSD restarts",
    );
  tell(`kubectl patch cephcluster rook-ceph: spec.cephVersion.image is now ${image}`);
  await kube.mergePatch(CephCluster, demoKey, { spec: { cephVersion: { image } } });

  await when(store, () => {
    const updated = monsOf(store).filter((pod) => imageOf(pod) === image);
    return updated.length >= monCount / 2 ? {} : undefined;
  });
  const inherited = operator === undefined ? undefined : await showKill(operator, show);
  const deletedPod = await showDeletion(show);
  await when(store, () =>
    isReady(store) && daemonsOf(store).every((pod) => imageOf(pod) === image) ? {} : undefined,
  );
  return { deletedPod, takeover: inherited && takeoverOf(inherited, show) };
}

/**
 * Deletes the Pod of an OSD with the old image, and resolves to its name. Clients would wait if OSDs
 * of two nodes were down, so it takes one on the node whose OSD restarts, or none.
 */
async function showDeletion({ kube, store, image, tell }: UpgradeShow) {
  const isUntouched = (pod: Pod) =>
    imageOf(pod) !== image && pod.metadata.deletionTimestamp === undefined;
  const restarting = await when(store, () => osdsOf(store).find((pod) => !isUntouched(pod)));
  const victim = osdsOf(store).find(
    (pod) => isUntouched(pod) && pod.spec?.nodeName === restarting.spec?.nodeName,
  );
  if (victim === undefined) return undefined;
  const { name } = keyOf(victim);
  tell(`kubectl delete pod ${name}: during the upgrade`);
  await kube.delete(Pod, { namespace: demoKey.namespace, name });
  return name;
}

/**
 * Takes away the two places in which an operator could have noted how far the upgrade has come.
 * Resolves to the daemons' Deployments as the new operator finds them.
 */
async function showKill(operator: Killable, show: UpgradeShow): Promise<readonly Deployment[]> {
  const { kube, store, clock, beginAct, tell } = show;
  beginAct("Kill the operator in the middle of the upgrade");
  tell("kills the operator: its memory is gone");
  await operator.kill();
  tell("wipes the status of the CephCluster: nothing says how far the upgrade has come");
  await kube.mergePatch(CephCluster, demoKey, { status: null }, { subresource: "status" });
  await clock.sleep(downtimeMs);
  const inherited = deploymentsOf(store);
  tell("starts a new operator: it runs every step from the top, and finds what is left to do");
  operator.start();
  return inherited;
}

function takeoverOf(inherited: readonly Deployment[], { store, image }: UpgradeShow) {
  const templateOf = ({ spec }: Deployment) => JSON.stringify(spec?.template);
  const present = new Set(deploymentsOf(store).map(templateOf));
  const hasImage = ({ spec }: Deployment) => spec?.template.spec?.containers[0]?.image === image;
  return {
    daemons: inherited.length,
    upgraded: inherited.filter(hasImage).length,
    changed: inherited.filter((each) => !present.has(templateOf(each))).length,
  };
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

const isOfType =
  (...types: string[]) =>
  ({ metadata }: Pod | Deployment): boolean =>
    types.some((type) => metadata.labels?.["app"] === `rook-ceph-${type}`);

const daemonTypes: readonly string[] = ["mon", "mgr", "osd"];

function podsOf(store: KubeStore): Pod[] {
  return store.list(store.resource(Pod), demoKey.namespace) as unknown as Pod[];
}

const monsOf = (store: KubeStore) => podsOf(store).filter(isOfType("mon"));
const osdsOf = (store: KubeStore) => podsOf(store).filter(isOfType("osd"));
const daemonsOf = (store: KubeStore) => podsOf(store).filter(isOfType(...daemonTypes));

function deploymentsOf(store: KubeStore): Deployment[] {
  const all = store.list(store.resource(Deployment), demoKey.namespace) as unknown as Deployment[];
  return all.filter(isOfType(...daemonTypes));
}

const imageOf = (pod: Pod) => pod.spec?.containers[0]?.image;

function isReady(store: KubeStore): boolean {
  const cluster = store.get(store.resource(CephCluster), demoKey) as unknown as
    | CephCluster
    | undefined;
  const ready = cluster?.status?.conditions?.find(({ type }) => type === "Ready");
  return ready?.status === "True" && ready.observedGeneration === cluster?.metadata.generation;
}
