import type { Pod } from "../../library/kube/index.ts";
import type { ContainerEnd } from "../../library/simkube/index.ts";
import { parseKeyring } from "../../operator/ceph/keyring.ts";
import { logIn } from "../state/sim-keys.ts";
import type { SimState } from "../state/sim-state.ts";
import { crashDump } from "./crash-dump.ts";
import { keyringOfPod } from "./daemon-pods.ts";
import type { DaemonView } from "./daemon-view.ts";

/**
 * The mons encrypt their keys for tickets with a daemon's committed key. So a mgr or an MDS that
 * starts with a pending key cannot read them, as test/e2e/long/ceph-alone.test.ts shows, and may
 * abort. Here it always does, unless its script first logs in until the key is committed. Its own
 * login commits the key too, so its next start succeeds.
 */
export function startWithPendingKey(
  state: SimState,
  pod: Pod,
  view: Pick<DaemonView, "secret">,
): ContainerEnd | undefined {
  const { app, ceph_daemon_id: id } = pod.metadata.labels ?? {};
  const type = /^rook-ceph-(mgr|mds)$/.exec(app ?? "")?.[1];
  const user = `${type}.${id}`;
  const pending = state.entities.get(user)?.pendingKey;
  if (pending === undefined) return undefined;
  if (!parseKeyring(keyringOfPod(view, pod) ?? "").some(({ key }) => key === pending))
    return undefined;
  logIn(state, user, pending);
  if (pod.spec?.containers[0]?.command?.some((part) => part.includes("has_pending_key")))
    return undefined;
  return { exitCode: 134, log: crashDump("could not set rotating key") };
}
