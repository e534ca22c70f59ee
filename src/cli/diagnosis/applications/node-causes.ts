// Why a node cannot have a volume: the node itself, its plugin, another node, or Ceph's view of
// their clients.

import { createHash } from "node:crypto";
import type { Node, Pod, Stored } from "../../../library/kube/index.ts";
import { parseClient } from "../../../operator/csi/observe/client-addresses.ts";
import { hasRegistered } from "../../../operator/csi/observe/drivers.ts";
import { hasOwnTaint, isOutOfService } from "../../../operator/csi/observe/out-of-service.ts";
import { imageOf, nameOnNodes } from "../../../operator/csi/observe/volumes.ts";
import { named } from "../../../operator/daemons/lookups.ts";
import { hasEnded, isReady, timeOf } from "../../../operator/daemons/pod/pods.ts";
import { type Advice, advise, command } from "../../../operator/daemons/trouble/advice.ts";
import { nodeTrouble } from "../../../operator/daemons/trouble/node-trouble.ts";
import { sayObjects } from "../../../operator/text.ts";
import { pluginOn } from "../../cluster/drivers.ts";
import { aboutNode, type Finding } from "../../findings/finding.ts";
import { driverNotOnNode } from "../../rules/drivers.ts";
import type { Observed } from "../observe.ts";
import { helpToReboot, needsReboot } from "../problems/fences.ts";
import { helpToMoveVolumes } from "../problems/move-volumes.ts";
import {
  becauseOn,
  type Cause,
  causeFrom,
  describe,
  type ErrorCause,
  nodeNameOf,
  readLog,
  secretIn,
  showSource,
  topicOf,
} from "./cause.ts";
import { blockedClients, fencesOf, isOn } from "./ceph-clients.ts";
import { attachedTo, detachingOf, isForOneNode, pathOf, type Wait } from "./waits.ts";

/**
 * Milliseconds that a node gets to unmount a volume after its last Pod should have ended, and that
 * the driver then gets to detach it.
 */
const unmountMs = 60_000;

/** What Kubernetes and Ceph show without any event. */
export function nodeCause(seen: Observed, wait: Wait): Cause | undefined {
  const [node] = named(seen.nodes, nodeNameOf(wait));
  if (node === undefined) return undefined;
  if (wait.stage === "use")
    return stateCause(seen, node) ?? fenceCause(seen, node) ?? brokenMountCause(seen, wait);
  return (
    stateCause(seen, node) ??
    pluginCause(seen, wait.driver, node) ??
    (wait.stage === "unmount" ? undefined : attachCause(seen, wait)) ??
    fenceCause(seen, node)
  );
}

/** What would keep a node from mounting any volume of a driver, before a Pod tries it. */
export function obstacleOnNode(
  seen: Observed,
  node: Stored<Node>,
  driver: string,
): Finding | undefined {
  const cause = stateCause(seen, node) ?? pluginCause(seen, driver, node) ?? fenceCause(seen, node);
  return cause && findingOn(node.metadata.name, cause);
}

/** The finding about a node that is not ready. */
export const nodeNotReady = (name: string): Finding => findingOn(name, notReadyCause(name));

function findingOn(node: string, { code, because = "", detail, help }: Cause): Finding {
  return { code, severity: "fault", subject: aboutNode(node), summary: because, detail, help };
}

function stateCause(seen: Observed, node: Stored<Node>): Cause | undefined {
  const { name } = node.metadata;
  if (nodeTrouble(node) !== undefined) return notReadyCause(name);
  return needsReboot(seen, node) ? rebootCause(name) : undefined;
}

const notReadyCause = (name: string): Cause => ({
  code: "NodeNotReady",
  link: "Pod",
  because: (name) => `node ${name} is not ready`,
  help: [advise("bring the node back up; for details", command`kubectl describe node ${name}`)],
  follows: [`node ${name}`],
});

/** The operator's fence refuses the node's clients, and its taint may have evicted the plugin. */
const rebootCause = (name: string): Cause => ({
  code: "NodeFenced",
  link: "Client",
  because: (name) => `node ${name} is fenced until its reboot`,
  help: [helpToReboot(name)],
  follows: [`node ${name}`],
});

