import {
  type CustomResourceDefinition,
  type Deployment,
  type KubeObject,
  namespaceOf,
} from "../../library/kube/index.ts";
import { fieldsOf } from "../../library/simkube/index.ts";
import { isExternal } from "../../operator/api/ceph-cluster/ceph-cluster.ts";
import { withDefaults } from "../../operator/api/ceph-cluster/defaults.ts";
import { explainCsi, isBefore, kernelOf } from "../../operator/cluster/for-commands.ts";
import { classesOf, hasRegistered, lackOfDrivers } from "../../operator/csi/observe/drivers.ts";
import { isJackdaw } from "../../operator/daemons/operator-deployment.ts";
import { schedulingOf } from "../../operator/daemons/pod/placement.ts";
import { isReady } from "../../operator/daemons/pod/pods.ts";
import { isSchedulable } from "../../operator/daemons/pod/schedulable-nodes.ts";
import { type Advice, advise, sayCommand } from "../../operator/daemons/trouble/advice.ts";
import type { HazardCode } from "../../operator/hazards/find-hazards.ts";
import { sayObjects } from "../../operator/text.ts";
import { type Fact, known } from "../cluster/fact.ts";
import type { ObjectHazard } from "../cluster/hazards.ts";
import { newerCsiWarning, newerRookWarning } from "../compatibility/newer-rook.ts";
import { type Finding, saySubjects, summaryOf } from "../findings/finding.ts";
import { adviseHelmUpgrade } from "../findings/source.ts";
import { driverOnNoNode, provisionerDown } from "../rules/drivers.ts";
import { proofsOfApplications, provedBy } from "../rules/kernel-proofs.ts";
import { oldKernelsAmong, plannedMounts } from "../rules/kernels.ts";
import { adviseInstall, operatorDown, operatorStanding } from "../rules/operator.ts";
import { explainLackOfRoom, explainRoom, explainShortage } from "./explain-room.ts";
import type { Installation } from "./observe.ts";
import { explainRivals, rivalsAmong } from "./rivals.ts";
import { roomFor, shortagesOf } from "./room.ts";
import type { Sizes } from "./sizes.ts";
import { explainUnmanaged, findUnmanaged } from "./unmanaged.ts";

/** One line of `jackdaw check`. A check may have several. */
export interface Check {
  readonly name: keyof typeof checks;
  /**
   * `failed`: Ceph or its volumes cannot work. `warning`: a part may not. `unknown`: Kubernetes
   * gave no answer.
   */
  readonly result: "ok" | "warning" | "failed" | "unknown";
  readonly message: string;
  /** What to run for a remedy. */
  readonly command?: string | undefined;
  /** That of a hazard. */
  readonly code?: HazardCode;
}

type Verdict = Omit<Check, "name">;

const ok = (message: string): Verdict => ({ result: "ok", message });
const warning = (message: string, command?: string): Verdict => ({
  result: "warning",
  message,
  command,
});
const failed = (message: string, command?: string): Verdict => ({
  result: "failed",
  message,
  command,
});
const orOk = (problems: readonly Verdict[], message: string) =>
  problems.length > 0 ? problems : [ok(message)];
const namesOf = (objects: readonly { readonly metadata: { readonly name?: string } }[]) =>
  sayObjects(objects.flatMap(({ metadata }) => metadata.name ?? []));

/** The finding of a shared rule as a line, which has room for one command. */
function verdictOf(finding: Finding): Verdict {
  const { severity, help } = finding;
  const message = [summaryOf(finding), ...help.map(({ text }) => text)].filter(Boolean).join("; ");
  const first = help.flatMap(({ commands = [] }) => commands).find(({ isSound }) => isSound);
  const say = severity === "outage" || severity === "fault" ? failed : warning;
  return say(message, first && sayCommand(first));
}

/** A problem with its remedy. */
function withAdvice(problem: Verdict, { text, commands = [] }: Advice): Verdict {
  const first = commands.find(({ isSound }) => isSound);
  return {
    ...problem,
    message: `${problem.message}; ${text}`,
    command: first && sayCommand(first),
  };
}

/** A problem with what `owner` brings along. If Helm has installed that, Helm has the remedy. */
function withRemedyOf(owner: KubeObject | undefined, problem: Verdict): Verdict {
  const advice = adviseHelmUpgrade(owner);
  return advice === undefined ? problem : withAdvice(problem, advice);
}

class Unseen extends Error {}

