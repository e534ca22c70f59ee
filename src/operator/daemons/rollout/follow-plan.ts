import type { CephVersions } from "../../ceph/commands/cluster.ts";
import type { BuiltImage } from "../image/daemon-images.ts";
import { behindOf, imagesFor, isUpdate, type VersionPlan } from "../image/plan-versions.ts";
import type { RolloutOptions } from "./roll-out.ts";

/**
 * The options with which the roll-out of one type follows the plan. `image` is the target image,
 * `mayChange` whether it is the type's turn, and `versions` the answer of `ceph versions`.
 */
export function followPlan(
  plan: VersionPlan,
  type: string,
  seen: {
    readonly image: BuiltImage;
    readonly mayChange: boolean;
    readonly versions: CephVersions | undefined;
    readonly unmanaged: ReadonlySet<string>;
  },
): Pick<RolloutOptions<never>, "imageFor" | "goal" | "behind" | "earlier"> {
  const own = new Map(plan.daemons.map((each) => [`${each.type}.${each.id}`, each]));
  const imageOf = imagesFor(plan, type, seen.mayChange);
  return {
    imageFor: (daemon) => imageOf(own.get(daemon)) ?? seen.image,
    goal: isUpdate(plan) ? plan.target : undefined,
    behind: () => behindOf(plan, type, seen.versions, seen.unmanaged),
    earlier: () => Promise.resolve(seen.mayChange ? undefined : { cause: "unfinished" }),
  };
}
