import type { Secret } from "../../../library/kube/index.ts";
import { withheld, withoutSecrets } from "../../../operator/daemons/trouble/secret-shapes.ts";
import { base64, parseJson } from "../../../operator/text.ts";
import { isSecretName, isSwitch, type Witness } from "./withhold.ts";

/** Keys of Secrets whose values are names and addresses, without which a report is hard to read. */
const publicKeys =
  /^(?:fsid|ceph-username|cluster(?:-name)?|pool|mon_(?:host|initial_members)|mgr_initial_modules|(?:user|admin)ID)$/;

/** Shorter secrets are in every text by chance. */
const shortest = 4;

/** Collects the secrets that a report comes across, and then removes them from every text. */
export interface Scrubber {
  readonly witness: Witness;
  /** Takes all values of a Secret, and their parts: the key in a keyring, the fields of a token. */
  learn(secret: Secret): void;
  /** Takes a text that is certainly a secret. */
  add(secret: string): void;
  /**
   * The function that removes what has been collected so far, also if it is encoded, and all that
   * looks like a secret. `known` is public.
   */
  finish(known: readonly string[]): (text: string) => string;
}

export function createScrubber(): Scrubber {
  const texts = { kept: new Set<string>(), withheld: new Set<string>(), secret: new Set<string>() };
  const certain = new Set<string>();
  return {
    add: (secret) => void certain.add(secret),
    witness: (text, fate) => void texts[fate].add(text),
    learn: ({ data }) => {
      for (const [key, encoded] of Object.entries(data ?? {}))
        if (!publicKeys.test(key))
          for (const part of [encoded, ...partsOf(fromBase64(encoded))]) certain.add(part);
    },
    finish: (known) => {
      // a withheld value is often a mere word, or a name that the report shows elsewhere
      const long = [...texts.withheld].filter((text) => text.length >= (/\d/.test(text) ? 8 : 12));
      const secrets = [
        ...certain,
        ...[...texts.secret, ...long].filter((text) => !texts.kept.has(text)),
      ].map((text) => text.trim());
      const removeKnown = remover(
        secrets.filter(
          (text) => text.length >= shortest && !isSwitch(text) && !known.includes(text),
        ),
      );
      return (text) => withoutSecrets(removeKnown(text));
    },
  };
}

const fromBase64 = (text: string) => Buffer.from(text, "base64").toString();

/** A value, and what a program may print of it. */
function partsOf(value: string): string[] {
  const text = value.trim();
  // a token for mirroring is JSON in base64
  const json = parseJson(text) ?? (text.startsWith("ey") ? parseJson(fromBase64(text)) : undefined);
  if (typeof json === "object") return [text, ...secretsIn(json, "")];
  const lines = text.split("\n").map((line) => line.trim());
  const assigned = lines.flatMap((line) => {
    const [, name = "", rest = ""] = /^([\w .-]+?)\s*[:=]\s*["']?(.*?)["']?$/.exec(line) ?? [];
    return isSecretName(name) ? [rest] : [];
  });
  const passwords = Array.from(
    text.matchAll(/:\/\/[^\s:]*:(\S+)@/g),
    ([, password = ""]) => password,
  );
  // the sections and capabilities of a keyring are in Ceph's messages, too
  return [
    text,
    ...lines.filter((line) => !/^(?:\[|caps )/.test(line) && line.length >= 8),
    ...assigned,
    ...passwords,
  ];
}

function secretsIn(json: unknown, name: string): string[] {
  if (typeof json === "string") return isSecretName(name) ? [json] : [];
  return Object.entries(json ?? {}).flatMap(([key, value]) =>
    secretsIn(value, Array.isArray(json) ? name : key),
  );
}

const spellingsOf = (secret: string) => [
  secret,
  JSON.stringify(secret).slice(1, -1),
  encodeURIComponent(secret.toWellFormed()),
  base64(secret).replace(/=+$/, ""),
];

/**
 * Replaces all of these in one pass over a text: a cluster has thousands of secrets, and its logs
 * have megabytes.
 */
function remover(secrets: readonly string[]): (text: string) => string {
  const startAt = (text: string, at: number) =>
    (text.charCodeAt(at) << 21) ^
    (text.charCodeAt(at + 1) << 14) ^
    (text.charCodeAt(at + 2) << 7) ^
    text.charCodeAt(at + 3);
  const longestFirst = [...new Set(secrets.flatMap(spellingsOf))].sort(
    (a, b) => b.length - a.length,
  );
  const byStart = Map.groupBy(longestFirst, (secret) => startAt(secret, 0));
  return (text) => {
    let result = "";
    let end = 0;
    for (let at = 0; at + shortest <= text.length; at += 1) {
      const found = byStart.get(startAt(text, at))?.find((secret) => text.startsWith(secret, at));
      if (found === undefined) continue;
      // secrets may overlap
      if (at >= end) result += `${text.slice(end, at)}${withheld}`;
      end = Math.max(end, at + found.length);
    }
    return result + text.slice(end);
  };
}
