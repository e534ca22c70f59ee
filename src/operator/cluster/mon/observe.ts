import type {
  ConfigMap,
  Deployment,
  Node,
  Pod,
  Service,
  Stored,
} from "../../../library/kube/index.ts";
import { daemonIndex } from "../../ceph/daemon-letters.ts";
import type { MonPort } from "../../ceph/mon-host.ts";
import { type HeldBy, heldBy, stateOf } from "../../daemons/daemon-state.ts";
import {
  addressArgument,
  byIndex,
  clusterIpOf,
  isMonDeployment,
  type KnownMon,
  knownMons,
} from "../../daemons/known-mons.ts";
import { appOf } from "../../daemons/labels.ts";
import { monConfirmation, replaceMonAnnotation } from "../../daemons/mon-request.ts";
import { wokenAt } from "../../daemons/pod/asleep.ts";
import { mayStartSince } from "../../daemons/pod/may-start-since.ts";
import { nodeAddress, nodeAddresses } from "../../daemons/pod/node-address.ts";
import {
  boundTo,
  creationFailure,
  hasEnded,
  isReady,
  readySince,
  runningSince,
  timeOf,
} from "../../daemons/pod/pods.ts";
import { scaledDown } from "../../daemons/pod/scale.ts";
import { hostnameOf, isNodeReady } from "../../daemons/pod/schedulable-nodes.ts";
import { lacksImage } from "../../daemons/trouble/pod-trouble.ts";
import { apps } from "../for-steps/names.ts";
import {
  type MonNetwork,
  networkOfMon,
  type Outdated,
  outdatedBy,
  outdatedByData,
  outdatedWithin,
} from "./network/network.ts";
import { locationOf, type MonLocation } from "./placement/location.ts";
import type { Misplaced } from "./placement/misplaced.ts";

/** The mons' objects in Kubernetes, from a cache or from the API server. */
export interface MonObjects {
  /** The ConfigMap with the endpoints; undefined if it is missing. */
  readonly endpoints: ConfigMap | undefined;
  readonly services: readonly Stored<Service>[];
  readonly deployments: readonly Stored<Deployment>[];
  readonly pods: readonly Stored<Pod>[];
  readonly nodes: readonly Stored<Node>[];
}

/** The mons as Ceph reports them, in one answer. */
export interface MonQuorum {
  /** The monmap: every mon's name, with its address and port if known. */
  readonly map: ReadonlyMap<
    string,
    { readonly address: string | undefined; readonly port: MonPort } | undefined
  >;
  readonly inQuorum: ReadonlySet<string>;
  /** Milliseconds since the last election. */
  readonly ageMs: number;
  /**
   * The time from the last change of the monmap, by the leader's clock, to the last election, by
   * the operator's. Undefined if Ceph was not asked for the monmap.
   */
  readonly electedAfterMapMs?: number | undefined;
}

/** Milliseconds after a change of the monmap within which the mons have elected and rejoined. */
export const rejoinMs = 15_000;

/** Whether the last change of the monmap caused the last election; false if that is unknown. */
export const datesFromMapChange = ({
  electedAfterMapMs,
}: Pick<MonQuorum, "electedAfterMapMs">): boolean =>
  electedAfterMapMs !== undefined && Math.abs(electedAfterMapMs) < rejoinMs;

