// The disasters in which the mons have one cause in common, which no single Pod shows.

import {
  apps,
  explainMonExit,
  nodeAddresses,
  storeAnswerOf,
} from "../../../operator/cluster/for-commands.ts";
import { addressArgument, isMonDeployment } from "../../../operator/daemons/known-mons.ts";
import { labelled, withHostname } from "../../../operator/daemons/lookups.ts";
import { boundTo } from "../../../operator/daemons/pod/pods.ts";
import { type Advice, advise, command } from "../../../operator/daemons/trouble/advice.ts";
import { adviceOf, type Trouble } from "../../../operator/daemons/trouble/trouble.ts";
import { sayObjects } from "../../../operator/text.ts";
import { isRook } from "../../rules/operator.ts";
import { hasNoDaemon } from "../absence.ts";
import { isQuorumLost } from "../observe/ask-ceph.ts";
import type { Observed } from "../observe.ts";
import type { Problem } from "../problem.ts";
import type { Topic } from "../topics.ts";

/** For a new cluster that does not get beyond its mons, although they run. */
export const helpFirstMons: Readonly<Advice> = advise(
  "usually the operator or the mons cannot reach a mon's address on ports 3300 and 6789 (check the Pod network, kube-proxy, firewalls and the MTU), or dataDirHostPath on the nodes, or the volumes of mon.volumeClaimTemplate, still have the mons of an earlier cluster. If the mons use a whole CPU, the container runtime has LimitNOFILE=infinity: set it to 1048576",
);

/** For mons that have had a quorum, and have lost it although most of them run. */
export const helpRunningMons: Readonly<Advice> = advise(
  "check that the mons reach each other on ports 3300 and 6789 (firewalls, kube-proxy, the MTU), that their clocks agree, and that their disks answer. If they use a whole CPU, the container runtime has LimitNOFILE=infinity: set it to 1048576",
);

/**
 * One problem for the mons that have found the store of another cluster, and one for those without
 * a store.
 */
export function storeProblems(
  { ceph, deployments }: Observed,
  away: readonly { readonly trouble: Trouble | undefined }[],
): Problem[] {
  const troubles = away.flatMap(({ trouble }) => trouble ?? []);
  const answers = troubles.flatMap((trouble) => {
    const answer = storeAnswerOf(trouble);
    return answer === undefined ? [] : [{ ...answer, trouble }];
  });
  const mayHaveQuorum = ceph.type === "answered" || (ceph.type === "silent" && !isQuorumLost(ceph));
  // after a reinstallation, mons on other nodes than before form an empty cluster, which a recovery
  // replaces
  const isInUse = mayHaveQuorum && labelled(deployments, "app", apps.osd).length > 0;
  return [...Map.groupBy(answers, ({ code }) => code).values()].flatMap(
    ([first, ...others]): Problem[] => {
      if (first === undefined) return [];
      const mons = `${others.length === 0 ? "mon" : "mons"} ${sayObjects([first, ...others].map(({ mon }) => mon))}`;
      const summary =
        first.code === "lostStore"
          ? `There is no store of ${mons}`
          : `A store of another cluster is in the place of ${mons}`;
      const all = adviceOf(explainMonExit(first.trouble, troubles));
      const help =
        isInUse && first.code === "foreignStore"
          ? all.filter(({ commands = [] }) => commands.length === 0)
          : all;
      // without mons, no other daemon starts
      const explains: Topic[] = mayHaveQuorum ? ["mon"] : ["mon", "stores"];
      return [
        {
          severity: "fault",
          code: "DaemonDown",
          summary,
          since: first.trouble.since,
          help,
          explains,
          follows: ["recovery"],
        },
      ];
    },
  );
}

/** Rook's mons form an empty cluster with the old fsid if all have lost their stores. */
export function emptyMapProblems({ ceph, deployments }: Observed): Problem[] {
  const count = labelled(deployments, "app", apps.osd).filter(
    ({ spec }) => spec?.replicas !== 0,
  ).length;
  if (ceph.type !== "answered" || ceph.health.status.osdmap.num_osds > 0 || count === 0) return [];
  const summary = `The mons know no OSD, although Kubernetes has ${count}: they may have started without their stores`;
  const help = [
    advise("wipe nothing, and see how to get the cluster back", command`jackdaw recover --dry-run`),
  ];
  return [
    {
      severity: "outage",
      code: "OSDsUnknown",
      summary,
      help,
      explains: ["osd", "stores", "placement"],
      follows: ["recovery"],
    },
  ];
}

/**
 * Mons run on without their Secret or their endpoints, but the next pass of Rook takes that absence
 * for a new cluster.
 */
