import type { KubeReader } from "../../../library/kube/index.ts";

/**
 * A reader that sends each request once, and then repeats its answer or its error: all rounds of a
 * plan see the same moment.
 */
export function readOnce(kube: KubeReader): KubeReader {
  const answers = new Map<string, Promise<unknown>>();
  const ask = <T>(request: readonly unknown[], send: () => Promise<T>) =>
    answers.getOrInsertComputed(JSON.stringify(request), send) as Promise<T>;
  return {
    get: (kind, key) =>
      ask(["get", kind.apiVersion, kind.plural, key.namespace, key.name], () =>
        kube.get(kind, key),
      ),
    list: (kind, selection) =>
      ask(["list", kind.apiVersion, kind.plural, selection], () => kube.list(kind, selection)),
  };
}
