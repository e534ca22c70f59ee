import {
  Event,
  type KubeObject,
  type KubeReader,
  namespaceOf,
  Pod,
  Secret,
  type Stored,
  type TextReader,
} from "../../../library/kube/index.ts";
import { unlessKubeError } from "../../../operator/api/if-installed.ts";
import type { Ceph, CephCommand, CephCommandOptions } from "../../../operator/ceph/ceph.ts";
import { isReady } from "../../../operator/daemons/pod/pods.ts";
import { parseJson } from "../../../operator/text.ts";
import { commit, version } from "../../../operator/version.ts";
import { listOperators, operatorName } from "../../cluster/operator.ts";
import type { Reference } from "../../diagnosis/index.ts";
import { kindsOfApplications, mostNamespaces } from "./applications.ts";
import { kindsEverywhere, kindsInNamespaces, type ReportedKind, reportedOf } from "./objects.ts";
import { createScrubber, type Scrubber } from "./scrub.ts";
import { mapTexts, withholdIn } from "./withhold.ts";

/**
 * Makes a text of findings, which it first passes through `scrubbed`: a secret that a line break
 * divides would not be recognized.
 */
export type Output = (scrubbed: <T>(findings: T) => T) => string;

/** Where a report comes from. */
export interface Sources {
  readonly kube: Pick<KubeReader, "list">;
  readonly reader: Pick<TextReader, "read">;
  /** Undefined if the cluster has no mons yet. */
  readonly reachCeph: () => Promise<Ceph | undefined>;
  /** That of the CephCluster. */
  readonly namespace: string;
  /** The newest lines of each log; 0 for no logs. */
  readonly logLines: number;
  /** What other commands print, by file name. */
  readonly outputs: Readonly<Record<string, () => Promise<Output>>>;
  /** What the problems of `jackdaw status` involve. */
  readonly involved?: () => Promise<readonly Reference[]>;
  /** Secrets of this process, such as its token for Kubernetes. */
  readonly ownSecrets: readonly string[];
}

export interface Report {
  /**
   * By path: a text, or the JSON of a file whose name ends in `.json`, or the objects of one that
   * ends in `.yaml`.
   */
  readonly files: ReadonlyMap<string, unknown>;
  /** Each part that it lacks, and why. */
  readonly missing: readonly string[];
}

/** A report that is not yet scrubbed. */
interface Draft {
  readonly scrubber: Scrubber;
  readonly files: Map<string, unknown>;
  readonly missing: string[];
  /** Undefined, and a line in `missing`, if `get` fails. */
  readonly attempt: <T>(part: string, get: () => Promise<T>) => Promise<T | undefined>;
}

/**
 * Collects a report, whatever parts are unavailable. It only reads. Every text in the result is
 * scrubbed, and nothing else leaves here.
 */
export async function collectReport(sources: Sources): Promise<Report> {
  const files = new Map<string, unknown>();
  const missing = [] as string[];
  const scrubber = createScrubber();
  // any error: a report is most needed where the program has a fault
  const attempt: Draft["attempt"] = (part, get) =>
    get().catch(
      (error: unknown) =>
        void missing.push(`${part}: ${error instanceof Error ? error.message : String(error)}`),
    );
  const draft = { scrubber, files, missing, attempt };
  for (const secret of sources.ownSecrets) scrubber.add(secret);
  const outputs = Object.entries(sources.outputs).map(async ([path, get]) => ({
    path,
    render: await attempt(path, get),
  }));
  await Promise.all([
    addVersions(draft, sources),
    addKubernetes(draft, sources),
    addCeph(draft, sources),
    ...outputs,
  ]);
  const scrub = scrubber.finish([sources.namespace]);
  const scrubbed = <T>(findings: T) => mapTexts(findings, scrub) as T;
  for (const { path, render } of await Promise.all(outputs))
    if (render !== undefined) await attempt(path, async () => files.set(path, render(scrubbed)));
  const sorted = [...files].sort(([a], [b]) => (a < b ? -1 : 1));
  return {
    files: new Map(sorted.map(([path, content]) => [path, scrubbed(content)])),
    missing: missing.map(scrub).sort(),
  };
}

