import { existsSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { top } from "./test-cluster.ts";

const folder = resolve(top, process.env["CSI_IMAGES"] ?? "build/csi-images");
const textOf = (file: string) => readFileSync(join(top, file), "utf8");

/** A git repository with manifests, and its `clone` in the folder. */
interface Repository {
  readonly url: string;
  readonly tag: string | undefined;
  readonly clone: string;
}

/**
 * The release of external-snapshotter that the quick start installs, and the image that its
 * manifests name.
 */
const snapshotter = {
  url: "https://github.com/kubernetes-csi/external-snapshotter",
  tag: /external-snapshotter\/\S+\?ref=([\w.]+)/.exec(textOf("docs/volumes/snapshots.md"))?.[1],
  image: "registry.k8s.io/sig-storage/snapshot-controller:v8.4.0",
  clone: join(folder, "external-snapshotter"),
};

/**
 * Those of the drivers, without the optional csi-addons; of the snapshot controller; and of the
 * applications.
 */
const images = [
  ...new Set(
    textOf("manifests/csi.yaml").match(/(quay\.io\/cephcsi|registry\.k8s\.io)\/[\w/-]+:[\w.]+/g),
  ),
  snapshotter.image,
  `docker.io/library/${/busybox:[\w.]+/.exec(textOf("manifests/quick-start/writer.yaml"))?.[0]}`,
];

/** That of the earlier releases, from which a test upgrades. */
const formerCsiOperator = "quay.io/cephcsi/ceph-csi-operator:v1.0.4";

const archiveOf = (image: string) =>
  join(folder, `${image.slice(image.lastIndexOf("/") + 1).replace(":", "-")}.tar`);

/** The shell commands that save those of the images and the clone that the folder lacks. */
function commandsToSave(wanted: readonly string[], { url, tag, clone }: Repository): string[] {
  const copies = wanted
    .filter((image) => !existsSync(archiveOf(image)))
    .map((image) => `skopeo copy docker://${image} 'docker-archive:${archiveOf(image)}:${image}'`);
  if (existsSync(clone)) return copies;
  return [...copies, `git clone --depth 1 --branch ${tag} ${url} '${clone}'`];
}

/**
 * What the tests with the real drivers take from the folder `CSI_IMAGES`, because the test cluster
 * reaches no registry.
 */
export const csiImages = {
  folder,

  /** The shell commands that save what is missing; none if the folder is complete. */
  missing: (): string[] => commandsToSave([...images, formerCsiOperator], snapshotter),

  /** The files of all images of this release. */
  archives: images.map(archiveOf),

  /** The file of the ceph-csi-operator that earlier releases install. */
  formerCsiOperator: archiveOf(formerCsiOperator),

  /** Those that a node needs to mount volumes. */
  archivesOfNode: images
    .filter((image) => /\/(cephcsi|csi-node-driver-registrar|busybox):/.test(image))
    .map(archiveOf),

  /**
   * Variables with which git, and so `kubectl apply -k`, reads external-snapshotter from the
   * folder.
   */
  gitVariables: {
    GIT_CONFIG_COUNT: "1",
    GIT_CONFIG_KEY_0: `url.file://${snapshotter.clone}.insteadOf`,
    GIT_CONFIG_VALUE_0: snapshotter.url,
  },
};

/** The release of csi-addons whose sidecar the drivers get. */
const addons = {
  url: "https://github.com/csi-addons/kubernetes-csi-addons",
  tag: /k8s-sidecar:([\w.]+)/.exec(textOf("manifests/csi.yaml"))?.[1],
  clone: join(folder, "kubernetes-csi-addons"),
};
const addonsSidecar = `quay.io/csiaddons/k8s-sidecar:${addons.tag}`;
const addonsController = `quay.io/csiaddons/k8s-controller:${addons.tag}`;

/** What only the test of scheduled trimming takes from the same folder. */
export const csiAddonsImages = {
  /** The shell commands that save what is missing; none if the folder has it all. */
  missing: (): string[] => commandsToSave([addonsSidecar, addonsController], addons),

  /** The file of the sidecar's image, which each node with a Pod of the driver needs. */
  sidecar: archiveOf(addonsSidecar),

  /** The file of the controller's image. */
  controller: archiveOf(addonsController),

  /** Where the manifests of the controller are. */
  repository: addons,
};
