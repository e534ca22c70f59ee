/** A habit of language that a reader has to parse twice, and what to write instead. */
export interface Phrase {
  readonly pattern: RegExp;
  readonly instead: string;
}

/** What no page says, and no message or comment outside test/; the rules behind it are in CONTRIBUTING.md. */
export const phrases: readonly Phrase[] = [
  { pattern: /\bnobody\b/i, instead: "name the actor: no operator, no user, no client" },
  { pattern: /\bsomebody\b/i, instead: "name the actor: a user, another client, another controller" },
  { pattern: /\b(?:is|are|was|were|be|been|being) told\b/i, instead: "is reported; or say who reports it" },
  { pattern: /\bfor ever\b/i, instead: "forever; or say what never happens" },
  { pattern: /\b(?:[Ii]s|[Aa]re) none\b/, instead: "there is no …; is not a …" },
  { pattern: /\bwhat (?:it|this|that|they|\w+ \w+) (?:has |have |had )?c[ao]me to\b/i, instead: "the result of …" },
  { pattern: /\bbeside\b/i, instead: "next to, in addition to, besides" },
  { pattern: /\band that as long as\b/i, instead: "while …" },
  { pattern: /\bcannot be so\b/i, instead: "is not valid" },
  { pattern: /\bwaits, since\b/i, instead: "waits: …" },
  { pattern: /\banew\b/i, instead: "again, a new …" },
  { pattern: /\bfor want of\b/i, instead: "for lack of; or say what is missing" },
  { pattern: /\ball the same\b/i, instead: "anyway" },
  { pattern: /\bof which\b/i, instead: "a new sentence, or a clause with its own subject" },
];
