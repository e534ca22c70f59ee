import { z } from "zod";
import { placement, resources } from "../../shared/common.ts";
import { actsFor, obsolete, textMap } from "../../shared/fields.ts";

const components: readonly string[] = [
  "all",
  "mon",
  "mgr",
  "osd",
  "prepareosd",
  "crashcollector",
  "exporter",
  "logcollector",
  "cmdreporter",
  "cleanup",
];
const containers: readonly string[] = [
  "osd-*",
  "mon",
  "mgr",
  "osd",
  "prepareosd",
  "crashcollector",
  "exporter",
  "logcollector",
  "cmd-reporter",
  "cleanup",
];

/** The operator labels the active mgr itself, without a sidecar. Rook's charts always set it. */
const mgrSidecar = {
  ...obsolete,
  usual: { limits: { memory: "100Mi" }, requests: { cpu: "100m", memory: "40Mi" } },
} as const;

const byComponent = (what: string) =>
  z
    .record(z.string(), z.record(z.string(), z.string()))
    .describe(`${what} of Pods by component: all, mon, mgr, osd, prepareosd, crashcollector …`)
    .nullable()
    .optional();

/** Settings of Pods, by component: `all`, `mon`, `mgr`, `osd`, `prepareosd` and so on. */
export const podsFields = {
  annotations: byComponent("Annotations").meta(
    actsFor([...components, "dashboard", "monitoring", "clusterMetadata"]),
  ),
  labels: byComponent("Labels").meta(actsFor([...components, "dashboard", "monitoring"])),
  placement: z
    .record(z.string(), placement)
    .describe(
      "Scheduling constraints by component: all, mon, arbiter, mgr, osd, prepareosd … A component's settings override those under `all`, but the tolerations of both apply.",
    )
    .nullable()
    .optional()
    // a clean-up Job always runs on its own node and tolerates every taint; Rook reads only the
    // tolerations
    .meta(actsFor(["all", "mon", "arbiter", "mgr", "osd", "prepareosd"], { cleanup: obsolete })),
  priorityClassNames: textMap(
    "Priority classes of Pods by component: all, mon, mgr, osd, crashcollector …",
  ).meta(actsFor(components)),
  resources: z
    .record(z.string(), resources)
    .describe(
      "Requests and limits by component: mon, mgr, osd, prepareosd, crashcollector, cmd-reporter … Not set by default.",
    )
    .nullable()
    .optional()
    .meta(actsFor(containers, { "mgr-sidecar": mgrSidecar })),
} as const;
