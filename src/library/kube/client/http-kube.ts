import { type Clock, monotonicMs } from "../clock.ts";
import type { ClusterCredentials } from "../credentials/cluster-credentials.ts";
import type { Kube, ListSelection, WriteOptions } from "../kube.ts";
import type { Logger } from "../logger.ts";
import type { Kind, KubeObject, ObjectKey, Stored } from "../object.ts";
import { cleanObject } from "../objects/clean-object.ts";
import { isObjectAbsent } from "../objects/is-object-absent.ts";
import type { DatedAnswer } from "../server-time.ts";
import type { DeleteTeller } from "./delete-outcome.ts";
import { httpDelete } from "./http-delete.ts";
import { listPages, listSelected } from "./http-list.ts";
import { createHttpSender } from "./http-sender.ts";
import {
  createHttpTransport,
  type HttpTransport,
  type TransportRequest,
} from "./http-transport.ts";
import { httpWatch } from "./http-watch.ts";
import type { RequestInfo } from "./request-path.ts";
import { canExist, collectionPath, nameRequest, objectPath } from "./request-path.ts";

export interface HttpKubeOptions {
  credentials: ClusterCredentials;
  clock: Clock;
  log: Logger;
  /** The user agent in the server's audit log: `jackdaw/0.1.0`. */
  userAgent: string;
  /** Milliseconds after which a silent connection is given up; 30 s if absent. */
  patienceMs?: number;
  /** Uniform in [0, 1); `Math.random` if absent. */
  random?: () => number;
  /** Called for every request, including retries. */
  onRequest?: (info: RequestInfo) => void;
  /** Called with the server's time when an answer begins, also that of a watch. */
  onDate?: (answer: DatedAnswer) => void;
}

export interface HttpKube extends Kube, DeleteTeller {
  /** Closes all connections and watches; pending requests fail with `aborted`. */
  close(): Promise<void>;
}

/**
 * A client of the API server over HTTP.
 *
 * Guarantees: lists are read in pages of 500 with one consistent version. Objects have kind and
 * apiVersion, and `managedFields` if their kind keeps them. Reads are retried up to three times
 * after 429, 5xx and lost connections; writes only if the server has certainly not executed them
 * (429, connection refused); `listForWatch` and `watch` never, because their callers have their own
 * back-off. After a 401 the credentials are read again, once. Each distinct warning of the server,
 * such as for a deprecated field, is logged once. Caveats: reads drop the annotation of
 * `kubectl apply`, so an `update` of such an object removes it; use `mergePatch` to change objects
 * of other clients. Bodies and credentials are never logged.
 *
 * @example
 * const credentials = await loadCredentials({ env: process.env });
 * const kube = createHttpKube({ credentials, clock: systemClock, log: silentLogger, userAgent: "widgets/1.0" });
 * const pod = await kube.get(Pod, { namespace: "default", name: "web" });
 * await kube.close();
 */
export function createHttpKube(options: HttpKubeOptions): HttpKube {
  const {
    credentials,
    clock,
    log,
    userAgent,
    patienceMs,
    random = Math.random,
    onRequest,
  } = options;
  const transport = withDates(
    createHttpTransport({ credentials, userAgent, log, patienceMs }),
    options,
  );
  const { send, sendOnce } = createHttpSender({
    transport,
    credentials,
    clock,
    log,
    random,
    onRequest,
  });
  const onWatchOf = (of: Kind) => (code: string, seconds: number) =>
    onRequest?.({ verb: "watch", kind: of.kind, code, seconds });

  /** A request whose response is the object. */
  const call = async <T extends KubeObject>(
    verb: RequestInfo["verb"],
    kind: Kind<T>,
    key: ObjectKey,
    { subresource, ...request }: Omit<TransportRequest, "what"> & WriteOptions,
  ): Promise<Stored<T>> =>
    cleanObject(
      kind,
      (await send(verb, kind, {
        ...request,
        what: nameRequest(verb, kind, key, subresource),
      })) as T,
    ) as Stored<T>;

  return {
    get: async (kind, key) => {
      if (!canExist(kind, key)) return undefined;
      try {
        return await call("get", kind, key, { method: "GET", path: objectPath(kind, key) });
      } catch (error) {
        if (isObjectAbsent(error)) return undefined;
        throw error;
      }
    },
    list: async <T extends KubeObject>(kind: Kind<T>, selection: ListSelection = {}) =>
      (await listSelected(send, kind, selection)) as Stored<T>[],
    listForWatch: (kind, options = {}) => listPages(sendOnce, kind, options),
    watch: (kind, options) =>
      httpWatch(
        { transport, credentials, clock, random, onAnswer: onWatchOf(kind) },
        kind,
        options,
      ),
    create: (kind, object) => {
      const path = collectionPath(kind, object.metadata.namespace);
      return call("create", kind, keyOf(object), {
        method: "POST",
        path,
        body: JSON.stringify(object),
      });
    },
    update: async (kind, object) => {
      const key = keyOf(object);
      return call("update", kind, key, {
        method: "PUT",
        path: objectPath(kind, key),
        body: JSON.stringify(object),
      });
    },
    apply: async (kind, object, { fieldManager, subresource, dryRun }) => {
      const key = keyOf(object);
      return call("apply", kind, key, {
        method: "PATCH",
        path: objectPath(kind, key, subresource, {
          fieldManager,
          force: "true",
          dryRun: dryRun && "All",
        }),
        body: JSON.stringify({ ...object, apiVersion: kind.apiVersion, kind: kind.kind }),
        contentType: "application/apply-patch+yaml",
        ...(subresource === undefined ? {} : { subresource }),
      });
    },
    mergePatch: async (kind, key, patch, { subresource, dryRun } = {}) =>
      call("patch", kind, key, {
        method: "PATCH",
        path: objectPath(kind, key, subresource, { dryRun: dryRun && "All" }),
        body: JSON.stringify(patch),
        contentType: "application/merge-patch+json",
        ...(subresource === undefined ? {} : { subresource }),
      }),
    delete: async (kind, key, options) =>
      (await httpDelete(send, kind, key, options)).type !== "absent",
    deleteAndTell: (kind, key, options) => httpDelete(send, kind, key, options),
    close: () => transport.close(),
  };
}

/** A transport that tells `onDate` the time in each answer. */
function withDates(transport: HttpTransport, { clock, onDate }: HttpKubeOptions): HttpTransport {
  if (onDate === undefined) return transport;
  const send = async (use: "call" | "watch", request: TransportRequest) => {
    const sentAt = monotonicMs(clock);
    const answer = await transport[use](request);
    const date = Date.parse(String(answer.headers["date"]));
    // a server error may come from a load balancer, which has its own clock
    if (answer.status < 500 && !Number.isNaN(date))
      onDate({ date, tookMs: monotonicMs(clock) - sentAt });
    return answer;
  };
  return {
    ...transport,
    call: (request) => send("call", request),
    watch: (request) => send("watch", request),
  };
}

function keyOf(object: KubeObject): ObjectKey {
  const { namespace, name = object.metadata.generateName ?? "" } = object.metadata;
  return namespace === undefined ? { name } : { namespace, name };
}
