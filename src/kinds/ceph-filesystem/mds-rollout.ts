import { withDefaults } from "../../api/ceph-cluster/defaults.ts";
import { standbysOf } from "../../api/ceph-filesystem/ceph-filesystem.ts";
import { mdsOkToStop } from "../../ceph/commands/mds.ts";
import { imageOfDeployment } from "../../daemons/image/daemon-images.ts";
import { type Rollout, rollOut } from "../../daemons/rollout/roll-out.ts";
import type { Act } from "../../reconcile/pass.ts";
import { mdsDeployment } from "./build.ts";
import { mdsType } from "./daemon-type.ts";
import { hasSettled } from "./decide.ts";
import type { MdsView } from "./mds-view.ts";
import { contextFor, type View, type World } from "./observe.ts";

/** Why an MDS must not be restarted for a change of its Pod. */
export type MdsHold =
  /** Daemons of another type, such as `osd`, restart first. */
  | { readonly type: "othersFirst"; readonly first: string }
  /** It is changing its role: it takes over or hands over a rank. */
  | { readonly type: "moving" }
  /** An update requires a single rank without standby-replay MDSs, and there are more. */
  | { readonly type: "ranks" }
  /** `words` is Ceph's reason. */
  | { readonly type: "refused"; readonly words: string };

/**
 * Rolls out changes to the Deployments of these MDSs. An MDS without a role in Ceph is changed at any time: that may repair it. The others
 * are changed one at a time, while all others are back: standbys first, then active ones, so that an updated MDS takes over each rank.
 * `oldest` is the image for new MDSs until it is the MDSs' turn in an update. `asSeen` is called before each change.
 */
export function rollOutMdss(
  world: World,
  act: Act,
  view: View,
  input: { readonly managed: readonly MdsView[]; readonly oldest: NonNullable<View["oldest"]>; readonly asSeen: () => Promise<boolean> },
): Promise<Rollout<MdsHold>> {
  const { managed, oldest, asSeen } = input;
  const isReduced = mayMixReleases(view);
  // during an update a missing MDS is restored with the image of the others, since MDSs of two releases must not share the ranks
  const [others] = isReduced ? [] : managed.flatMap(({ found }) => (found && imageOfDeployment(found)) ?? []);
  const views = new Map(managed.map((mds) => [daemonOf(mds), mds]));
  const roleOf = (daemon: string) => views.get(daemon)?.role ?? "none";
  return rollOut<MdsHold>(
    { ...view, now: world.now, context: world, unmanaged: new Set() },
    act,
    inChangeOrder(managed).map((mds) => ({
      daemon: daemonOf(mds),
      build: (image) => mdsDeployment(contextFor(world), world.object, mds.name, image),
    })),
    {
      type: mdsType,
      imageFor: (daemon) => {
        const found = views.get(daemon)?.found;
        const own = found === undefined ? others : undefined;
        return own ?? view.target ?? (found && imageOfDeployment(found)) ?? oldest;
      },
      serves: (daemon) => roleOf(daemon) !== "none",
      isSteady: (daemon) => roleOf(daemon) !== "moving",
      changesIdle: true,
      mayChange: true,
      asSeen,
      mayStop: async (daemon) => {
        const mds = views.get(daemon);
        return mds && (holdOf(mds, { isReduced }) ?? (await othersFirst(act)) ?? (await refusalOf(world, act, mds.name)));
      },
    },
  );
}

const daemonOf = ({ name }: Pick<MdsView, "name">): string => `${mdsType.type}.${name}`;

/**
 * Why an MDS must not be stopped, regardless of Ceph's answer; undefined if Ceph decides. `isReduced`: the ranks are reduced for the
 * change.
 */
export function holdOf({ role }: Pick<MdsView, "role">, { isReduced }: { readonly isReduced: boolean }): MdsHold | undefined {
  if (role === "moving") return { type: "moving" };
  return isReduced ? undefined : { type: "ranks" };
}

/** Sorts standbys first. */
export function inChangeOrder<T extends Pick<MdsView, "role">>(mdss: readonly T[]): readonly T[] {
  return mdss.toSorted((a, b) => Number(a.role !== "standby") - Number(b.role !== "standby"));
}

/** Whether MDSs of two releases may run together: Ceph supports that only with a single rank and without standby-replay MDSs. */
export function mayMixReleases({ versions, filesystem }: Pick<View, "versions" | "filesystem">): boolean {
  return (
    versions !== "updating" ||
    filesystem === undefined ||
    (!filesystem.mdsmap.flags_state.allow_standby_replay && hasSettled(filesystem.mdsmap, 1))
  );
}

/** Whether other daemons restart before any MDS. */
async function othersFirst({ restartsBefore }: Act): Promise<MdsHold | undefined> {
  const first = await restartsBefore(mdsType.updateTurn);
  return first === undefined ? undefined : { type: "othersFirst", first };
}

/**
 * Why Ceph refuses to stop an MDS now; undefined if it may be stopped. Without standbys in the spec Ceph's refusal is ignored: no MDS could
 * ever take over, so the file system pauses in any case.
 */
async function refusalOf({ object, cluster }: World, { ceph }: Act, mds: string): Promise<MdsHold | undefined> {
  if (withDefaults(cluster.spec).upgrade.skipChecks) return undefined;
  const verdict = await mdsOkToStop(ceph, [mds]);
  return verdict.ok || standbysOf(object) === 0 ? undefined : { type: "refused", words: verdict.why };
}
