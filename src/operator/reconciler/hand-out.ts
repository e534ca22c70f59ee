import {
  type ConfigMap,
  createOnce,
  isKubeError,
  isOwnedBy,
  type Kind,
  type KubeObject,
  type KubeReader,
  mergePatchTo,
  missingRight,
  type ObjectKey,
  type Secret,
} from "../../library/kube/index.ts";
import { parseJson } from "../text.ts";
import { blocked, done, recheck, type StepOutcome, waiting } from "./pass/outcome.ts";
import type { Act, ChildWorld } from "./pass/pass.ts";
import type { Meanings } from "./status/meanings.ts";

/** Reasons of the kinds that call `handOut`. */
export const handOutReasons = {
  NameTaken: {
    meaning:
      "a Secret or ConfigMap with the name that the operator needs belongs to something else",
    helps: "choose another name for your object, or for the other Secret or ConfigMap",
  },
} as const satisfies Meanings;

/** A Secret or ConfigMap for an application. Values are plain text; an undefined one is removed. */
export interface Handout<R extends string = "NameTaken"> {
  readonly name: string;
  readonly type?: string;
  /** They also identify one that has lost its owner, as after a restore from a backup. */
  readonly labels?: Readonly<Record<string, string>> | undefined;
  /** A user's labels and annotations. Those that leave it are removed. */
  readonly template?: Template | undefined;
  /** Identifies one without its owner by its content or type, instead of by the labels. */
  readonly isLeftOver?: (current: Texts, type: string | undefined) => boolean;
  /** Gets what it contains now. */
  readonly data: (current: Texts) => Texts;
  /** A finalizer to remove from it. */
  readonly formerFinalizer?: string;
  /**
   * Whether a foreground deletion of its owner waits for it. That needs a right that the operator
   * has only in the namespaces of clusters.
   */
  readonly blocksDeletion?: true;
  /**
   * What to report if it belongs to something else, for a kind with a reason or a remedy of its
   * own. Without a `reason`, `R` must be `NameTaken`.
   */
  readonly taken?: { readonly reason?: R; readonly message: string };
}

type Template = Readonly<
  Partial<Record<"labels" | "annotations", Readonly<Record<string, string>> | null | undefined>>
>;

/**
 * Lists the keys of the template from which an object was built, to tell them from those of other
 * programs.
 */
const templateAnnotation = "ceph.rook.io/template-keys";

/** The labels and annotations of an object that has `present` and gets `template`. */
function withTemplate(present: Template, template: Template = {}) {
  const recorded: unknown = parseJson(present.annotations?.[templateAnnotation] ?? "[]");
  const former = new Set<unknown>([
    `annotations.${templateAnnotation}`,
    ...(Array.isArray(recorded) ? (recorded as unknown[]) : []),
  ]);
  const keys = (["labels", "annotations"] as const).flatMap((map) =>
    Object.keys(template[map] ?? {}).map((key) => `${map}.${key}`),
  );
  const merged = (map: keyof Template, more = {}): Record<string, string> => ({
    ...Object.fromEntries(
      Object.entries(present[map] ?? {}).filter(([key]) => !former.has(`${map}.${key}`)),
    ),
    ...template[map],
    ...more,
  });
  return {
    labels: merged("labels"),
    annotations: merged(
      "annotations",
      keys.length > 0 ? { [templateAnnotation]: JSON.stringify(keys.sort()) } : {},
    ),
  };
}

type Texts = Readonly<Record<string, string | undefined>>;

/**
 * Creates or updates a Secret or ConfigMap that the object owns, in the object's namespace. Outside
 * the namespaces of clusters nothing is cached, and only `get`, `create` and `patch` are needed.
 * Never changes an object of another owner; keys and labels of others stay.
 */
