import type { Deployment, Named } from "../../kube/index.ts";
import { type BuiltImage, imageOfDeployment } from "../image/daemon-images.ts";
import type { DaemonState } from "./decide.ts";
import { among, type BuiltDaemon, compared } from "./observe.ts";
import { untriedNodes } from "./untried-nodes.ts";
import type { RolloutAct, RolloutWorld } from "./world.ts";

interface Buildable {
  readonly daemon: string;
  readonly build: (image: BuiltImage) => Named<Deployment>;
}

interface Seen {
  readonly managed: readonly BuiltDaemon[];
  readonly states: readonly DaemonState[];
}

/**
 * The daemons whose Pods have no node, and whose only change is an image that their nodes have not
 * run. No image gives a Pod a node, so they are to come back with the image that they have.
 */
export async function incurableByImage(
  world: RolloutWorld,
  act: RolloutAct,
  wanted: readonly Buildable[],
  { managed, states }: Seen,
): Promise<ReadonlySet<string>> {
  const names = states
    .filter(({ trouble }) => trouble?.code === "unschedulable")
    .map(({ daemon }) => daemon);
  const unscheduled = among(managed, names);
  const untried = await untriedNodes(world, act, unscheduled);
  const images = new Map(
    unscheduled.map(({ daemon, found }) => [daemon, found && imageOfDeployment(found)]),
  );
  const lacksOnlyImage = ({ daemon, build }: Buildable) => {
    const image = images.get(daemon);
    if (image === undefined) return false;
    return compared(daemon, build(image), world.deployments).lacks !== "template";
  };
  const incurable = wanted.filter((each) => untried.has(each.daemon) && lacksOnlyImage(each));
  return new Set(incurable.map(({ daemon }) => daemon));
}
