import {
  type Kube,
  keyOf,
  PersistentVolume,
  PersistentVolumeClaim,
  Secret,
  type Stored,
} from "../../../library/kube/index.ts";
import { CephCluster } from "../../../operator/api/ceph-cluster/ceph-cluster.ts";
import { countKinds } from "../../backups/contents.ts";
import type { Backup } from "../../backups/format.ts";
import type { Survey } from "./decide.ts";
import { explainRook } from "./explain.ts";
import type { OnNode } from "./node-program.ts";
import { passphraseIn, passphraseKey, type Site } from "./observe.ts";
import {
  RecoveryError,
  type RecoveryOptions,
  type RecoveryTools,
  waitUntilClear,
} from "./recovery.ts";
import {
  claimsWithOtherVolumes,
  createMissing,
  type Missing,
  missingObjects,
  savedOf,
} from "./restore-objects.ts";
import { pause } from "./write.ts";

/**
 * Checks that the backup fits the flags.
 *
 * @throws RecoveryError
 */
export function requireFittingFlags(
  { namespace: saved, identity }: Backup,
  { namespace, fsid = identity.fsid }: RecoveryOptions,
): void {
  if (saved !== namespace)
    throw new RecoveryError(
      `--namespace is ${namespace}, but the backup is of namespace ${saved}, which its volumes name; use that one`,
    );
  if (fsid !== identity.fsid)
    throw new RecoveryError(`--fsid is ${fsid}, but the backup is of cluster ${identity.fsid}`);
}

/** The backup's CephCluster, which says where to look while Kubernetes has none. */
export function savedCluster(backup: Backup): Stored<CephCluster> | undefined {
  const [cluster] = savedOf(backup, CephCluster);
  if (cluster === undefined) return undefined;
  const { deletionTimestamp: _blocked, ...metadata } = cluster.metadata;
  return { ...cluster, metadata } as Stored<CephCluster>;
}

/**
 * Creates the missing claims of mons and OSDs, with their volumes: the command can check the backup
 * only against what a Pod can read. Resolves to whether it may go on.
 */
export async function restoreClaims(
  tools: RecoveryTools,
  backup: Backup,
  isDryRun: boolean,
): Promise<boolean> {
  const { kube, clock, say, confirm } = tools;
  const missing = await missingObjects(kube, backup);
  const claims = missing
    .filter(({ kind }) => kind === PersistentVolumeClaim)
    .map(({ object }) => object as PersistentVolumeClaim);
  if (claims.length === 0) return true;
  const wanted = [
    ...claims,
    ...missing.flatMap(({ kind, object }) =>
      kind === PersistentVolume && isOf(claims, object) ? [object] : [],
    ),
  ];
  say(
    `To read the mons and OSDs on PVCs, the command will first pause the operator, and create from the backup: ${countKinds(wanted)}`,
  );
  for (const line of explainRook(tools.rook)) say(line);
  if (isDryRun || !(await confirm())) return false;
  await pause(tools, { namespace: backup.namespace, backup });
  await createMissing(
    kube,
    missing.filter(({ object }) => wanted.includes(object)),
  );
  await waitUntilClear(clock, 120, async () => {
    for (const claim of claims.filter(({ spec }) => spec?.volumeName))
      if ((await kube.get(PersistentVolumeClaim, keyOf(claim)))?.status?.phase !== "Bound")
        return `PVC ${claim.metadata.name} is not Bound; see its events. If PersistentVolume ${claim.spec?.volumeName} is Released, set it to Retain and remove spec.claimRef.uid; then run the command again`;
    return undefined;
  });
  return true;
}

const isOf = (claims: readonly PersistentVolumeClaim[], { metadata }: Missing["object"]) =>
  claims.some(({ spec }) => spec?.volumeName === metadata.name);

/**
 * The backup's fsid, if the nodes have any cluster.
 *
 * @throws RecoveryError if they have only other ones
 */
export function clusterOf(
  { identity: { fsid } }: Backup,
  { osds, stores, encrypted }: Survey,
): string | undefined {
  const found = [...osds, ...encrypted, ...stores.filter((store) => store.osds.length > 0)];
  const fsids = [...new Set(found.map((each) => each.fsid ?? fsid))];
  if (fsids.length === 0) return undefined;
  if (fsids.includes(fsid)) return fsid;
  throw new RecoveryError(
    `the backup is of cluster ${fsid}, but the nodes have data of ${fsids.join(" and ")}; use a backup of that one`,
  );
}

