import type { CephCommand, CephCommandOptions } from "./ceph.ts";
import { cephxKeyType } from "./cephx-key.ts";
import { parseKeyring } from "./keyring.ts";
import { isQuotable, shellWord } from "./quote.ts";

/** Arguments whose texts are names and settings in each command. Any other text may be secret. */
const harmless: ReadonlySet<string> = new Set(
  [
    // mons, mgrs and users
    "addr addrs blocklistop caps code dividing_bucket entity key_type module name new_crush_rule",
    "range rolename strategy tiebreaker_mon ttl username who",
    // OSDs and pools
    "app args class erasure_code_profile field flags id ids pgid pool pool2 pool_type profile",
    "first_class release root rule sub_type type var",
    // RBD, NFS and NVMe-oF
    "direction group image_id image_id_spec image_spec interval level_spec mode namespace",
    "namespaces node objname remote_namespace start_time uuid",
    // CephFS
    "data flag_name fs fs_name group_name metadata new_size path peer_uuid pin_setting pin_type",
    "pool_layout repeat retention_spec_or_period size snap_name snap_schedule start sub_name",
    "remote_cluster_spec remote_fs_name vol_name",
    // RGW
    "Action Name PolicyName TopicArn UserName",
    "account-id bucket data-extra-pool data-pool display-name endpoints",
    "index-pool metadata-key method notification op-mask placement-id quota-type rgw-realm rgw-zone",
    "rgw-zonegroup storage-class store uid user-caps",
    "default-placement default-storage-class key-type placement-tags",
  ].flatMap((line) => line.split(" ")),
);

/** Commands whose `val` or `value` is a setting of Ceph that is never secret. */
const setters: ReadonlySet<string> = new Set([
  "fs flag set",
  "fs set",
  "mon set",
  "osd pool set",
  "osd pool set-quota",
]);

/** Whether the caller has declared an argument secret, or it contains the key of a user. */
export function isSecretArgument(
  name: string,
  value: CephCommand[string],
  secretArguments: readonly string[] = [],
): boolean {
  const isKey = (each: unknown) => typeof each === "string" && cephxKeyType(each) !== undefined;
  return secretArguments.includes(name) || [value].flat().some(isKey);
}

/**
 * A command for the log, with the values of only those arguments that are known not to be secret,
 * and without its input.
 *
 * @example describeCommand({ prefix: "osd pool set", pool: "images", var: "size", val: "2" }) // osd pool set pool=images var=size val=2
 */
export function describeCommand(
  command: CephCommand,
  { secretArguments, input = "" }: CephCommandOptions = {},
): string {
  const { prefix, ...given } = command;
  const words = Object.entries(given).flatMap(([name, value]) => {
    if (value === undefined) return [];
    if (isSecretArgument(name, value, secretArguments)) return [`${name}=[redacted]`];
    // `key` names a flag or an entry of the mons' store, but the log hides what follows `key=`
    if (name === "key" && /^(osd (un)?set|config-key \w+)$/.test(prefix))
      return [shellWord(String(value))];
    if (!isHarmless(command, name)) return [`${name}=[redacted]`];
    return [`${name}=${[value].flat().map(String).map(shellWord).join(",")}`];
  });
  const imported = prefix === "auth import" ? parseKeyring(input) : [];
  const users = imported.map(({ entity }) => `entity=${shellWord(entity)}`);
  return [prefix, ...words, ...users].join(" ");
}

function isHarmless(command: CephCommand, name: string): boolean {
  const value = command[name];
  if (typeof value === "number" || typeof value === "boolean" || value === "") return true;
  if (name !== "val" && name !== "value") return harmless.has(name);
  if (command.prefix === "config set") return isQuotable(String(command["name"]), String(value));
  return setters.has(command.prefix);
}