/** Ends a check as `unknown` if there is no answer. */
function need<T>(seen: Fact<T>): T {
  if ("failure" in seen) throw new Unseen(seen.failure);
  return seen.value;
}

const checks = {
  kubernetes,
  rook,
  operator,
  crds,
  rights,
  podSecurity,
  protection,
  helm,
  drivers,
  snapshots,
  kernels,
  nodes,
  fences,
  hazards,
} as const;

/** Under Rook, the versions, CRDs, rights and policies that Jackdaw needs do not matter. */
const checksForRook = {
  rook: rookAlone,
  crds: crdsOfRook,
  podSecurity,
  drivers,
  snapshots,
  kernels,
  nodes,
  fences,
  hazards,
} as const;

/** The results of all checks, in a fixed order. */
export function checkInstallation(seen: Installation): Check[] {
  return Object.entries(seen.judgedFor === "rook" ? checksForRook : checks).flatMap(
    ([key, check]) => {
      const name = key as Check["name"];
      try {
        return check(seen).map((verdict) => ({ name, ...verdict }));
      } catch (error) {
        if (!(error instanceof Unseen)) throw error;
        return [{ name, result: "unknown", message: error.message }];
      }
    },
  );
}

/** Most installations have none, so it has no line for that. */
function fences(seen: Installation): readonly Verdict[] {
  return need(seen.fences).map((message) => warning(message));
}

/** A release that manages all its objects has no line. */
function helm(seen: Installation): readonly Verdict[] {
  return need(seen.releases)
    .flatMap(findUnmanaged)
    .map((object) => warning(explainUnmanaged(object)));
}

/** A cluster without hazards has no line. */
function hazards(seen: Installation): readonly Verdict[] {
  return need(seen.hazards).flatMap((observed): Verdict[] => {
    const { namespace, hazards: found, hidden = [], silent, refused } = observed;
    const say = ({ subject, summary, acceptance }: ObjectHazard) =>
      `${saySubjects([subject], namespace)} in namespace ${namespace}: ${summary} [${acceptance}]`;
    const lines = [
      ...found.map((hazard) => ({ ...warning(say(hazard)), code: hazard.code })),
      ...hidden.map((hazard) => ok(`accepted: ${say(hazard)}`)),
    ];
    // The rights to ask Ceph are as good as root, so `--strict` passes without them.
    if (refused !== undefined) {
      const gap = `the pools' disks and space in namespace ${namespace} are not checked`;
      return [...lines, ok(`${gap}, because you may not ${refused.verb} ${refused.resource}`)];
    }
    if (silent === undefined) return lines;
    const gaps = {
      mons: `Ceph in namespace ${namespace} gave no answer, so its pools' disks are not checked`,
      mgr: `no mgr in namespace ${namespace} answers, so the free space for a lost disk is not checked`,
    };
    return [...lines, { result: "unknown", message: gaps[silent] }];
  });
}

/** The releases of Kubernetes that the end-to-end tests run on; the README's badge names them. */
const testedKubernetes = { oldest: "1.30", newest: "1.37" } as const;

function kubernetes({ version }: Installation): readonly Verdict[] {
  const { oldest, newest } = testedKubernetes;
  if (isBefore(version, oldest))
    return [failed(`${version} is too old; update Kubernetes to ${oldest} or later`)];
  if (isBefore(newest, version))
    return [warning(`${version} is newer than the tested ${oldest} to ${newest}`)];
  return [ok(version)];
}

function rook({ operators }: Installation): readonly Verdict[] {
  const rooks = need(operators).filter((each) => !isJackdaw(each));
  const tags = rooks.map(
    ({ spec }) =>
      /:([^:/@]+)(@|$)/.exec(spec?.template.spec?.containers[0]?.image ?? "")?.[1] ?? "",
  );
  const newer = tags
    .flatMap((tag) => newerRookWarning(tag) ?? [])
    .map((message) => warning(message));
  const verdicts = rooks.map((each) =>
    (each.spec?.replicas ?? 1) + (each.status?.replicas ?? 0) === 0
      ? warning(
          `Rook's operator in namespace ${namespaceOf(each)} is scaled to 0; it must not start next to Jackdaw`,
        )
      : failed(
          `Rook's operator runs in namespace ${namespaceOf(each)}, and both would manage the same objects; follow docs/rook/move.md, or add --operator rook if you keep Rook`,
        ),
  );
  return orOk([...verdicts, ...newer], "Rook's operator is not installed");
}

