import { visible } from "../../ceph/quote.ts";
import {
  type Advice,
  advise,
  type Command,
  command,
  type Help,
} from "../../daemons/trouble/advice.ts";
import { type ExitWords, explainExit } from "../../daemons/trouble/explain-exit.ts";
import {
  type AnswerCodes,
  readAnswerLine,
  type ScriptAnswer,
} from "../../daemons/trouble/script-answer.ts";
import type { Trouble } from "../../daemons/trouble/trouble.ts";
import { helpWithLabel, helpWithLostStore } from "./devices/device-refusal.ts";

/** The answers of osd.sh and of the Python programs for OSDs when they give up. */
export const osdCodes = {
  /** `device` is its last name, if known. */
  diskMissing: ["node", "osd", "uuid", "device"],
  /** No readable device contains the OSD, but `device` may. */
  labelUnreadable: ["node", "osd", "device", "words"],
  /** The first block is lost, and a copy of the label is there. */
  labelLost: ["osd", "device"],
  cephSilent: ["command"],
  cephRefused: ["command", "errno", "words"],
  labelNotWritten: ["status"],
  diskAmbiguous: ["osd", "uuid", "devices"],
  metadataMissing: ["osd", "device"],
  passphraseLost: ["osd", "place"],
  passphraseWrong: ["osd", "place"],
  vaultFailed: ["address", "path", "words"],
  secretRefused: ["secret", "words"],
  notOpened: ["osd"],
  notDestroyed: ["osd"],
  neverKnown: ["osd"],
  stillInUse: ["device"],
  podVolume: ["device", "volume"],
} as const satisfies AnswerCodes;

/** The trouble of an OSD, or of a Job for OSDs, with words for the answer of its script. */
export function explainOsdExit(trouble: Trouble): Trouble {
  const { exit } = trouble;
  if (exit === undefined) return trouble;
  return explainExit(trouble, osdCodes, (answer) => sayAnswer(answer, exit.namespace));
}

/** Whether an OSD gave up because it could not read a label: its disk may be intact. */
export function isLabelUnreadable(trouble: Trouble | undefined): boolean {
  return readAnswerLine(osdCodes, trouble?.exit?.message.trim() ?? "")?.code === "labelUnreadable";
}

/** Whether an OSD gave up because no device of its node contains it. */
export function isDiskMissing(trouble: Trouble | undefined): boolean {
  return readAnswerLine(osdCodes, trouble?.exit?.message.trim() ?? "")?.code === "diskMissing";
}

type Goal = "replace" | "remove";

const requestAnnotation = (goal: Goal, osd: number | string) =>
  `osd.rook.io/${goal}=yes-really-${goal}-osd-${osd}`;

/**
 * The request to replace or remove an OSD. Unlike a forced purge, it destroys the OSD only when
 * Ceph has its data elsewhere. Every cluster has Deployments of these names, so a command without
 * the namespace could destroy the OSD of another cluster.
 */
export const requestCommand = (goal: Goal, osd: number | string, namespace: string): Command =>
  command`kubectl -n ${namespace} annotate deployment rook-ceph-osd-${osd} ${requestAnnotation(goal, osd)}`;

/** A remedy, and then the `offer` to give the OSD up with this request. */
const orGiveUp = (remedy: string, offer: string, request: Command): Advice => ({
  ...advise(`${remedy}; ${offer}`, request),
  firstResort: remedy,
});

const replaceIt = (first: string, osd: string, namespace: string) => [
  orGiveUp(first, "if it is lost, replace the OSD", requestCommand("replace", osd, namespace)),
];

/** The kernel keeps a device decrypted after its OSD has stopped, until the node reboots. */
const helpWithPassphrase = (restore: string, osd: string, namespace: string) => [
  advise("do not reboot its node, whose open device may be the last access to the data"),
  orGiveUp(
    restore,
    "only if it is lost and the device is closed, replace the OSD",
    requestCommand("replace", osd, namespace),
  ),
];

