import { readFile, writeFile } from "node:fs/promises";
import { withRemedies } from "../monitoring/alert-remedies.ts";
import { kindFiles } from "./kind-files.ts";

// `make manifests` runs this before it writes the pages and the charts, which are made from these
// files
for (const [path, text] of Object.entries(await kindFiles())) await writeFile(path, text);
const rules = "manifests/monitoring/ceph-rules.yaml";
await writeFile(rules, withRemedies(await readFile(rules, "utf8")));