async function addVersions({ files, attempt }: Draft, { reader }: Sources): Promise<void> {
  const kubernetes = await attempt("the version of Kubernetes", async () =>
    parseJson(await reader.read("/version", "get the version")),
  );
  files.set("versions.json", {
    jackdaw: version,
    commit,
    node: process.version,
    platform: `${process.platform}/${process.arch}`,
    kubernetes,
  });
}

const mostEvents = 2000;

async function addKubernetes(draft: Draft, sources: Sources): Promise<void> {
  const { scrubber, files, missing, attempt } = draft;
  const { kube } = sources;
  const operators = await attempt("the operator's namespace", () => listOperators(kube));
  const add = (reported: ReportedKind, namespace?: string, folder = "namespaces") => {
    const { kind, isWanted, partOf = (object) => object } = reported;
    const path = `${namespace === undefined ? "cluster" : `${folder}/${namespace}`}/${kind.plural}.yaml`;
    return attempt(path, async () => {
      const asking = kube.list(kind, namespace === undefined ? {} : { namespace });
      const all = ((await unlessKubeError(asking, "notFound")) ?? []).filter(isWanted);
      if (kind === Secret) for (const secret of all) scrubber.learn(secret);
      if (kind === Event && all.length > mostEvents)
        missing.push(`${path}: it has only the newest ${mostEvents} of ${all.length} events`);
      const objects =
        kind === Event
          ? all.toSorted((a, b) => timeOf(a).localeCompare(timeOf(b))).slice(-mostEvents)
          : all;
      if (objects.length > 0)
        files.set(
          path,
          objects.map((object) => reportedOf(kind, partOf(object), scrubber.witness)),
        );
      return objects;
    });
  };
  const namespaces = new Set([
    sources.namespace,
    ...(operators ?? []).flatMap(({ metadata }) => metadata.namespace ?? []),
  ]);
  const listed = [...namespaces].flatMap((namespace) =>
    kindsInNamespaces.map(async (each) => ({ ...each, found: await add(each, namespace) })),
  );
  const [lists] = await Promise.all([
    Promise.all(listed),
    ...kindsEverywhere.map((each) => add(each)),
  ]);
  const involved =
    (await attempt("the objects of problems", async () => sources.involved?.())) ?? [];
  const applications = [...kindsOfApplications(involved)];
  if (applications.length > mostNamespaces)
    missing.push(`applications: it has ${mostNamespaces} of ${applications.length} namespaces`);
  await Promise.all(
    applications
      .slice(0, mostNamespaces)
      .flatMap(([namespace, kinds]) => kinds.map((each) => add(each, namespace, "applications"))),
  );
  if (sources.logLines === 0) return;
  const knowsSecrets = lists.every(({ kind, found }) => kind !== Secret || found !== undefined);
  if (!knowsSecrets)
    return void missing.push(
      "logs: without the permission to list Secrets, their values cannot be removed from logs",
    );
  await addLogs(
    draft,
    sources,
    lists.flatMap(({ kind, found = [] }) => (kind === Pod ? (found as Stored<Pod>[]) : [])),
    involved,
  );
}

function timeOf(object: KubeObject): string {
  const { lastTimestamp, eventTime, metadata } = object as Event;
  return String(lastTimestamp ?? eventTime ?? metadata.creationTimestamp);
}

const mostLogs = 200;
const mostLogBytes = 1024 * 1024;

/**
 * The operator first, then what is not well, then mons and mgrs: a large cluster has more logs than
 * a report takes.
 */
function rankOf(pod: Stored<Pod>): number {
  const app = pod.metadata.labels?.["app"] ?? "";
  const hasRestarted =
    pod.status?.containerStatuses?.some(({ restartCount }) => restartCount > 0) === true;
  const isWell = pod.status?.phase === "Succeeded" || (isReady(pod) && !hasRestarted);
  return [
    app === operatorName,
    !isWell,
    /^rook-ceph-(mon|mgr)$/.test(app),
    app !== "rook-ceph-osd",
    true,
  ].indexOf(true);
}

