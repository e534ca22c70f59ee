import { CephCluster } from "../../api/ceph-cluster/ceph-cluster.ts";
import { type Advice, advise, command, sayHelp } from "../../daemons/diagnosis/advice.ts";
import { names } from "../../daemons/names.ts";
import { ConfigMap, type KubeReader, missingRight } from "../../kube/index.ts";

/**
 * Why the operator leaves the cluster of a namespace alone: `jackdaw recover` works on it, or was interrupted. Undefined if it does not.
 * The sign is a ConfigMap without an owner, because GitOps may replace the CephCluster with its labels and annotations.
 */
export async function recoveryIn(kube: KubeReader, namespace: string): Promise<string | undefined> {
  // the operator may read ConfigMaps only next to a CephCluster
  if ((await kube.list(CephCluster, { namespace })).length === 0) return undefined;
  try {
    const sign = await kube.get(ConfigMap, { namespace, name: names.recovery });
    return sign && explainRecovery(sign);
  } catch (error) {
    // without that right a pass does nothing, and names the right itself
    if (missingRight(error) !== undefined) return undefined;
    throw error;
  }
}

/** The key in that ConfigMap with the time of the backup that the recovery uses, if it uses one. */
export const backupKey = "backup";

/** The message of the status during a recovery. The command waits for it: it shows that the CephCluster's last pass has ended. */
export function explainRecovery(sign: ConfigMap): string {
  const { what, help } = recoveryWords(sign);
  return `${what}; ${sayHelp(help)}`;
}

/** The parts of that message. */
export function recoveryWords({ metadata: { namespace, creationTimestamp }, data }: ConfigMap): { what: string; help: Advice[] } {
  const backup = data?.[backupKey];
  const again = "if the command was interrupted, run it again";
  return {
    what: `A recovery began at ${creationTimestamp}, and the operator leaves the cluster alone until it ends (ConfigMap ${names.recovery})`,
    help: [
      backup === undefined
        ? advise(again, command`jackdaw recover --namespace ${namespace}`)
        : advise(`${again} with the backup of ${backup}`, command`jackdaw recover --namespace ${namespace} --from FILE --key FILE`),
    ],
  };
}
