import { writeFile } from "node:fs/promises";
import { dashboardFiles } from "../../test/monitoring/detail-dashboards.ts";
import { chartFiles } from "./chart-files.ts";
import { pagesWithOldAddresses } from "./old-addresses.ts";
import { referencePages } from "./reference-pages.ts";

// `make manifests` writes the reference, the old addresses and the copies in the charts
for (const [path, text] of Object.entries({
  ...(await referencePages()),
  ...pagesWithOldAddresses(),
  ...(await chartFiles()),
  ...dashboardFiles(),
}))
  await writeFile(path, text);
