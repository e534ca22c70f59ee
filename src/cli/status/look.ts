import type { CephConnector } from "../../ceph/ceph.ts";
import { type Clock, isKubeError, type MissingRight, missingRight, type StoredReader } from "../../kube/index.ts";

/** Where `jackdaw status` looks. */
export interface Sources {
  readonly kube: StoredReader;
  readonly connector: CephConnector;
  readonly clock: Pick<Clock, "now">;
  /** The namespace of the CephCluster. */
  readonly namespace: string;
}

/** A request that failed: for lack of a right, or with these words. */
export type Gap = { readonly right: MissingRight } | { readonly words: string };

/** One look at a cluster, with the requests that have failed so far. */
export interface Look extends Sources {
  readonly gaps: Gap[];
}

/** The answer; undefined if the request fails. A kind that Kubernetes lacks is no gap. */
export async function read<T>({ gaps }: Look, request: Promise<T>): Promise<T | undefined> {
  try {
    return await request;
  } catch (error) {
    if (!isKubeError(error)) throw error;
    const right = missingRight(error);
    if (error.code !== "notFound") gaps.push(right === undefined ? { words: error.message } : { right });
    return undefined;
  }
}
