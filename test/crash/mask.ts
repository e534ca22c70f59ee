import { Deployment, Node, Pod, Service } from "../../src/library/kube/kinds.ts";
import { fieldsOf, type SimObject } from "../../src/library/simkube/api/sim-object.ts";
import { typedStore } from "../../src/library/simkube/controllers/sim-kinds.ts";
import type { SimCluster } from "../../src/simceph/sim-cluster.ts";
import { nameIn, newestClusters, saidIn } from "./clusters.ts";
import { clusterKey } from "./crash-world.ts";
import { keyMask } from "./key-mask.ts";
import { namingPodScripts } from "./pod-scripts.ts";

/**
 * Replaces what chance or order decides by what it stands for: identities, addresses, times, names
 * of Pods, and which OSD got which id.
 */
export interface Mask {
  /** A text about anything in a namespace: each namespace's cluster has its own OSDs. */
  text(text: string, namespace: string | undefined): string;
  /** The JSON of an object; `object` is the one. */
  object(json: string, object: SimObject): string;
  /** The place of an OSD, `node1/dev/sdb`, by its id in the cluster of a namespace. */
  placeOf(id: string, namespace: string | undefined): string;
}

const uuid = /[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}/g;
const address = /\b\d{1,3}(?:\.\d{1,3}){3}\b|\bfd00:[0-9a-f:]*[0-9a-f]\b/g;
const time = /\b\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d+)?(?:Z|\+0000)|\b\d\d:\d\d:\d\dZ/g;
/** In the record of a change. A template has addresses and ids, which chance decides. */
const digestOfTemplate = /(?<=\bserving\.\d+\.)[0-9a-f]{12}\b/g;

/** A mask for what is there now. */
export function createMask(sim: SimCluster): Mask {
  const store = typedStore(sim.store);
  const places = new Map<string, ReadonlyMap<string, string>>();
  const addresses = new Map<string, string>();
  for (const { metadata, spec } of store.list(Service))
    if (spec?.clusterIP !== undefined && spec.clusterIP !== "None")
      addresses.set(
        spec.clusterIP,
        `<address of Service ${nameIn(metadata.namespace, metadata.name ?? "")}>`,
      );
  for (const pod of store.list(Pod))
    if (pod.status?.podIP !== undefined && pod.status.podIP !== pod.status.hostIP)
      addresses.set(
        pod.status.podIP,
        `<address of Pod ${nameIn(pod.metadata.namespace, ownerNameOf(pod as unknown as SimObject))}>`,
      );
  const identities = new Map<string, string>();
  const placeOf: Mask["placeOf"] = (id, namespace = clusterKey.namespace) => {
    const known = places.get(namespace) ?? placesOf(sim, namespace);
    places.set(namespace, known);
    return known.get(id) ?? "an OSD without a place";
  };
  for (const each of sim.ceph.states()) identities.set(each.fsid, "<fsid of an older cluster>");
  for (const { namespace, fsid, osds } of newestClusters(sim)) {
    for (const osd of osds.values())
      identities.set(
        osd.uuid,
        `<uuid of ${placeOf(String(osd.id), namespace)}${saidIn(namespace)}>`,
      );
    identities.set(fsid, `<fsid${saidIn(namespace)}>`);
  }
  let uids: ReadonlyMap<string, string> | undefined;
  const identityOf = (id: string): string =>
    identities.get(id) ?? (uids ??= uidsOf(sim)).get(id) ?? "<unknown uuid>";
  const text: Mask["text"] = (given, namespace) =>
    given
      .replace(time, "<time>")
      .replace(digestOfTemplate, "<digest>")
      .replace(
        address,
        (ip) => addresses.get(ip) ?? (ip.startsWith("10.") ? "<unknown address>" : ip),
      )
      .replace(uuid, identityOf)
      .replace(
        /\bosd([.-])(\d+)\b/g,
        (_all, between: string, id: string) => `osd${between}<${placeOf(id, namespace)}>`,
      );
  const unkey = keyMask(sim);
  return {
    placeOf,
    text,
    object: (json, object) => {
      const { namespace, labels } = object.metadata;
      const plain = text(
        object["kind"] === "Secret" ? unkey(json, object) : namingPodScripts(json),
        namespace,
      );
      // its status names the versions of Secrets
      if (object["kind"] === "CephObjectStoreUser")
        return plain.replaceAll(/"resourceVersion":"\d+"/g, '"resourceVersion":"<version>"');
      const id = labels?.["ceph-osd-id"];
      if (id === undefined) return plain;
      const place = `<${placeOf(id, namespace)}>`;
      return plain
        .replaceAll(`--id=${id}"`, `--id=${place}"`)
        .replaceAll(new RegExp(`/ceph-${id}(?!\\d)`, "g"), `/ceph-${place}`)
        .replaceAll(
          new RegExp(
            `("(?:ceph-osd-id|osd|ceph_daemon_id|app.kubernetes.io/instance)"):"${id}"`,
            "g",
          ),
          `$1:"${place}"`,
        )
        .replaceAll(
          new RegExp(`("name":"(?:ROOK_OSD_ID|CEPH_OSD_ID)","value"):"${id}"`, "g"),
          `$1:"${place}"`,
        );
    },
  };
}

