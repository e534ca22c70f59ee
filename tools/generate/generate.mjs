// `make manifests`. Each step reads files that the steps before it have written.
import { execFileSync } from "node:child_process";
import { bundle } from "../../test/support/bundle.mjs";

const node = (...args) => execFileSync(process.execPath, args, { stdio: "inherit" });

node("tools/build.mjs");
node("dist/main.mjs", "crds", "--write", "manifests/crds.yaml");
for (const step of ["write-kind-files", "write-pages"]) {
  await bundle(`tools/generate/${step}.ts`, `build/${step}.mjs`);
  node(`build/${step}.mjs`);
}
