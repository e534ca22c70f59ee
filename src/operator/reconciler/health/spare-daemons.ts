// Daemons that an object can do without: their loss is a warning, and does not take Ready away.

import { sayObjects } from "../../text.ts";
import { marks } from "../status/message.ts";

/** The warning about `daemons`, such as `osd.3`. `troubles` say why they are away. */
export function sayServedWithout(
  daemons: readonly string[],
  troubles: readonly string[],
): string[] {
  return daemons.length === 0
    ? []
    : [[`${marks.servedWithout} ${sayObjects(daemons)}`, ...troubles].join("; ")];
}
