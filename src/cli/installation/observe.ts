import {
  type Clock,
  CustomResourceDefinition,
  type Deployment,
  isKubeError,
  type Kube,
  missingRight,
  Namespace,
  Node,
  namespaceOf,
  PersistentVolume,
  Pod,
  ServiceAccount,
  type Stored,
  type TextReader,
  ValidatingAdmissionPolicy,
  ValidatingAdmissionPolicyBinding,
} from "../../library/kube/index.ts";
import { fieldsOf } from "../../library/simkube/index.ts";
import { CephCluster } from "../../operator/api/ceph-cluster/ceph-cluster.ts";
import { listIfInstalled, unlessKubeError } from "../../operator/api/if-installed.ts";
import { StorageClass } from "../../operator/api/object-bucket-claim/storage-class.ts";
import type { CephConnector } from "../../operator/ceph/ceph.ts";
import { leftOverFences } from "../../operator/cluster/for-commands.ts";
import { Driver } from "../../operator/csi/observe/drivers.ts";
import { isJackdaw } from "../../operator/daemons/operator-deployment.ts";
import type { Operator } from "../../operator/hazards/hazard.ts";
import { namespaceObjects } from "../../operator/rights.ts";
import { parseJson } from "../../operator/text.ts";
import { monsIn } from "../cluster/ceph.ts";
import { type Fact, known, see } from "../cluster/fact.ts";
import { type ObservedHazards, observeHazards } from "../cluster/hazards.ts";
import { chooseOperator, listOperators } from "../cluster/operator.ts";
import { type Leader, leaderIn } from "../cluster/operator-lease.ts";
import { type DroppedFields, droppedFields } from "../compatibility/newer-rook.ts";
import { ownCrds } from "../compatibility/own-crds.ts";
import { type Access, installerAccess, operatorAccess, refusedOf } from "./access.ts";
import { observeWatchers, type Watcher } from "./rivals.ts";
import { type Sizes, sizesOf } from "./sizes.ts";
import { type ObservedRelease, observeRelease } from "./unmanaged.ts";

/** Whether a namespace admits Pods with access to their node. */
export interface Admission {
  readonly namespace: string;
  /** If not, the rest is about the namespace `default`, which shows what a new one gets. */
  readonly exists: boolean;
  /** The API server's words, or the label that says so; undefined if it admits them. */
  readonly refusal: string | undefined;
}

/** What the operator lacks, or before an installation the user. */
interface Rights {
  readonly of: "operator" | "user";
  readonly refused: readonly Access[];
  /** The service accounts of Ceph's Pods that do not exist, each as `NAMESPACE/NAME`. */
  readonly accounts: readonly string[];
}

/** What the checks of an installation need to know. */
export interface Installation {
  /** The operator that is to run the clusters. */
  readonly judgedFor: Operator;
  /** `v1.34.4` */
  readonly version: string;
  /** That of the operator, or where it is to be. */
  readonly namespace: string;
  readonly sizes: Sizes;
  /** The text of manifests/csi.yaml. */
  readonly csiManifest: string;
  /** Jackdaw's and Rook's, in all namespaces. */
  readonly operators: Fact<readonly Stored<Deployment>[]>;
  /** Jackdaw's operators that are meant to run, with what they watch. */
  readonly watchers: readonly Watcher[];
  /** The operator that holds the Lease in `namespace`. */
  readonly leader: Fact<Leader>;
  readonly crds: Fact<
    readonly {
      readonly wanted: CustomResourceDefinition;
      readonly found: CustomResourceDefinition | undefined;
    }[]
  >;
  /**
   * The warnings about stored fields that the CRDs of this release lack; none once its operator is
   * installed.
   */
  readonly dropped: Fact<DroppedFields>;
  readonly clusters: Fact<readonly Stored<CephCluster>[]>;
  readonly rights: Fact<Rights>;
  readonly admissions: Fact<readonly Admission[]>;
  readonly nodes: Fact<readonly Stored<Node>[]>;
  /** Of all namespaces. */
  readonly pods: Fact<readonly Stored<Pod>[]>;
  /** Undefined without the kinds of ceph-csi-operator. */
  readonly drivers: Fact<readonly Stored<Driver>[] | undefined>;
  readonly classes: Fact<readonly Stored<StorageClass>[]>;
  readonly volumes: Fact<readonly Stored<PersistentVolume>[]>;
  readonly hasSnapshotKinds: Fact<boolean>;
  /** The namespaces for which the policy of manifests/protection.yaml is in force. */
  readonly protectedNamespaces: Fact<readonly string[]>;
  /** A sentence for each node that the operator has fenced. */
  readonly fences: Fact<readonly string[]>;
  /** The Helm releases of the CephClusters. */
  readonly releases: Fact<readonly ObservedRelease[]>;
  /** One entry for each CephCluster. */
  readonly hazards: Fact<readonly ObservedHazards[]>;
}