function rookAlone(seen: Installation): readonly Verdict[] {
  const { operators } = seen;
  const rivals = need(operators).filter((each) => isJackdaw(each) && each.spec?.replicas !== 0);
  const rooks = need(operators).filter((each) => !isJackdaw(each));
  if (rooks.length === 0)
    return [
      warning(
        `Rook's operator is not installed${rivals.length > 0 ? ", but Jackdaw is; leave out --operator" : ""}`,
      ),
    ];
  const both = rivals.map((each) =>
    failed(
      `Jackdaw runs in namespace ${namespaceOf(each)}, and both would manage the same objects`,
    ),
  );
  return [...rooks.map((each) => stateOfOperator(seen, each)), ...both];
}

function stateOfOperator(seen: Installation, deployment: Deployment): Verdict {
  const namespace = namespaceOf(deployment);
  const leader =
    namespace === seen.namespace ? seen.leader : { failure: "name its namespace with -n" };
  const down = operatorDown(deployment, leader);
  if (down !== undefined) return verdictOf(down);
  const isOutside = operatorStanding(deployment, leader) === "outside";
  const runs = `${deployment.spec?.template.spec?.containers[0]?.image} runs in namespace ${namespace}`;
  if (isJackdaw(deployment))
    return ok(`${isOutside ? runsOutside : runs}; ${explainBuild(leader)}`);
  return isOutside ? failed(`${runsOutside}, and both would manage the same objects`) : ok(runs);
}

const runsOutside = "Jackdaw runs outside Kubernetes";

const hasOperator = ({ operators }: Installation) => need(operators).some(isJackdaw);

/** The tag of an image does not prove which program runs, so this comes from the Lease. */
function explainBuild(leader: Installation["leader"]): string {
  const unknown = "its commit is unknown";
  if ("failure" in leader) return `${unknown}: ${leader.failure}`;
  const { isFresh, hasPod, isHeldOutside, build } = leader.value;
  if (!isHeldOutside && !(isFresh && hasPod)) return `${unknown}: none of its Pods holds the Lease`;
  if (build === undefined) return `${unknown}: the Lease does not contain it`;
  return `it is version ${build.version}, commit ${build.commit ?? "unknown"}`;
}

function operator(seen: Installation): readonly Verdict[] {
  const { operators, clusters } = seen;
  const verdicts = need(operators)
    .filter(isJackdaw)
    .map((each) => stateOfOperator(seen, each));
  const rivals = rivalsAmong(seen.watchers).map((pair) => warning(explainRivals(pair)));
  if (verdicts.length + rivals.length > 0) return [...verdicts, ...rivals];
  const standing = operatorStanding(undefined, seen.leader);
  if (standing === "outside") return [ok(`${runsOutside}; ${explainBuild(seen.leader)}`)];
  const isNeeded = need(operators).length === 0 && need(clusters).length > 0;
  if (isNeeded && standing === "removed")
    return [
      withAdvice(failed("it is not installed"), adviseInstall(seen.namespace, need(clusters))),
    ];
  return [
    isNeeded
      ? warning(
          "it has no Deployment; only an operator outside Kubernetes can manage the CephCluster",
        )
      : ok("not installed yet"),
  ];
}

function crds(seen: Installation): readonly Verdict[] {
  const all = need(seen.crds);
  const isInstalled = hasOperator(seen);
  const apply = "jackdaw crds | kubectl apply --server-side --force-conflicts -f -";
  const say = (some: typeof all) =>
    `${some.length} of ${all.length} (${namesOf(some.map(({ wanted }) => wanted))})`;
  const missing = all.filter(({ found }) => found === undefined);
  if (!isInstalled && missing.length === all.length) return [ok("not installed yet")];
  const deleted = all.filter(({ found }) => found?.metadata.deletionTimestamp !== undefined);
  const other = all.filter(
    ({ wanted, found }) => found !== undefined && !covers(outlineOf(found), outlineOf(wanted)),
  );
  // the operator of a Rook that runs needs its own CRDs
  const remedy = need(seen.operators).every(isJackdaw) ? apply : undefined;
  // With `crds.enabled: false`, the operator comes from Helm and the CRDs do not.
  const owner = remedy && isInstalled ? all.find(({ found }) => found)?.found : undefined;
  const problems = [
    deleted.length > 0 &&
      failed(
        `${say(deleted)} are being deleted; remove no finalizer, and read docs/recover/README.md`,
      ),
    missing.length > 0 &&
      withRemedyOf(owner, (isInstalled ? failed : warning)(`${say(missing)} are missing`, remedy)),
    other.length > 0 &&
      withRemedyOf(
        owner,
        warning(
          `${say(other)} are missing fields or columns: they are Rook's, or those of another version`,
          remedy,
        ),
      ),
    ...droppedFields(seen),
  ];
  return orOk(
    problems.filter((each) => each !== false),
    `all ${all.length} have the fields of this version`,
  );
}

