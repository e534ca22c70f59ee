import { plural, sayObjects } from "../../../operator/text.ts";
import type { FilesystemRefusal, PlannedFilesystem } from "./filesystems.ts";

/** The lines of a plan about the file systems that a rebuild creates. */
export function explainFilesystems(filesystems: readonly PlannedFilesystem[]): string[] {
  return filesystems.flatMap((filesystem) => {
    const { name, dataPools, isUnconfirmed, otherIds } = filesystem;
    return [
      explainPools(filesystem),
      isUnconfirmed &&
        `Only the spec specifies the first data pool of ${name}. If the stopped OSDs show an older one, the command will then ask for --first-pool. If dataPools has always begun with this pool, add --first-pool ${name}=${dataPools[0]} now.`,
      otherIds.length > 0 &&
        `PersistentVolumes of ${name} with the id ${otherIds.join(" or ")} in their handles will not mount. If the file system had that id last, add --fs-id ${name}=ID.`,
    ].filter((line) => line !== false);
  });
}

function explainPools({ name, metadataPool, dataPools, id, evidence }: PlannedFilesystem): string {
  const [first, ...further] = dataPools;
  const parts = [
    ...(id === undefined ? [] : [`the id ${id}`]),
    `the metadata pool ${metadataPool}`,
    `the first data pool ${first}`,
    ...further.map((pool) => `the data pool ${pool}`),
  ];
  const source =
    evidence === undefined
      ? "No backup or store shows how it was."
      : `It was on these pools in ${evidence.source}${evidence.id === id ? "" : `, with the id ${evidence.id}`}.`;
  return `File system ${name} gets ${sayObjects(parts, parts.length)}. ${source}`;
}

/** Why a rebuild does not create a file system, and what the user can do. */
export function explainFilesystemRefusal(refusal: FilesystemRefusal): string {
  const { name } = refusal;
  const leaveOut = `--without fs.${name}`;
  const waysWithRanks = `continue with ${leaveOut}, and recover it manually; or, if it had only one rank when the mons were lost, continue with --one-rank ${name}`;
  switch (refusal.type) {
    case "filesystemUnknown":
      return `the pools have the file system ${name}, which has no CephFilesystem; create that as it was, or continue with ${leaveOut}`;
    case "severalRanks":
      return `CephFilesystem ${name} has an activeCount above 1, and Ceph recovers only one rank; continue with ${leaveOut}, and recover it manually; lowering activeCount now does not merge the ranks`;
    case "hadSeveralRanks":
      return `file system ${name} has ${refusal.evidence.ranks} ranks in ${refusal.evidence.source}, and Ceph recovers only one; ${waysWithRanks}`;
    case "reportedSeveralRanks":
      return `the status of CephFilesystem ${name} lists the active MDSs ${sayObjects(refusal.mdss)}, and Ceph recovers only one rank; ${waysWithRanks}`;
    case "firstPoolUnknown":
      return `${refusal.pool ?? "the first of dataPools"} is not a data pool of file system ${name}; name the pool that the file system was created with in --first-pool ${name}=POOL, or continue with ${leaveOut}`;
    case "firstPoolDisproved":
      return `the first data pool of file system ${name} is ${refusal.pool} in ${refusal.evidence.source}, and Ceph never changes that; take ${name} out of --first-pool, or continue with ${leaveOut}`;
    case "firstPoolInDoubt": {
      const { ofSpec, hint } = refusal;
      const bySpec = ofSpec === undefined ? "specifies no data pool" : `begins with ${ofSpec}`;
      const byHint =
        hint.by === "status"
          ? `its status lists ${hint.pool} as the first`
          : `the oldest is ${hint.pool}`;
      const advice =
        hint.by === "status"
          ? `, probably --first-pool ${name}=${hint.pool}`
          : ` in --first-pool ${name}=POOL; the age of a pool proves nothing, and the spec is right if you have never reordered dataPools or removed one`;
      return `no backup or store shows the first data pool of file system ${name}, and a wrong one breaks hard links: its spec ${bySpec}, but ${byHint}; give a backup with --from, or name the pool that the file system was created with${advice}`;
    }
    case "idInDoubt": {
      const { ids, evidence } = refusal;
      const byVolumes = `its PersistentVolumes have the ${plural(ids.length, "id")} ${sayObjects(ids.map(String))}`;
      const goOn = `whose volumeHandle has it in the 16 hex digits before the uuid, and continue with --fs-id ${name}=ID`;
      return evidence === undefined
        ? `no backup or store shows the id of file system ${name}, and ${byVolumes}; give a backup with --from, or take the id from the newest volume, ${goOn}`
        : `file system ${name} has the id ${evidence.id} in ${evidence.source}, but ${byVolumes}; continue with --fs-id ${name}=${evidence.id} unless the file system was created again since; in that case, take the id from a volume that worked until the loss, ${goOn}`;
    }
  }
}
