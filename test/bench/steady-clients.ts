// Clients that write all the time, and how long they wait.

import type { Secret, Service } from "../../src/library/kube/kinds.ts";
import { rest } from "../e2e/support/eventually.ts";
import { getObject } from "../e2e/support/kubectl.ts";
import { namespace } from "../e2e/support/operator.ts";
import type { Reporter } from "./ceph-client.ts";
import type { Figures } from "./figures.ts";
import { settingUp } from "./scenes.ts";

/**
 * A write that was acknowledged at `ended`. Its first attempt began at `began`; `errors` are those
 * of the attempts that failed.
 */
export interface Write {
  readonly thread: number;
  /** Each thread is a client of its own. This is its global ID in Ceph, or null for S3. */
  readonly client: number | null;
  readonly began: number;
  readonly ended: number;
  readonly errors: readonly string[];
}

/** What starts each steady_client.py, by its name in the rows. */
export type Starters = Readonly<Record<string, () => Reporter<Write>>>;

/** Those that run, by the same names. */
export type Writers = ReadonlyMap<string, Reporter<Write>>;

const threads = 4;

/** Starts the clients, measures once all of them write, and ends them. */
export async function withWriters<T>(
  starters: Starters,
  measure: (writers: Writers) => Promise<T>,
): Promise<T> {
  const writers = new Map(Object.entries(starters).map(([name, start]) => [name, start()]));
  try {
    await settingUp(() => allHaveWritten(writers));
    return await measure(writers);
  } finally {
    // the session of a killed client would lengthen the pause of CephFS in the next scene
    await Promise.all([...writers.values()].map(({ finish, stop }) => finish().catch(stop)));
  }
}

/**
 * Waits for `count` new writes of every thread, so that none that hangs goes uncounted. Rejects
 * after three minutes, and immediately if a client has ended.
 */
export async function allHaveWritten(writers: Writers, count = 1): Promise<void> {
  const since = Date.now();
  const hasWritten = (writes: readonly Write[]) => {
    const recent = writes.filter(({ began }) => began > since);
    const byThread = [...Map.groupBy(recent, ({ thread }) => thread).values()];
    return byThread.filter(({ length }) => length >= count).length === threads;
  };
  for (;;) {
    const waiting = [...writers].flatMap(([name, { lines }]) => (hasWritten(lines()) ? [] : name));
    if (waiting.length === 0) return;
    if (Date.now() - since > 180_000)
      throw new Error(`these clients do not write after 180 s: ${waiting.join("; ")}`);
    await rest(500);
  }
}

/**
 * Each client's longest pause and its failed requests, among the writes that ended after `from`.
 * Prints each write that failed, and each thread's slowest one if it took more than a second.
 */
export function pauseFigures(title: string, writers: Writers, from: number): Figures {
  const figures: Record<string, number> = {};
  for (const [name, { lines }] of writers) {
    const writes = lines().filter(({ ended }) => ended > from);
    const slowest = [...Map.groupBy(writes, ({ thread }) => thread).values()].map((own) =>
      own.toSorted((a, b) => secondsOf(a) - secondsOf(b)).at(-1),
    );
    for (const write of writes)
      if ((slowest.includes(write) && secondsOf(write) > 1) || write.errors.length > 0)
        process.stdout.write(`${title}: ${describeWrite(name, write)}\n`);
    const errors = writes.flatMap((write) => write.errors);
    figures[pauseRow(title, name)] = Math.max(...writes.map(secondsOf));
    figures[`${title}: failed requests of ${name}`] = errors.length;
  }
  return figures;
}

/** The title of the row with a client's longest pause. */
export const pauseRow = (title: string, client: string): string =>
  `${title}: longest pause of ${client}, s`;

const secondsOf = ({ began, ended }: Write) => (ended - began) / 1000;

/** With the time of day, by which the cause can be found in Ceph's log. */
export const describeWrite = (client: string, write: Write): string =>
  [
    `${client} waited ${secondsOf(write).toFixed(2)} s from ${new Date(write.began).toISOString().slice(11)}`,
    ...new Set(write.errors),
  ].join("; ");

/** The address and the keys for S3: through the store's Service, or directly to an RGW's Pod. */
export async function s3Arguments(podAddress?: string): Promise<string[]> {
  const { data } = await getObject<Secret>(
    namespace,
    "secret",
    "rook-ceph-object-user-my-store-steady",
  );
  const { spec } = await getObject<Service>(namespace, "service", "rook-ceph-rgw-my-store");
  const { port, targetPort } = spec?.ports?.[0] ?? {};
  const [host, number] =
    podAddress === undefined ? [spec?.clusterIP, port] : [podAddress, targetPort];
  return [`${host}:${number}`, atob(data?.["AccessKey"] ?? ""), atob(data?.["SecretKey"] ?? "")];
}
