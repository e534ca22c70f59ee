import {
  Deployment,
  type Kube,
  type KubeObject,
  type KubeReader,
  keyOf,
  type Logger,
  Node,
  namespaceOf,
  Pod,
  Secret,
  type Stored,
} from "../../../library/kube/index.ts";
import type { Ceph } from "../../ceph/ceph.ts";
import { cephxKeyType } from "../../ceph/cephx-key.ts";
import { type AuthEntry, authCommitPending, authGet } from "../../ceph/commands/auth.ts";
import { isMaintenanceTwin } from "../image/daemon-images.ts";
import { named, selectedBy } from "../lookups.ts";
import { type Restart, whyNotRestart } from "../rollout/guards.ts";
import type { RolloutWorld } from "../rollout/world.ts";
import { daemonKeySecret } from "./daemon-key-secret.ts";
import { decideKey } from "./decide.ts";
import type { LastingFight } from "./explain.ts";
import {
  findFormer,
  needsCloseWatch,
  type Processes,
  restartAnnotation,
  restartTimeFor,
} from "./former-process.ts";
import { recordIn } from "./key-record.ts";
import { keyIn, nextKey } from "./key-rotation.ts";

/** The operator's own field manager would remove the annotation again, which is another restart. */
const restartManager = "jackdaw-restart";

/** The mgrs of a cluster, or the MDSs of a file system. Each has a key of its own. */
export interface NamedDaemons {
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
  /** Seconds since the mons' last election. */
  readonly quorumAge: number;
  /** Milliseconds since 1970. */
  readonly now: number;
}

/** The clients through which keys are committed and replaced. */
export interface TendingAct {
  readonly kube: Pick<Kube, "get" | "list" | "apply" | "mergePatch">;
  readonly live: KubeReader;
  readonly ceph: Ceph;
  readonly log: Logger;
}

/** What is left to do about the keys of mgrs or MDSs. */
export interface TendedKeys {
  /** Whether the next look should come soon. */
  readonly isWatched: boolean;
  readonly fights: readonly LastingFight[];
}

/**
 * Does what `decideKey` says about the processes of mgrs or MDSs: it commits pending keys, and locks
 * out former processes. It needs only what runs, and no valid spec.
 */
export async function tendKeys(act: TendingAct, daemons: NamedDaemons): Promise<TendedKeys> {
  const { type, context, pods, now } = daemons;
  const deployments = daemons.deployments.filter(
    ({ metadata }) => !isMaintenanceTwin(metadata.name),
  );
  if (deployments.length === 0) return { isWatched: false, fights: [] };
  const [nodes, listed] = await Promise.all([act.kube.list(Node), daemons.listed()]);
  const findListed = async (id: string): Promise<Processes["listed"]> => {
    const entry = listed.find(({ name }) => name === id);
    const name = entry?.pod_name;
    if (name === undefined) return entry && { podName: undefined, pod: undefined };
    const [cached] = named(pods, name);
    if (cached !== undefined) return { podName: name, pod: cached };
    // the cache may be behind, and it lacks a user's copy of a Pod that has no labels
    const fields = { "metadata.name": name };
    const [pod] = await act.live.list(Pod, { namespace: context.namespace, fields });
    return { podName: name, pod };
  };

  let isWatched = false;
  const fights: LastingFight[] = [];
  for (const deployment of deployments) {
    const id = deployment.metadata.labels?.[type] ?? "";
    const processes: Processes = {
      pods: selectedBy(pods, deployment),
      nodes,
      listed: await findListed(id),
      quorumSince: now - daemons.quorumAge * 1000,
      now,
    };
    isWatched ||= needsCloseWatch(processes);
    const fight = await tendKey(act, daemons, { id, deployment, processes });
    if (fight !== undefined) fights.push(fight);
  }
  return { isWatched, fights };
}

interface ObservedDaemon {
  readonly id: string;
  readonly deployment: Stored<Deployment>;
  readonly processes: Processes;
}