export function identityProblems(seen: Observed): Problem[] {
  const lacksKeys = seen.ceph.type === "notAsked" && seen.ceph.lacksIdentity === true;
  if (!isRook(seen) || !(lacksKeys || (seen.lacksEndpoints && seen.ceph.type === "answered")))
    return [];
  const lack = lacksKeys
    ? "Secret rook-ceph-mon does not have the cluster's keys"
    : "ConfigMap rook-ceph-mon-endpoints lists none";
  const summary = `Mons run, but ${lack}, so Rook may begin a new cluster`;
  const help = [
    advise("restart nothing, and get that back from the mons", command`jackdaw recover`),
  ];
  return [{ severity: "fault", code: "IdentityLost", summary, help, follows: ["recovery"] }];
}

/** A restore of etcd brings back the keys from before a rotation. */
export function refusedKeyProblems({ ceph }: Observed): Problem[] {
  if (ceph.type !== "silent" || ceph.isKeyRefused !== true) return [];
  return [
    {
      severity: "fault",
      code: "AdminKeyRefused",
      summary: "The mons refuse the admin key in Secret rook-ceph-mon",
      help: [advise("get their present keys from their stores", command`jackdaw recover`)],
      // the other daemons have old keys too
      explains: ["mon", "stores"],
      follows: ["recovery"],
    },
  ];
}

/**
 * An uninstallation that removes the operator first leaves the mons' ConfigMap and Secret behind,
 * and a new cluster takes them for its own.
 */
export function leftoverProblems(seen: Observed): Problem[] {
  const { cluster, losesEndpoints } = seen;
  if (!losesEndpoints || cluster === undefined || cluster.metadata.deletionTimestamp !== undefined)
    return [];
  const isNew = hasNoDaemon(seen, "app", apps.osd);
  const summary = `ConfigMap rook-ceph-mon-endpoints is ${isNew ? "left from an earlier cluster" : "being deleted"}: only its finalizer keeps it`;
  const afresh =
    ". Only if nobody needs that cluster, delete this one, remove both finalizers, empty dataDirHostPath, and install again";
  const help = [
    advise(
      `save it and Secret rook-ceph-mon, which have the mons' addresses and keys${isNew ? afresh : ", and leave their finalizers"}`,
    ),
  ];
  return [
    {
      severity: isNew ? "fault" : "warning",
      code: "EndpointsBeingDeleted",
      summary,
      help,
      explains: isNew ? ["mon"] : [],
      follows: ["recovery"],
    },
  ];
}

/**
 * Rook's mons on the Pod network listen on the first address of their Pods, whichever family the
 * others call.
 */
export function familyProblems(seen: Observed): Problem[] {
  const { ipFamily, dualStack } = seen.cluster?.spec.network ?? {};
  if (!isRook(seen) || seen.ceph.type !== "silent" || !ipFamily || dualStack) return [];
  const address = labelled(seen.workloads.pods, "app", apps.mon)
    .flatMap(({ spec, status }) => (spec?.hostNetwork ? [] : (status?.podIP ?? [])))
    .find((each) => each.includes(":") !== (ipFamily === "IPv6"));
  if (address === undefined) return [];
  const summary = `network.ipFamily is ${ipFamily}, but a mon listens on ${address}, the first address of its Pod`;
  const help = [
    advise(
      `let the Pod network assign ${ipFamily} first, or give a new cluster the other ipFamily`,
    ),
  ];
  return [
    {
      severity: "fault",
      code: "MonFamilyWrong",
      summary,
      help,
      explains: ["mon"],
      follows: ["recovery"],
    },
  ];
}

/** Mons on the host network listen on their nodes' addresses, which the monmap contains. */
export function addressProblems({ ceph, deployments, nodes }: Observed): Problem[] {
  const moved = deployments.filter(isMonDeployment).flatMap((deployment) => {
    const address = addressArgument(deployment);
    const [node] = withHostname(nodes, boundTo(deployment) ?? "");
    const isOnHost = deployment.spec?.template.spec?.hostNetwork === true;
    if (
      !isOnHost ||
      address === undefined ||
      node === undefined ||
      nodeAddresses(node).includes(address)
    )
      return [];
    return [`${address} on ${node.metadata.name}`];
  });
  const hasMajority = moved.length * 2 < deployments.filter(isMonDeployment).length;
  if (ceph.type !== "silent" || moved.length === 0 || hasMajority) return [];
  const help = [
    advise(
      `add the previous addresses next to the new ones, with "ip address add": ${moved.join(", ")}`,
    ),
    advise(
      "then restart Ceph's Pods",
      command`kubectl delete pod -l rook_cluster=${deployments[0]?.metadata.namespace}`,
    ),
    advise(
      "remove them again as docs/troubleshoot/daemons.md#all-nodes-have-new-addresses describes",
    ),
  ];
  const summary = "The nodes of most mons have new addresses, but the monmap has the previous ones";
  return [
    {
      severity: "fault",
      code: "MonAddressesChanged",
      summary,
      help,
      explains: ["mon", "stores"],
      follows: ["recovery"],
    },
  ];
}
