// `jackdaw status pvc/NAME` and `pod/NAME`: the way from a claim to Ceph, link by link.

import type { PersistentVolume, Pod, Stored } from "../../../library/kube/index.ts";
import { hasRegistered } from "../../../operator/csi/observe/drivers.ts";
import { claimPathOf, typeOf } from "../../../operator/csi/observe/volumes.ts";
import { named } from "../../../operator/daemons/lookups.ts";
import { isReady } from "../../../operator/daemons/pod/pods.ts";
import { sayObjects } from "../../../operator/text.ts";
import { podsOf } from "../../cluster/drivers.ts";
import type { Observed } from "../observe.ts";
import { fitsNoNode, sayAffinity } from "../volume-affinity.ts";
import { becauseOn, type LinkName, nodeNameOf, parametersOf } from "./cause.ts";
import { isOn, rootOf } from "./ceph-clients.ts";
import { causeOf } from "./problems.ts";
import { fillOf, isReadOnly, saySpace } from "./space.ts";
import { isUnwell } from "./unready-pods.ts";
import { attachedTo, isDue, isMounting, pathOf, type Stage, usesClaim, volumeOf } from "./waits.ts";

/**
 * One link. `open`: it is not its turn yet, it is on its way, or the command could not check it.
 */
export interface Link {
  readonly name: LinkName;
  readonly state: "ok" | "broken" | "open";
  readonly text: string;
}

/** The claim or Pod about which the user has asked. */
export interface SubjectStatus {
  /** `Pod shop/db-0` */
  readonly title: string;
  /** For each of its claims, the links in their order. */
  readonly claims: readonly { readonly claim: string; readonly links: readonly Link[] }[];
}

const ok = (name: LinkName, text: string): Link => ({ name, state: "ok", text });
const open = (name: LinkName, text: string): Link => ({ name, state: "open", text });
const broken = (name: LinkName, text: string): Link => ({ name, state: "broken", text });
const linkOfStage: Readonly<Record<Stage, LinkName>> = {
  create: "Volume",
  mount: "Mount",
  use: "Client",
  unmount: "Mount",
  resize: "Volume",
  release: "Claim",
  delete: "Volume",
};

/**
 * Whether to show a problem: with a subject, only if it affects one of its claims, or says what the
 * command could not check.
 */
export function concernsSubject(
  { applications: { subject } }: Observed,
  { code, claims }: { code: string; claims: readonly string[] },
): boolean {
  return (
    subject === undefined ||
    code === "Incomplete" ||
    code === "PodNotReady" ||
    claims.some((claim) => subject.claims.includes(claim))
  );
}

/** Undefined without a subject. */
export function subjectStatus(seen: Observed): SubjectStatus | undefined {
  const { subject, waits } = seen.applications;
  if (subject === undefined) return undefined;
  const claims = subject.claims.map((claim) => {
    const causes = waits
      .filter(({ claimPath }) => claimPath === claim)
      .map((wait) => ({ wait, cause: causeOf(seen, wait) }));
    const links = linksOf(seen, claim, subject.pods).map((link): Link => {
      const found = causes.find(
        (each) => (each.cause.link ?? linkOfStage[each.wait.stage]) === link.name,
      );
      if (found === undefined) return link;
      const { cause, wait } = found;
      const text = becauseOn(cause, nodeNameOf(wait)) ?? link.text;
      return { ...link, state: cause.isPassing ? "open" : "broken", text };
    });
    return { claim, links };
  });
  return { title: `${subject.kind} ${subject.namespace}/${subject.name}`, claims };
}

