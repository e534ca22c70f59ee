import { type KubeReader, Secret, secretText } from "../../library/kube/index.ts";
import {
  adminOpsSecretOf,
  type CephObjectStore,
  gatewayOf,
  isExternal,
  nameOf,
} from "../api/ceph-object-store/ceph-object-store.ts";
import {
  advertisedEndpointOf,
  type StoreEndpoint,
  tlsSecretOf,
  urlOf,
} from "../api/ceph-object-store/endpoints.ts";
import { isTrue } from "../api/shared/is-true.ts";
import type { Gateway } from "../ceph/gateway/gateway.ts";
import { blocked, done, waiting } from "../reconciler/pass/outcome.ts";
import type { StepResult } from "../reconciler/pass/steps.ts";
import type { Meanings } from "../reconciler/status/meanings.ts";

/** Reasons of the kinds that live in an object store. */
export const storeReasons = {
  StoreMissing: {
    meaning: "the CephObjectStore does not exist",
    helps: "create the CephObjectStore, or correct the store's name where you refer to it",
  },
  StoreNotReady: {
    meaning:
      "the operator has no keys for the CephObjectStore yet, or the deletion of the object is waiting for one of the store's RGWs",
    helps:
      "run `kubectl describe cephobjectstore` to see what the store is waiting for. The operator then continues by itself",
  },
} as const satisfies Meanings;

/**
 * Finds what `askGateway` needs to talk to a store as the operator's user; sends nothing to the
 * store. Like Rook, it uses the advertised endpoint by default, because certificates are issued for
 * that name.
 */
export async function findGateway(
  kube: KubeReader,
  store: CephObjectStore,
  endpoint: StoreEndpoint = advertisedEndpointOf(store),
): Promise<StepResult<Gateway, "StoreNotReady">> {
  const namespace = store.metadata.namespace;
  const read = async (name: string | null | undefined) =>
    name ? kube.get(Secret, { namespace, name }) : undefined;
  const secret = await read(adminOpsSecretOf(store));
  const accessKey = secretText(secret, "accessKey")?.trim();
  const secretKey = secretText(secret, "secretKey")?.trim();
  if (accessKey === undefined || secretKey === undefined) {
    const who = `CephObjectStore ${namespace}/${nameOf(store)}`;
    const missing = `${who} is external, and needs the Secret ${adminOpsSecretOf(store)} with accessKey and secretKey in its namespace`;
    return {
      outcome: isExternal(store)
        ? blocked("StoreNotReady", missing)
        : waiting("StoreNotReady", `${who} is not ready yet`),
    };
  }
  const [tls, bundle] = endpoint.isTls
    ? [await read(tlsSecretOf(store)), await read(gatewayOf(store).caBundleRef)]
    : [];
  const texts = [
    ...["cert", "tls.crt", "ca.crt"].map((key) => secretText(tls, key)),
    secretText(bundle, "cabundle"),
  ];
  // `cert` also contains the private key
  const certificates = texts
    .join("\n")
    .match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g)
    ?.join("\n");
  const isInsecure = isTrue(secretText(tls, "insecureSkipVerify"));
  return {
    outcome: done,
    found: {
      store: nameOf(store),
      url: urlOf(endpoint),
      keys: { accessKey, secretKey },
      certificates,
      isInsecure,
    },
  };
}
