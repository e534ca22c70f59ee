// Gives each volume its rates and its Pods, for `jackdaw volumes --io`.

import type { Pod, Stored } from "../../../library/kube/index.ts";
import type { CountedMount, IoCounters } from "../../../operator/ceph/commands/io-counters.ts";
import { claimsOf } from "../../../operator/csi/observe/volumes.ts";
import { hasEnded } from "../../../operator/daemons/pod/pods.ts";
import { known } from "../../cluster/fact.ts";
import type { Located } from "../../cluster/volumes.ts";
import { placeOf, type VolumeRow } from "./list.ts";
import type { MountPlaces } from "./mount-places.ts";
import { formatPlace } from "./observe.ts";
import type { BusyImages, LoadFacts, Samples } from "./observe-load.ts";
import { combine, type Rates, ratesOf, wasReset, weightOf } from "./rates.ts";

/** Why a volume has no figures. With `SilentClient`, it may have those of its other clients. */
export type Gap =
  "NoAnswer" | "NotFound" | "ThroughNfs" | "NotAmongBusiest" | "CountersReset" | "SilentClient";

interface Measurement {
  readonly io: Rates | null;
  readonly ioGap: Gap | null;
}

export interface LoadRow extends VolumeRow, Measurement {
  /** The names of the claim's Pods that have not ended; null if the Pods are unknown. */
  readonly pods: readonly string[] | null;
}

export interface Load {
  /** The busiest first, and those without figures last. */
  readonly volumes: readonly LoadRow[];
  /** Images and mounted folders that are no volume and not known to be idle, the busiest first. */
  readonly others: readonly {
    readonly type: Located["type"];
    readonly place: string;
    readonly io: Rates | null;
  }[];
  readonly failures: readonly {
    readonly source: Located["type"] | "pods";
    /** Only for CephFS. */
    readonly filesystem?: string;
    readonly why: string;
  }[];
}

/** What is known of all images, or of one file system. */
interface Survey {
  readonly type: Located["type"];
  readonly byPlace: ReadonlyMap<string, Measurement>;
  /** Holds for each place that Ceph has not mentioned. */
  readonly otherwise: Measurement;
}

const zero: Readonly<IoCounters> = {
  read: { requests: 0, bytes: 0 },
  write: { requests: 0, bytes: 0 },
};
const unmeasured = (ioGap: Gap): Measurement => ({ io: null, ioGap });

/** Joins the samples and the Pods to the rows. A volume counts as idle only on evidence. */
export function decideLoad(
  rows: readonly VolumeRow[],
  places: MountPlaces,
  facts: LoadFacts,
): Load {
  const images = "value" in facts.images ? surveyImages(facts.images.value) : undefined;
  const filesystems = new Map<string, Survey>();
  for (const [name, mounts] of facts.mounts)
    if ("value" in mounts)
      filesystems.set(
        name,
        surveyMounts(mounts.value, (root) => places.ofMount(name, root)),
      );
  const measurementOf = (row: VolumeRow): Measurement => {
    const mounted = places.ofVolumes.get(row);
    const place = mounted?.place ?? placeOf(row);
    if (place === undefined) return unmeasured("NotFound");
    const survey = mounted ? filesystems.get(mounted.filesystem) : images;
    if (survey === undefined) return unmeasured("NoAnswer");
    // an NFS server may serve all its exports from one mount of the whole file system
    const otherwise = mounted?.isNfs ? unmeasured("ThroughNfs") : survey.otherwise;
    return survey.byPlace.get(place) ?? otherwise;
  };
  const podsOf = podFinder(known(facts.pods));
  const volumes = rows.map((row) => ({ ...row, pods: podsOf(row), ...measurementOf(row) }));

  const ofVolumes = new Set(rows.map(measurementOf));
  const surveys = [...(images ? [images] : []), ...filesystems.values()];
  const others = surveys.flatMap(({ type, byPlace }) =>
    [...byPlace]
      .filter(([, measurement]) => !ofVolumes.has(measurement))
      .flatMap(([place, { io }]) => (weightOf(io) === 0 ? [] : { type, place, io })),
  );
  return {
    volumes: busiestFirst(volumes),
    others: busiestFirst(others),
    failures: failuresOf(facts),
  };
}

/** Whether a busy volume or its Pods could be missing. */
export function isIncomplete({ volumes, failures }: Load): boolean {
  const couldBeBusy = ({ ioGap }: LoadRow) => ioGap === "CountersReset" || ioGap === "SilentClient";
  return failures.length > 0 || volumes.some(couldBeBusy);
}

