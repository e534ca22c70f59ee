import { readdir, readFile } from "node:fs/promises";
import type { Pod } from "../../src/kube/kinds.ts";

/** What the processes of a container have used. */
export interface ProcessUsage {
  /** Seconds of CPU, theirs and that of their ended children. */
  readonly cpuSeconds: number;
  /** The most megabytes (10⁶ bytes) that each ever had in memory. */
  readonly peakMb: number;
  /** As the kubelet counts it for `kubectl top`: what the container's cgroup is charged for, without inactive files. */
  readonly workingSetMb: number;
}

const ticksPerSecond = 100; // USER_HZ, the same on every Linux that Node runs on

/** The usage of a pod's first container, read from this machine's /proc: the nodes' processes are this machine's. */
export async function usageOf(pod: Pod): Promise<ProcessUsage> {
  const id = pod.status?.containerStatuses?.[0]?.containerID?.replace(/^.*:\/\//, "");
  if (id === undefined) throw new Error(`${pod.metadata.name ?? "the pod"} has no running container`);
  const usages: ProcessUsage[] = [];
  for (const pid of (await readdir("/proc")).filter((name) => /^\d+$/.test(name))) {
    const usage = await usageOfProcess(pid, id).catch(() => undefined); // a process may end while it is looked at
    if (usage !== undefined) usages.push(usage);
  }
  if (usages.length === 0) throw new Error(`no process of the container ${id} is on this machine`);
  const sum = (of: (usage: ProcessUsage) => number) => usages.reduce((total, usage) => total + of(usage), 0);
  return {
    cpuSeconds: sum((u) => u.cpuSeconds),
    peakMb: sum((u) => u.peakMb),
    workingSetMb: usages[0]?.workingSetMb ?? 0,
  };
}

async function usageOfProcess(pid: string, containerId: string): Promise<ProcessUsage | undefined> {
  const cgroups = await readFile(`/proc/${pid}/cgroup`, "utf8");
  if (!cgroups.includes(containerId)) return undefined;
  const stat = await readFile(`/proc/${pid}/stat`, "utf8");
  const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  const status = await readFile(`/proc/${pid}/status`, "utf8");
  const megabytes = (name: string) => (Number(new RegExp(`^${name}:\\s+(\\d+)`, "m").exec(status)?.[1] ?? 0) * 1024) / 1e6;
  // fields 14 to 17 of proc(5): utime, stime, cutime, cstime
  const ticks = fields.slice(11, 15).reduce((total, field) => total + Number(field), 0);
  return {
    cpuSeconds: ticks / ticksPerSecond,
    peakMb: megabytes("VmHWM"),
    workingSetMb: await workingSetOf(cgroups),
  };
}

/** From the text of /proc/PID/cgroup, with either version of cgroups; NaN if this machine does not show it. */
async function workingSetOf(cgroups: string): Promise<number> {
  const v1 = /^\d+:memory:(.*)$/m.exec(cgroups)?.[1];
  const folder = v1 === undefined ? `/sys/fs/cgroup${/^0::(.*)$/m.exec(cgroups)?.[1] ?? ""}` : `/sys/fs/cgroup/memory${v1}`;
  const read = (file: string) => readFile(`${folder}/${file}`, "utf8").catch(() => "unknown");
  const used = Number(await read(v1 === undefined ? "memory.current" : "memory.usage_in_bytes"));
  return (used - Number(/^inactive_file (\d+)/m.exec(await read("memory.stat"))?.[1])) / 1e6;
}
