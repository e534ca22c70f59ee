// A release keeps printing its addresses of the manual, and GitHub cannot redirect. So each old
// address gets Markdown that leads to its topic. tools/site/forwards.mjs reads the same table.
import { readFileSync } from "node:fs";
import { dirname, relative } from "node:path";
import { anchorOf } from "../../test/support/page-anchors.ts";

/**
 * Each address in the messages, alerts, help, manifests and charts of any release or of today's
 * code, and the address that its topic has now. `"Back up" in docs/operating.md` counts as
 * `docs/operating.md#back-up`.
 */
export const printedAddresses = JSON.parse(
  readFileSync("test/releases/printed-addresses.json", "utf8"),
) as Readonly<Record<string, string>>;

export interface Address {
  readonly page: string;
  readonly anchor: string | undefined;
}

export function parseAddress(address: string): Address {
  const [page = "", anchor] = address.split("#");
  return { page, anchor };
}

const note = "<!-- `make manifests` writes this from test/releases/printed-addresses.json -->";
const hiddenAnchor = (anchor: string) => `<a id="${anchor}"></a>`;

function linkTo(address: string, page: string): string {
  const path = relative(dirname(page), address);
  return `[${path}](${path})`;
}

/** The page without what `withOldAddresses` adds. */
function handWrittenPartOf(text: string): string {
  const [own = ""] = text.split(`\n${note}\n`);
  return own.replaceAll(/^<a id="[^"]+"><\/a>\n\n?/gm, "");
}

/** Puts the anchor `old` before the heading that has the anchor `now`, or else before the title. */
function withAnchorAtHeading(text: string, old: string, now: string | undefined): string {
  const heading = [...text.matchAll(/^#+ (.+)$/gm)].find(
    ([, words = ""]) => now === undefined || anchorOf(words) === now,
  );
  if (heading === undefined)
    throw new Error(
      `printed-addresses.json leads #${old} to #${now}, but no heading has that name`,
    );
  return `${text.slice(0, heading.index)}${hiddenAnchor(old)}\n\n${text.slice(heading.index)}`;
}

/**
 * The text that `page` must have, so that its old addresses lead to their topics:
 *
 * - A page that has moved is only a link.
 * - A heading that was renamed has its old anchor, hidden.
 * - The sections that have moved to other pages are links at the end.
 *
 * @throws if the table leads to a heading of `page` that `text` does not have
 */
export function withOldAddresses(page: string, text: string, table = printedAddresses): string {
  const movedTo = table[page] ?? page;
  if (movedTo !== page)
    return `# This page has moved\n\nSee ${linkTo(movedTo, page)}.\n\n${note}\n`;

  let result = handWrittenPartOf(text);
  const links: string[] = [];
  for (const [printed, present] of Object.entries(table)) {
    const old = parseAddress(printed);
    const now = parseAddress(present);
    if (old.page !== page || old.anchor === undefined || printed === present) continue;
    if (now.page === page) result = withAnchorAtHeading(result, old.anchor, now.anchor);
    else {
      const name = old.anchor.replaceAll("-", " ");
      links.push(`- ${hiddenAnchor(old.anchor)}"${name}" is now ${linkTo(present, page)}.\n`);
    }
  }
  if (links.length === 0) return result;
  const introduction = "Messages of older versions refer to these sections, which have moved:";
  return `${result}\n${note}\n\n${introduction}\n\n${links.join("")}`;
}

/** The text of every page that has an old address, by its path. Reads the working directory. */
export function pagesWithOldAddresses(): Record<string, string> {
  const pages = Object.entries(printedAddresses)
    .filter(([printed, present]) => printed !== present)
    .map(([printed]) => parseAddress(printed).page);
  const hasMoved = (page: string) => (printedAddresses[page] ?? page) !== page;
  const textOf = (page: string) => (hasMoved(page) ? "" : readFileSync(page, "utf8"));
  return Object.fromEntries(pages.map((page) => [page, withOldAddresses(page, textOf(page))]));
}
