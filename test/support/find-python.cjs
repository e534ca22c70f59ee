// With a version manager such as pyenv, `python3` is a script that needs longer to find Python than
// most tests need to run. This asks it once, and puts a link to the real program first in PATH.
const { spawnSync } = require("node:child_process");
const { mkdtempSync, rmSync, symlinkSync } = require("node:fs");
const { tmpdir } = require("node:os");
const path = require("node:path");

module.exports = () => {
  const question = ["-S", "-c", "import sys; print(sys.executable)"];
  const program = spawnSync("python3", question, { encoding: "utf8" }).stdout?.trim();
  if (!program) return;
  // Python's own folder may be /usr/bin, which would hide other programs of the user
  const folder = mkdtempSync(path.join(tmpdir(), "jackdaw-python-"));
  process.once("exit", () => rmSync(folder, { recursive: true, force: true }));
  symlinkSync(program, path.join(folder, "python3"));
  process.env.PATH = `${folder}${path.delimiter}${process.env.PATH}`;
};
