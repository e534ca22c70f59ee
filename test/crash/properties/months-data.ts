// The errands in which the user gives up data or keys, and gets new ones under the same names.

import { keyOf, Secret } from "../../../src/library/kube/index.ts";
import { CephBlockPool } from "../../../src/operator/api/ceph-block-pool/ceph-block-pool.ts";
import { forceDeletion } from "../../../src/operator/api/shared/force-deletion.ts";
import { osdOfDeployment } from "../../../src/operator/cluster/storage/placed-osd.ts";
import { objectOf } from "../../support/store-objects.ts";
import { storeData } from "../store-data.ts";
import { type Choice, edit } from "./months-deeds.ts";
import { type Errand, type Life, minute } from "./months-life.ts";
import { deploymentsOf, inTurn, request, untilWhole } from "./months-shapes.ts";
import { namespace } from "./months-site.ts";

export const vaultToken = {
  apiVersion: "v1",
  kind: "Secret",
  metadata: { namespace, name: "vault-token" },
  data: { token: btoa("t") },
} as const;

const poolOf = ({ user }: Life) => user.get(CephBlockPool, { namespace, name: "images" });

/** Creates the pool, and stores volumes in it. The user may delete it at any time. */
function* createPool(life: Life): Errand {
  life.note("the pool images is created");
  const failureDomain = life.site.on === "disks" ? "host" : "zone";
  const pool = objectOf(CephBlockPool, "images", { failureDomain, replicated: { size: 3 } });
  const annotations = { [forceDeletion]: "true" };
  life.user.create(CephBlockPool, { ...pool, metadata: { ...pool.metadata, annotations } });
  yield* untilWhole(life, () => poolOf(life)?.status?.phase === "Ready");
  storeData(life.world.sim);
}

function* recreatePool(life: Life, { forMs }: Choice): Errand {
  if (poolOf(life) === undefined) yield* createPool(life);
  const pool = poolOf(life);
  life.note("the pool images is deleted by force");
  if (pool !== undefined) life.user.remove(CephBlockPool, pool);
  yield () => poolOf(life) === undefined;
  // the manual says that a deletion also covers what was created within 2 minutes
  yield forMs + minute;
  yield* createPool(life);
}

/** Annotates the encrypted OSDs that are to be migrated. Some may get their Deployments late. */
function confirmDecryption(life: Life): void {
  for (const deployment of deploymentsOf(life, "osd")) {
    const osd = osdOfDeployment(deployment);
    if (osd?.isEncrypted !== true || !life.migrating.includes(osd.uuid)) continue;
    if (deployment.metadata.annotations?.["osd.rook.io/decrypt"] === undefined)
      request(life, deployment, "osd.rook.io/decrypt", `yes-really-decrypt-osd-${osd.id}`);
  }
}

/** The OSDs on claims become encrypted, with their passphrases in Vault, or plain again. */
function* migrateOsds(life: Life): Errand {
  if (life.site.on !== "claims") return;
  if (life.user.get(Secret, keyOf(vaultToken)) === undefined) life.user.create(Secret, vaultToken);
  const { storage, security } = life.cluster.spec;
  const connectionDetails = { KMS_PROVIDER: "vault", VAULT_ADDR: "https://vault.example:8200" };
  const storageClassDeviceSets = (storage?.storageClassDeviceSets ?? []).map((set) => ({
    ...set,
    encrypted: set.encrypted !== true,
  }));
  const uuids = () => [...life.ceph.osds.values()].map(({ uuid }) => uuid);
  const former = uuids();
  life.migrating = former;
  edit(life, {
    security: {
      ...security,
      kms: { connectionDetails, tokenSecretName: vaultToken.metadata.name },
    },
    storage: { storageClassDeviceSets, migration: { confirmation: "yes-really-migrate-osds" } },
  });
  yield* untilWhole(life, () => {
    confirmDecryption(life);
    return !uuids().some((uuid) => former.includes(uuid));
  });
  life.migrating = [];
}

function* rotateKeys(life: Life): Errand {
  const { security } = life.cluster.spec;
  const keyGeneration = (security?.cephx?.daemon?.keyGeneration ?? 1) + 1;
  const daemon = { keyRotationPolicy: "KeyGeneration", keyGeneration } as const;
  edit(life, { security: { ...security, cephx: { daemon } } });
  yield* untilWhole(life, () => life.cluster.status?.cephx?.admin?.keyGeneration === keyGeneration);
}

export const dataErrands = {
  recreatePool: inTurn(recreatePool),
  migrateOsds: inTurn(migrateOsds),
  rotateKeys: inTurn(rotateKeys),
};