function droppedFields({ dropped }: Installation): Verdict[] {
  const unknown = (why: string): Verdict => ({
    result: "unknown",
    message: `stored objects may have fields that Jackdaw's CRDs do not have: ${why}`,
  });
  if ("failure" in dropped) return [unknown(dropped.failure)];
  const { warnings, refusals, unseen } = dropped.value;
  return [
    ...refusals.map((message) => failed(message)),
    ...warnings.map((message) => warning(message)),
    ...(unseen.length > 0 ? [unknown(`you may not list ${sayObjects(unseen)}`)] : []),
  ];
}

/** Which kinds and fields Rook needs depends on its version. */
function crdsOfRook(seen: Installation): readonly Verdict[] {
  const found = need(seen.crds).flatMap((each) => each.found ?? []);
  const deleted = found.filter(({ metadata }) => metadata.deletionTimestamp !== undefined);
  if (deleted.length > 0)
    return [
      failed(
        `${namesOf(deleted)} are being deleted; remove no finalizer, and read docs/recover/README.md`,
      ),
    ];
  if (found.length > 0) return [ok(`${found.length} are installed`)];
  return [
    need(seen.operators).length > 0
      ? failed("they are missing; apply those of your Rook")
      : ok("not installed yet"),
  ];
}

/**
 * The fields and columns of a CRD as nested keys, without what the API server may spell
 * differently.
 */
function outlineOf({ spec }: CustomResourceDefinition): object {
  const fields = (schema: unknown): object => {
    const {
      properties,
      items,
      additionalProperties,
      "x-kubernetes-preserve-unknown-fields": keepsUnknown,
    } = fieldsOf(schema);
    const below = Object.entries({
      ...fieldsOf(properties),
      "[]": items,
      "*": additionalProperties,
    }).filter(([, each]) => each);
    return {
      ...Object.fromEntries(below.map(([name, each]) => [name, fields(each)])),
      ...(keepsUnknown === true && { "*": {} }),
    };
  };
  const versions = (spec?.versions ?? []).map(({ name, schema, additionalPrinterColumns = [] }) => [
    name,
    {
      fields: fields(schema?.openAPIV3Schema),
      columns: Object.fromEntries(additionalPrinterColumns.map((each) => [each.name, {}])),
    },
  ]);
  return Object.fromEntries(versions);
}

const covers = (found: unknown, wanted: unknown): boolean =>
  found !== undefined &&
  Object.entries(fieldsOf(wanted)).every(([name, below]) => covers(fieldsOf(found)[name], below));

function rights(seen: Installation): readonly Verdict[] {
  const { of, refused, accounts } = need(seen.rights);
  const giveRights = (home: string) =>
    `${seen.namespace === "rook-ceph" ? "" : `POD_NAMESPACE=${seen.namespace} `}jackdaw rights ${home} | kubectl apply -f -`;
  // The operator's chart has the permissions for its own namespace, the cluster's chart for others.
  const ownerOf = (home: string) =>
    (home === seen.namespace ? known(seen.operators) : known(seen.clusters))?.find(
      ({ metadata }) => metadata.namespace === home,
    );
  const problems = [...Map.groupBy(refused, ({ namespace }) => namespace)].map(
    ([namespace, some]) => {
      const what = sayObjects(
        some.map(({ verb, resource, group }) => `${verb} ${resource}${group && `.${group}`}`),
      );
      const lack = `may not ${what}${namespace === undefined ? "" : ` in namespace ${namespace}`}`;
      if (of === "user") return failed(`you ${lack}; install as an administrator of Kubernetes`);
      if (namespace !== undefined && namespace !== seen.namespace)
        return withRemedyOf(
          ownerOf(namespace),
          failed(`the operator ${lack}`, giveRights(namespace)),
        );
      const again = advise("apply the manifests or the chart of this version again");
      return withAdvice(
        failed(`the operator ${lack}`),
        adviseHelmUpgrade(ownerOf(seen.namespace)) ?? again,
      );
    },
  );
  const lacking = [...Map.groupBy(accounts, (account) => account.replace(/\/.*/, ""))].map(
    ([home, some]) =>
      withRemedyOf(
        ownerOf(home),
        failed(
          `Ceph's Pods do not have the service accounts ${sayObjects(some)}`,
          giveRights(home),
        ),
      ),
  );
  return orOk(
    [...problems, ...lacking],
    of === "user" ? "you may install the operator" : "the operator has all that it needs",
  );
}

