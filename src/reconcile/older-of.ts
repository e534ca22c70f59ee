import type { KubeObject, Stored } from "../kube/index.ts";

/**
 * If several objects refer to the same thing in Ceph, only the oldest one manages it. Returns that
 * object; undefined if it is `object` itself. An object that is being deleted counts until it no
 * longer exists. `thingOf` returns the name of the thing in Ceph.
 */
export function olderOf<T extends Stored<KubeObject>>(
  object: T,
  all: readonly T[],
  thingOf: (each: T) => string,
): T | undefined {
  const age = ({ metadata }: T) => `${metadata.creationTimestamp} ${metadata.uid}`;
  const thing = thingOf(object);
  const others = all.filter(
    (other) => thingOf(other) === thing && other.metadata.uid !== object.metadata.uid,
  );
  return others
    .filter((other) => age(other) < age(object))
    .sort((a, b) => (age(a) < age(b) ? -1 : 1))[0];
}
