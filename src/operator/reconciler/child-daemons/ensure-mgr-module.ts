import { enableMgrModule } from "../../ceph/commands/mgr.ts";
import { failureOf } from "../../ceph/or-undefined.ts";
import type { Act, ChildWorld } from "../pass/pass.ts";

/** Whether a module of the mgr answers commands. `why` is a clause about the module. */
export type ModuleState =
  { readonly state: "running" | "starting" } | { readonly state: "refused"; readonly why: string };

/**
 * Enables a module that an object needs, unless the CephCluster disables it. The module stays
 * enabled after the object is deleted.
 */
export async function ensureMgrModule(
  { cluster, ceph: { status } }: ChildWorld,
  { ceph }: Act,
  module: string,
): Promise<ModuleState> {
  if (
    cluster.spec.mgr?.modules?.some(({ name, enabled }) => name === module && enabled !== true) ===
    true
  )
    return { state: "refused", why: "mgr.modules of the CephCluster disables it" };
  if (!status.mgrmap.available) return { state: "starting" };
  if (status.mgrmap.modules.includes(module)) return { state: "running" };
  const error = await failureOf(enableMgrModule(ceph, module), "ENOENT");
  if (error === undefined) return { state: "starting" };
  return { state: "refused", why: error.words };
}
