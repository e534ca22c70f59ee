import { randomBytes } from "node:crypto";
import { Registry } from "prom-client";
import { type Clock, type HttpKube, silentLogger } from "../../../library/kube/index.ts";
import { createRuntimeMetrics } from "../../../library/runtime/index.ts";
import { assembleOperator, runTerms } from "../../../operator/assemble-operator.ts";
import type { CephConnector } from "../../../operator/ceph/ceph.ts";
import { holderIdentity } from "../../settings/lease-holder.ts";
import { demoKey } from "./demo-cluster.ts";

/** The demo's operator. It holds the Lease, so that another one on the same cluster stands by. */
export interface DemoOperator {
  /** Starts an operator that shares no cache, queue or other memory with an earlier one. */
  start(): void;
  /**
   * Cuts the operator off from Kubernetes and Ceph, also in the middle of a pass. Unlike a killed
   * process, it still releases its Lease, which saves the next one 18 s.
   */
  kill(): Promise<void>;
  /** Resolves to the reason if an operator ends without a kill. */
  readonly ended: Promise<string>;
}

interface DemoOperatorInput {
  readonly connect: () => HttpKube;
  readonly electionKube: HttpKube;
  readonly ceph: CephConnector;
  readonly clock: Clock;
  /** Kills the operator, and no other starts. */
  readonly stop: AbortSignal;
}

/** Nothing runs before `start`. */
export function createDemoOperator(input: DemoOperatorInput): DemoOperator {
  const ended = Promise.withResolvers<string>();
  let life = new AbortController();
  let running = Promise.resolve();
  return {
    start: () => {
      if (input.stop.aborted) return;
      life = new AbortController();
      const killed = AbortSignal.any([life.signal, input.stop]);
      running = runUntil(killed, input).then(({ reason }) => {
        if (!killed.aborted) ended.resolve(reason);
      }, ended.reject);
    },
    kill: () => {
      life.abort(new Error("the operator is killed"));
      return running;
    },
    ended: ended.promise,
  };
}

function runUntil(killed: AbortSignal, { connect, electionKube, ceph, clock }: DemoOperatorInput) {
  const assemble = (kube: HttpKube) => {
    killed.addEventListener("abort", () => void kube.close(), { once: true });
    return assembleOperator({
      kube,
      closeKube: () => kube.close(),
      identity: holderIdentity("demo", randomBytes(4).toString("hex")),
      electionKube,
      connect: () => cutOffBy(killed, ceph),
      clock,
      random: Math.random,
      randomBytes: (count) => randomBytes(count),
      log: silentLogger,
      metrics: createRuntimeMetrics(new Registry()),
      namespace: demoKey.namespace,
      cephPatienceMs: 300,
      // detect a new disk soon
      deviceIntervalMs: 60_000,
    });
  };
  return runTerms(connect, assemble, { stop: killed, log: silentLogger });
}

/** After the kill, each command fails without reaching Ceph. */
function cutOffBy(killed: AbortSignal, connector: CephConnector): CephConnector {
  return {
    ...connector,
    connect: (identity) => {
      const ceph = connector.connect(identity);
      return {
        ...ceph,
        command: (command, options) =>
          ceph.command(command, killed.aborted ? { signal: killed } : options),
      };
    },
  };
}
