import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmdirSync,
  rmSync,
} from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { isSingleProgram } from "../../../operator/version.ts";
import { codeOf, writeWholeFile } from "../../frame/files.ts";
import { quoteArgument, SettingsError } from "../../frame/read-flags.ts";
import { projectFiles } from "./project.ts";

const throughNpx =
  "run: npx --allow-git=all --package PACKAGE jackdaw init NAME, with a Git URL or a tarball as PACKAGE";

/**
 * `jackdaw init NAME`: writes a project into the folder NAME below `cwd`, and returns what to
 * print. `program` is the path of the command.
 *
 * @throws SettingsError if the name is invalid, the folder has files, the package's origin is
 *   unknown, or a file cannot be written; it leaves no file then
 */
export function runInit(
  args: readonly string[],
  { cwd, program }: { readonly cwd: string; readonly program: string },
): string {
  const [name, ...more] = args;
  if (name === undefined || more.length > 0)
    throw new SettingsError("jackdaw init requires exactly one argument: the name of the project");
  if (!/^[a-z]([a-z0-9-]{0,54}[a-z0-9])?$/.test(name))
    throw new SettingsError(
      `the name is ${quoteArgument(name)}; use at most 56 lower-case letters, digits and dashes, with a letter first`,
    );
  if (isSingleProgram)
    throw new SettingsError(`a project needs Node and the npm package; ${throughNpx}`);
  const origin = originOf(dirname(dirname(realpathSync(program))));
  const dependency = withoutLogin(origin);
  const files = projectFiles(name, dependency);
  const folder = join(cwd, name);
  const isNew = !existsSync(folder);
  try {
    mkdirSync(folder, { recursive: true });
  } catch (cause) {
    throw new SettingsError(
      `cannot create the directory ${folder} (${codeOf(cause)}); use another name or place`,
      {
        cause,
      },
    );
  }
  if (readdirSync(folder).length > 0)
    throw new SettingsError(`the directory ${folder} is not empty; use another name`);
  try {
    for (const [file, text] of Object.entries(files))
      writeWholeFile("jackdaw init", join(folder, file), text);
  } catch (error) {
    // the next attempt would refuse a folder with half a project
    for (const file of Object.keys(files)) rmSync(join(folder, file), { force: true });
    if (isNew) rmdirSync(folder);
    throw error;
  }
  const note =
    dependency === origin
      ? ""
      : `package.json refers to ${dependency} without its login; store that in Git's or npm's settings.\n`;
  return `${note}Created ${folder}. Next:\n\n  cd ${name}\n  npm install\n  npm test\n  npm run dev\n`;
}

/**
 * The origin without passwords and tokens, because users commit package.json. With HTTP, a token
 * may be in the place of the user's name.
 */
function withoutLogin(origin: string): string {
  const isSecret = (parameter: string) =>
    /^[^=]*(token|key|secret|password|auth|credential|sig)/i.test(parameter);
  return origin
    .replace(/^([a-z+]+:\/\/)([^/:]*)[^/]*@/, (_, scheme: string, user: string) =>
      scheme.includes("http") && user !== "git" ? scheme : `${scheme}${user}@`,
    )
    .replace(/\?([^#]*)/, (_, query: string) => {
      const kept = query.split("&").filter((parameter) => !isSecret(parameter));
      return kept.length === 0 ? "" : `?${kept.join("&")}`;
    });
}

/**
 * The Git URL or tarball that the package in `root` came from. Never a version: the name in the
 * registry may belong to someone else.
 */
function originOf(root: string): string {
  if (existsSync(join(root, ".git"))) return `git+${pathToFileURL(root).href}`;
  const lock = join(root, "../.package-lock.json");
  const { packages } = (existsSync(lock) ? JSON.parse(readFileSync(lock, "utf8")) : {}) as {
    packages?: Record<string, { resolved?: string }>;
  };
  const origin = packages?.[`node_modules/${basename(root)}`]?.resolved;
  if (origin !== undefined)
    return origin.startsWith("file:")
      ? `file:${resolve(root, "../..", origin.slice("file:".length))}`
      : origin;
  throw new SettingsError(`npm has no record of where ${root} came from; ${throughNpx}`);
}
