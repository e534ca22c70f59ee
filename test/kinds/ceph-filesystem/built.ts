import type { CephFilesystem } from "../../../src/operator/api/ceph-filesystem/ceph-filesystem.ts";
import { mdsBudget, mdsDeployment } from "../../../src/operator/kinds/ceph-filesystem/build.ts";
import { avoidNodes } from "../../../src/operator/kinds/ceph-filesystem/spare-placement.ts";
import { buildContexts } from "../../builders/build-contexts.ts";
import { type BuiltObjects, built, image } from "../../builders/built.ts";

const { plain, hostNetwork, rich } = buildContexts;

const owner = {
  apiVersion: "ceph.rook.io/v1",
  kind: "CephFilesystem",
  name: "myfs",
  uid: "filesystem-uid",
};
const ofFilesystem = <C extends object>(context: C) => ({ ...context, owner });
const filesystem: CephFilesystem = {
  apiVersion: owner.apiVersion,
  kind: owner.kind,
  metadata: { name: owner.name, namespace: "rook-ceph" },
  spec: {
    metadataPool: { replicated: { size: 3 } },
    dataPools: [{ replicated: { size: 3 } }],
    metadataServer: { activeCount: 1, activeStandby: true },
  },
};
const richFilesystem: CephFilesystem = {
  ...filesystem,
  spec: {
    ...filesystem.spec,
    metadataServer: {
      activeCount: 3,
      placement: { tolerations: [{ key: "mds", operator: "Exists" }] },
      labels: { team: "files" },
      annotations: { contact: "files" },
      priorityClassName: "mds",
      resources: { requests: { memory: "4Gi" } },
      livenessProbe: { disabled: true },
      startupProbe: { probe: { failureThreshold: 99 } },
    },
  },
};

export const objects: BuiltObjects = {
  "mds-deployment": built(mdsDeployment, ofFilesystem(plain), filesystem, "myfs-a", image),
  "mds-deployment-on-host-network": built(
    mdsDeployment,
    ofFilesystem(hostNetwork),
    filesystem,
    "myfs-a",
    image,
  ),
  "mds-deployment-rich": built(mdsDeployment, ofFilesystem(rich), richFilesystem, "myfs-a", image),
  "mds-deployment-spare": built(
    avoidNodes,
    mdsDeployment(ofFilesystem(plain), filesystem, "myfs-b", image),
    ["node3"],
  ),
  "mds-budget": built(mdsBudget, ofFilesystem(plain), filesystem),
  "mds-budget-without-standbys": built(mdsBudget, ofFilesystem(plain), richFilesystem),
};
