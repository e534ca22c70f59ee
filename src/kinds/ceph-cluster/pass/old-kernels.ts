import type { Node, Stored } from "../../../kube/index.ts";

/** A node and its version of Linux, such as `6.1.0-18-amd64`. */
export interface NodeKernel {
  readonly name: string;
  readonly kernel: string;
}

/** The nodes whose kernels refuse keys of the type aes256k, as far as their versions show. */
export function nodesWithOldKernels(nodes: readonly Stored<Node>[]): NodeKernel[] {
  return nodes
    .map(({ metadata: { name }, status }) => ({
      name,
      kernel: status?.nodeInfo?.kernelVersion ?? "",
    }))
    .filter(({ kernel }) => Number.parseInt(kernel, 10) < 7)
    .sort((a, b) => (a.name < b.name ? -1 : 1));
}

/** `aes256k requires Linux 7.0, but node1 runs 6.1.0, and 2 more nodes are too old` */
export function formatOldKernels([first, ...others]: readonly NodeKernel[]): string {
  const more =
    others.length === 0
      ? ""
      : `, and ${others.length} more ${others.length === 1 ? "node is" : "nodes are"} too old`;
  return `aes256k requires Linux 7.0, but ${first?.name} runs ${first?.kernel}${more}`;
}

/**
 * Whether a version such as `v1.30.2` or `6.1.0-13` is before another; false if it has no numbers.
 */
export function isBefore(version: string | undefined, major: number, minor: number): boolean {
  const [first = Number.NaN, second = Number.NaN] =
    /^v?(\d+)\.(\d+)/
      .exec(version ?? "")
      ?.slice(1)
      .map(Number) ?? [];
  return first < major || (first === major && second < minor);
}
