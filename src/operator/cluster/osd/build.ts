import {
  type ConfigMap,
  type Deployment,
  type EnvVar,
  escapeReferences,
  type Named,
} from "../../../library/kube/index.ts";
import type { BuiltImage } from "../../daemons/image/daemon-images.ts";
import { keyIdAnnotation, keyRecordAnnotation } from "../../daemons/keys/key-record.ts";
import { appLabels, daemonLabels } from "../../daemons/labels.ts";
import type { DaemonContext } from "../../daemons/pod/context.ts";
import { daemonDeployment } from "../../daemons/pod/daemon-deployment.ts";
import { ownedBy } from "../../daemons/pod/metadata.ts";
import { notReloaded } from "../../daemons/pod/not-reloaded.ts";
import {
  bindFlags,
  connectionFlags,
  hostFolder,
  loggingFlags,
  rangeFlags,
  unconfinedSecurity,
} from "../../daemons/pod/pod-parts.ts";
import { apps, names, serviceAccounts } from "../for-steps/names.ts";
import { settingsOf } from "../pods/component-settings.ts";
import { osdType } from "../pods/daemon-types.ts";
import { placementOf } from "../pods/placement.ts";
import { allocatorCacheName, allocatorCacheOf } from "../storage/allocator-cache.ts";
import { crushName } from "../storage/crush-name.ts";
import { claimLabels } from "../storage/osd-claims.ts";
import {
  deviceVariable,
  initialWeightFlag,
  type PlacedOsd,
  pendingKeyId,
} from "../storage/placed-osd.ts";
import { topologyLabel } from "../storage/topology.ts";
import { activationOf, isActivated, osdFolder } from "./activation.ts";
import { claimPlacement, setOf, tuningFlags } from "./claims/build.ts";
import osdScript from "./osd.sh";
import placedScript from "./placed-device.sh";
import restScript from "./rest-after-flapping.sh";

/**
 * An OSD's Deployment. It is also the record of the OSD: both Rook and this operator read id, uuid,
 * device and CRUSH location back from these labels, variables and arguments.
 */
export function osdDeployment(
  context: DaemonContext,
  osd: PlacedOsd,
  image: BuiltImage,
): Named<Deployment> {
  const { spec } = context;
  const id = String(osd.id);
  const restHours = spec.storage.restHoursAfterFlapping;
  const settings = {
    ...settingsOf(context, "osd"),
    ...(osd.own ? { resources: osd.own.resources } : {}),
  };
  const { initContainers, volumes } = activationOf(context, osd, image.image, settings.resources);
  const { claims, hostname } = osd;
  return daemonDeployment(context, {
    type: osdType,
    id,
    name: names.osd(osd.id),
    image,
    labels: {
      ...daemonLabels({ ...context, type: osdType, id }),
      "failure-domain": crushName(osd.hostname),
      portable: String(claims?.isPortable === true),
      "osd-store": osd.store ?? "bluestore",
      encrypted: String(osd.isEncrypted === true),
      ...(claims && { [claimLabels.dataClaim]: claims.names.data, [claimLabels.set]: claims.set }),
      ...(osd.deviceClass ? { "device-class": osd.deviceClass } : {}),
      ...topologyLabels(osd.crushLocation),
    },
    annotations: {
      ...(osd.keyRecord !== undefined && { [keyRecordAnnotation]: osd.keyRecord }),
      ...(osd.takesPendingKey && { [keyIdAnnotation]: pendingKeyId }),
    },
    settings,
    aimsAtItsLimit: true,
    probes: {
      livenessProbe: spec.healthCheck.livenessProbe.osd,
      startupProbe: spec.healthCheck.startupProbe.osd,
    },
    pod: {
      ...(claims
        ? (osd.kept?.scheduling ?? claimPlacement(context, claims, hostname))
        : { ...placementOf(context, "osd"), nodeSelector: { "kubernetes.io/hostname": hostname } }),
      serviceAccountName: serviceAccounts.osd,
      automountServiceAccountToken: false,
      ...(initContainers ? { initContainers } : {}),
    },
    // an OSD that chooses its address by its route to a mon finds none if the mon uses the other IP
    // family
    addressFlag: "--public-addr",
    script: `${restHours > 0 ? restScript : ""}${isActivated(osd) ? placedScript : ""}${osdScript}`,
    ...(restHours > 0 ? { restFile: "/tmp/osd-rests" } : {}),
    container: {
      args: osdArguments(context, osd),
      env: [
        ...osdVariables(osd),
        { name: allocatorCacheName, value: allocatorCacheOf(spec).bytes },
        ...(restHours > 0 ? [{ name: "ROOK_OSD_RESTART_INTERVAL", value: String(restHours) }] : []),
      ],
      // the device belongs to the node
      securityContext: { ...unconfinedSecurity, privileged: true, runAsUser: 0 },
      volumeMounts: [
        osdFolder,
        { name: "devices", mountPath: "/dev" },
        { name: "run-udev", mountPath: "/run/udev" },
      ],
    },
    volumes: [
      // the kubelet's folder may be on a file system that allows no devices
      { name: osdFolder.name, emptyDir: isActivated(osd) ? { medium: "Memory" } : {} },
      hostFolder("devices", "/dev"),
      hostFolder("run-udev", "/run/udev"),
      ...volumes,
    ],
  });
}

