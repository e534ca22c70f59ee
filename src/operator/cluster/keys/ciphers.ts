import { CephClient, userOf } from "../../api/ceph-client/ceph-client.ts";
import { knowsAes256k } from "../../ceph/ceph-version.ts";
import type { CephxKeyType } from "../../ceph/cephx-key.ts";
import { authList, authRotate } from "../../ceph/commands/auth.ts";
import { type Ciphers, readCiphers, setCipher } from "../../ceph/commands/ciphers.ts";
import { allowCiphers } from "../../ceph/commands/mon.ts";
import { versionsOf } from "../../ceph/daemons-at-version.ts";
import type { ClusterIdentity } from "../../daemons/identity.ts";
import { imageOfDeployment } from "../../daemons/image/daemon-images.ts";
import { generationOf, recordOrRooks } from "../../daemons/keys/key-record.ts";
import type { Rotation } from "../../daemons/keys/key-rotation.ts";
import { asRemark } from "../../reconciler/pass/findings.ts";
import { recheck } from "../../reconciler/pass/outcome.ts";
import type { Act } from "../for-steps/act.ts";
import { nodesWithOldKernels } from "../for-steps/old-kernels.ts";
import { done, doneFor, type StepResult } from "../for-steps/outcome.ts";
import type { World } from "../for-steps/world.ts";
import { explainCiphers, explainOldKeys } from "./explain.ts";
import { ownerOf, usersWith } from "./old-keys.ts";

const checks = {
  daemonKeys: "AUTH_INSECURE_SERVICE_KEY_TYPE",
  clientKeys: "AUTH_INSECURE_CLIENT_KEY_TYPE",
  tickets: "AUTH_INSECURE_SERVICE_TICKETS",
  ticketKeys: "AUTH_INSECURE_ROTATING_SERVICE_KEY_TYPE",
} as const;

/** Milliseconds until Ceph's health shows a change: the mons check their keys every 5 s. */
const tickMs = 6000;

interface CipherInputs {
  readonly identity: ClusterIdentity | undefined;
  readonly rotation: Rotation | undefined;
  /** Whether the keys of the CephCluster's own daemons have the requested generation. */
  readonly isRotated: boolean;
  /**
   * Whether earlier steps have created their users. Ceph creates keys of a type only seconds after
   * a step has allowed it.
   */
  readonly hasUsers: boolean;
}

/**
 * Brings the key types of the monmap to their end after a rotation, and reports the keys that are
 * in the way. The mons never stop accepting a type that a key has, so neither the operator nor a
 * client is locked out. The operator never wipes Ceph's keys for tickets, because old clients would
 * not notice that.
 */
export async function ensureCiphers(
  world: World,
  act: Act,
  { identity, rotation, isRotated, hasUsers }: CipherInputs,
): Promise<StepResult<never>> {
  if (world.ceph === undefined || identity === undefined) return { outcome: done };
  const { daemon, rbdMirrorPeer, allowedCiphers } = world.context.spec.security.cephx;
  const raised = world.ceph.status.health.checks;
  const isRaised = (code: string) => raised[code]?.muted === false;
  const type = isRotated ? rotation?.type : undefined;
  const isReported =
    daemon.type !== "aes" &&
    (isRaised(checks.daemonKeys) ||
      isRaised(checks.tickets) ||
      (type !== undefined && isRaised(checks.clientKeys)));
  const ciphers =
    type !== undefined || allowedCiphers !== undefined || isReported
      ? await readCiphers(act.ceph)
      : undefined;
  if (ciphers === undefined) return { outcome: done };
  if (await changeTypes(world, act, ciphers, type)) return { outcome: doneFor(recheck.change) };

  const wanted = allowedCiphers ?? (type === "aes256k" ? [type] : ciphers.allowed);
  const surplus = (["aes", "aes256k"] as const).find(
    (each) => ciphers.allowed.includes(each) && !wanted.includes(each),
  );
  if (surplus === undefined && !isReported) return { outcome: done };
  const entries = [{ entity: "mon.", key: identity.monKey }, ...(await authList(act.ceph))];
  const clients = new Map(
    (await act.kube.list(CephClient, { namespace: world.context.namespace })).map((each) => [
      `client.${userOf(each)}`,
      each.metadata.name,
    ]),
  );
  const old = Map.groupBy(usersWith("aes", entries), (entity) =>
    ownerOf(entity, clients, world.daemonTypes),
  );
  // the mons created these users, and no Secret keeps their keys
  const unused = type === "aes256k" ? (old.get("bootstrap") ?? []) : [];
  for (const entity of unused) await authRotate(act.ceph, entity, type);
  if (unused.length > 0) return { outcome: doneFor(recheck.change) };

  const users = surplus === undefined ? [] : usersWith(surplus, entries);
  const hasOldTickets = surplus === "aes" && checks.ticketKeys in raised;
  const isInUse =
    users.length > 0 ||
    hasOldTickets ||
    [ciphers.preferred, ciphers.service, rbdMirrorPeer.type].includes(surplus);
  if (surplus !== undefined && !isInUse && hasUsers) {
    await allowCiphers(act.ceph, wanted);
    return { outcome: doneFor(tickMs) };
  }
  const oldNodes = nodesWithOldKernels(world.nodes);
  const next = Math.max(
    daemon.generation,
    generationOf(recordOrRooks(identity.adminRecord, world.cluster.status?.cephx?.admin)) + 1,
  );
  return {
    outcome: done,
    findings: [
      ...(isReported
        ? explainOldKeys({ old, clients, oldNodes, next, isRotated: type !== undefined })
        : []),
      ...(allowedCiphers !== undefined && surplus !== undefined
        ? [explainCiphers({ type: "stillAllowed", surplus, users })]
        : []),
      ...(ciphers.service === "aes256k" && isRaised(checks.ticketKeys)
        ? [explainCiphers({ type: "oldTickets" })]
        : []),
    ].map(asRemark),
  };
}

/**
 * Makes the next change that locks no client out, and returns whether there was one. `type` is that
 * of the daemons' keys after a rotation.
 */
async function changeTypes(
  world: World,
  { ceph }: Act,
  ciphers: Ciphers,
  type: CephxKeyType | undefined,
): Promise<boolean> {
  const missing =
    world.context.spec.security.cephx.allowedCiphers?.filter(
      (each) => !ciphers.allowed.includes(each),
    ) ?? [];
  if (missing.length > 0)
    await allowCiphers(ceph, [...new Set([...ciphers.allowed, ...missing])].sort());
  else if (type !== undefined && ciphers.preferred !== type)
    await setCipher(ceph, ciphers, "preferred", type);
  else if (type !== undefined && ciphers.service !== type && allReadNewTickets(world))
    await setCipher(ceph, ciphers, "service", type);
  else return false;
  return true;
}

/**
 * MDSs update after the CephCluster's own daemons, and an old one could not verify the tickets of
 * its clients.
 */
function allReadNewTickets({ ceph, deployments }: World): boolean {
  const deployed = deployments
    .filter(({ metadata }) => metadata.labels?.["ceph_daemon_type"] === "mds")
    .flatMap((each) => imageOfDeployment(each) ?? []);
  return (
    ceph?.versions !== undefined &&
    [...deployed, ...versionsOf(ceph.versions, "mds")].every(({ version }) => knowsAes256k(version))
  );
}
