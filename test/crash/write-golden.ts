import { CephCluster } from "../../src/api/ceph-cluster/ceph-cluster.ts";
import { plansFor } from "../../src/crashtest/index.ts";
import { clusterKey, clusterOf, createCrashWorld } from "./crash-world.ts";
import { endStateOf } from "./end-state.ts";
import { createGoldenFiles } from "./golden-files.ts";
import { runPlan } from "./run-plan.ts";
import { workloads } from "./workloads.ts";

/** Writes the golden files of the workloads whose names have an argument in them; of all, and the standard cluster, without any. */
const wanted = process.argv.slice(2);
const files = createGoldenFiles(new URL("../test/crash/golden", import.meta.url).pathname);

if (wanted.length === 0) {
  const world = createCrashWorld({ fault: { type: "none" } });
  world.startOperator();
  world.user.create(CephCluster, clusterOf());
  if (!(await world.settle()))
    throw new Error(`the standard cluster does not come to rest: ${JSON.stringify(world.user.get(CephCluster, clusterKey)?.status)}`);
  await world.sim.ceph.admin().command({ prefix: "fsid" });
  await files.writeStandard(endStateOf(world.sim));
}
let wrong = 0;
for (const workload of workloads.filter(({ name }) => wanted.length === 0 || wanted.some((part) => name.includes(part)))) {
  const outcome = await runPlan(workload, { type: "none" });
  const { problems } = outcome;
  for (const problem of problems) process.stdout.write(`${workload.name}: ${problem}\n`);
  wrong += problems.length;
  const { counts, endsAfterMs, readsAtRest = 0, end, tally } = outcome;
  await files.write(workload.name, {
    counts,
    plans: plansFor(counts, undefined, workload).length,
    endsAfterMs,
    readsAtRest,
    end,
    tally,
  });
}
const removed = wanted.length === 0 ? await files.prune(workloads.map(({ name }) => name)) : [];
const { plans } = await files.writeCosts(workloads.map(({ name }) => name));
process.stdout.write(
  `${workloads.length} workloads, ${plans} plans; removed: ${removed.length === 0 ? "none" : removed.join(", ")}; look at git diff before you commit\n`,
);
process.exitCode = wrong === 0 ? 0 : 1;
