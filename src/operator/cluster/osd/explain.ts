import { layoutOf } from "../../api/ceph-cluster/osd-settings.ts";
import type { SpecProblem } from "../../api/shared/spec-problem.ts";
import { timeOfDay } from "../../daemons/pod/pods.ts";
import { hostnameOf } from "../../daemons/pod/schedulable-nodes.ts";
import { sayHold, sayMoving, sayProgress } from "../../daemons/rollout/explain.ts";
import type { Rollout } from "../../daemons/rollout/roll-out.ts";
import { type Advice, advise, sayCommand, sayHelp } from "../../daemons/trouble/advice.ts";
import { withSharedHostname } from "../../daemons/trouble/shared-hostname.ts";
import {
  sayShortly,
  sayTrouble,
  sayTroubles,
  type Trouble,
} from "../../daemons/trouble/trouble.ts";
import { sayServedWithout } from "../../reconciler/health/spare-daemons.ts";
import { sayProblems } from "../../reconciler/status/say-problems.ts";
import { plural, sayObjects } from "../../text.ts";
import { names } from "../for-steps/names.ts";
import type { ClusterEvent } from "../for-steps/reasons.ts";
import type { World } from "../for-steps/world.ts";
import { type PlacedOsd, successorOf } from "../storage/placed-osd.ts";
import { whyNotStop } from "../storage/why-not-stop.ts";
import type { MisplacedHost, OverweightOsd } from "./crush/misplaced.ts";
import type { Preparation } from "./devices/prepare.ts";
import type { Duplicate } from "./duplicates.ts";
import { countDevices, sayNone, sayTooLarge, sayUnfulfilled } from "./explain-devices.ts";
import {
  explainOsdExit,
  isLabelUnreadable,
  requestCommand,
  withoutRemoval,
} from "./explain-exit.ts";
import { isNodeGone } from "./is-node-gone.ts";
import { sayKey } from "./keys/say-key.ts";
import type { Sighting } from "./moved-disks.ts";
import type { OsdFindings } from "./osd-findings.ts";
import type { PassphraseRisk } from "./passphrase-risks.ts";
import type { OsdHold } from "./rollout/hold.ts";
import { osdTrouble } from "./trouble.ts";

/**
 * The progress while OSDs are down; names each of them, and each device and node that cannot be
 * used.
 */
export function sayStarting(findings: OsdFindings): string {
  const { wanted, running, rollout, isDue } = findings;
  const { held, progress } = rollout;
  const { told, sentences } = sayDown(findings);
  const up = `${running.length} of ${wanted.length} up`;
  const moving = rollout.moving.filter((daemon) => !told.has(daemon));
  return [
    progress === undefined
      ? `Starting OSDs: ${up}`
      : `Updating OSDs: ${sayProgress(progress)}, ${up}`,
    ...(progress === undefined || moving.length === 0 ? [] : [sayMoving({ moving })]),
    ...sentences,
    ...(progress === undefined || held === undefined || !isDue || moving.length > 0
      ? []
      : [sayHold(held, sayOsdHold)]),
    ...sayJobTroubles(findings),
    ...sayUnfulfilled(findings),
  ].join("; ");
}

/** The warning about OSDs that are out, while other OSDs have all copies. */
export function explainOut(findings: OsdFindings): string[] {
  const daemons = findings.out.map(({ id }) => `osd.${id}`);
  return sayServedWithout(daemons, sayDown(findings).sentences);
}

/** For Jobs that failed to inspect or prepare devices. */
export function sayPreparationFailed(findings: OsdFindings): string {
  return [
    `Preparing OSDs: ${sayJobTroubles(findings).join("; ")}; the operator retries every 30 s`,
    ...sayUnfulfilled(findings),
  ].join("; ");
}

/** For Jobs that are running. */
export function sayPreparing(findings: OsdFindings): string {
  const isSmooth = (each: Preparation) =>
    each.state === "preparing" && each.hasStarted && each.troubled === undefined;
  const smooth = findings.looks.filter(({ preparation }) => isSmooth(preparation));
  const claims = findings.claims
    .filter(({ preparation }) => isSmooth(preparation))
    .map(({ name }) => name);
  const said = [
    ...(smooth.length === 0
      ? []
      : [`inspecting the devices of ${sayObjects(smooth.map(({ node }) => node.hostname))}`]),
    ...(claims.length === 0 ? [] : [`preparing PersistentVolumeClaim ${sayObjects(claims)}`]),
  ];
  return `Preparing OSDs: ${[...said, ...sayJobTroubles(findings), ...sayUnfulfilled(findings)].join("; ")}`;
}

