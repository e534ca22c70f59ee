import { asStored, isKubeError, type Kind, type KubeObject, type KubeReader, type Stored } from "../kube/index.ts";

/** The objects of a kind, in one namespace or in all; none if the kind's CRD is not installed. */
export async function listIfInstalled<T extends KubeObject>(
  kube: KubeReader,
  kind: Kind<T>,
  namespace?: string,
): Promise<readonly Stored<T>[]> {
  try {
    return await asStored(kube).list(kind, namespace === undefined ? {} : { namespace });
  } catch (error) {
    if (isKubeError(error, "notFound")) return [];
    throw error;
  }
}

/** The object of a kind with this name; undefined also if the kind's CRD is not installed. */
export async function getIfInstalled<T extends KubeObject>(
  kube: KubeReader,
  kind: Kind<T>,
  namespace: string,
  name: string,
): Promise<Stored<T> | undefined> {
  return (await listIfInstalled(kube, kind, namespace)).find(({ metadata }) => metadata.name === name);
}
