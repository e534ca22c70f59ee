import { existsSync, readdirSync, readFileSync } from "node:fs";
import { describe, expect, test } from "@jest/globals";
import {
  pagesWithOldAddresses,
  parseAddress,
  printedAddresses,
  withOldAddresses,
} from "../tools/generate/old-addresses.ts";
import { anchorOf, headingAnchorsIn, hiddenAnchorsIn } from "./support/page-anchors.ts";

const textOf = (path: string) => readFileSync(path, "utf8");
const filesIn = (folder: string) =>
  readdirSync(folder, { recursive: true, encoding: "utf8" }).map((name) => `${folder}/${name}`);

/** The addresses that the code, the manifests and the charts show to users. */
function addressesOfToday(): string[] {
  const text = ["src", "manifests", "charts"]
    .flatMap(filesIn)
    .filter((file) => /(?<!\.test)\.(?:ts|py|sh|yaml|tpl|txt)$/.test(file))
    .map((file) => textOf(file).replaceAll(/^\s*(?:\/\/|\/?\*).*$/gm, ""))
    .join("\n");
  const written = text.match(/\bdocs\/[\w/-]+\.md(?:#[\w-]+)?/g) ?? [];
  const inWords = [...text.matchAll(/"([A-Z][\w ]+)" in `?(docs\/[\w/-]+\.md)/g)].map(
    ([, heading = "", page = ""]) => `${page}#${anchorOf(heading)}`,
  );
  return [...new Set([...written, ...inWords])];
}

describe("test/releases/printed-addresses.json", () => {
  const today = addressesOfToday();
  const pageOf = (address: string) => parseAddress(address).page;

  test("has every address that the code, the manifests and the charts print", () => {
    expect(today).toContain("docs/disasters.md");
    expect(today.filter((address) => !(address in printedAddresses))).toEqual([]);
  });

  test("leads none of these to another page, because the code should name that page", () => {
    const hasMoved = (address: string) =>
      pageOf(printedAddresses[address] ?? address) !== pageOf(address);

    expect(today.filter(hasMoved)).toEqual([]);
  });

  test("leads each address directly to a page or a heading that exists", () => {
    const isTopic = (address: string) => {
      const { page, anchor } = parseAddress(address);
      if (!existsSync(page) || (printedAddresses[page] ?? page) !== page) return false;
      return anchor === undefined || headingAnchorsIn(textOf(page)).includes(anchor);
    };

    expect(Object.entries(printedAddresses).filter(([, now]) => !isTopic(now))).toEqual([]);
  });

  test("is what the pages with old addresses say; `make manifests` writes that", () => {
    for (const [page, text] of Object.entries(pagesWithOldAddresses()))
      expect(textOf(page)).toBe(text);
  });

  test("is the source of every hidden anchor", () => {
    const pages = [...readdirSync("."), ...filesIn("docs")].filter((file) => file.endsWith(".md"));
    const hidden = pages.flatMap((page) =>
      hiddenAnchorsIn(textOf(page)).map((anchor) => `${page}#${anchor}`),
    );
    const isOld = (address: string) => (printedAddresses[address] ?? address) !== address;

    expect(hidden.filter((address) => !isOld(address))).toEqual([]);
  });
});

describe("an old address", () => {
  const text = "# Disks\n\n## Add a disk\n\nSteps.\n";

  test("of a page becomes a link to the new page", () => {
    const table = { "docs/a/old.md": "docs/b/new.md" };

    expect(withOldAddresses("docs/a/old.md", text, table)).toContain("](../b/new.md)");
  });

  test("of a renamed heading stands before that heading", () => {
    const table = { "docs/disks.md#add": "docs/disks.md#add-a-disk" };

    expect(withOldAddresses("docs/disks.md", text, table)).toBe(
      '# Disks\n\n<a id="add"></a>\n\n## Add a disk\n\nSteps.\n',
    );
    expect(() => withOldAddresses("docs/disks.md", "# Disks\n", table)).toThrow("#add-a-disk");
  });

  test("of a section that is now on another page stands at a link to it", () => {
    const table = { "docs/disks.md#wipe-it": "docs/disks/wipe.md#wipe" };

    expect(withOldAddresses("docs/disks.md", text, table)).toMatch(
      /Steps\.\n.*<a id="wipe-it"><\/a>"wipe it" .*\]\(disks\/wipe\.md#wipe\)\.\n$/s,
    );
  });
});
