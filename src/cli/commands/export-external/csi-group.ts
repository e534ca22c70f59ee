import type { Ceph } from "../../../operator/ceph/ceph.ts";
import { isCephError } from "../../../operator/ceph/ceph-error.ts";
import { type Filesystem, isServed } from "../../../operator/ceph/commands/fs.ts";
import {
  createSubvolumeGroup,
  csiGroup,
  subvolumeGroups,
} from "../../../operator/ceph/commands/subvolume-groups.ts";
import { shellWord } from "../../../operator/ceph/quote.ts";

/**
 * The CephFS driver keeps its volumes in the subvolume group `csi`, but does not create it. This
 * creates the group if the user has named the file system, and otherwise only looks for it.
 *
 * Returns a warning unless the group exists afterwards. A file system that does not answer gives a
 * warning too, because the rest of the export is still of use.
 */
export async function ensureCsiGroup(
  ceph: Ceph,
  { mdsmap }: Filesystem,
  { isNamed }: { readonly isNamed: boolean },
): Promise<string | undefined> {
  const name = mdsmap.fs_name;
  const word = shellWord(name);
  const explainUnknown = (why: string) =>
    `file system ${word} may not have the subvolume group ${csiGroup}, without which no PVC binds: ${why}. To create it later, run: ceph fs subvolumegroup create ${word} ${csiGroup}`;
  // without an active MDS, the mgr would not answer
  if (!isServed(mdsmap)) return explainUnknown("it has no active MDS");
  try {
    if ((await subvolumeGroups(ceph, name)).includes(csiGroup)) return undefined;
    if (!isNamed)
      return `file system ${word} does not have the subvolume group ${csiGroup}, without which no PVC binds; --filesystem ${word} creates it`;
    await createSubvolumeGroup(ceph, name, csiGroup);
    return undefined;
  } catch (error) {
    if (!isCephError(error)) throw error;
    return explainUnknown(error.message);
  }
}
