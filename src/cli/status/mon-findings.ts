// The disasters in which the mons have one cause in common, which no single Pod shows.

import { advise, command } from "../../daemons/diagnosis/advice.ts";
import { readAnswerLine } from "../../daemons/diagnosis/script-answer.ts";
import { sayObjects, type Trouble } from "../../daemons/diagnosis/trouble.ts";
import { addressArgument, isMonDeployment } from "../../daemons/known-mons.ts";
import { withHostname } from "../../daemons/lookups.ts";
import { boundTo } from "../../daemons/pod/pods.ts";
import { monCodes, nodeAddresses } from "../../kinds/ceph-cluster/for-commands.ts";
import type { Observed } from "./observe.ts";
import type { Finding } from "./problems.ts";

interface Mon {
  readonly trouble: Trouble | undefined;
}

/** Why a mon's start script has refused its store; undefined if it has not. */
export function storeAnswerOf({ trouble }: Mon) {
  const answer = readAnswerLine(monCodes, trouble?.exit?.message.trim() ?? "");
  return answer?.code === "foreignStore" || answer?.code === "lostStore" ? answer : undefined;
}

/** One finding for the mons that have found the store of another cluster, and one for those without a store. */
export function storeFindings({ ceph }: Observed, away: readonly Mon[]): Finding[] {
  const answers = away.flatMap((mon) => {
    const answer = storeAnswerOf(mon);
    return answer === undefined ? [] : [{ ...answer, since: mon.trouble?.since }];
  });
  const hasQuorum = ceph.type === "answered";
  return [...Map.groupBy(answers, ({ code }) => code)].map(([code, group]) => {
    const mons = `${group.length === 1 ? "mon" : "mons"} ${sayObjects(group.map(({ mon }) => mon))}`;
    const places = sayObjects(group.map(({ mon, node, claim }) => (claim === "" ? `folder mon-${mon} on ${node}` : `claim ${claim}`)));
    const recover = advise(
      code === "foreignStore"
        ? "to get that cluster back with its data, as after a new installation"
        : "to restore the quorum from what is left",
      command`jackdaw recover`,
    );
    const remove = advise(`only if nobody needs that cluster's data, remove ${places}; or use another dataDirHostPath`);
    // without mons, no other daemon starts
    const explains = hasQuorum ? ["mon"] : ["mon", "stores"];
    const common = { severity: "fault", code: "DaemonDown", since: group[0]?.since, explains, follows: ["recovery"] } as const;
    if (code === "lostStore")
      return { ...common, summary: `There is no store of ${mons}`, help: [recover, advise(`or restore ${places}`)] };
    // a recovery would replace the cluster that runs
    return { ...common, summary: `A store of another cluster is in the place of ${mons}`, help: hasQuorum ? [remove] : [recover, remove] };
  });
}

/** Mons on the host network listen on their nodes' addresses, which the monmap contains. */
export function addressFindings({ ceph, deployments, nodes }: Observed): Finding[] {
  const moved = deployments.filter(isMonDeployment).flatMap((deployment) => {
    const [address, [node]] = [addressArgument(deployment), withHostname(nodes, boundTo(deployment) ?? "")];
    const isOnHost = deployment.spec?.template.spec?.hostNetwork === true;
    if (!isOnHost || address === undefined || node === undefined || nodeAddresses(node).includes(address)) return [];
    return [`${address} on ${node.metadata.name}`];
  });
  const hasMajority = moved.length * 2 < deployments.filter(isMonDeployment).length;
  if (ceph.type !== "silent" || moved.length === 0 || hasMajority) return [];
  const help = [
    advise(`add the former addresses next to the new ones, with "ip address add": ${moved.join(", ")}`),
    advise("then restart Ceph's Pods", command`kubectl delete pod -l rook_cluster=${deployments[0]?.metadata.namespace}`),
    advise("remove them again as docs/troubleshooting.md#all-nodes-have-new-addresses describes"),
  ];
  const summary = "The nodes of most mons have new addresses, but the monmap has the former ones";
  return [{ severity: "fault", code: "MonAddressesChanged", summary, help, explains: ["mon", "stores"], follows: ["recovery"] }];
}
