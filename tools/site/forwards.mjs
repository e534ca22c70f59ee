// Messages, alerts and bookmarks name pages and sections that have moved. The Markdown at such an
// address links to the topic; the site goes there by itself.
import { dirname, join } from "node:path";
import GithubSlugger from "github-slugger";
import { manualPages, placeOf, textOf } from "./pages.mjs";

/** These pages have moved as a whole, to the page of their first link. */
export const movedPages = manualPages().filter((page) => textOf(page).includes("<!-- forwards:"));
/** The sections of these pages have moved. Each has left an anchor before the link to its place. */
const overviews = ["disasters", "disks", "operating", "troubleshooting"].map(
  (name) => `docs/${name}.md`,
);

const link = /\]\((?<path>[^)#]+)(?:#(?<section>[^)]+))?\)/;
const anchor = /<a id="([^"]+)">/g;

function sectionsOf(page) {
  const slugger = new GithubSlugger();
  const headings = [...textOf(page).matchAll(/^#+ (.+)$/gm)].map(([, text]) => slugger.slug(text));
  return [...headings, ...[...textOf(page).matchAll(anchor)].map(([, name]) => name)];
}

/** The page and the section of the first link in `text`, which is a part of the page `from`. */
function firstLinkIn(text, from) {
  const { path, section } = link.exec(text).groups;
  return { page: join(dirname(from), path), section };
}

const addressOf = (page, base) => base + placeOf(page).replace(/\.md$/, ".html");

/** The present address of each former section of an overview, by the `location.hash` that names it. */
function movedSectionsOf(overview, base) {
  const text = textOf(overview);
  const entries = [...text.matchAll(anchor)].map(({ 1: name, index }) => {
    const linked = firstLinkIn(text.slice(index), overview);
    // several anchors share a link, and most sections have kept their names
    const section = sectionsOf(linked.page).includes(name) ? name : linked.section;
    const address = addressOf(linked.page, base);
    return [`#${name}`, section === undefined ? address : `${address}#${section}`];
  });
  return Object.fromEntries(entries);
}

/**
 * The script that sends a visitor of `page` on, on a site below the path `base`. It replaces the
 * address, so that the browser's "Back" leaves the site. Undefined if nothing has left the page.
 */
export function forwardingScriptOf(page, base) {
  if (movedPages.includes(page)) {
    const address = addressOf(firstLinkIn(textOf(page), page).page, base);
    return `location.replace(${JSON.stringify(address)} + location.hash)`;
  }
  if (!overviews.includes(page)) return undefined;
  const moved = JSON.stringify(movedSectionsOf(page, base));
  return `{ const address = ${moved}[location.hash]; if (address) location.replace(address) }`;
}
