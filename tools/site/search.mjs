// How the site's search reads words, and ranks sections. VitePress sends the text of these
// functions to the browser, so each can use nothing from outside itself.

/** The terms for a word. MiniSearch gives a `field` for the words of a page, but not of a search. */
function processTerm(word, field) {
  const filler =
    /^(?:an?|and|are|be|can|do|does|for|how|i|in|is|it|my|of|on|or|s|t|the|to|what|when|why|with)?$/;
  // "resize", "resized" and "resizing" have one stem
  const stemOf = (text) => text.replace(/(..[^s])s$/, "$1").replace(/(...)(?:e|ed|ing)$/, "$1");
  const synonyms = [
    ["pvc", "claim", "persistentvolumeclaim"],
    ["pv", "persistentvolume"],
    ["upgrade", "update"],
    ["resize", "expand", "grow"],
    ["delete", "remove"],
    ["disk", "device", "drive"],
    ["node", "host"],
    ["reboot", "restart"],
  ];

  const lower = word.toLowerCase();
  if (filler.test(lower)) return [];
  const stem = stemOf(lower);
  if (field === undefined) return stem;
  // a code such as OSD_DOWN is one word, and is also found by its parts
  const parts = lower.split("_").map(stemOf);
  const alike = synonyms.map((words) => words.map(stemOf)).find((stems) => stems.includes(stem));
  return [...new Set([stem, ...parts, ...(alike ?? [])])];
}

/**
 * Whether a term also finds longer words. Only the last one can be unfinished. Each longer word
 * adds to the score, so a term that begins dozens of codes would find only the tables of these.
 */
function prefix(term, index, terms) {
  return index === terms.length - 1 && !/^(?:ceph|rook|osd|mon|mds|mgr|pg|pool)$/.test(term);
}

/** Readers put "Ceph" and "Rook" into questions on any topic, so these count little. */
function boostTerm(term) {
  return term === "ceph" || term === "rook" ? 0.1 : 1;
}

/** Most readers run Ceph, so the pages for developers and on earlier releases count less. */
function boostDocument(address, term) {
  // the long tables of the reference match almost every search, but only they explain each code
  if (address.includes("/reference/")) return term.includes("_") ? 1 : 0.7;
  return /\/(?:design\/|controllers\/|repository\/|upgrades\.html)/.test(address) ? 0.4 : 1;
}

/** The settings of MiniSearch. A section need not have all words of a search; more rank higher. */
export const miniSearch = {
  options: { tokenize: (text) => text.split(/[^\p{L}\p{N}_]+/u), processTerm },
  searchOptions: { combineWith: "OR", fuzzy: 0.1, prefix, boostTerm, boostDocument },
};
