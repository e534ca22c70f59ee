import { isDeepStrictEqual } from "node:util";
import {
  Deployment,
  isKubeError,
  rejectionOf,
  Secret,
  Service,
  specVersionOf,
} from "../../../library/kube/index.ts";
import { imageOfDeployment } from "../../daemons/image/daemon-images.ts";
import { monPortOf } from "../../daemons/known-mons.ts";
import { appOf } from "../../daemons/labels.ts";
import { requestedMonPort } from "../../daemons/msgr2-only.ts";
import { nodeAddress } from "../../daemons/pod/node-address.ts";
import { scaledDown } from "../../daemons/pod/scale.ts";
import { hostnameOf } from "../../daemons/pod/schedulable-nodes.ts";
import { keepingRecord } from "../../daemons/rollout/change-record.ts";
import { followPlan } from "../../daemons/rollout/follow-plan.ts";
import { whyNotRestart } from "../../daemons/rollout/guards.ts";
import { rollOut } from "../../daemons/rollout/roll-out.ts";
import { troubleOfWrite } from "../../daemons/trouble/rejection-trouble.ts";
import type { Troubled } from "../../daemons/trouble/trouble.ts";
import { asWarning } from "../../reconciler/pass/findings.ts";
import { recheck } from "../../reconciler/pass/outcome.ts";
import { withRejections } from "../../reconciler/pass/with-rejections.ts";
import type { Act } from "../for-steps/act.ts";
import { closeBudgetForStop } from "../for-steps/close-budget.ts";
import { apps, names } from "../for-steps/names.ts";
import type { StepResult } from "../for-steps/outcome.ts";
import { blocked, done, notYet, waiting } from "../for-steps/outcome.ts";
import type { PlacedMon } from "../for-steps/placed-mon.ts";
import type { DaemonInputs } from "../for-steps/versions.ts";
import type { World } from "../for-steps/world.ts";
import { monType } from "../pods/daemon-types.ts";
import { recordChanges, waitForBroken } from "../pods/follow-turns.ts";
import { askToStopMon } from "./ask-to-stop.ts";
import { changeMons } from "./change.ts";
import { makingRoom } from "./decide.ts";
import { resultOfMons } from "./decide-outcome.ts";
import { differingMons } from "./differences.ts";
import {
  explainAddressInDoubt,
  explainMons,
  explainRejectedService,
  type MonsFact,
} from "./explain.ts";
import { holdOf, type MonHold } from "./hold.ts";
import { type Member, membersOf } from "./members.ts";
import { askedNetwork, contextOfMon, type MonNetwork } from "./network/network.ts";
import { removeWrongServices } from "./network/remove-wrong-services.ts";
import { hasAddressInDoubt } from "./observe.ts";
import { monFields } from "./placement/explain-placement.ts";
import { findNodes } from "./placement/find-nodes.ts";
import { locateMon } from "./placement/locate-mon.ts";
import { pinMons, warnOfSharedPorts } from "./placement/shared-ports.ts";
import { changes, type MonPlan, planMons } from "./plan.ts";
import { monDeployment, monService } from "./pod/build.ts";
import { ensureClaims } from "./pod/ensure-claims.ts";
import { recallMons } from "./recall.ts";
import { removeCanaries } from "./remove-canaries.ts";

/** The decision about the mons, and the place of each. */
export interface PlannedMons {
  readonly plan: MonPlan;
  readonly placed: readonly PlacedMon[];
  /** Services of mons that the API server rejects, or whose addresses are in doubt. */
  readonly rejected: readonly Troubled[];
  /** Why a wanted mon is missing from `placed`. The others, and all other daemons, go on. */
  readonly lack: MonsFact | undefined;
}

/**
 * Determines the wanted mons with node and address. `mayStart`: the facts needed to create mons are
 * known.
 */
export async function placeMons(
  world: World,
  act: Act,
  { mayStart }: { mayStart: boolean },
): Promise<StepResult<PlannedMons>> {
  const plan = await planMons(world, act, { mayChange: mayStart });
  await removeWrongServices(act, plan);
  const { spec } = world.context;
  const { members, hostnames, lack } = findNodes(world, plan, membersOf(world, plan));
  // Mons start together in a new cluster, and without a quorum the endpoints must lose no address.
  if (lack !== undefined && (plan.quorum === undefined || members.length === 0))
    return { outcome: blocked("NotEnoughNodes", explainMons(lack)) };
  // the endpoints of a new cluster come from the Services just created: the operator never guesses
  // an address
  const located = await Promise.all(
    members.map(async (member) => {
      const { id, port = requestedMonPort(spec) } = member;
      const hostname = member.hostname ?? hostnames.get(id) ?? "";
      const { address, rejected } = await locate(world, act, { ...member, port }, hostname);
      return {
        id,
        rejected,
        placed:
          address === undefined
            ? undefined
            : { id, port, address, ...locateMon(world, member, hostname) },
      };
    }),
  );
  const placed = located.flatMap(({ placed: mon }) => mon ?? []);
  const rejected = located.flatMap(({ rejected: each }) => each ?? []);
  refuseSharedAddress(placed);
  const { decision, views } = plan;
  const lacking = located.filter((mon) => mon.placed === undefined);
  if (lacking.length === 0) return { outcome: done, found: { plan, placed, rejected, lack } };
  // the mons of a new cluster start together; in an existing one, the others go on without the new
  // mon
  const isOnlyNew =
    views.some((mon) => mon.isMember) &&
    lacking.every(({ id }) => decision?.type === "add" && decision.id === id);
  if (!isOnlyNew) return { outcome: withRejections(done, "StartingMons", rejected) };
  return {
    outcome: done,
    found: { plan: { ...plan, decision: { type: "settled" } }, placed, rejected, lack },
  };
}

