import { readFileSync } from "node:fs";
import { loadKoffi } from "../ceph/librados/koffi-rados.ts";
import type { Clock, Logger } from "../kube/index.ts";

/** Milliseconds between two looks at the CPU time. */
const lookMs = 10_000;
/** The process rests if it has used at most so many milliseconds of CPU time over so many looks: a bring-up has shorter pauses. */
const resting = { ms: 300, looks: 3 } as const;
/** Milliseconds of CPU time after which trimming is worth its own 70 ms again: a bring-up takes more, and so do 10 minutes at rest. */
const workMs = 1000;

/** To compact a larger heap at once would delay passes by more than 100 ms; V8 collects it in small steps. */
const smallHeapBytes = 40e6;

const MADV_DONTNEED = 4;

/** The large libraries that Node, koffi and librados consist of. They stay loaded; another thread may be loading or unloading a plug-in. */
const lasting = /\/(koffi\.node|lib(rados|ceph-common|c|m|stdc\+\+|crypto|nl-[\w-]+)\.so[.\d]*)$/;

/** What `trimAfterWork` needs. */
export interface TrimOptions {
  readonly clock: Clock;
  readonly log: Logger;
  /** Milliseconds of CPU time since the process started. */
  readonly cpuMs?: () => number;
  readonly trim?: () => void;
}

/** Gives back memory whenever the process has worked and then rests, until the signal aborts. Gives up where that is not possible. */
export async function trimAfterWork(options: TrimOptions, signal: AbortSignal): Promise<void> {
  const { clock, log, cpuMs = usedCpuMs, trim = trimMemory } = options;
  let trimmedAt = Number.NEGATIVE_INFINITY;
  const earlier = [cpuMs()];
  try {
    for (;;) {
      await clock.sleep(lookMs, signal);
      const now = cpuMs();
      const before = earlier.push(now) > resting.looks ? earlier.shift() : undefined;
      if (before === undefined || now - before > resting.ms || now - trimmedAt < workMs) continue;
      trim();
      trimmedAt = now;
    }
  } catch (error) {
    if (!signal.aborted) log.debug("Cannot give back unused memory", { error });
  }
}

function usedCpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

/**
 * Compacts a small heap, returns the free pages of malloc to Linux, and unmaps the pages of Node and its libraries. Only the start needed
 * most of them. They stay in the page cache, and Linux maps a page again when it is used.
 *
 * @throws Error without Linux, glibc or koffi
 */
export function trimMemory(): void {
  // the image starts Node with this function; without memory pressure, V8 neither compacts its heap nor shrinks it
  if (process.memoryUsage().heapUsed < smallHeapBytes) globalThis.gc?.({ type: "major", execution: "sync", flavor: "last-resort" });
  const libc = loadKoffi().load("libc.so.6");
  libc.func("int malloc_trim(size_t pad)")(0);
  const madvise = libc.func("int madvise(uintptr_t start, size_t length, int advice)");
  // synchronously, so that this thread does not load librados meanwhile
  for (const { start, end } of cleanMappings(readFileSync("/proc/self/smaps", "latin1"), process.execPath))
    madvise(start, end - start, MADV_DONTNEED);
}

/** The ranges of Node and its libraries in `/proc/self/smaps` that equal their files: read-only, and without relocations. */
export function cleanMappings(smaps: string, execPath: string): { readonly start: bigint; readonly end: bigint }[] {
  return smaps.split(/\n(?=[\da-f]+-)/).flatMap((mapping) => {
    const [, start, end, path = ""] = /^([\da-f]+)-([\da-f]+) r-[x-]p \S+ \S+ \d+ +(.+)/.exec(mapping) ?? [];
    const isKnown = path === execPath || lasting.test(path);
    const isClean = /^Anonymous: +0 kB$/m.test(mapping) && /^Swap: +0 kB$/m.test(mapping);
    return isKnown && isClean ? [{ start: BigInt(`0x${start}`), end: BigInt(`0x${end}`) }] : [];
  });
}
