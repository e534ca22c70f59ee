import type { Clock } from "../../kube/clock.ts";
import { type Node, type Pod, Pod as PodKind } from "../../kube/kinds.ts";
import { type ContainerParts, failContainers, startContainers } from "./containers.ts";
import { isStaying } from "./owned.ts";
import type { PodBehaviour, PodTiming } from "./pod-behaviour.ts";
import { createPodLives, type Life, nodeIps, type PodLives } from "./pod-lives.ts";
import { endByReboot } from "./pod-status.ts";
import { warn } from "./sim-events.ts";
import type { SimFaults } from "./sim-faults.ts";
import type { TypedStore } from "./sim-kinds.ts";

/** The kubelets of all nodes, which run the scheduled Pods. */
export interface Kubelet {
  /** Syncs a Pod that is new or changed, or whose node has come back. */
  see(pod: Pod): void;
  /** The Pod's node has rebooted after a power loss: restarts its containers. */
  boot(pod: Pod): void;
  /** The Pod's object was deleted. */
  forget(uid: string): void;
  /**
   * The Pod's containers exit with an error, as if by themselves, and with these last words in
   * their log; a daemon is restarted.
   */
  crash(pod: Pod, log: string): void;
  /** Stops a running Pod for good, because its node lacks something. */
  evict(pod: Pod, message: string): void;
  /** The log of the Pod's last run that failed; undefined if none has. */
  crashLogOf(pod: Pod): string | undefined;
}

export interface KubeletOptions {
  readonly store: TypedStore;
  readonly clock: Clock;
  readonly timing: PodTiming;
  readonly behaviour: PodBehaviour;
  readonly faults: Pick<SimFaults, "planOf">;
  readonly nodeOf: (pod: Pod) => Node | undefined;
  readonly isAlive: (node: Node) => boolean;
  /** A Pod whose volumes the kubelet cannot unmount stays Terminating. */
  readonly canUnmount: (pod: Pod, node: Node) => boolean;
}

/**
 * Creates kubelets that ask `behaviour` what Pods do. A node whose kubelet is lost (`isAlive`
 * false) does nothing until it is back.
 */
export function createKubelet(options: KubeletOptions): Kubelet {
  const { store, clock, timing, behaviour, faults, nodeOf, isAlive, canUnmount } = options;
  const lives = createPodLives({ store, clock, nodeOf, isAlive });
  const parts: ContainerParts = { store, clock, behaviour, faults, lives, timing };
  const stopping = new Set<string>();
  const uidOf = (pod: Pod) => pod.metadata.uid ?? "";
  const starts = createStartTimes(clock, timing);
  const startLater = (pod: Pod): void =>
    lives.later(pod, starts.delayOf(pod), (now, life, node) =>
      startContainers(parts, now, life, node),
    );

  return {
    see(pod) {
      const node = nodeOf(pod);
      if (node === undefined || !isAlive(node)) return;
      const known = lives.of(pod);
      if (!isStaying(pod)) {
        const life = known ?? lives.adopt(pod);
        if (life.state.type === "ended") store.remove(PodKind, pod, true);
        else if (!stopping.has(uidOf(pod))) {
          stopping.add(uidOf(pod));
          life.cancel();
          life.cancel = clock.after(timing.stopMs, () => {
            stopping.delete(uidOf(pod));
            const there = lives.there(pod);
            if (there !== undefined && canUnmount(there.pod, there.node))
              store.remove(PodKind, there.pod, true);
          });
        }
        return;
      }
      if (known !== undefined) return catchUp(lives, pod, known);
      const life = lives.adopt(pod);
      if (life.state.type !== "creating") {
        life.isMounted = true;
        starts.hasRun(pod);
        // a restored store may date from a time when the node was lost
        return catchUp(lives, pod, life);
      }
      lives.tell(pod, life);
      startLater(pod);
    },
    boot(pod) {
      starts.boots(pod);
      const life = lives.of(pod);
      if (life === undefined || life.state.type === "ended" || !isStaying(pod))
        return this.see(pod);
      const hasRun = life.state.type === "running" || life.last !== undefined;
      if (hasRun) {
        life.restarts += 1;
        life.last = { ...endByReboot, at: clock.now() };
      }
      life.isMounted = false;
      // the node's address may have changed
      if (pod.spec?.hostNetwork === true) life.podIps = nodeIps(nodeOf(pod));
      const restarts = hasRun && pod.spec?.restartPolicy !== "Never";
      lives.move(
        pod,
        life,
        restarts ? { type: "rebooted", since: clock.now() } : { type: "creating" },
      );
      startLater(pod);
    },
    forget(uid) {
      lives.forget(uid);
      stopping.delete(uid);
    },
    evict(pod, message) {
      const life = lives.of(pod);
      if (life?.state.type !== "running" || lives.there(pod) === undefined) return;
      life.cancel();
      const stopped = { reason: "Evicted", message };
      warn(store, pod, stopped, { component: "kubelet", now: clock.now() });
      lives.move(pod, life, {
        type: "ended",
        exitCode: 137,
        message: "",
        since: clock.now(),
        stopped,
      });
    },
    crashLogOf: (pod) => lives.of(pod)?.crashLog,
    crash(pod, log) {
      const life = lives.of(pod);
      if (life !== undefined && life.state.type === "running")
        failContainers(parts, pod, life, { exitCode: 1, log });
    },
  };
}

/**
 * A kubelet that is back without a reboot corrects what the node controller has said of a Pod, and
 * goes on where it was.
 */
function catchUp(lives: PodLives, pod: Pod, life: Life): void {
  if (pod.status?.conditions?.some(({ reason }) => reason === "NodeNotReady"))
    lives.tell(pod, life);
  if (life.overdue !== undefined) lives.later(pod, 0, life.overdue);
}

/** How long Pods wait for their node's boot, and for their image. */
function createStartTimes(clock: Clock, { startMs, bootMs = 0, pullMs = 0 }: PodTiming) {
  const pulledAt = new Map<string, number>();
  const bootedAt = new Map<string, number>();
  const nodeOf = ({ spec }: Pod) => spec?.nodeName ?? "";
  const imageOf = (pod: Pod) => `${nodeOf(pod)} ${pod.spec?.containers[0]?.image ?? ""}`;
  return {
    boots: (pod: Pod): void => void bootedAt.set(nodeOf(pod), clock.now() + bootMs),
    hasRun: (pod: Pod): void => void pulledAt.set(imageOf(pod), 0),
    delayOf: (pod: Pod): number => {
      const from = Math.max(clock.now(), bootedAt.get(nodeOf(pod)) ?? 0);
      const pulled = pulledAt.get(imageOf(pod)) ?? from + pullMs;
      pulledAt.set(imageOf(pod), pulled);
      return Math.max(from, pulled) - clock.now() + startMs;
    },
  };
}
