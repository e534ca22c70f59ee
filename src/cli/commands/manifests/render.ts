import { parseAllDocuments, stringify } from "yaml";
import {
  type ConfigMap,
  type Deployment,
  type KubeObject,
  keyOf,
} from "../../../library/kube/index.ts";
import type { Driver } from "../../../operator/csi/observe/drivers.ts";
import { fenceToleration } from "../../../operator/csi/observe/out-of-service.ts";
import { names } from "../../../operator/daemons/names.ts";
import { configName } from "../../settings/operator-config.ts";
import type { ManifestOptions } from "./read-options.ts";

/** The texts of the files in manifests/ that make up an installation. */
export type ManifestFiles = Readonly<
  Record<
    | "bucketClaims"
    | "common"
    | "crds"
    | "csi"
    | "csiCrds"
    | "fencing"
    | "operator"
    | "protection"
    | "protectionCopy",
    string
  >
>;

/** The namespace that these files name, and the names of their policies, which contain it. */
const inFiles = {
  namespace: "rook-ceph",
  policy: /^(keep-ceph|fence-nodes)\.rook-ceph(?=$|\.copy$)/,
} as const;

/** The command does not read the cluster, so it cannot keep the tolerations that a user has set. */
const tolerationsWarning = `# spec.nodePlugin.tolerations replaces the list in an existing Driver, and overrides that of the
# OperatorConfig. Add your own tolerations here before you apply this.
`;

/** The image of a clone, which no registry has. */
const unpublished = "jackdaw/operator:dev";

/** The image that a release has written into the files; undefined for those of a clone. */
export function publishedImage({ operator }: ManifestFiles): string | undefined {
  const [, image] = /^ *image: (\S+)$/m.exec(operator) ?? [];
  return image === unpublished ? undefined : image;
}

/**
 * The objects of an installation as YAML, each after those that it needs. Without an image, only
 * the CRDs.
 */
export function renderManifests(files: ManifestFiles, options: ManifestOptions): string {
  const { image, namespace, hasCsi, hasBucketClaims, hasFencing, hasProtection } = options;
  // the drivers' kinds come first, which gives the API server time to serve them before the next
  // command creates a Driver
  const crds = hasCsi ? [files.csiCrds, files.crds] : [files.crds];
  if (image === undefined) return crds.join("---\n");
  const texts = [
    files.common,
    ...(hasBucketClaims ? [files.bucketClaims] : []),
    ...(hasFencing ? [files.fencing] : []),
    ...(hasProtection ? [files.protectionCopy] : []),
    files.operator,
    ...(hasCsi ? [files.csi] : []),
  ];
  // the policy comes last, so that `kubectl delete` of this text meets its refusal before it
  // removes the policy
  if (hasProtection) texts.push(files.protection);
  const objects = texts
    .flatMap((text) => parseAllDocuments(text))
    .map((document) => document.toJS() as KubeObject)
    .map((object) => (hasFencing ? withFenceToleration(withFencing(object)) : object))
    .map((object) => (hasProtection ? withPolicyCopy(object) : object));
  const written = publishedImage(files) ?? unpublished;
  const replace = (key: unknown, value: unknown) => {
    if (key === "namespace" && value === inFiles.namespace) return namespace;
    if (typeof value === "string" && inFiles.policy.test(value))
      return value.replace(inFiles.policy, `$1.${namespace}`);
    if (key === "expression")
      return String(value).replace(
        `serviceaccount:${inFiles.namespace}:`,
        `serviceaccount:${namespace}:`,
      );
    return key === "image" && value === written ? image : value;
  };
  // kubectl reads YAML 1.1, in which a namespace such as `on` needs quotes
  const documents = objects.map((object) => {
    const text = stringify(renamed(object, namespace), replace, { version: "1.1", lineWidth: 0 });
    return hasFencing && object.kind === "Driver" ? tolerationsWarning + text : text;
  });
  return [...crds, ...documents].join("---\n");
}

/** Gives an object its name in an installation in this namespace. */
function renamed(object: KubeObject, namespace: string): KubeObject {
  if (namespace === inFiles.namespace) return object;
  const { name } = keyOf(object);
  const named = (to: string) => ({ ...object, metadata: { ...object.metadata, name: to } });
  if (object.kind === "Namespace" || object.kind === "Driver")
    return named(name.replace(inFiles.namespace, namespace));
  // Applying a binding replaces its subjects. Under the same name, a second installation would take
  // the permissions of the first.
  if (object.kind === "ClusterRoleBinding" && !inFiles.policy.test(name))
    return named(`${name}.${namespace}`);
  return object;
}

/** Turns the setting on, if the object is the operator's ConfigMap. */
function withFencing(
  object: KubeObject & Pick<ConfigMap, "data">,
): KubeObject & Pick<ConfigMap, "data"> {
  const isConfig = object.kind === "ConfigMap" && object.metadata.name === configName;
  return isConfig
    ? { ...object, data: { ...object.data, JACKDAW_FENCE_DEAD_NODES: "true" } }
    : object;
}

/**
 * Names the policy to copy, if the object is the operator's Deployment. A new variable restarts the
 * operator, and a new key in its ConfigMap would not.
 */
function withPolicyCopy(object: KubeObject): KubeObject {
  if (object.kind !== "Deployment" || object.metadata.name !== names.operator) return object;
  const deployment = structuredClone(object) as Deployment;
  const [container] = deployment.spec?.template.spec?.containers ?? [];
  container?.env?.push({ name: "JACKDAW_COPY_POLICY", value: `keep-ceph.${inFiles.namespace}` });
  return deployment;
}

/** Lets the node plugin stay on a fenced node, if the object is a Driver. */
function withFenceToleration(object: Driver): Driver {
  if (object.kind !== "Driver") return object;
  const plugin = object.spec?.nodePlugin;
  const tolerations = [...(plugin?.tolerations ?? []), fenceToleration];
  return { ...object, spec: { ...object.spec, nodePlugin: { ...plugin, tolerations } } };
}
