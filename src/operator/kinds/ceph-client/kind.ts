import { Secret } from "../../../library/kube/index.ts";
import { CephClient } from "../../api/ceph-client/ceph-client.ts";
import { clientProblems } from "../../api/ceph-client/problems.ts";
import { defineChildKind } from "../../reconciler/child-kind.ts";
import { type ClientReason, clientReasons } from "./reasons.ts";
import { byUser, reconcileClient } from "./reconcile.ts";
import { removeClient } from "./remove.ts";

/** CephClient: a Ceph user with its key in a Secret. */
export const clientKind = defineChildKind<CephClient, ClientReason>({
  kind: CephClient,
  about:
    "A CephClient creates the Ceph user `client.<name>` with the capabilities in `caps`. The operator stores the user's key in the Secret `rook-ceph-client-<object's name>`, which has the entries `<name>`, `userID` and `userKey`. If you delete the CephClient, the operator removes the user from Ceph, unless another CephClient manages the same user.",
  crd: async () => (await import("../../api/ceph-client/schema.ts")).clientCrd,
  reasons: clientReasons,
  isDependent: true,
  indexes: [byUser],
  reads: [{ kind: Secret, where: "homes" }],
  problems: clientProblems,
  reconcile: reconcileClient,
  remove: removeClient,
});
