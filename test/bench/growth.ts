// Measures how the CPU time of a command grows with the cluster.

const runs = 5;

/** Runs a command once. It may return a promise. */
type Work = () => unknown;

async function cpuMsOf(work: Work): Promise<number> {
  const before = process.cpuUsage();
  await work();
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1000;
}

/**
 * Prints the median CPU time for each size, and its ratio to that of the size before. Each size
 * must be twice the one before, so linear growth gives 2. The time of `prepare` does not count.
 */
export async function printGrowth(
  unit: string,
  sizes: readonly number[],
  prepare: (size: number) => Work | Promise<Work>,
): Promise<void> {
  // a user's command runs once, before V8 has optimized anything
  const largest = sizes.at(-1) ?? 0;
  const first = await cpuMsOf(await prepare(largest));
  console.log(`first run with ${largest} ${unit}: ${Math.round(first)} ms of CPU time`);
  let former: number | undefined;
  for (const size of sizes) {
    const work = await prepare(size);
    const times: number[] = [];
    while (times.length < runs) times.push(await cpuMsOf(work));
    const median = times.sort((a, b) => a - b)[Math.floor(runs / 2)] ?? 0;
    const growth =
      former === undefined ? "" : `, ${(median / former).toFixed(1)} times that of half`;
    console.log(`${size} ${unit}: ${Math.round(median)} ms${growth}`);
    former = median;
  }
}
