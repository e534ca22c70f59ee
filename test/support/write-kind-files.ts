import { writeFile } from "node:fs/promises";
import { kindFiles } from "./kind-files.ts";

// `make manifests` runs this before it writes the pages and the charts, which are made from these files
for (const [path, text] of Object.entries(await kindFiles())) await writeFile(path, text);
