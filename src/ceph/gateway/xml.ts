// RGW writes XML without comments, CDATA or elements within others of the same name, so these few lines can read it.

const entities: Readonly<Record<string, string>> = { amp: "&", lt: "<", gt: ">", quot: '"', apos: "'" };

/** The contents of all elements with this name, still as XML. */
export function elementsOf(xml: string, name: string): string[] {
  return xml
    .split(`<${name}>`)
    .slice(1)
    .map((rest) => rest.slice(0, rest.indexOf(`</${name}>`)));
}

/** The text of the first element with this name; empty without one. */
export function textOf(xml: string, name: string): string {
  return (elementsOf(xml, name)[0] ?? "").replaceAll(/&(?:#x([\da-f]+)|(\w+));/gi, (whole, code?: string, entity?: string) =>
    code === undefined ? (entities[entity ?? ""] ?? whole) : String.fromCodePoint(Number.parseInt(code, 16)),
  );
}

/** An element with other elements in it; nothing without any. */
export function element(name: string, children: readonly string[]): string {
  return children.join("") === "" ? "" : `<${name}>${children.join("")}</${name}>`;
}

/** An element with a text. */
export function textElement(name: string, text: string): string {
  return `<${name}>${text.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;")}</${name}>`;
}
