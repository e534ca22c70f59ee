/**
 * Meanings of condition reasons by name; `make manifests` writes them to docs/reference/reasons.md.
 */
export type Meanings = Readonly<Record<string, Meaning>>;

/** The same for event reasons. */
export type EventMeanings = Readonly<
  Record<string, Meaning & { readonly type: "Normal" | "Warning" }>
>;

interface Meaning {
  readonly meaning: string;
  /** What the user can do; a dash if nothing. */
  readonly helps: string;
}
