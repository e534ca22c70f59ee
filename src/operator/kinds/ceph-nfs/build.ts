import {
  type Deployment,
  isDnsLabel,
  type Named,
  type Service,
} from "../../../library/kube/index.ts";
import {
  CephNFS,
  logLevelOf,
  nfsApp,
  nfsPool,
  nodeIdOf,
  serversOf,
} from "../../api/ceph-nfs/ceph-nfs.ts";
import type { BuiltImage } from "../../daemons/image/daemon-images.ts";
import { appLabels, daemonLabels, daemonSelector } from "../../daemons/labels.ts";
import type { DaemonContext } from "../../daemons/pod/context.ts";
import { daemonDeployment } from "../../daemons/pod/daemon-deployment.ts";
import { movablePod, withHostNetwork } from "../../daemons/pod/movable-pod.ts";
import {
  containerPorts,
  serverProbes,
  serverService,
  withContainers,
} from "../../daemons/pod/other-program.ts";
import { keyringVolume, unconfinedSecurity } from "../../daemons/pod/pod-parts.ts";
import type { ChildDaemons } from "../../reconciler/child-daemons/child-daemons.ts";
import { nfsType, userIdOf } from "./daemon-type.ts";
import ganeshaScript from "./ganesha.sh";
import { cephConf, ganeshaConf, portOf } from "./ganesha-conf.ts";
import type { NfsReason } from "./reasons.ts";
import { securityParts } from "./security.ts";

const keyring = (server: string) => `${nfsApp}-${server}-keyring`;

/**
 * The servers of the CephNFS with this name. Their own key reaches only their RADOS namespace; each
 * export has another one.
 */
export function nfsServers(name: string): ChildDaemons<CephNFS, NfsReason> {
  return {
    kind: CephNFS,
    type: {
      ...nfsType,
      caps: { mon: "allow r", osd: `allow rw pool=${nfsPool} namespace=${name}` },
    },
    plural: "NFS servers",
    reasons: {
      noImage: "WaitingForDaemons",
      starting: "StartingServers",
      updating: "UpdatingServers",
    },
    ids: serversOf,
    labels: ({ metadata }) => ({ ceph_nfs: metadata.name }),
    keyring,
    deployment: nfsDeployment,
  };
}

/**
 * The labels of a server, and those that select it. They are Rook's: users' own Services select
 * `ceph_nfs` and `instance`.
 */
function labelsOf(
  { namespace, operatorNamespace }: DaemonContext,
  { metadata: { name } }: CephNFS,
  id: string,
) {
  const own = { ceph_nfs: name, instance: id.slice(name.length + 1) };
  return {
    labels: {
      ...daemonLabels({
        namespace,
        clusterName: name,
        plural: CephNFS.plural,
        operatorNamespace,
        type: nfsType,
        id,
      }),
      ...own,
    },
    selector: { ...daemonSelector(nfsType, namespace, id), ...own },
  };
}

/** The Deployment of a server, such as `my-nfs-a`. The context's owner is the CephNFS. */
export function nfsDeployment(
  context: DaemonContext,
  nfs: CephNFS,
  id: string,
  image: BuiltImage,
): Named<Deployment> {
  const { server } = nfs.spec;
  const { name } = nfs.metadata;
  const port = portOf(nfs);
  const key = keyringVolume(keyring(id));
  const security = securityParts(nfs);
  const { settings, pod } = movablePod(server, {
    ...appLabels(nfsApp, context.namespace),
    ceph_nfs: name,
  });
  // the name tells clients that a new Pod is the same server
  const hostname = `${context.namespace}-${name}`;
  const env = {
    GANESHA_CONF: ganeshaConf(nfs, id),
    CEPH_CONF: cephConf,
    USER_ID: userIdOf(id),
    NODE_ID: nodeIdOf(id),
    POOL: nfsPool,
    RADOS_NAMESPACE: name,
  };
  const deployment = daemonDeployment(withHostNetwork(context, server.hostNetwork), {
    type: nfsType,
    id,
    name: `${nfsApp}-${id}`,
    image: { ...image, image: server.image ?? image.image },
    ...labelsOf(context, nfs, id),
    settings,
    probes: {},
    pod: { ...pod, hostname: isDnsLabel(hostname) ? hostname : name },
    script: ganeshaScript,
    container: {
      args: ["-F", "-L", "STDERR", "-p", "/run/ganesha/ganesha.pid", "-N", logLevelOf(nfs)],
      env: [
        ...Object.entries(env).map(([variable, value]) => ({ name: variable, value })),
        ...security.env,
      ],
      ports: containerPorts({ nfs: port }),
      // NFS-Ganesha is not known to start reliably under seccomp
      securityContext: unconfinedSecurity,
      volumeMounts: [key.mount, ...security.mounts],
    },
    volumes: [key.volume, ...security.volumes],
  });
  // rpcinfo takes the port as two more bytes of the address
  const alive = {
    exec: {
      command: ["rpcinfo", "-a", `127.0.0.1.${port >> 8}.${port & 255}`, "-T", "tcp", "nfs", "4"],
    },
  };
  return withContainers(deployment, (usual) => ({
    containers: [
      {
        ...usual,
        name: "nfs-ganesha",
        ...(server.imagePullPolicy ? { imagePullPolicy: server.imagePullPolicy } : {}),
        ...serverProbes(port, alive, server.livenessProbe),
      },
      ...security.sidecars,
    ],
  }));
}

/**
 * The Service of a server. Clients keep their state on one server, so no Service selects several.
 */
export function nfsService(context: DaemonContext, nfs: CephNFS, id: string): Named<Service> {
  return serverService(withHostNetwork(context, nfs.spec.server.hostNetwork), {
    name: `${nfsApp}-${id}`,
    ...labelsOf(context, nfs, id),
    ports: { nfs: portOf(nfs), "nfs-metrics": 9587 },
  });
}
