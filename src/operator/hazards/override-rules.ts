import type { ConfigMap, KubeObject } from "../../library/kube/index.ts";
import { type ConfMistake, confMistakeOf } from "../ceph/conf-mistake.ts";
import { names } from "../daemons/names.ts";
import type { HazardFinding, HazardRules } from "./hazard.ts";

/** The hazards of the user's ceph.conf, which daemons read only when they start. */
export const overrideRules = {
  OverrideUnreadable: {
    kinds: ["ConfigMap"],
    under: "both",
    level: "warning",
    needs: "field",
    meaning:
      "Ceph cannot parse the ceph.conf in the ConfigMap `rook-config-override`. Running daemons keep working, but no daemon can start again, for example after a power failure. A common cause is a missing line break at the end of the text, which both kubectl's flag `--from-literal` and Kustomize can drop.",
    remedy:
      "Correct the text in the ConfigMap. The operator does not restart any running daemon until you have corrected the text or accepted the hazard. Upgrades, key rotations and OSD migrations therefore pause. `jackdaw shutdown` warns about this hazard, but still shuts the cluster down. **Correct the ConfigMap before you power the nodes on again.**",
    find: unreadableOverride,
  },
} as const satisfies HazardRules;

function unreadableOverride(object: KubeObject): HazardFinding[] {
  const { metadata, data } = object as ConfigMap;
  const mistake =
    metadata.name === names.override ? confMistakeOf(data?.["config"] ?? "") : undefined;
  if (mistake === undefined) return [];
  const message = `Ceph cannot read ConfigMap ${names.override}, so no daemon can start again: ${sayMistake(mistake)}`;
  return [{ field: "data.config", message }];
}

/** It quotes no line, because a ceph.conf may contain passwords. */
function sayMistake({ type, line }: ConfMistake): string {
  switch (type) {
    case "noLastLineBreak":
      return "the text of its key config does not end with a line break; add one (in YAML, write | instead of |-, and end the file with a line break)";
    case "noValue":
      return `line ${line} of its key config is neither a [section] nor of the form name = value; correct or remove it`;
    case "indentedSection":
      return `the [section] in line ${line} of its key config is indented; remove the blanks before it`;
    case "noSection":
      return `the option in line ${line} of its key config is in no section; put [global] above it`;
    case "textAfterSection":
      return `text follows the [section] in line ${line} of its key config; give each option a line of its own (in YAML, write | instead of >)`;
    case "blanksBeforeSections":
      return `line ${line} of its key config has only blanks, and comes before the first section; remove it`;
    case "openQuote":
      return `the value in line ${line} of its key config begins with a quote that is not closed; close it in the same line`;
    case "commentInQuotes":
      return `the value in line ${line} of its key config has # or ; within quotes, where it also begins a comment; put a backslash before it`;
    case "textAfterQuote":
      return `text follows the closing quote in line ${line} of its key config; put the whole value in one pair of quotes`;
    case "byteOrderMark":
      return "the text of its key config begins with an invisible byte order mark; save it as UTF-8 without BOM";
  }
}
