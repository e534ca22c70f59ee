import type { CephIdentity } from "../../../operator/ceph/ceph.ts";
import { formatMonHost, monAddressAt, parseMonEndpoints } from "../../../operator/ceph/mon-host.ts";
import { SettingsError, type Texts } from "../../frame/read-flags.ts";

/**
 * The input of `rook ceph osd remove`, as Rook's Job `osd-purge.yaml` and its kubectl plugin
 * provide it.
 */
export interface RemovalOptions {
  readonly ids: readonly number[];
  /** Remove OSDs even if Ceph says that data would be lost. */
  readonly force: boolean;
  readonly identity: CephIdentity;
}

export type RemovalFlags = Texts<"osd-ids" | "force-osd-removal">;

/** The values with which Rook forces a removal. */
const consents: readonly string[] = ["true", "True", "TRUE", "t", "T", "1"];

/** Where the Job mounts the admin's key. */
export const secretFile = "/var/lib/rook-ceph-mon/secret.keyring";

/**
 * Reads flags and environment. `readFile` returns the content of a file; undefined if it does not
 * exist.
 *
 * @throws SettingsError if an id is no number, or the environment names no mons or no key
 */
export function readRemovalOptions(
  given: RemovalFlags,
  env: Readonly<Record<string, string | undefined>>,
  readFile: (path: string) => string | undefined,
): RemovalOptions {
  const ids = (given["osd-ids"] ?? "").split(",").map((id) => id.trim());
  const wrong = ids.find((id) => !/^\d+$/.test(id));
  if (wrong !== undefined)
    throw new SettingsError(
      `--osd-ids contains "${wrong}"; it must be a list of numbers, such as 0,3`,
    );
  const mons = parseMonEndpoints(env["ROOK_MON_ENDPOINTS"] ?? "");
  const key =
    env["ROOK_CEPH_SECRET"] || readFile(env["ROOK_CEPH_SECRET_FILE"] || secretFile)?.trim();
  if (mons.length === 0)
    throw new SettingsError(
      "ROOK_MON_ENDPOINTS lists no mon; it must be the value of ConfigMap rook-ceph-mon-endpoints",
    );
  if (!key)
    throw new SettingsError(
      `there is no key of the admin: set ROOK_CEPH_SECRET, or mount the Secret rook-ceph-mon at ${secretFile}`,
    );
  return {
    ids: ids.map(Number),
    force: consents.includes(given["force-osd-removal"] ?? ""),
    identity: {
      namespace: env["POD_NAMESPACE"] || "rook-ceph",
      fsid: env["ROOK_FSID"] ?? "",
      monHost: formatMonHost(mons.map(({ address, port }) => monAddressAt(address, port))),
      user: env["ROOK_CEPH_USERNAME"] || "client.admin",
      key,
    },
  };
}
