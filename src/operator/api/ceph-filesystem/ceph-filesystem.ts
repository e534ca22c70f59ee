// No zod at run time here: the operator needs only the types, and zod costs memory.
import type { z } from "zod";
import { defineKind, type NamespacedObject } from "../../../library/kube/index.ts";
import { daemonIndex, daemonLetters } from "../../ceph/daemon-letters.ts";
import type { filesystemSpec, filesystemStatus } from "./schema.ts";

/** A CephFS file system with its pools and MDSs. */
export interface CephFilesystem extends NamespacedObject {
  spec: z.input<typeof filesystemSpec>;
  status?: z.infer<typeof filesystemStatus>;
}

export const CephFilesystem = defineKind<CephFilesystem>({
  apiVersion: "ceph.rook.io/v1",
  kind: "CephFilesystem",
  plural: "cephfilesystems",
  namespaced: true,
});

/** Its name in Ceph. */
export function nameOf({ metadata }: CephFilesystem): string {
  return metadata.name;
}

/** The name of the metadata pool. */
export function metadataPoolOf(filesystem: CephFilesystem): string {
  const { preservePoolNames, metadataPool } = filesystem.spec;
  return poolName(filesystem, preservePoolNames, metadataPool?.name, "metadata");
}

/** The names of the data pools, in order. */
export function dataPoolsOf(filesystem: CephFilesystem): string[] {
  const { preservePoolNames, dataPools } = filesystem.spec;
  return (dataPools ?? []).map(({ name }, index) =>
    poolName(filesystem, preservePoolNames, name, `data${index}`),
  );
}

function poolName(
  filesystem: CephFilesystem,
  isWhole: boolean | undefined,
  name: string | undefined,
  usual: string,
): string {
  const own = name === undefined || name === "" ? undefined : name;
  return isWhole === true && own !== undefined ? own : `${nameOf(filesystem)}-${own ?? usual}`;
}

/** The wanted number of ranks. */
export function ranksOf({ spec }: CephFilesystem): number {
  return spec.metadataServer.activeCount;
}

/** The wanted number of standby MDSs: one for each rank, or none. */
export function standbysOf(filesystem: CephFilesystem): number {
  return filesystem.spec.metadataServer.activeStandby === true ? ranksOf(filesystem) : 0;
}

/** Names of all wanted MDSs: `myfs-a`. */
export function mdsNamesOf(filesystem: CephFilesystem): string[] {
  return Array.from({ length: ranksOf(filesystem) + standbysOf(filesystem) }, (_, index) =>
    mdsNameOf(filesystem, index),
  );
}

/** The name of the nth MDS, from 0. */
export function mdsNameOf(filesystem: CephFilesystem, index: number): string {
  return `${nameOf(filesystem)}-${daemonLetters(index)}`;
}

/**
 * Whether an MDS with that name belongs or belonged to this file system. The letters contain no
 * dash, so the match is unambiguous.
 */
export function isMdsOf(filesystem: CephFilesystem, mds: string): boolean {
  const prefix = `${nameOf(filesystem)}-`;
  return mds.startsWith(prefix) && daemonIndex(mds.slice(prefix.length)) >= 0;
}

/** Names of the objects for the MDSs, equal to Rook's. */
export const names = {
  /** `mds` is its name in Ceph: `myfs-a`. */
  mds: (mds: string) => `rook-ceph-mds-${mds}`,
  keyring: (mds: string) => `rook-ceph-mds-${mds}-keyring`,
  /** The MDS of a keyring Secret; undefined if the name is not one of a keyring. */
  mdsOfKeyring: (secret: string): string | undefined =>
    /^rook-ceph-mds-(.+)-keyring$/.exec(secret)?.[1],
  /** The Secret with the token by which another cluster mirrors to this file system. */
  token: (filesystem: string) => `fs-peer-token-${filesystem}`,
  budget: (filesystem: string) => `rook-ceph-mds-${filesystem}`,
} as const;

/** Label of an MDS's Deployment and Pods with the name of the file system. */
export const filesystemLabel = "rook_file_system";
