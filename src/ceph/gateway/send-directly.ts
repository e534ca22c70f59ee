import { request as httpRequest, type IncomingMessage } from "node:http";
import { request as httpsRequest } from "node:https";
import { text } from "node:stream/consumers";
import { getCACertificates } from "node:tls";
import type { HttpAnswer, HttpRequest } from "./exchange.ts";

/** Sends a request from this process. It follows no redirect. */
export async function sendDirectly(request: HttpRequest, signal: AbortSignal): Promise<HttpAnswer> {
  const { url, certificates, isInsecure, method, path, headers, body } = request;
  const options = { method, path, headers, signal };
  try {
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      const sent = url.startsWith("https:")
        ? httpsRequest(url, { ...options, ...trusting(certificates), rejectUnauthorized: isInsecure !== true }, resolve)
        : httpRequest(url, options, resolve);
      sent.on("error", reject).end(body);
    });
    return { status: response.statusCode ?? 500, body: await text(response) };
  } catch (error) {
    // the error of a name with several addresses has only a code
    const { message, code } = error as NodeJS.ErrnoException;
    return { failure: message || (code ?? "the connection failed") };
  }
}

/** The Secret of a store often has only the gateway's own certificate, without its issuer. */
function trusting(certificates: string | undefined): object {
  return certificates === undefined ? {} : { ca: [...getCACertificates("default"), certificates], allowPartialTrustChain: true };
}
