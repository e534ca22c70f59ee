import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { hostname } from "node:os";
import { Registry } from "prom-client";
import {
  ConfigurationError,
  correctedClock,
  createHttpKube,
  createPodSessions,
  createServerTime,
  explainFailure,
  type HttpKube,
  type HttpKubeOptions,
  isKubeError,
  type KubeReader,
  type Logger,
  loadCredentials,
  type RequestInfo,
  systemClock,
} from "../../../library/kube/index.ts";
import {
  createRuntimeMetrics,
  createWinstonLogger,
  electionPatienceMs,
  type MetricsText,
  registerProcessMetrics,
  startHealthServer,
} from "../../../library/runtime/index.ts";
import { CephCluster } from "../../../operator/api/ceph-cluster/ceph-cluster.ts";
import {
  assembleOperator,
  type Operator,
  type OperatorParts,
  runTerms,
} from "../../../operator/assemble-operator.ts";
import type { CephIdentity } from "../../../operator/ceph/ceph.ts";
import { clientFiles, writeClientFiles } from "../../../operator/ceph/client-config.ts";
import { createSessionConnector } from "../../../operator/ceph/exec/session-connector.ts";
import { createRadosConnector } from "../../../operator/ceph/librados/rados-connector.ts";
import { shareAnswers } from "../../../operator/ceph/share-answers.ts";
import { createFenceGauge } from "../../../operator/cluster/for-commands.ts";
import { createMirroringGauge } from "../../../operator/kinds/ceph-block-pool/mirroring-metrics.ts";
import { createCertificateGauges } from "../../../operator/kinds/ceph-object-store/certificate-metrics.ts";
import { commit, version } from "../../../operator/version.ts";
import { holderIdentity } from "../../settings/lease-holder.ts";
import { createOperatorConfig, type OperatorConfig } from "../../settings/operator-config.ts";
import type { Settings } from "../../settings/settings.ts";

/**
 * Where Rook's kubectl plugin looks for the configuration of Ceph's tools in the operator's Pod.
 */
const configFolder = "/var/lib/rook";

/**
 * A key of Ceph in base64, even without its padding. It starts with its type, 1 or 2, as a
 * little-endian number.
 */
const cephxKey = /(?<![A-Za-z0-9+/])A[Qg][A-D][A-Za-z0-9+/]{35,}={0,2}/;

/**
 * Runs the operator until `stop` aborts: caches, leader election, controllers, health and metrics.
 * Resolves to the exit code.
 *
 * `read` returns the settings with these additional variables.
 *
 * @throws SettingsError, ConfigurationError, KubeError before anything has started
 */
export async function runOperator(
  read: (config: Readonly<Record<string, string>>) => Settings,
  env: Readonly<Record<string, string | undefined>>,
  stop: AbortSignal,
): Promise<number> {
  let config: OperatorConfig | undefined;
  const given = read({});
  const log = createWinstonLogger({
    level: () => (config?.current() ?? given).logLevel,
    format: given.logFormat,
    secrets: [cephxKey],
  });
  const clock = systemClock;
  const registry = new Registry();
  const metrics = createRuntimeMetrics(registry);
  registerProcessMetrics(registry);

  const credentials = await loadCredentials({ ...given, env, clock, prefersServiceAccount: true });
  const serverTime = createServerTime(clock);
  const client = {
    credentials,
    clock,
    log,
    userAgent: `jackdaw/${version}`,
    onRequest: (info: RequestInfo) => metrics.kubeRequest(info),
    onDate: serverTime.note,
  };
  const http = createHttpKube(client);
  config = createOperatorConfig({ read, env, kube: http, clock, log });
  const metricsText = async () => ({
    text: await registry.metrics(),
    contentType: registry.contentType,
  });
  if (!given.inCluster) log.info("Connecting", { server: credentials.server });
  // a user on the command line gets an error at once; a Pod keeps trying, and reports in its log
  // and at /readyz what it waits for
  if (given.inCluster)
    await waitForConfig(config, { port: given.healthPort, metrics: metricsText, stop });
  else if (!stop.aborted)
    await Promise.race([
      once(stop, "abort"),
      checkAccess(http, given.watchNamespace).then(() => config?.refresh()),
    ]);
  if (stop.aborted) {
    await http.close();
    return 0;
  }
  const { current } = config;
  const settings = current();
  const usesLibrados = settings.cephTransport === "librados";
  const electionKube = createHttpKube({ ...client, patienceMs: electionPatienceMs });
  const gauges = [
    createCertificateGauges(registry),
    createFenceGauge(registry),
    createMirroringGauge(registry),
  ];
  // RGW refuses a request whose signature has a wrong time
  const signingClock = correctedClock(clock, () => serverTime.clocks()[0]);
  const parts: Omit<OperatorParts, "deviceIntervalMs" | "kube"> = {
    electionKube,
    connect: connectorOf(usesLibrados, { ...client, clock: signingClock }),
    clock,
    serverTime,
    random: Math.random,
    randomBytes: (bytes) => randomBytes(bytes),
    log,
    metrics,
    onCache: (cache) => {
      for (const setCache of gauges) setCache(cache);
    },
    namespace: settings.namespace,
    watchNamespace: settings.watchNamespace,
    policyToCopy: settings.policyToCopy,
    cephPatienceMs: usesLibrados ? 300 : 10_000,
    health: {
      port: settings.healthPort,
      metrics: metricsText,
      servesMetrics: () => current().servesMetrics,
    },
    ...(settings.leaderElection
      ? { identity: holderIdentity(env["POD_NAME"] ?? hostname(), randomBytes(4).toString("hex")) }
      : {}),
  };
  log.info("Starting", {
    version,
    commit,
    server: credentials.server,
    transport: settings.cephTransport,
  });
  const assemble = (kube: HttpKube) =>
    assembleOperator(
      withCurrentSettings({ ...parts, kube, closeKube: () => kube.close() }, current),
    );
  let operator: Operator | undefined;
  void config.follow(http, () => operator?.triggerAll(), stop);
  try {
    const { exitCode } = await runTerms(
      () => createHttpKube(client),
      (kube) => (operator = assemble(kube)),
      { stop, log },
    );
    return exitCode;
  } finally {
    await Promise.all([http.close(), electionKube.close()]);
  }
}

