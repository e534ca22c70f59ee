import { gunzipSync, gzipSync } from "node:zlib";
import {
  armor,
  Decrypter,
  Encrypter,
  generateX25519Identity,
  identityToRecipient,
} from "age-encryption";
import { z } from "zod";
import { parseJson } from "../../operator/text.ts";
import { SettingsError } from "../frame/read-flags.ts";

/**
 * The limits of a file and of its unpacked content, in bytes. A cluster with 10,000 volumes needs a
 * tenth of them.
 */
export const limits = { file: 32 * 2 ** 20, content: 256 * 2 ** 20 } as const;

const texts = z.record(z.string(), z.string());
const name = z.string().min(1);

const header = z.object({ format: z.literal("jackdaw-backup"), version: z.number() });

const savedObject = z.looseObject({
  apiVersion: name,
  kind: name,
  metadata: z.looseObject({
    name,
    namespace: z.string().exactOptional(),
    uid: z.string().exactOptional(),
  }),
});

/**
 * Format 1, as docs/develop/recovery.md describes it. Later releases must open it, so it may only gain
 * optional fields.
 */
const backup = z.object({
  ...header.shape,
  version: z.literal(1),
  created: z.iso.datetime(),
  createdBy: z.string(),
  namespace: name,
  identity: z.object({ fsid: name, monKey: name, adminKey: name }),
  users: z.array(
    z.object({ entity: name, key: name, caps: texts, pending_key: name.exactOptional() }),
  ),
  configKeys: texts,
  maps: z.looseObject({
    osd: z.looseObject({ osds: z.array(z.looseObject({ osd: z.number(), uuid: name })) }),
    fs: z.looseObject({
      filesystems: z.array(
        z.looseObject({ id: z.number(), mdsmap: z.looseObject({ fs_name: name }) }),
      ),
    }),
  }),
  objects: z.array(savedObject),
});

/** The content of a backup. */
export type Backup = z.infer<typeof backup>;

/** A new private key, as the content of a file that `age --identity` reads, and its public key. */
export async function newKeyPair(): Promise<{
  readonly keyFile: string;
  readonly publicKey: string;
}> {
  const privateKey = await generateX25519Identity();
  const publicKey = await identityToRecipient(privateKey);
  return { keyFile: `# public key: ${publicKey}\n${privateKey}\n`, publicKey };
}

/**
 * Returns what encrypts a backup so that the private key of each public one opens it. That throws
 * if `unseal` would refuse the result.
 *
 * @throws SettingsError for a text that is no public key
 */
export function sealerFor(
  publicKeys: readonly string[],
): (content: unknown) => Promise<Uint8Array> {
  if (publicKeys.length === 0)
    throw new SettingsError(
      "--to is missing; give a public key of age, or create a pair with: jackdaw backup --new-key FILE",
    );
  const encrypter = new Encrypter();
  for (const key of publicKeys) {
    if (/AGE-SECRET-KEY-/i.test(key))
      throw new SettingsError(
        "--to has a private key; give its public key, which begins with age1",
      );
    try {
      encrypter.addRecipient(key);
    } catch {
      throw new SettingsError(
        `--to is "${key}", which is no public key of age; jackdaw backup --new-key FILE prints one`,
      );
    }
  }
  return async (content) => {
    const text = Buffer.from(JSON.stringify(checked(content, "the cluster's data")));
    const file = await encrypter.encrypt(gzipSync(text));
    if (text.length > limits.content || file.length > limits.file)
      throw new SettingsError(
        `the backup has ${inMiB(text.length)}, more than jackdaw recover reads; remove large entries of config-key`,
      );
    return file;
  };
}

/**
 * Opens a backup. `keyFile` is the content of a file with private keys; no error quotes it or the
 * backup.
 *
 * @throws SettingsError if no key fits, or the file is damaged, too large, no backup, or of a later
 *   format
 */
export async function unseal(given: Uint8Array, keyFile: string): Promise<Backup> {
  const decrypter = decrypterOf(keyFile);
  const file = withoutArmor(given);
  if (!Buffer.from(file.subarray(0, 32)).toString().startsWith("age-encryption.org/"))
    throw new SettingsError(
      "the file of --from is not encrypted with age; give a file that jackdaw backup has written",
    );
  const packed = await decrypter.decrypt(file).catch((error: unknown) => {
    throw new SettingsError(
      String(error).includes("no identity matched")
        ? "the key of --key does not open the backup; give the private key for one of the public keys that jackdaw backup got"
        : damaged,
    );
  });
  const content = parseJson(unpacked(packed));
  const version = header.safeParse(content).data?.version;
  if (version === undefined)
    throw new SettingsError(
      "the file of --from is no backup; give a file that jackdaw backup has written",
    );
  if (version !== 1)
    throw new SettingsError(
      `the backup has the format ${version}, and this version reads format 1; use the version that has written it`,
    );
  return checked(content, "the backup");
}

const damaged = "the backup is damaged or incomplete; use another copy, or an earlier backup";

/** `age --armor` writes a file as text. */
function withoutArmor(file: Uint8Array): Uint8Array {
  if (!Buffer.from(file.subarray(0, 128)).toString().includes("-----BEGIN AGE ENCRYPTED FILE-----"))
    return file;
  try {
    return armor.decode(Buffer.from(file).toString());
  } catch {
    throw new SettingsError(damaged);
  }
}

function decrypterOf(keyFile: string): Decrypter {
  // editors and password managers join lines
  const keys = keyFile.match(/AGE-SECRET-KEY-(?:(?!AGE-SECRET-KEY-)[0-9A-Z-])+/g) ?? [];
  const decrypter = new Decrypter();
  const isAdded = (key: string) => {
    try {
      decrypter.addIdentity(key);
      return true;
    } catch {
      // the library's error quotes the key
      return false;
    }
  };
  if (keys.filter(isAdded).length > 0) return decrypter;
  throw new SettingsError(
    "the file of --key has no valid private key; save it as UTF-8, with a line that begins with AGE-SECRET-KEY-",
  );
}

/** Empty if the data is not gzip. */
function unpacked(packed: Uint8Array): string {
  try {
    return gunzipSync(packed, { maxOutputLength: limits.content }).toString();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ERR_BUFFER_TOO_LARGE") return "";
    throw new SettingsError(
      `the file of --from unpacks to more than ${inMiB(limits.content)}, so jackdaw backup has not written it`,
    );
  }
}

function checked(content: unknown, what: string): Backup {
  const { data, error } = backup.safeParse(content);
  if (data !== undefined) return data;
  throw new SettingsError(
    `${what} has no valid field ${error.issues[0]?.path.join(".")}, so no recovery could use it`,
  );
}

/** A size for a message. */
export const inMiB = (bytes: number): string => `${Math.ceil(bytes / 2 ** 20)} MiB`;
