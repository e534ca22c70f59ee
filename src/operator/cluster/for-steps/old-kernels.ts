import type { Node, Stored } from "../../../library/kube/index.ts";
import { plural } from "../../text.ts";

/** The first version of Linux whose Ceph client has each feature. */
export const firstKernelWith = {
  defaultTunables: "4.5",
  "exclusive-lock": "4.9",
  dataPool: "4.11",
  cephfsQuotas: "4.17",
  "deep-flatten": "5.1",
  "object-map": "5.3",
  "fast-diff": "5.3",
  msgr2: "5.11",
  aes256k: "7.0",
} as const;

export type KernelFeature = keyof typeof firstKernelWith;

/** The node's version of Linux; undefined until its kubelet has reported one. */
export function kernelOf(node: Node | undefined): string | undefined {
  return node?.status?.nodeInfo?.kernelVersion;
}

/**
 * Judges by the version, unless the distribution is known to have added the feature. Others may have
 * added it too.
 */
export function kernelLacks(node: Node | undefined, feature: KernelFeature): boolean {
  if (feature === "aes256k" && isTalosWithNewKeys(node)) return false;
  return isBefore(kernelOf(node), firstKernelWith[feature]);
}

/** Whether the version shows that the kernel has a feature; false if the version is unknown. */
export function kernelHas(node: Node, feature: KernelFeature): boolean {
  const isKnown = !Number.isNaN(numbersOf(kernelOf(node) ?? "").major);
  return isKnown && !kernelLacks(node, feature);
}

/** Talos 1.14 has aes256k in its Linux 6.18. Its previews may not. */
function isTalosWithNewKeys(node: Node | undefined): boolean {
  const [, version] = /^Talos \(v(\d+\.\d+.*)\)/.exec(node?.status?.nodeInfo?.osImage ?? "") ?? [];
  return version !== undefined && !isBefore(version, "1.14") && !version.startsWith("1.14.0-");
}

/** A node and its version of Linux, such as `6.1.0-18-amd64`. */
export interface NodeKernel {
  readonly name: string;
  readonly kernel: string;
}

/** The nodes whose kernels refuse keys of the type aes256k, as far as their versions show. */
export function nodesWithOldKernels(nodes: readonly Stored<Node>[]): NodeKernel[] {
  return nodes
    .filter((node) => kernelLacks(node, "aes256k"))
    .map((node) => ({ name: node.metadata.name, kernel: kernelOf(node) ?? "" }))
    .sort((a, b) => (a.name < b.name ? -1 : 1));
}

/** `aes256k requires Linux 7.0, but node1 runs 6.1.0, and 2 more nodes are too old` */
export function formatOldKernels([first, ...others]: readonly NodeKernel[]): string {
  const more =
    others.length === 0
      ? ""
      : `, and ${others.length} more ${plural(others.length, "node is", "nodes are")} too old`;
  return `aes256k requires Linux ${firstKernelWith.aes256k}, but ${first?.name} runs ${first?.kernel}${more}`;
}

/**
 * Whether a version such as `v1.30.2` or `6.1.0-13` is before a release such as `1.31`; false if it
 * has no numbers.
 */
export function isBefore(version: string | undefined, release: string): boolean {
  const given = numbersOf(version ?? "");
  const wanted = numbersOf(release);
  return given.major === wanted.major ? given.minor < wanted.minor : given.major < wanted.major;
}

function numbersOf(version: string): { major: number; minor: number } {
  const [, major, minor] = /^v?(\d+)\.(\d+)/.exec(version) ?? [];
  return { major: Number(major), minor: Number(minor) };
}
