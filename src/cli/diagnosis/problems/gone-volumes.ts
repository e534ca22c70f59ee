import { claimPathOf } from "../../../operator/csi/observe/volumes.ts";
import { type Advice, advise, command } from "../../../operator/daemons/trouble/advice.ts";
import { plural, sayObjects } from "../../../operator/text.ts";
import type { Observed } from "../observe.ts";
import type { Problem } from "../problem.ts";

const compare = () => command`jackdaw volumes -o wide`;

/** One problem for each pool or file system that has gone with the volumes of bound claims. */
export function goneVolumeProblems({ applications }: Observed): Problem[] {
  return applications.gone
    .filter(({ isCertain }) => isCertain)
    .map(({ type, parent, volumes }) => {
      const claims = volumes.map(claimPathOf).sort();
      return {
        severity: "fault",
        code: "VolumeGone",
        summary: `Ceph does not have the ${plural(claims.length, "volume of PVC", "volumes of PVCs")} ${sayObjects(claims)}`,
        detail: `no ${type} has the id in the volumeHandle, so ${type} ${parent} was deleted in Ceph, or was that of an earlier cluster`,
        help: [
          advise("compare the volumes with what Ceph has", compare()),
          advise(
            "delete nothing before you have read docs/recover/README.md. If the pools were deleted, restore the data from a backup into new PVCs",
          ),
        ],
        claims,
        follows: ["recovery", "stores"],
      };
    });
}

/** The volumes that may be gone, and about which Ceph has not answered. */
export function uncheckedVolumes({ applications }: Observed): Advice[] {
  return applications.gone
    .filter(({ isCertain }) => !isCertain)
    .map(({ type, parent }) =>
      advise(
        `whether ${type} ${parent} has the volumes whose handles have another id; to compare`,
        compare(),
      ),
    );
}
