// Where a user changes an object. Flux and Argo CD undo an edit in the cluster, and so does Helm at
// its next upgrade.

import type { KubeObject } from "../../library/kube/index.ts";
import { type Advice, advise, command } from "../../operator/daemons/trouble/advice.ts";

/**
 * What applies an object, such as `Flux's HelmRelease flux-system/rook-ceph-cluster`; undefined if
 * its metadata names nothing.
 */
export function sourceOf({
  metadata: { labels = {}, annotations = {} },
}: KubeObject): string | undefined {
  const path = (namespace: string | undefined, name: string | undefined) =>
    name && (namespace ? `${namespace}/${name}` : name);
  const ofFlux = (controller: string) =>
    path(
      labels[`${controller}.toolkit.fluxcd.io/namespace`],
      labels[`${controller}.toolkit.fluxcd.io/name`],
    );
  // an object of a HelmRelease has Helm's annotations, too
  const sources = [
    ["Flux's HelmRelease", ofFlux("helm")],
    ["Flux's Kustomization", ofFlux("kustomize")],
    [
      "Argo CD's Application",
      annotations["argocd.argoproj.io/tracking-id"]?.split(":")[0] ??
        labels["argocd.argoproj.io/instance"],
    ],
    [
      "the Helm release",
      path(annotations["meta.helm.sh/release-namespace"], annotations["meta.helm.sh/release-name"]),
    ],
  ];
  return sources.find(([, name]) => name)?.join(" ");
}

/** The Helm release that has installed an object, also if Flux runs Helm. */
export function helmReleaseOf({
  metadata: { annotations = {} },
}: KubeObject): { readonly namespace: string; readonly name: string } | undefined {
  const namespace = annotations["meta.helm.sh/release-namespace"];
  const name = annotations["meta.helm.sh/release-name"];
  return namespace === undefined || name === undefined ? undefined : { namespace, name };
}

/** Whether a user runs Helm for this object, and not Flux. */
export const isOfHelm = (object: KubeObject): boolean =>
  helmReleaseOf(object) !== undefined &&
  object.metadata.labels?.["helm.toolkit.fluxcd.io/name"] === undefined;

/**
 * How Helm creates the missing objects of the release that contains `object`; undefined unless the
 * user runs Helm for it. Helm refuses objects that kubectl has created, and Helm 4 fields that
 * kubectl has changed. No object tells where its chart is.
 */
export function adviseHelmUpgrade(object: KubeObject | undefined): Advice | undefined {
  const release = object !== undefined && isOfHelm(object) ? helmReleaseOf(object) : undefined;
  if (release === undefined) return undefined;
  return advise(
    `upgrade the Helm release ${release.name}, with its chart in the place of CHART`,
    command`helm -n ${release.namespace} upgrade ${release.name} CHART --reset-then-reuse-values`,
  );
}

/** How to change the spec of an object so that the change lasts. */
export function adviseEdit(object: KubeObject): Advice {
  const { kind, metadata } = object;
  const source = sourceOf(object);
  if (source !== undefined)
    return advise(
      `change ${kind} ${metadata.name} in ${source}, which would undo an edit in the cluster`,
    );
  const resource = kind.toLowerCase();
  const { namespace, name } = metadata;
  const edit =
    namespace === undefined
      ? command`kubectl edit ${resource} ${name}`
      : command`kubectl -n ${namespace} edit ${resource} ${name}`;
  return advise("to edit the spec", edit);
}

/**
 * What helps if Flux has rolled back the release of an object, so that Git already has the right
 * spec. Empty unless a HelmRelease applies the object.
 */
export function adviseAfterRollback({ metadata }: KubeObject): Advice[] {
  const name = metadata.labels?.["helm.toolkit.fluxcd.io/name"];
  const namespace = metadata.labels?.["helm.toolkit.fluxcd.io/namespace"];
  if (name === undefined || namespace === undefined) return [];
  // Flux acts once for each value, and each rollback gives the object another generation
  const token = `generation-${metadata.generation}`;
  const requested = `reconcile.fluxcd.io/requestedAt=${token}`;
  const forced = `reconcile.fluxcd.io/forceAt=${token}`;
  return [
    advise(
      "if Git has the newer version, Flux has probably rolled the Helm release back after a timeout; its conditions show that",
      command`kubectl -n ${namespace} describe helmrelease ${name}`,
    ),
    advise(
      "in that case, commit upgrade.disableWait: true in the HelmRelease; once that has arrived, let Flux upgrade again",
      command`kubectl -n ${namespace} annotate --overwrite helmrelease ${name} ${requested} ${forced}`,
    ),
  ];
}

/**
 * Words that follow the change of an object, and lead to a command that changes it in the cluster.
 */
export function formatWhere(object: KubeObject): string {
  const source = sourceOf(object);
  return source === undefined
    ? "also in the file that it comes from"
    : `in ${source}, which would undo a change in the cluster. Until then`;
}
