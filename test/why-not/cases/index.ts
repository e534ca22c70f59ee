import type { WhyNotCase } from "../why-not-case.ts";
import { clusterCases } from "./cluster.ts";
import { csiCases } from "./csi.ts";
import { daemonCases } from "./daemons.ts";
import { diskCases } from "./disks.ts";
import { jobCases } from "./jobs.ts";
import { osdFormCases } from "./osd-forms.ts";
import { selectionCases } from "./selection.ts";
import { storageCases } from "./storage.ts";

/**
 * Every case, in groups that take about the same time: a file of tests runs each, so that they run
 * in parallel.
 */
export const whyNotCases = {
  cluster: clusterCases,
  daemons: daemonCases,
  disks: [...diskCases, ...osdFormCases],
  jobs: [...jobCases, ...selectionCases],
  storage: [...storageCases, ...csiCases],
} satisfies Readonly<Record<string, readonly WhyNotCase[]>>;