/** The help without its offers to remove or replace this OSD. The remedy before each stays. */
export function withoutRemoval(help: Help, osd: number): Help {
  if (typeof help === "string") return help;
  const requests = [requestAnnotation("remove", osd), requestAnnotation("replace", osd)];
  const isRequest = ({ args }: Command) => args.some((arg) => requests.includes(arg));
  return help.map((step) =>
    step.commands?.some(isRequest) === true ? advise(step.firstResort ?? step.text) : step,
  );
}

/** Vault answers with 403 both to an expired token and to a path that its policy forbids. */
function helpWithVault(words: string): string {
  if (!/\bHTTP 403\b/.test(words))
    return "check security.kms, that Vault is unsealed, and that its policy allows this path";
  return "Vault's token may have expired, because nothing renews it: put a valid token into the Secret of security.kms.tokenSecretName; otherwise check that the policy of the token or role allows this path";
}

type Answer = ScriptAnswer<typeof osdCodes>;

/** Those of the programs that open, wipe and lock devices. */
type OfVolumes = Exclude<
  Answer,
  {
    code:
      | "diskMissing"
      | "labelUnreadable"
      | "cephSilent"
      | "cephRefused"
      | "labelNotWritten"
      | "diskAmbiguous";
  }
>;

function sayOfVolumes(answer: OfVolumes, namespace: string): ExitWords {
  switch (answer.code) {
    case "metadataMissing":
      return {
        what: `the metadata volume ${visible(answer.device)} of OSD ${answer.osd} is missing`,
        help: replaceIt("reattach its disk", answer.osd, namespace),
      };
    case "passphraseLost":
      return {
        what: `the passphrase of OSD ${answer.osd} is missing in ${answer.place}`,
        help: helpWithPassphrase("restore it", answer.osd, namespace),
      };
    case "passphraseWrong":
      return {
        what: `the passphrase in ${answer.place} does not open OSD ${answer.osd}`,
        help: helpWithPassphrase("restore the right one", answer.osd, namespace),
      };
    case "vaultFailed":
      return {
        what: `Vault at ${answer.address} fails for ${answer.path}: ${answer.words}`,
        help: helpWithVault(answer.words),
      };
    case "secretRefused":
      return {
        what: `the API server refuses Secret ${answer.secret}: ${answer.words}`,
        help: "apply the operator's current Roles",
      };
    case "notOpened":
      return {
        what: `the volumes of OSD ${answer.osd} are not open on this node`,
        help: "wait until the OSD runs",
      };
    case "notDestroyed":
      return {
        what: `Ceph still has OSD ${answer.osd}, so nothing was wiped`,
        help: "delete the Job; the operator starts it at the right time",
      };
    case "neverKnown":
      return {
        what: `Ceph's maps have never had OSD ${answer.osd}, so nothing was wiped`,
        help: helpWithLostStore,
      };
    case "labelLost":
      return {
        what: `${visible(answer.device)} contains OSD ${answer.osd}, but has lost the label in its first block`,
        help: [
          orGiveUp(
            "keep it: ceph-bluestore-tool repair restores the label from its copies",
            "or replace the OSD",
            requestCommand("replace", answer.osd, namespace),
          ),
        ],
      };
    case "podVolume":
      return {
        what: `${visible(answer.device)} is used by a Pod, through the raw block volume ${visible(answer.volume)}`,
        help: "save what that Pod needs, and stop it; the operator then wipes the device",
      };
    case "stillInUse":
      return {
        what: `${visible(answer.device)} is in use by another process of the node`,
        help: "stop what uses it",
      };
  }
}

function sayAnswer(answer: Answer, namespace: string): ExitWords {
  switch (answer.code) {
    case "diskMissing": {
      const was = answer.device === "" ? "" : `; it was ${visible(answer.device)}`;
      return {
        what: `no device on node ${answer.node} contains OSD ${answer.osd} (uuid ${answer.uuid})${was}`,
        help: replaceIt("reattach the disk", answer.osd, namespace),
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
    case "metadataMissing":
    case "passphraseLost":
    case "passphraseWrong":
    case "vaultFailed":
    case "secretRefused":
    case "notOpened":
    case "notDestroyed":
    case "neverKnown":
    case "labelLost":
    case "podVolume":
    case "stillInUse":
      return sayOfVolumes(answer, namespace);
  }
}
