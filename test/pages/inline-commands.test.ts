import { readdirSync, readFileSync } from "node:fs";
import { describe, expect, test } from "@jest/globals";
import { cephFacts } from "../../src/simceph/ceph-facts.ts";
import { inlineCommands } from "../support/inline-commands.ts";
import { daemonRemedy, remedies, remedyPlaceholders } from "../support/remedies.ts";

const docs = readdirSync(new URL("../../docs", import.meta.url), {
  recursive: true,
  encoding: "utf8",
});
const pages = [
  "README.md",
  "CHANGELOG.md",
  "manifests/monitoring/ceph-rules.yaml",
  "manifests/monitoring/operator-rules.yaml",
  ...docs.filter((name) => name.endsWith(".md")).map((name) => `docs/${name}`),
];

/**
 * These tests run the commands of their pages as they are written: the commands need servers or a
 * second cluster.
 */
const endToEnd = ["nfs", "mirroring", "mirroring-alone"]
  .map((name) => readFileSync(new URL(`../e2e/long/${name}.test.ts`, import.meta.url), "utf8"))
  .join("");
const isRunThere = (command: string) =>
  /\b(?:nfs|mirror)\b/.test(command) && endToEnd.includes(command);
const commandsIn = (page: string, program: string) =>
  inlineCommands(page, program).filter((command) => !isRunThere(command));
const commandsOf = (program: string) =>
  [...new Set(pages.flatMap((page) => commandsIn(page, program)))].sort();

/**
 * Commands that are not in the recorded list: those for a single daemon, and some of mgr modules.
 */
const unrecorded = new RegExp(
  `^(?:${[
    "daemon \\S+ ops",
    "pg PG (?:query|list_unfound)",
    "tell mds\\.\\S+ (?:damage ls|dump tree|scrub start \\S+ \\S+)",
    "balancer status",
    "crash (?:archive-all|info \\S+|ls-new)",
    "device (?:info \\S+|ls)",
    "rbd task list",
    "time-sync-status",
    "balancer on",
    "device ls-lights",
    "telemetry off",
    "tell NAME (?:compact|objecter_requests|ops|status)",
  ].join("|")})$`,
);

/**
 * What is wrong with the words behind `ceph`, by Ceph's own list of commands; undefined if it
 * accepts them.
 */
function misuse(words: readonly string[]): string | undefined {
  if (unrecorded.test(words.join(" "))) return undefined;
  const positional = words.filter((word) => !word.startsWith("--"));
  const length = positional.findLastIndex(
    (_, index) =>
      cephFacts("20.2.4").command(positional.slice(0, index + 1).join(" ")) !== undefined,
  );
  if (length === -1) return "Ceph has no such command";
  const given = positional.slice(length + 1);
  const facts = (
    cephFacts("20.2.4").command(positional.slice(0, length + 1).join(" ")) ?? []
  ).filter(({ type }) => type !== "bool");
  // a sentence may name a command without its arguments
  if (given.length === 0) return undefined;
  const missing = facts.slice(given.length).find(({ isOptional }) => !isOptional);
  if (missing !== undefined) return `${missing.name} is missing`;
  if (given.length > facts.length && facts.at(-1)?.isMany !== true)
    return `${given.at(-1) ?? ""} is too much`;
  const wrong = given.find((word, index) => facts[index]?.words?.includes(word) === false);
  return wrong === undefined ? undefined : `${wrong} is not allowed`;
}

describe("a command in a sentence or table of the pages", () => {
  test.each(commandsOf("ceph"))("%s is one of Ceph's, with its arguments", (command) => {
    expect(
      misuse(command.replace("FLAG", remedyPlaceholders.FLAG).split(" ").slice(1)),
    ).toBeUndefined();
  });

  test("is refused if Ceph does not know it, or not like that", () => {
    const said = [
      "osd shrink 1",
      "osd purge",
      "osd purge 1 2",
      "fs set myfs up true",
      "osd crush reweight osd.1",
    ].map((words) => misuse(words.split(" ")));

    expect(said).toEqual([
      "Ceph has no such command",
      undefined,
      "2 is too much",
      "up is not allowed",
      "weight is missing",
    ]);
  });

  test("for administrators has a row in support/remedies.ts, which runs on real Ceph", () => {
    const tested = [daemonRemedy, ...remedies.map(({ command }) => command)];
    const commands = pages
      .filter((page) => !/^docs\/develop\/[^/]+$/.test(page))
      .flatMap((page) => [...commandsIn(page, "ceph"), ...commandsIn(page, "rbd")])
      .map((command) => command.replace("<name>", "myfs"));

    expect(
      commands.filter((command) => !tested.some((each) => `${each} `.startsWith(`${command} `))),
    ).toEqual([]);
    const shown = [...commandsOf("ceph"), ...commandsOf("rbd")];
    expect(shown.map((command) => command.replace("<name>", "myfs"))).toEqual(
      expect.arrayContaining(tested),
    );
  });
});
