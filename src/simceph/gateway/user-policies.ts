import { encodePolicies, policyAttribute } from "../../operator/ceph/gateway/user-metadata.ts";
import { longestIamUid } from "../../operator/ceph/gateway/user-policies.ts";
import { element, writeXml } from "../../operator/ceph/gateway/xml.ts";
import { type GatewayCall, type GatewayHandlers, isAtLeast, refusal } from "./gateway-call.ts";

/** The inline policies of users outside accounts. */
export const userPolicyHandlers: Readonly<GatewayHandlers> = {
  "iam user policy get": (call) => {
    const json = call.data.userPolicies?.[uidIn(call)]?.[String(call.command["PolicyName"])];
    if (json === undefined) throw refusal(call, 404, "NoSuchEntity");
    return writeXml(element("GetUserPolicyResult", [element("PolicyDocument", json)]));
  },
  "rgw user metadata get": (call) => {
    const uid = String(call.command["key"]);
    const user = call.data.users.get(uid);
    if (user === undefined) throw refusal(call, 404, "NoSuchKey");
    const policies = call.data.userPolicies?.[uid];
    const attrs = policies ? [{ key: policyAttribute, val: encodePolicies(policies) }] : [];
    return { key: `user:${uid}`, data: { ...user, attrs } };
  },
  "iam user policy set": (call) => {
    const { command, data } = call;
    const uid = uidIn(call);
    const json = String(command["PolicyDocument"]);
    if (!isAtLeast(call, 19) && json.includes('"sns:'))
      throw refusal(call, 400, "MalformedPolicyDocument");
    const policies = { ...data.userPolicies?.[uid], [String(command["PolicyName"])]: json };
    data.userPolicies = { ...data.userPolicies, [uid]: policies };
    return "";
  },
};

function uidIn(call: GatewayCall): string {
  const uid = String(call.command["UserName"]);
  if (isAtLeast(call, 19) && uid.length > longestIamUid) throw refusal(call, 400, "InvalidInput");
  if (!call.data.users.has(uid)) throw refusal(call, 404, "NoSuchEntity");
  if (!call.caller.caps.some(({ type, perm }) => type === "user-policy" && perm === "*"))
    throw refusal(call, 403, "AccessDenied");
  return uid;
}

/** Removes the policies of a user, as its removal does. */
export function removeUserPolicies({ data }: GatewayCall, uid: string): void {
  const others = Object.entries(data.userPolicies ?? {}).filter(([owner]) => owner !== uid);
  if (others.length > 0) data.userPolicies = Object.fromEntries(others);
  else delete data.userPolicies;
}

interface Statement {
  readonly Effect: string;
  readonly Action: string | readonly string[];
  readonly NotResource?: readonly string[];
}

/**
 * Whether a policy of the caller denies an action on a topic. Not simulated: a `Resource` other
 * than `*`, and patterns other than `*` as the whole name.
 */
export function isDenied({ data, caller }: GatewayCall, action: string, topic: string): boolean {
  const statements = Object.values(data.userPolicies?.[caller.user_id] ?? {}).flatMap(
    (json) => (JSON.parse(json) as { readonly Statement: readonly Statement[] }).Statement,
  );
  const isTopic = (arn: string) => arn.endsWith(`:${topic}`) || arn.endsWith(":*");
  return statements.some(
    ({ Effect, Action, NotResource = [] }) =>
      Effect === "Deny" && [Action].flat().includes(action) && !NotResource.some(isTopic),
  );
}
