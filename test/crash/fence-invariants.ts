import { hasOwnTaint } from "../../src/csi/observe/out-of-service.ts";
import type { Clock } from "../../src/kube/clock.ts";
import { Node } from "../../src/kube/kinds.ts";
import type { SimCluster } from "../../src/simceph/sim-cluster.ts";
import { epochOfOsds, isBlocked } from "../../src/simceph/state/sim-clients.ts";
import { typedStore } from "../../src/simkube/controllers/sim-kinds.ts";

/**
 * No volume gets two writers: when the operator takes a node out of service, every OSD refuses its
 * clients, and does so until it boots.
 */
export function watchFences(sim: SimCluster, clock: Clock, say: (violation: string) => void): void {
  const bootOf = (name: string) =>
    typedStore(sim.store).get(Node, { name })?.status?.nodeInfo?.bootID;
  const clients = () =>
    sim.ceph
      .states()
      .flatMap((state) =>
        (state.clients ?? []).flatMap((each) =>
          bootOf(each.node) === each.bootID ? { state, each } : [],
        ),
      );
  sim.store.subscribe(({ kind }, { object, before }) => {
    if (kind !== Node.kind || !hasOwnTaint(object) || hasOwnTaint(before)) return;
    for (const { state, each } of clients())
      if (
        each.node === object.metadata.name &&
        !isBlocked(state, each, epochOfOsds(state, clock.now()))
      )
        say(`${each.node} is out of service, but its client at ${each.ip} can still write`);
  });
  sim.ceph.surround((command, run) => {
    if (command.prefix !== "osd blocklist") return run();
    const refused = clients().filter(({ state, each }) => isBlocked(state, each));
    const answer = run();
    for (const { state, each } of refused)
      if (!isBlocked(state, each)) say(`the fence of ${each.node} ends before it has booted anew`);
    return answer;
  });
}
