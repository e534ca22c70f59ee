import { createHash } from "node:crypto";

/** A CRUSH bucket. */
export type Bucket = readonly [type: string, name: string];

/** Names of buckets are also values of labels. */
const longest = 63;

/**
 * Joins a name that fits in a label: if it is too long, a hash of the whole name replaces its end.
 */
export function bucketName(name: string): string {
  return name.length <= longest
    ? name
    : `${name.slice(0, longest - 9)}-${createHash("sha256").update(name).digest("hex").slice(0, 8)}`;
}

/**
 * Distinguishes buckets with the same name in different parents, for example rack 1 of zone a and
 * rack 1 of zone b: otherwise CRUSH would put the OSDs of both in the rack that existed first.
 * `paths` are those of all nodes, from the highest bucket to the lowest. A bucket with existing
 * OSDs keeps its name; otherwise the first by name keeps it, and the others append their parent's
 * name.
 */
export function nestedNames(
  paths: readonly (readonly Bucket[])[],
  existing: readonly (readonly Bucket[])[],
) {
  const known = new Set<string>();
  const parents = new Map<string, string>();
  const asked = new Map<string, Set<string>>();
  const each = (path: readonly Bucket[], hear: (name: string, parent: string) => void) =>
    path.slice(1).forEach(([, name], index) => hear(name, path[index]?.[1] ?? ""));
  for (const path of existing)
    each(path, (name, parent) => {
      known.add(`${name} in ${parent}`);
      if (!parents.has(name)) parents.set(name, parent);
    });
  for (const path of paths)
    each(path, (name, parent) => void asked.getOrInsert(name, new Set()).add(parent));
  const nameIn = (name: string, parent: string): string => {
    const own = bucketName(`${name}-${parent}`);
    if (known.has(`${own} in ${parent}`)) return own;
    if ((asked.get(name)?.size ?? 0) < 2) return name;
    if (!parents.has(name)) parents.set(name, parent);
    return known.has(`${name} in ${parent}`) || parents.get(name) === parent ? name : own;
  };
  const nested = (path: readonly Bucket[]): Bucket[] =>
    path.reduce<Bucket[]>((above, [type, name]) => {
      const parent = above.at(-1)?.[1];
      return [...above, [type, parent === undefined ? name : nameIn(name, parent)]];
    }, []);
  // the same result in each pass, whatever the order of the nodes
  for (const path of paths.toSorted((a, b) => (a.join() < b.join() ? -1 : 1))) nested(path);
  return nested;
}
