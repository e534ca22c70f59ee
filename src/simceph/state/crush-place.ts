import { bucketTypes } from "../handlers/osd-answers.ts";
import { globalSetting, type SimOsd, type SimState } from "./sim-state.ts";

/** The buckets that an OSD names when it starts: `[["root", "default"], ["host", "node1"]]`. */
export type CrushPlace = [type: string, name: string][];

const rank = ([type]: CrushPlace[number]) => bucketTypes[type] ?? 1;
const upwardOf = (place: CrushPlace): CrushPlace => place.toSorted((a, b) => rank(a) - rank(b));

/** Parses `root=default host=node1`; words that are no pair are left out. */
export function parsePlace(text: string): CrushPlace {
  return text.split(/\s+/).flatMap((part): CrushPlace => {
    const [type, name] = part.split("=");
    return type && name ? [[type, name]] : [];
  });
}

/** Whether a starting OSD changes its place in the CRUSH map. */
export function updatesCrushOnStart(state: SimState): boolean {
  return globalSetting(state, "osd_crush_update_on_start", ["osd"]) !== "false";
}

/**
 * Whether Ceph refuses this place for an OSD: names are unique in the whole CRUSH map, and one of
 * them belongs to a bucket of another type. Ceph checks from the lowest bucket up to the first that
 * exists, and nothing if the OSD is already in the lowest one.
 */
export function clashes(state: SimState, osd: SimOsd, asked: CrushPlace): boolean {
  const upward = upwardOf(asked);
  const [parent] = upwardOf(osd.location);
  if (parent !== undefined && parent[1] === upward[0]?.[1]) return false;
  const made = new Set<string>();
  for (const [type, name] of upward) {
    const known = typeOf(state, name);
    if (known !== undefined) return known !== type;
    if (made.has(name)) return true;
    made.add(name);
  }
  return false;
}

/** The places of all OSDs, and the buckets that OSDs have left. */
export function allPlaces({ osds, emptiedPlaces = [] }: SimState): CrushPlace[] {
  return [...[...osds.values()].map(({ location }) => location), ...emptiedPlaces];
}

const hasBucket = (place: CrushPlace, name: string | undefined) =>
  place.some(([, each]) => each === name);

/** Keeps the buckets of a place that an OSD has just left, and forgets those that have OSDs again. */
export function keepBuckets(state: SimState, left: CrushPlace): void {
  const osds = [...state.osds.values()];
  const isEmpty = (place: CrushPlace) => {
    const [lowest] = upwardOf(place);
    return lowest !== undefined && !osds.some(({ location }) => hasBucket(location, lowest[1]));
  };
  state.emptiedPlaces = [...(state.emptiedPlaces ?? []), left].filter(isEmpty);
}

/** Removes an empty bucket with its flags; its parents stay. */
export function dropBucket(state: SimState, name: string): void {
  const places = state.emptiedPlaces ?? [];
  state.emptiedPlaces = places.map((place) => place.filter(([, each]) => each !== name));
  state.crushNodeFlags.delete(name);
}

/** The type of the bucket with this name. The first root always exists. */
function typeOf(state: SimState, name: string): string | undefined {
  if (name === "default") return "root";
  for (const location of allPlaces(state))
    for (const [type, each] of location) if (each === name) return type;
  return undefined;
}

/**
 * The place that a starting OSD gets (`osd crush create-or-move`). An OSD that is already in its
 * host's bucket stays there. An existing bucket also stays where it is, even if the OSD reports a
 * different place for it.
 */
export function placeOf(state: SimState, osd: SimOsd, asked: CrushPlace): CrushPlace {
  const upward = upwardOf(asked);
  const isIn = (location: CrushPlace, [type, name]: CrushPlace[number]) =>
    location.some((each) => each[0] === type && each[1] === name);
  const [lowest] = upward;
  if (lowest !== undefined && isIn(osd.location, lowest)) return osd.location;
  for (const bucket of upward) {
    const other = allPlaces(state).find((each) => each !== osd.location && isIn(each, bucket));
    if (other === undefined) continue;
    const place = [
      ...other.filter((each) => rank(each) >= rank(bucket)),
      ...asked.filter((each) => rank(each) < rank(bucket)),
    ];
    // root and host first, in the order in which OSDs report them
    return place.sort(
      (a, b) =>
        Number(b[0] === "root") - Number(a[0] === "root") ||
        Number(b[0] === "host") - Number(a[0] === "host"),
    );
  }
  return asked;
}
