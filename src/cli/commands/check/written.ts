/** Lines and columns begin at 1. */
export interface Place {
  readonly file: string;
  readonly line: number;
  readonly column: number;
}

/**
 * A JSON value whose parts know where the user wrote them, also after they have been merged or
 * moved into another object.
 */
export class Written {
  readonly value: unknown;
  /** That of its key, where a reader looks for it. */
  readonly place: Place;
  /** The fields of a map, or the elements of a list by their indexes. */
  readonly children: ReadonlyMap<string, Written>;
  /**
   * Where the first character of a block of text is, whose lines are those of the file; undefined
   * for all else.
   */
  readonly block: Place | undefined;

  constructor(
    value: unknown,
    place: Place,
    children: Iterable<readonly [string, Written]> = [],
    block?: Place,
  ) {
    this.value = value;
    this.place = place;
    this.children = new Map(children);
    this.block = block;
  }

  /** The value below these keys; undefined as a value, at its nearest parent, if there is none. */
  at(...[key, ...more]: readonly string[]): Written {
    return key === undefined
      ? this
      : (this.children.get(key) ?? new Written(undefined, this.place)).at(...more);
  }

  get isMap(): boolean {
    return typeof this.value === "object" && this.value !== null && !Array.isArray(this.value);
  }

  /** Empty unless it is a map. */
  get fields(): Readonly<Record<string, Written>> {
    return Object.fromEntries(this.isMap ? this.children : []);
  }

  /** Empty unless it is a list. */
  get items(): Written[] {
    return Array.isArray(this.value) ? [...this.children.values()] : [];
  }

  /** Empty unless it is text. */
  get text(): string {
    return typeof this.value === "string" ? this.value : "";
  }
}

/**
 * A value whose `Written` parts keep their places; all other parts get `place`. Fields that are
 * undefined are left out.
 */
export function compose(value: unknown, place: Place): Written {
  if (value instanceof Written) return value;
  if (typeof value !== "object" || value === null) return new Written(value, place);
  const children = Object.entries(value)
    .map(([key, each]) => [key, compose(each, place)] as const)
    .filter(([, child]) => child.value !== undefined);
  const plain = children.map(([key, child]) => [key, child.value] as const);
  return new Written(
    Array.isArray(value) ? plain.map(([, each]) => each) : Object.fromEntries(plain),
    place,
    children,
  );
}

/**
 * As Helm merges values, and Kustomize a patch of a custom resource: maps field by field, while a
 * list replaces the other, and null removes a field.
 */
export function merge(below: Written, above: Written): Written {
  if (above.value === undefined) return below;
  if (!above.isMap) return above;
  const fields = Object.entries(above.fields).map(([key, each]) => [
    key,
    each.value === null ? undefined : merge(below.at(key), each),
  ]);
  return compose({ ...below.fields, ...Object.fromEntries(fields) }, above.place);
}

/** A value at the end of these keys. A number or `-` stands for the only element of a list. */
export function nest(keys: readonly string[], value: Written): Written {
  return keys.reduceRight(
    (inner, key) => compose(/^(\d+|-)$/.test(key) ? [inner] : { [key]: inner }, value.place),
    value,
  );
}

/**
 * A value and all that is below it, each with its path as in messages: `spec.dataPools[0].name`.
 */
export function partsOf(written: Written, path = ""): (readonly [path: string, part: Written])[] {
  const pathOf = (key: string) =>
    written.isMap ? `${path}${path && "."}${key}` : `${path}[${key}]`;
  return [
    [path, written],
    ...[...written.children].flatMap(([key, child]) => partsOf(child, pathOf(key))),
  ];
}

/**
 * The place of a field, or of its nearest parent that is written. `path` is as in messages: keys
 * may contain dots, `[2]` and `[name]` choose an element, `[]` is any element, and a remark may
 * follow after a blank.
 */
export function locate(written: Written, path: string): Place {
  const search = (
    parent: Written,
    rest: string,
  ): { readonly place: Place; readonly left: number } =>
    [...parent.children]
      .flatMap(([key, child]) =>
        (parent.isMap ? [`.${key}`, `[${key}]`] : ["[]", `[${key}]`, `[${child.at("name").text}]`])
          .filter((step) => rest.startsWith(step) && /^($|[.[ ])/.test(rest.slice(step.length)))
          .map((step) => search(child, rest.slice(step.length))),
      )
      .reduce((best, each) => (each.left < best.left ? each : best), {
        place: parent.place,
        left: rest.length,
      });
  return search(written, `.${path}`).place;
}
