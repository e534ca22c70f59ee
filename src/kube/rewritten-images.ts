import type { FieldSet } from "./field-set.ts";
import type { Applier } from "./is-applied.ts";
import type { Container, PodTemplateSpec } from "./kinds.ts";
import type { KubeObject } from "./object.ts";
import { expandReferences } from "./variable-references.ts";

type Workload = KubeObject & { readonly spec?: { readonly template?: PodTemplateSpec } };

/**
 * The image that the applier requested for a container. An admission webhook may have replaced it, for example to use a mirror; the
 * container's variable `imageVariable` still has it. If the container has no such variable, or another client changed the image since, it is
 * the container's own image.
 *
 * @example requestedImage(pod, pod.spec.containers[0], { fieldManager: "widgets", imageVariable: "IMAGE" }) // not that of the mirror
 */
export function requestedImage(object: KubeObject, container: Container, applier: Applier): string | undefined {
  const { image } = container;
  const requested = expandReferences(container.env?.find(({ name }) => name === applier.imageVariable)?.value ?? "");
  if (!requested || requested === image) return image;
  const owners = ownersOfImage(object, container);
  return owners.length === 0 || owners.some((owner) => isApplier(owner, applier)) ? requested : image;
}

/**
 * `desired` with the images that admission webhooks made of those that the applier requested: the result of another apply. The same object
 * if webhooks changed no image.
 *
 * @example withRewrittenImages(wanted, found, applier) // the image is mirror.example.com/ceph:v20, if that is what a webhook made of it
 */
export function withRewrittenImages<T extends KubeObject>(desired: T, actual: T, applier: Applier): T {
  const pod = podOf(desired);
  if (pod === undefined) return desired;
  const found = podOf(actual);
  const all = [...(found?.containers ?? []), ...(found?.initContainers ?? [])];
  const rewritten = <C extends Container>(container: C): C => {
    const own = all.find(({ name }) => name === container.name);
    const image = own?.image;
    const isRewritten = own !== undefined && image !== container.image && requestedImage(actual, own, applier) === container.image;
    return isRewritten && image !== undefined ? { ...container, image } : container;
  };
  const containers = pod.containers.map(rewritten);
  const initContainers = pod.initContainers?.map(rewritten);
  if (isSame(containers, pod.containers) && isSame(initContainers, pod.initContainers)) return desired;
  const { spec }: Workload = desired;
  const changed = { ...pod, containers, ...(initContainers === undefined ? {} : { initContainers }) };
  return { ...desired, spec: { ...spec, template: { ...spec?.template, spec: changed } } };
}

const isSame = (some: readonly Container[] = [], others: readonly Container[] = []) => some.every((each, index) => each === others[index]);

const podOf = ({ spec }: Workload) => spec?.template?.spec;

/** The field managers of a container's image. A webhook's change does not change them. */
function ownersOfImage({ metadata: { managedFields = [] } }: KubeObject, { name }: Container): string[] {
  // names are unique among all containers of a Pod
  const paths = ["f:containers", "f:initContainers"].map((list) => [
    ...["f:spec", "f:template", "f:spec", list],
    `k:${JSON.stringify({ name })}`,
    "f:image",
  ]);
  return managedFields.flatMap(({ manager = "", fieldsV1 }) =>
    paths.some((path) => path.reduce<FieldSet | undefined>((node, element) => node?.[element], fieldsV1) !== undefined) ? [manager] : [],
  );
}

const isApplier = (manager: string, { fieldManager, predecessors = [] }: Applier) =>
  manager === fieldManager || predecessors.includes(manager);
