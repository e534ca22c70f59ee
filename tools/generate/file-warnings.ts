import type { FileWarningCode } from "../../src/cli/commands/check/finding.ts";

/** What each warning of `jackdaw check -f` means, for docs/reference/codes.md. */
export const fileWarnings: Readonly<Record<FileWarningCode, string>> = {
  NoEffect:
    "You have set a [field that has no effect](fields.md), or a Helm value that the chart does not use.",
  UnknownField:
    "The command does not know a field or a kind. This warning appears only with `--operator rook`.",
  ValuesNotRead:
    "You have written Helm values in the wrong place, so the chart never receives them.",
  InvalidValue:
    "A value is invalid, but the operator may be able to continue. For example, a bucket notification has an unknown event type, which a later Ceph version might support.",
  MisspelledOption:
    "A name in `cephConfig` or `cephConfigFromSecret` is very similar to the name of a Ceph option, and is probably a typing mistake.",
  UnsupportedCeph: "The image tag refers to a Ceph version that the operator would refuse.",
  KeyRenderedTwice:
    "Your values set `cephClusterSpec.cephVersion`. Rook's chart writes its own `cephVersion` key too, so the key appears twice in the rendered CephCluster. Flux and Kustomize reject such a manifest. Use the value `cephImage` instead.",
  OverrideUnderFlux:
    "You use the value `configOverride` with Rook's chart and Flux. Flux can damage the text of this value, and then no Ceph daemon starts.",
  FluxUndoesOnTimeout:
    "The cluster's HelmRelease makes Flux wait until Ceph is ready. If Ceph takes too long, Flux [undoes your change to the Helm release](../install/gitops.md#releases-that-flux-would-undo).",
  FluxUninstallsOnFailure:
    "Flux would [uninstall the cluster's Helm release](../install/gitops.md#releases-that-flux-would-undo) after any failed upgrade.",
  StorageNotInFiles:
    "A StorageClass refers to a pool, file system or object store that none of the checked files defines.",
  DriverNotInFiles:
    "A StorageClass or a VolumeSnapshotClass uses a CSI driver, but none of the checked files installs that driver. With Rook 1.20 and later, you must install the drivers yourself.",
  DriverWithoutSnapshots:
    "A VolumeSnapshotClass uses a CSI driver in which snapshots are turned off (`snapshotPolicy` is set to `none`).",
  NamespaceWithoutCluster:
    "A namespace has a pool, file system or object store, but the checked files define no CephCluster in that namespace.",
  DaemonsOfExternalCluster:
    "A resource needs its own daemons, but its CephCluster is [external](../sites/external.md). Jackdaw runs no daemons for an external cluster.",
  TooFewNodes: "A pool needs more hosts than the CephCluster lists in `storage.nodes`.",
  NameRepeated: "A file or a Helm release contains two Kubernetes objects with the same name.",
};