/** The combined facts about a mon from all sources. */
export interface MonView extends MonLocation {
  readonly id: string;
  readonly address?: string;
  /**
   * A member's Service, if it has another address. `disprovedBy` shows that the Service is wrong;
   * without it, `address` may be.
   */
  readonly otherService?: {
    readonly address: string;
    readonly disprovedBy: "monmap" | "Deployment" | undefined;
  };
  /**
   * The port in the monmap, or as recorded while Ceph has not been asked; undefined for a new mon.
   */
  readonly port?: MonPort;
  /**
   * On the host network: the new address of its node. Clients cannot reach the mon at its old
   * address.
   */
  readonly movedTo?: string;
  /** The network that it was created for; undefined if it has no address yet. */
  readonly network?: MonNetwork;
  /**
   * It uses another network or another place for its data than the spec requests, or a user asks
   * for its replacement. So the operator has to replace it.
   */
  readonly outdated?: Outdated;
  /**
   * The spec does not allow it on its node, so the operator has to replace it; see `judgePlaces`.
   */
  readonly misplaced?: Misplaced;
  /** It is outdated only because of its data. */
  readonly hasOtherData?: true;
  /** A user asks for its replacement, and does not keep the operator from it in another way. */
  readonly isRequested?: true;
  /**
   * The endpoints ConfigMap lists it: it is wanted. If the ConfigMap is missing: it is in the
   * monmap or, while Ceph does not answer, has a Deployment.
   */
  readonly isMember: boolean;
  readonly isInMap: boolean;
  /** The monmap lacks its name, but has a mon without a name. */
  readonly mayBeUnnamed?: true;
  readonly isInQuorum: boolean;
  readonly hasDeployment: boolean;
  readonly hasService: boolean;
  /** A user runs it elsewhere, in addition to the wanted mons. */
  readonly isExternal?: true;
  /** A user excluded it from reconciliation, or it is external. */
  readonly isUnmanaged: boolean;
  /** How a user holds it. The operator then does not replace it for being out of quorum. */
  readonly heldBy?: HeldBy;
  /** The operator has stopped it; see `makingRoom`. */
  readonly isStopped?: true;
  /** One of its containers runs or may still run, so it may join at any moment. */
  readonly mayRun: boolean;
  /** One of its containers runs, as far as the kubelet has reported, and is not terminating. */
  readonly runs: boolean;
  /**
   * Name of one of its Pods that should have stopped but still exists: usually because its node is
   * down.
   */
  readonly overduePod?: string;
  /** Its Pod's current rules allow no other mon on its node. */
  readonly keepsOthersOff: boolean;
  /** Only for a mon that is not in quorum. */
  readonly out?: MonOut;
  /**
   * Its node takes Pods, or it may move, but Kubernetes has not assigned its Pod to a node yet: a
   * new mon could not start there either.
   */
  readonly waitsForNode?: boolean;
  /**
   * Only for a mon that is not in quorum: since when its node lets it start; see `mayStartSince`.
   */
  readonly mayStartSince?: number | undefined;
  /** Only for a mon that is not in quorum: when its Pod was created, unless that has crashed. */
  readonly startsSince?: number | undefined;
  /**
   * Only for a mon that is not in quorum: its node cannot pull its image, and no Pod shows that
   * another node can.
   */
  readonly lacksImage?: boolean;
  /** Only for a mon that is not in quorum: the API server refuses to create its Pod. */
  readonly isPodRefused?: true;
  /** Only for a mon in quorum: when its container started. */
  readonly runsSince?: number | undefined;
  /** Only for a mon in quorum: it has run in the monmap for so long that every client knows it. */
  readonly isKnownToClients?: true;
}

/**
 * A mon that is not in quorum: since when at least, in milliseconds since 1970, and the state of
 * its Pod.
 */
export interface MonOut {
  readonly since: number;
  readonly pod: "none" | "notReady" | "ready";
  /** A time after `since` until which it may still have been in quorum; see `withLastElection`. */
  readonly mayHaveServedUntil?: number;
}

/** The operator never changes such a mon, but the majority depends on it. */
const externalMon = {
  isExternal: true,
  isUnmanaged: true,
  isInMap: true,
  isMember: false,
  hasDeployment: false,
  hasService: false,
  mayRun: false,
  runs: false,
  keepsOthersOff: false,
} as const;

/**
 * Combines all mons that any source knows, in the order of their letters. Without `quorum`, while
 * Ceph does not answer, no mon counts as being in the monmap.
 */