function pluginCause(seen: Observed, driver: string, node: Stored<Node>): Cause | undefined {
  if (hasRegistered(node, driver)) return undefined;
  const { name } = node.metadata;
  const facts = { ...seen, daemonSets: seen.applications.daemonSets };
  const cause: Cause = { ...causeFrom(driverNotOnNode(facts, driver, node)), link: "Plugin" };
  const pod = pluginOn(seen, driver, name);
  if (pod === undefined)
    return {
      ...cause,
      follows: [topicOf(driver, "provisioner"), topicOf(driver, "plugin"), "driverMissing"],
    };
  return isReady(pod) ? cause : { ...cause, follows: [topicOf(driver, "plugin", name)] };
}

/** An earlier attachment of the volume is in the way. */
function attachCause(seen: Observed, wait: Wait): Cause | undefined {
  const attachment = detachingOf(wait);
  const ofDriver = attachment && detachCause(seen, wait, attachment.spec.nodeName);
  return attachment?.status?.detachError ? ofDriver : (holderCause(seen, wait) ?? ofDriver);
}

/** The node has done its part, and it is the turn of the driver's provisioner. */
function detachCause(seen: Observed, wait: Wait, node: string): Cause {
  const { driver, detaching } = wait;
  const { metadata, status } = detachingOf(wait) ?? {};
  const error = status?.detachError?.message;
  const isNew = seen.now < (timeOf(metadata?.deletionTimestamp) ?? 0) + unmountMs;
  const isPassing = isNew && error === undefined;
  const isUnread = detaching !== undefined && "failure" in detaching;
  const help = [
    readLog(seen, driver, undefined),
    advise(
      "correct what stops the driver, and Kubernetes tries again. Until then, drain no node: its other volumes may get stuck too",
    ),
  ];
  return {
    code: "VolumeNotDetached",
    link: "Attach",
    because: `the driver has not detached the volume from node ${node}`,
    detail: isUnread ? `its VolumeAttachment was not checked: ${detaching.failure}` : error,
    help: isPassing ? [] : help,
    isPassing,
    follows: [topicOf(driver, "provisioner")],
  };
}

/** The volume is attached to another node, which must give it up first. */
function holderCause(seen: Observed, wait: Wait): Cause | undefined {
  const attached =
    wait.volume && isForOneNode(wait.volume) ? attachedTo(seen.nodes, wait.volume) : [];
  const [holder] = attached;
  if (holder === undefined || named(attached, nodeNameOf(wait)).length > 0) return undefined;
  const { name } = holder.metadata;
  if (needsReboot(seen, holder)) {
    const cause = rebootCause(name);
    return { ...cause, link: "Attach", because: becauseOn(cause, name) };
  }
  if (hasOwnTaint(holder)) {
    const because = `the operator has fenced node ${name}, and Kubernetes has not detached the volume yet`;
    const help = [
      advise(
        "if this lasts for minutes, see whether the driver's attacher was on that node",
        command`kubectl -n ${seen.operatorNamespace} get leases`,
      ),
    ];
    return { code: "VolumeOnLostNode", link: "Attach", because, help, follows: [`node ${name}`] };
  }
  if (nodeTrouble(holder) !== undefined) {
    const lastResort = helpToMoveVolumes(seen, [holder]);
    const because = `node ${name}, which is not ready, still has the volume`;
    return {
      code: "VolumeOnLostNode",
      link: "Attach",
      because,
      help: [advise("bring the node back up")],
      lastResort,
      follows: [`node ${name}`],
    };
  }
  const users = seen.applications.users
    .get(wait.claimPath)
    ?.filter((pod) => pod.spec?.nodeName === name && !hasEnded(pod));
  const staying = users?.filter(({ metadata }) => metadata.deletionTimestamp === undefined);
  if (staying === undefined || staying.length > 0)
    return {
      code: "VolumeOnOtherNode",
      link: "Attach",
      because: `${staying ? `Pod ${sayObjects(staying.map(pathOf))}` : "a Pod"} uses the volume on node ${name}, and ReadWriteOnce allows only one node`,
      help: [
        advise(
          "end one of the Pods. A Deployment with such a PVC needs one replica and the strategy Recreate; Pods that share files need ReadWriteMany of CephFS",
        ),
      ],
    };
  const isEnding =
    users?.some(
      ({ metadata }) => seen.now < (timeOf(metadata.deletionTimestamp) ?? 0) + unmountMs,
    ) === true;
  const isMounted = wait.volume && holder.status?.volumesInUse?.includes(nameOnNodes(wait.volume));
  if (!isEnding && !isMounted) return detachCause(seen, wait, name);
  const reboot = advise(
    `if an unmount hangs, drain and reboot node ${name}. Do not delete the VolumeAttachment: the node may still write`,
  );
  const help = isEnding ? [] : [readLog(seen, wait.driver, name), reboot];
  return {
    code: "VolumeNotDetached",
    link: "Attach",
    because: `node ${name} has not given up the volume yet`,
    help,
    isPassing: isEnding,
  };
}

