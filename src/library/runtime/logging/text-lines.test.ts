import { once } from "node:events";
import { PassThrough } from "node:stream";
import { stripVTControlCharacters } from "node:util";
import { describe, expect, test } from "@jest/globals";
import type { Logger } from "../../kube/logger.ts";
import { createWinstonLogger } from "./logging.ts";

const about = { kind: "CephCluster", namespace: "storage", name: "east" };

/** What a terminal gets, without its colors and without the time. */
async function shown(write: (log: Logger) => void, format: "text" | "json" = "text") {
  const stream = Object.assign(new PassThrough(), { isTTY: true });
  write(createWinstonLogger({ level: "info", format, stream }));
  const [chunk] = await once(stream, "data");
  return stripVTControlCharacters(String(chunk))
    .replace(/^\d\d:\d\d:\d\d /, "")
    .trimEnd();
}

describe("on a terminal", () => {
  test.each<[string, (log: Logger) => void, string]>([
    [
      "a write begins with its step",
      (log) => log.info("Created", { ...about, step: "mons", object: "Secret storage/keys" }),
      "east mons: Created Secret keys",
    ],
    [
      "an object of another namespace keeps that",
      (log) => log.info("Created", { ...about, object: "Secret apps/keys" }),
      "east: Created Secret apps/keys",
    ],
    [
      "a change of the conditions names the object and the reason",
      (log) => log.info("Starting mons", { ...about, ready: "False", reason: "StartingMons" }),
      "CephCluster east is not Ready (StartingMons): Starting mons",
    ],
    [
      "a warning keeps its level and its other fields",
      (log) => log.warn("Slow", { ...about, step: "osds", reason: "disk", seconds: 9 }),
      "warn east osds: Slow reason=disk seconds=9",
    ],
    [
      "a line outside a pass keeps all its fields",
      (log) => log.info("Starting", { name: "jackdaw", version: "1" }),
      "Starting name=jackdaw version=1",
    ],
  ])("%s", async (_what, write, expected) => {
    expect(await shown(write)).toBe(expected);
  });

  test("JSON is as anywhere else", async () => {
    const line = await shown((log) => log.info("Created", about), "json");

    expect(JSON.parse(line)).toMatchObject({ level: "info", message: "Created", ...about });
  });
});