interface Sources {
  readonly kube: Kube;
  readonly clock: Clock;
  readonly reader: Pick<TextReader, "read">;
  /** Reaches Ceph, for the hazards that depend on its disks. */
  readonly connector?: CephConnector | undefined;
  /** The texts of these files in manifests/; `small` is cluster-small.yaml. */
  readonly manifests: Readonly<Record<"cluster" | "small" | "common" | "csi", string>>;
}

/**
 * Reads what the checks need; it sends only reads, access reviews and dry runs. `given` is the
 * namespace that the user means.
 *
 * @throws KubeError if the API server does not even tell its version
 */
export async function observeInstallation(
  { kube, clock, reader, connector, manifests }: Sources,
  given: string,
  judgedFor: Operator = "jackdaw",
): Promise<Installation> {
  const version = String(
    fieldsOf(parseJson(await reader.read("/version", "get the version of Kubernetes")))[
      "gitVersion"
    ],
  );
  const [operators, clusters] = await Promise.all([
    see(listOperators(kube)),
    see(listIfInstalled(kube, CephCluster)),
  ]);
  const ours =
    "value" in operators
      ? operators.value.filter((each) => isJackdaw(each) === (judgedFor === "jackdaw"))
      : [];
  // `-n` may also name the namespace of an operator
  const named = ours.find(({ metadata }) => metadata.namespace === given);
  const isInDoubt = named === undefined && ours.length > 1;
  const mons = isInDoubt ? known(await see(monsIn(kube, given))) : undefined;
  const operator = named ?? chooseOperator(ours, given, mons ?? []);
  const namespace = operator?.metadata.namespace ?? given;
  const used = "value" in clusters ? clusters.value.map(({ metadata }) => metadata.namespace) : [];
  const homes = [...new Set(used.length > 0 ? used : [given])].sort();
  const snapshots = { name: "volumesnapshots.snapshot.storage.k8s.io" };
  const [crds, dropped, rights, admissions, nodes, pods, drivers, classes, hasSnapshotKinds] =
    await Promise.all([
      see(crdsOf(kube)),
      operator === undefined
        ? see(droppedFields(kube))
        : { value: { warnings: [], refusals: [], unseen: [] } },
      "failure" in operators || judgedFor === "rook"
        ? {
            failure:
              "failure" in operators
                ? operators.failure
                : "this version does not know which permissions Rook needs",
          }
        : see<Rights>(
            operator === undefined
              ? usersRights(kube, given)
              : operatorsRights(kube, operator, homes, manifests.common),
          ),
      see(Promise.all([...new Set([namespace, ...homes])].map((each) => admissionOf(kube, each)))),
      see(kube.list(Node)),
      see(kube.list(Pod)),
      see(unlessKubeError(kube.list(Driver, { namespace }), "notFound")),
      see(kube.list(StorageClass)),
      see(kube.get(CustomResourceDefinition, snapshots).then((found) => found !== undefined)),
    ]);
  const protectedNamespaces = await see(protectedIn(kube));
  const allNodes = "value" in nodes ? nodes.value : [];
  const sources = {
    kube,
    connector,
    operator: judgedFor,
    operatorNamespace: namespace,
    nodes: allNodes,
  };
  const hazards =
    "value" in clusters
      ? await see(Promise.all(clusters.value.map((each) => observeHazards(sources, each))))
      : clusters;
  return {
    judgedFor,
    version,
    namespace,
    sizes: sizesOf(manifests),
    csiManifest: manifests.csi,
    operators,
    watchers: await observeWatchers(kube, clock, known(operators) ?? []),
    leader: await see(leaderIn(kube, namespace, clock)),
    crds,
    dropped,
    clusters,
    rights,
    admissions,
    nodes,
    pods,
    drivers,
    classes,
    volumes: await see(kube.list(PersistentVolume)),
    hasSnapshotKinds,
    protectedNamespaces,
    fences: await see(leftOverFences(kube, homes, allNodes)),
    releases: await see(releasesOf(kube, judgedFor === "jackdaw" ? (known(clusters) ?? []) : [])),
    hazards,
  };
}

