/** Some of the about 100 subsystems whose log levels a crash dump lists. */
const subsystems = [
  "osd",
  "filestore",
  "journal",
  "monc",
  "paxos",
  "auth",
  "crypto",
  "bluestore",
  "bluefs",
  "bdev",
  "rocksdb",
  "mgrc",
] as const;

/**
 * The log of a Ceph daemon that crashes with these words, as after a failed assertion. Ceph dumps
 * its recent events and log levels after the words, so the end of the log that the kubelet reports
 * does not contain them (seen with 18.2.7).
 */
export function crashDump(words: string): string {
  const levels = Array.from(
    { length: 120 },
    (_, index) => `   1/ 5 ${subsystems[index % subsystems.length] ?? ""}`,
  );
  return [
    words,
    "*** Caught signal (Aborted) **",
    "--- begin dump of recent events ---",
    `debug     -1> 2026-11-23T12:00:00.000+0000 7f64f52b66c0 -1 ${words}`,
    "--- logging levels ---",
    ...levels,
    "  -2/-2 (syslog threshold)",
    "  99/99 (stderr threshold)",
    "--- pthread ID / name mapping for recent threads ---",
    "  7f64f52b66c0 / ceph-osd",
    "  max_recent     10000",
    "  max_new          100",
    "  log_file /var/lib/ceph/crash/2026-11-23T12:00:00.000000Z_94123880-2c21-451f-9bd1-16c252a397ec/log",
    "--- end dump of recent events ---",
    "",
  ].join("\n");
}
