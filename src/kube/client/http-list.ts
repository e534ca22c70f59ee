import type { ListSelection } from "../kube.ts";
import { isKubeError } from "../kube-error.ts";
import type { Kind, KubeObject } from "../object.ts";
import { cleanObject } from "../objects/clean-object.ts";
import { isOwnedBy } from "../objects/is-owned-by.ts";
import type { Send } from "./http-sender.ts";
import { collectionPath } from "./request-path.ts";

/** The parameters of a list request. */
export interface ListQuery {
  /** Absent: every namespace. */
  namespace?: string;
  /** Every one of these labels must have this value. */
  labels?: Readonly<Record<string, string>>;
  fieldSelector?: string;
  signal?: AbortSignal;
}

interface ListBody<T> {
  items?: T[] | null;
  metadata?: { resourceVersion?: string; continue?: string };
}

const pageSize = "500";

/**
 * Lists a collection in pages of 500, all with the same version, which it returns.
 *
 * @throws KubeError
 * @example const { items, resourceVersion } = await listPages(send, Pod, { namespace: "default", labels: { app: "web" } });
 */
export async function listPages<T extends KubeObject>(
  send: Send,
  kind: Kind<T>,
  query: ListQuery,
): Promise<{ items: T[]; resourceVersion: string }> {
  const { namespace, labels, fieldSelector, signal } = query;
  const labelSelector = labelSelectorOf(labels);
  const what = `list ${kind.plural}${namespace === undefined ? "" : ` in ${namespace}`}`;
  const page = async (limit: string | undefined, token: string | undefined) => {
    const path = collectionPath(kind, namespace, { limit, continue: token, labelSelector, fieldSelector });
    const request = { method: "GET" as const, path, what, ...(signal === undefined ? {} : { signal }) };
    return (await send("list", kind, request)) as ListBody<T>;
  };
  const items: T[] = [];
  let token: string | undefined;
  for (;;) {
    let body: ListBody<T>;
    try {
      body = await page(pageSize, token);
    } catch (error) {
      // the pages' version was compacted before the last page: list again in one request
      if (token === undefined || !isKubeError(error, "gone")) throw error;
      items.length = 0;
      body = await page(undefined, undefined);
    }
    for (const item of body.items ?? []) items.push(cleanObject(kind, item));
    token = body.metadata?.continue;
    if (token === undefined || token === "") return { items, resourceVersion: body.metadata?.resourceVersion ?? "" };
  }
}

/**
 * Lists the objects that match a selection. Filters by owner on the client, because the API server selects only by labels and a few fields.
 *
 * @throws KubeError
 * @example const pods = await listSelected(send, Pod, { namespace: "default", labels: { app: "web" } });
 */
export async function listSelected<T extends KubeObject>(send: Send, kind: Kind<T>, selection: ListSelection): Promise<T[]> {
  const { namespace, labels, ownerUid, about } = selection;
  const { items } = await listPages(send, kind, {
    ...(namespace === undefined ? {} : { namespace }),
    ...(labels === undefined ? {} : { labels }),
    ...(about === undefined ? {} : { fieldSelector: `involvedObject.uid=${about}` }),
  });
  if (ownerUid === undefined) return items;
  return items.filter((item) => isOwnedBy(item, ownerUid));
}

/**
 * The labels as a label selector for a query; undefined without labels.
 *
 * @example labelSelectorOf({ app: "web", tier: "front" }) // "app=web,tier=front"
 */
export function labelSelectorOf(labels: Readonly<Record<string, string>> = {}): string | undefined {
  const selector = Object.entries(labels)
    .map(([name, value]) => `${name}=${value}`)
    .join(",");
  return selector === "" ? undefined : selector;
}
