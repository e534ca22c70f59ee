import { createTextReader, silentLogger } from "../../../library/kube/index.ts";
import { version } from "../../../operator/version.ts";
import { reachCeph } from "../../cluster/ceph.ts";
import { chooseNamespace } from "../../cluster/clusters.ts";
import { type Connection, withKubernetes } from "../../cluster/connect.ts";
import type { Io } from "../../frame/command.ts";
import { printable } from "../../frame/printable.ts";
import { SettingsError, type Texts } from "../../frame/read-flags.ts";
import { saySize, screenOf, wrap } from "../../frame/terminal.ts";
import { checkCluster } from "../../installation/check-cluster.ts";
import { writeArchive } from "./archive.ts";
import { collectReport, type Report } from "./collect.ts";
import { findingsOf } from "./findings.ts";

/**
 * Runs `jackdaw report`. Resolves to 0 also if parts are missing.
 *
 * @throws SettingsError, ConfigurationError, KubeError if it can reach no API server, or cannot
 *   write the file
 */
export async function runReport(
  flags: Texts<"namespace" | "kubeconfig" | "context" | "write" | "log-lines">,
  io: Pick<Io, "env" | "print" | "stdout">,
): Promise<number> {
  const lines = flags["log-lines"] ?? "2000";
  if (!/^\d{1,6}$/.test(lines))
    throw new SettingsError(
      `--log-lines is "${lines}"; it must be a number such as 2000, or 0 for no logs`,
    );
  return withKubernetes(flags, { env: io.env, agent: "jackdaw-report" }, async (connection) => {
    const time = new Date(connection.clock.now());
    const folder = `jackdaw-report-${time.toISOString().slice(0, 19).replaceAll(/[-:]/g, "").replace("T", "-")}`;
    const file = flags.write ?? `${folder}.tar.gz`;
    const report = await reportOn(
      connection,
      await chooseNamespace(connection, flags.namespace),
      Number(lines),
    );
    const bytes = await writeArchive(file, report, folder, time);
    return io.print(
      explainReport(report, `${file} (${saySize(bytes)})`, screenOf(io.stdout, io.env).width),
    );
  });
}

async function reportOn(
  connection: Connection,
  namespace: string,
  logLines: number,
): Promise<Report> {
  const { kube, credentials } = connection;
  // the API server waits long for the kubelet of a dead node
  const reader = createTextReader({
    credentials,
    log: silentLogger,
    userAgent: `jackdaw-report/${version}`,
    patienceMs: 10_000,
  });
  try {
    const { authorization = "" } = await credentials.headers();
    const ownSecrets = [authorization.replace(/^\w+ /, "")];
    return await collectReport({
      kube,
      reader,
      namespace,
      logLines,
      ...findingsOf(
        {
          ...connection,
          kube,
          reader,
          namespace,
          pause: (ms) => connection.clock.sleep(ms),
        },
        (operator) => checkCluster(connection, reader, namespace, operator, connection.connector),
      ),
      ownSecrets,
      reachCeph: () => reachCeph(connection, namespace),
    });
  } finally {
    await reader.close();
  }
}

const mostNamed = 5;

function explainReport({ missing }: Report, file: string, width: number): string {
  const more =
    missing.length > mostNamed
      ? [`  and ${missing.length - mostNamed} more; see missing.txt in the archive`]
      : [];
  const lacks =
    missing.length === 0
      ? []
      : [
          "It does not contain:",
          ...missing.slice(0, mostNamed).map((line) => wrap(printable(line), width, "  ", "    ")),
          ...more,
        ];
  const advice =
    "Secrets are withheld, but it lists nodes, addresses, pools, buckets and users. Look through it before you publish it.";
  return `${[`Wrote ${file}`, ...lacks, wrap(advice, width)].join("\n")}\n`;
}
