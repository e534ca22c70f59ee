import type { BuiltImage } from "../../../daemons/image/daemon-images.ts";
import { keyIdAnnotation, keyRecordAnnotation } from "../../../daemons/key-record.ts";
import { appLabels, daemonLabels } from "../../../daemons/labels.ts";
import type { DaemonContext } from "../../../daemons/pod/context.ts";
import { daemonDeployment } from "../../../daemons/pod/daemon-deployment.ts";
import { ownedBy } from "../../../daemons/pod/metadata.ts";
import { bindFlags, connectionFlags, daemonSecurity, hostFolder, loggingFlags, rangeFlags } from "../../../daemons/pod/pod-parts.ts";
import {
  type ConfigMap,
  type Container,
  type Deployment,
  type EnvVar,
  escapeReferences,
  type ResourceRequirements,
  type Volume,
} from "../../../kube/index.ts";
import { apps, names, serviceAccounts } from "../pass/names.ts";
import { settingsOf } from "../pods/component-settings.ts";
import { osdType } from "../pods/daemon-types.ts";
import { placementOf } from "../pods/placement.ts";
import { isKeyRotated, type PlacedOsd, pendingKeyId } from "../storage/placed-osd.ts";
import { topologyLabel } from "../storage/topology.ts";
import { crushName } from "./crush/crush-name.ts";
import { keyJob } from "./keys/key-job.ts";
import osdScript from "./osd.sh";
import restScript from "./rest-after-flapping.sh";

/**
 * An OSD's Deployment. It is also the record of the OSD: both Rook and this operator read id, uuid, device and CRUSH location back from
 * these labels, variables and arguments.
 */
export function osdDeployment(context: DaemonContext, osd: PlacedOsd, image: BuiltImage): Deployment {
  const { spec } = context;
  const id = String(osd.id);
  const restHours = spec.storage.restHoursAfterFlapping;
  const settings = { ...settingsOf(context, "osd"), ...(osd.own ? { resources: osd.own.resources } : {}) };
  const isRotated = osd.takesPendingKey === true || isKeyRotated(osd, spec.security.cephx.daemon.generation);
  const { initContainers, volumes = [] } = isRotated ? keyComparison(context, osd, image.image, settings.resources) : {};
  return daemonDeployment(context, {
    type: osdType,
    id,
    name: names.osd(osd.id),
    image,
    labels: {
      ...daemonLabels({ ...context, type: osdType, id }),
      "failure-domain": crushName(osd.hostname),
      portable: "false",
      "osd-store": "bluestore",
      encrypted: "false",
      ...(osd.deviceClass ? { "device-class": osd.deviceClass } : {}),
      ...topologyLabels(osd.crushLocation),
    },
    annotations: {
      ...(osd.keyRecord !== undefined && { [keyRecordAnnotation]: osd.keyRecord }),
      ...(osd.takesPendingKey && { [keyIdAnnotation]: pendingKeyId }),
    },
    settings,
    aimsAtItsLimit: true,
    probes: { livenessProbe: spec.healthCheck.livenessProbe.osd, startupProbe: spec.healthCheck.startupProbe.osd },
    pod: {
      ...placementOf(context, "osd"),
      nodeSelector: { "kubernetes.io/hostname": osd.hostname },
      serviceAccountName: serviceAccounts.osd,
      automountServiceAccountToken: false,
      ...(initContainers ? { initContainers } : {}),
    },
    // an OSD that chooses its address by its route to a mon finds none if the mon uses the other IP family
    addressFlag: "--public-addr",
    script: `${restHours > 0 ? restScript : ""}${osdScript}`,
    ...(restHours > 0 ? { restFile: "/tmp/osd-rests" } : {}),
    container: {
      args: osdArguments(context, osd),
      env: [...osdVariables(osd), ...(restHours > 0 ? [{ name: "ROOK_OSD_RESTART_INTERVAL", value: String(restHours) }] : [])],
      // the device belongs to the node
      securityContext: { ...daemonSecurity, privileged: true, runAsUser: 0 },
      volumeMounts: [
        { name: "ceph-daemon-data", mountPath: "/var/lib/ceph/osd" },
        { name: "devices", mountPath: "/dev" },
        { name: "run-udev", mountPath: "/run/udev" },
      ],
    },
    volumes: [{ name: "ceph-daemon-data", emptyDir: {} }, hostFolder("devices", "/dev"), hostFolder("run-udev", "/run/udev"), ...volumes],
  });
}

