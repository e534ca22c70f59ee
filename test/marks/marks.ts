import { derived } from "./derived.ts";
import { inputs } from "./inputs.ts";
import type { Mark } from "./mark.ts";
import { records } from "./records.ts";

/**
 * The table of all marks. It generates two pages of the reference, and the crash plans refuse a key
 * that it lacks.
 */
export const marks: readonly Mark[] = [...records, ...derived, ...inputs];
