import { fileURLToPath } from "node:url";
import { eventually, rest } from "../e2e/support/eventually.ts";
import { kubectl } from "../e2e/support/kubectl.ts";
import { type CephClient, cephClient } from "./ceph-client.ts";
import { type CephObserver, withObserver } from "./ceph-observer.ts";
import { numberOf, sparedNode } from "./daemon-pods.ts";
import type { Figures } from "./figures.ts";
import { clusterLog, stamped, writeJournal } from "./journal.ts";
import { medianOf, percentileOf } from "./runs.ts";
import { settingUp } from "./scenes.ts";
import {
  allHaveWritten,
  describeWrite,
  pauseFigures,
  type Starters,
  s3Arguments,
  withWriters,
} from "./steady-clients.ts";
import { arrange, whole } from "./whole-cluster.ts";

/** Something that happens to the cluster. */
export interface Disturbance {
  /** When it resolves, nothing keeps the cluster from becoming whole. */
  readonly disturb: (ceph: CephObserver) => Promise<unknown>;
}

/** Adds a pool, a file system and an object store to the cluster. */
export async function addServices(): Promise<Figures> {
  const client = await cephClient(numberOf(sparedNode));
  // PGs that split would pause the clients, at other times in each run
  await client.run("ceph", "config", "set", "global", "osd_pool_default_pg_autoscale_mode", "off");
  await client.run("ceph", "config", "set", "global", "osd_pool_default_pg_num", "16");
  const began = Date.now();
  await kubectl(["apply", "-f", fileURLToPath(new URL("services.yaml", import.meta.url))]);
  await eventually("the store has its user", () => s3Arguments(), { seconds: 600, everyMs: 2000 });
  const isWholeAt = await withObserver(client, whole);
  return { "a new pool, file system and store: s": (isWholeAt - began) / 1000 };
}

/** The operations a second of `rbd bench` with these options, without a cache in the client. */
export async function rbdBench(
  client: CephClient,
  image: string,
  options: readonly string[],
): Promise<number> {
  const said = await client.run("rbd", "bench", image, ...options, "--rbd-cache=false");
  return Number(/^elapsed:.* ops\/sec: ([\d.]+)/m.exec(said)?.[1]);
}

/** Megabytes a second that one client of RBD writes and reads, in blocks of 1 MiB. */
export async function throughput(): Promise<Figures> {
  const client = await cephClient(numberOf(sparedNode));
  await client.run("rbd", "create", "images/throughput", "--size=512M");
  const measure = async (type: string, total: string) =>
    ((await rbdBench(client, "images/throughput", [
      `--io-type=${type}`,
      "--io-size=1M",
      `--io-total=${total}`,
    ])) *
      2 ** 20) /
    1e6;
  // each takes about 10 s: a shorter measurement shows mostly what else the cores do at that moment
  return {
    "throughput of RBD: writes, MB/s": await measure("write", "1G"),
    "throughput of RBD: reads, MB/s": await measure("read", "8G"),
  };
}

/**
 * How long the writes of steady clients take in two minutes without a disturbance. Nothing observes
 * Ceph meanwhile, because the mons write each question to their disks.
 */
export async function undisturbedWrites(): Promise<Figures> {
  return withWriters(
    await usualWriters(await cephClient(numberOf(sparedNode))),
    async (writers) => {
      const figures: Record<string, number> = {};
      const from = Date.now();
      await rest(120_000);
      await allHaveWritten(writers);
      for (const [name, { lines }] of writers) {
        const writes = lines().filter(({ began }) => began > from);
        const milliseconds = writes.map(({ began, ended }) => ended - began);
        const slowest = percentileOf(milliseconds, 99);
        figures[`no disturbance: median write of ${name}, ms`] = medianOf(milliseconds);
        figures[`no disturbance: 99th percentile of ${name}, ms`] = slowest;
        // a rhythm in their times points to a cause, such as the probes of Pods
        const slowWrites = writes.filter(({ began, ended }) => ended - began >= slowest);
        await writeJournal(
          `no disturbance: the slowest writes of ${name}`,
          slowWrites.map((write) => describeWrite(name, write)),
        );
      }
      return figures;
    },
  );
}

/**
 * What steady clients of RBD, CephFS and S3 feel of a disturbance, until the cluster is whole
 * again.
 */
export async function pauses(title: string, { disturb }: Disturbance): Promise<Figures> {
  const client = await cephClient(numberOf(sparedNode));
  return withObserver(client, async (ceph) => {
    await settingUp(() => arrange(client, ceph));
    return withWriters(await usualWriters(client), async (writers) => {
      const began = Date.now();
      const journal = [stamped("the disturbance begins")];
      await disturb(ceph);
      const isWholeAt = await whole(ceph, (missing) => journal.push(stamped(missing)));
      await allHaveWritten(writers);
      await writeJournal(title, [...journal, ...(await clusterLog(client, began))]);
      return {
        [`${title}: until all is whole, s`]: (isWholeAt - began) / 1000,
        ...pauseFigures(title, writers, began),
      };
    });
  });
}

async function usualWriters(client: CephClient): Promise<Starters> {
  const s3 = await settingUp(() => s3Arguments());
  return {
    RBD: () => client.start("steady_client.py", "RBD"),
    CephFS: () => client.start("steady_client.py", "CephFS"),
    S3: () => client.start("steady_client.py", "S3", ...s3),
  };
}
