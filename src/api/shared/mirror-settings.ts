import type { MirrorSchedule } from "../../ceph/commands/rbd-mirror.ts";
import { parseDuration } from "./duration.ts";
import type { PoolSpec } from "./pool-spec.ts";
import type { SpecProblem } from "./spec-problem.ts";

/** An entry of `snapshotSchedules`. */
export interface ScheduleSpec {
  readonly interval?: string | undefined;
  readonly startTime?: string | undefined;
}

const minutesIn: Readonly<Record<string, number>> = { "": 1, m: 1, h: 60, d: 1440 };

/** The minutes of an interval of RBD, such as `90m` or `1d`; undefined if it is invalid. */
function minutesOf(interval = ""): number | undefined {
  const [, count = "0", unit = ""] = /^(\d{1,6}) ?([mhd]?)$/.exec(interval.trim()) ?? [];
  return Number(count) * (minutesIn[unit] ?? 0) || undefined;
}

/** A time of day; undefined if it is invalid. RBD keeps its hours, minutes and zone, and ignores a date before it. */
function timeOf(text: string): { readonly text: string; readonly minutes: number } | undefined {
  const found = /^(?:\d{4}-\d\d-\d\d[T ])?([01]?\d|2[0-3]):([0-5]\d)(?::[0-5]\d)?(?:(Z)|([+-])([01]\d):?([0-5]\d)?)?$/.exec(text.trim());
  if (found === null) return undefined;
  const [, hours = "", minutes = "", utc, sign = utc && "+", zoneHours = "00", zoneMinutes = "00"] = found;
  const offset = (sign === "-" ? -1 : 1) * (Number(zoneHours) * 60 + Number(zoneMinutes));
  return {
    text: `${hours.padStart(2, "0")}:${minutes}:00${sign === undefined ? "" : `${sign}${zoneHours}:${zoneMinutes}`}`,
    // the number by which Ceph compares start times
    minutes: Number(hours) * 60 + Number(minutes) + ((offset + 1440) % 1440),
  };
}

/** A valid schedule of a pool or RADOS namespace as Ceph takes it. */
export function mirrorScheduleOf({ interval, startTime = "" }: ScheduleSpec): MirrorSchedule {
  return { interval: `${minutesOf(interval) ?? 0}m`, start_time: timeOf(startTime)?.text ?? null };
}

/** Equal for schedules that Ceph takes for the same one, such as `24h` and `1d`. */
export function scheduleKey({ interval, start_time }: MirrorSchedule): string {
  return `${minutesOf(interval) ?? interval} ${timeOf(start_time ?? "")?.minutes ?? ""}`;
}

/** The problems of the schedules of a pool or RADOS namespace. */
export function mirrorScheduleProblems(schedules: readonly ScheduleSpec[] = []): SpecProblem[] {
  return schedules.flatMap(({ interval, startTime }, index) => {
    const field = `mirroring.snapshotSchedules[${index}]`;
    const problems: SpecProblem[] = [];
    if (minutesOf(interval) === undefined)
      problems.push({ field: `${field}.interval`, value: interval, message: "it must be a number with the unit m, h or d, such as 24h" });
    if (startTime && timeOf(startTime) === undefined)
      problems.push({
        field: `${field}.startTime`,
        value: startTime,
        message: "it must be a time of day, such as 14:00 or 14:00:00-05:00",
      });
    return problems;
  });
}

/** The problem of `statusCheck`. */
export function statusCheckProblems(statusCheck: PoolSpec["statusCheck"]): SpecProblem[] {
  const value = statusCheck?.mirror?.interval;
  if (!value || parseDuration(value) !== undefined) return [];
  return [{ field: "statusCheck.mirror.interval", value, message: "it must be a duration with a unit, such as 60s" }];
}

/** Whether the status reports mirroring, and the milliseconds after which it is to be refreshed if the spec says so. */
export function statusCheckOf(statusCheck: PoolSpec["statusCheck"]): { readonly isOn: boolean; readonly everyMs: number | undefined } {
  const { disabled, interval } = statusCheck?.mirror ?? {};
  const everyMs = disabled === true ? undefined : parseDuration(interval ?? "");
  // each check starts processes
  return { isOn: disabled !== true, everyMs: everyMs ? Math.max(5000, everyMs) : undefined };
}
