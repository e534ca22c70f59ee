import { Deployment, namespaceOf, Pod } from "../../../library/kube/index.ts";
import { triggerMapped, triggerViewed } from "../../../library/runtime/index.ts";
import { CephCOSIDriver, cosiDriverProblems } from "../../api/ceph-cosi-driver/ceph-cosi-driver.ts";
import { CephObjectStore } from "../../api/ceph-object-store/ceph-object-store.ts";
import { defineChildKind } from "../../reconciler/child-kind.ts";
import { isOfDriver } from "./build.ts";
import { type CosiDriverReason, cosiDriverReasons } from "./reasons.ts";
import { reconcileDriver, stopDriver } from "./reconcile.ts";

/** CephCOSIDriver: the Deployment of Ceph's driver for COSI. */
export const cosiDriverKind = defineChildKind<CephCOSIDriver, CosiDriverReason>({
  kind: CephCOSIDriver,
  about:
    "This object runs Ceph's COSI driver, in a Deployment with the object's name. One driver serves all object stores. The driver needs the service account from `manifests/cosi.yaml`. You must also install COSI's own CRDs and controller. The object is Ready when the driver's Pod is running.",
  crd: async () => (await import("../../api/ceph-cosi-driver/schema.ts")).cosiDriverCrd,
  reasons: cosiDriverReasons,
  isDependent: false,
  reads: [{ kind: Deployment, where: "homes", isLabelled: true }],
  moreTriggers: ({ triggerNamespace }) => [
    ...[CephObjectStore, CephCOSIDriver].map((kind) =>
      triggerViewed<CephObjectStore | CephCOSIDriver>(
        kind,
        ({ metadata }) => metadata.generation,
        () => triggerNamespace(),
      ),
    ),
    triggerMapped(Pod, (pod) =>
      isOfDriver(pod)
        ? [{ namespace: namespaceOf(pod), name: pod.metadata.labels?.["app"] ?? "" }]
        : [],
    ),
  ],
  problems: cosiDriverProblems,
  reconcile: reconcileDriver,
  dependents: () => Promise.resolve([]),
  remove: stopDriver,
});