function podSecurity({ admissions }: Installation): readonly Verdict[] {
  return need(admissions).map(({ namespace, exists, refusal }) => {
    if (refusal === undefined)
      return ok(
        `namespace ${namespace} ${exists ? "admits privileged Pods" : "does not exist yet"}`,
      );
    // another program's policy may exempt Ceph's Pods by their names or service accounts
    if (!refusal.startsWith("violates"))
      return warning(`a policy may refuse Ceph's privileged Pods: ${refusal}`);
    const label = `kubectl label --overwrite namespace ${namespace} pod-security.kubernetes.io/enforce=privileged`;
    return exists
      ? failed(`a Pod of Ceph in namespace ${namespace} ${refusal}`, label)
      : warning(
          `a Pod of Ceph in a new namespace ${refusal}; label ${namespace} once it exists`,
          label,
        );
  });
}

function protection({ clusters, protectedNamespaces }: Installation): readonly Verdict[] {
  const all = need(clusters);
  const problems = all.flatMap(({ metadata: { namespace, name, annotations } }) => {
    const open = `nothing keeps namespace ${namespace} and the CRDs from being deleted under CephCluster ${name}`;
    if (!need(protectedNamespaces).some((each) => each === namespace))
      return [warning(`${open}; install the policy of docs/operate/back-up.md`)];
    if (annotations?.[unprotected] !== "true") return [];
    return [
      warning(
        `${open}, which has the annotation ${unprotected}`,
        `kubectl -n ${namespace} annotate cephcluster ${name} ${unprotected}-`,
      ),
    ];
  });
  return orOk(
    problems,
    all.length === 0
      ? "no CephCluster needs it yet"
      : "a policy refuses the deletion of namespace and CRDs",
  );
}

const unprotected = "ceph.rook.io/unprotected";

function drivers(seen: Installation): readonly Verdict[] {
  const { namespace } = seen;
  const all = need(seen.nodes);
  const objects = need(seen.drivers);
  const classes = need(seen.clusters).flatMap(({ metadata }) =>
    classesOf(need(seen.classes), metadata.namespace),
  );
  const lack = lackOfDrivers(classes, objects, all);
  const isForRook = seen.judgedFor === "rook";
  const ofRook =
    "a StorageClass of Ceph has no driver on any node, so its PVCs remain Pending; check the CSI settings of Rook";
  const ofClasses =
    lack === undefined
      ? []
      : [
          failed(
            isForRook ? ofRook : explainCsi({ type: "classWithoutDriver", ...lack, namespace }),
          ),
        ];
  const registered = all.flatMap(({ metadata }) =>
    Object.values(metadata.annotations ?? {}).flatMap((text) => text.match(cephDriver) ?? []),
  );
  const names = new Set([...(objects ?? []).map(({ metadata }) => metadata.name), ...registered]);
  const pods = known(seen.pods)?.filter(({ metadata }) => metadata.namespace === namespace);
  const csi = { drivers: objects ?? [], pods };
  const verdicts = [...names].sort().map((name) => {
    const down = driverOnNoNode(all, name, namespace) ?? provisionerDown(csi, name, namespace);
    if (down !== undefined) return verdictOf(down);
    const count = all.filter((node) => hasRegistered(node, name)).length;
    return ok(`${name} runs on ${count} of ${all.length} nodes`);
  });
  const newer =
    !isForRook && "value" in seen.pods
      ? newerCsiWarning(seen.pods.value, seen.csiManifest)
      : undefined;
  // next to the installed operator, newer drivers are the user's choice
  if (newer !== undefined)
    verdicts.push("value" in seen.operators && hasOperator(seen) ? ok(newer) : warning(newer));
  if (verdicts.length + ofClasses.length > 0) return [...ofClasses, ...verdicts];
  const isDue = hasOperator(seen) || need(seen.clusters).length > 0;
  const source = isForRook ? "" : "; jackdaw manifests and the chart have them";
  return [
    isDue ? warning(`none is installed, so Pods get no volumes${source}`) : ok("not installed yet"),
  ];
}

