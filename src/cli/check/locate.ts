import { type Document, isAlias, isMap, isNode, isScalar, isSeq } from "yaml";

/** An offset in the text, and how many characters of the path lead below it. */
interface Place {
  readonly offset: number;
  readonly left: number;
}

/**
 * The offset of a field below a node, or of its nearest parent that is written. `path` is as in messages: keys may contain dots, `[2]` and
 * `[name]` choose an element, `[]` is any element, and a remark may follow after a blank.
 */
export function locate(document: Document, node: unknown, path: string): number {
  const search = (value: unknown, rest: string, offset: number): Place => {
    const places = stepsFrom(isAlias(value) ? value.resolve(document) : value, rest).map((step) =>
      search(step.value, rest.slice(step.length), offsetOf(step.at) ?? offset),
    );
    return places.reduce((best, place) => (place.left < best.left ? place : best), { offset, left: rest.length });
  };
  return search(node, `.${path}`, offsetOf(node) ?? 0).offset;
}

const offsetOf = (node: unknown) => (isNode(node) ? node.range?.[0] : undefined);

/** The children that the beginning of the path may mean, each with the node at which a reader looks for it. */
function stepsFrom(node: unknown, path: string): { readonly at: unknown; readonly value: unknown; readonly length: number }[] {
  const matching = (at: unknown, value: unknown, spellings: readonly string[]) =>
    spellings
      .filter((each) => path.startsWith(each) && /^($|[.[ ])/.test(path.slice(each.length)))
      .map(({ length }) => ({ at, value, length }));
  if (isMap(node))
    return node.items.flatMap(({ key, value }) =>
      isScalar(key) ? matching(key, value, [`.${String(key.value)}`, `[${String(key.value)}]`]) : [],
    );
  if (!isSeq(node)) return [];
  return node.items.flatMap((item, index) =>
    matching(item, item, ["[]", `[${index}]`, ...(isMap(item) ? [`[${String(item.get("name"))}]`] : [])]),
  );
}
