import type { GatewayAccess } from "../../operator/ceph/ceph.ts";
import { CephError } from "../../operator/ceph/ceph-error.ts";
import type { SimCall } from "../handlers/sim-command.ts";
import type { DaemonView } from "../pods/daemon-view.ts";
import { versionOfImage } from "../pods/image-version.ts";
import { realmData } from "../state/sim-realm-data.ts";
import { bucketHandlers } from "./bucket-handlers.ts";
import { type GatewayCall, type GatewayHandlers, isAtLeast, refusal } from "./gateway-call.ts";
import { notificationHandlers } from "./notification-handlers.ts";
import { userHandlers } from "./user-handlers.ts";
import { userPolicyHandlers } from "./user-policies.ts";
import { versioningHandlers } from "./versioning-handlers.ts";

const handlers: Readonly<GatewayHandlers> = {
  "rgw period get": periodOf,
  ...userHandlers,
  ...userPolicyHandlers,
  ...bucketHandlers,
  ...versioningHandlers,
  ...notificationHandlers,
};

function periodOf(call: GatewayCall): unknown {
  const period = call.state.rgw?.periods.get(String(call.command["realm_name"]));
  if (period === undefined) throw refusal(call, 404, "NoSuchKey");
  return period;
}

/** The capability that each part of Admin Ops requires. */
const capabilities: Readonly<Record<string, string>> = {
  "/admin/user": "users",
  "/admin/bucket": "buckets",
  "/admin/account": "accounts",
  "/admin/metadata/user": "metadata",
};

/**
 * Answers a request of `askGateway` while an RGW Pod of its store is ready, with the data of that
 * Pod's realm.
 */
export function answerRequest(call: SimCall, gateway: GatewayAccess, view: DaemonView): unknown {
  const { state, command } = call;
  const pod = view
    .pods(state.namespace, "rook-ceph-rgw")
    .find(
      ({ metadata, status }) =>
        metadata.labels?.["rook_object_store"] === command["store"] &&
        status?.conditions?.some(({ type, status: value }) => type === "Ready" && value === "True"),
    );
  const container = pod?.spec?.containers.find(({ name }) => name === "rgw");
  if (container === undefined)
    throw new CephError(
      "unreachable",
      command.prefix,
      `no answer from ${gateway.url}: connect ECONNREFUSED`,
    );
  const realm =
    container.args?.find((arg) => arg.startsWith("--rgw-realm="))?.split("=")[1] ??
    String(command["store"]);
  const version = versionOfImage(container.image) ?? call.version;
  return answerInRealm({ ...call, version }, gateway, realm);
}

/** Answers a request as a gateway of this realm does. */
export function answerInRealm(call: SimCall, { keys }: GatewayAccess, realm: string): unknown {
  const { prefix, path, method } = call.command;
  if (path === "/admin/account" && !isAtLeast(call, 19))
    throw refusal(call, 405, "MethodNotAllowed");
  const data = realmData(call.state, realm);
  const caller = [...data.users.values()].find((user) =>
    user.keys.some(({ access_key }) => access_key === keys.accessKey),
  );
  if (caller === undefined) throw refusal(call, 403, "InvalidAccessKeyId");
  if (
    !caller.keys.some(
      (key) => key.access_key === keys.accessKey && key.secret_key === keys.secretKey,
    )
  )
    throw refusal(call, 403, "SignatureDoesNotMatch");
  const needed = capabilities[String(path)];
  const allows = ({ type, perm }: GatewayCall["caller"]["caps"][number]) =>
    type === needed && (perm === "*" || perm === (method === "GET" ? "read" : "write"));
  if (needed !== undefined && !caller.caps.some(allows)) throw refusal(call, 403, "AccessDenied");
  const handler = handlers[prefix];
  if (handler === undefined)
    throw new CephError("EINVAL", prefix, "request not known to the simulated gateway");
  return handler({ ...call, realm, data, caller });
}
