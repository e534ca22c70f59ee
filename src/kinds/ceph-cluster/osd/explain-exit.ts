import { visible } from "../../../ceph/quote.ts";
import { type ExitWords, explainExit } from "../../../daemons/diagnosis/explain-exit.ts";
import { type AnswerCodes, readAnswerLine, type ScriptAnswer } from "../../../daemons/diagnosis/script-answer.ts";
import type { Trouble } from "../../../daemons/diagnosis/trouble.ts";
import { helpWithLabel } from "./devices/device-refusal.ts";

/** The answers of osd.sh, compare_key.py and prepare_osds.py when they give up. */
export const osdCodes = {
  /** `device` is its last name, if known. */
  diskMissing: ["node", "osd", "uuid", "device"],
  /** No readable device contains the OSD, but `device` may. */
  labelUnreadable: ["node", "osd", "device", "words"],
  cephSilent: ["command"],
  cephRefused: ["command", "errno", "words"],
  labelNotWritten: ["status"],
  diskAmbiguous: ["osd", "uuid", "devices"],
} as const satisfies AnswerCodes;

/** The trouble of an OSD, or of a Job for OSDs, with words for the answer of its script. */
export const explainOsdExit = (trouble: Trouble): Trouble => explainExit(trouble, osdCodes, sayAnswer);

/** Whether an OSD gave up because it could not read a label: its disk may be intact. */
export function isLabelUnreadable(trouble: Trouble | undefined): boolean {
  return readAnswerLine(osdCodes, trouble?.exit?.message.trim() ?? "")?.code === "labelUnreadable";
}

function sayAnswer(answer: ScriptAnswer<typeof osdCodes>): ExitWords {
  switch (answer.code) {
    case "diskMissing": {
      const was = answer.device === "" ? "" : `; it was ${visible(answer.device)}`;
      return {
        what: `no device on node ${answer.node} contains OSD ${answer.osd} (uuid ${answer.uuid})${was}`,
        help: "reattach the disk; if its data is permanently lost, purge the OSD (ceph osd purge ID --yes-i-really-mean-it) and delete its Deployment",
      };
    }
    case "labelUnreadable":
      return {
        what: `${visible(answer.device)} on node ${answer.node} may contain OSD ${answer.osd}, but its label could not be read: ${answer.words}`,
        help: helpWithLabel(answer.words),
      };
    case "cephSilent":
      return { what: `Ceph does not answer ${answer.command}` };
    case "cephRefused":
      return { what: `Ceph refuses ${answer.command}: ${answer.words} (${answer.errno})` };
    case "labelNotWritten":
      return { what: `ceph-bluestore-tool set-label-key exited with ${answer.status}` };
    case "diskAmbiguous":
      return {
        what: `several disks contain an OSD ${answer.osd} with uuid ${answer.uuid}: ${answer.devices}`,
        help: "detach the one that was replaced",
      };
  }
}
