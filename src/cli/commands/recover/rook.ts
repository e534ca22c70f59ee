// Rook's operator ignores the pause, so the command stops it. The field manager of its replicas
// records that for a later run.

import {
  ConfigMap,
  Deployment,
  type Kube,
  keyOf,
  Lease,
  namespaceOf,
  PersistentVolumeClaim,
  Pod,
  Secret,
  type Stored,
} from "../../../library/kube/index.ts";
import { CephCluster } from "../../../operator/api/ceph-cluster/ceph-cluster.ts";
import { daemonIndex } from "../../../operator/ceph/daemon-letters.ts";
import { msgr2Port } from "../../../operator/ceph/mon-host.ts";
import {
  apps,
  keyringSecret,
  monDeployment,
  monType,
  names,
  overrideConfigMap,
  type PlacedMon,
  zoneOf,
  zonesIn,
} from "../../../operator/cluster/for-recovery.ts";
import { identityOf } from "../../../operator/daemons/identity.ts";
import { byIndex, knownMons } from "../../../operator/daemons/known-mons.ts";
import { appLabels } from "../../../operator/daemons/labels.ts";
import { requestedMonPort } from "../../../operator/daemons/msgr2-only.ts";
import { fieldManager } from "../../../operator/daemons/names.ts";
import { isJackdaw } from "../../../operator/daemons/operator-deployment.ts";
import { isReady } from "../../../operator/daemons/pod/pods.ts";
import { hostnameOf } from "../../../operator/daemons/pod/schedulable-nodes.ts";
import { daemonsIn } from "../../cluster/ceph.ts";
import { listOperators, operatorName, operatorNamespaceOf } from "../../cluster/operator.ts";
import { isStoppedByCommand } from "../../cluster/stopped.ts";
import type { Located } from "./compare.ts";
import { newName, type Survey } from "./decide.ts";
import type { MonStore, OnNode } from "./node-program.ts";
import { type Site, survey } from "./observe.ts";
import { RecoveryError, type RecoveryTools, type Rook, waitUntilClear } from "./recovery.ts";
import { createMissing } from "./restore-objects.ts";
import { runs, scale, writeEndpoints } from "./write.ts";

/**
 * Rook's operator, if it manages the cluster of this namespace.
 *
 * @throws RecoveryError if several may do so
 */
export async function rookFor(tools: RecoveryTools, namespace: string): Promise<Rook | undefined> {
  const { kube } = tools;
  const operators = await listOperators(kube);
  const home = operatorNamespaceOf(await daemonsIn(kube, namespace)) ?? namespace;
  const near = operators.filter((each) => [home, namespace].includes(namespaceOf(each)));
  // next to another operator, one in a third namespace may serve only its own
  const [rook, ...more] = (near.length > 0 || operators.some(isJackdaw) ? near : operators).filter(
    (each) => !isJackdaw(each),
  );
  if (rook === undefined) return undefined;
  if (more.length > 0)
    throw new RecoveryError(
      `Rook's operators in the namespaces ${[rook, ...more].map(namespaceOf).join(" and ")} may all manage this cluster; label a Deployment of its daemons with rook.io/operator-namespace=NAMESPACE, or delete the operator that you do not need`,
    );
  // a Lease shows an operator of Jackdaw that runs outside Kubernetes
  const hasJackdaw =
    operators.some(isJackdaw) || (await kube.get(Lease, keyOf(rook))) !== undefined;
  const isReplaced = hasJackdaw && rook.spec?.replicas === 0 && !isStoppedByCommand(rook);
  return isReplaced ? undefined : control(tools, rook);
}

