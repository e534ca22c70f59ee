import type { Node, Pod } from "../../library/kube/index.ts";
import type { FakeCeph } from "../fake-ceph.ts";
import type { SimFolders } from "./sim-folders.ts";

interface RemovalInput {
  readonly folders: SimFolders;
  readonly ceph: Pick<FakeCeph, "loseMonStore">;
}

/** Simulates remove_stores.py for a Pod that starts in time. Returns its answer. */
export function removeStores(pod: Pod, node: Node, { folders, ceph }: RemovalInput): string {
  const wanted = pod.spec?.containers[0]?.env?.find(({ name }) => name === "WANTED")?.value;
  const { fsid, mons } = JSON.parse(wanted ?? "") as { fsid: string; mons: readonly string[] };
  const name = node.metadata.name ?? "";
  const pathOf = (mon: string) => `${pod.spec?.volumes?.[0]?.hostPath?.path}/mon-${mon}`;
  const removed = mons.filter((mon) => folders.on(name).get(pathOf(mon)) === fsid);
  for (const mon of removed) {
    folders.remove(name, pathOf(mon));
    ceph.loseMonStore(fsid, mon, name);
  }
  return JSON.stringify({ removed, kept: [] });
}
