import { isKubeError, type KubeReader } from "../../kube/index.ts";
import { CephConnection } from "./ceph-connection.ts";

/** Asks the API server whether the kinds of ceph-csi-operator are installed. `namespace` is any in which the operator may read them. */
export async function isCsiInstalled(kube: Pick<KubeReader, "get">, namespace: string): Promise<boolean> {
  try {
    await kube.get(CephConnection, { namespace, name: namespace });
    return true;
  } catch (error) {
    if (isKubeError(error, "notFound")) return false;
    throw error;
  }
}
