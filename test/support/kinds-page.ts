import { writeFile } from "node:fs/promises";
import { dashboardFiles } from "../monitoring/detail-dashboards.ts";
import { chartFiles } from "./chart-files.ts";
import { pagesWithOldAddresses } from "./old-addresses.ts";
import { referencePages } from "./reference-pages.ts";

// `make manifests` writes the reference, the old addresses and the copies in the charts; without
// --write they are printed
for (const [path, text] of Object.entries({
  ...(await referencePages()),
  ...pagesWithOldAddresses(),
  ...(await chartFiles()),
  ...dashboardFiles(),
}))
  if (process.argv.includes("--write")) await writeFile(path, text);
  else process.stdout.write(text);
