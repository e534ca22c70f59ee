import type { Deployment, Named, Stored } from "../../kube/index.ts";
import { unfitTrouble } from "../diagnosis/say-misfit.ts";
import type { SettingFields } from "../diagnosis/setting-fields.ts";
import type { Trouble } from "../diagnosis/trouble.ts";
import { selects } from "../pod/label-selector.ts";
import { podRefusal, refusedPodTrouble } from "./pod-refusal.ts";
import { restartBlockers } from "./restart-blockers.ts";
import type { RolloutAct, RolloutWorld } from "./roll-out.ts";

/**
 * For running daemons that all get the same change at once, without a roll-out: those whose new
 * Pods could not start, each with its trouble. `changes` contains their wanted and present
 * Deployments by any name.
 */
export async function blockedRestarts(
  { context: { namespace }, pods }: Pick<RolloutWorld, "context" | "pods">,
  act: Pick<RolloutAct, "kube" | "live">,
  changes: ReadonlyMap<
    string,
    { readonly wanted: Named<Deployment>; readonly found: Stored<Deployment> | undefined }
  >,
  fields: SettingFields,
): Promise<ReadonlyMap<string, Trouble>> {
  const daemons = [...changes].map(([daemon, change]) => ({ daemon, ...change }));
  const [first] = daemons;
  if (first === undefined) return new Map();
  const present = pods.find(({ metadata }) =>
    selects(first.found?.spec?.selector, metadata.labels),
  );
  const why = await podRefusal(act.kube, first, present);
  if (why !== undefined)
    return new Map(daemons.map(({ daemon }) => [daemon, refusedPodTrouble(why, fields)]));
  const states = daemons.map(({ daemon }) => ({
    daemon,
    lacks: "template" as const,
    isBack: true,
    serves: true,
    isAwaited: false,
  }));
  const blockers = [...(await restartBlockers(act, { namespace, pods, daemons, states }))];
  return new Map(
    blockers.flatMap(([daemon, { type, nodes }]) =>
      type === "spec" ? [[daemon, unfitTrouble(nodes, fields)] as const] : [],
    ),
  );
}
