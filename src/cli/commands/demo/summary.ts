import type { UpgradeReport } from "./show-upgrade.ts";

/** What the demo has done to the cluster, and what has become of it, one fact in a line. */
export function summarize({ deletedPod, takeover }: UpgradeReport, bucket: string): string {
  const lines: string[] = [];
  if (takeover !== undefined) {
    const { daemons, upgraded, changed } = takeover;
    lines.push(
      "Killed:   the operator, in the middle of the upgrade, with all that it had in memory.",
      "Wiped:    the status of the CephCluster.",
      `Resumed:  a new operator found ${upgraded} of ${daemons} daemons with the new image, and changed ${changed}.`,
    );
  }
  if (deletedPod !== undefined) lines.push(`Deleted:  Pod ${deletedPod}, which came back.`);
  lines.push(`Done:     Ceph is upgraded and Ready, and has the bucket ${bucket}.`);
  return lines.join("\n");
}
