import {
  Deployment,
  deleteStored,
  isOwnedBy,
  type Kind,
  type KubeObject,
  Pod,
  Secret,
  Service,
  type Stored,
} from "../../../library/kube/index.ts";
import { removeDaemonUser } from "../../ceph/commands/auth.ts";
import { appOf } from "../../daemons/labels.ts";
import { isUnmanaged } from "../../daemons/pod/asleep.ts";
import { isOverdue } from "../../daemons/pod/stuck-pods.ts";
import { done, recheck, type StepOutcome, waiting } from "../pass/outcome.ts";
import type { Act, ChildWorld } from "../pass/pass.ts";
import type { Meanings } from "../status/meanings.ts";
import type { ChildDaemons } from "./child-daemons.ts";

/** The reason of kinds that call `removeDaemons`. */
export const removalReasons = {
  RemovingDaemons: {
    meaning:
      "some daemons are no longer needed, and the operator is waiting until their Pods have stopped",
    helps: "–",
  },
} as const satisfies Meanings;

type Daemons<T extends KubeObject> = Pick<ChildDaemons<T>, "type" | "plural" | "ids" | "keyring">;

/** Removes what Ceph knows of a daemon besides its key. Idempotent. */
type Forget = (id: string) => Promise<void>;

/**
 * Removes the daemons of an object that its spec no longer asks for, except those that it must
 * leave alone. Each loses its Service and Deployment first. Once its Pod is gone,
 * `forget` runs, and it loses its key, and last its Secret: so a later pass finds what is left.
 */
export async function removeSurplusDaemons<T extends KubeObject>(
  world: ChildWorld<T>,
  act: Act,
  daemons: Daemons<T>,
  forget?: Forget,
): Promise<StepOutcome<"RemovingDaemons">> {
  const unmanaged = world.deployments.filter(
    (each) => appOf(each) === daemons.type.app && isUnmanaged(each),
  );
  const kept = new Set([...daemons.ids(world.object), ...unmanaged.flatMap(idOf)]);
  const surplus = (await existingIds(world, act.kube, daemons)).filter((id) => !kept.has(id));
  return remove(world, act, daemons, { ids: surplus, forget });
}

/**
 * The same for all daemons of an object that is being deleted, also those whose objects Kubernetes
 * has already deleted.
 */
export async function removeDaemons<T extends KubeObject>(
  world: ChildWorld<T>,
  act: Act,
  daemons: Daemons<T>,
  forget?: Forget,
): Promise<StepOutcome<"RemovingDaemons">> {
  const ids = new Set([
    ...daemons.ids(world.object),
    ...(await existingIds(world, act.live, daemons)),
  ]);
  return remove(world, act, daemons, { ids: [...ids], forget });
}

const idOf = ({ metadata }: KubeObject): string[] =>
  [metadata.labels?.["ceph_daemon_id"] ?? []].flat();

/** The daemons whose Deployment, Service or Secret the object owns. */
async function existingIds<T extends KubeObject>(
  { namespace, owner }: ChildWorld<T>,
  reader: Act["live"],
  { type, keyring }: Daemons<T>,
): Promise<string[]> {
  const ofType = { namespace, labels: { rook_cluster: namespace, app: type.app } };
  const [deployments, services, secrets] = await Promise.all([
    reader.list(Deployment, ofType),
    reader.list(Service, ofType),
    reader.list(Secret, { namespace, ownerUid: owner.uid }),
  ]);
  const pattern = new RegExp(`^${keyring("(.+)")}$`);
  const ids = [
    ...[...deployments, ...services].filter((each) => isOwnedBy(each, owner.uid)).flatMap(idOf),
    ...secrets.flatMap(({ metadata }) => pattern.exec(metadata.name)?.[1] ?? []),
  ];
  return [...new Set(ids)].sort();
}

async function remove<T extends KubeObject>(
  { namespace, name, owner, now }: ChildWorld<T>,
  { ceph, kube, live }: Act,
  { type, plural, keyring }: Daemons<T>,
  { ids, forget }: { readonly ids: readonly string[]; readonly forget: Forget | undefined },
): Promise<StepOutcome<"RemovingDaemons">> {
  const deleteOwn = async (kind: Kind, found: Stored<KubeObject> | undefined) => {
    if (found !== undefined && isOwnedBy(found, owner.uid)) await deleteStored(kube, kind, found);
  };
  // a Pod on a lost node outlasts its grace period; without a key it can do nothing
  const mayRun = (pod: Pod) => !isOverdue(pod, now);
  const ending: string[] = [];
  for (const id of ids) {
    const ofDaemon = {
      namespace,
      labels: { rook_cluster: namespace, app: type.app, ceph_daemon_id: id },
    };
    for (const service of await live.list(Service, ofDaemon)) await deleteOwn(Service, service);
    const deployments = (await live.list(Deployment, ofDaemon)).filter((each) =>
      isOwnedBy(each, owner.uid),
    );
    for (const deployment of deployments) await deleteOwn(Deployment, deployment);
    if (deployments.length > 0 || (await live.list(Pod, ofDaemon)).some(mayRun)) {
      ending.push(id);
      continue;
    }
    await forget?.(id);
    const user = type.user?.(id) ?? `${type.type}.${id}`;
    await removeDaemonUser(ceph, user);
    await deleteOwn(Secret, await live.get(Secret, { namespace, name: keyring(id) }));
  }
  if (ending.length === 0) return done;
  return waiting(
    "RemovingDaemons",
    `Removing ${plural} of ${name}: waiting for the Pods of ${ending.join(", ")} to end`,
    recheck.change,
  );
}