export function monViews(input: {
  readonly objects: MonObjects;
  readonly quorum: MonQuorum | undefined;
  readonly unmanaged: ReadonlySet<string>;
  readonly now: number;
  /** `mon.externalMonIDs`; none if absent. */
  readonly externalIds?: readonly string[];
  /** The network for new mons. */
  readonly asked: MonNetwork;
  /** The node label with the zone. */
  readonly zoneLabel: string;
  /** Whether a mon in this zone has its data on a volume claim. */
  readonly claimsIn: (zone: string | undefined) => boolean;
}): MonView[] {
  const { objects, quorum, unmanaged, now, asked } = input;
  const known = new Map(
    knownMons(objects.endpoints, objects.deployments, objects.services).map((mon) => [mon.id, mon]),
  );
  // only the operator could have lost a mon's Deployment; Ceph is authoritative for which mons
  // exist
  const isLost = quorum !== undefined && (objects.endpoints?.data?.["data"] ?? "").trim() === "";
  const deployments = new Map(
    objects.deployments.filter(isMonDeployment).map((d) => [monOf(d), d]),
  );
  const services = new Map(
    objects.services.filter((s) => appOf(s) === apps.mon).map((s) => [monOf(s), s]),
  );
  const ids = new Set([
    ...known.keys(),
    ...(quorum?.map.keys() ?? []),
    ...deployments.keys(),
    ...services.keys(),
  ]);
  const isExternal = (id: string) =>
    input.externalIds?.includes(id) === true && !deployments.has(id);
  return [...ids]
    .filter((id) => (isExternal(id) ? quorum?.map.has(id) : daemonIndex(id) >= 0))
    .sort(byIndex)
    .map((id): MonView => {
      if (isExternal(id))
        return { ...externalMon, id, isInQuorum: quorum?.inQuorum.has(id) === true };
      const deployment = deployments.get(id);
      // Kubernetes keeps an evicted Pod for weeks
      const pods = objects.pods.filter((pod) => isPodOf(pod, id) && !hasEnded(pod));
      const recorded =
        known.get(id)?.hostname ??
        boundTo(deployment) ??
        hostnameAt(objects.nodes, quorum?.map.get(id)?.address);
      const location = locationOf({
        deployment,
        recorded,
        pods,
        nodes: objects.nodes,
        zoneLabel: input.zoneLabel,
      });
      const addresses = addressesOf(
        known.get(id),
        quorum?.map.get(id)?.address,
        clusterIpOf(objects.services, id),
        deployment,
      );
      const port = quorum?.map.get(id)?.port ?? known.get(id)?.port;
      const node =
        location.hostname === undefined
          ? undefined
          : objects.nodes.find((n) => hostnameOf(n) === location.hostname);
      const network = networkOfMon({
        address: addresses.address,
        hasService: services.has(id),
        deployment,
        node,
        mappedAddress: known.get(id)?.nodeAddress,
      });
      const isUnmanaged = unmanaged.has(`mon.${id}`);
      const state = deployment && stateOf(deployment, { now });
      const isInQuorum = quorum?.inQuorum.has(id) === true;
      const overdue = pods.find((pod) => overdueSince(pod, now) !== undefined)?.metadata.name;
      const out = outOf(pods, deployment, quorum === undefined ? now : now - quorum.ageMs, now);
      const mayRunUnseen = objects.nodes
        .filter((n) => n === node || pods.some(({ spec }) => spec?.nodeName === n.metadata.name))
        .some((n) => !isNodeReady(n));
      return {
        id,
        ...addresses,
        ...(port === undefined ? {} : { port }),
        ...location,
        ...movedTo(addresses.address, network, node),
        ...(network === undefined ? {} : { network }),
        ...outdatedOf(asked, {
          byNetwork: outdatedBy(asked, network),
          byData: outdatedByData(asked, location, input.claimsIn(location.zone)),
          isRequested: !isUnmanaged && requestsReplacement(deployment),
        }),
        isMember: isLost ? quorum.map.has(id) : known.has(id),
        isInMap: quorum?.map.has(id) === true,
        ...(mayBeUnnamed(quorum, id) ? { mayBeUnnamed: true } : {}),
        isInQuorum,
        hasDeployment: deployment !== undefined,
        hasService: services.has(id),
        isUnmanaged,
        ...(state?.type === "held" ? { heldBy: state.by } : {}),
        ...(deployment && scaledDown(deployment)?.by === "operator" ? { isStopped: true } : {}),
        mayRun: pods.some(
          (pod) => runningSince(pod) !== undefined || pod.metadata.deletionTimestamp !== undefined,
        ),
        runs: pods.some((pod) => runningSince(pod) !== undefined),
        ...(overdue === undefined ? {} : { overduePod: overdue }),
        keepsOthersOff: [...pods.map((pod) => pod.spec), deployment?.spec?.template.spec].some(
          keepsMonsOff,
        ),
        ...(isInQuorum ? {} : { out: mayRunUnseen ? withLastElection(out, quorum, now) : out }),
        ...(isInQuorum
          ? tenureOf(pods, quorum, now)
          : obstaclesOf(pods, node, location, objects.pods)),
        ...(!isInQuorum && isPodRefused(deployment) ? { isPodRefused: true } : {}),
      };
    });
}

/** A new cluster's monmap lists a mon that has never run as `noname-…`. */
function mayBeUnnamed(quorum: MonQuorum | undefined, id: string): boolean {
  const names = [...(quorum?.map.keys() ?? [])];
  return !names.includes(id) && names.some((name) => name.startsWith("noname-"));
}

