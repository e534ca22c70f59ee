// The operator's name in its Lease. The name also tells which build of the operator works: unlike
// the tag of an image, it comes from the running program, and goes when that program does.

import { commit, version } from "../../operator/version.ts";

/** What `jackdaw version` prints. `commit` is undefined if the build did not know it. */
export interface Build {
  readonly version: string;
  readonly commit: string | undefined;
}

/** The `holderIdentity` of this program on a Pod or machine. `unique` sets its processes apart. */
export function holderIdentity(host: string, unique: string): string {
  return `${host}_${unique}_v${version}+${commit}`;
}

/** The build in a `holderIdentity`; undefined if another program has written it. */
export function buildOfHolder(holder: string): Build | undefined {
  const [, release, source] = /_v(\d[^_+]*)\+(.+)$/.exec(holder) ?? [];
  if (release === undefined) return undefined;
  return { version: release, commit: source === "unknown" ? undefined : source };
}