/**
 * For a spec that names devices or nodes that the operator cannot use, while all other OSDs are up.
 */
export function sayDevicesRefused(findings: OsdFindings): string {
  // a missing node would have at least one
  const lacking = findings.unknown.length + findings.unusable.length + sayTooLarge(findings).length;
  const all =
    findings.wanted.length + countDevices(findings.refused.filter(({ named }) => named)) + lacking;
  return [
    `Starting OSDs: ${findings.running.length} of ${lacking === 0 ? "" : "at least "}${all} up`,
    ...sayUnfulfilled(findings),
  ].join("; ");
}

/** For a spec that requests OSDs and gets none. */
export function sayNoDevices(findings: OsdFindings): string {
  return ["Starting OSDs: no device can be used", ...sayNone(findings)].join("; ");
}

function sayJobTroubles({ looks, claims, world }: OsdFindings): string[] {
  const troubled = [...looks, ...claims].flatMap(({ preparation }) =>
    "troubled" in preparation ? (preparation.troubled ?? []) : [],
  );
  return sayTroubles(troubled, world.now);
}

/** For OSDs that are changing, or that the API server keeps from changing. */
export function sayPending(rollout: Rollout<OsdHold>): string {
  const { pending, progress, rejected } = rollout;
  const some =
    sayMoving(rollout) ||
    (progress === undefined || rejected === undefined ? sayObjects(pending) : "");
  const said = [progress === undefined ? "" : sayProgress(progress), some].filter(
    (each) => each !== "",
  );
  return `Updating OSDs: ${said.join("; ")}`;
}

/** Why the operator must not stop an OSD to update its Pod. */
export function sayOsdHold(hold: OsdHold): string {
  switch (hold.type) {
    case "lostGoFirst":
      return `OSDs that went down with a change have to come back first: ${hold.lost.map(({ daemon }) => daemon).join(", ")}`;
    case "othersLost": {
      const named = hold.lost.map(({ daemon, trouble }) =>
        trouble === undefined ? daemon : `${daemon} ${sayShortly(explainOsdExit(trouble))}`,
      );
      const said = `OSDs updated earlier did not come back: ${named.join(", ")}; fix these errors, or revert the spec change`;
      const goOn = "to go on without an OSD, scale its Deployment to 0";
      if (hold.lost.some(({ trouble }) => isLabelUnreadable(trouble))) return `${said}; ${goOn}`;
      return `${said}; remove OSDs whose disks are lost, as docs/disks/replace.md describes; ${goOn}`;
    }
    case "passphrase":
      return "it is encrypted, and its new Pod may not get its passphrase";
    case "settling":
      return "PG states are still settling after the last restart";
    case "minSizeRises":
      return `pool ${hold.pool} gets a higher min_size first; if that takes minutes, see the status of its object`;
    case "unclean": {
      const count = hold.states.reduce((sum, state) => sum + state.count, 0);
      const which = hold.states
        .slice(0, 3)
        .map(({ state_name, count: some }) => `${some} ${state_name}`);
      return `${count} PGs are not clean (${which.join(", ")}), and upgradeOSDRequiresHealthyPGs is set`;
    }
    case "notOk":
      return whyNotStop(hold.refusal, hold.pools);
    case "until":
      return `${sayOsdHold(hold.why)}; it will be restarted anyway at ${timeOfDay(hold.until)} (continueUpgradeAfterChecksEvenIfNotHealthy)`;
  }
}

/** Reports that the operator has removed a dead OSD. */
export function sayRemoved(id: number, hostname: string): string {
  return `Removed osd.${id} of node ${hostname}: it was down, and Ceph had copied its data`;
}

/** Why OSDs are down, and which OSDs the sentences cover. The drain step reports drained nodes. */
function sayDown({ world, wanted, running, dump, keys, sightings }: OsdFindings): {
  told: ReadonlySet<string>;
  sentences: string[];
} {
  const down = wanted
    .filter((osd) => !running.includes(osd))
    .map((osd) => ({ osd, node: world.nodes.find((node) => hostnameOf(node) === osd.hostname) }));
  const lost = down.flatMap(({ osd }) => (isNodeGone(world, osd) ? [osd] : []));
  const troubled = down.flatMap(({ osd, node }) => {
    const subject = { id: osd.id, object: `osd.${osd.id} on ${osd.hostname}` };
    if (successorOf(osd, dump) !== undefined) return [{ ...subject, trouble: ofReusedId(osd) }];
    const trouble =
      isNodeGone(world, osd) || node?.spec?.unschedulable === true
        ? undefined
        : osdTrouble(world, osd, dump);
    const key = keys.get(osd.id);
    const withKey = trouble && key ? sayKey(trouble, key, osd.id) : trouble;
    const sighting = sightings.find((each) => each.osd.id === osd.id && each.foundOn.length > 0);
    const told = withKey && sighting ? withSighting(withKey, sighting) : withKey;
    if (told === undefined) return [];
    return [{ ...subject, trouble: withSharedHostname(told, osd.hostname, world.nodes) }];
  });
  const sentences = [...Map.groupBy(lost, ({ claims }) => claims === undefined).values()].flatMap(
    (osds) => explainLostNodes(osds, world.context.namespace),
  );
  const told = new Set([...lost, ...troubled].map(({ id }) => `osd.${id}`));
  return { told, sentences: [...sentences, ...sayTroubles(troubled, world.now)] };
}

