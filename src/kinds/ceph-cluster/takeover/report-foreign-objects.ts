import { applier } from "../../../daemons/names.ts";
import { ConfigMap, hasPredecessor, isKubeError, type Kind, type KubeObject } from "../../../kube/index.ts";
import type { OperatorDependencies } from "../../../reconcile/dependencies.ts";
import { names } from "../pass/names.ts";
import type { EventReason } from "../pass/reasons.ts";
import type { World } from "../pass/world.ts";

/**
 * Records an event about each object of Rook's kinds that this operator does not reconcile, while it takes over a cluster from Rook: their
 * daemons keep running, but no operator manages them any more. The ConfigMap of endpoints shows that this operator did not write last.
 */
export async function reportForeignObjects(
  { kube, live, events, foreignKinds }: Pick<OperatorDependencies, "kube" | "live" | "events" | "foreignKinds">,
  { context: { namespace } }: World,
): Promise<void> {
  const endpoints = await kube.get(ConfigMap, { namespace, name: names.endpoints });
  const isOwn = endpoints?.metadata.managedFields?.some(({ manager }) => manager === applier.fieldManager) === true;
  if (endpoints === undefined || (isOwn && !hasPredecessor(endpoints, applier))) return;
  const found = await Promise.all(foreignKinds.map(async (kind) => ({ kind, objects: await objectsOf(live, kind, namespace) })));
  for (const { kind, objects } of found)
    for (const object of objects)
      events.record(
        { ...object, apiVersion: kind.apiVersion, kind: kind.kind },
        {
          type: "Normal",
          reason: "KindNotSupported" satisfies EventReason,
          message: `Jackdaw does not support ${kind.kind} yet: the object and its daemons stay as they are`,
        },
      );
}

/** The objects of a kind; none if its CustomResourceDefinition is missing, or the operator may not list them. */
async function objectsOf(live: OperatorDependencies["live"], kind: Kind, namespace: string): Promise<readonly KubeObject[]> {
  try {
    return await live.list(kind, { namespace });
  } catch (error) {
    if (isKubeError(error, "notFound", "forbidden")) return [];
    throw error;
  }
}
