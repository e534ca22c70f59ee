import { countKinds, passphrasesIn } from "../../backups/contents.ts";
import { pathFor } from "../../backups/files.ts";
import { newKeyPair, sealerFor } from "../../backups/format.ts";
import { writeNewFile } from "../../frame/files.ts";
import { type BackupTools, collectBackup } from "./collect.ts";

/** Where the command's results go. */
export interface BackupOutput {
  /** Standard output. */
  readonly write: (file: Uint8Array) => Promise<void>;
  /** For messages, which must not mix with a backup on standard output. */
  readonly say: (line: string) => void;
}

/** What the user has asked for. `file` is a new file, a folder, or `-` for standard output. */
export interface BackupOptions {
  readonly namespace: string;
  readonly publicKeys: readonly string[];
  readonly file: string;
}

/**
 * Writes a backup, and says what it has. Nothing leaves the process unencrypted.
 *
 * @throws SettingsError, KubeError, CephError
 */
export async function backUp(
  tools: BackupTools & BackupOutput,
  { namespace, publicKeys, file }: BackupOptions,
): Promise<void> {
  const seal = sealerFor(publicKeys);
  const { content, binaryKeys } = await collectBackup(tools, namespace);
  const sealed = await seal(content);
  const path = file === "-" ? undefined : pathFor(file, content);
  if (path === undefined) await tools.write(sealed);
  else writeNewFile("--file", path, sealed);
  const passphrases = Object.keys(passphrasesIn(content)).length;
  tools.say(
    `Saved cluster ${content.identity.fsid} to ${path ?? "standard output"} (${Math.ceil(sealed.length / 1024)} KiB):`,
  );
  tools.say(
    `  Ceph: users (${content.users.length}), passphrases of disks (${passphrases}), settings, config-key, maps`,
  );
  tools.say(`  Kubernetes: ${countKinds(content.objects)}`);
  if (binaryKeys.length > 0)
    tools.say(
      `The backup does not have these entries of config-key, which are not text: ${binaryKeys.join(", ")}`,
    );
}

/**
 * Writes a new private key to a file, and returns its public key.
 *
 * @throws SettingsError
 */
export async function writeNewKey(path: string): Promise<string> {
  const { keyFile, publicKey } = await newKeyPair();
  writeNewFile("--new-key", path, keyFile);
  return publicKey;
}
