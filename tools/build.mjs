// Bundles the command into dist/main.mjs. With --library, also writes the subpaths of the package and their types to lib/.
// With --single, writes only the command with this Node as one program, for this platform, to build/single/; --archive also packs it.
// Each of the two also writes an SBOM. So does --image, for the Dockerfile, which adds koffi and this Node to the bundle.
import { execFileSync } from "node:child_process";
import { readFileSync, statSync } from "node:fs";
import { appendFile, copyFile, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { resolve } from "node:path";
import { build } from "esbuild";
import manifest from "../package.json" with { type: "json" };
import { baseImageComponent, nodeComponent, npmComponent, writeSbom } from "./sbom.mjs";

const ownRequire = 'import { createRequire as jackdawRequire } from "node:module"; const require = jackdawRequire(import.meta.url);';

/** An import of node:http reads each of its getters, and that of WebSocket loads all of undici: megabytes that nothing here uses. */
const httpWithoutUndici = {
  name: "http-without-undici",
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /^(?:node:)?http$/ }, () => ({ path: "node:http", namespace: "builtin" }));
    onLoad({ filter: /./, namespace: "builtin" }, ({ path }) => ({ contents: `module.exports = process.getBuiltinModule("${path}");` }));
  },
};

/**
 * The command sends no request through client-node's own clients, but `KubeConfig` imports undici and all generated models for them. The
 * library keeps both, since a program may call `makeApiClient`.
 */
const withoutApiClients = {
  name: "without-api-clients",
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /^(?:undici|\.\/gen\/index\.js)$/ }, ({ path, importer }) =>
      /client-node[\\/]dist[\\/]config\.js$/.test(importer) ? { path, namespace: "left-out" } : undefined,
    );
    onLoad({ filter: /./, namespace: "left-out" }, () => ({ contents: "module.exports = {};" }));
  },
};

/** The namespace `z` keeps zod's messages in all languages in the bundle. The English ones have an import of their own. */
const withoutTranslations = {
  name: "without-translations",
  setup({ onLoad }) {
    onLoad({ filter: /[\\/]zod[\\/]v4[\\/]locales[\\/]index\.js$/ }, () => ({ contents: "export {};" }));
  },
};