/** The node with this address: a mon on the host network runs there, and has its store there. */
function hostnameAt(nodes: MonObjects["nodes"], address: string | undefined): string | undefined {
  const node = nodes.find((each) => address !== undefined && nodeAddresses(each).includes(address));
  return node && hostnameOf(node);
}

/** A mon that a user has scaled to 0 or paused stays as it is, whatever its annotation says. */
export function requestsReplacement(deployment: Stored<Deployment> | undefined): boolean {
  if (deployment === undefined || heldBy(deployment) !== undefined) return false;
  const value = deployment.metadata.annotations?.[replaceMonAnnotation];
  return value === monConfirmation(monOf(deployment));
}

function outdatedOf(
  asked: MonNetwork,
  causes: {
    readonly byNetwork: Outdated | undefined;
    readonly byData: Outdated | undefined;
    readonly isRequested: boolean;
  },
): Pick<MonView, "outdated" | "hasOtherData" | "isRequested"> {
  const { byNetwork, byData, isRequested } = causes;
  if (isRequested) return { outdated: byNetwork ?? outdatedWithin(asked), isRequested };
  if (byNetwork !== undefined) return { outdated: byNetwork };
  return byData === undefined ? {} : { outdated: byData, hasOtherData: true };
}

/**
 * The number of the last letter that was ever assigned to a mon; -1 before the first. A Service
 * with a later letter belongs to a mon that is being created. If no record of assigned letters
 * exists, it may also belong to a deleted mon.
 */
export function lastMonIndex(objects: MonObjects, views: readonly MonView[]): number {
  const written = Number.parseInt(objects.endpoints?.data?.["maxMonId"] ?? "", 10);
  const isForgotten = !Number.isInteger(written) && views.some((mon) => mon.hasDeployment);
  return Math.max(
    Number.isInteger(written) ? written : -1,
    ...views
      .filter(
        (mon) =>
          mon.isExternal !== true &&
          (mon.isMember || mon.isInMap || mon.hasDeployment || isForgotten),
      )
      .map((mon) => daemonIndex(mon.id)),
  );
}

/** The mon's newest Pod that is neither terminating nor evicted. */
export function podOfMon(pods: readonly Pod[], id: string): Pod | undefined {
  return pods
    .filter(
      (pod) => isPodOf(pod, id) && pod.metadata.deletionTimestamp === undefined && !hasEnded(pod),
    )
    .sort(
      (a, b) =>
        Date.parse(String(b.metadata.creationTimestamp)) -
        Date.parse(String(a.metadata.creationTimestamp)),
    )[0];
}

/** Milliseconds in which a client makes about ten attempts to connect, and so gets a new monmap. */
const knownAfterMs = 300_000;

/**
 * For how long a mon in quorum has been there. A mon can run for long before it joins, so the age of
 * the monmap counts too. Ceph is asked for the monmap before each change of the mons.
 */
function tenureOf(
  pods: readonly Pod[],
  { ageMs, electedAfterMapMs }: MonQuorum,
  now: number,
): Pick<MonView, "runsSince" | "isKnownToClients"> {
  const runsSince = pods.map(runningSince).find(Boolean);
  const hasRunLong = now - (runsSince ?? now) >= knownAfterMs;
  const isMapNew = electedAfterMapMs !== undefined && ageMs + electedAfterMapMs < knownAfterMs;
  return hasRunLong && !isMapNew ? { runsSince, isKnownToClients: true } : { runsSince };
}

const isPodRefused = (deployment: Deployment | undefined): boolean =>
  deployment !== undefined && creationFailure(deployment) !== undefined;

/** What keeps a mon from starting without a fault of its own. */
function obstaclesOf(
  pods: readonly Stored<Pod>[],
  node: Node | undefined,
  location: MonLocation,
  allPods: readonly Pod[],
): Pick<MonView, "mayStartSince" | "startsSince" | "waitsForNode" | "lacksImage"> {
  const imageOf = ({ spec }: Pod) => spec?.containers[0]?.image;
  const hasNoNode = pods.length > 0 && pods.every(({ spec }) => !spec?.nodeName);
  return {
    mayStartSince: mayStartSince(pods, node),
    startsSince: timeOf(pods.find(isOnFirstAttempt)?.metadata.creationTimestamp),
    waitsForNode: hasNoNode && (location.node === "takesPods" || location.isMovable === true),
    lacksImage: pods.some(
      (pod) =>
        lacksImage(pod) &&
        !allPods.some((other) => imageOf(other) === imageOf(pod) && isReady(other)),
    ),
  };
}