/**
 * Two mons cannot listen on one address, and every program that uses librados, including the
 * operator, aborts on a list with both.
 *
 * @throws Error
 */
function refuseSharedAddress(placed: readonly PlacedMon[]): void {
  for (const [index, mon] of placed.entries()) {
    const other = placed.slice(0, index).find(({ address }) => address === mon.address);
    if (other !== undefined)
      throw new Error(
        explainMons({ type: "sharedAddress", mons: [other, mon], address: mon.address }),
      );
  }
}

/**
 * Ensures the mons: writes their endpoints and runs each of them. The step is done when as many as
 * wanted exist and all are in quorum. Their number changes one by one, as `decideMons` decides.
 * Without `mayChange`, no mon restarts.
 */
export async function ensureMons(
  world: World,
  act: Act,
  {
    mons,
    daemons,
    mayChange,
  }: { mons: PlannedMons | undefined; daemons: DaemonInputs | undefined; mayChange: boolean },
): Promise<StepResult<never>> {
  if (mons === undefined || daemons === undefined) return { outcome: notYet };
  await removeCanaries(world, act);
  try {
    const result = await bringAbout(world, act, mons, { ...daemons, mayChange });
    if (mons.lack !== undefined)
      return { outcome: blocked("NotEnoughNodes", explainMons(mons.lack)) };
    const ofPorts = warnOfSharedPorts(mons.plan).map(asWarning);
    return { ...result, findings: [...(result.findings ?? []), ...ofPorts] };
  } catch (error) {
    if (!isKubeError(error, "conflict")) throw error;
    // the decision was based on a ConfigMap that has changed meanwhile
    return {
      outcome: waiting("StartingMons", explainMons({ type: "endpointsChanged" }), recheck.conflict),
    };
  }
}

async function bringAbout(
  world: World,
  act: Act,
  { plan, placed, rejected }: PlannedMons,
  daemons: DaemonInputs & { readonly mayChange: boolean },
): Promise<StepResult<never>> {
  const { context, image, mayChange } = daemons;
  const { namespace } = context;
  if ((await act.kube.get(Secret, { namespace, name: names.monsKeyring })) === undefined)
    return { outcome: notYet };

  // before a mon starts or leaves, so that all clients can find the remaining ones
  if (!(await pinMons(world, act, plan, placed)))
    return {
      outcome: waiting("StartingMons", explainMons({ type: "nodeTaken" }), recheck.conflict),
    };
  const stopped = await stoppedFor(world, act, plan, placed);
  if (stopped === undefined)
    return {
      outcome: waiting("UpdatingMons", explainMons({ type: "deploymentsChanged" }), recheck.change),
    };
  const contextOf = ({ id }: PlacedMon) =>
    contextOfMon(context, networkOf(world, plan, id), plan.mayShare);
  const kept: Troubled[] = [];
  // a Deployment that the operator builds from the endpoints alone would confirm them in the next
  // pass
  const certain = placed.filter(
    ({ id }) => !plan.views.some((mon) => mon.id === id && hasAddressInDoubt(mon)),
  );
  for (const mon of certain) {
    const isStopped = stopped.includes(mon.id);
    const found = world.deployments.find((d) => d.metadata.name === names.mon(mon.id));
    // starting a stopped mon interrupts no client, so it needs no roll-out
    if (
      found !== undefined &&
      !world.unmanaged.has(`mon.${mon.id}`) &&
      (isStopped || scaledDown(found)?.by === "operator")
    ) {
      const object = `Deployment ${names.mon(mon.id)}`;
      // the roll-out decides when the mon gets a new image
      const built = monDeployment(contextOf(mon), mon, imageOfDeployment(found) ?? image, {
        isStopped,
      });
      const wanted = keepingRecord(built, found);
      const { fields } = monType;
      const endsPod = isStopped && scaledDown(found) === undefined;
      const stops = endsPod ? [{ daemon: `mon.${mon.id}`, wanted, found, fields }] : [];
      const { decisive } = await whyNotRestart(stops, { world, act, occasion: "stop" });
      const trouble =
        decisive?.type === "refused"
          ? decisive.trouble
          : await troubleOfWrite(() => act.apply(Deployment, wanted), fields);
      if (trouble !== undefined) kept.push({ object, trouble });
    }
  }
  const claims = await ensureClaims(context, act, placed);
  const inQuorum = plan.quorum?.inQuorum ?? new Set();
  const rollout = await rollOut<MonHold>(
    world,
    act,
    certain
      .filter(({ id }) => !stopped.includes(id))
      .map((mon) => ({
        daemon: `mon.${mon.id}`,
        build: (image) => monDeployment(contextOf(mon), mon, image),
      })),
    {
      type: monType,
      ruleField: monFields(context).ruleField,
      ...followPlan(daemons.plan, monType.type, {
        ...world,
        image,
        mayChange,
        versions: world.ceph?.versions,
      }),
      ...waitForBroken(world, monType),
      ...recordChanges(world, act),
      serves: (daemon) => inQuorum.has(daemon.slice("mon.".length)),
      isStuck: (daemon) => hasOtherPorts(world, placed, daemon.slice("mon.".length)),
      mayStop: async (daemon) =>
        holdOf(plan, daemon.slice("mon.".length)) ??
        (await askToStopMon(world, act, daemon, placed.length)),
      excludeEvictions: (batch) =>
        closeBudgetForStop(world, act, { name: names.monBudget, app: apps.mon }, batch),
    },
  );
  await changeMons(world, act, plan, placed, monFields(context));
  const withTheirPorts = plan.views.filter(({ id }) => !hasOtherPorts(world, placed, id));
  if (!changes(plan.decision)) await recallMons(act, withTheirPorts, plan.quorum);
  return resultOfMons({
    world,
    plan,
    placed,
    differing: differingMons(context.spec, plan, claims.found),
    rollout: {
      ...rollout,
      rejected: [...rejected, ...kept, ...claims.troubled, ...(rollout.rejected ?? [])],
    },
  });
}

