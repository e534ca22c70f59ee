import { loadCrds } from "../../src/kinds/index.ts";
import { renderFieldTables } from "./spec-marks.ts";

/** The files that follow from the registry of kinds, by path, as they have to be. */
export async function kindFiles(): Promise<Record<string, string>> {
  return { "src/api/field-tables.ts": renderFieldTables(await loadCrds()) };
}
