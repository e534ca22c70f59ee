import { hasRegistered } from "../../csi/observe/drivers.ts";
import { nodeTrouble } from "../../daemons/diagnosis/node-trouble.ts";
import { podTroubleOf } from "../../daemons/diagnosis/pod-trouble.ts";
import { appOf } from "../../daemons/labels.ts";
import { named } from "../../daemons/lookups.ts";
import { isReady } from "../../daemons/pod/pods.ts";
import { explainCsi } from "../../kinds/ceph-cluster/for-commands.ts";
import { claimsOfDriver, pathOf } from "./claims.ts";
import { groupTroubles } from "./daemon-findings.ts";
import type { Observed } from "./observe.ts";
import { ownFields } from "./operator.ts";
import type { Finding } from "./problems.ts";
import { splitMessage } from "./remedy.ts";

/** The operator's sentence about StorageClasses without a driver; undefined if there are none. */
export function explainLack({ csi: { lack }, operatorNamespace }: Observed): string | undefined {
  return lack && explainCsi({ type: "classWithoutDriver", ...lack, namespace: operatorNamespace });
}

/** CSI drivers that are missing, have no Pods, or have Pods that cannot run. */
export function driverFindings(seen: Observed): Finding[] {
  const { csi, operatorNamespace: namespace } = seen;
  const { cause, help } = splitMessage(explainLack(seen) ?? "");
  const summary = cause.charAt(0).toUpperCase() + cause.slice(1);
  const fallback = `for details: kubectl describe storageclass ${csi.lack?.classes[0]}`;
  const missing: Finding = { severity: "fault", code: "DriverMissing", summary, help: [help], fallback, claims: csi.stranded.map(pathOf) };
  const ofDrivers = csi.drivers.flatMap(({ metadata: { name } }): Finding[] => {
    const pods = csi.pods.filter((pod) => appOf(pod)?.startsWith(`${name}-`));
    const common = { severity: "fault", code: "DriverDown" } as const;
    const runsElsewhere = seen.nodes.length === 0 || seen.nodes.some((node) => hasRegistered(node, name));
    if (pods.length === 0 && !runsElsewhere) {
      const help = [`check that ceph-csi-operator runs: kubectl -n ${namespace} get deployments,daemonsets`];
      return [{ ...common, summary: `CSI driver ${name} has no Pods`, help, claims: claimsOfDriver(seen, name) }];
    }
    // a lost node is a problem of its own, if it matters
    const troubled = pods
      .filter((pod) => !isReady(pod) && named(seen.nodes, pod.spec?.nodeName ?? "").every((node) => nodeTrouble(node) === undefined))
      .map((pod) => {
        const trouble = podTroubleOf(pod, { ...seen, fields: ownFields, warning: seen.warnings.get(pod.metadata.uid) });
        return { name: `Pod ${pod.metadata.name}`, pod, trouble };
      });
    return groupTroubles(troubled, (_group, { pod }) => ({
      ...common,
      fallback: `for details: kubectl -n ${namespace} describe pod ${pod.metadata.name}`,
    }));
  });
  return csi.lack === undefined ? ofDrivers : [missing, ...ofDrivers];
}
