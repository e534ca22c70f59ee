import { isKubeError, type Kind, type KubeReader } from "../../../kube/index.ts";
import type { Dependents } from "../../../reconcile/dependents.ts";

/** The objects of these kinds in a namespace, from the API server; a kind that is not installed has none. */
export async function dependentsIn(live: KubeReader, kinds: readonly Kind[], namespace: string): Promise<Dependents[]> {
  const found = await Promise.all(
    kinds.map(async (kind) => {
      try {
        const objects = await live.list(kind, { namespace });
        return { what: kind.kind, count: objects.length, names: objects.map(({ metadata }) => metadata.name ?? "").sort() };
      } catch (error) {
        if (isKubeError(error, "notFound")) return { what: kind.kind, count: 0, names: [] };
        throw error;
      }
    }),
  );
  return found.filter(({ count }) => count > 0);
}
