import type { MirrorStatus } from "../../api/shared/mirror-status-schema.ts";
import type { RbdPlace } from "../../ceph/commands/rbd.ts";
import type { MirrorInfo, MirrorSchedule, PoolReport } from "../../ceph/commands/rbd-mirror.ts";

const healths = ["OK", "WARNING", "ERROR"] as const;

/**
 * The status fields of a pool or RADOS namespace, with the health that `rbd mirror pool status`
 * shows. They contain no key.
 */
export function mirrorStatusOf(
  place: RbdPlace,
  { mode, site_name, peers, states }: MirrorInfo,
  {
    reports,
    schedules,
  }: { readonly reports: readonly PoolReport[]; readonly schedules: readonly MirrorSchedule[] },
): MirrorStatus {
  const callouts = reports.flatMap((report) => Object.values(report.callouts ?? {}));
  const levels = callouts.map(({ level }) => ["warning", "error"].indexOf(level) + 1);
  const ofDaemons = Math.max(reports.some(({ leader }) => leader === true) ? 0 : 1, ...levels);
  const ofImages = Math.max(
    0,
    ...Object.keys(states).map((state) =>
      state === "error" ? 2 : ["replaying", "stopped"].includes(state) ? 0 : 1,
    ),
  );
  const details = [...new Set(callouts.map(({ text }) => text))].sort().join("; ");
  const items = schedules.map(({ interval, start_time }) =>
    start_time === null ? { interval } : { interval, start_time },
  );
  return {
    mirroringStatus: {
      summary: {
        health: healths[Math.max(ofDaemons, ofImages)],
        daemon_health: healths[ofDaemons],
        image_health: healths[ofImages],
        states,
      },
      ...(details === "" ? {} : { details }),
    },
    mirroringInfo: { mode, site_name, peers: peers.map(({ access: _access, ...peer }) => peer) },
    snapshotScheduleStatus: { snapshotSchedules: items.length === 0 ? [] : [{ ...place, items }] },
  };
}
