/** The value that a text contains as JSON; undefined if the text is no JSON. */
export function parseJson(text: string): unknown {
  // an absent entry is common, and the exception for it costs far more than parsing
  if (text === "") return undefined;
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** A text in base64, as the `data` of a Secret contains it. */
export const base64 = (text: string): string => Buffer.from(text).toString("base64");

/** `a, b`, or `a, b, c and 7 more`: at most `most` items by name. */
export function saySome(all: readonly string[], most = 3): string {
  return `${all.slice(0, most).join(", ")}${all.length > most ? ` and ${all.length - most} more` : ""}`;
}
