// `make measure WHAT=handovers`: compares values of one of Ceph's options by how long CephFS pauses when the
// active MDS stops, and by what the standby costs at rest. The values take turns on one Ceph without
// Kubernetes, so other work on the machine slows all of them alike.

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { run } from "../e2e/support/run.ts";
import { top } from "../e2e/support/test-cluster.ts";
import { ourDefaults } from "./ceph-options.ts";
import { type Figures, figuresTable } from "./figures.ts";
import { runsAsked } from "./runs.ts";

const given = process.argv.slice(2);
const [section, name, ...values] =
  given.length > 0 ? given : ["mds", "mds_replay_interval", "0.25", "1"];
if (values.length < 2) {
  process.stderr.write(
    `ARGS is "${given.join(" ")}"; give a section, an option and at least two values, such as "mds mds_replay_interval 0.25 1"\n`,
  );
  process.exit(2);
}
const runs = runsAsked(10);
const program = readFileSync(new URL("mds_handovers.py", import.meta.url), "utf8");
const asked = JSON.stringify({ options: ourDefaults({}), section, name, values, runs });
const printed = await run(
  join(top, "test/cluster/ceph-alone"),
  ["sid", "python3", "-c", program, asked],
  { seconds: 300 + 60 * runs * values.length },
);
const lines = printed
  .trim()
  .split("\n")
  .map((line) => JSON.parse(line) as { value: string; figures: Figures });
const figuresOf = (value: string) =>
  lines.flatMap((line) => (line.value === value ? [line.figures] : []));
const columns = new Map(values.map((value) => [value, figuresOf(value)]));
process.stdout.write(
  `${name}: the medians of ${runs} handovers, with their range\n${figuresTable(columns)}`,
);