export async function handOut<R extends string = "NameTaken">(
  world: ChildWorld,
  { kube }: Act,
  kind: Kind<Secret> | Kind<ConfigMap>,
  {
    name,
    type,
    labels,
    template,
    isLeftOver,
    data: textsOf,
    formerFinalizer,
    blocksDeletion,
    taken,
  }: Handout<R>,
): Promise<StepOutcome<NoInfer<R> | "MissingRights">> {
  const of = kind as Kind<KubeObject & { data?: Record<string, string>; type?: string }>;
  const key = { namespace: world.namespace, name };
  const recode = (texts: Texts, from: BufferEncoding, to: BufferEncoding): Texts =>
    kind.kind === "Secret"
      ? Object.fromEntries(
          Object.entries(texts).map(([field, text]) => [
            field,
            text && Buffer.from(text, from).toString(to),
          ]),
        )
      : texts;
  const owner = { ...world.owner, blockOwnerDeletion: blocksDeletion === true };
  const reason = taken?.reason ?? ("NameTaken" as R);
  try {
    const found = await kube.get(of, key);
    const current = recode(found?.data ?? {}, "base64", "utf8");
    const data = recode(textsOf(current), "utf8", "base64");
    const marks = withTemplate(found?.metadata ?? {}, template);
    if (found === undefined) {
      const metadata = {
        ...key,
        ...(template && marks),
        ...(labels && { labels: { ...marks.labels, ...labels } }),
        ownerReferences: [owner],
      };
      const made = {
        apiVersion: "v1",
        kind: kind.kind,
        metadata,
        ...mergePatchTo({}, { type }),
        data: { ...mergePatchTo({}, data) },
      };
      const isCreated = await createOnce(() => kube.create<KubeObject>(of, made));
      return isCreated
        ? done
        : waiting(reason, `Another client has just created ${kind.kind} ${name}`, recheck.conflict);
    }
    const isOwn = isOwnedBy(found, owner.uid);
    if (
      !isOwn &&
      !isAbandoned(found, world, isLeftOver?.(current, found.type) ?? hasLabels(found, labels))
    )
      return blocked(
        reason,
        taken?.message ?? `${kind.kind} ${name} exists and does not belong to this ${owner.kind}`,
        recheck.repair,
      );
    const { uid, resourceVersion, finalizers } = found.metadata;
    const patch = mergePatchTo(
      {
        data: found.data,
        metadata: {
          labels: found.metadata.labels ?? {},
          annotations: found.metadata.annotations ?? {},
          finalizers,
        },
      },
      {
        data: { ...found.data, ...data },
        metadata: {
          labels: { ...marks.labels, ...labels },
          annotations: marks.annotations,
          finalizers: finalizers?.filter((each) => each !== formerFinalizer),
          ownerReferences: isOwn ? undefined : [owner],
        },
      },
    );
    if (patch !== undefined)
      await kube.mergePatch(of, key, {
        ...patch,
        metadata: { ...(patch["metadata"] as object), uid, resourceVersion },
      });
    return done;
  } catch (error) {
    // in the namespace of its cluster, `run` names the command that grants all rights there
    if (missingRight(error) === undefined || world.namespace === world.cluster.metadata.namespace)
      throw error;
    return blocked("MissingRights", explainMissingRole(world), recheck.repair);
  }
}

const hasLabels = ({ metadata }: KubeObject, labels: Handout["labels"]) =>
  labels !== undefined &&
  Object.entries(labels).every(([label, value]) => metadata.labels?.[label] === value);

/** Whether it was made for an earlier object of this kind and name. */
function isAbandoned(
  { metadata }: KubeObject,
  { owner }: ChildWorld,
  isRecognized: boolean,
): boolean {
  const owners = metadata.ownerReferences ?? [];
  if (owners.length === 0) return isRecognized;
  return owners.every(({ kind, name }) => kind === owner.kind && name === owner.name);
}

/**
 * Reads what `handOut` may have written. The operator needs no right in an application's namespace
 * until it hands something out there.
 */
export async function findHandout<T extends KubeObject>(
  live: KubeReader,
  kind: Kind<T>,
  key: ObjectKey,
): Promise<{ readonly found?: T | undefined; readonly isForbidden?: true }> {
  try {
    return { found: await live.get(kind, key) };
  } catch (error) {
    if (!isKubeError(error, "forbidden")) throw error;
    return { isForbidden: true };
  }
}

/** The message for an operator that may not use Secrets in the object's namespace. */
export function explainMissingRole({ namespace, operatorNamespace }: ChildWorld): string {
  const role = "rook-ceph-object-bucket";
  const command = `kubectl -n ${namespace} create rolebinding ${role} --clusterrole=${role} --serviceaccount=${operatorNamespace}:rook-ceph-system`;
  return `The operator is not allowed to use Secrets and ConfigMaps in namespace ${namespace}: run "${command}"`;
}
