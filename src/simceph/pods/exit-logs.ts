/** The prefix of an error in a daemon's log. */
const at = "debug 2026-11-23T12:00:00.000+0000 7f43ad6a8b40 -1";
const removed =
  "mon.b@-1(???) e1 not in monmap and have been in a quorum before; must have been removed";
const refused =
  "monclient(hunting): handle_auth_bad_method server allowed_methods [2] but i only support [2]";

/** How the logs of daemons end that exit by themselves, as with Ceph 18.2.7. */
export const exitLogs = {
  /** A mon that was removed from the monmap. */
  removedMon: `${at} ${removed}\n${at} mon.b@-1(???) e1 commit suicide!\n${at} failed to initialize\n`,
  /** A mon whose store is damaged. */
  brokenStore: (mon: string) =>
    `${at} error opening mon data directory at '/var/lib/ceph/mon/ceph-${mon}': (22) Invalid argument\n`,
  /** A daemon whose key the mons do not accept. */
  refusedKey: `${at} ${refused}\nfailed to fetch mon config (--no-mon-config to skip)\n`,
  /** An OSD whose place in the CRUSH map the mons do not accept. */
  refusedPlace: `${at} osd.0 0 init unable to update_crush_location: (22) Invalid argument\n`,
} as const;