/**
 * The container of the Job that compares keys, to run before the OSD. It ends before the OSD needs its disk, and an OSD whose comparison
 * fails starts with the key on its disk. It has the OSD's resources, because Kubernetes reserves the larger ones for as long as the Pod exists.
 */
function keyComparison(
  context: DaemonContext,
  osd: PlacedOsd,
  image: string,
  resources: ResourceRequirements = {},
): { initContainers: Container[]; volumes: Volume[] } {
  const { containers = [], volumes = [] } = keyJob(context, osd, image, osd.device).spec?.template.spec ?? {};
  // the old process has ended, so this is the first moment at which no one needs the old key
  const commit = osd.takesPendingKey ? `ceph --keyring=/etc/ceph/admin-keyring-store/keyring auth commit-pending osd.${osd.id}; ` : "";
  return {
    initContainers: containers.map(({ command = [], resources: _ofTheJob, ...container }) => ({
      ...container,
      ...(Object.keys(resources).length > 0 ? { resources } : {}),
      command: ["/bin/bash", "-c", `${commit}"$@" || true`, "compare", ...command],
    })),
    // the OSD has the others
    volumes: volumes.filter(({ name }) => name === "udev" || name === names.adminKeyring),
  };
}

function osdArguments(context: DaemonContext, { id, crushLocation }: PlacedOsd): string[] {
  return [
    "--foreground",
    `--id=${id}`,
    `--fsid=${context.fsid}`,
    "--setuser=ceph",
    "--setgroup=ceph",
    `--crush-location=${crushLocation}`,
    ...loggingFlags,
    // not in CEPH_ARGS, with which `ceph daemon osd.0 …` fails in the OSD's Pod
    "--mon-host=$(ROOK_CEPH_MON_HOST)",
    ...(context.spec.network.hostNetwork ? [] : ["--ms-learn-addr-from-peer=false"]),
    ...bindFlags(context),
    ...connectionFlags(context),
    ...rangeFlags(context, ["public", "cluster"]),
  ];
}

/** The number of OSDs on each node, by hostname. OSDs without a memory limit share their node's memory. A change restarts none of them. */
export function osdsPerNode(context: DaemonContext, osds: readonly Pick<PlacedOsd, "hostname">[]): ConfigMap {
  const ofNodes = [...Map.groupBy(osds, ({ hostname }) => hostname)].sort(([a], [b]) => (a < b ? -1 : 1));
  return {
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: ownedBy(context, names.osdsPerNode, appLabels(apps.osd, context.namespace)),
    data: Object.fromEntries(ofNodes.map(([hostname, { length }]) => [hostname, String(length)])),
  };
}

/** Rook's names, from which this operator and Rook read an OSD. */
function osdVariables({ id, uuid, hostname, device, deviceClass }: PlacedOsd): EnvVar[] {
  return [
    { name: "ROOK_NODE_NAME", value: hostname },
    { name: "ROOK_OSD_ID", value: String(id) },
    { name: "ROOK_OSD_UUID", value: uuid },
    { name: "ROOK_OSD_STORE_TYPE", value: "bluestore" },
    { name: "ROOK_BLOCK_PATH", value: escapeReferences(device) },
    { name: "ROOK_CV_MODE", value: "raw" },
    { name: "ROOK_PVC_BACKED_OSD", value: "false" },
    { name: "ROOK_OSD_DEVICE_CLASS", value: deviceClass },
    { name: "OSDS_ON_NODE", valueFrom: { configMapKeyRef: { name: names.osdsPerNode, key: hostname, optional: true } } },
  ];
}

function topologyLabels(crushLocation: string): Record<string, string> {
  return Object.fromEntries(
    crushLocation
      .split(" ")
      .map((part) => part.split("="))
      .map(([type, name]) => [topologyLabel(type ?? ""), name ?? ""]),
  );
}
