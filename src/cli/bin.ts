#!/usr/bin/env node
// The command `jackdaw`. It imports nothing before it has checked Node, because an older one fails
// while it loads the libraries.

// the same as `engines` in package.json
if (Number.parseInt(process.versions.node, 10) >= 26) void import("./main.ts");
else {
  const remedy =
    "update Node, or run `npm install node@26` and then `npx --no jackdaw` in the directory where you have installed the package";
  process.stderr.write(
    `jackdaw: this is Node ${process.versions.node}, but 26 or later is required; ${remedy}\n`,
  );
  process.exitCode = 1;
}
