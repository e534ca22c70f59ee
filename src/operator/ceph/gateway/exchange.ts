import { createHash } from "node:crypto";
import { decodeAnswer } from "../answer.ts";
import type { CephCommand, GatewayAccess } from "../ceph.ts";
import { CephError } from "../ceph-error.ts";
import { gatewayRefusal } from "./gateway.ts";
import { parseXml, textOf } from "./xml.ts";

/** A signed request. It does not contain the secret key that has signed it. */
export interface HttpRequest extends Pick<GatewayAccess, "url" | "certificates" | "isInsecure"> {
  readonly method: string;
  /** Encoded, with the query. */
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
}

/** The gateway's answer, or why it did not answer. */
export type HttpAnswer =
  { readonly status: number; readonly body: string } | { readonly failure: string };

/**
 * Signs the command of `askGateway` at the time `now`, sends it with `send`, and returns or throws
 * what `askGateway` promises.
 */
export async function exchange(
  command: CephCommand,
  {
    gateway,
    input = "",
    now,
  }: { readonly gateway: GatewayAccess; readonly input?: string | undefined; readonly now: number },
  send: (request: HttpRequest) => Promise<HttpAnswer>,
): Promise<unknown> {
  const { prefix } = command;
  const answer = await send(await signed(command, gateway, input, now));
  if ("failure" in answer)
    throw new CephError("unreachable", prefix, `no answer from ${gateway.url}: ${answer.failure}`);
  const { status, body } = answer;
  if (status >= 300)
    throw gatewayRefusal(prefix, status, fieldOf(body, "Code"), fieldOf(body, "Message"));
  return decodeAnswer({ prefix }, { ret: 0, out: body, outs: "" });
}

async function signed(
  command: CephCommand,
  gateway: GatewayAccess,
  input: string,
  now: number,
): Promise<HttpRequest> {
  const { prefix: _prefix, store: _store, method, path, ...parameters } = command;
  const { url, keys, certificates, isInsecure } = gateway;
  const given = Object.entries(parameters).flatMap(([name, value]) =>
    value === undefined ? [] : [[name, String(value)] as const],
  );
  const { inHeaders = [], inQuery = [] } = Object.groupBy(given, ([name]) =>
    name.startsWith("x-amz-") ? "inHeaders" : "inQuery",
  );
  const query = inQuery.map((pair) => pair.map(encodeURIComponent).join("=")).join("&");
  const isForm = method === "POST" && path === "/";
  const body = isForm ? query : input;
  const ofBody = {
    "Content-Type": isForm
      ? "application/x-www-form-urlencoded"
      : body.startsWith("<")
        ? "application/xml"
        : "application/json",
    // RGW requires it for lifecycle rules
    "Content-MD5": createHash("md5").update(body).digest("base64"),
  };
  const { default: aws4 } = await import("aws4");
  const request = aws4.sign(
    {
      // RGW accepts any service and region in a signature
      service: "s3",
      region: "us-east-1",
      host: new URL(url).host,
      method: String(method),
      path:
        String(path).split("/").map(encodeURIComponent).join("/") +
        (isForm || query === "" ? "" : `?${query}`),
      headers: {
        ...Object.fromEntries(inHeaders),
        "X-Amz-Date": new Date(now).toISOString().replaceAll(/[-:]|\.\d+/g, ""),
        ...(body === "" ? {} : ofBody),
      },
      body,
    },
    { accessKeyId: keys.accessKey, secretAccessKey: keys.secretKey },
  );
  const headers = Object.fromEntries(
    Object.entries(request.headers ?? {}).map(([name, value]) => [name, String(value)]),
  );
  return {
    url,
    certificates,
    isInsecure,
    method: String(method),
    path: request.path ?? "/",
    headers,
    body,
  };
}

/**
 * A field of an error, which is JSON from Admin Ops and XML from S3 and SNS; empty if it is
 * missing, as in the page of a proxy.
 */
function fieldOf(body: string, name: string): string {
  try {
    const value = body.startsWith("<")
      ? textOf(parseXml(body), name)
      : (JSON.parse(body) as Record<string, unknown>)[name];
    return typeof value === "string" ? value.replaceAll(/\s+/g, " ").trim().slice(0, 300) : "";
  } catch {
    return "";
  }
}
