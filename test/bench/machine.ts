import { pbkdf2Sync } from "node:crypto";
import { open, readFile, rm } from "node:fs/promises";
import { join } from "node:path";
import { rest } from "../e2e/support/eventually.ts";
import { run } from "../e2e/support/run.ts";
import { testCluster, top } from "../e2e/support/test-cluster.ts";
import type { Figures } from "./figures.ts";
import { medianOf } from "./runs.ts";

/**
 * Removes the previous run's cluster, and measures the machine without one. These figures differ
 * between the operators if a run leaves something behind, or if the machine's speed has changed.
 */
export async function idleMachine(): Promise<Figures> {
  await run(join(top, "test/cluster/cluster"), ["down", "--purge"], { seconds: 600 });
  // the file system frees the blocks of the deleted disks later, and would do so in the next run
  await run("sync", ["--file-system", testCluster.state], { seconds: 600 });
  return {
    "the idle machine: busy share of its cores, %": await busyShare(),
    "the idle machine: a fixed computation, ms": await medianMs(20, async () =>
      pbkdf2Sync("", "", 100_000, 32, "sha256"),
    ),
    "the idle machine: a synced write, ms": await syncedWriteMs(),
  };
}

async function busyShare(): Promise<number> {
  const ticks = async () => {
    const words = (await readFile("/proc/stat", "utf8")).split(/\s+/, 9).slice(1).map(Number);
    return { all: words.reduce((sum, each) => sum + each), idle: words[3] ?? 0 };
  };
  const before = await ticks();
  await rest(2000);
  const after = await ticks();
  return 100 * (1 - (after.idle - before.idle) / (after.all - before.all));
}

/** On the file system that has the disks of the OSDs. */
async function syncedWriteMs(): Promise<number> {
  const path = join(testCluster.state, "synced-write");
  const file = await open(path, "w");
  try {
    return await medianMs(100, async () => {
      await file.write(Buffer.alloc(4096, 1));
      await file.datasync();
    });
  } finally {
    await file.close();
    await rm(path);
  }
}

async function medianMs(count: number, work: () => Promise<unknown>): Promise<number> {
  const times: number[] = [];
  while (times.length < count) {
    const began = performance.now();
    await work();
    times.push(performance.now() - began);
  }
  return medianOf(times);
}