async function tendKey(
  act: TendingAct,
  daemons: NamedDaemons,
  { id, deployment: cached, processes }: ObservedDaemon,
): Promise<LastingFight | undefined> {
  const { namespace } = daemons.context;
  const hasFormer = findFormer(processes) !== undefined;
  // the operator commits only the key of a stopped daemon, or of a lock-out
  const mayCommit =
    cached.spec?.replicas === 0 ||
    cached.spec?.template.metadata?.annotations?.[restartAnnotation] !== undefined;
  if (!hasFormer && !mayCommit) return undefined;
  const daemon = `${daemons.type}.${id}`;
  const user = await authGet(act.ceph, daemon);
  if (user === undefined || (user.pending_key === undefined && !hasFormer)) return undefined;

  // the cache may be behind, and the end of a key cannot be undone
  const [deployment, secret] = await Promise.all([
    act.live.get(Deployment, keyOf(cached)),
    act.live.get(Secret, { namespace, name: daemons.keyring(id) }),
  ]);
  if (deployment === undefined || secret === undefined) return undefined;
  const action = decideKey({
    user,
    secret: { key: keyIn(secret, daemon), record: recordIn(secret) },
    deployments: [deployment],
    processes,
  });
  if (action.type === "commit") await authCommitPending(act.ceph, daemon);
  if (action.type === "endSession") await daemons.endSession?.(id);
  if (action.type === "awaitUser")
    return { daemon, formerPod: action.formerPod, obstacle: { type: "held", deployment } };
  if (action.type !== "lockOut") return undefined;

  const { formerPod } = action;
  const obstacle = await findObstacle(act, daemons, { daemon, deployment });
  if (obstacle !== undefined) return { daemon, formerPod, obstacle };
  act.log.warn("the daemon of a deleted Pod still runs; its successor gets a new key", {
    daemon,
    pod: formerPod,
  });
  await restartWithNewKey(act, { user, secret, deployment });
  return undefined;
}

/** A successor that is displaced again and again does not serve, so only its next Pod is judged. */
async function findObstacle(
  act: TendingAct,
  { context, fields, deployments, pods, now }: NamedDaemons,
  { daemon, deployment }: { readonly daemon: string; readonly deployment: Stored<Deployment> },
): Promise<LastingFight["obstacle"] | undefined> {
  const world = { context, deployments, pods, now, unmanaged: new Set<string>() };
  const restart = { daemon, wanted: deployment, found: deployment, fields, blocker: undefined };
  const { free, decisive } = await whyNotRestart([restart], { world, act, occasion: "cure" });
  if (free.includes(daemon)) return undefined;
  const trouble = decisive?.type === "refused" ? decisive.trouble : undefined;
  return { type: "refused", deployment, trouble };
}

/**
 * Each of the three writes can be repeated, and Ceph accepts both keys in between. The former Pod
 * cannot get the new key: a kubelet that works would first see that the Pod is deleted.
 */
async function restartWithNewKey(
  { kube, ceph }: TendingAct,
  found: {
    readonly user: AuthEntry;
    readonly secret: Stored<Secret>;
    readonly deployment: Stored<Deployment>;
  },
): Promise<void> {
  const { entity, key: present, caps } = found.user;
  const key = await nextKey(ceph, entity, { type: cephxKeyType(present) });
  const { data } = daemonKeySecret({}, { entity, key, caps });
  await kube.mergePatch(Secret, keyOf(found.secret), { data });
  const { name, uid } = found.deployment.metadata;
  const namespace = namespaceOf(found.deployment);
  const template = { metadata: { annotations: { [restartAnnotation]: restartTimeFor(key) } } };
  const restart: KubeObject & { readonly spec: object } = {
    apiVersion: Deployment.apiVersion,
    kind: Deployment.kind,
    metadata: { namespace, name, uid },
    spec: { template },
  };
  await kube.apply(Deployment, restart as Deployment, { fieldManager: restartManager });
}
