import type { Pod, Stored } from "../../../library/kube/index.ts";
import { visible } from "../../ceph/quote.ts";
import { readySince } from "../../daemons/pod/pods.ts";
import { sayMoving, sayProgress } from "../../daemons/rollout/explain.ts";
import type { Rollout } from "../../daemons/rollout/roll-out.ts";
import { sayTime, sayTroubles, type Trouble } from "../../daemons/trouble/trouble.ts";
import { sayServedWithout } from "../../reconciler/health/spare-daemons.ts";
import { explainSecret } from "../../reconciler/read-secrets.ts";
import { names } from "../for-steps/names.ts";
import type { World } from "../for-steps/world.ts";

/** Mgrs that are not all running, or not all updated. */
export interface MgrsSeen {
  readonly ids: readonly string[];
  readonly running: number;
  readonly hasActive: boolean;
  readonly rollout: Rollout<"noStandby">;
  /** Those that cannot run, by id. */
  readonly troubles: ReadonlyMap<string, Trouble>;
  /** The Pods of those that have long run, although the mons do not list them. */
  readonly unlisted: readonly Stored<Pod>[];
}

/** The progress of the mgrs, and the trouble of each. */
export function sayMgrs(
  world: World,
  { ids, running, hasActive, rollout, troubles, unlisted }: MgrsSeen,
): string {
  const state = `${Math.min(running, ids.length)} of ${ids.length} ${hasActive ? "running" : "running, none active"}`;
  const head =
    rollout.progress === undefined
      ? `Starting mgrs: ${state}`
      : `Updating mgrs: ${sayProgress(rollout.progress)}, ${state}`;
  const all = new Map([...troubles, ...unlisted.map(describeUnlisted)]);
  const moving = rollout.progress !== undefined && all.size === 0 ? sayMoving(rollout) : "";
  return [head, ...(moving === "" ? [] : [moving]), ...sayMgrTroubles(world, all)].join("; ");
}

function describeUnlisted(pod: Stored<Pod>): [id: string, trouble: Trouble] {
  const { name, labels } = pod.metadata;
  const node = pod.spec?.nodeName ?? "its node";
  const trouble = {
    what: `runs on ${node}, but the mons do not list it`,
    since: readySince(pod),
    help: `check that ${node} can reach the mons, or cordon ${node} and delete Pod ${name}`,
  };
  return [labels?.["mgr"] ?? name, trouble];
}

/** The warning about standbys that cannot run. */
export function explainLostStandbys(world: World, { troubles }: MgrsSeen): string[] {
  const daemons = [...troubles.keys()].map((id) => `mgr.${id}`);
  return sayServedWithout(daemons, sayMgrTroubles(world, troubles));
}

function sayMgrTroubles({ now }: World, troubles: MgrsSeen["troubles"]): string[] {
  const troubled = [...troubles].map(([id, trouble]) => ({ object: `mgr ${id}`, trouble }));
  return sayTroubles(troubled, now);
}

/** Why the operator must not stop an mgr; follows its name. */
export function sayMgrHold(hold: "noStandby"): string {
  switch (hold) {
    case "noStandby":
      return "there is no standby mgr";
  }
}

/** A module that the active mgr lacks or cannot run. */
export interface RefusedModule {
  readonly name: string;
  /** The module's error; undefined if the module does not exist. */
  readonly why: string | undefined;
}

/** Why a module is not available. */
export function sayRefusedModule({ name, why }: RefusedModule): string {
  const what =
    why === undefined
      ? `the mgr image has no module ${visible(name)}`
      : `the mgr module ${name} cannot run: ${why}`;
  return `${what}; use an image that provides what it needs, or disable the module in the spec`;
}

/** A module that the spec disables but Ceph always keeps enabled. */
export function sayAlwaysOn(name: string): string {
  const own = name === "balancer" ? "; to stop it from moving data, run ceph balancer off" : "";
  return `mgr.modules disables ${name}, but Ceph always keeps it enabled: remove it from the spec${own}`;
}

/** Why the dashboard is not available yet. */
export type DashboardFact =
  | { readonly type: "loading" }
  /** Another client has just created the Secret with its password. */
  | { readonly type: "passwordMadeByOthers" }
  /** Ceph's error message. */
  | { readonly type: "silent"; readonly words: string };

/** Renders a fact as a sentence. */
export function explainDashboard(fact: DashboardFact): string {
  switch (fact.type) {
    case "loading":
      return "Starting mgrs: the dashboard module is loading";
    case "passwordMadeByOthers":
      return `Starting mgrs: Secret ${names.dashboardPassword} was just created by another client`;
    case "silent":
      return `Starting mgrs: the dashboard does not answer yet: ${fact.words}`;
  }
}

/** A new password does not enable the user again. */
export const adminIsDisabled =
  "the dashboard's user admin is disabled, which happens after too many wrong passwords; to enable it, run ceph dashboard ac-user-enable admin";

const certificateFlaws = {
  noSsl: "has no effect, because dashboard.ssl is false",
  missing: "does not exist, so the dashboard keeps its certificate; create the Secret",
  noPair:
    "needs a certificate in tls.crt and its private key in tls.key; the dashboard keeps its certificate",
  notRsa:
    "needs a key of type RSA, because Ceph's dashboard accepts no other; the dashboard keeps its certificate",
} as const;

/** Why the dashboard does not get the certificate of a Secret. */
export type CertificateFlaw = keyof typeof certificateFlaws;

/** The remark about the Secret with this name. */
export function sayCertificateFlaw(name: string, flaw: CertificateFlaw): string {
  return explainSecret({ of: "dashboard.sslCertificateRef", name }, certificateFlaws[flaw]);
}

/** The warning about the Secret with this name. `until` is in milliseconds since 1970. */
export function sayCertificateExpired(name: string, until: number): string {
  return explainSecret(
    { of: "dashboard.sslCertificateRef", name },
    `has a certificate that expired at ${sayTime(until, Infinity)}, so browsers refuse the dashboard; put a new certificate into the Secret`,
  );
}

/** The remark if the Kubernetes cluster has no kind ServiceMonitor. */
export function sayNoServiceMonitors(): string {
  return "spec.monitoring.enabled requires the Prometheus Operator, which is not installed: Kubernetes has no ServiceMonitors";
}
