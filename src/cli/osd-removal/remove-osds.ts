import type { Ceph } from "../../ceph/ceph.ts";
import { isCephError } from "../../ceph/ceph-error.ts";
import { removeBucket } from "../../ceph/commands/crush.ts";
import { markOsdsOut, osdDump, osdSafeToDestroy, osdTree, purgeOsd } from "../../ceph/commands/osd.ts";
import { type Clock, Deployment, type Kube } from "../../kube/index.ts";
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
 * Removes OSDs that are down from Ceph, and their Deployments, one after the other. Waits until Ceph has copied their data elsewhere, unless
 * the user forces the removal. Purges before it deletes the Deployment, because the operator re-creates a Deployment whose OSD exists.
 * Returns whether it removed all of them; an OSD that is up stays.
 */
export async function removeOsds(tools: RemovalTools, { ids, force, identity }: RemovalOptions): Promise<boolean> {
  let isComplete = true;
  for (const id of ids) isComplete = (await removeOsd(tools, id, { force, namespace: identity.namespace })) && isComplete;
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
    refuse(`osd.${id} is up and stays; stop it first: kubectl -n ${namespace} scale deployment ${name} --replicas=0`);
    return false;
  }
  if (found === undefined) say(`osd.${id} does not exist in Ceph`);
  else {
    const host = (await osdTree(ceph)).nodes.find(({ type, children }) => type === "host" && children?.join() === String(id));
    await markOsdsOut(ceph, [id]);
    if (!force) await untilSafe(tools, id);
    await purgeOsd(ceph, id);
    say(`purged osd.${id}`);
    // Ceph keeps the host of its last OSD otherwise
    if (host !== undefined) await removeBucket(ceph, host.name);
  }
  if (await kube.delete(Deployment, { namespace, name })) say(`deleted Deployment ${name}`);
  return true;
}

/** Waits until Ceph confirms that no data depends on the OSD. */
async function untilSafe({ ceph, clock, signal, say }: RemovalTools, id: number): Promise<void> {
  for (let why = await whyUnsafe(ceph, id); why !== undefined; why = await whyUnsafe(ceph, id)) {
    say(`osd.${id} is not safe to destroy yet: ${why}; asking again in ${againMs / 1000} s`);
    await clock.sleep(againMs, signal);
  }
}

/** Why Ceph still needs the OSD, in its own words; undefined if it does not. */
async function whyUnsafe(ceph: Ceph, id: number): Promise<string | undefined> {
  try {
    return (await osdSafeToDestroy(ceph, [id])).safe_to_destroy.includes(id) ? undefined : "Ceph is still copying its data";
  } catch (error) {
    if (isCephError(error, "EBUSY", "EAGAIN")) return error.words;
    throw error;
  }
}
