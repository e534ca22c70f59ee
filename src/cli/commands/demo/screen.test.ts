import { PassThrough } from "node:stream";
import { stripVTControlCharacters } from "node:util";
import { expect, test } from "@jest/globals";
import { createScreen } from "./screen.ts";

test("a terminal shows a long message whole, on lines that fit", () => {
  const out = Object.assign(new PassThrough(), { isTTY: true, columns: 60 });
  const text = "Progressing: Updating mons: 0 of 3 at 20.2.5; mon.b waits: mon.a is not back yet";

  createScreen(out as unknown as NodeJS.WriteStream).tell({ about: "cluster", text }, 17);

  expect(stripVTControlCharacters(String(out.read())).split("\n")).toEqual([
    "   17.0s  cluster  Progressing: Updating mons: 0 of 3 at",
    "                   20.2.5; mon.b waits: mon.a is not back",
    "                   yet",
    "",
  ]);
});