const cephDriver = /(?<=")[\w.-]+\.csi\.ceph\.com(?=":)/g;

function snapshots({ hasSnapshotKinds, pods }: Installation): readonly Verdict[] {
  const see = "see docs/volumes/snapshots.md";
  if (!need(hasSnapshotKinds))
    return [warning(`the CRDs of VolumeSnapshots are missing; volumes work without them; ${see}`)];
  const found = need(pods).find(
    (pod) =>
      isReady(pod) &&
      pod.spec?.containers.some(({ image }) => image?.includes("snapshot-controller")),
  );
  if (found !== undefined)
    return [ok(`the snapshot-controller runs in namespace ${namespaceOf(found)}`)];
  return [
    warning(
      `no Pod runs the snapshot-controller; unless your provider runs it, no snapshot becomes ready; ${see}`,
    ),
  ];
}

function kernels(seen: Installation): readonly Verdict[] {
  const linux = need(seen.nodes).filter(
    ({ status }) => status?.nodeInfo?.operatingSystem !== "windows",
  );
  const classes = known(seen.classes) ?? [];
  const mounts = need(seen.clusters).flatMap((cluster) => plannedMounts(cluster, classes));
  // what the user may not read proves nothing, so the versions decide
  const applications = {
    operator: seen.judgedFor,
    nodes: linux,
    pods: known(seen.pods) ?? [],
    volumes: known(seen.volumes) ?? [],
  };
  const proofs = need(seen.clusters).flatMap((each) => proofsOfApplications(each, applications));
  const problems = oldKernelsAmong(linux, mounts, provedBy(proofs)).map(verdictOf);
  return orOk(
    problems,
    sayObjects([...new Set(linux.flatMap((node) => kernelOf(node) ?? []))].sort()) ||
      "no node reports its kernel",
  );
}

function nodes(seen: Installation): readonly Verdict[] {
  const all = need(seen.nodes);
  const clusters = need(seen.clusters);
  if (clusters.length === 0)
    return [seen.judgedFor === "rook" ? ok("no CephCluster needs them yet") : roomForCluster(seen)];
  const problems = clusters.flatMap((cluster) => {
    const { namespace } = cluster.metadata;
    const { mon, placement } = withDefaults(cluster.spec);
    const usable = all.filter((node) =>
      isSchedulable(node, schedulingOf(placement.all, placement["mon"])),
    ).length;
    const isShort = !isExternal(cluster) && usable < (mon.allowMultiplePerNode ? 1 : mon.count);
    const pending = need(seen.pods).filter(
      ({ metadata, status }) =>
        metadata.namespace === namespace &&
        status?.conditions?.some(({ reason }) => reason === "Unschedulable"),
    );
    const isSized = seen.judgedFor === "jackdaw" && !isExternal(cluster);
    const shortages = isSized
      ? shortagesOf({ namespace, nodes: all, pods: need(seen.pods) }, seen.sizes.small)
      : [];
    const describe = `kubectl -n ${namespace} describe pod ${pending[0]?.metadata.name}`;
    return [
      ...(isShort
        ? [
            warning(
              `mon.count is ${mon.count} in namespace ${namespace}, but only ${usable} of ${all.length} nodes can take a mon`,
            ),
          ]
        : []),
      ...(pending.length > 0 ? [failed(`no node takes ${namesOf(pending)}`, describe)] : []),
      ...shortages.map((each) => warning(explainShortage(each))),
    ];
  });
  return orOk(problems, "no Pod of Ceph waits for a node");
}

/**
 * Before a cluster exists: the room for the defaults of the way in which the operator is installed,
 * or else of both ways.
 */
function roomForCluster({ namespace, sizes, operators, nodes: all, pods }: Installation): Verdict {
  const installed = "value" in operators ? operators.value.find(isJackdaw) : undefined;
  const isOfChart = installed?.metadata.labels?.["app.kubernetes.io/managed-by"] === "Helm";
  const roomOf = (size: keyof Sizes) =>
    roomFor(sizes[size], { namespace, nodes: need(all), pods: need(pods) });
  const first = isOfChart ? "chart" : "manifest";
  const lacking = (installed === undefined ? ([first, "chart"] as const) : ([first] as const)).find(
    (size) => !roomOf(size).isEnough,
  );
  if (lacking === undefined) return ok(explainRoom(first, roomOf(first)));
  return warning(explainLackOfRoom(lacking, roomOf(lacking), roomOf("small")));
}