function busiestFirst<T extends Pick<Measurement, "io">>(items: readonly T[]): T[] {
  return items.toSorted((a, b) => weightOf(b.io) - weightOf(a.io));
}

function surveyImages(samples: Samples<BusyImages>): Survey {
  const indexed = samples.map(({ atMs, seen: { images, isComplete } }) => {
    const counted = new Map<string, IoCounters>();
    for (const { pool, namespace, name, counters } of images)
      counted.set(formatPlace({ parent: pool, group: namespace, name }), counters);
    return { atMs, counted, isComplete };
  });
  const measure = (place: string): Measurement => {
    const ofImage = indexed.flatMap(({ atMs, counted, isComplete }) =>
      isComplete || counted.has(place) ? { atMs, seen: counted.get(place) ?? zero } : [],
    );
    if (wasReset(ofImage)) return unmeasured("CountersReset");
    const io = ratesOf(ofImage);
    return { io, ioGap: io === null ? "NotAmongBusiest" : null };
  };
  const places = new Set(indexed.flatMap(({ counted }) => [...counted.keys()]));
  const byPlace = new Map([...places].map((place) => [place, measure(place)]));
  const areComplete = indexed.every(({ isComplete }) => isComplete);
  const otherwise = areComplete ? sumOfClients([]) : unmeasured("NotAmongBusiest");
  return { type: "rbd", byPlace, otherwise };
}

function surveyMounts(
  samples: Samples<readonly CountedMount[]>,
  placeAt: (root: string) => string,
): Survey {
  const indexed = samples.map(({ atMs, seen }) => ({
    atMs,
    seen: new Map(seen.map((mount) => [mount.id, mount])),
  }));
  const all = new Map(indexed.flatMap(({ seen }) => [...seen]));
  const byPlace = new Map<string, Measurement>();
  for (const [place, mounts] of Map.groupBy(all.values(), ({ root }) => placeAt(root)))
    byPlace.set(place, sumOfClients(mounts.map(({ id }) => ratesOfClient(id, indexed))));
  return { type: "cephfs", byPlace, otherwise: sumOfClients([]) };
}

/** A client's counters are zero before it mounts, and stay as they are after it unmounts. */
function ratesOfClient(
  id: number,
  samples: Samples<ReadonlyMap<number, CountedMount>>,
): Rates | null {
  if (!samples.some(({ seen }) => seen.get(id)?.counters)) return null;
  const ofClient: Samples<IoCounters>[number][] = [];
  let counters: IoCounters | null = zero;
  for (const { atMs, seen } of samples) {
    const mount = seen.get(id);
    if (mount !== undefined) counters = mount.counters;
    if (counters !== null) ofClient.push({ atMs, seen: counters });
  }
  return wasReset(ofClient) ? null : ratesOf(ofClient);
}

function sumOfClients(clients: readonly (Rates | null)[]): Measurement {
  const reported = clients.filter((rates) => rates !== null);
  const io = {
    read: combine(reported.map(({ read }) => read)),
    write: combine(reported.map(({ write }) => write)),
  };
  if (reported.length === clients.length) return { io, ioGap: null };
  return { io: weightOf(io) > 0 ? io : null, ioGap: "SilentClient" };
}

function podFinder(pods: readonly Stored<Pod>[] | undefined): (row: VolumeRow) => LoadRow["pods"] {
  if (pods === undefined) return () => null;
  const uses = pods
    .filter((pod) => !hasEnded(pod))
    .flatMap((pod) => claimsOf(pod).map(({ path }) => ({ path, pod: pod.metadata.name })));
  const byClaim = Map.groupBy(uses, ({ path }) => path);
  return ({ claim = "", state }) => {
    // a volume keeps the name of its deleted claim, and a new claim may have that name
    if (state === "Released" || state === "NoPV") return [];
    return [...new Set(byClaim.get(claim)?.map(({ pod }) => pod))].sort();
  };
}

function failuresOf({ images, mounts, pods }: LoadFacts): Load["failures"] {
  const failures: Load["failures"][number][] = [];
  if ("failure" in images) failures.push({ source: "rbd", why: images.failure });
  for (const [filesystem, fact] of mounts)
    if ("failure" in fact) failures.push({ source: "cephfs", filesystem, why: fact.failure });
  if ("failure" in pods) failures.push({ source: "pods", why: pods.failure });
  return failures;
}