function osdArguments(
  context: DaemonContext,
  { id, crushLocation, initialWeight, claims, kept }: PlacedOsd,
): string[] {
  return [
    "--foreground",
    `--id=${id}`,
    `--fsid=${context.fsid}`,
    "--setuser=ceph",
    "--setgroup=ceph",
    `--crush-location=${crushLocation}`,
    ...(initialWeight === undefined ? [] : [`${initialWeightFlag}${initialWeight}`]),
    ...(kept?.flags ?? tuningFlags(setOf(context, claims))),
    ...loggingFlags,
    // not in CEPH_ARGS, with which `ceph daemon osd.0 …` fails in the OSD's Pod
    "--mon-host=$(ROOK_CEPH_MON_HOST)",
    ...(context.spec.network.hostNetwork ? [] : ["--ms-learn-addr-from-peer=false"]),
    ...bindFlags(context),
    ...connectionFlags(context),
    ...rangeFlags(context, ["public", "cluster"]),
  ];
}

/**
 * The number of OSDs on each node, by hostname. OSDs without a memory limit share their node's
 * memory. A change restarts none of them. An option for `osd/host:…` in Ceph would override users'
 * values, miss an OSD's first run, and look like a user's option.
 */
export function osdsPerNode(
  context: DaemonContext,
  osds: readonly Pick<PlacedOsd, "hostname">[],
): ConfigMap {
  const ofNodes = [...Map.groupBy(osds, ({ hostname }) => hostname)].sort(([a], [b]) =>
    a < b ? -1 : 1,
  );
  return notReloaded({
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: ownedBy(context, names.osdsPerNode, appLabels(apps.osd, context.namespace)),
    data: Object.fromEntries(ofNodes.map(([hostname, { length }]) => [hostname, String(length)])),
  });
}

/** Rook's names, from which this operator and Rook read an OSD. */
function osdVariables({
  id,
  uuid,
  hostname,
  device,
  deviceClass,
  volume,
  claims,
  isEncrypted,
  store,
}: PlacedOsd): EnvVar[] {
  const ofClaim =
    claims &&
    (isEncrypted ? `/dev/mapper/${claims.names.data}-block-dmcrypt` : `/mnt/${claims.names.data}`);
  return [
    { name: "ROOK_NODE_NAME", value: hostname },
    { name: "ROOK_OSD_ID", value: String(id) },
    { name: "ROOK_OSD_UUID", value: uuid },
    { name: "ROOK_OSD_STORE_TYPE", value: store ?? "bluestore" },
    { name: "ROOK_BLOCK_PATH", value: escapeReferences(ofClaim ?? volume ?? device) },
    { name: "ROOK_CV_MODE", value: volume === undefined ? "raw" : "lvm" },
    { name: "ROOK_PVC_BACKED_OSD", value: String(claims !== undefined) },
    ...(volume === undefined ? [] : [{ name: deviceVariable, value: escapeReferences(device) }]),
    ...(claims ? [{ name: "ROOK_OSD_PVC_SIZE", value: claims.size }] : []),
    ...(claims?.isPortable ? [{ name: "ROOK_TOPOLOGY_AFFINITY", value: claims.topology }] : []),
    { name: "ROOK_OSD_DEVICE_CLASS", value: deviceClass },
    {
      name: "OSDS_ON_NODE",
      valueFrom: { configMapKeyRef: { name: names.osdsPerNode, key: hostname, optional: true } },
    },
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
