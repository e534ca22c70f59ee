import type { CachedKube, Kind } from "../kube/index.ts";
import { type ConditionedObject, notReadyMs, type Readiness } from "../runtime/index.ts";

/**
 * How long each cached object of these kinds has not been Ready. Only for metrics: passes do not decide by a status. Omits kinds that the
 * cache cannot read, so that a scrape never waits for the API server.
 *
 * @param options `namespace`: the only namespace that is cached, if set; `now`: milliseconds since 1970.
 */
export async function readReadiness(
  cache: Pick<CachedKube, "health" | "list">,
  kinds: readonly Kind[],
  options: { readonly namespace?: string | undefined; readonly now: number },
): Promise<Readiness[]> {
  const { namespace, now } = options;
  const health = cache.health().kinds;
  const isCached = ({ kind }: Kind) => health.some((each) => each.kind === kind && each.synced && each.trouble?.isForbidden !== true);
  const lists = kinds.filter(isCached).map(async (kind) => {
    const objects = await cache.list(kind, namespace === undefined ? {} : { namespace });
    return objects.map((object) => ({
      kind: kind.kind,
      namespace: object.metadata.namespace ?? "",
      name: object.metadata.name ?? "",
      notReadyMs: notReadyMs(object as ConditionedObject, now),
    }));
  });
  return (await Promise.all(lists)).flat();
}
