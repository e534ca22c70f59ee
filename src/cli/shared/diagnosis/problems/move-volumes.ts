import { type Advice, advise, command } from "../../../../daemons/diagnosis/advice.ts";
import { outOfService } from "../../../../daemons/fence-taint.ts";
import { plural, sayAre } from "../../../../text.ts";

/** The remedy for dead nodes that keep applications' volumes. */
export const helpToMoveVolumes = (names: readonly string[]): Advice =>
  advise(
    `to move the volumes (docs/dead-nodes.md), first make certain that ${plural(names.length, "node")} ${sayAre(names)} off: two nodes that write to one volume destroy its file system. Then`,
    ...names.map(
      (name) => command`kubectl taint node ${name} ${outOfService}=nodeshutdown:NoExecute`,
    ),
  );