const placeOf = ({ places }: Site, { metadata }: Missing["object"]) =>
  places.find(({ claims }) => claims.some((claim) => claim === metadata.labels?.["pvc_name"]));

/**
 * Checks the passphrases that would return as Secrets.
 *
 * @throws RecoveryError
 */
export async function requireFittingSecrets(
  onNode: OnNode,
  site: Site,
  missing: readonly Missing[],
): Promise<void> {
  for (const { object } of missing.filter(({ kind }) => kind === Secret)) {
    const place = placeOf(site, object);
    const passphrase = passphraseIn(object);
    if (place === undefined || passphrase === undefined) continue;
    if (!(await onNode(place.name, "tryPassphrase", { passphrase })).fits)
      throw new RecoveryError(
        `the backup's passphrase does not open ${place.name}; use a backup from after the last rotation, or continue with --without ${place.name}`,
      );
  }
}

/** A Secret that has another passphrase than the backup. */
export interface OtherSecret {
  readonly live: Stored<Secret>;
  readonly saved: Secret;
  /**
   * Whether only the backup's passphrase opens the claim. The operator gives a new one to a claim
   * that has returned without its Secret.
   */
  readonly isWrong: boolean;
}

/**
 * Finds the Secrets that differ from the backup, and lets their claims show which passphrase is
 * right.
 */
export async function otherSecrets(
  kube: Kube,
  onNode: OnNode,
  site: Site,
  backup: Backup,
): Promise<OtherSecret[]> {
  const others: OtherSecret[] = [];
  for (const saved of savedOf(backup, Secret)) {
    const live = await kube.get(Secret, keyOf(saved));
    const place = placeOf(site, saved);
    if (live === undefined || passphraseIn(live) === passphraseIn(saved)) continue;
    const opens = async (passphrase = "") =>
      place !== undefined && (await onNode(place.name, "tryPassphrase", { passphrase })).fits;
    others.push({
      live,
      saved,
      isWrong: (await opens(passphraseIn(saved))) && !(await opens(passphraseIn(live))),
    });
  }
  return others;
}

/**
 * Gives a Secret the backup's passphrase, unless it has changed meanwhile. The former one stays
 * under another key.
 */
export async function mendSecret(kube: Kube, { live, saved }: OtherSecret): Promise<void> {
  const data = {
    [passphraseKey]: saved.data?.[passphraseKey],
    [`former-${passphraseKey}`]: live.data?.[passphraseKey],
  };
  await kube.mergePatch(Secret, keyOf(live), {
    metadata: { resourceVersion: live.metadata.resourceVersion },
    data,
  });
}

/** The backup's age, and what shows that it is outdated. */
export function explainBackup(
  backup: Backup,
  { osds }: Survey,
  others: readonly OtherSecret[],
): string[] {
  const { created, identity, maps } = backup;
  const unknown = osds.filter(
    ({ fsid, uuid }) => fsid === identity.fsid && !maps.osd.osds.some((osd) => osd.uuid === uuid),
  );
  const gaps = unknown.map(({ id }) => `osd.${id}`);
  for (const { live, isWrong } of others)
    if (!isWrong) gaps.push(`the passphrase in Secret ${live.metadata.name}`);
  return [
    `  backup: cluster ${identity.fsid}, ${maps.osd.osds.length} OSDs, written at ${created}`,
    ...(gaps.length > 0
      ? [
          `The backup is outdated: it does not know ${gaps.join(", ")}. Use a later one if you have it.`,
        ]
      : []),
  ];
}

/** What the backup brings back to Kubernetes, for the user to confirm. */
export async function explainMissing(
  { kube }: RecoveryTools,
  missing: readonly Missing[],
): Promise<string[]> {
  if (missing.length === 0) return [];
  const others = await claimsWithOtherVolumes(kube, missing);
  return [
    `From the backup, it will create what Kubernetes does not have: ${countKinds(missing.map(({ object }) => object))}`,
    missing.some(({ kind }) => kind === PersistentVolume) &&
      "The PersistentVolumes get the policy Retain, and are reserved for their PVCs.",
    others.length > 0 &&
      `These PVCs already have another volume, and get their previous one only if you create them again: ${others.join(", ")}`,
  ].filter((line) => line !== false);
}
