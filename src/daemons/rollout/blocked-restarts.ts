import type { Deployment, Named, Stored } from "../../kube/index.ts";
import { unfitTrouble } from "../diagnosis/say-misfit.ts";
import type { SettingFields } from "../diagnosis/setting-fields.ts";
import type { Trouble } from "../diagnosis/trouble.ts";
import { refusedPodTrouble } from "./explain-refusal.ts";
import { podRefusals } from "./pod-refusal.ts";
import { restartBlockers } from "./restart-blockers.ts";
import type { RolloutAct, RolloutWorld } from "./world.ts";

/**
 * For running daemons that all get the same change at once, without a roll-out: those whose new
 * Pods could not start, each with its trouble. `changes` contains their wanted and present
 * Deployments by any name.
 */
export async function blockedRestarts(
  world: Pick<RolloutWorld, "context" | "deployments" | "pods">,
  act: Pick<RolloutAct, "kube" | "live">,
  changes: ReadonlyMap<
    string,
    { readonly wanted: Named<Deployment>; readonly found: Stored<Deployment> | undefined }
  >,
  fields: SettingFields,
): Promise<ReadonlyMap<string, Trouble>> {
  const daemons = [...changes].map(([daemon, change]) => ({ daemon, ...change }));
  const refusals = await podRefusals(world, act, daemons, () => "the same change");
  const states = daemons.map(({ daemon }) => ({
    daemon,
    lacks: "template" as const,
    isBack: true,
    serves: true,
    isAwaited: false,
  }));
  const { namespace } = world.context;
  const blockers = await restartBlockers(act, { namespace, pods: world.pods, daemons, states });
  return new Map([
    ...[...blockers].flatMap(([daemon, blocker]) =>
      blocker.type === "spec" ? [[daemon, unfitTrouble(blocker.nodes, fields)] as const] : [],
    ),
    ...[...refusals].map(([daemon, why]) => [daemon, refusedPodTrouble(why, fields)] as const),
  ]);
}
