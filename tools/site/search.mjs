// How the site's search reads words, and ranks sections. VitePress sends the text of these
// functions to the browser, so each can use nothing from outside itself.

/** The words of a text. Terms that are written both as one word and as two become one. */
function tokenize(text) {
  const compound =
    /\b(?:file system|storage class|object store|back up|shut down|clean up|tear(?:ing)? down|fail over|log in\b)/gi;
  return text
    .replaceAll(/\b(?:can['’]t|can not|unable|not able)\b/gi, "cannot")
    .replaceAll(/\b\w+n['’]t\b/gi, "not")
    .replaceAll(compound, (words) => words.replace(/(?:ing)? /, ""))
    .split(/[^\p{L}\p{N}_]+/u);
}

/** The terms for a word. MiniSearch gives a `field` for the words of a page, but not of a search. */
function processTerm(word, field) {
  const fillers = `a able about after also an and any are as at be been but by can could did do does
    even for from has have help how i if in into is issue it its me my of on or please possible
    question s should so some still than that the their there this to too very via was way we what
    when where which while why will with would you your`;
  // "delete", "deleted", "deleting" and "deletion" have one stem
  const stemOf = (text) =>
    text
      .replace(/(..)ie[sd]$/, "$1y")
      .replace(/(..[^s])s$/, "$1")
      .replace(/(...t)ion$/, "$1")
      // a monitor is a daemon of Ceph, and has nothing to do with monitoring
      .replace(/(...)(?:e|ed|(?<!monitor)ing)$/, "$1")
      .replace(/(..)([gnp])\2$/, "$1$2");
  const synonyms = [
    // things
    "pvc claim persistentvolumeclaim",
    "pv pvs persistentvolume",
    "obc objectbucketclaim",
    "pdb poddisruptionbudget",
    "pg pgs",
    "rwo readwriteonce",
    "rwx readwritemany",
    "kubernetes k8s",
    "cluster cephcluster",
    "pool cephblockpool",
    "filesystem cephfs cephfilesystem",
    "s3 rgw radosgw objectstore cephobjectstore",
    "mon monitor",
    "mgr manager",
    "disk device drive",
    "ssd flash",
    "node host machine worker",
    "memory ram",
    "address ip ips",
    "https tls ssl",
    "password credentials",
    "replica copy",
    "setting config configure configuration",
    "requirement prerequisite",
    "several multiple",
    // tasks
    "install installation deploy setup",
    "uninstall teardown cleanup",
    "upgrade update",
    "resize expand expansion extend grow",
    "delete remove removal purge",
    "reboot restart",
    "recover recovery restore",
    "move migrate",
    "change modify",
    "free freed reclaim",
    "use used using",
    "usage consumption",
    // symptoms
    "dead die died down lost loss lose",
    "fail failure",
    "crash crashloop crashloopbackoff",
    "oom oomkilled",
    "stuck stay hang forever",
    "bound unbound bind",
  ];
  // the tables are built once, because this function runs for every word of the manual
  processTerm.fillers ??= new Set(fillers.split(/\s+/));
  processTerm.synonyms ??= synonyms.map((words) => words.split(" ").map(stemOf));

  const lower = word.toLowerCase();
  if (lower === "" || processTerm.fillers.has(lower)) return [];
  const stem = stemOf(lower);
  if (field === undefined) return stem;
  // a code such as OSD_DOWN is one word, and is also found by its parts
  const parts = lower.split("_").map(stemOf);
  const alike = processTerm.synonyms.find((stems) => stems.includes(stem)) ?? [];
  // the word itself stands twice, so it counts more than its synonyms
  return [...new Set([stem, ...parts]), ...alike];
}

/** The first sentences of a section say what it is for, so they are also a field of their own. */
function extractField(section, field) {
  return field === "opening" ? section.text.trim().split(/\s+/, 30).join(" ") : section[field];
}

/**
 * Whether a term also finds longer words. Only the last one can be unfinished. Each longer word
 * adds to the score, so a term that begins dozens of codes would find only the tables of these.
 */
function prefix(term, index, terms) {
  return index === terms.length - 1 && !/^(?:ceph|rook|osd|mon|mds|mgr|pg|pool)$/.test(term);
}

/** How many letters of a term may be wrong. In a short term, one letter makes another word. */
function fuzzy(term) {
  if (term.length < 6) return false;
  return term.length < 9 ? 1 : 2;
}

/** Readers put some words into questions on any topic, so these count less. */
function boostTerm(term) {
  if (term === "ceph" || term === "rook") return 0.1;
  const commonStems = /^(?:cluster|kubernet|k8s|not|cannot|error|fail|work|use|using|support|get)$/;
  return commonStems.test(term) ? 0.5 : 1;
}

/** Most readers look for a task in running Ceph, so all other pages count less. */
function boostDocument(address, term, { titles }) {
  // the long tables of the reference match almost every search, but only they explain each code
  if (address.includes("/reference/")) return term.includes("_") ? 1 : 0.6;
  // the index of the manual, the contents of its folders and its limits touch every topic
  if (/\/(?:(?:limits|operating|disks|troubleshooting)\.html)?#/.test(address)) return 0.6;
  if (/\/(?:design\/|controllers\/|repository\/|operate\/upgrades\.html)/.test(address)) return 0.4;
  // the top of a page leads to the right procedure, but is short and has no heading above it
  return titles.length === 0 ? 1.6 : 1;
}

/** The settings of MiniSearch. A section need not have all words of a search; more rank higher. */
export const miniSearch = {
  options: { fields: ["title", "titles", "opening", "text"], extractField, tokenize, processTerm },
  searchOptions: {
    combineWith: "OR",
    // `titles` are the headings above a section
    boost: { title: 4, titles: 1, opening: 1.5, text: 1.5 },
    // a long heading or section loses less than by default, and a passing mention gains less
    bm25: { k: 1.2, b: 0.4, d: 0 },
    // a word as it was typed counts far more than a longer or a similar one
    weights: { prefix: 0.15, fuzzy: 0.15 },
    fuzzy,
    prefix,
    boostTerm,
    boostDocument,
  },
};
