import { readAnswer } from "../../../../daemons/diagnosis/script-answer.ts";
import { isOwnedBy, type Job, type Pod } from "../../../../kube/index.ts";
import { type DeviceRefusal, refusalCodes } from "./device-refusal.ts";

/** What a prepare Job found on its node. */
export interface Findings {
  readonly osds: readonly {
    readonly id: number;
    /** The beginning of the uuid; the whole uuid from an older Job. */
    readonly uuid: string;
    /** Undefined if it did not fit in the answer: the OSD finds its device by the label. */
    readonly device: string | undefined;
    readonly deviceClass: string;
  }[];
  readonly refused: readonly { readonly device: string; readonly refusal: DeviceRefusal }[];
  /** Number of refused devices that did not fit in the answer. */
  readonly more: number;
  /** When the Job inspected the node, in milliseconds since 1970. */
  readonly at: number;
}

/** The request to a prepare Job, as in its container. */
export function askedOf(job: Job): string | undefined {
  return job.spec?.template.spec?.containers[0]?.env?.find((e) => e.name === "WANTED")?.value;
}

/** The answer from the Job's Pod; undefined if the Job has not answered yet or the answer is lost. */
export function findingsOf(job: Job, pods: readonly Pod[]): Findings | undefined {
  for (const pod of pods) {
    if (!isOwnedBy(pod, job.metadata.uid)) continue;
    const ended = pod.status?.containerStatuses?.[0]?.state?.terminated;
    if (ended?.exitCode !== 0) continue;
    const parsed = parseFindings(ended.message ?? "");
    // the clock of the node may be wrong; the time of the Job comes from the control plane
    if (parsed !== undefined) return { ...parsed, at: Date.parse(job.status?.completionTime ?? ended.finishedAt ?? "") || 0 };
  }
  return undefined;
}

/** Parses `{"osds": [[id, uuid, device?, class?]], "refused": [[device, code, arguments…]], "more": n}`; undefined for any other text. */
export function parseFindings(text: string): Omit<Findings, "at"> | undefined {
  try {
    const raw = JSON.parse(text) as { osds: [number, string, string?, string?][]; refused: [string, string, ...string[]][]; more?: number };
    const refused = raw.refused.flatMap(([device, code, ...given]) => {
      const refusal = readAnswer(refusalCodes, code, given);
      return refusal === undefined ? [] : [{ device, refusal }];
    });
    // an older script answered with text: the operator inspects the node again
    if (refused.length < raw.refused.length) return undefined;
    return {
      osds: raw.osds.map(([id, uuid, device, deviceClass = ""]) => ({ id, uuid, device, deviceClass })),
      refused,
      more: raw.more ?? 0,
    };
  } catch {
    return undefined;
  }
}
