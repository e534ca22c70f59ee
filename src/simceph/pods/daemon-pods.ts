import type { Container, Pod } from "../../library/kube/index.ts";
import { type CrushPlace, parsePlace } from "../state/crush-place.ts";
import { daemonAddress } from "./daemon-address.ts";
import type { DaemonView } from "./daemon-view.ts";
import { versionOfImage } from "./image-version.ts";

/**
 * With this annotation on its Pod, an OSD answers its probe and never comes up, as after a bad
 * release or with a wrong network.
 */
export const hangsAnnotation = "sim.jackdaw.dev/hangs";

export type SimDaemonType = "mon" | "mgr" | "osd" | "mds";

/** A daemon as derived from its Pod. */
export interface DaemonPod {
  readonly id: string;
  /** The UID of the Pod. */
  readonly uid: string;
  readonly name: string;
  /** Also if it was ready when its kubelet fell silent. */
  readonly ready: boolean;
  /** Milliseconds since 1970. */
  readonly readySince: number;
  readonly hangs: boolean;
  /** `--fsid`: the daemon's cluster; undefined if the flag is absent. */
  readonly fsid: string | undefined;
  /**
   * Its address: a mon's `--public-addr`, else the Pod's address; empty if peers cannot reach it.
   */
  readonly host: string;
  readonly nodeName: string;
  /** Milliseconds since 1970. */
  readonly createdAt: number;
  readonly version: string;
  /** The parsed `--crush-location` of an OSD. */
  readonly location: CrushPlace;
  /** The `--set-crush-location` of a mon. */
  readonly monLocation: string | undefined;
  /** `--ms-bind-msgr1=false`: it has no address of the older protocol. */
  readonly isMsgr2Only: boolean;
  /** Without a kubelet, its mounted Secrets stay as they are, and nobody restarts it. */
  readonly hasKubelet: boolean;
  /** The text in the Secret of its keyring. */
  keyring(): string | undefined;
  /** The value of an environment variable in the daemon's container. */
  env(name: string): string | undefined;
}

/**
 * The Pods of one type of daemon in a namespace, by id. A terminating Pod counts while it is ready.
 */
export function daemonPods(
  view: DaemonView,
  namespace: string,
  type: SimDaemonType,
  defaultVersion: string,
): DaemonPod[] {
  return view
    .pods(namespace, `rook-ceph-${type}`)
    .flatMap((pod) => {
      const id = pod.metadata.labels?.[type] ?? pod.metadata.labels?.["ceph_daemon_id"];
      return id === undefined ? [] : [daemonPod(view, pod, type, id, defaultVersion)];
    })
    .sort((a, b) => Number(a.id) - Number(b.id) || (a.id < b.id ? -1 : 1));
}

function daemonPod(
  view: DaemonView,
  pod: Pod,
  type: string,
  id: string,
  defaultVersion: string,
): DaemonPod {
  const container =
    pod.spec?.containers.find((candidate) => candidate.name === type) ?? pod.spec?.containers[0];
  const address = daemonAddress(
    view,
    pod,
    container,
    type === "mon" ? flag(container, "--public-addr") : undefined,
  );
  const ready = pod.status?.conditions?.find(({ type }) => type === "Ready");
  // the node controller says this of a Pod that was ready, and a daemon outlives its kubelet
  const hasKubelet = view.machine?.(pod.spec?.nodeName ?? "")?.hasKubelet !== false;
  const isUnreported = ready?.reason === "NodeNotReady" && !hasKubelet;
  const secretValue = (name: string | undefined, key: string) => {
    const data = view.secret(pod.metadata.namespace ?? "", name ?? "")?.data?.[key];
    return data === undefined ? undefined : Buffer.from(data, "base64").toString();
  };
  const runs = ready?.status === "True" || isUnreported;
  return {
    id,
    uid: pod.metadata.uid ?? "",
    name: pod.metadata.name ?? "",
    ready: address !== undefined && pod.status?.phase !== "Failed" && runs && !sleeps(container),
    readySince: Date.parse(ready?.lastTransitionTime ?? "") || 0,
    createdAt: Date.parse(pod.metadata.creationTimestamp ?? "") || 0,
    hangs: pod.metadata.annotations?.[hangsAnnotation] !== undefined,
    fsid: flag(container, "--fsid"),
    host: address ?? "",
    nodeName: pod.spec?.nodeName ?? pod.spec?.nodeSelector?.["kubernetes.io/hostname"] ?? "",
    version: versionOfImage(container?.image) ?? defaultVersion,
    isMsgr2Only: container?.args?.includes("--ms-bind-msgr1=false") === true,
    location: placeInPod(container),
    monLocation: flag(container, "--set-crush-location"),
    hasKubelet,
    keyring: () => keyringOfPod(view, pod),
    env: (name) => {
      const variable = container?.env?.find((candidate) => candidate.name === name);
      const from = variable?.valueFrom?.secretKeyRef;
      return from === undefined ? variable?.value : secretValue(from.name, from.key);
    },
  };
}

/** The text in the Secret of a Pod's keyring. */
export function keyringOfPod(view: Pick<DaemonView, "secret">, pod: Pod): string | undefined {
  const secrets = (pod.spec?.volumes ?? []).flatMap(({ secret }) => secret?.secretName ?? []);
  const name = secrets.find((each) => each.endsWith("-keyring")) ?? "";
  const data = view.secret(pod.metadata.namespace ?? "", name)?.data?.["keyring"];
  return data === undefined ? undefined : Buffer.from(data, "base64").toString();
}

/** Whether a container runs `sleep` in the place of its daemon. */
export function sleeps(container: Container | undefined): boolean {
  return container?.command?.[0] === "sleep";
}

/** The CRUSH location that an OSD's container gives its daemon; empty if it gives none. */
export function placeInPod(container: Container | undefined): CrushPlace {
  return parsePlace(flag(container, "--crush-location") ?? "");
}

/** A flag's value, from `--flag=value` or from the next argument. */
function flag(container: Container | undefined, name: string): string | undefined {
  const words = [...(container?.command ?? []), ...(container?.args ?? [])];
  const joined = words.find((word) => word.startsWith(`${name}=`));
  if (joined !== undefined) return joined.slice(name.length + 1);
  const index = words.indexOf(name);
  return index < 0 ? undefined : words[index + 1];
}
