import { join } from "node:path";
import { run } from "./run.ts";
import { top } from "./test-cluster.ts";

/**
 * Builds an image from the Ceph image of a Debian suite, unless it exists, and gives its tar. The
 * script may call `add PACKAGE...`.
 */
export async function deriveImage(
  suite: "sid" | "trixie",
  tag: string,
  script: string,
): Promise<string> {
  const program = join(top, "test/cluster/derived-image");
  return (await run(program, [suite, tag, script], { seconds: 900 })).trim();
}