function control({ kube, clock, say }: RecoveryTools, found: Stored<Deployment>): Rook {
  const key = keyOf(found);
  const namespace = namespaceOf(found);
  const pods = () => kube.list(Pod, { namespace, labels: found.spec?.selector.matchLabels ?? {} });
  // each change of the spec counts, so it also shows an operator that has run only for a moment
  const versionOf = (deployment: Stored<Deployment> | undefined) =>
    `${deployment?.metadata.uid}/${deployment?.metadata.generation}`;
  // the operator may manage several clusters
  const unfinished = async () =>
    (await kube.list(ConfigMap, { fields: { "metadata.name": names.recovery } })).map(namespaceOf);
  let stoppedAt: string | undefined;
  return {
    namespace,
    pods,
    async stop() {
      if (stoppedAt !== undefined) return;
      say("Stopping Rook's operator …");
      const now = await kube.get(Deployment, key);
      stoppedAt = versionOf(
        now === undefined || now.spec?.replicas === 0 ? now : await scale(kube, now, 0),
      );
      await waitUntilClear(clock, 120, async () => {
        await this.requireStopped();
        const left = (await pods()).find(runs);
        return (
          left &&
          `Pod ${left.metadata.name} has not ended; if its node is lost, power it off and delete its Node`
        );
      });
    },
    async requireStopped() {
      if (stoppedAt !== undefined && versionOf(await kube.get(Deployment, key)) !== stoppedAt)
        throw new RecoveryError(
          `somebody has changed Deployment ${namespace}/${operatorName}, so Rook's operator may undo the recovery; suspend Flux, Argo CD or whatever manages it, and run the command again immediately`,
        );
    },
    async start() {
      const now = await kube.get(Deployment, key);
      if (now === undefined || !isStoppedByCommand(now) || (await unfinished()).length > 0) return;
      say("Starting Rook's operator …");
      await scale(kube, now, 1);
    },
    async explainStop() {
      if ((await kube.get(Deployment, key))?.spec?.replicas !== 0) return undefined;
      const waiting = await unfinished();
      if (waiting.length === 0)
        return `Rook's operator is stopped; start it with: kubectl -n ${namespace} scale deploy/${operatorName} --replicas=1`;
      const homes = (await kube.list(CephCluster)).map(namespaceOf);
      const strays = waiting.filter((each) => !homes.includes(each));
      return [
        `Rook's operator remains stopped; do not start it, and keep GitOps suspended, until the recovery in ${waiting.join(", ")} is finished`,
        ...strays.map(
          (each) =>
            `If ${each} was the wrong namespace, run kubectl -n ${each} delete configmap ${names.recovery}, and then this command in the right one`,
        ),
      ].join(". ");
    },
  };
}

/** What keeps Rook from starting the daemons: it starts none before it has a node for each mon. */
export function tooFewNodes({ context, nodes, monNodes }: Site): string | undefined {
  const { count, allowMultiplePerNode, zones } = context.spec.mon;
  const usable = nodes.filter((node) => monNodes.includes(hostnameOf(node)));
  const [what, room] =
    zones === undefined
      ? ["nodes", allowMultiplePerNode && usable.length > 0 ? count : usable.length]
      : [
          "zones",
          zones.names.filter((zone) =>
            usable.some((node) => zoneOf(zonesIn(context), node) === zone),
          ).length,
        ];
  if (room >= count) return undefined;
  return `Rook starts no mgr and no other daemon before it has placed ${count} mons, but only ${room} ${what} take one; bring back the ${what}, or lower spec.mon.count until they are back`;
}

/**
 * Starts the recovered mon as Jackdaw's operator would, and waits until it is ready. Rook takes
 * that Deployment over. Without it, Rook would give the mon's node to another mon, or start it on a
 * new, empty claim.
 */