/** Ceph refuses every client of a node that is in service. */
export function fenceCause(seen: Observed, node: Stored<Node>): Cause | undefined {
  // the operator lifts its own fence, and `fenceProblems` reports it
  if (needsReboot(seen, node)) return undefined;
  const fences = fencesOf(seen.applications.osdMap, node);
  const isInService = nodeTrouble(node) === undefined && !isOutOfService(node);
  if (fences.length === 0 || !isInService) return undefined;
  const { name } = node.metadata;
  const lifts = fences.map(({ scope, entry }) =>
    scope === "range"
      ? command`ceph osd blocklist range rm ${entry}`
      : command`ceph osd blocklist rm ${entry}`,
  );
  const words = `first make certain that node ${name}, and any other machine with such an address, has booted again since it was fenced: an old mount would write stale data into volumes that have moved. Then lift the fence`;
  const because = (name: string) =>
    `Ceph's blocklist has ${sayObjects(fences.map(({ entry }) => entry))}, and so refuses all clients on node ${name}`;
  return { code: "NodeFenced", link: "Client", because, help: [advise(words, ...lifts)] };
}

/** The node has mounted the volume once for all its Pods, and that mount no longer works. */
export function brokenMountCause(seen: Observed, wait: Wait): Cause {
  const [node] = named(seen.nodes, nodeNameOf(wait));
  const isEvicted =
    wait.stage === "use" ||
    seen.applications.waits.some((each) => each.stage === "use" && isSameMount(each, wait));
  const hasEntry = node !== undefined && blockedClients(seen.applications.osdMap, node).length > 0;
  return {
    code: "MountBroken",
    link: isEvicted ? "Client" : "Mount",
    because: (name) =>
      isEvicted
        ? `Ceph has ${hasEntry ? "evicted and blocklisted" : "no session for"} the client that has mounted PVC ${wait.claimPath} on node ${name}`
        : `the mount of PVC ${wait.claimPath} on node ${name} is broken, as after an eviction by Ceph or a restart of ceph-fuse`,
    help: [
      ...mountAgain(seen, wait, isEvicted),
      advise(
        "leave the blocklist as it is: the new mount is a new client. Ceph evicts a client that is silent for 5 minutes, so check the node's network and load",
      ),
    ],
  };
}

const isSameMount = (a: Wait, b: Wait) =>
  a.claimPath === b.claimPath && nodeNameOf(a) === nodeNameOf(b);

/**
 * A Pod that came back to the node at once would keep the old mount alive. Without Ceph's evidence,
 * which no tenant can write, there are only words.
 */
function mountAgain({ applications, nodes }: Observed, wait: Wait, isEvicted: boolean): Advice[] {
  const name = nodeNameOf(wait);
  const users = applications.users
    .get(wait.claimPath)
    ?.filter((pod) => pod.spec?.nodeName === name && !hasEnded(pod));
  const words = `the node mounts the volume again only after all its Pods there have ended. What they have not yet written to Ceph is lost`;
  if (users === undefined || !isEvicted) return [advise(words), describe(wait)];
  const { driver, volumeHandle } = wait.volume?.spec?.csi ?? {};
  const attachment = createHash("sha256").update(`${volumeHandle}${driver}${name}`).digest("hex");
  const isCordoned = named(nodes, name)[0]?.spec?.unschedulable === true;
  const bare = users.filter(({ metadata }: Pod) => !metadata.ownerReferences?.length).map(pathOf);
  const daemons = users
    .filter(({ metadata }) => metadata.ownerReferences?.some(({ kind }) => kind === "DaemonSet"))
    .map(pathOf);
  return [
    ...(daemons.length === 0
      ? []
      : [
          advise(
            `a cordon does not block ${sayObjects(daemons)}: first take the node out of its DaemonSet`,
          ),
        ]),
    advise(
      bare.length === 0
        ? words
        : `${words}, and you have to create ${sayObjects(bare)} again yourself`,
      ...(isCordoned ? [] : [command`kubectl cordon ${name}`]),
      ...users.map(
        ({ metadata }) => command`kubectl -n ${metadata.namespace} delete pod ${metadata.name}`,
      ),
      command`kubectl wait volumeattachment/csi-${attachment} --for=delete --timeout=5m`,
      ...(isCordoned ? [] : [command`kubectl uncordon ${name}`]),
    ),
  ];
}

