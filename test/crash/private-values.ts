import { Secret } from "../../src/library/kube/kinds.ts";
import { fieldsOf } from "../../src/library/simkube/api/sim-object.ts";
import { typedStore } from "../../src/library/simkube/controllers/sim-kinds.ts";
import { CephCluster } from "../../src/operator/api/ceph-cluster/ceph-cluster.ts";
import { CephObjectStore } from "../../src/operator/api/ceph-object-store/ceph-object-store.ts";
import type { SimCluster } from "../../src/simceph/sim-cluster.ts";

/** The keys of Secrets whose values are secret, unlike addresses and the names of users. */
const secretFields = /password|passphrase|token|(secret|access)[-_]?(key|key[-_]id)$/i;

/** Shorter values occur in texts by chance. */
const shortest = 8;

/**
 * Watches the secrets that a command may carry to Ceph or RGW, but that no log, status or event may
 * show: keys of S3, tokens, passwords, passphrases, and the options that a spec takes from Secrets.
 * The function returns all that the world has had so far.
 */
export function watchPrivateValues({ store, ceph }: SimCluster): () => ReadonlySet<string> {
  const values = new Set<string>();
  const add = (value: string) => {
    if (value.length >= shortest) values.add(value);
  };
  const objects = typedStore(store);
  const plain = (value: unknown) =>
    typeof value === "string" ? Buffer.from(value, "base64").toString() : "";
  const addNamed = (namespace: string | undefined, references: unknown): void => {
    for (const reference of Object.values(fieldsOf(references))) {
      const { name, key } = fieldsOf(reference);
      const secret = objects.get(Secret, { namespace: namespace ?? "", name: String(name) });
      add(plain(secret?.data?.[String(key)]));
    }
  };
  const addOptions = (): void => {
    for (const { metadata, spec } of objects.list(CephCluster))
      for (const section of Object.values(spec.cephConfigFromSecret ?? {}))
        addNamed(metadata.namespace, section);
    for (const { metadata, spec } of objects.list(CephObjectStore))
      addNamed(metadata.namespace, spec.gateway?.rgwConfigFromSecret);
  };
  const addFields = (secret: unknown): void => {
    for (const [field, value] of Object.entries(fieldsOf(fieldsOf(secret)["data"])))
      if (secretFields.test(field)) add(plain(value));
  };
  objects.list(Secret).forEach(addFields);
  addOptions();
  store.subscribe(({ kind }, { object }) => {
    if (kind === Secret.kind) addFields(object);
    if ([Secret.kind, CephCluster.kind, CephObjectStore.kind].includes(kind)) addOptions();
  });
  return () => {
    for (const { configKeys, dashboardUsers, realmData } of ceph.states()) {
      dashboardUsers.forEach(add);
      for (const [key, value] of configKeys) if (key.startsWith("dm-crypt/")) add(value);
      for (const { users } of realmData?.values() ?? [])
        for (const { keys } of users.values()) for (const key of keys) add(key.secret_key);
    }
    return values;
  };
}
