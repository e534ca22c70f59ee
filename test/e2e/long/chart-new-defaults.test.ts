// Which clusters get the chart's defaults for new clusters, with real Helms and a real API server.
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "@jest/globals";
import type { CephCluster } from "../../../src/operator/api/ceph-cluster/ceph-cluster.ts";
import type { CephObjectStore } from "../../../src/operator/api/ceph-object-store/ceph-object-store.ts";
import { whenCrdsAreEstablished } from "../support/established.ts";
import { chart, type HelmVersion, helmVersions } from "../support/helm.ts";
import { type HelmBench, withHelmBench } from "../support/helm-bench.ts";
import { run } from "../support/run.ts";
import { top } from "../support/test-cluster.ts";

/** Jackdaw 0.6.0, whose chart has the same defaults for keys and for `bulk` as Rook's. */
const formerCommit = "860ba2b4";
const present = ["rook-ceph-cluster", chart("rook-ceph-cluster")];
const withSnapshots = { cephBlockPoolsVolumeSnapshotClass: { enabled: true } };
const defaultMark = "snapshot.storage.kubernetes.io/is-default-class";

const snapshotClassDefinition = {
  apiVersion: "apiextensions.k8s.io/v1",
  kind: "CustomResourceDefinition",
  metadata: {
    name: "volumesnapshotclasses.snapshot.storage.k8s.io",
    annotations: { "api-approved.kubernetes.io": "unapproved, only for a test" },
  },
  spec: {
    group: "snapshot.storage.k8s.io",
    names: { kind: "VolumeSnapshotClass", plural: "volumesnapshotclasses" },
    scope: "Cluster",
    versions: [
      {
        name: "v1",
        served: true,
        storage: true,
        schema: {
          openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true },
        },
      },
    ],
  },
};

const withCrds = (version: HelmVersion, use: (bench: HelmBench) => Promise<void>) =>
  withHelmBench(version, async (bench) => {
    await bench.kubectl(["create", "namespace", "rook-ceph"]);
    await bench.shell("kubectl create -f manifests/crds.yaml");
    await bench.kubectl(["create", "--filename=-"], snapshotClassDefinition);
    await whenCrdsAreEstablished(bench.kubectl);
    await use(bench);
  });

/** The settings whose defaults differ. */
async function choicesOf({ list }: HelmBench) {
  const cluster = (await list<CephCluster>("cephclusters"))["rook-ceph"];
  const store = (await list<CephObjectStore>("cephobjectstores"))["ceph-objectstore"];
  const snapshotClass = (await list("volumesnapshotclasses"))["ceph-block"];
  return {
    keys: cluster?.spec.security?.cephx,
    bulk: store?.spec.dataPool?.parameters?.["bulk"],
    isDefaultClass: snapshotClass?.metadata.annotations?.[defaultMark],
  };
}

const rotation = { keyRotationPolicy: "KeyGeneration", keyGeneration: 2 };

function patchKeys({ kubectl }: HelmBench, cephx: object): Promise<string> {
  const patch = JSON.stringify({ spec: { security: { cephx } } });
  return kubectl(["patch", "cephcluster/rook-ceph", "--type=merge", `--patch=${patch}`]);
}

describe.each(helmVersions)("with Helm %i", (version) => {
  let folder: string;
  const former = () => ["rook-ceph-cluster", join(folder, "charts/rook-ceph-cluster")];

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), "jackdaw-release-"));
    const extract = 'git -C "$0" archive "$1" charts | tar -x -C "$2"';
    await run("sh", ["-c", extract, top, formerCommit, folder]);
  });

  afterAll(() => rm(folder, { recursive: true }));

  test("a new cluster keeps its defaults, and a rotation, until it returns to the former chart", () =>
    withCrds(version, async (bench) => {
      const { helm } = bench;
      await helm(["install", ...present]);
      expect(await choicesOf(bench)).toEqual({ keys: version === 3 ? { csi: {} } : undefined });

      const keys = { csi: { ...rotation, keyType: "aes256k" } };
      await patchKeys(bench, keys);
      await helm(["upgrade", ...present], withSnapshots);
      expect(await choicesOf(bench)).toEqual({ keys, isDefaultClass: "true" });

      await helm(["uninstall", "rook-ceph-cluster"]);
      await helm(["install", ...present], withSnapshots);
      expect(await choicesOf(bench)).toMatchObject({ bulk: undefined, isDefaultClass: "true" });

      // the operator rotates no key for a weaker type with the same generation
      const forced = version === 4 ? ["--force-conflicts"] : [];
      await helm(["upgrade", ...former(), ...forced], withSnapshots);
      expect(await choicesOf(bench)).toEqual({
        keys: { csi: { ...rotation, keyType: "aes" } },
        bulk: "true",
        isDefaultClass: "false",
      });
    }));

  test("a cluster of the former chart keeps its pool, its class and its generations of keys", () =>
    withCrds(version, async (bench) => {
      const { helm } = bench;
      await helm(["install", ...former()], withSnapshots);
      await patchKeys(bench, { daemon: rotation, csi: rotation });

      await helm(["upgrade", ...present], withSnapshots);

      expect(await choicesOf(bench)).toEqual({
        keys: { daemon: rotation, csi: rotation },
        bulk: "true",
        isDefaultClass: "false",
      });
    }));

  test("a cluster of which only the identity is left gets the former defaults", () =>
    withCrds(version, async (bench) => {
      await bench.kubectl(["create", "secret", "generic", "rook-ceph-mon"]);

      await bench.helm(["install", ...present], withSnapshots);

      expect(await choicesOf(bench)).toMatchObject({ bulk: "true", isDefaultClass: "false" });
    }));

  test("a new cluster gives its driver no second default snapshot class", () =>
    withCrds(version, async (bench) => {
      await bench.kubectl(["create", "--filename=-"], {
        apiVersion: "snapshot.storage.k8s.io/v1",
        kind: "VolumeSnapshotClass",
        metadata: { name: "mine", annotations: { [defaultMark]: "true" } },
        driver: "rook-ceph.rbd.csi.ceph.com",
      });

      await bench.helm(["install", ...present], withSnapshots);

      expect(await choicesOf(bench)).toMatchObject({ bulk: undefined, isDefaultClass: "false" });
    }));
});
