import {
  type Clock,
  type ClusterCredentials,
  correctedClock,
  createHttpKube,
  createPodSessions,
  createServerTime,
  type HttpKube,
  type Kube,
  loadCredentials,
  silentLogger,
  systemClock,
} from "../../library/kube/index.ts";
import type { Ceph, CephConnector } from "../../operator/ceph/ceph.ts";
import { isCephError } from "../../operator/ceph/ceph-error.ts";
import { createSessionConnector } from "../../operator/ceph/exec/session-connector.ts";
import { shellWord } from "../../operator/ceph/quote.ts";
import { isSingleProgram, version } from "../../operator/version.ts";
import { SettingsError, type Texts } from "../frame/read-flags.ts";
import { reachCeph } from "./ceph.ts";
import { chooseNamespace, refuseExternal } from "./clusters.ts";

/** A command's way to a Kubernetes cluster, and to the Ceph clusters in it. */
export interface Connection {
  readonly kube: HttpKube;
  readonly credentials: ClusterCredentials;
  /** Reaches Ceph through `exec` in a mon's Pod, so it works outside the cluster. */
  readonly connector: CephConnector;
  /** From the first answer of the API server on, its time of day is that server's. */
  readonly clock: Clock;
}

/**
 * Calls `use` with a connection to the cluster that `kubeFlags` select, and closes it afterwards.
 * Sends no request by itself. `agent` is the name in the API server's audit log.
 *
 * @throws ConfigurationError if there is no usable kubeconfig
 */
export async function withKubernetes<T>(
  { kubeconfig, context }: Texts<"kubeconfig" | "context">,
  {
    env,
    agent = "jackdaw",
  }: { readonly env: Readonly<Record<string, string | undefined>>; readonly agent?: string },
  use: (connection: Connection) => Promise<T>,
): Promise<T> {
  const serverTime = createServerTime(systemClock);
  const clock = correctedClock(systemClock, () => serverTime.clocks()[0]);
  const credentials = await loadCredentials({ kubeconfig, context, env, clock: systemClock });
  const kube = createHttpKube({
    credentials,
    clock,
    log: silentLogger,
    userAgent: `${agent}/${version}`,
    onDate: serverTime.note,
  });
  const connector = createSessionConnector({ open: createPodSessions(credentials), kube, clock });
  try {
    return await use({ kube, credentials, connector, clock });
  } finally {
    await connector.close();
    await kube.close();
  }
}

/**
 * The variables from which a command reads its settings. In a Pod, those choose librados. But that
 * reaches only the Pod's own cluster, and the single program cannot load it.
 */
export function variablesFor(
  { server }: Pick<ClusterCredentials, "server">,
  env: Readonly<Record<string, string | undefined>>,
): typeof env {
  const isOwnCluster =
    new URL(server).hostname.replaceAll(/[[\]]/g, "") === env["KUBERNETES_SERVICE_HOST"];
  return isOwnCluster && !isSingleProgram ? env : { ...env, KUBERNETES_SERVICE_HOST: undefined };
}

/**
 * Calls `use` with the Ceph cluster that `clusterFlags` select, under either operator.
 *
 * @throws SettingsError if there is none, if it is external, or if `use` throws a CephError
 */
export function withCeph<T>(
  flags: Texts<"namespace" | "kubeconfig" | "context">,
  io: { readonly env: Readonly<Record<string, string | undefined>>; readonly program: string },
  use: (kube: Kube, ceph: Ceph, namespace: string) => Promise<T>,
): Promise<T> {
  return withKubernetes(flags, io, async (connection) => {
    const namespace = await chooseNamespace(connection, flags.namespace);
    await refuseExternal(connection.kube, namespace);
    const ceph = await reachCeph(connection, namespace);
    if (ceph === undefined)
      throw new SettingsError(
        `namespace ${namespace} has no Ceph cluster with mons; choose another with -n, or run ${io.program} recover`,
      );
    return use(connection.kube, ceph, namespace).catch((cause: unknown) => {
      throw isCephError(cause) ? new SettingsError(cause.message, { cause }) : cause;
    });
  });
}

/**
 * The user's `kubeFlags` for a command to copy, each after a space. Without them, it would change
 * another cluster.
 */
export function accessFlags({
  kubeconfig,
  context,
}: Partial<Texts<"kubeconfig" | "context">>): string {
  return [
    kubeconfig && ` --kubeconfig ${shellWord(kubeconfig)}`,
    context && ` --context ${shellWord(context)}`,
  ].join("");
}
