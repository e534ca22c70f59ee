// A Kubernetes that keeps new Pods from running for a while, often in the middle of an update.

import { parseQuantity } from "../../../src/library/kube/index.ts";
import { Deployment, LimitRange, Pod, ResourceQuota } from "../../../src/library/kube/kinds.ts";
import {
  limitRangeOf,
  quotaOf,
  refuseNewPods,
  refusingWebhook,
} from "../../support/namespace-limits.ts";
import { type Choice, edit, nodeOf, patchCeph } from "./months-deeds.ts";
import { type Errand, hour, type Life, minute, type Unkindness } from "./months-life.ts";
import { namespace } from "./months-site.ts";

/** What appears in Kubernetes, and the update that it concerns. */
interface Obstacle {
  readonly update: () => void;
  /** The type of the daemons among which it appears, if the update begins first. */
  readonly among: string;
  readonly begin: () => Unkindness;
  readonly end: () => void;
}

/** The obstacle appears before its update, in the middle of it, or without one. */
function* endure(life: Life, { which, forMs }: Choice, obstacle: Obstacle): Errand {
  const timing = (["before", "during", "during", "alone"] as const)[which % 4];
  const generations = () =>
    life.user
      .list(Deployment, namespace)
      .filter(({ metadata }) => metadata.labels?.["ceph_daemon_type"] === obstacle.among)
      .reduce((sum, { metadata }) => sum + (metadata.generation ?? 0), 0);
  if (timing === "during") {
    const before = generations();
    obstacle.update();
    yield* until(life, () => generations() > before);
    yield minute;
  }
  if (life.unkindness !== undefined) return;
  life.unkindness = obstacle.begin();
  life.note(`Kubernetes becomes unkind: ${life.unkindness.named}`);
  yield minute;
  if (timing === "before") obstacle.update();
  yield forMs + 15 * minute;
  obstacle.end();
  life.unkindness = undefined;
  life.kindAgainAt = life.now;
  life.note("Kubernetes is kind again");
}

/** The user waits for at most two hours. */
function* until(life: Life, hasHappened: () => boolean): Errand {
  const givenUpAt = life.now + 2 * hour;
  yield () => hasHappened() || life.now >= givenUpAt;
}

const milliCpusOf = (cpu = "0") => Math.round((parseQuantity(cpu) ?? 0) * 1000);

/** The daemons of a type request 10m more. */
function requestMoreCpu(life: Life, type: string): void {
  const { resources } = life.cluster.spec;
  const requests = resources?.[type]?.requests;
  const cpu = `${milliCpusOf(String(requests?.["cpu"] ?? 0)) + 10}m`;
  edit(life, { resources: { ...resources, [type]: { requests: { ...requests, cpu } } } });
}

const typeOf = (which: number) => (which % 3 === 0 ? "mon" : "osd");

export const unkindErrands = {
  /** It has room for the change of at most two daemons. */
  quotaAppears(life: Life, choice: Choice): Errand {
    const among = typeOf(choice.which);
    const defaults = limitRangeOf(namespace, "free", { defaultRequest: { cpu: "0" } });
    return endure(life, choice, {
      among,
      update: () => requestMoreCpu(life, among),
      begin: () => {
        const used = life.user
          .list(Pod, namespace)
          .map(({ spec }) => milliCpusOf(spec?.containers[0]?.resources?.requests?.["cpu"]))
          .reduce((sum, each) => sum + each, 0);
        const room = 10 * (Math.floor(choice.which / 4) % 3);
        life.user.create(LimitRange, defaults);
        life.user.create(ResourceQuota, quotaOf(namespace, { "requests.cpu": `${used + room}m` }));
        return { type: "quota", named: "quota" };
      },
      end: () => removeLimits(life),
    });
  },
  /** Its default limit is below what some daemons request. */
  *limitRangeAppears(life: Life, choice: Choice): Errand {
    const among = typeOf(choice.which);
    requestMoreCpu(life, among);
    yield minute;
    yield* until(life, () => life.cluster.status?.phase === "Ready");
    yield* endure(life, choice, {
      among,
      update: () => patchCeph(life),
      begin: () => {
        life.user.create(LimitRange, limitRangeOf(namespace, "small", { default: { cpu: "5m" } }));
        return { type: "limitRange", named: "LimitRange" };
      },
      end: () => removeLimits(life),
    });
  },
  webhookRefusesPods(life: Life, choice: Choice): Errand {
    const among = typeOf(choice.which);
    const fault = choice.which < 15 ? "isDown" : "denies";
    return endure(life, choice, {
      among,
      update: () => requestMoreCpu(life, among),
      begin: () => {
        refuseNewPods(() => life.world.sim.store, fault);
        return { type: fault, named: refusingWebhook };
      },
      end: () => life.world.sim.store.setWebhook(undefined),
    });
  },
  /** Two nodes can start only the images that they have. */
  registryFails(life: Life, choice: Choice): Errand {
    const cutOff = [nodeOf(life, choice.which), nodeOf(life, choice.which + 1)];
    return endure(life, choice, {
      among: typeOf(choice.which),
      update: () => patchCeph(life),
      begin: () => ({ type: "registry", named: "cannot pull", nodes: cutOff }),
      end: () => {},
    });
  },
};

function removeLimits({ user }: Life): void {
  for (const quota of user.list(ResourceQuota, namespace)) user.remove(ResourceQuota, quota);
  for (const range of user.list(LimitRange, namespace)) user.remove(LimitRange, range);
}
