import type { CephObjectStore } from "../../../src/api/ceph-object-store/ceph-object-store.ts";
import {
  adminOpsSecret,
  rgwBudget,
  rgwDeployment,
  rgwService,
} from "../../../src/kinds/ceph-object-store/build.ts";
import { buildContexts } from "../../builders/build-contexts.ts";
import { type BuiltObjects, built, contextOf, image, objectOf } from "../../builders/built.ts";

const { plain } = buildContexts;

const store = objectOf<CephObjectStore["spec"]>("CephObjectStore", "my-store", {
  gateway: { port: 80 },
});

const richStore = objectOf<CephObjectStore["spec"]>("CephObjectStore", "my-store", {
  gateway: {
    port: 80,
    securePort: 443,
    sslCertificateRef: "certificate",
    instances: 3,
    opsLogSidecar: {},
    hostNetwork: true,
  },
  hosting: { dnsNames: ["s3.example.com"] },
});

const servedZone = {
  site: { realm: "my-store", zonegroup: "my-store", zone: "my-store" },
  customEndpoints: [],
  filesHash: "",
};

export const objects: BuiltObjects = {
  "rgw-deployment": built(rgwDeployment, contextOf(plain, store), store, servedZone, image),
  "rgw-deployment-rich": built(
    rgwDeployment,
    contextOf(plain, store),
    richStore,
    servedZone,
    image,
  ),
  "rgw-deployment-before-ceph-20": built(
    rgwDeployment,
    contextOf(plain, store),
    store,
    servedZone,
    {
      image: "quay.io/ceph/ceph:v19.2.3",
      label: "19.2.3-0",
    },
  ),
  "rgw-service": built(rgwService, contextOf(plain, store), store, undefined),
  "rgw-budget": built(rgwBudget, contextOf(plain, store), richStore),
  "rgw-admin-secret": built(adminOpsSecret, contextOf(plain, store), store, {
    accessKey: "access",
    secretKey: "secret",
  }),
};
