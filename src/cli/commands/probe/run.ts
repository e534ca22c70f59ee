import { randomBytes } from "node:crypto";
import {
  createPodExec,
  createTextReader,
  monotonicMs,
  Namespace,
  silentLogger,
} from "../../../library/kube/index.ts";
import { unlessKubeError } from "../../../operator/api/if-installed.ts";
import { version } from "../../../operator/version.ts";
import { chooseNamespace } from "../../cluster/clusters.ts";
import { withKubernetes } from "../../cluster/connect.ts";
import { refuseSimulatedNodes } from "../../cluster/simulated-nodes.ts";
import type { Io } from "../../frame/command.ts";
import { formatJson, printable } from "../../frame/printable.ts";
import { readTimeout, SettingsError, type Switches, type Texts } from "../../frame/read-flags.ts";
import { doubledSignalMs } from "../../frame/signals.ts";
import { confirmationFor, screenOf } from "../../frame/terminal.ts";
import { findRuns } from "./clean-up.ts";
import { observeSite } from "./observe.ts";
import { type Choices, makePlan, type Plan } from "./plan.ts";
import { probe, removeDeadRuns } from "./probe.ts";
import { askBy } from "./program.ts";
import { exitCodeOf, makeReport } from "./report.ts";
import {
  explainOtherRuns,
  explainPlan,
  renderFindings,
  renderReport,
  renderSteps,
} from "./screen.ts";
import type { Tools } from "./tools.ts";

/** The command line of `jackdaw probe`. */
export type ProbeFlags = Texts<"namespace" | "kubeconfig" | "context" | "output" | "timeout"> &
  Texts<"image" | "peers" | "mounts" | "data-dir"> &
  Switches<"speed" | "no-volumes" | "clean" | "strict" | "dry-run" | "yes"> &
  Readonly<Record<"node" | "class", readonly string[] | undefined>>;

/** After a longer wait for the user's answer, the command looks at the cluster again. */
const freshMs = 60_000;

function readCount(flag: string, text: string): number {
  if (/^[1-9]\d{0,3}$/.test(text)) return Number(text);
  throw new SettingsError(`${flag} is "${text}"; it must be a whole number from 1 to 9999`);
}

/** @throws SettingsError */
function readChoices(flags: ProbeFlags): Choices {
  const { image, speed, "no-volumes": skipsVolumes, "data-dir": dataDir = "/var/lib/rook" } = flags;
  if (speed && skipsVolumes)
    throw new SettingsError("--speed measures volumes; leave out either it or --no-volumes");
  if (!/^(\/(?!\.\.?(\/|$))[^/]+)+\/?$/.test(dataDir))
    throw new SettingsError(
      `--data-dir is "${dataDir}"; it must be an absolute path, such as /var/lib/rook`,
    );
  if (image !== undefined && !/^\S+$/.test(image))
    throw new SettingsError(`--image is "${image}"; it must name an image that has python3`);
  return {
    image,
    nodes: flags.node ?? [],
    classes: flags.class ?? [],
    skipsVolumes,
    measuresSpeed: speed,
    peers: readCount("--peers", flags.peers ?? "4"),
    mounts: readCount("--mounts", flags.mounts ?? "6"),
    dataDir,
  };
}

/** Where the command works, and how it talks to its user. */
export interface Session {
  readonly flags: ProbeFlags;
  readonly io: Pick<Io, "env" | "stdout" | "stderr" | "print" | "untilStopped">;
  readonly confirm: () => Promise<boolean>;
  /** That of the CephCluster, which need not exist yet. */
  readonly namespace: string;
  /** That of the kubeconfig's context. */
  readonly ownNamespace: string;
  readonly id: string;
}

/**
 * Shows the steps, and asks. Resolves to an exit code if the command ends here. With JSON, standard
 * output has only the result.
 */
async function askUser({ flags, io, confirm }: Session, steps: readonly string[]) {
  const isJson = flags.output === "json";
  if (isJson && flags["dry-run"]) return io.print(formatJson({ steps }));
  if (isJson) io.stderr.write(renderSteps(steps, screenOf(io.stderr, io.env)));
  else io.print(renderSteps(steps, screenOf(io.stdout, io.env)));
  if (flags["dry-run"]) return 0;
  return (await confirm()) ? undefined : 1;
}

async function clean(tools: Tools, session: Session, timeoutMs: number): Promise<number> {
  const { flags, io, namespace, ownNamespace } = session;
  const isJson = flags.output === "json";
  const runs = await findRuns(tools, [namespace, ownNamespace]);
  if (runs.some(({ isAlive }) => !isAlive)) {
    const exitCode = await askUser(session, explainOtherRuns(runs));
    if (exitCode !== undefined) return exitCode;
  }
  const { marks, resumed } = await removeDeadRuns(tools, runs, timeoutMs);
  const alive = runs.flatMap(({ id, isAlive }) => (isAlive || resumed.includes(id) ? id : []));
  const ended = runs.flatMap(({ id }) => (alive.includes(id) ? [] : id));
  const target = { ...tools.access, namespace };
  const { problems } = makeReport({ marks, target, run: "", seconds: 0, nodes: [], classes: [] });
  const ofAlive = alive.map(
    (id) => `Run ${printable(id)} is still alive, and keeps its objects.\n`,
  );
  if (isJson) io.print(formatJson({ ended, alive, problems }));
  else if (problems.length > 0) io.print(renderFindings(problems, screenOf(io.stdout, io.env)));
  else io.print(`${ofAlive.join("")}Nothing is left of earlier runs in namespace ${namespace}.\n`);
  return problems.length === 0 ? 0 : 2;
}