function linksOf(seen: Observed, path: string, pods: readonly Stored<Pod>[]): Link[] {
  const { csi, applications } = seen;
  const claim = csi.claims.find((each) => pathOf(each) === path);
  if (claim === undefined) return [open("Claim", `${path} was not found`)];
  const className = claim.spec?.storageClassName;
  const [storageClass] = named(csi.ownClasses, className);
  const volume = volumeOf(csi, path);
  const phase = claim.status?.phase ?? "Pending";
  const first = (phase === "Bound" ? ok : open)(
    "Claim",
    `${path} is ${phase}, ${claim.spec?.accessModes?.join(", ")}`,
  );
  const driver = volume?.spec?.csi?.driver ?? storageClass?.provisioner;
  if (driver === undefined)
    return [
      first,
      open("Class", `${className || "none"}; nothing shows that it is this cluster's`),
    ];
  const { pool, fsName } = parametersOf({ volume, storageClass });
  const isCompared =
    volume === undefined &&
    (typeOf(driver) === "rbd" ? applications.osdMap : applications.fsMap) !== undefined;
  const provisioners = podsOf(csi, driver, "provisioner");
  const ready = provisioners.filter(isReady).length;
  const awaited = isDue(claim, storageClass)
    ? "none yet"
    : "none until a Pod has a node, or until another controller has filled it";
  return [
    first,
    ok("Class", className || "none"),
    (isCompared || volume ? ok : open)(
      "Pool",
      fsName === undefined ? `${pool}` : `file system ${fsName}`,
    ),
    (ready > 0 ? ok : open)(
      "Driver",
      provisioners.length === 0
        ? `${driver}, whose provisioner was not found`
        : `${driver}, ${ready} of ${provisioners.length} provisioners ready`,
    ),
    volume === undefined ? open("Volume", awaited) : volumeLink(seen, volume),
    ...podLinks(
      seen,
      { driver, volume },
      pods.filter((pod) => usesClaim(pod, path)),
    ),
  ];
}

function volumeLink(seen: Observed, volume: Stored<PersistentVolume>): Link {
  const { name } = volume.metadata;
  const gone = seen.applications.gone.find(({ volumes }) => volumes.includes(volume));
  if (gone?.isCertain) return broken("Volume", `${name}, which Ceph does not have`);
  if (fitsNoNode(seen, volume)) return broken("Volume", sayAffinity(seen, volume));
  return gone === undefined ? ok("Volume", name) : open("Volume", `${name}, not checked`);
}

function podLinks(
  seen: Observed,
  { driver, volume }: { driver: string; volume: Stored<PersistentVolume> | undefined },
  pods: readonly Stored<Pod>[],
): Link[] {
  const names = [...new Set(pods.flatMap(({ spec }) => spec?.nodeName ?? []))].sort();
  const who = sayObjects(pods.map(({ metadata }) => metadata.name));
  if (names.length === 0)
    return [open("Pod", pods.length === 0 ? "none uses the PVC" : `${who}, without a node`)];
  const place = `${who} on ${sayObjects(names)}`;
  const onPod = pods.some(isUnwell) ? open("Pod", `${place}, not ready`) : ok("Pod", place);
  if (volume === undefined) return [onPod];
  const attached = attachedTo(seen.nodes, volume).map(({ metadata }) => metadata.name);
  const registered = names.filter((name) =>
    named(seen.nodes, name).some((node) => hasRegistered(node, driver)),
  );
  const waiting = pods.filter(isMounting).map(({ metadata }) => metadata.name);
  return [
    onPod,
    (names.every((name) => attached.includes(name)) ? ok : open)(
      "Attach",
      `to ${sayObjects(attached) || "no node"}`,
    ),
    (registered.length === names.length ? ok : open)(
      "Plugin",
      `registered on ${sayObjects(registered) || "none of these nodes"}`,
    ),
    waiting.length === 0
      ? ok("Mount", "done")
      : open("Mount", `not done for ${sayObjects(waiting)}`),
    clientLink(seen, volume),
    spaceLink(seen, volume),
  ];
}

function spaceLink({ applications }: Observed, volume: Stored<PersistentVolume>): Link {
  const space = applications.space.get(claimPathOf(volume));
  if (space === undefined) return open("Space", "not checked");
  if ("failure" in space) return open("Space", `not checked: ${space.failure}`);
  const isFull = fillOf(space.value) === "full" && !isReadOnly(volume);
  return (isFull ? broken : ok)("Space", saySpace(space.value));
}

function clientLink(
  { applications: { watchers, mounts }, nodes }: Observed,
  volume: Stored<PersistentVolume>,
): Link {
  const root = rootOf(volume);
  const sessions =
    root === undefined ? undefined : mounts.get(parametersOf({ volume })["fsName"] ?? "");
  const clients =
    watchers.get(volume.metadata.name) ??
    sessions?.flatMap((mount) => (mount.root === root ? mount.address : []));
  if (clients === undefined) return open("Client", "not checked");
  const places = clients.map(
    (client) => nodes.find((node) => isOn(node, client))?.metadata.name ?? client,
  );
  return places.length === 0
    ? open("Client", "Ceph has none")
    : ok("Client", `Ceph serves ${sayObjects([...new Set(places)])}`);
}
