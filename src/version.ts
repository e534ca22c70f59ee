import manifest from "../package.json" with { type: "json" };

/** The operator's version from `package.json`. */
export const version: string = manifest.version;

/** tools/build.mjs replaces this name. */
declare const JACKDAW_COMMIT: string | undefined;

/** The commit from which the program was built; `unknown` if the build had neither a clone nor the variable `JACKDAW_COMMIT`. */
export const commit: string = typeof JACKDAW_COMMIT === "string" ? JACKDAW_COMMIT : "unknown";
