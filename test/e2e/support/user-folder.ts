import { mkdir, writeFile } from "node:fs/promises";
import { delimiter, dirname, join } from "node:path";
import { type RunOptions, run } from "./run.ts";
import { top } from "./test-cluster.ts";

/** A folder outside the repository, in which a user installs and runs the package. */
export class UserFolder {
  readonly path: string;

  private constructor(path: string) {
    this.path = path;
  }

  static async create(path: string): Promise<UserFolder> {
    await mkdir(path);
    await writeFile(join(path, "package.json"), '{ "type": "module" }\n');
    return new UserFolder(path);
  }

  /**
   * The arguments of `env` that run shell commands here, with the tests' Node but without the
   * repository's programs and npm's settings.
   */
  argsOf(commands: string): string[] {
    const ofNpm = Object.keys(process.env).filter(
      (name) => name.startsWith("npm_") && !/registry|proxy|cache$/.test(name),
    );
    const others = (process.env["PATH"] ?? "")
      .split(delimiter)
      .filter((folder) => !folder.startsWith(top));
    const path = [join(this.path, "node_modules/.bin"), dirname(process.execPath), ...others].join(
      delimiter,
    );
    // without npm_config_yes, npx would fetch a command that is not installed
    const settings = [
      "npm_config_yes=false",
      "npm_config_prefer_offline=true",
      "npm_config_audit=false",
      "npm_config_fund=false",
    ];
    const variables = [...ofNpm.flatMap((name) => ["--unset", name]), `PATH=${path}`, ...settings];
    return ["--chdir", this.path, ...variables, "bash", "-eo", "pipefail", "-c", commands];
  }

  /** Runs shell commands; gives what they printed, and rejects if one fails. */
  do(commands: string, options: RunOptions = {}): Promise<string> {
    return run("env", this.argsOf(commands), { seconds: 280, ...options });
  }

  write(name: string, text: string): Promise<void> {
    return writeFile(join(this.path, name), text);
  }
}

/** Makes a Git repository with one commit: the files of this one as they are now. */
export async function commitWorkingTree(into: string): Promise<void> {
  const script = `mkdir "$1"
    git -C "$0" ls-files -z --cached --others --exclude-standard | tar -C "$0" --null --ignore-failed-read -T - -c | tar -C "$1" -x
    cd "$1" && git init -q && git add . && git -c user.name=test -c user.email=test@example.com commit -q -m test`;
  await run("bash", ["-eo", "pipefail", "-c", script, top, into]);
}