async function releasesOf(kube: Kube, clusters: readonly CephCluster[]) {
  const releases = await Promise.all(clusters.map((cluster) => observeRelease(kube, cluster)));
  return releases.filter((release) => release !== undefined);
}

async function crdsOf(kube: Kube) {
  const all = await ownCrds();
  return Promise.all(
    all.map(async (wanted) => ({
      wanted,
      found: await kube.get(CustomResourceDefinition, wanted.metadata),
    })),
  );
}

async function protectedIn(kube: Kube): Promise<string[]> {
  const [policies, bindings] = await Promise.all([
    kube.list(ValidatingAdmissionPolicy),
    kube.list(ValidatingAdmissionPolicyBinding),
  ]);
  const names = policies
    .map(({ metadata }) => metadata.name)
    .filter((name) => name.startsWith("keep-ceph."));
  return bindings
    .filter(
      ({ spec }) =>
        names.includes(spec?.policyName ?? "") && spec?.validationActions?.includes("Deny"),
    )
    .flatMap(({ spec }) => spec?.paramRef?.namespace ?? []);
}

async function usersRights(kube: Kube, namespace: string) {
  return {
    of: "user",
    refused: await refusedOf(kube, installerAccess(namespace)),
    accounts: [],
  } as const;
}

async function operatorsRights(
  kube: Kube,
  operator: Stored<Deployment>,
  homes: readonly string[],
  common: string,
) {
  const namespace = namespaceOf(operator);
  const account = {
    namespace,
    name: operator.spec?.template.spec?.serviceAccountName ?? "default",
  };
  const lacking = homes.map(async (home) => {
    const present = new Set<string | undefined>(
      (await kube.list(ServiceAccount, { namespace: home })).map(({ metadata }) => metadata.name),
    );
    const wanted = namespaceObjects(home, namespace).filter(
      ({ kind }) => kind === ServiceAccount.kind,
    );
    return wanted.flatMap(({ metadata: { name } }) =>
      present.has(name) ? [] : [`${home}/${name}`],
    );
  });
  const [refused, accounts] = await Promise.all([
    refusedOf(kube, operatorAccess(common, namespace, homes), account),
    Promise.all(lacking),
  ]);
  return { of: "operator", refused, accounts: accounts.flat() } as const;
}

const enforceLabel = "pod-security.kubernetes.io/enforce";

/**
 * Only a dry run shows the level that the API server enforces without a label, as Talos does, and
 * the policies of other programs.
 */
async function admissionOf(kube: Kube, namespace: string): Promise<Admission> {
  const found = await kube.get(Namespace, { name: namespace });
  const about = { namespace, exists: found !== undefined };
  const level = (found ?? (await kube.get(Namespace, { name: "default" })))?.metadata.labels?.[
    enforceLabel
  ];
  // a label of `default` says nothing about a new namespace
  if (found === undefined && level !== undefined) return { ...about, refusal: undefined };
  const container = {
    name: "check",
    image: "quay.io/ceph/ceph:v20",
    securityContext: { privileged: true },
  };
  const spec = {
    containers: [container],
    volumes: [{ name: "devices", hostPath: { path: "/dev" } }],
  };
  const metadata = {
    namespace: found === undefined ? "default" : namespace,
    name: "jackdaw-check",
  };
  try {
    await kube.apply(
      Pod,
      { apiVersion: "v1", kind: "Pod", metadata, spec },
      { fieldManager: "jackdaw-check", dryRun: true },
    );
  } catch (error) {
    if (!isKubeError(error)) throw error;
    const refusal =
      /violates PodSecurity "[^"]+"|(?:admission webhook|ValidatingAdmissionPolicy) .*/s.exec(
        error.message,
      )?.[0];
    if (refusal !== undefined) return { ...about, refusal };
    if (level === undefined && missingRight(error) !== undefined) throw error;
  }
  return {
    ...about,
    refusal:
      level === undefined || level === "privileged" ? undefined : `violates PodSecurity "${level}"`,
  };
}