/** The trouble of a Deployment whose id belongs to another OSD now. */
const ofReusedId = ({ id }: PlacedOsd): Trouble => ({
  what: "cannot start, because Ceph has given its id to another disk",
  since: undefined,
  help: `if you have purged the earlier OSD, delete Deployment ${names.osd(id)}`,
});

/** The warning about OSDs that several disks show. It advises no wipe: they may be one disk. */
export function explainDuplicates(
  [first, ...others]: readonly Duplicate[],
  wanted: readonly PlacedOsd[],
): string[] {
  if (first === undefined) return [];
  const places = first.disks.map(({ hostname, device, claims }) =>
    claims ? `PersistentVolumeClaim ${claims.names.data}` : `${hostname} ${device}`.trim(),
  );
  const node = wanted.find(({ id }) => id === first.id)?.hostname;
  const state = node === undefined ? "the operator starts it on none" : `its node is ${node}`;
  const also =
    others.length === 0 ? "" : ` (also for ${sayObjects(others.map(({ id }) => `osd.${id}`))})`;
  return [
    `the last inspections show osd.${first.id} on several disks (${places.join(", ")}), and ${state}; they are one shared disk, or one is a copy with older data; keep their data, and detach all but the one on which the OSD ran last${also}`,
  ];
}

/**
 * The trouble of an OSD that another node has shown. It offers no removal: the disk exists. If the
 * OSD's own node shows the disk too, the disk has not moved, so the original remedy applies.
 */
export function withSighting(trouble: Trouble, sighting: Sighting): Trouble {
  const help = sighting.isOnOwnNode
    ? withoutRemoval(trouble.help, sighting.osd.id)
    : helpWithSighting(sighting);
  return { ...trouble, help };
}

/** What to do about an OSD whose disk may have left its node. */
function helpWithSighting({ osd, foundOn, movesTo }: Sighting): string {
  if (movesTo !== undefined) return `its disk is on ${movesTo} now, and the OSD starts there`;
  const place = `its disk was found on ${sayObjects(foundOn)}`;
  if (foundOn.length > 1) return `${place}; detach it from all nodes but one`;
  return `${place}, and the OSD starts there once an inspection of ${osd.hostname} confirms that the disk has left; if you know that ${osd.hostname} cannot reach it, delete Deployment ${names.osd(osd.id)}. Ceph then moves data`;
}

/** The event about an OSD that follows its disk; none if it stays. */
export function tellMoved({ osd, movesTo }: Sighting): ClusterEvent[] {
  if (movesTo === undefined) return [];
  const message = `The disk of osd.${osd.id} has moved from node ${osd.hostname} to ${movesTo}; the OSD starts there, and Ceph moves data because the OSD changes its host in CRUSH`;
  return [{ type: "Normal", reason: "OSDMoved", message }];
}

/** What to do about an OSD whose Node no longer exists. */
export function helpWithLostNode({ id, claims }: PlacedOsd, namespace: string): Advice[] {
  if (claims === undefined)
    return [
      advise("bring the node back with its disks, or move them to another storage node"),
      advise("if the disks are lost, remove the OSD", requestCommand("remove", id, namespace)),
    ];
  return [
    advise(
      `if another node can attach the volumes of its PVCs, delete Deployment ${names.osd(id)}, and the OSD starts there`,
    ),
    advise("if they are lost, replace the OSD", requestCommand("replace", id, namespace)),
  ];
}

/** One sentence for the OSDs whose nodes are gone; its commands are for the first of them. */
function explainLostNodes([first, ...others]: readonly PlacedOsd[], namespace: string): string[] {
  if (first === undefined) return [];
  const { id, hostname } = first;
  const help = sayHelp(helpWithLostNode(first, namespace));
  const also = others.map(
    (osd) => `osd.${osd.id}${osd.hostname === hostname ? "" : ` on ${osd.hostname}`}`,
  );
  return [
    `osd.${id}'s node ${hostname} is gone${also.length === 0 ? "" : ` (also for ${sayObjects(also)})`}: ${help}`,
  ];
}

