import { isKubeError, type Kind, type KubeObject, type KubeReader } from "../kube/index.ts";

/** The objects of a kind, in one namespace or in all; none if the kind's CRD is not installed. */
export async function listIfInstalled<T extends KubeObject>(kube: KubeReader, kind: Kind<T>, namespace?: string): Promise<readonly T[]> {
  try {
    return await kube.list(kind, namespace === undefined ? {} : { namespace });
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
): Promise<T | undefined> {
  return (await listIfInstalled(kube, kind, namespace)).find(({ metadata }) => metadata.name === name);
}