/** V8 keeps the text of each module: with two bytes for each character if one is not ASCII. esbuild escapes none in comments and patterns. */
const inAscii = (code) => code.replaceAll(/[^\0-\x7f]/g, (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`);

/** Bundles into a folder, next to the licenses of the packages that the bundle contains. Resolves to the folders of these packages. */
async function bundle(outdir, options) {
  // chunks are named after their content: those of earlier builds would stay
  await rm(outdir, { recursive: true, force: true });
  const { metafile } = await build({
    outdir,
    outExtension: { ".js": ".mjs" },
    chunkNames: "chunks/[name]-[hash]",
    bundle: true,
    splitting: true,
    platform: "node",
    format: "esm",
    target: "node26",
    legalComments: "none",
    metafile: true,
    plugins: [httpWithoutUndici],
    logLevel: "warning",
    ...options,
  });
  for (const file of Object.keys(metafile.outputs).filter((path) => /\.[cm]js$/.test(path)))
    await writeFile(file, inAscii(await readFile(file, "utf8")));
  // the bundler reads more files than it keeps
  const kept = Object.values(metafile.outputs).flatMap(({ inputs }) => Object.keys(inputs));
  const folders = new Set(kept.flatMap((path) => /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(path) ?? []));
  await writeFile(`${outdir}/licenses.txt`, (await Promise.all([...folders].sort().map(licenseOf))).join("\n\n"));
  return [...folders];
}

async function licenseOf(folder) {
  const { name, version, license } = JSON.parse(await readFile(`${folder}/package.json`, "utf8"));
  const files = (await readdir(folder)).filter((file) => /^(?:licen[sc]e|notice)/i.test(file));
  const texts = await Promise.all(files.map((file) => readFile(`${folder}/${file}`, "utf8")));
  return [`${name} ${version} (${license})`, ...texts].join("\n\n");
}

/** Reads Git's files, because the image's build has no Git. A worktree keeps its branches in another folder than its HEAD. */
function commitOfSources() {
  const read = (...path) => (statSync(resolve(...path), { throwIfNoEntry: false })?.isFile() ? readFileSync(resolve(...path), "utf8").trim() : "");
  const own = /^gitdir: (.*)/.exec(read(".git"))?.[1] ?? ".git";
  const head = read(own, "HEAD");
  const shared = resolve(own, read(own, "commondir"));
  const branch = /^ref: (.*)/.exec(head)?.[1];
  const packed = read(shared, "packed-refs").split("\n").find((line) => line.endsWith(` ${branch}`));
  const found = branch === undefined ? head : read(shared, branch) || packed;
  return process.env.JACKDAW_COMMIT || found?.slice(0, 12) || "unknown";
}

const command = {
  define: { JACKDAW_COMMIT: JSON.stringify(commitOfSources()) },
  entryPoints: { main: "src/cli/bin.ts" },
  // the text stays in the operator's memory; the names stay for stack traces, and Node prints the whole line of an uncaught error
  minifySyntax: true,
  minifyWhitespace: true,
  lineLimit: 200,
  loader: { ".py": "text", ".sh": "text", ".txt": "text" },
  // a native module, which only the in-cluster Ceph transport loads
  external: ["koffi"],
  plugins: [httpWithoutUndici, withoutApiClients, withoutTranslations],
};

/** Puts the bundle into a copy of the running Node, as its manual describes under "Single executable applications". */
async function buildSingleProgram(folder) {
  const packages = await bundle(folder, {
    ...command,
    // such a program runs one script in CommonJS; the code of a command still runs only when it is asked for
    format: "cjs",
    splitting: false,
    outExtension: { ".js": ".cjs" },
    // `import()` does not work with the code cache, so the bundler writes `require()` in its place
    supported: { "dynamic-import": false },
    define: { ...command.define, JACKDAW_SINGLE: "true", "import.meta.url": "process.execPath" },
  });
  const inFolder = (program, ...args) => execFileSync(program, args, { cwd: folder, stdio: ["ignore", "inherit", "pipe"] });
  // The code cache saves V8 from parsing the whole script at each start. It fits only the Node that wrote it, and that Node is the one in the program.
  const settings = { main: "main.cjs", output: "jackdaw", useCodeCache: true, disableExperimentalSEAWarning: true };
  await writeFile(`${folder}/main.json`, JSON.stringify(settings));
  inFolder(process.execPath, "--build-sea", "main.json");
  // macOS starts no program without a signature
  if (process.platform === "darwin") inFolder("codesign", "--sign", "-", "jackdaw");
  for (const part of ["cjs", "json"]) await rm(`${folder}/main.${part}`);
  await copyFile("LICENSE", `${folder}/LICENSE`);
  await appendFile(`${folder}/licenses.txt`, `\n\nnode ${process.versions.node}\n\n${await readFile(resolve(process.execPath, "../../LICENSE"), "utf8")}`);
  // krew's names of the platforms
  const name = `jackdaw-${process.platform}-${process.arch === "x64" ? "amd64" : process.arch}`;
  writeSbom(`${folder}/${name}.cdx.json`, "application", [...packages.map(npmComponent), nodeComponent()]);
  if (process.argv.includes("--archive")) inFolder("tar", "-czf", `${name}.tar.gz`, "jackdaw", "LICENSE", "licenses.txt");
}

/** Resolves to the folders of the packages that the library contains. */
async function buildLibrary() {
  const subpaths = Object.keys(manifest.exports).flatMap((path) => /^\.\/(\w+)$/.exec(path)?.[1] ?? []);
  const tooOld = `if (parseInt(process.versions.node) < 26) throw new Error("jackdaw requires Node 26 or later, but this is Node " + process.versions.node);`;
  // one build for all subpaths, so that they share their classes
  const packages = await bundle("lib", {
    entryPoints: Object.fromEntries(subpaths.map((name) => [name, `src/library/${name}/public.ts`])),
    // a program shares zod and prom-client with the library; Kubernetes' client loads much faster without its unused parts
    external: Object.keys(manifest.dependencies).filter((name) => name !== "@kubernetes/client-node"),
    banner: { js: `${ownRequire}\n${tooOld}` },
  });
  execFileSync(process.execPath, ["node_modules/typescript/bin/tsc", "--project", "tools/tsconfig.lib.json"], { stdio: "inherit" });
  return packages;
}

async function buildDist() {
  const packages = await bundle("dist", { ...command, sourcemap: "linked", banner: { js: ownRequire } });
  if (process.argv.includes("--library")) {
    const ofLibrary = await buildLibrary();
    writeSbom("dist/sbom.cdx.json", "application", [...packages, ...ofLibrary].map(npmComponent));
  }
  if (process.argv.includes("--image")) {
    const withKoffi = [...packages, "node_modules/koffi", `node_modules/@koromix/koffi-linux-${process.arch}`];
    writeSbom("dist/sbom.cdx.json", "container", [...withKoffi.map(npmComponent), nodeComponent(), baseImageComponent()]);
  }
}

if (process.argv.includes("--single")) await buildSingleProgram("build/single");
else await buildDist();
