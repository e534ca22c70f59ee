// Why Rook has made no OSD on a node. Each possible cause is tested, in the order in which Rook
// meets them.

import type { Node, Stored } from "../../../library/kube/index.ts";
import type { CephCluster } from "../../../operator/api/ceph-cluster/ceph-cluster.ts";
import { schedulingOf } from "../../../operator/daemons/pod/placement.ts";
import { hostnameOf, untoleratedTaint } from "../../../operator/daemons/pod/schedulable-nodes.ts";
import { type Advice, advise, command } from "../../../operator/daemons/trouble/advice.ts";
import { nodeRefusal } from "../../../operator/daemons/trouble/node-refusal.ts";
import { adviceOf, sayShortly } from "../../../operator/daemons/trouble/trouble.ts";
import { sayObjects } from "../../../operator/text.ts";
import { readSkip } from "../../logs/skipped-devices.ts";

/**
 * `words` follow the node's name. `isUsual`: most clusters have such nodes, as those of the control
 * plane, or those without disks.
 */
export interface NodeCause {
  readonly words: string;
  readonly help: readonly Advice[];
  readonly isUsual?: boolean;
  /** Whether a disk has an OSD of another cluster. */
  readonly isForeign?: boolean;
}

/**
 * What the spec selects on a node; undefined if it does not have the node. Rook takes the first of
 * these that is set.
 */
export function selectionOn({ spec: { storage } }: CephCluster, node: Stored<Node>) {
  const own = storage?.nodes?.find(
    ({ name }) => name === node.metadata.name || name === hostnameOf(node),
  );
  if (own === undefined && !storage?.useAllNodes) return undefined;
  const entry = storage?.useAllNodes ? undefined : own;
  const devices = (entry?.devices?.length ? entry.devices : storage?.devices) ?? [];
  return {
    names: devices.map(({ name, fullpath }) => (fullpath || name || "").replace(/^\/dev\//, "")),
    filter:
      entry?.deviceFilter ||
      storage?.deviceFilter ||
      entry?.devicePathFilter ||
      storage?.devicePathFilter,
    isAll: (entry?.useAllDevices ?? storage?.useAllDevices) === true,
    isEntryIgnored: entry !== own,
  };
}

type Selection = NonNullable<ReturnType<typeof selectionOn>>;

/**
 * `skips` are the lines of the node's prepare Pod; undefined if it has none. The answer is
 * undefined if no fact names a cause.
 */
export function causeOn(
  cluster: CephCluster,
  node: Stored<Node>,
  skips: readonly string[] | undefined,
): NodeCause | undefined {
  const { placement, storage } = cluster.spec;
  const selection = selectionOn(cluster, node);
  if (selection === undefined) return undefined;
  if (selection.names.length === 0 && !selection.filter && !selection.isAll) {
    if (storage?.storageClassDeviceSets?.length) return undefined;
    return selection.isEntryIgnored
      ? {
          words: "Rook ignores its entry in storage.nodes, because useAllNodes is true",
          help: [advise("set useAllNodes to false")],
        }
      : {
          words: "spec.storage selects no device",
          help: [advise("set devices, deviceFilter or useAllDevices")],
          isUsual: true,
        };
  }
  if (skips !== undefined) return causeInLog(selection, skips);
  const scheduling = schedulingOf(placement?.["all"] ?? undefined, placement?.["osd"] ?? undefined);
  const refusal = nodeRefusal(
    node,
    scheduling,
    `placement.${placement?.["osd"]?.nodeAffinity ? "osd" : "all"}`,
  );
  if (refusal !== undefined)
    return { words: `it ${sayShortly(refusal)}`, help: adviceOf(refusal), isUsual: true };
  const soft = untoleratedTaint(node, scheduling.tolerations ?? [], ["PreferNoSchedule"]);
  if (soft !== undefined)
    return {
      words: `Rook also obeys its taint ${soft.key}:${soft.effect}`,
      help: [advise("tolerate it in placement.all, or remove it")],
    };
  return {
    words: "it has no prepare Pod, although nothing excludes it",
    help: [advise("restart Rook's operator, which then looks for disks")],
    isUsual: true,
  };
}

/** The log has a line for each device that Rook has seen and left. */
function causeInLog({ names, filter }: Selection, lines: readonly string[]): NodeCause | undefined {
  const disks = lines.map(readSkip);
  const mounted = disks.filter(({ code }) => code === "mounted");
  const isOfSystem = ({ device, code, why }: (typeof disks)[number]) =>
    device === "" ||
    code === "unreadable" ||
    (device.startsWith("loop") && !filter?.includes("loop")) ||
    (device.startsWith("dm-") && !why.includes("logical volume")) ||
    mounted.some((each) => diskOf(each.device) === diskOf(device));
  const empty = disks.flatMap(({ code, device }) => (code === "unselected" ? device : []));
  // the log has only the kernel's names, and a disk with partitions has its reason in these
  const [disk] =
    names.length > 0 && !names.some((name) => name.includes("/"))
      ? disks.filter(({ device }) => names.includes(device))
      : disks
          .filter((each) => !isOfSystem(each) && each.code !== "unselected")
          .sort((a, b) => Number(a.code === "children") - Number(b.code === "children"));
  if (disks.some(({ code }) => code === "otherCluster") && (disk?.needsHelp ?? names.length === 0))
    return {
      words: "a disk has an OSD of another Ceph cluster",
      help: helpWithForeign,
      isForeign: true,
    };
  if (disk !== undefined)
    return {
      words: `${disk.device} ${disk.code === "bluestore" ? "still has an earlier OSD" : disk.why}`,
      help: [advise(disk.help)],
    };
  if (!lines.some((line) => line.includes("no devices matched"))) return undefined;
  const instead = empty.length === 0 ? "" : `; empty, but not selected: ${sayObjects(empty)}`;
  if (names.length > 0)
    return {
      words: `the spec lists ${sayObjects(names)}, which Rook does not find${instead}`,
      help: [correctNames],
    };
  if (filter)
    return {
      words: `no empty disk matches the filter ${filter}${instead}`,
      help: [correctNames],
      isUsual: true,
    };
  return {
    words: "it has no empty disk or partition",
    help: [advise("attach a disk without a file system, and restart the operator")],
    isUsual: true,
  };
}

const diskOf = (device: string) => device.replace(/(?<=\d)p\d+$|(?<=^(?:[shv]|xv)d[a-z]+)\d+$/, "");
const correctNames: Readonly<Advice> = advise(
  "compare spec.storage with what lsblk shows on the node; names such as sdb can change with a reboot",
);
const helpWithForeign: readonly Advice[] = [
  advise(
    "first make certain that no other cluster runs this OSD; if one does, leave the disk alone",
  ),
  advise(
    "if that cluster is gone and you need its data, see how to get it back",
    command`jackdaw recover --dry-run`,
  ),
  advise(
    "if nobody needs it, wipe the disk, also the labels that Ceph 19 and later keep at 1, 10, 100 and 1000 GiB, and restart the operator",
  ),
];
