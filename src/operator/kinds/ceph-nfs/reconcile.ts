import { type CephNFS, serversOf } from "../../api/ceph-nfs/ceph-nfs.ts";
import { observeDaemons } from "../../reconciler/child-daemons/child-daemons.ts";
import { ensureDaemons } from "../../reconciler/child-daemons/ensure-daemons.ts";
import { ensureMgrModule } from "../../reconciler/child-daemons/ensure-mgr-module.ts";
import { ensureServices } from "../../reconciler/child-daemons/ensure-services.ts";
import { removeSurplusDaemons } from "../../reconciler/child-daemons/remove-daemons.ts";
import type { OwnStatus } from "../../reconciler/child-work.ts";
import { asRemark } from "../../reconciler/pass/findings.ts";
import { done } from "../../reconciler/pass/outcome.ts";
import type { Act } from "../../reconciler/pass/pass.ts";
import { isDone, type StepResult, type Steps } from "../../reconciler/pass/steps.ts";
import { nfsServers, nfsService } from "./build.ts";
import { explainNfs } from "./explain.ts";
import type { NfsReason } from "./reasons.ts";
import { ensureSharedObjects, forgetServer, type World } from "./shared-objects.ts";

/**
 * Runs all steps in order: what the servers share in Ceph, the servers with their Services, and the
 * mgr's module for exports.
 */
export async function reconcileNfs(
  world: World,
  act: Act,
  { run }: Steps<NfsReason>,
): Promise<OwnStatus<CephNFS>> {
  const { object, name } = world;
  const servers = nfsServers(name);
  const seen = await observeDaemons(world, act, servers);
  const services = serversOf(object).map((id) => nfsService(seen.context, object, id));

  const shared = await run("shared objects", () => ensureSharedObjects(world, act));
  // a server that restarts without the pool does not come back
  if (isDone(shared)) await run("servers", () => ensureDaemons(world, act, servers, { seen }));
  await run("services", () => ensureServices(world, act, services));
  await run("surplus servers", () =>
    removeSurplusDaemons(world, act, servers, (id) => forgetServer(world, act, id)),
  );
  await run("mgr module", () => ensureModule(world, act));
  return {};
}

/** Servers serve their exports without the module, so Ready does not wait for it. */
async function ensureModule(world: World, act: Act): Promise<StepResult<never, NfsReason>> {
  const module = await ensureMgrModule(world, act, "nfs");
  return {
    outcome: done,
    findings:
      module.state === "refused"
        ? [asRemark(explainNfs({ type: "noModule", why: module.why }))]
        : [],
  };
}
