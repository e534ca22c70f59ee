// The two looks of the command: at the cluster, and then at the logs that its problems point to.

import type { TextReader } from "../../library/kube/index.ts";
import type { Look, Sources } from "../cluster/look.ts";
import { keyOfContainer, logOf, mostRead } from "../logs/logs.ts";
import { containersToRead, type Examined } from "./decide.ts";
import { observe } from "./observe.ts";

/** A reader that asks only once for each log. */
function remembering(reader: Pick<TextReader, "read">): Pick<TextReader, "read"> {
  const answers = new Map<string, Promise<string>>();
  return {
    read: (path, ...rest) => answers.getOrInsertComputed(path, () => reader.read(path, ...rest)),
  };
}

/**
 * Observes a cluster, and reads the logs of the containers in its worst problems.
 *
 * @throws KubeError as `observe` does
 */
export async function examine(given: Sources): Promise<Examined> {
  if (given.reader === undefined) return observe(given);
  const sources = { ...given, reader: remembering(given.reader) };
  const seen = await observe(sources);
  const look: Look = { ...sources, gaps: [...seen.gaps] };
  const containers = new Map(containersToRead(seen).map((each) => [keyOfContainer(each), each]));
  const reading = [...containers]
    .slice(0, mostRead)
    .map(async ([key, container]) => [key, await logOf(look, container)] as const);
  const logs = new Map(await Promise.all(reading));
  return { ...seen, logs, gaps: look.gaps };
}
