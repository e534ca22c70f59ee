// What Kubernetes is deleting under a cluster. Neither Ceph nor a status shows it before it is too
// late.

import { unlessKubeError } from "../../api/if-installed.ts";
import { advise, command } from "../../daemons/diagnosis/advice.ts";
import { appOf } from "../../daemons/labels.ts";
import { apps } from "../../kinds/ceph-cluster/for-commands.ts";
import { daemonTypes } from "../../kinds/index.ts";
import {
  type Deployment,
  type KubeObject,
  Namespace,
  PersistentVolume,
  PersistentVolumeClaim,
  type Stored,
} from "../../kube/index.ts";
import { sayObjects } from "../../text.ts";
import {
  claimsIn,
  explainDeletedClaims,
  explainDeletedNamespace,
  withoutRetain,
} from "../deletions.ts";
import { type Look, read } from "./look.ts";
import type { Problem } from "./problems.ts";

/** The deletions that have begun. */
export interface Deletions {
  readonly isOfNamespace: boolean;
  /** Those that the Deployments of mons and OSDs name. */
  readonly claims: readonly Stored<PersistentVolumeClaim>[];
  /** Those of them whose data may go with their Pods. */
  readonly endangered: readonly PersistentVolumeClaim[];
}

const isDeleted = ({ metadata }: KubeObject) => metadata.deletionTimestamp !== undefined;

/** A cluster without claims that is not being deleted costs no request. */
export async function observeDeletions(
  look: Look,
  cluster: KubeObject | undefined,
  deployments: readonly Deployment[],
): Promise<Deletions> {
  const { kube, namespace } = look;
  const withData = deployments.filter(
    (each) => appOf(each) === apps.mon || appOf(each) === apps.osd,
  );
  const used = new Set(withData.flatMap(({ spec }) => claimsIn(spec?.template.spec)));
  const all =
    used.size === 0
      ? []
      : await read(
          look,
          kube.list(PersistentVolumeClaim, { namespace }),
          "whether daemons keep their claims",
        );
  const claims = (all ?? []).filter((claim) => isDeleted(claim) && used.has(claim.metadata.name));
  const volumes = claims.length === 0 ? [] : await read(look, kube.list(PersistentVolume));
  const isGoing = cluster === undefined || isDeleted(cluster);
  const home = isGoing
    ? await unlessKubeError(kube.get(Namespace, { name: namespace }))
    : undefined;
  return {
    isOfNamespace: home !== undefined && isDeleted(home),
    claims,
    endangered: withoutRetain(claims, volumes ?? []),
  };
}

/**
 * The deletion of the namespace explains all else that is wrong. `orphans` are the objects for
 * which no operator runs.
 */
export function deletionProblems(
  { isOfNamespace, claims, endangered }: Deletions,
  namespace: string,
  orphans: readonly { readonly title: string; readonly object: KubeObject }[],
): Problem[] {
  const held = orphans.flatMap(({ title, object: { metadata } }) =>
    metadata.namespace === namespace && metadata.finalizers?.length ? title : [],
  );
  const detail =
    held.length === 0
      ? undefined
      : `it waits for the finalizers of ${sayObjects(held)}, and no operator was found to remove them`;
  const ofClaims = explainDeletedClaims(claims, endangered);
  const ofNamespace = explainDeletedNamespace(namespace);
  const explains = [
    "namespace",
    "cluster",
    "recovery",
    "operator",
    ...daemonTypes.map(({ type }) => type),
  ];
  const problems: (Problem | false)[] = [
    claims.length > 0 && {
      severity: "fault",
      code: claimsCode,
      summary: ofClaims.what,
      help: ofClaims.help,
    },
    isOfNamespace && {
      severity: "outage",
      code: "NamespaceBeingDeleted",
      summary: ofNamespace.what,
      detail,
      help: ofNamespace.help,
      explains,
    },
  ];
  return problems.filter((each) => each !== false);
}

const claimsCode = "ClaimsBeingDeleted";

/**
 * Many remedies end a Pod, if only through the operator or a node. So all wait while that would
 * destroy a volume.
 */
export function withholdRemedies(
  problems: readonly Problem[],
  { endangered }: Deletions,
): readonly Problem[] {
  if (endangered.length === 0) return problems;
  const help = [
    advise(
      "restart nothing before the volumes of the deleted claims have Retain; then look again",
      command`jackdaw status`,
    ),
  ];
  return problems.map((each) =>
    each.code === claimsCode ? each : { ...each, help, fallback: undefined, lastResort: undefined },
  );
}
