import { type Stretch, stretchRule } from "../../api/ceph-cluster/stretch.ts";
import { isCephError } from "../../ceph/ceph-error.ts";
import { configDump, configSet } from "../../ceph/commands/config.ts";
import { createReplicatedRule, crushDump } from "../../ceph/commands/crush.ts";
import {
  connectivity,
  electByConnectivity,
  enableStretchMode,
  quorumStatus,
  setTiebreaker,
} from "../../ceph/commands/mon.ts";
import { poolDetails } from "../../ceph/commands/pool.ts";
import { sitesOfType } from "../../ceph/sites.ts";
import { isMonDeployment } from "../../daemons/known-mons.ts";
import { daemonContainer } from "../../daemons/pod/daemon-container.ts";
import { findHazards } from "../../hazards/find-hazards.ts";
import { stretchRules } from "../../hazards/stretch-rules.ts";
import { asWarning, withSeverity } from "../../reconciler/pass/findings.ts";
import { hazardResult } from "../../reconciler/pass/hazard-result.ts";
import { recheck } from "../../reconciler/pass/outcome.ts";
import type { Act } from "../for-steps/act.ts";
import {
  blocked,
  done,
  notYet,
  type Outcome,
  type StepResult,
  waiting,
} from "../for-steps/outcome.ts";
import type { PlacedMon } from "../for-steps/placed-mon.ts";
import type { World } from "../for-steps/world.ts";
import { crushName } from "../storage/crush-name.ts";
import { explainStretch } from "./explain.ts";

/** What the mons say of stretch mode. */
export interface StretchState {
  readonly isEnabled: boolean;
  /** The mon of the arbiter zone that is in quorum and stays, if any. */
  readonly arbiter: string | undefined;
}

/**
 * Gives the mons the election strategy of a stretch cluster, and keeps the tie-breaker in quorum.
 * It runs before mons leave the monmap, because Ceph does not remove the tie-breaker.
 */
export async function ensureTiebreaker(
  world: World,
  act: Act,
  mons: readonly PlacedMon[] | undefined,
): Promise<StepResult<StretchState>> {
  const { stretch } = world.context.spec.mon;
  if (stretch === undefined) return { outcome: done };
  if (world.ceph === undefined || mons === undefined) return { outcome: notYet };
  const { monmap, quorum_names: inQuorum } = await quorumStatus(act.ceph);
  if (monmap.election_strategy !== connectivity) await electByConnectivity(act.ceph);
  const candidates = mons
    .filter(({ id, zone }) => zone === stretch.arbiter && inQuorum.includes(id))
    .map(({ id }) => id);
  const arbiter = candidates.find((id) => id === monmap.tiebreaker_mon) ?? candidates.at(-1);
  const isEnabled = monmap.stretch_mode === true;
  if (isEnabled && arbiter !== undefined && arbiter !== monmap.tiebreaker_mon)
    await setTiebreaker(act.ceph, arbiter);
  return { outcome: done, found: { isEnabled, arbiter } };
}

/**
 * Creates the rule for all pools, and enables stretch mode once the OSDs are up: Ceph then moves
 * the existing pools to that rule.
 */
export async function ensureStretchMode(
  world: World,
  act: Act,
  {
    state,
    osdsAreDone,
  }: { readonly state: StretchState | undefined; readonly osdsAreDone: boolean },
): Promise<Outcome> {
  const { mon, storage } = world.context.spec;
  if (mon.stretch === undefined || state?.isEnabled === true) return done;
  if (state?.arbiter === undefined || !osdsAreDone) return notYet;
  const { domain, subDomain } = mon.stretch;
  const { buckets, rules } = await crushDump(act.ceph);
  const zones = buckets.flatMap(({ name, type_name }) =>
    type_name === domain && !name.includes("~") ? [name] : [],
  );
  if (!areDataZones(zones, mon.stretch))
    return blocked(
      "EnablingStretchMode",
      explainStretch({ type: "otherZones", zones }, mon.stretch),
      recheck.repair,
    );
  const root = storage.config["crushRoot"] ?? "default";
  try {
    if (!rules.some(({ rule_name }) => rule_name === stretchRule))
      await createReplicatedRule(act.ceph, {
        name: stretchRule,
        root,
        failureDomain: domain,
        within: { copies: 2, type: subDomain },
      });
    // in stretch mode, Ceph takes the rule of a new pool from the existing ones: without any, the
    // mgr could not create its own
    if ((await poolDetails(act.ceph)).length === 0)
      return waiting(
        "EnablingStretchMode",
        explainStretch({ type: "noPool" }, mon.stretch),
        recheck.settling,
      );
    await enableStretchMode(act.ceph, { tiebreaker: state.arbiter, rule: stretchRule, domain });
  } catch (error) {
    if (!isCephError(error, "EINVAL", "ENOENT")) throw error;
    return blocked(
      "EnablingStretchMode",
      explainStretch({ type: "refused", words: error.words }, mon.stretch),
      recheck.repair,
    );
  }
  return waiting(
    "EnablingStretchMode",
    explainStretch({ type: "enabled" }, mon.stretch),
    recheck.change,
  );
}

const reporterLevel = "mon_osd_reporter_subtree_level";

/**
 * Lets Ceph notice the loss of a zone if the other zone has only one host. Ceph marks an OSD down
 * after reports from two hosts, and otherwise only after 15 minutes, during which all writes wait.
 * A user's own setting stays. Also reports the hazard of such a zone.
 */
export async function ensureFailureReports(
  world: World,
  act: Act,
  state: StretchState | undefined,
): Promise<StepResult<never>> {
  const { stretch } = world.context.spec.mon;
  if (stretch === undefined || state?.isEnabled !== true) return { outcome: done };
  const crush = await crushDump(act.ceph);
  const small = sitesOfType(crush, stretch.domain).filter(({ hosts }) => hosts.length === 1);
  const zones = stretch.dataZones.filter((zone) =>
    small.some(({ name }) => name === crushName(zone)),
  );
  if (zones.length === 0) return { outcome: done };
  const isChosen = (await configDump(act.ceph)).some(
    ({ section, name }) =>
      /^(global|mon)\b/.test(section) &&
      [reporterLevel, "mon_osd_min_down_reporters"].includes(name),
  );
  if (!isChosen) await configSet(act.ceph, "mon", reporterLevel, "osd");
  const { cluster } = world;
  const hazards = findHazards(cluster, { operator: "jackdaw", cluster, crush });
  const { findings } = hazardResult(hazards.filter(({ code }) => code in stretchRules));
  const lacking =
    stretch.subDomain === "osd" ? [] : [explainStretch({ type: "oneHost", zones }, stretch)];
  return {
    outcome: done,
    findings: [...lacking.map(asWarning), ...withSeverity(findings, "warning")],
  };
}

function areDataZones(buckets: readonly string[], { dataZones }: Stretch): boolean {
  return buckets.length === 2 && dataZones.every((zone) => buckets.includes(crushName(zone)));
}

/**
 * Whether Ceph is in stretch mode, although the spec describes no stretch cluster. New mons could
 * then not join.
 */
export async function hasLostStretchSpec(
  { context, deployments, ceph }: World,
  act: Act,
): Promise<boolean> {
  if (context.spec.mon.stretch !== undefined || ceph === undefined) return false;
  const flags = deployments
    .filter(isMonDeployment)
    .flatMap((each) => daemonContainer(each)?.args ?? []);
  return (
    flags.some((flag) => flag.startsWith("--set-crush-location")) &&
    (await quorumStatus(act.ceph)).monmap.stretch_mode === true
  );
}