/**
 * Where each OSD of a namespace's cluster is, by id. The place is that of its Deployment, or of the
 * CRUSH map if it has none.
 */
function placesOf(sim: SimCluster, namespace: string): ReadonlyMap<string, string> {
  const places = new Map<string, string>();
  const store = typedStore(sim.store);
  const state = sim.ceph.state(namespace);
  for (const node of store.list(Node))
    for (const { name, content } of sim.disks.on(node)) {
      if (content.type !== "osd" || content.fsid !== state?.fsid) continue;
      for (const { id, uuid: known } of state.osds.values())
        if (known === content.uuid)
          places.set(String(id), `${node.metadata.name ?? ""}/dev/${name}`);
    }
  for (const { metadata, spec } of store.list(Deployment, namespace)) {
    const env = spec?.template.spec?.containers[0]?.env ?? [];
    const valueOf = (name: string) => env.find((variable) => variable.name === name)?.value ?? "";
    const id = metadata.labels?.["ceph-osd-id"];
    if (id !== undefined && !places.has(id))
      places.set(id, `${valueOf("ROOK_NODE_NAME")}${valueOf("ROOK_BLOCK_PATH")}`);
  }
  return places;
}

function uidsOf(sim: SimCluster): ReadonlyMap<string, string> {
  const uids = new Map<string, string>();
  for (const resource of sim.store.resources())
    for (const object of sim.store.list(resource))
      uids.set(
        object.metadata.uid ?? "",
        `<uid of ${resource.kind} ${nameIn(object.metadata.namespace, nameOf(object))}>`,
      );
  return uids;
}

const nameOf = (object: SimObject): string =>
  object["kind"] === "Pod" ? ownerNameOf(object) : (object.metadata.name ?? "");

/** `rook-ceph-mon-a` of the Pod `rook-ceph-mon-a-5158c6562e-26dd4`, whose name ends by chance. */
export function ownerNameOf(object: SimObject): string {
  const owner = object.metadata.ownerReferences?.find((o) => o.controller === true);
  const { name = "", labels } = object.metadata;
  // a released Pod has lost its ReplicaSet
  const hash = labels?.["pod-template-hash"];
  if (owner === undefined)
    return hash === undefined ? name : name.replace(new RegExp(`-${hash}-.*`), "");
  return owner.kind === "ReplicaSet"
    ? owner.name.slice(0, owner.name.lastIndexOf("-"))
    : owner.name;
}

/** Hostname of the node that a Pod cannot leave; undefined where it can. */
export function pinnedTo(object: SimObject): string | undefined {
  const hostname = fieldsOf(fieldsOf(object["spec"])["nodeSelector"])["kubernetes.io/hostname"];
  return typeof hostname === "string" ? hostname : undefined;
}