/**
 * Whether a mon's Pod listens on other ports than its entry in the monmap names. Such a mon does
 * not join the quorum. This is so for a moment after `ensureProtocols` has changed the entry.
 */
function hasOtherPorts({ deployments }: World, placed: readonly PlacedMon[], id: string): boolean {
  const deployment = deployments.find(({ metadata }) => metadata.name === names.mon(id));
  const mon = placed.find((each) => each.id === id);
  return deployment !== undefined && mon !== undefined && monPortOf(deployment) !== mon.port;
}

/**
 * The mons that are stopped to make room. Undefined if one of them would be stopped now but the
 * pass saw outdated Deployments: otherwise the operator could stop a mon that does not share its
 * node.
 */
async function stoppedFor(
  world: World,
  act: Act,
  plan: MonPlan,
  placed: readonly PlacedMon[],
): Promise<readonly string[] | undefined> {
  const { deployments, context } = world;
  const { namespace } = context;
  if (context.spec.mon.allowMultiplePerNode) return [];
  const stopped = makingRoom(plan.views, placed, plan.seen);
  const runs = (id: string) =>
    deployments.some(
      ({ metadata, spec }) => metadata.name === names.mon(id) && spec?.replicas !== 0,
    );
  if (!stopped.some(runs)) return stopped;
  const live = await act.live.list(Deployment, {
    namespace,
    labels: { app: apps.mon, rook_cluster: namespace },
  });
  const versionsOf = (all: readonly Deployment[]) => all.map(specVersionOf).sort();
  const seen = deployments.filter((each) => appOf(each) === apps.mon);
  return isDeepStrictEqual(versionsOf(live), versionsOf(seen)) ? stopped : undefined;
}

/**
 * The network that an existing mon was created for, or the one that the spec requests for a new
 * mon.
 */
function networkOf({ context }: World, { views }: MonPlan, id: string): MonNetwork {
  return views.find((mon) => mon.id === id)?.network ?? askedNetwork(context.spec);
}

/**
 * The mon's address in the monmap, now or later: that of its Service or, on the host network, of
 * its node. `rejected`: its Service, if the API server rejects it or its address is in doubt.
 */
async function locate(
  world: World,
  act: Act,
  mon: Member & Pick<PlacedMon, "port">,
  hostname: string,
): Promise<{ readonly address: string | undefined; readonly rejected?: Troubled }> {
  if (hasAddressInDoubt(mon))
    return { address: mon.address, rejected: explainAddressInDoubt(mon.id) };
  const network = mon.network ?? askedNetwork(world.context.spec);
  if (network.onHost) {
    if (mon.address !== undefined) return { address: mon.address };
    const node = world.nodes.find((n) => hostnameOf(n) === hostname);
    const address = nodeAddress(node, network.family);
    if (address === undefined)
      throw new Error(
        explainMons({ type: "nodeWithoutAddress", id: mon.id, hostname, family: network.family }),
      );
    return { address };
  }
  let address: string | undefined;
  const why = await rejectionOf(async () => {
    const service = await act.apply(
      Service,
      monService(contextOfMon(world.context, network, false), mon, mon.address),
    );
    address = service.spec?.clusterIP;
  });
  if (why !== undefined)
    return { address: mon.address, rejected: explainRejectedService(mon.id, network.family, why) };
  if (address === undefined || address === "")
    throw new Error(explainMons({ type: "serviceWithoutAddress", id: mon.id }));
  return { address };
}
