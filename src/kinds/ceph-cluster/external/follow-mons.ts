import { quorumStatus } from "../../../ceph/commands/mon.ts";
import { msgr1Port } from "../../../ceph/mon-host.ts";
import {
  type ExternalImport,
  type ExternalMon,
  formatExternalMons,
  monsOfMap,
} from "../../../daemons/external-import.ts";
import { ConfigMap } from "../../../kube/index.ts";
import type { Act } from "../pass/act.ts";
import { names } from "../pass/names.ts";
import { done, type StepResult } from "../pass/outcome.ts";
import type { World } from "../pass/world.ts";

/**
 * Keeps the imported list of mons equal to the monmap, so that one imported mon becomes all, and a
 * replaced mon is found after a restart. It changes only that list: the ConfigMap stays the user's.
 */
export async function followMons(
  { context }: World,
  act: Act,
  imported: ExternalImport,
): Promise<StepResult<readonly ExternalMon[]>> {
  const { monmap } = await quorumStatus(act.ceph);
  const prefersMsgr2 =
    context.spec.network.requiresMsgr2 || imported.mons.every(({ port }) => port !== msgr1Port);
  const mons = monsOfMap(monmap, { prefersMsgr2 });
  const data = formatExternalMons(mons);
  if (mons.length > 0 && data !== formatExternalMons(imported.mons)) {
    const { uid, resourceVersion } = imported.endpoints.metadata;
    const key = { namespace: context.namespace, name: names.endpoints };
    await act.kube.mergePatch(ConfigMap, key, {
      metadata: { uid, resourceVersion },
      data: { data },
    });
    act.log.info("followed the mons of the external cluster", { ...key, mons: data });
  }
  return { outcome: done, found: mons };
}
