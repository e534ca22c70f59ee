import { Pod } from "../../../library/kube/index.ts";
import { withDefaults } from "../../api/ceph-cluster/defaults.ts";
import { nameOf, names, standbysOf } from "../../api/ceph-filesystem/ceph-filesystem.ts";
import { configDump } from "../../ceph/commands/config.ts";
import { withoutMds } from "../../ceph/commands/fs.ts";
import { mdsOkToStop } from "../../ceph/commands/mds.ts";
import { mgrMetadata } from "../../ceph/commands/mgr.ts";
import { apps } from "../../daemons/names.ts";
import { replacedMgrs } from "../../daemons/rollout/replaced-mgrs.ts";
import { ensureDaemons } from "../../reconciler/child-daemons/ensure-daemons.ts";
import { asRemark, asWarning } from "../../reconciler/pass/findings.ts";
import { unsure } from "../../reconciler/pass/outcome.ts";
import type { Act } from "../../reconciler/pass/pass.ts";
import type { StepResult } from "../../reconciler/pass/steps.ts";
import { withRejections } from "../../reconciler/pass/with-rejections.ts";
import { mdsBudget, mdssWith } from "./build.ts";
import { holdOf, inChangeOrder, type MdsHold, mayMixReleases } from "./decide.ts";
import { explainLoan, explainLostStandbys, explainMdsHold } from "./explain.ts";
import { needsSuccessor } from "./loans.ts";
import { ensureSettings, leftSettings } from "./mds-settings.ts";
import type { View, World } from "./observe.ts";
import type { FilesystemReason } from "./reasons.ts";
import { findNewSpares } from "./spares.ts";
import { awayStandbys } from "./standbys.ts";

/**
 * Creates and updates the MDSs; done once each one is up to date, and is listed by Ceph or is a
 * standby that has served and cannot run.
 */
export async function ensureMdss(
  world: World,
  act: Act,
  view: View,
): Promise<StepResult<never, FilesystemReason>> {
  const { object } = world;
  const config = await configDump(act.ceph);
  // a lent MDS may return to its borrower with the new release
  const { skipChecks } = withDefaults(world.cluster.spec).upgrade;
  const borrowers = skipChecks ? [] : view.loans.map(({ borrower }) => borrower);
  const isReduced = [view.filesystem, ...borrowers].every((filesystem) =>
    mayMixReleases({ ...view, filesystem }),
  );
  const mdsOf = (id: string) =>
    view.mdss.find(({ name }) => name === id) ?? { role: "none" as const, state: "" };
  const away = awayStandbys(world, view);
  const lost = away.flatMap(({ name, trouble }) =>
    trouble === undefined ? [] : [{ name, trouble }],
  );
  const spares = await findNewSpares(world, act, view);
  const outcome = await ensureDaemons(world, act, mdssWith(spares), {
    seen: view,
    spare: lost.map(({ name }) => name),
    inCeph: (id) => {
      const { role, state } = mdsOf(id);
      return { isListed: role !== "none", transition: role === "moving" ? state : undefined };
    },
    configure: (id) => ensureSettings(world, act, id, config),
    restartOrder: inChangeOrder(view.mdss).map(({ name }) => name),
    mayMixReleases: isReduced,
    stopping: {
      holdOf: (id) => holdOf(mdsOf(id), { isReduced }),
      refusalOf: (id) => refusalOf(world, act, view, id),
      explain: explainMdsHold,
    },
    // until the file system exists, its MDSs serve no client
    budget: ({ context }) => ({
      name: names.budget(nameOf(object)),
      wanted: view.filesystem && mdsBudget(context, object, view.loans),
    }),
  });
  const isRestart =
    away.length > 0 && outcome.state === "waiting" && outcome.reason === "StartingMDSs";
  return {
    outcome:
      isRestart && view.refusal === undefined
        ? unsure(outcome)
        : withRejections(outcome, "UpdatingMDSs", view.refusal && [view.refusal]),
    findings: [
      ...(outcome.state === "done" ? explainLostStandbys(lost, world.now).map(asWarning) : []),
      ...[
        ...view.loans.map(explainLoan),
        ...view.mdss.flatMap(({ name }) =>
          view.unmanaged.has(name) ? [] : leftSettings(world, name, config),
        ),
      ].map(asRemark),
    ],
  };
}

/**
 * Why Ceph is not ready for the stop of an MDS; undefined if it may be stopped. Without standbys in
 * the spec Ceph's refusal is ignored: no MDS could ever take over, so the file system pauses in any
 * case. That does not hold for an MDS with a rank of another file system, which wants standbys.
 */
async function refusalOf(
  { object, cluster, namespace }: World,
  { ceph, kube }: Act,
  { map, loans }: View,
  mds: string,
): Promise<MdsHold | undefined> {
  if (withDefaults(cluster.spec).upgrade.skipChecks) return undefined;
  const mgrPods = await kube.list(Pod, { namespace, labels: { app: apps.mgr } });
  const [replaced] = replacedMgrs(await mgrMetadata(ceph), mgrPods);
  if (replaced !== undefined) return { type: "mgr", name: replaced };
  const verdict = await mdsOkToStop(ceph, [mds]);
  const others = withoutMds(map).filter((name) => name !== nameOf(object));
  const isNeededElsewhere = loans.some((loan) => loan.mds.name === mds && needsSuccessor(loan));
  const mayPause = standbysOf(object) === 0 && !isNeededElsewhere;
  return verdict.ok || mayPause ? undefined : { type: "refused", words: verdict.why, others };
}
