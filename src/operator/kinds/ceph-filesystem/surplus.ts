import { CephFilesystem, mdsNamesOf, ranksOf } from "../../api/ceph-filesystem/ceph-filesystem.ts";
import { configDump } from "../../ceph/commands/config.ts";
import { mdsOkToStop } from "../../ceph/commands/mds.ts";
import { done, recheck, type StepOutcome, waiting } from "../../reconciler/pass/outcome.ts";
import type { Act } from "../../reconciler/pass/pass.ts";
import { hasSettled } from "./decide.ts";
import { explainSpares, explainSurplus, type SurplusFact } from "./explain.ts";
import { viewMds } from "./mds-view.ts";
import type { View, World } from "./observe.ts";
import type { FilesystemReason } from "./reasons.ts";
import { mdssLeft, removeMds } from "./remove-mdss.ts";
import { avoidedBy, keepsRankUntil } from "./spare-placement.ts";
import { stuckMdss } from "./stuck-mdss.ts";

/**
 * Removes surplus MDSs, which include spares, once all wanted MDSs run and the surplus ranks have
 * stopped. Standbys are removed at once; an MDS with a rank, in any file system, only when Ceph
 * confirms that another one can take over.
 */
export async function removeSurplus(
  world: World,
  act: Act,
  view: View,
): Promise<StepOutcome<FilesystemReason>> {
  const { object } = world;
  const { ceph, live } = act;
  const config = await configDump(ceph);
  const wanted = mdsNamesOf(object);
  const left = (await mdssLeft(world, act, config)).filter(
    (mds) => !wanted.includes(mds) && !view.unmanaged.has(mds),
  );
  if (left.length === 0) return done;
  const surplus = left.map((mds) => viewMds(mds, view.own, view.pods, view.map));
  const spares = surplus.filter(({ found }) => avoidedBy(found).length > 0);
  const wait = (fact: SurplusFact): StepOutcome<FilesystemReason> =>
    spares.length === 0
      ? waiting("ScalingMDSs", explainSurplus(object, left, fact), recheck.settling)
      : waiting("SpareMDSs", explainSpares(world, spares, fact), recheck.slowWork);
  const away = view.mdss.find(({ isBack, name }) => !isBack && !view.unmanaged.has(name));
  if (away !== undefined) return wait({ type: "otherFirst", mds: away.name });
  const mdsmap = view.filesystem?.mdsmap;
  if (
    mdsmap !== undefined &&
    (mdsmap.max_mds > ranksOf(object) || !hasSettled(mdsmap, ranksOf(object)))
  )
    return wait({ type: "ranksFirst" });
  // the cache may not contain yet that the spec wants them again
  const now = await live.get(CephFilesystem, { namespace: world.namespace, name: world.name });
  if (now?.metadata.generation !== object.metadata.generation) return wait({ type: "specChanged" });

  const ranked = new Set([
    ...Object.values(mdsmap?.info ?? {}).flatMap(({ name, state }) =>
      state === "up:active" ? [name] : [],
    ),
    ...view.loans.flatMap(({ mds, hasRank }) => (hasRank ? [mds.name] : [])),
  ]);
  for (const mds of left.filter((each) => !ranked.has(each)))
    await removeMds(world, act, mds, config);
  const [first] = left.filter((each) => ranked.has(each));
  if (first !== undefined) {
    const until = keepsRankUntil(surplus.find(({ name }) => name === first)?.found);
    if (world.now < until) return wait({ type: "newSpare", mds: first, until });
    const verdict = await mdsOkToStop(ceph, [first]);
    if (!verdict.ok) return wait({ type: "hasRank", mds: first, words: verdict.why });
    await removeMds(world, act, first, config);
  }
  const stuck = (await stuckMdss(world, act)).find(({ mds }) => left.includes(mds));
  return wait({ type: "ending", stuck });
}
