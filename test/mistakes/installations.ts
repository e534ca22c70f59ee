// The objects of each default installation, and of the applications that store data in it.
import { execFileSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { parseAllDocuments } from "yaml";
import { commands } from "../../src/cli/commands/index.ts";
import { readManifestOptions } from "../../src/cli/commands/manifests/read-options.ts";
import { renderManifests } from "../../src/cli/commands/manifests/render.ts";
import { readFlags } from "../../src/cli/frame/read-flags.ts";
import type { SimObject } from "../../src/library/simkube/api/sim-object.ts";
import { testCluster } from "../e2e/support/test-cluster.ts";

export const cephNamespace = "rook-ceph";

const textOf = (name: string) => readFileSync(`manifests/${name}.yaml`, "utf8");

const objectsIn = (text: string): SimObject[] =>
  parseAllDocuments(text).flatMap((document) => (document.toJS() as SimObject | null) ?? []);

const inFiles = (...names: string[]) => names.map(textOf).flatMap(objectsIn);

/** What the program prints. That of the test cluster comes before the one in `PATH`. */
function printedBy(name: "helm" | "kubectl", args: readonly string[]): SimObject[] {
  const built = join(testCluster.state, "bin", name);
  try {
    const options = { encoding: "utf8", maxBuffer: 2 ** 26 } as const;
    return objectsIn(execFileSync(existsSync(built) ? built : name, args, options));
  } catch (error) {
    if (!(error instanceof Error && "code" in error && error.code === "ENOENT")) throw error;
    throw new Error(`${name} is missing: install it, or run make cluster`, { cause: error });
  }
}

function manifests(): SimObject[] {
  const files = {
    bucketClaims: textOf("bucket-claims"),
    common: textOf("common"),
    crds: textOf("crds"),
    csi: textOf("csi"),
    csiCrds: textOf("csi-crds"),
    fencing: textOf("fencing"),
    operator: textOf("operator"),
    protection: textOf("protection"),
    protectionCopy: textOf("protection-copy"),
  };
  const args = ["--image", "jackdaw/operator:dev", "--bucket-claims"];
  const options = readManifestOptions(readFlags(commands.manifests, args).flags);
  return objectsIn(renderManifests(files, options));
}

const exampleStorage = () => [
  ...inFiles("cluster", "examples/pool", "examples/filesystem", "examples/object-store"),
  ...inFiles("examples/object-user"),
  ...inFiles("volumes/rbd", "volumes/cephfs", "buckets/class-and-claim").filter(isStorageClass),
];

const isStorageClass = ({ kind }: SimObject) => kind === "StorageClass";

const chart = (name: string, ...flags: string[]) =>
  printedBy("helm", ["template", name, `charts/${name}`, "--namespace", cephNamespace, ...flags]);

const withS3User =
  '--set-json=cephObjectStoreUsers=[{"name":"my-user","spec":{"store":"ceph-objectstore"}}]';

const namespaceOf = (name: string): SimObject => ({
  apiVersion: "v1",
  kind: "Namespace",
  metadata: { name },
});

/** The objects of an installation. One command installs or removes `operator`, another `storage`. */
export interface Parts {
  readonly operator: readonly SimObject[];
  readonly storage: readonly SimObject[];
  readonly rest: readonly SimObject[];
}

const installations = {
  manifests: () => ({ operator: manifests(), storage: exampleStorage(), rest: [] }),
  kustomize: () => ({
    operator: printedBy("kubectl", ["kustomize", "manifests"]),
    storage: exampleStorage(),
    rest: inFiles("csi-crds", "csi"),
  }),
  charts: () => ({
    operator: chart("rook-ceph"),
    storage: chart("rook-ceph-cluster", withS3User),
    rest: [namespaceOf(cephNamespace)],
  }),
} satisfies Record<string, () => Parts>;

export type Installation = keyof typeof installations;

export const allInstallations = Object.keys(installations) as Installation[];

/** Two applications. Between them, they have each sort of PVC and of bucket claim. */
function applications(installed: readonly SimObject[]): SimObject[] {
  const classOf = (provisioner: string) =>
    installed.find((each) => isStorageClass(each) && each["provisioner"] === provisioner)?.metadata
      .name;
  const volumeClaim = (namespace: string, name: string, driver: string): SimObject => ({
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    metadata: { namespace, name },
    spec: {
      storageClassName: classOf(`${cephNamespace}.${driver}.csi.ceph.com`),
      accessModes: ["ReadWriteOnce"],
      resources: { requests: { storage: "1Gi" } },
    },
  });
  const bucketClaim = (namespace: string, name: string, field: string): SimObject => ({
    apiVersion: "objectbucket.io/v1alpha1",
    kind: "ObjectBucketClaim",
    metadata: { namespace, name },
    spec: { storageClassName: classOf(`${cephNamespace}.ceph.rook.io/bucket`), [field]: name },
  });
  return [
    namespaceOf("shop"),
    volumeClaim("shop", "database", "rbd"),
    bucketClaim("shop", "invoices", "bucketName"),
    namespaceOf("gallery"),
    volumeClaim("gallery", "uploads", "cephfs"),
    bucketClaim("gallery", "photos", "generateBucketName"),
  ];
}

const rendered = new Map<Installation, Parts>();

/** All that the user applies, with the applications. Helm leaves out the namespace of some objects. */
export function partsOf(installation: Installation): Parts {
  const known = rendered.get(installation);
  if (known !== undefined) return known;
  const { operator, storage, rest } = installations[installation]();
  const parts = { operator, storage, rest: [...rest, ...applications(storage)] };
  rendered.set(installation, parts);
  return parts;
}

export function objectsOf(installation: Installation): readonly SimObject[] {
  const { operator, storage, rest } = partsOf(installation);
  return [...operator, ...storage, ...rest];
}
