// RGW stores a user's inline policies in an attribute of its metadata. That is the only way to the
// policies of a user whose id is too long for IAM.

import type { Ceph } from "../ceph.ts";
import { type RgwSite, radosgwAdmin } from "../commands/rgw.ts";
import { askAdminOps } from "./admin-ops.ts";
import type { Gateway } from "./gateway.ts";

/** The attribute with the policies of a user. */
export const policyAttribute = "user.rgw.user-policy";

/** All that RGW stores of a user, with its secret keys. `setUserPolicies` must get all fields back. */
export interface UserMetadata {
  readonly data: { readonly attrs: readonly { readonly key: string; readonly val: string }[] };
}

/** Needs the capability `metadata`. */
export function getUserMetadata(ceph: Ceph, gateway: Gateway, uid: string): Promise<UserMetadata> {
  return askAdminOps(ceph, gateway, {
    prefix: "rgw user metadata get",
    method: "GET",
    path: "/admin/metadata/user",
    parameters: { key: uid },
  });
}

/** The JSON of each policy, by its name. */
export function policiesIn({ data }: UserMetadata): Record<string, string> {
  const bytes = Buffer.from(
    data.attrs.find(({ key }) => key === policyAttribute)?.val ?? "",
    "base64",
  );
  const texts: string[] = [];
  // the number of policies comes first, and each text follows its length
  for (let at = 4; at < bytes.length;) {
    const end = at + 4 + bytes.readUInt32LE(at);
    texts.push(bytes.toString("utf8", at + 4, end));
    at = end;
  }
  const names = texts.filter((_, index) => index % 2 === 0);
  return Object.fromEntries(names.map((name, index) => [name, texts[2 * index + 1] ?? ""]));
}

/** The value of the attribute, in Ceph's encoding of a map of strings. */
export function encodePolicies(policies: Readonly<Record<string, string>>): string {
  const number = (value: number) => {
    const bytes = Buffer.alloc(4);
    bytes.writeUInt32LE(value);
    return bytes;
  };
  const entries = Object.entries(policies);
  const texts = entries
    .flat()
    .flatMap((text) => [number(Buffer.byteLength(text)), Buffer.from(text)]);
  return Buffer.concat([number(entries.length), ...texts]).toString("base64");
}

/**
 * Replaces the user's policies. It writes the whole user, so `metadata` must just have been read.
 * The operator's user may only read metadata, so this runs radosgw-admin.
 */
export async function setUserPolicies(
  ceph: Ceph,
  site: RgwSite,
  { uid, metadata }: { readonly uid: string; readonly metadata: UserMetadata },
  policies: Readonly<Record<string, string>>,
): Promise<void> {
  const others = metadata.data.attrs.filter(({ key }) => key !== policyAttribute);
  const attrs = [...others, { key: policyAttribute, val: encodePolicies(policies) }];
  const changed = { ...metadata, data: { ...metadata.data, attrs } };
  await radosgwAdmin(ceph, "metadata put", site, { "metadata-key": `user:${uid}` }, changed);
}
