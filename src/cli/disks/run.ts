import { asStored } from "../../kube/index.ts";
import type { Io } from "../command.ts";
import { chooseNamespace, reachCeph, withKubernetes } from "../connect.ts";
import { formatJson, printable } from "../printable.ts";
import { SettingsError, type Texts } from "../read-flags.ts";
import { screenOf, wrap } from "../terminal.ts";
import { formatDisks, unusedDisks, usedDisks } from "./list.ts";
import { observeDisks } from "./observe.ts";

/** Runs `jackdaw disks`; resolves to the exit code: 2 if Ceph has not answered everything. */
export function runDisks(flags: Texts<"namespace" | "kubeconfig" | "context" | "output">, io: Io): Promise<number> {
  return withKubernetes(flags, io, async (connection) => {
    const namespace = await chooseNamespace(connection, flags.namespace);
    const ceph = await reachCeph(connection, namespace);
    const world = await observeDisks(asStored(connection.kube), ceph, namespace);
    const [used, unused] = [usedDisks(world), unusedDisks(world)];
    if (ceph === undefined && used.length + unused.length === 0)
      throw new SettingsError(`namespace ${namespace} has no Ceph cluster with mons; choose another with -n`);
    const note = (text: string) => io.stderr.write(`${wrap(printable(text), screenOf(io.stderr, io.env).width)}\n`);
    if (flags.output === "json") io.print(formatJson({ used, unused }));
    else if (used.length + unused.length > 0) io.print(formatDisks(used, unused, screenOf(io.stdout, io.env), flags.output === "wide"));
    else
      note(`Namespace ${namespace} has no OSDs, and the operator has refused no disk. It inspects only those that spec.storage selects.`);
    if (world.silence === undefined) return 0;
    note(`The list lacks what only Ceph knows: ${world.silence}`);
    return 2;
  });
}
