import { readdir, readFile, stat } from "node:fs/promises";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { SettingsError } from "../read-flags.ts";

/** A file that may contain manifests. */
export interface ManifestFile {
  /** As the user wrote it, or below the folder that the user wrote. */
  readonly name: string;
  readonly text: string;
  /** Whether the user named only a folder above it, which may also hold templates and other programs' files. */
  readonly isFound: boolean;
}

/**
 * Reads files, the YAML and JSON files in and below folders, and for `-` the input. It enters no hidden folder and no link to a folder.
 *
 * @throws SettingsError also for an empty input or folder: a pipeline whose first command failed must not pass
 */
export async function readManifestFiles(paths: readonly string[], input: AsyncIterable<Uint8Array | string>): Promise<ManifestFile[]> {
  const files: ManifestFile[] = [];
  for (const path of new Set(paths)) {
    try {
      files.push(...(await (path === "-" ? readInput(input) : readPath(path))));
    } catch (cause) {
      const { code, path: where = path } = cause as NodeJS.ErrnoException;
      if (cause instanceof SettingsError || code === undefined) throw cause;
      throw new SettingsError(`cannot read "${where}" (${code}); -f must name files or folders that exist and are readable`, { cause });
    }
  }
  return files;
}

async function readInput(input: AsyncIterable<Uint8Array | string>): Promise<ManifestFile[]> {
  const text = decode(await buffer(input));
  if (text.trim() === "") throw new SettingsError("the standard input is empty; -f - reads manifests from it, such as those of kustomize");
  return [{ name: "stdin", text, isFound: false }];
}

async function readPath(path: string): Promise<ManifestFile[]> {
  const isFound = (await stat(path)).isDirectory();
  const names = isFound ? await filesBelow(path) : [path];
  if (names.length === 0) throw new SettingsError(`the folder "${path}" has no file that ends in .yaml, .yml or .json`);
  const files: ManifestFile[] = [];
  for (const name of names) files.push({ name, text: decode(await readFile(name)), isFound });
  return files;
}

async function filesBelow(folder: string): Promise<string[]> {
  const entries = (await readdir(folder, { withFileTypes: true })).filter(({ name }) => !name.startsWith(".") && name !== "node_modules");
  const found = entries.map(async (entry) => {
    const path = join(folder, entry.name);
    if (entry.isDirectory()) return filesBelow(path);
    return /\.(ya?ml|json)$/i.test(entry.name) ? [path] : [];
  });
  return (await Promise.all(found)).flat().sort();
}

/** Like kubectl: UTF-16 if the text begins with its mark, as PowerShell writes it, and otherwise UTF-8. */
function decode(bytes: Buffer): string {
  const mark = bytes.length < 2 ? 0 : bytes.readUInt16BE();
  return new TextDecoder(mark === 0xfffe ? "utf-16le" : mark === 0xfeff ? "utf-16be" : "utf-8").decode(bytes).replaceAll(/\r\n?/g, "\n");
}
