// A recovery runs the image's programs on the cluster's data, so it must not upgrade Ceph unasked.

import { hasDefaultImage } from "../../../operator/api/ceph-cluster/ceph-cluster.ts";
import { formatCephVersion } from "../../../operator/ceph/ceph-version.ts";
import {
  explainStoredRefusal,
  newestStoredRelease,
  storedReleaseRefusal,
} from "../../../operator/cluster/for-recovery.ts";
import { imageOfDeployment } from "../../../operator/daemons/image/daemon-images.ts";
import { appOf } from "../../../operator/daemons/labels.ts";
import { apps } from "../../../operator/daemons/names.ts";
import { daemonsIn } from "../../cluster/ceph.ts";
import { isDiscarded } from "./compare.ts";
import type { Plan, Survey } from "./decide.ts";
import type { Run } from "./run-context.ts";

/** Why the plan must not be carried out with `cephVersion.image`; empty if it may. */
export async function findImageObstacles(run: Run, plan: Plan, found: Survey): Promise<string[]> {
  const { site, options } = run;
  const keepsQuorum = plan.type === "identity" && plan.store.state === "inQuorum" && !plan.mustOpen;
  const wanted = found.imageVersion;
  if (keepsQuorum || wanted === undefined) return [];
  // a mon that has started empty with the cluster's fsid knows no OSD, and nothing of its release
  const releases = found.stores
    .filter((store) => store.fsid === plan.fsid && store.osds.length > 0)
    .filter((store) => !isDiscarded(store, options))
    .flatMap(({ release }) => release ?? []);
  const refusal = storedReleaseRefusal({
    wanted,
    stored: newestStoredRelease(releases, wanted) ?? (await deployedRelease(run, plan, found)),
    isDefault: hasDefaultImage(site.cluster),
  });
  if (refusal === undefined) return [];
  const image = { image: site.image, label: formatCephVersion(wanted) };
  return [explainStoredRefusal(refusal, image).message];
}

/**
 * The newest major version in the Deployments of the cluster's mons and OSDs; undefined without
 * one. The Deployments of a cluster that has taken its place say nothing.
 */
async function deployedRelease(
  { kube, options }: Run,
  { fsid }: Plan,
  found: Survey,
): Promise<number | undefined> {
  if (found.fsid !== fsid) return undefined;
  const majors = (await daemonsIn(kube, options.namespace))
    .filter((deployment) => appOf(deployment) === apps.mon || appOf(deployment) === apps.osd)
    .flatMap((deployment) => imageOfDeployment(deployment)?.version.major ?? []);
  return majors.length === 0 ? undefined : Math.max(...majors);
}