/**
 * Reports that Ceph refuses to require this release from its OSDs; `words` is Ceph's error message.
 */
export function sayReleaseRefused(release: string, words: string): string {
  return `Updating OSDs: Ceph refuses osd require-osd-release ${release}: ${words}`;
}

/** For a `security.kms` that the operator cannot use. */
export function sayKeyStore(problems: readonly SpecProblem[]): string {
  return `Starting OSDs: ${sayProblems(problems)}; until then the operator neither creates nor updates OSDs on encrypted PVCs`;
}

/** The warnings about encrypted OSDs that may not start again. */
export function explainRisks(
  risks: readonly PassphraseRisk[],
  namespace: string,
  now: number,
): string[] {
  const missing = risks.filter((risk) => risk.type === "missing");
  const failed = risks.filter((risk) => risk.type === "rotationFailed");
  const daemonsOf = (some: readonly PassphraseRisk[]) =>
    sayObjects(some.map(({ id }) => `osd.${id}`));
  const places = [...new Set(missing.map(({ place }) => place))];
  const lost = missing.slice(0, 1).map(({ id }) => {
    const others = places.length > 1 ? ` (also ${places.length - 1} more)` : "";
    const help = `restore it, or else keep the Pods running and move the data: ${sayCommand(requestCommand("replace", id, namespace))}`;
    return `${daemonsOf(missing)} cannot be decrypted after a restart: ${places[0]}${others} is missing; ${help}`;
  });
  const rotations = failed.slice(0, 1).map(({ job, trouble }) => {
    const help = `the operator restarts no OSD that has not started since, until a rotation succeeds; delete the failed Job only if the stored passphrase opens the volume, or a restart loses the OSD`;
    return `the last rotation of the passphrase failed for ${daemonsOf(failed)}: Job ${job} ${sayTrouble(explainOsdExit(trouble), now)}; ${help}`;
  });
  return [...lost, ...rotations];
}

/** The warnings about OSDs that CRUSH gives the wrong data. */
export function explainPlaces(
  misplaced: readonly MisplacedHost[],
  overweight: readonly OverweightOsd[],
): string[] {
  const others = ({ length }: readonly unknown[]) =>
    length > 1 ? ` (also ${length - 1} more OSDs)` : "";
  return [
    ...misplaced.slice(0, 1).map(({ id, host, bucket, location }) => {
      const help = `run ceph osd crush move ${host} ${location.join(" ")}`;
      return `CRUSH has osd.${id} in ${bucket}, unlike its volumes${others(misplaced)}, so replicas of the same data may fail together; ${help}`;
    }),
    ...overweight.slice(0, 1).map(({ id, weight, size }) => {
      const help = `run ceph osd crush reweight osd.${id} ${size.toFixed(4)}`;
      return `osd.${id} has the CRUSH weight ${weight.toFixed(4)}, which is too much for its size${others(overweight)}, so it fills up first; ${help}`;
    }),
  ];
}

/** The remarks about settings that do not reach the OSDs of device sets. */
export function explainSets({ context: { spec } }: World, osds: readonly PlacedOsd[]): string[] {
  const { deviceSets, config } = spec.storage;
  const plain = layoutOf([config])?.isEncrypted
    ? deviceSets.filter(({ isEncrypted }) => !isEncrypted).map(({ name }) => name)
    : [];
  const pinned = osds.filter(
    ({ claims }) =>
      claims?.isPortable === false &&
      deviceSets.some(({ name, isPortable }) => isPortable && name === claims.set),
  );
  return [
    plain.length === 0
      ? []
      : `storage.config.encryptedDevice does not encrypt device set ${sayObjects(plain)}: set encrypted in the set`,
    pinned.length === 0
      ? []
      : `portable applies only to new OSDs: to make ${sayObjects(pinned.map(({ id }) => `osd.${id}`))} portable, delete one Deployment at a time, and wait while Ceph moves data`,
  ].flat();
}

/** OSDs that are down and have no Deployment, while PGs lack copies. */
export function sayMissed(ids: readonly number[]): string {
  const osds = sayObjects(ids.map((id) => `osd.${id}`));
  return `PGs are missing replicas, and ${osds} ${plural(ids.length, "is", "are")} down without a Deployment; select the disk in the spec again, or add another one`;
}