const isOnFirstAttempt = ({ metadata, status }: Pod): boolean =>
  metadata.deletionTimestamp === undefined &&
  (status?.containerStatuses ?? []).every(({ restartCount }) => restartCount === 0);

const monOf = (object: Deployment | Service): string => object.metadata.labels?.["mon"] ?? "";

export const isPodOf = (pod: Pod, id: string): boolean =>
  pod.metadata.labels?.["app"] === apps.mon && pod.metadata.labels["mon"] === id;

function keepsMonsOff(spec: Pod["spec"]): boolean {
  return (
    spec?.affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? []
  ).some(
    ({ topologyKey, labelSelector }) =>
      topologyKey === "kubernetes.io/hostname" && labelSelector?.matchLabels?.["app"] === apps.mon,
  );
}

/**
 * Behind a Service, the monmap decides whatever is recorded. Without its answer, only the mon's
 * Deployment can confirm the endpoints.
 */
function addressesOf(
  known: KnownMon | undefined,
  inMap: string | undefined,
  served: string | undefined,
  deployment: Deployment | undefined,
): Pick<MonView, "address" | "otherService"> {
  const address = served === undefined ? (known?.address ?? inMap) : (inMap ?? known?.address);
  if (address === undefined) return {};
  if (known === undefined || served === undefined || served === address) return { address };
  const disprovedBy =
    address === inMap
      ? "monmap"
      : address === addressArgument(deployment)
        ? "Deployment"
        : undefined;
  return { address, otherService: { address: served, disprovedBy } };
}

/** Whether nothing shows if the mon has the address of its Service, or the one in the endpoints. */
export const hasAddressInDoubt = ({ otherService }: Pick<MonView, "otherService">): boolean =>
  otherService !== undefined && otherService.disprovedBy === undefined;

function movedTo(
  address: string | undefined,
  network: MonNetwork | undefined,
  node: Node | undefined,
): Pick<MonView, "movedTo"> {
  const addresses = nodeAddresses(node);
  const now =
    network?.onHost === true ? (nodeAddress(node, network.family) ?? addresses[0]) : undefined;
  return address === undefined || now === undefined || addresses.includes(address)
    ? {}
    : { movedTo: now };
}

/** Since when a Pod that still exists should have stopped; undefined for any other Pod. */
function overdueSince({ metadata: { deletionTimestamp } }: Pod, now: number): number | undefined {
  const at = deletionTimestamp === undefined ? now : Date.parse(deletionTimestamp);
  return at < now ? at : undefined;
}

/**
 * Since when a mon has been out of quorum, as far as its objects show. A Pod that is stuck
 * terminating shows when it should have stopped. For a running mon, only the age of the quorum
 * without it counts. The Pod of a repair may outlast that repair, and its age then proves nothing.
 */
function outOf(
  pods: readonly Pod[],
  deployment: Deployment | undefined,
  quorumSince: number,
  now: number,
): MonOut {
  const repairedAt = (deployment && wokenAt(deployment)) ?? 0;
  const staying = pods.filter((pod) => pod.metadata.deletionTimestamp === undefined);
  const ready = staying.find(isReady);
  if (ready !== undefined)
    return { since: Math.max(readySince(ready), quorumSince, repairedAt), pod: "ready" };
  const times = [
    ...staying.map(readySince),
    ...(staying.length > 0 ? [] : pods.map((pod) => overdueSince(pod, now))),
    deployment && stateOf(deployment, { now }).awaySince,
  ].filter((at) => at !== undefined);
  return times.length === 0
    ? { since: now, pod: "none" }
    : { since: Math.max(Math.min(...times), repairedAt), pod: "notReady" };
}

/**
 * On a node that is not Ready, a mon can go on serving although its Pod is unready. A mon leaves the
 * quorum with an election, so only the time since the last one is certain. An election that a change
 * of the monmap explains does not count: otherwise one failover would delay the next.
 */
function withLastElection(out: MonOut, quorum: MonQuorum | undefined, now: number): MonOut {
  if (quorum === undefined || datesFromMapChange(quorum)) return out;
  const electedAt = now - quorum.ageMs;
  return electedAt > out.since ? { ...out, mayHaveServedUntil: electedAt } : out;
}

/** Whether a mon serves, and has to be replaced only because it is outdated. */
export const isOnlyOutdated = (mon: MonView): boolean =>
  mon.outdated !== undefined && mon.out === undefined;
