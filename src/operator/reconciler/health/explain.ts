import type { CephCluster } from "../../api/ceph-cluster/ceph-cluster.ts";
import { hasWord } from "../../ceph/pg-state.ts";
import { visible } from "../../ceph/quote.ts";
import { type Advice, advise, command, sayCommand } from "../../daemons/trouble/advice.ts";
import { plural, sayObjects } from "../../text.ts";
import { joinFindings } from "../status/message.ts";
import type { Fault } from "./faults.ts";

/** A fault in words. */
export interface FaultWords {
  /** What clients suffer, and why. */
  readonly what: string;
  /** What a user can do, in this order. */
  readonly help: readonly Advice[];
}

const helpToEvenOut: Readonly<Advice> = advise(
  "spread the data more evenly: check the balancer, the number of PGs, and the size of each host and device class",
  command`ceph osd df tree`,
);

/** Explains a fault of this cluster. */
export function explainFault(fault: Fault, cluster: Pick<CephCluster, "spec">): FaultWords {
  const pools = `${plural(fault.pools.length, "pool")} ${sayObjects(fault.pools.map(visible))}`;
  const osds = sayObjects(fault.osds.map((id) => `osd.${id}`));
  const are = `${osds} ${plural(fault.osds.length, "is", "are")}`;
  const bringBack = [advise(`bring back ${osds}; to see the nodes`, command`ceph osd tree down`)];
  switch (fault.code) {
    case "paused":
      return {
        what: "Clients cannot read or write: a user has paused all OSDs",
        help: [advise("resume them", command`ceph osd unset pause`)],
      };
    case "inactive": {
      const { count, total, first } = fault;
      const what = `Clients of ${pools} cannot read or write: ${count} of ${total} placement groups are inactive`;
      return {
        what,
        help:
          osds === ""
            ? [advise(`see why one is ${first.state}`, command`ceph pg ${first.pgid} query`)]
            : bringBack,
      };
    }
    case "osdsFull":
      return {
        what: `Clients cannot write${fault.isClusterWide ? "" : ` to ${pools}`}: ${are} full${fault.hasRoom ? ", although the cluster has free space" : ""}`,
        help: [helpWhenFull(fault.ratio, cluster), ...(fault.hasRoom ? [helpToEvenOut] : [])],
      };
    case "quotaReached":
      return {
        what: `Clients cannot write to ${pools}: ${plural(fault.pools.length, "it is full by its quota", "they are full by their quotas")}`,
        help: [
          advise(
            "raise quotas in the spec, or delete data (docs/disks/free-space.md); see the usage",
            command`ceph df detail`,
          ),
        ],
      };
    case "unfound":
      return {
        what: `Ceph cannot find some objects of ${pools}, and requests for them hang`,
        help: [
          advise(
            `${osds === "" ? "" : `bring back ${osds}, and `}keep the disks of removed OSDs; see the placement groups`,
            command`ceph health detail`,
          ),
        ],
      };
    case "degraded":
      return { what: `some data in ${pools} has fewer replicas than requested`, help: bringBack };
    case "nearlyFull":
      return {
        what: `${are} nearly full${fault.stopsRecovery ? ", which holds up recovery" : ""}, and one full OSD stops all writes to its pools`,
        help: [
          fault.hasRoom
            ? helpToEvenOut
            : advise(
                "add OSDs, or delete data (docs/disks/free-space.md); see the usage",
                command`ceph osd df`,
              ),
        ],
      };
  }
}

/** The same as one sentence for a status. */
export function formatFault(fault: Fault, cluster: Pick<CephCluster, "spec">): string {
  return joinFindings([explainFault(fault, cluster).what, ...sayRemedies(fault, cluster)]);
}

/** The remedies that end the sentence about a fault. */
export function sayRemedies(fault: Fault, cluster: Pick<CephCluster, "spec">): string[] {
  return explainFault(fault, cluster).help.map(({ text, commands = [] }) =>
    [text, ...commands.map((each) => sayCommand(each))].join(": "),
  );
}

/**
 * The last resort for a user who has given up OSDs; undefined if it does not help with this fault.
 * A PG that is `peered` has all its data, in fewer copies than `min_size`.
 */
export function serveFromLastCopy(fault: Fault): Advice | undefined {
  const hasTooFewCopies = fault.code === "inactive" && hasWord(fault.first.state, "peered");
  if (!hasTooFewCopies || fault.osds.length === 0) return undefined;
  return advise(
    "if the OSDs are lost for good, add others, and Ceph copies what is left. Until then, a replicated pool can serve from one replica, whose loss then loses new writes; set min_size back afterwards",
    ...fault.pools.map((pool) => command`ceph osd pool set ${pool} min_size 1`),
  );
}

/**
 * For file systems without an MDS, because of which Ceph refuses changes of other daemons. Empty
 * without any.
 */
export function sayWithoutMds(filesystems: readonly string[]): string[] {
  if (filesystems.length === 0) return [];
  const help =
    "if its CephFilesystem was deleted, create it again, or see docs/troubleshoot/daemons.md#a-preserved-file-system";
  return [`no MDS serves file system ${sayObjects(filesystems.map(visible))}; ${help}`];
}

/** For PGs that may be inactive. */
export function sayPgsUnknown(): string {
  return "Waiting for a mgr to report the state of the placement groups";
}

/**
 * Ceph's default, and the ratio above which OSDs refuse writes whatever the map says, in percent.
 */
const usualPercent = 95;
const failsafePercent = 97;

/** Applications must write to delete their data, so they need a higher limit first. */
function helpWhenFull(ratio: number, { spec }: Pick<CephCluster, "spec">): Advice {
  const percent = Math.max(usualPercent, Math.round(ratio * 100) + 1);
  if (percent >= failsafePercent)
    return advise(
      "add OSDs, because a higher limit is not safe; see the usage",
      command`ceph osd df`,
    );
  // the operator would undo the command
  if (typeof spec?.storage?.fullRatio === "number")
    return advise(
      `add OSDs, or raise the CephCluster's storage.fullRatio to ${percent / 100} and delete data (docs/disks/free-space.md)`,
    );
  return advise(
    "add OSDs, or raise the limit and delete data (docs/disks/free-space.md)",
    command`ceph osd set-full-ratio ${percent / 100}`,
  );
}
