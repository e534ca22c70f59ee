import { pythonProgram } from "../../src/operator/scripts/python-program.ts";
import { scripts } from "../kinds/generated/scripts.ts";

/**
 * The programs of the Python package that are in objects, each with all its modules, by the file of
 * the main one.
 */
export const podPrograms: Readonly<Record<string, string>> = Object.fromEntries(
  (
    [
      "activate_osd",
      "clean_host",
      "compare_key",
      "find_stores",
      "prepare_claim",
      "prepare_osds",
      "remove_stores",
      "rotate_passphrase",
      "stored_releases",
      "wipe_osd",
      "witness",
    ] as const
  ).map((main) => [`${main}.py`, pythonProgram(main)]),
);

/** The scripts that Pods run, by the names of their files. */
export const podScripts: Readonly<Record<string, string>> = { ...podPrograms, ...scripts };

const inJson = Object.entries(podScripts).map(
  ([file, script]) => [`<${file}>`, JSON.stringify(script).slice(1, -1)] as const,
);
const shortest = Math.min(...inJson.map(([, script]) => script.length));

/**
 * JSON with the names of scripts in their places: a golden file says which scripts a Pod runs, and
 * does not change with their text.
 */
export function namingPodScripts(json: string): string {
  return json.length < shortest
    ? json
    : inJson.reduce((left, [name, script]) => left.replaceAll(script, name), json);
}
