import type { Node, Pod } from "../../library/kube/index.ts";
import { releaseName, type SimState } from "../state/sim-state.ts";
import type { DaemonsAndMounts } from "./daemon-view.ts";
import type { SimFolders } from "./sim-folders.ts";

interface StoresInput {
  readonly folders: SimFolders;
  readonly view: Pick<DaemonsAndMounts, "claim">;
  readonly clusterOf: (fsid: string) => SimState | undefined;
}

/**
 * The file `min_mon_release` in the stores of a cluster's mons. It changes with the monmap's field
 * of that name, and not when a mon of a later release only starts. All simulated stores of a cluster
 * have the present monmap.
 */
export function releaseOfStores({ minMonRelease }: SimState): string {
  return releaseName(String(minMonRelease));
}

/** Simulates stored_releases.py. */
export function storedReleases(pod: Pod, node: Node, input: StoresInput): string {
  const wanted = pod.spec?.containers[0]?.env?.find(({ name }) => name === "WANTED")?.value;
  const { fsid, mons } = JSON.parse(wanted ?? "") as { fsid: string; mons: readonly string[] };
  const cluster = input.clusterOf(fsid);
  // a store gets the file with its first quorum
  if (cluster === undefined) return "[]";
  const hasStore = [...mountedStores(pod, node, input)].some(
    ([mon, owner]) => owner === fsid && (mons.length === 0 || mons.includes(mon)),
  );
  return JSON.stringify(hasStore ? [releaseOfStores(cluster)] : []);
}

/** The fsids of the stores in the Pod's volume, by the names of their mons. */
function mountedStores(pod: Pod, node: Node, { folders, view }: StoresInput): Map<string, string> {
  const { hostPath, persistentVolumeClaim } = pod.spec?.volumes?.[0] ?? {};
  if (persistentVolumeClaim === undefined) {
    const prefix = `${hostPath?.path}/mon-`;
    const stores = [...folders.on(node.metadata.name ?? "")].filter(([path]) =>
      path.startsWith(prefix),
    );
    return new Map(stores.map(([path, fsid]) => [path.slice(prefix.length), fsid]));
  }
  const claim = view.claim(pod.metadata.namespace ?? "", persistentVolumeClaim.claimName);
  const fsid = folders.on("volumes").get(`/${claim?.spec?.volumeName}`);
  const mon = pod.spec?.containers[0]?.volumeMounts?.[0]?.mountPath.split("/data-dir/mon-")[1];
  return new Map(fsid === undefined || mon === undefined ? [] : [[mon, fsid]]);
}
