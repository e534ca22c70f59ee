// A file system that has outlived its CephFilesystem has no MDSs, so Ceph gives it those of others.

import { CephFilesystem } from "../../../operator/api/ceph-filesystem/ceph-filesystem.ts";
import type { Filesystem, FsMap } from "../../../operator/ceph/commands/fs.ts";
import { type Advice, advise, command } from "../../../operator/daemons/trouble/advice.ts";
import { sayObjects } from "../../../operator/text.ts";
import type { Observed } from "../observe.ts";
import type { Problem } from "../problem.ts";

/** Whether the file system is known to have no CephFilesystem. */
export function isPreserved(seen: Observed, { mdsmap }: Filesystem): boolean {
  if (seen.unread.includes(CephFilesystem.kind)) return false;
  return !seen.objects.some(
    ({ definition, object: { metadata } }) =>
      definition.kind.kind === CephFilesystem.kind &&
      metadata.namespace === seen.namespace &&
      metadata.name === mdsmap.fs_name,
  );
}

/** The steps for a file system without a CephFilesystem; only those that it still needs. */
export function helpPreserved({ mdsmap }: Filesystem): Advice[] {
  const { fs_name: name, flags_state: flags, info } = mdsmap;
  const refuse = advise(
    `keep ${name} from taking the MDSs of other file systems`,
    command`ceph fs set ${name} refuse_standby_for_another_fs true`,
  );
  const release = advise(
    `if ${name} has no clients, take its MDSs away; its files are kept`,
    command`ceph fs fail ${name}`,
    command`ceph fs set ${name} joinable true`,
  );
  return [
    ...(flags.refuse_standby_for_another_fs === false ? [refuse] : []),
    ...(Object.keys(info).length > 0 ? [release] : []),
    advise(
      `to serve ${name} or to delete it, create its CephFilesystem again (docs/troubleshoot/daemons.md#a-preserved-file-system)`,
    ),
  ];
}

/** The checks by which Ceph says that a file system lacks an MDS. */
const lackOfMdss = /^MDS_(ALL_DOWN|INSUFFICIENT_STANDBY|UP_LESS_THAN_MAX)$|^FS_WITH_FAILED_MDS$/;

/** The preserved file systems that have MDSs of others, while Ceph reports a lack of MDSs. */
export function takenMdsProblems(seen: Observed): Problem[] {
  if (seen.ceph.type !== "answered") return [];
  const { fsMap, raised } = seen.ceph.checks;
  if (fsMap === undefined || !raised.some(({ code }) => lackOfMdss.test(code))) return [];
  return fsMap.filesystems.flatMap((filesystem): Problem[] => {
    const taken = isPreserved(seen, filesystem) ? borrowedBy(filesystem, fsMap) : [];
    if (taken.length === 0) return [];
    return [
      {
        severity: "fault",
        code: "MDSTaken",
        summary: `File system ${filesystem.mdsmap.fs_name} has no CephFilesystem, and has taken ${sayObjects(taken)} from another one`,
        help: helpPreserved(filesystem),
        explains: ["mds"],
      },
    ];
  });
}

/** The MDSs of a file system that prefer another one, such as `mds.myfs-a`. */
function borrowedBy({ id, mdsmap }: Filesystem, { filesystems }: FsMap): string[] {
  const others = filesystems.filter((each) => each.id !== id);
  return Object.values(mdsmap.info)
    .filter(({ join_fscid }) => others.some((each) => each.id === join_fscid))
    .map(({ name }) => `mds.${name}`)
    .sort();
}
