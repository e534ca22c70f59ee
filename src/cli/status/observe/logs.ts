// What only logs say. They are read only when something is wrong, and their text is only shown.

import { lastWords, tellingLines } from "../../../daemons/diagnosis/last-words.ts";
import { withoutSecrets } from "../../../daemons/diagnosis/secret-shapes.ts";
import { isKubeError, namespaceOf, type Pod, type Stored } from "../../../kube/index.ts";
import { type Look, read } from "../look.ts";
import { shorten } from "../shorten.ts";

/** The most Pods of one sort whose logs are read: each costs a request. */
export const mostRead = 8;
const mostBytes = 1024 * 1024;
/** Characters of a log's entry that are read. */
export const longestRead = 2000;

/**
 * The prefix of an entry of Rook, with its level and its logger, and that of Kubernetes' libraries
 * and the drivers, with its level.
 */
export const goPrefix =
  /^(?:\d{4}-\d\d-\d\d [\d:.]+ ([A-Z]) \| (?=([\w-]+)?)|([A-Z])\d{4} [\d:.]+ +\d+ \S+\] )/;
export const levelOf = (line: string) =>
  goPrefix
    .exec(line)
    ?.slice(1)
    .findLast((part) => part?.length === 1);
/** The line with which a program crashes. Only stack traces and dumps follow it. */
const crash = /FAILED ceph_assert|ceph_abort_msg|^\s*what\(\): |^panic: |^fatal error: /;
/** The traces of a shell, and the frames in those of Python, Go and Ceph. */
const trace =
  /^(\++ |\s+File "|\s{4}|\t|goroutine \d| ?\d+: | ceph version | NOTE: a copy|--- |\s*\d+\/ ?\d+ \w+$)/;

/** The prefix of the errors that Ceph logs at level 0, where they would pass for remarks. */
const quietError =
  /^.{0,80}? [0-9a-f]{6,} +0 (?=.*(?:ERROR|osd_max_markdown_count|ignoring fsid|unexpected key))/;

/** The parts of a log. An older error of a program that still runs may be over. */
const runs = {
  present: "previous=false",
  previous: "previous=true",
  recent: "sinceSeconds=1800",
} as const;

/**
 * The last lines of a container's log. A missing right is a gap; a log that is gone, or on a lost
 * node, is none.
 */
export async function tailOf(
  look: Look,
  pod: Pod,
  container: string | undefined,
  tailLines: number,
  which: keyof typeof runs = "present",
): Promise<string[]> {
  if (look.reader === undefined || container === undefined) return [];
  const query = `container=${container}&${runs[which]}&tailLines=${tailLines}&limitBytes=${mostBytes}`;
  const asking = look.reader.read(
    `/api/v1/namespaces/${namespaceOf(pod)}/pods/${pod.metadata.name}/log?${query}`,
    "read a log",
  );
  const unlessGone = (error: unknown) =>
    isKubeError(error) && error.code !== "forbidden" ? "" : Promise.reject(error);
  const log = (await read(look, asking.catch(unlessGone), "the errors in the logs of Pods")) ?? "";
  return log.split("\n").flatMap((line) => (line.trim() === "" ? [] : line.slice(0, longestRead)));
}

export const shown = (line: string) => shorten(withoutSecrets(line.replace(goPrefix, "")));

/**
 * A log that ends with the signal that has killed its program, together with the thread and the
 * function, which follow in later lines.
 */
function untilSignal(lines: readonly string[]): readonly string[] {
  const at = lines.findLastIndex((line) => line.includes("*** Caught signal"));
  if (at < 0) return lines;
  const after = lines.slice(at, at + 20).join("\n");
  const [signal] = /Caught signal \([\w ]+\)/.exec(after) ?? [];
  return [
    ...lines.slice(0, at).filter((line) => !/Caught signal|in thread /.test(line)),
    `${signal}${placeInStack(after)}`,
  ];
}

/**
 * Where a stack trace of Ceph has begun, such as ` in thread safe_timer, in Monitor::tick`; empty
 * if it has no names.
 */
export function placeInStack(stack: string): string {
  const [, thread] = /thread_name:(\S+)/.exec(stack) ?? [];
  const [, frame] = /\((?!ceph::__ceph_a|std::|boost::)(\w+(?:::~?\w+)+)\(/.exec(stack) ?? [];
  return `${thread === undefined ? "" : ` in thread ${thread}`}${frame === undefined ? "" : `, in ${frame}`}`;
}

/** The lines before a program's end that may say why it has ended. */
function endOf(lines: readonly string[]): string {
  const at = lines.findLastIndex((line) => crash.test(line));
  const told = (at < 0 ? untilSignal(lines) : lines.slice(0, at + 1)).filter(
    (line) => !trace.test(line) && !/[ID]/.test(levelOf(line) ?? ""),
  );
  // the path of Ceph's source would fill the screen, and a wrapped error of Go has its cause at the
  // end
  const short = (line: string) => line.replace(/^.{120,}?: (?=.{60,200}$)/, "… ");
  return told
    .slice(-30)
    .map((line) => line.replace(quietError, ""))
    .map((line) =>
      levelOf(line) === undefined
        ? withoutSecrets(line.replace(/\/\S*\/(?=\w+\.(?:cc|h): )/, ""))
        : short(shown(line)),
    )
    .join("\n");
}

/**
 * The Pods, in the first of which the end of the log stands in for a termination message without
 * any error.
 */
export async function withLastWords(
  look: Look,
  pods: readonly Stored<Pod>[],
): Promise<Stored<Pod>[]> {
  const all = pods.map((pod) => ({ pod, container: failedIn(pod) }));
  const asked = new Set(all.filter(({ container }) => container !== undefined).slice(0, mostRead));
  return Promise.all(
    all.map(async (each) => {
      if (!asked.has(each)) return each.pod;
      const pod = structuredClone(each.pod);
      // the sidecars of a driver end because it does, and stand before it
      pod.status?.containerStatuses?.sort(
        (a, b) => Number(b.name.endsWith("plugin")) - Number(a.name.endsWith("plugin")),
      );
      const { name, state, lastState } = failedIn(pod) ?? {};
      // a crash of Ceph ends with some hundred lines about its threads and log levels
      const lines = await tailOf(
        look,
        pod,
        name,
        400,
        state?.terminated === undefined ? "previous" : "present",
      );
      if (lines.length > 0)
        Object.assign(state?.terminated ?? lastState?.terminated ?? {}, {
          message: name === "provision" ? errorsOfPreparing(lines) : endOf(lines),
        });
      return pod;
    }),
  );
}

function failedIn({ status }: Pod) {
  return [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])].find(
    ({ ready, state, lastState }) => {
      const ended = state?.terminated ?? lastState?.terminated;
      const hasFailed = ended?.exitCode !== 0 || state?.waiting?.reason === "CrashLoopBackOff";
      const saysNothing =
        lastWords(ended?.message) === undefined ||
        /failed (to run )?ceph-volume/.test(ended?.message ?? "");
      return (
        !ready && ended !== undefined && hasFailed && saysNothing && ended.reason !== "OOMKilled"
      );
    },
  );
}

/**
 * Rook ends only with the exit status of ceph-volume, whose error is among its debug lines, before
 * a long rollback. An empty disk has no label.
 */
export function errorsOfPreparing(lines: readonly string[]): string {
  const bare = lines
    .filter((line) => levelOf(line) !== "I" && !/read label|bdev.label|unparsable uuid/.test(line))
    .map((line) =>
      line
        .replace(goPrefix, "")
        .replace(/^(exec: |cephosd: )?(\[.*?\]\[ceph_volume\S*\]\[\w+ *\] )?/, ""),
    );
  return (
    tellingLines(bare.filter((line) => !trace.test(line)).join("\n"))
      .map(shown)
      .join("\n") || endOf(lines)
  );
}

/** The last line in the log of a Pod that still runs. */
export async function lastLineOf(look: Look, pod: Stored<Pod>): Promise<string | undefined> {
  const last = (await tailOf(look, pod, pod.spec?.containers[0]?.name, 5)).at(-1);
  return last && shown(last);
}

/** The most telling recent error of a daemon that still runs; undefined if it has logged none. */
export async function lastErrorOf(look: Look, pod: Stored<Pod>): Promise<string | undefined> {
  const lines = await tailOf(look, pod, pod.spec?.containers[0]?.name, 200, "recent");
  // its other lines would push the errors out
  const errors = lines.flatMap((line) => tellingLines(endOf([line])));
  const words = lastWords(errors.join("\n"));
  return words && shorten(words);
}

/**
 * The state that a mon has last logged, such as `probing`, and the epoch of its monmap, or 0 if
 * that line lacks it.
 */
export async function stateOfMon(
  look: Look,
  pod: Stored<Pod>,
): Promise<{ state: string; epoch: number } | undefined> {
  const log = (await tailOf(look, pod, pod.spec?.containers[0]?.name, 200, "recent")).join("\n");
  const [, state, epoch = 0] =
    [
      ...log.matchAll(
        / mon\.[\w-]+@-?\d+\((probing|synchronizing|electing|leader|peon)\)(?: e(\d+))?/g,
      ),
    ].at(-1) ?? [];
  return state === undefined ? undefined : { state, epoch: Number(epoch) };
}

/** The recent errors in a log of a driver or its sidecars. */
export async function errorsOfContainer(
  look: Look,
  pod: Stored<Pod>,
  container: string,
): Promise<string[]> {
  const lines = await tailOf(look, pod, container, 500, "recent");
  return lines
    .filter((line) => /[EW]/.test(levelOf(line) ?? ""))
    .map((line) => withoutSecrets(line.replace(goPrefix, "")));
}

/** How Rook says that it leaves a device out. */
const skipping =
  /: (?:skipping (?:device|osd|partition|since|OSD conf)|(?:partition|logical volume|loop device) "\S+" is not picked)/;

/**
 * Rook's reasons in the log of a prepare Pod, without those for drives and mapped volumes. They
 * come before the long output of ceph-volume.
 */
export async function skipsOf(look: Look, pod: Pod): Promise<string[]> {
  const lines = await tailOf(look, pod, "provision", 20_000);
  return lines
    .filter((line) => skipping.test(line) && !/"(rbd|nbd|sr|zram)\d/.test(line))
    .map((line) => shown(line).replace(/^\w+: /, ""));
}
