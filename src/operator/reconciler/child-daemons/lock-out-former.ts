import {
  Deployment,
  type KubeObject,
  Node,
  namespaceOf,
  type Pod,
  Secret,
  type Stored,
} from "../../../library/kube/index.ts";
import { cephxKeyType } from "../../ceph/cephx-key.ts";
import { type AuthEntry, authCommitPending, authGet } from "../../ceph/commands/auth.ts";
import { stateOf } from "../../daemons/daemon-state.ts";
import { daemonKeySecret } from "../../daemons/keys/daemon-key-secret.ts";
import {
  decideRemedy,
  type Rivals,
  restartAnnotation,
  restartTimeFor,
  rivalsOf,
} from "../../daemons/keys/former-process.ts";
import { nextKey } from "../../daemons/keys/key-rotation.ts";
import { selectedBy } from "../../daemons/lookups.ts";
import { type Restart, whyNotRestart } from "../../daemons/rollout/guards.ts";
import type { RolloutWorld } from "../../daemons/rollout/world.ts";
import { done, doneUntil, recheck, type StepOutcome } from "../pass/outcome.ts";
import type { Act } from "../pass/pass.ts";

/** The operator's own field manager would remove the annotation again, which is another restart. */
const restartManager = "jackdaw-restart";

/** The mgrs of a cluster, or the MDSs of a file system. Each has a key of its own. */
interface NamedDaemons {
  readonly type: "mgr" | "mds";
  readonly context: RolloutWorld["context"];
  readonly fields: Restart["fields"];
  readonly deployments: readonly Stored<Deployment>[];
  readonly pods: readonly Stored<Pod>[];
  /** The name of the Secret with a daemon's key. */
  readonly keyring: (id: string) => string;
  /** Asks the mons for the process that they list under each name. */
  readonly listed: () => Promise<readonly { readonly name: string; readonly pod_name?: string }[]>;
  /** Makes a listed process log in again, if its successor's reports do not cause that. */
  readonly endSession?: (id: string) => Promise<void>;
  /** Milliseconds since 1970. */
  readonly now: number;
}

/**
 * Locks out each daemon that still runs on a node that is not Ready, beside its successor. The
 * former Pod cannot get the new key: a kubelet that works would first see that the Pod is deleted.
 * The outcome is always done.
 */
export async function lockOutFormerProcesses(
  act: Pick<Act, "kube" | "live" | "ceph" | "log">,
  daemons: NamedDaemons,
): Promise<StepOutcome<never>> {
  const { type, deployments, pods, now } = daemons;
  const hasDeletedPod = deployments.some((each) =>
    selectedBy(pods, each).some(({ metadata }) => metadata.deletionTimestamp !== undefined),
  );
  if (!hasDeletedPod) return done;
  const nodes = await act.kube.list(Node);
  const doubled = deployments
    .filter((each) => stateOf(each, { now }).type !== "held")
    .flatMap((each) => rivalsOf(each, { pods, nodes }) ?? []);
  if (doubled.length === 0) return done;

  const listed = await daemons.listed();
  let isOpen = false;
  for (const rivals of doubled) {
    const id = rivals.successor.metadata.labels?.[type] ?? "";
    const user = await authGet(act.ceph, `${type}.${id}`);
    if (user === undefined) continue;
    const listedPod = listed.find(({ name }) => name === id)?.pod_name;
    const remedy = decideRemedy(rivals, { user, listedPod, now });
    if (remedy === "newKey" && (await mayRestart(act, daemons, rivals, user.entity)))
      await restartWithNewKey(act, rivals, user, daemons.keyring(id));
    if (remedy === "commit") await authCommitPending(act.ceph, user.entity);
    if (remedy === "endSession") await daemons.endSession?.(id);
    isOpen ||= remedy !== undefined;
  }
  return isOpen ? doneUntil(recheck.settling) : done;
}

/** A successor that is displaced again and again does not serve, so only its next Pod is judged. */
async function mayRestart(
  act: Pick<Act, "kube" | "live">,
  { context, fields, deployments, pods, now }: NamedDaemons,
  { deployment }: Rivals,
  daemon: string,
): Promise<boolean> {
  const world = { context, deployments, pods, now, unmanaged: new Set<string>() };
  const restart = { daemon, wanted: deployment, found: deployment, fields, blocker: undefined };
  const { free } = await whyNotRestart([restart], { world, act, occasion: "cure" });
  return free.includes(daemon);
}

/** Each of the three writes can be repeated, and Ceph accepts both keys in between. */
async function restartWithNewKey(
  { kube, ceph, log }: Pick<Act, "kube" | "ceph" | "log">,
  { deployment, former }: Rivals,
  { entity, key: present, caps }: AuthEntry,
  keyring: string,
): Promise<void> {
  const { name, uid } = deployment.metadata;
  const namespace = namespaceOf(deployment);
  const nodes = former.map(({ spec }) => spec?.nodeName).join(", ");
  log.warn("a daemon still runs on a node that is not Ready; its successor gets a new key", {
    daemon: entity,
    nodes,
  });
  const key = await nextKey(ceph, entity, { type: cephxKeyType(present) });
  const { data } = daemonKeySecret({}, { entity, key, caps });
  await kube.mergePatch(Secret, { namespace, name: keyring }, { data });
  const template = { metadata: { annotations: { [restartAnnotation]: restartTimeFor(key) } } };
  const restart: KubeObject & { readonly spec: object } = {
    apiVersion: Deployment.apiVersion,
    kind: Deployment.kind,
    metadata: { namespace, name, uid },
    spec: { template },
  };
  await kube.apply(Deployment, restart as Deployment, { fieldManager: restartManager });
}
