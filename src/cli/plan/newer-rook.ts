import { crdOf } from "../../api/crd/crd.ts";
import { listIfInstalled } from "../../api/if-installed.ts";
import { loadCrds } from "../../kinds/index.ts";
import type { Kind, KubeReader } from "../../kube/index.ts";
import { inspectCustom, resourceOfDefinition, type SimResource } from "../../simkube/index.ts";
import { saySome } from "../../text.ts";

/** The minor version of the newest Rook whose fields and objects the operator knows. */
const knownMinor = 21;

/** The warning about a version of Rook, such as `v1.22.0`, that is newer than the known one; undefined for any other text. */
export function newerRookWarning(version: string): string | undefined {
  const [major = 0, minor = 0] = /^v?(\d+)\.(\d+)\./.exec(version)?.slice(1).map(Number) ?? [];
  if (major < 1 || (major === 1 && minor <= knownMinor)) return undefined;
  return `Rook ${version} is newer than 1.${knownMinor}, the newest that this release knows; try the move with a test cluster first`;
}

/** The operator's kinds, as an API server knows them. */
export async function loadResources(): Promise<SimResource[]> {
  return (await loadCrds()).flatMap((definition) => resourceOfDefinition(crdOf(definition)));
}

/** A warning for each field of stored objects that the CRDs of this release lack. `namespace` limits it to the objects there. */
export async function droppedFieldWarnings(kube: KubeReader, namespace?: string): Promise<string[]> {
  const ofKinds = (await loadResources()).map(async (resource) => {
    const objects = await listIfInstalled(kube, resource as Kind, resource.namespaced ? namespace : undefined);
    const dropped = objects.flatMap((object) => {
      const name = [object.metadata.namespace, object.metadata.name].filter(Boolean).join("/");
      const { unknown } = inspectCustom(resource, { ...object, metadata: undefined });
      return [...new Set(unknown.map((field) => field.replaceAll(/\[\d+\]/g, "[]")))].map((field) => ({ field, name }));
    });
    return [...Map.groupBy(dropped, ({ field }) => field)].map(
      ([field, some]) =>
        `Jackdaw's CRDs would drop ${field} of ${resource.kind} ${saySome(some.map(({ name }) => name))}; remove the field first, or stay with Rook`,
    );
  });
  return (await Promise.all(ofKinds)).flat();
}