export async function startMon(
  { kube, clock, say }: RecoveryTools,
  { context, image }: Site,
  fsid: string,
  mon: PlacedMon,
): Promise<void> {
  const { namespace } = context;
  say(`Starting mon ${mon.id} …`);
  const secret = await kube.get(Secret, { namespace, name: names.identity });
  const key = secret && identityOf(secret)?.monKey;
  if (key === undefined)
    throw new RecoveryError(
      `somebody has changed Secret ${names.identity} meanwhile; run the command again`,
    );
  await kube.apply(
    Secret,
    keyringSecret(context, names.monsKeyring, [{ entity: "mon.", key, caps: monType.caps }]),
    { fieldManager },
  );
  await createMissing(kube, [{ kind: ConfigMap, object: overrideConfigMap(context) }]);
  // like the command's Pods, so that it needs none of Rook's settings for SELinux
  const ofMon = {
    ...context,
    fsid,
    isMsgr2Only: mon.port === msgr2Port,
    hostAccess: { privileged: true },
  };
  await kube.apply(Deployment, monDeployment(ofMon, mon, { image, label: "" }), { fieldManager });
  await waitUntilClear(clock, 300, async () => {
    const pods = await kube.list(Pod, {
      namespace,
      labels: { ...appLabels(apps.mon, namespace), mon: mon.id },
    });
    return pods.some(isReady)
      ? undefined
      : `mon ${mon.id} is not ready; see the events and the log of its Pod`;
  });
}

/**
 * Whether the endpoints differ from the monmap. Rook knows its mons only from them, and would form
 * an empty cluster without them.
 */
export async function lacksEndpoints(
  { kube, rook }: RecoveryTools,
  namespace: string,
  { mons }: MonStore,
): Promise<boolean> {
  // Jackdaw's operator also knows the mons from their Deployments
  if (rook === undefined) return false;
  const listed = knownMons(await kube.get(ConfigMap, { namespace, name: names.endpoints }), [], []);
  return (
    listed.length !== Object.keys(mons).length ||
    listed.some(({ id, address }) => mons[id] !== address)
  );
}

/**
 * Makes the endpoints name the mons of a sound store. It looks again, because Rook may have
 * replaced a mon before it stopped.
 */
export async function mendEndpoints(
  run: RecoveryTools & { site: Site; onNode: OnNode },
  { place, name }: Located<MonStore>,
): Promise<void> {
  const { kube, onNode, site } = run;
  const found = await survey(kube, onNode, site);
  const store = found.stores.find((each) => each.place === place && each.name === name);
  if (store === undefined)
    throw new RecoveryError(
      `the store of mon ${name} on ${place} cannot be read any more; run the command again`,
    );
  if (await lacksEndpoints(run, site.context.namespace, store))
    await restoreEndpoints(kube, site, found, store);
}

/** A mon without a Deployment gets the node of its folder. */
async function restoreEndpoints(
  kube: Kube,
  site: Site,
  found: Survey,
  { fsid, mons }: MonStore,
): Promise<void> {
  const { context, nodes, monsOnClaims } = site;
  const deployed = knownMons(undefined, await daemonsIn(kube, context.namespace), []);
  const placed = Object.entries(mons).map(([id, address]): PlacedMon => {
    const own = deployed.find((mon) => mon.id === id && mon.address === address);
    const stored = found.stores.find(
      (store) => store.fsid === fsid && store.name === id && store.mons[id] === address,
    );
    const hostname = own?.hostname ?? (monsOnClaims.includes(id) ? undefined : stored?.place);
    const node = nodes.find(
      (each) =>
        hostnameOf(each) === (hostname ?? site.places.find(({ mon }) => mon === id)?.hostname),
    );
    const zone = context.spec.mon.zones && zoneOf(zonesIn(context), node);
    return { id, address, hostname, zone, port: own?.port ?? requestedMonPort(context.spec) };
  });
  await writeEndpoints(
    kube,
    site,
    placed.sort((a, b) => byIndex(a.id, b.id)),
    daemonIndex(newName(found)) - 1,
  );
}

/**
 * Rook deletes each claim with the label of mons that has no Deployment. The former stores may have
 * the only passphrases.
 */
export async function hideFormerClaims(kube: Kube, namespace: string): Promise<void> {
  for (const claim of await kube.list(PersistentVolumeClaim, {
    namespace,
    labels: { app: apps.mon },
  }))
    await kube.mergePatch(PersistentVolumeClaim, keyOf(claim), {
      metadata: { labels: { app: null } },
    });
}