/** The way to Ceph: librados, or the mons' Pods. */
function connectorOf(
  usesLibrados: boolean,
  { credentials, clock, log }: HttpKubeOptions,
): OperatorParts["connect"] {
  return (reader, triggerNamespace) =>
    shareAnswers(
      usesLibrados
        ? createRadosConnector({
            clock,
            log,
            onConnected: (identity) => afterConnecting(identity, { triggerNamespace, log }),
          })
        : createSessionConnector({ open: createPodSessions(credentials), kube: reader, clock }),
      clock,
    );
}

/** Adds the settings that take effect at once. */
function withCurrentSettings(
  parts: Omit<OperatorParts, "deviceIntervalMs">,
  current: () => Settings,
): OperatorParts {
  return {
    ...parts,
    get deviceIntervalMs() {
      return current().deviceIntervalMs;
    },
    get claimFields() {
      return current().claimFields;
    },
    get fenceDelayMs() {
      return current().fenceDelayMs;
    },
    get fencesDeadNodes() {
      return current().fencesDeadNodes;
    },
    get servesAllMetrics() {
      return current().servesAllMetrics;
    },
    get hostAccess() {
      return current().hostAccess;
    },
  };
}

/**
 * Waits for the settings in the ConfigMap: with the default ones, the operator could restart
 * daemons without the privileges that they need. Meanwhile it serves its health, or the kubelet
 * would restart it again and again. It also returns when `stop` aborts.
 */
async function waitForConfig(
  config: OperatorConfig,
  {
    port,
    metrics,
    stop,
  }: {
    readonly port: number;
    readonly metrics: () => Promise<MetricsText>;
    readonly stop: AbortSignal;
  },
): Promise<void> {
  const ready = { settings: () => config.trouble() ?? "The operator reads its settings." };
  const servesMetrics = () => config.current().servesMetrics;
  const server =
    port === 0
      ? undefined
      : await startHealthServer({ port, live: {}, ready, metrics, servesMetrics });
  try {
    await config.waitUntilRead(stop);
  } finally {
    await server?.close();
  }
}

/**
 * Enqueues the objects of a cluster that answers, and provides its address to Ceph's tools in this
 * Pod.
 */
function afterConnecting(
  identity: CephIdentity,
  {
    triggerNamespace,
    log,
  }: { readonly triggerNamespace: (namespace: string) => void; readonly log: Logger },
): void {
  const { namespace } = identity;
  triggerNamespace(namespace);
  writeClientFiles(clientFiles(configFolder, identity)).catch((error: unknown) =>
    log.warn("Cannot write the configuration for Ceph's tools in this Pod", { namespace, error }),
  );
}

/**
 * Lists the CephClusters once. @throws ConfigurationError with a remedy if there is no cluster, no
 * CRD or no permission.
 */
async function checkAccess(kube: KubeReader, namespace: string | undefined): Promise<void> {
  try {
    await kube.list(CephCluster, namespace === undefined ? {} : { namespace });
  } catch (error) {
    if (!isKubeError(error)) throw error;
    const hint =
      error.code === "notFound"
        ? " It is in manifests/crds.yaml."
        : error.code === "unreachable"
          ? " Is the cluster running, and is it the right one? Choose another with --kubeconfig, KUBECONFIG or --context."
          : error.code === "forbidden" && namespace === undefined
            ? " With permissions in one namespace, add --watch-namespace NAME."
            : "";
    throw new ConfigurationError(
      `${explainFailure("list", CephCluster, namespace, error).replace(/[.]?$/, ".")}${hint}`,
      { cause: error },
    );
  }
}