async function addLogs(
  { files, missing, attempt }: Draft,
  { reader, logLines }: Sources,
  pods: readonly Stored<Pod>[],
  involved: readonly Reference[],
): Promise<void> {
  const isInvolved = ({ pod, container }: { pod: Stored<Pod>; container: string }) =>
    involved.some(
      (each) =>
        each.container === container &&
        each.name === pod.metadata.name &&
        each.namespace === pod.metadata.namespace,
    );
  const logs = pods
    .toSorted((a, b) => rankOf(a) - rankOf(b))
    .flatMap((pod) =>
      [
        ...(pod.status?.initContainerStatuses ?? []),
        ...(pod.status?.containerStatuses ?? []),
      ].flatMap(({ name, state, lastState }) => [
        // a container that waits has only the log of its last run
        ...(state?.waiting === undefined ? [{ pod, container: name, previous: false }] : []),
        ...(lastState?.terminated === undefined ? [] : [{ pod, container: name, previous: true }]),
      ]),
    )
    .sort((a, b) => Number(isInvolved(b)) - Number(isInvolved(a)));
  if (logs.length > mostLogs)
    missing.push(
      `logs: it has ${mostLogs} of ${logs.length}, first those that problems involve, and those of the operator and of Pods that are not well`,
    );
  const reads = logs.slice(0, mostLogs).map(({ pod, container, previous }) => {
    const namespace = namespaceOf(pod);
    const { name } = pod.metadata;
    const path = `namespaces/${namespace}/logs/${name}/${container}${previous ? ".previous" : ""}.log`;
    const query = `container=${container}&previous=${previous}&tailLines=${logLines}&limitBytes=${mostLogBytes}`;
    return attempt(path, async () => {
      const log = await reader.read(
        `/api/v1/namespaces/${namespace}/pods/${name}/log?${query}`,
        "read the log",
      );
      const isCut = Buffer.byteLength(log) >= mostLogBytes;
      if (isCut)
        missing.push(`${path}: its newest lines are beyond 1 MiB; ask for fewer with --log-lines`);
      // the half of a secret at the cut would not be recognized
      files.set(path, isCut ? log.slice(0, log.lastIndexOf("\n") + 1) : log);
    });
  });
  await Promise.all(reads);
}

/**
 * Commands whose answers have no field for a secret. Never `auth ls`, `config-key dump` or the
 * audit log.
 */
const cephCommands: readonly (readonly [CephCommand, CephCommandOptions?])[] = [
  [{ prefix: "health", detail: "detail" }],
  [{ prefix: "versions" }],
  [{ prefix: "quorum_status" }],
  [{ prefix: "mgr stat" }],
  [{ prefix: "df" }],
  [{ prefix: "osd dump" }],
  [{ prefix: "osd tree" }],
  [{ prefix: "osd crush rule dump" }],
  [{ prefix: "fs dump" }],
  [{ prefix: "log last", num: 1000, channel: "cluster" }],
  [{ prefix: "osd df" }, { target: "mgr" }],
  [{ prefix: "pg dump_stuck", stuckops: ["inactive", "unclean", "stale"] }, { target: "mgr" }],
  [{ prefix: "crash ls" }, { target: "mgr" }],
];

const timeoutMs = 10_000;

async function addCeph(
  { scrubber, files, attempt }: Draft,
  { reachCeph, namespace }: Sources,
): Promise<void> {
  // if the mons are silent, each further command would wait as long
  const ceph = await attempt("ceph", async () => {
    const reached = await reachCeph();
    if (reached === undefined)
      throw new Error(`namespace ${namespace} has no Ceph cluster with mons`);
    files.set("ceph/status.json", await reached.command({ prefix: "status" }, { timeoutMs }));
    return reached;
  });
  if (ceph === undefined) return;
  const add = (
    command: CephCommand,
    options: CephCommandOptions = {},
    reported = (answer: unknown) => answer,
  ) => {
    const path = `ceph/${command.prefix.replaceAll(/[ _]/g, "-")}.json`;
    return attempt(path, async () =>
      files.set(path, reported(await ceph.command(command, { timeoutMs, ...options }))),
    );
  };
  await add({ prefix: "config dump" }, {}, (options) => withholdIn(options, scrubber.witness));
  await Promise.all(cephCommands.map(([command, options]) => add(command, options)));
}
