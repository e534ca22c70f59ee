import { type Clock, Deployment, type Kube } from "../../../library/kube/index.ts";
import type { Ceph } from "../../../operator/ceph/ceph.ts";
import { removeBucket } from "../../../operator/ceph/commands/crush.ts";
import { markOsdsOut, osdDump, osdTree, purgeOsd } from "../../../operator/ceph/commands/osd.ts";
import type { Permission, Refusal } from "../../../operator/reconciler/deletion/gate.ts";
import { gateOsd, isWaitingForData } from "../../../operator/reconciler/deletion/gate-osd.ts";
import { poll } from "../../waiting/poll.ts";
import type { RemovalOptions } from "./read-options.ts";

/** Milliseconds between two questions to Ceph whether an OSD is safe to destroy. */
const againMs = 15_000;

export interface RemovalTools {
  readonly ceph: Ceph;
  readonly kube: Pick<Kube, "delete">;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  /** Writes a line for the user. */
  readonly say: (line: string) => void;
  /** Writes an error for the user. */
  readonly refuse: (line: string) => void;
}

/**
 * Removes OSDs that are down from Ceph, and their Deployments, one after the other. Waits until
 * Ceph has copied their data elsewhere, unless the user forces the removal. Purges before it
 * deletes the Deployment, because the operator re-creates a Deployment whose OSD exists. Returns
 * whether it removed all of them; an OSD that is up stays.
 */
export async function removeOsds(
  tools: RemovalTools,
  { ids, force, identity }: RemovalOptions,
): Promise<boolean> {
  let isComplete = true;
  for (const id of ids)
    isComplete =
      (await removeOsd(tools, id, { force, namespace: identity.namespace })) && isComplete;
  return isComplete;
}

async function removeOsd(
  tools: RemovalTools,
  id: number,
  { force, namespace }: { readonly force: boolean; readonly namespace: string },
): Promise<boolean> {
  const { ceph, kube, say, refuse } = tools;
  const name = `rook-ceph-osd-${id}`;
  const found = (await osdDump(ceph)).osds.find(({ osd }) => osd === id);
  if (found?.up === 1) {
    refuse(
      `osd.${id} is up and is kept; stop it first: kubectl -n ${namespace} scale deployment ${name} --replicas=0`,
    );
    return false;
  }
  if (found === undefined) say(`osd.${id} does not exist in Ceph`);
  else {
    const host = (await osdTree(ceph)).nodes.find(
      ({ type, children }) => type === "host" && children?.join() === String(id),
    );
    await markOsdsOut(ceph, [id]);
    const permit = await untilSafe(tools, { id, uuid: found.uuid }, force);
    if (permit.state !== "permitted") {
      refuse(permit.message);
      return false;
    }
    await purgeOsd(permit, id);
    say(`purged osd.${id}`);
    // Ceph keeps the host of its last OSD otherwise
    if (host !== undefined) await removeBucket(ceph, host.name);
  }
  if (await kube.delete(Deployment, { namespace, name })) say(`deleted Deployment ${name}`);
  return true;
}

/**
 * Waits until Ceph confirms that no data depends on the OSD. Meanwhile it may start again, or its
 * id may pass to another OSD.
 */
async function untilSafe(
  { ceph, clock, signal, say }: RemovalTools,
  osd: { readonly id: number; readonly uuid: string },
  isForced: boolean,
): Promise<Permission | Refusal> {
  const evidence = {
    what: `purge osd.${osd.id}`,
    request: { yes: "--osd-ids lists it" },
    osd,
    isForced,
    wayOut: "stop them first",
  };
  const mustWait = (answer: Permission | Refusal) =>
    answer.state !== "permitted" && isWaitingForData(answer);
  const look = async () => {
    const dump = await osdDump(ceph);
    const answer = await gateOsd(
      { ceph, record: ({ message }) => say(message) },
      { ...evidence, dump, target: "id" },
    );
    if (mustWait(answer))
      say(
        `osd.${osd.id} is not safe to destroy yet: Ceph has not copied all its data; asking again in ${againMs / 1000} s`,
      );
    return answer;
  };
  const isDone = (answer: Permission | Refusal) => !mustWait(answer);
  const permit = await poll(clock, { look, isDone, pauseMs: againMs, signal });
  if (mustWait(permit)) signal?.throwIfAborted();
  return permit;
}
