import { createTextReader, silentLogger } from "../../../library/kube/index.ts";
import type { Ceph } from "../../../operator/ceph/ceph.ts";
import { boundTo } from "../../../operator/daemons/pod/pods.ts";
import { version } from "../../../operator/version.ts";
import { reachCeph } from "../../cluster/ceph.ts";
import { chooseNamespace, refuseExternal } from "../../cluster/clusters.ts";
import { type Connection, withKubernetes } from "../../cluster/connect.ts";
import { sayGap } from "../../cluster/look.ts";
import type { Io } from "../../frame/command.ts";
import { formatJson, printable } from "../../frame/printable.ts";
import { SettingsError, type Switches, type Texts } from "../../frame/read-flags.ts";
import { plainScreen, screenOf, wrap } from "../../frame/terminal.ts";
import { formatDisks, hasProblem, summarizeDisks, unusedDisks, usedDisks } from "./list.ts";
import { type DiskWorld, observeDisks } from "./observe.ts";

type DiskFlags = Texts<"namespace" | "kubeconfig" | "context" | "output"> &
  Switches<"problems"> & { readonly node: readonly string[] };

/** Runs `jackdaw disks`; resolves to the exit code: 2 if Ceph has not answered everything. */
export function runDisks(flags: DiskFlags, io: Io): Promise<number> {
  return withKubernetes(flags, io, async (connection) => {
    const namespace = await chooseNamespace(connection, flags.namespace);
    await refuseExternal(connection.kube, namespace);
    const ceph = await reachCeph(connection, namespace);
    const world = await observeWithLogs(connection, ceph, namespace, flags.node);
    const { used, unused } = disksOn(flags.node, world);
    if (ceph === undefined && used.length + unused.length === 0)
      throw new SettingsError(
        `namespace ${namespace} has no Ceph cluster with mons; choose another with -n`,
      );
    const note = (text: string) =>
      io.stderr.write(`${wrap(printable(text), screenOf(io.stderr, io.env).width)}\n`);
    const listed = flags.problems ? used.filter(hasProblem) : used;
    if (flags.output === "json") io.print(formatJson({ used: listed, unused }));
    else if (used.length + unused.length > 0 || flags.node.length > 0) {
      // Scripts read the rows, so a pipe gets each disk on one line, and no summary.
      const screen = io.stdout.isTTY
        ? screenOf(io.stdout, io.env)
        : { ...plainScreen, width: Number.POSITIVE_INFINITY };
      io.print(formatDisks(listed, unused, screen, flags.output === "wide"));
      note(summarizeDisks(used, unused));
    } else
      note(
        `Namespace ${namespace} has no OSDs, and no disk is known to be refused. Only those that spec.storage selects become OSDs; loop devices and logical volumes must be listed in devices.`,
      );
    const [gap] = world.gaps;
    if (gap !== undefined)
      note(`The list is missing the disks that Rook has skipped: ${sayGap(gap)}`);
    if (world.smart?.gap !== undefined)
      note(`The list is missing SMART verdicts: ${world.smart.gap}`);
    if (world.silence === undefined) return 0;
    note(`The list is missing what only Ceph knows: ${world.silence}`);
    return 2;
  });
}

async function observeWithLogs(
  connection: Connection,
  ceph: Ceph | undefined,
  namespace: string,
  nodes: readonly string[],
) {
  // the API server waits long for the kubelet of a dead node
  const reader = createTextReader({
    ...connection,
    log: silentLogger,
    userAgent: `jackdaw/${version}`,
    patienceMs: 5000,
  });
  try {
    return await observeDisks(
      { ...connection, kube: connection.kube, reader, namespace },
      ceph,
      nodes,
    );
  } finally {
    await reader.close();
  }
}

/**
 * The disks of these nodes, or all. @throws SettingsError for a node that has neither an OSD nor an
 * inspection
 */
function disksOn(nodes: readonly string[], world: DiskWorld) {
  const used = usedDisks(world);
  const unused = unusedDisks(world);
  const known = new Set([
    ...[...used, ...unused].map(({ node }) => node),
    ...world.jobs.map((job) => boundTo(job)),
  ]);
  const unknown = nodes.find((node) => !known.has(node));
  if (unknown !== undefined)
    throw new SettingsError(
      `--node is ${JSON.stringify(unknown)}, which has neither an OSD nor an inspected disk; leave it out to see the nodes`,
    );
  const isAsked = ({ node = "" }: { readonly node: string | undefined }) =>
    nodes.length === 0 || nodes.includes(node);
  return { used: used.filter(isAsked), unused: unused.filter(isAsked) };
}
