import { readFileSync } from "node:fs";
import { describe, expect, test } from "@jest/globals";
import { silentLogger } from "../kube/index.ts";
import { createVirtualClock } from "../simkube/index.ts";
import { cleanMappings, trimAfterWork, trimMemory } from "./trim-memory.ts";

describe("trimAfterWork", () => {
  /** The numbers of the periods after which it trims, if the process uses so many milliseconds of CPU time in each. */
  async function trimsAfter(periods: readonly number[], trim = () => {}): Promise<number[]> {
    const clock = createVirtualClock();
    const stop = new AbortController();
    const trimmed: number[] = [];
    let [used, period] = [0, 0];
    const noted = () => {
      trimmed.push(period);
      trim();
    };
    const ended = trimAfterWork({ clock, log: silentLogger, cpuMs: () => used, trim: noted }, stop.signal);
    for (const ms of periods) {
      used += ms;
      period += 1;
      await clock.advance(10_000);
    }
    stop.abort();
    await ended;
    return trimmed;
  }

  test("trims once after each stretch of work, and not in a short pause", async () => {
    expect(await trimsAfter([700, 10, 10, 400, 10, 10, 10, 10, 1500, 10, 10, 10, 10])).toEqual([7, 12]);
  });

  test("trims at rest when the little work has added up", async () => {
    expect(await trimsAfter(Array.from({ length: 120 }, () => 20))).toEqual([3, 53, 103]);
  });

  test("gives up after a failure", async () => {
    const fail = () => {
      throw new Error("cannot load libc.so.6");
    };

    expect(await trimsAfter([700, 10, 10, 10, 1500, 10, 10, 10], fail)).toEqual([4]);
  });
});

test("cleanMappings are only those of Node and its libraries that equal their files", () => {
  const mapping = (start: number, access: string, path: string, { anonymous = 0, swap = 0 } = {}) =>
    `${start}000-${start + 1}000 ${access} 00000000 fe:00 4711      ${path}\nRss:   4 kB\nAnonymous:   ${anonymous} kB\nSwap:   ${swap} kB\n`;
  const smaps = [
    mapping(1, "r-xp", "/bin/node"),
    mapping(2, "r--p", "/usr/lib64/ceph/libceph-common.so.2"),
    mapping(3, "r-xp", "/usr/lib64/librados.so.2.0.0"),
    mapping(4, "r--p", "/bin/node", { anonymous: 4 }),
    mapping(5, "r--p", "/bin/node", { swap: 4 }),
    mapping(6, "rw-p", "/bin/node"),
    mapping(7, "r-xp", "/usr/lib64/ceph/crypto/libceph_crypto_openssl.so"),
    mapping(8, "r--p", ""),
  ].join("");

  expect(cleanMappings(smaps, "/bin/node")).toEqual([
    { start: 0x1000n, end: 0x2000n },
    { start: 0x2000n, end: 0x3000n },
    { start: 0x3000n, end: 0x4000n },
  ]);
});

(process.platform === "linux" ? test : test.skip)("trimMemory unmaps pages of this process's Node, which keeps running", () => {
  const mappedKb = () => Number(/^RssFile:\s+(\d+)/m.exec(readFileSync("/proc/self/status", "utf8"))?.[1]);
  const before = mappedKb();

  trimMemory();

  expect(mappedKb()).toBeLessThan(before - 5000);
});
