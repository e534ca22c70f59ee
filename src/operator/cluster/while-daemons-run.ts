import { Deployment, Node, Pod } from "../../library/kube/index.ts";
import type { Ceph, CephCommand, CephCommandOptions } from "../ceph/ceph.ts";
import { CephError, isCephError } from "../ceph/ceph-error.ts";
import { appOf } from "../daemons/labels.ts";
import { named } from "../daemons/lookups.ts";
import { runningSince } from "../daemons/pod/pods.ts";
import { isNodeReady } from "../daemons/pod/schedulable-nodes.ts";
import { countVoters, doesMajorityRun } from "../daemons/quorum.ts";
import type { OperatorDependencies } from "../reconciler/dependencies.ts";
import { apps } from "./for-steps/names.ts";
import type { World } from "./for-steps/world.ts";
import { mgrRoleLabel } from "./mgr/build.ts";

type Daemons = Pick<World, "pods" | "nodes">;

/** Milliseconds between two checks of the cache while a command has no answer. */
const checkEveryMs = 500;

function running({ pods, nodes }: Daemons, app: string): Pod[] {
  const isLost = (pod: Pod) => named(nodes, pod.spec?.nodeName).some((node) => !isNodeReady(node));
  return pods.filter(
    (pod) => appOf(pod) === app && runningSince(pod) !== undefined && !isLost(pod),
  );
}

/**
 * The connection for one pass, which waits for an answer only while Kubernetes shows the daemons
 * that could give it.
 */
export function whileDaemonsRun(
  connection: Ceph,
  { kube, clock }: Pick<OperatorDependencies, "kube" | "clock">,
  begun: World,
): Ceph {
  const { namespace } = begun.context;
  const mons = new AbortController();
  const mgr = new AbortController();
  let pending = 0;
  let cancel: (() => void) | undefined;

  const check = async (): Promise<void> => {
    const selection = { namespace, labels: { rook_cluster: namespace } };
    const [pods, deployments, nodes] = await Promise.all([
      kube.list(Pod, selection),
      kube.list(Deployment, selection),
      kube.list(Node),
    ]);
    const now = { ...begun, pods, deployments, nodes };
    if (doesMajorityRun(countVoters(begun)) && !doesMajorityRun(countVoters(now)))
      for (const each of [mons, mgr]) each.abort("a majority of the mons has stopped");
    const mgrs = new Set(running(now, apps.mgr).map(({ metadata }) => metadata.uid));
    const active = running(begun, apps.mgr).filter(
      ({ metadata }) => metadata.labels?.[mgrRoleLabel] !== "standby",
    );
    if (active.some(({ metadata }) => !mgrs.has(metadata.uid)))
      mgr.abort("the active mgr has stopped");
  };
  const checkSoon = (): void => {
    cancel = clock.after(checkEveryMs, () => {
      checkSoon();
      // without a view of the Pods, the command's own time limit applies
      check().catch(() => {});
    });
  };

  return {
    close: () => connection.close(),
    async command<T>(command: CephCommand, options: CephCommandOptions = {}): Promise<T> {
      const { signal } = options.target === "mgr" ? mgr : mons;
      if (pending++ === 0) checkSoon();
      try {
        return await connection.command<T>(command, {
          ...options,
          signal: options.signal ? AbortSignal.any([options.signal, signal]) : signal,
        });
      } catch (error) {
        const isOurs =
          isCephError(error, "aborted") && signal.aborted && options.signal?.aborted !== true;
        throw isOurs ? new CephError("unreachable", command.prefix, String(signal.reason)) : error;
      } finally {
        if (--pending === 0) cancel?.();
      }
    },
  };
}
