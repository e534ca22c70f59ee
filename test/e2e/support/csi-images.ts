import { existsSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { top } from "./test-cluster.ts";

const folder = resolve(top, process.env["CSI_IMAGES"] ?? "build/csi-images");
const textOf = (file: string) => readFileSync(join(top, file), "utf8");

/**
 * The release of external-snapshotter that the quick start installs, and the image that its
 * manifests name.
 */
const snapshotter = {
  url: "https://github.com/kubernetes-csi/external-snapshotter",
  tag: /external-snapshotter\/\S+\?ref=([\w.]+)/.exec(textOf("docs/quick-start.md"))?.[1],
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

const archiveOf = (image: string) =>
  join(folder, `${image.slice(image.lastIndexOf("/") + 1).replace(":", "-")}.tar`);

/**
 * What the tests with the real drivers take from the folder `CSI_IMAGES`, because the test cluster
 * reaches no registry.
 */
export const csiImages = {
  folder,

  /** The shell commands that save what is missing; none if the folder is complete. */
  missing: (): string[] => [
    ...images
      .filter((image) => !existsSync(archiveOf(image)))
      .map(
        (image) => `skopeo copy docker://${image} 'docker-archive:${archiveOf(image)}:${image}'`,
      ),
    ...(existsSync(snapshotter.clone)
      ? []
      : [
          `git clone --depth 1 --branch ${snapshotter.tag} ${snapshotter.url} '${snapshotter.clone}'`,
        ]),
  ],

  /** The files of all images. */
  archives: images.map(archiveOf),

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
