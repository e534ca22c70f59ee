// Releases print addresses of pages and sections that have moved. The Markdown at such an address
// links to the topic; the site goes there by itself.
import { placeOf, textOf } from "./pages.mjs";

/** Pairs of an old address, and the address that its topic has now. */
export const moves = Object.entries(
  JSON.parse(textOf("test/releases/printed-addresses.json")),
).filter(([old, now]) => old !== now);

/** These pages have moved as a whole. */
export const movedPages = moves.map(([old]) => old).filter((old) => !old.includes("#"));

/** An address in the repository as one of the site, which is served below the path `base`. */
export function onSite(address, base) {
  const [page, anchor] = address.split("#");
  const path = base + placeOf(page).replace(/\.md$/, ".html");
  return anchor === undefined ? path : `${path}#${anchor}`;
}

/**
 * The script that sends a visitor of `page` on, on a site below the path `base`. It replaces the
 * address, so that the browser's "Back" leaves the site. Undefined if nothing has left the page.
 */
export function forwardingScriptOf(page, base) {
  const byHash = moves
    .filter(([old]) => old.split("#")[0] === page)
    .map(([old, now]) => [old.slice(page.length), onSite(now, base)]);
  if (byHash.length === 0) return undefined;
  // the other sections of a page that has moved keep their names
  const otherwise = movedPages.includes(page) ? `moved[""] + location.hash` : "undefined";
  return `{
    const moved = ${JSON.stringify(Object.fromEntries(byHash))};
    const address = moved[location.hash] ?? ${otherwise};
    if (address) location.replace(address);
  }`;
}
