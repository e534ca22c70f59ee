import type { Deployment, Named, PodDisruptionBudget } from "../../../library/kube/index.ts";
import {
  CephFilesystem,
  filesystemLabel,
  mdsNamesOf,
  nameOf,
  names,
} from "../../api/ceph-filesystem/ceph-filesystem.ts";
import type { BuiltImage } from "../../daemons/image/daemon-images.ts";
import { appLabels, daemonLabels } from "../../daemons/labels.ts";
import { serviceAccounts } from "../../daemons/names.ts";
import { budgetOf } from "../../daemons/pod/budget.ts";
import type { DaemonContext } from "../../daemons/pod/context.ts";
import { daemonDeployment } from "../../daemons/pod/daemon-deployment.ts";
import { leaveLostNode } from "../../daemons/pod/leave-lost-node.ts";
import { preferEmptierNodes, schedulingOf, spreadOverNodes } from "../../daemons/pod/placement.ts";
import { daemonFlags, keyringVolume, rangeFlags } from "../../daemons/pod/pod-parts.ts";
import type { ChildDaemons } from "../../reconciler/child-daemons/child-daemons.ts";
import { mdsType } from "./daemon-type.ts";
import { type Loan, mdssToKeep } from "./loans.ts";
import mdsScript from "./mds.sh";
import type { FilesystemReason } from "./reasons.ts";
import { avoidNodes, type NewSpares } from "./spare-placement.ts";

/** The MDSs of each CephFilesystem. */
export const mdsDaemons: Readonly<ChildDaemons<CephFilesystem, FilesystemReason>> = {
  kind: CephFilesystem,
  type: mdsType,
  plural: "MDSs",
  reasons: { noImage: "WaitingForDaemons", starting: "StartingMDSs", updating: "UpdatingMDSs" },
  ids: mdsNamesOf,
  labels: (filesystem) => ({ [filesystemLabel]: nameOf(filesystem) }),
  keyring: names.keyring,
  deployment: mdsDeployment,
};

/** The MDSs of the spec, and these spares. */
export function mdssWith(spares: NewSpares): ChildDaemons<CephFilesystem, FilesystemReason> {
  return {
    ...mdsDaemons,
    ids: (filesystem) => [...mdsNamesOf(filesystem), ...spares.names],
    deployment: (context, filesystem, mds, image) => {
      const usual = mdsDeployment(context, filesystem, mds, image);
      return spares.names.includes(mds) ? avoidNodes(usual, spares.avoided) : usual;
    },
  };
}

/**
 * The Deployment of an MDS. `mds` is its name: `myfs-a`. The context's owner is the CephFilesystem.
 */
export function mdsDeployment(
  context: DaemonContext,
  filesystem: CephFilesystem,
  mds: string,
  image: BuiltImage,
): Named<Deployment> {
  const { namespace, operatorNamespace } = context;
  const { metadataServer } = filesystem.spec;
  const { resources, priorityClassName } = metadataServer;
  const ofFilesystem = { [filesystemLabel]: nameOf(filesystem) };
  const ofMds = {
    namespace,
    clusterName: nameOf(filesystem),
    plural: "cephfilesystems",
    operatorNamespace,
    type: mdsType,
    id: mds,
  };
  const keyring = keyringVolume(names.keyring(mds));
  const scheduling = schedulingOf(undefined, metadataServer.placement ?? undefined);
  const peers = { ...appLabels(mdsType.app, namespace), ...ofFilesystem };
  return daemonDeployment(context, {
    type: mdsType,
    id: mds,
    name: names.mds(mds),
    image,
    labels: { ...daemonLabels(ofMds), ...ofFilesystem },
    selector: ofFilesystem,
    settings: {
      ...(resources ? { resources } : {}),
      ...(priorityClassName ? { priorityClassName } : {}),
      annotations: metadataServer.annotations ?? {},
      labels: metadataServer.labels ?? {},
    },
    probes: metadataServer,
    pod: {
      ...scheduling,
      tolerations: leaveLostNode(scheduling.tolerations),
      affinity: spreadOverNodes(scheduling.affinity, peers, false),
      topologySpreadConstraints: preferEmptierNodes(peers, scheduling.topologySpreadConstraints),
      serviceAccountName: serviceAccounts.default,
      automountServiceAccountToken: false,
    },
    addressFlag: "--public-addr",
    script: mdsScript,
    container: {
      args: [...daemonFlags(context, mds), ...rangeFlags(context, ["public"]), "--foreground"],
      env: [{ name: "MDS_ID", value: mds }],
      volumeMounts: [
        keyring.mount,
        { name: "ceph-daemon-data", mountPath: `/var/lib/ceph/mds/ceph-${mds}` },
      ],
    },
    volumes: [keyring.volume, { name: "ceph-daemon-data", emptyDir: {} }],
  });
}

/** The budget that keeps `mdssToKeep` MDSs. Like Rook, undefined if that number is 0. */
export function mdsBudget(
  context: DaemonContext,
  filesystem: CephFilesystem,
  loans: readonly Loan[] = [],
): PodDisruptionBudget | undefined {
  const minAvailable = mdssToKeep(filesystem, loans);
  if (minAvailable < 1) return undefined;
  const selected = { [filesystemLabel]: nameOf(filesystem) };
  return budgetOf(context, {
    name: names.budget(nameOf(filesystem)),
    labels: { app: mdsType.app, rook_cluster: context.namespace, ...selected },
    selected,
    allowed: { minAvailable },
  });
}
