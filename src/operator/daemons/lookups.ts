// A pass looks something up for each of thousands of daemons. These functions index a list at its
// first use, and the index goes with the list. So the list must not change afterwards, as none of a
// `World` does. Results are in the order of the list.

import type { Deployment, KubeObject, Node, Stored } from "../../library/kube/index.ts";
import type { OsdMapEntry } from "../ceph/commands/osd.ts";
import { hostnameOf } from "./pod/schedulable-nodes.ts";

/**
 * Returns a function that calls `derive` only once for each of its arguments, which must be
 * immutable.
 */
export function onceFor<From extends object, Derived>(
  derive: (from: From) => Derived,
): (from: From) => Derived {
  const known = new WeakMap<From, Derived>();
  return (from) => known.getOrInsertComputed(from, derive);
}

/** Returns a function that finds the items of a list that have a key. */
export function lookupBy<T, Key>(
  keyOf: (item: T) => Key,
): <Item extends T>(items: readonly Item[], key: Key) => readonly Item[] {
  const indexOf = onceFor((items: readonly T[]) => Map.groupBy(items, keyOf));
  return <Item extends T>(items: readonly Item[], key: Key) =>
    (indexOf(items).get(key) ?? []) as Item[];
}

export const named = lookupBy(({ metadata }: KubeObject) => metadata.name);

export const withHostname = lookupBy((node: Stored<Node>) => hostnameOf(node));

/** The entries of the OSD map with an id. */
export const withOsdId = lookupBy(({ osd }: Pick<OsdMapEntry, "osd">) => osd);

const byLabel = onceFor(
  (_objects: readonly KubeObject[]) =>
    new Map<string, ReadonlyMap<string | undefined, readonly KubeObject[]>>(),
);

/** The objects whose label has this value. */
export function labelled<T extends KubeObject>(
  objects: readonly T[],
  label: string,
  value: string,
): readonly T[] {
  const indexes = byLabel(objects);
  const index =
    indexes.get(label) ?? Map.groupBy(objects, ({ metadata }) => metadata.labels?.[label]);
  indexes.set(label, index);
  return (index.get(value) ?? []) as readonly T[];
}

const byOwner = onceFor((objects: readonly KubeObject[]) =>
  Map.groupBy(
    objects.flatMap((object) =>
      (object.metadata.ownerReferences ?? []).map(({ uid }) => ({ uid, object })),
    ),
    ({ uid }) => uid,
  ),
);

/** The objects that have this owner. */
export function belongingTo<T extends KubeObject>(
  objects: readonly T[],
  { metadata: { uid } }: Stored<KubeObject>,
): readonly T[] {
  return (byOwner(objects).get(uid) ?? []).map(({ object }) => object as T);
}

/** The Pods that a Deployment's labels select. */
export function selectedBy<T extends KubeObject>(pods: readonly T[], deployment: Deployment): T[] {
  const wanted = Object.entries(deployment.spec?.selector.matchLabels ?? {});
  const [fewest = []] = wanted
    .map(([name, value]) => labelled(pods, name, value))
    .sort((a, b) => a.length - b.length);
  return fewest.filter(({ metadata }) =>
    wanted.every(([name, value]) => metadata.labels?.[name] === value),
  );
}