/** Before an installation, the cluster's namespace may be missing. The command creates none. */
async function namespaceForPods({ kube }: Tools, { namespace, ownNamespace, flags }: Session) {
  const asking = kube.get(Namespace, { name: namespace }).then((found) => found !== undefined);
  if ((await unlessKubeError(asking, "forbidden")) ?? true) return namespace;
  if (flags.namespace === undefined) return ownNamespace;
  throw new SettingsError(`there is no namespace ${namespace}; create it, or name another with -n`);
}

/** The plan for the cluster as it is now. @throws SettingsError if it has other steps */
async function planAgain(tools: Tools, agreed: Plan, namespace: string): Promise<Plan> {
  const plan = makePlan(await observeSite(tools, agreed.seen.namespace), agreed.choices);
  if (explainPlan(plan, namespace).join() === explainPlan(agreed, namespace).join()) return plan;
  throw new SettingsError("the cluster has changed while the command waited; run it again");
}

/** The command, once it has its clients. Resolves to the exit code. */
export async function probeCluster(tools: Tools, session: Session): Promise<number> {
  const { flags, io, id } = session;
  const choices = readChoices(flags);
  const timeoutMs = readTimeout(flags.timeout ?? "2m");
  if (flags.clean) return clean(tools, session, timeoutMs);
  const namespace = await namespaceForPods(tools, session);
  const proposed = makePlan(await observeSite(tools, session.namespace), choices);
  const proposedAt = tools.clock.now();
  const others = await findRuns(tools, [namespace, session.ownNamespace]);
  const steps = [...explainOtherRuns(others), ...explainPlan(proposed, namespace)];
  const exitCode = await askUser(session, steps);
  if (exitCode !== undefined) return exitCode;
  const isStale = tools.clock.now() - proposedAt > freshMs;
  const plan = isStale ? await planAgain(tools, proposed, namespace) : proposed;

  const signal = io.untilStopped("unread", doubledSignalMs);
  signal.addEventListener("abort", () =>
    tools.say("Stopping; if you end the clean-up too, run the command with --clean later"),
  );
  const run = { ...tools, id, namespace, timeoutMs, signal };
  const { report, ...end } = await probe(run, plan, others);
  const screen = screenOf(io.stdout, io.env);
  if (!("stoppedBy" in end)) {
    io.print(flags.output === "json" ? formatJson(report) : renderReport(report, screen));
    return exitCodeOf(report, flags.strict);
  }
  io.stderr.write(renderFindings(report.problems, screenOf(io.stderr, io.env)));
  if (!signal.aborted) throw end.stoppedBy;
  tools.say("Stopped before the end");
  return 1;
}

/**
 * Runs `jackdaw probe`; resolves to the exit code.
 *
 * @throws SettingsError, ConfigurationError, KubeError
 */
export async function runProbe(flags: ProbeFlags, io: Io): Promise<number> {
  // a wrong flag needs no cluster
  readChoices(flags);
  readTimeout(flags.timeout ?? "2m");
  const stdout = flags.output === "json" ? (io.stderr as unknown as Io["stdout"]) : io.stdout;
  const confirm = confirmationFor(flags, { stdin: io.stdin, stdout });
  return withKubernetes(flags, { env: io.env, agent: "jackdaw-probe" }, async (connection) => {
    const { clock, connector, credentials } = connection;
    await refuseSimulatedNodes(connection.kube, `${io.program} probe`);
    const namespace = await chooseNamespace(connection, flags.namespace);
    const userAgent = `jackdaw-probe/${version}`;
    const reader = createTextReader({
      ...connection,
      log: silentLogger,
      userAgent,
      patienceMs: 2000,
    });
    let began: number | undefined;
    const say = (line: string) => {
      began ??= monotonicMs(clock);
      const seconds = String(Math.round((monotonicMs(clock) - began) / 1000));
      io.stderr.write(`${seconds.padStart(4)} s  ${printable(line)}\n`);
    };
    const tools = {
      kube: connection.kube,
      connector,
      clock,
      reader,
      ask: askBy(createPodExec(credentials)),
      say,
      access: { program: io.program, kubeconfig: flags.kubeconfig, context: flags.context },
    };
    const ownNamespace = credentials.namespace ?? "default";
    const id = randomBytes(4).toString("hex");
    try {
      return await probeCluster(tools, { flags, io, confirm, namespace, ownNamespace, id });
    } finally {
      await reader.close();
    }
  });
}