/** The image of a wait's volume as `rbd` takes it; undefined if it has none. */
function imagePathOf({ csi }: Observed, { volume }: Wait): string | undefined {
  const image = volume && imageOf(csi.profiles, volume);
  return image && [image.pool, image.namespace, image.name].filter(Boolean).join("/");
}

/** The driver has found another client of the image. */
export function inUseCause(seen: Observed, wait: Wait): ErrorCause {
  const path = imagePathOf(seen, wait);
  const common = { code: "ImageInUse", link: "Client" } as const;
  const [own] = named(seen.nodes, nodeNameOf(wait));
  const watchers = wait.volume && seen.applications.watchers.get(wait.volume.metadata.name);
  if (watchers?.length === 0)
    return {
      ...common,
      because: "another client had its image open until just now",
      help: [],
      ifLasting: {
        because: "the driver finds its image in use, although Ceph lists no client of it now",
        help: [
          advise(
            "if you have just ended that client, the next attempt succeeds within minutes; otherwise look several times for a client that comes and goes",
            command`rbd status ${path}`,
          ),
          readLog(seen, wait.driver, nodeNameOf(wait)),
        ],
      },
    };
  // the driver itself has the image open while it checks
  const others = watchers?.filter((watcher) => own === undefined || !isOn(own, watcher)) ?? [];
  if (others.length === 0) {
    const help = [
      advise("find the client, and end it or reboot its machine", command`rbd status ${path}`),
    ];
    return { ...common, because: "another client has its image open", help };
  }
  const placeOf = (watcher: string) => {
    const ip = parseClient(watcher)?.ip ?? watcher;
    const pod = seen.applications.watchingPods.find(({ status }) => status?.podIP === ip);
    if (pod !== undefined) return `in Pod ${pathOf(pod)}`;
    const node = seen.nodes.find((each) => isOn(each, watcher));
    return node === undefined ? `at ${ip}` : `on node ${node.metadata.name}`;
  };
  const places = sayObjects([...new Set(others.map(placeOf))]);
  return {
    ...common,
    because: `a client ${places} still has image ${path} open`,
    help: [
      advise(
        "end that client: unmount and unmap the image there, or reboot that machine. To see it",
        command`rbd status ${path}`,
      ),
      advise(
        "if you cannot, first make certain that nothing there still needs to write to any image, and that it is no rbd-mirror: a kernel has one client for all its images, and loses what it has not yet written. Then shut it out, and reboot that machine before the entry ends in a week",
        ...others.map((watcher) => command`ceph osd blocklist add ${watcher} 604800`),
      ),
    ],
  };
}

/**
 * The kernel may not map the image. The driver has opened the image with the same key before, so
 * that key is valid.
 */
export function oldLockCause(seen: Observed, wait: Wait): Cause {
  return {
    code: "KeyRefused",
    link: "Client",
    because: `Ceph refuses the user in ${secretIn(wait)} a step of the mapping, probably to break an old lock on the image`,
    help: [
      advise(
        "see whether a client from before a reboot or a crash still has the lock",
        command`rbd lock ls ${imagePathOf(seen, wait)}`,
      ),
      advise(
        'to break it, the user must blocklist that client, which the mon cap "profile rbd" allows. Remove a lock manually only if it is certain that its client is off',
      ),
      advise(
        "without a lock, check that the user's caps let it write to the pool. To see the Secret's name",
        showSource(wait),
      ),
    ],
  };
}
