import { nfsPool } from "../../api/ceph-nfs/ceph-nfs.ts";

/** What a CephNFS waits for or lacks, besides its servers. */
export type NfsFact =
  | { readonly type: "poolMissing"; readonly manager: string }
  | { readonly type: "unserved" | "poolCreated" }
  | { readonly type: "noModule"; readonly why: string };

/** The sentence for a fact. */
export function explainNfs(fact: NfsFact): string {
  switch (fact.type) {
    case "poolMissing":
      return `Waiting for CephBlockPool ${fact.manager} to create pool ${nfsPool}`;
    case "poolCreated":
      return `Creating pool ${nfsPool}`;
    case "unserved":
      return `No OSD serves pool ${nfsPool}; if the cluster is too small for Ceph's default size, create a CephBlockPool with name: ${nfsPool} and a size that fits`;
    case "noModule":
      return `the commands \`ceph nfs\` need the mgr module nfs: ${fact.why}`;
  }
}
