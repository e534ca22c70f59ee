import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { describe, expect, test } from "@jest/globals";
import { createSettledWorld, type TestWorld } from "../../../../../test/support/test-world.ts";
import { ConfigMap, type MergePatch, Pod } from "../../../../library/kube/index.ts";
import { CephCluster } from "../../../api/ceph-cluster/ceph-cluster.ts";
import { configDump, configRemove, configSet } from "../../../ceph/commands/config.ts";
import { setDeviceClass } from "../../../ceph/commands/crush.ts";
import { doNotReconcileLabel } from "../../../daemons/labels.ts";
import { witnessAnnotation } from "../../for-steps/witnesses.ts";
import script from "./keep-witness.sh";

const key = { namespace: "rook-ceph", name: "rook-ceph" };
const devices = { node1: ["sdb"] };

async function change(world: TestWorld, patch: MergePatch): Promise<void> {
  await world.kube.mergePatch(CephCluster, key, patch);
  await world.settle();
}

const annotated = (value: string | null) => ({
  metadata: { annotations: { [witnessAnnotation]: value } },
});

const monPods = (world: TestWorld) =>
  world.kube.list(Pod, { namespace: key.namespace, labels: { app: "rook-ceph-mon" } });

/** The files that the kubelet would put into the directory at which a witness looks. */
async function restFiles(world: TestWorld): Promise<string[]> {
  const [{ spec } = {}] = await monPods(world);
  const [container] = spec?.containers ?? [];
  const folder = container?.env?.find(({ name }) => name === "WITNESS_REST")?.value;
  const mount = container?.volumeMounts?.find(({ mountPath }) => mountPath === folder);
  const sources = spec?.volumes?.find(({ name }) => name === mount?.name)?.projected?.sources ?? [];
  const files: string[] = [];
  for (const { configMap: { name = "", items = [] } = {} } of sources) {
    const { data = {} } = (await world.kube.get(ConfigMap, { ...key, name })) ?? {};
    files.push(...items.filter((item) => item.key in data).map(({ path }) => path));
  }
  return files;
}

async function timers(world: TestWorld): Promise<string[]> {
  const options = await configDump(world.ceph.admin());
  return options.map(({ section, name, value }) => `${section} ${name}=${Number(value)}`);
}

const longerWait = "mds mds_reconnect_timeout=75";

describe("the witnesses", () => {
  test("are turned off and on with their timers, and no mon restarts", async () => {
    const world = await createSettledWorld({ devices });
    const pods = await monPods(world);
    const withThem = await timers(world);
    expect([await restFiles(world), withThem.includes(longerWait)]).toEqual([[], true]);

    await change(world, annotated("false"));
    expect(await restFiles(world)).toEqual(["jackdaw-witness-rest"]);
    expect(await timers(world)).not.toContain(longerWait);

    await change(world, annotated(null));
    expect(await restFiles(world)).toEqual([]);
    expect((await timers(world)).sort()).toEqual(withThem.sort());
    expect(await monPods(world)).toEqual(pods);
  });

  test("lose their timers by the changelog's commands as by the annotation", async () => {
    const world = await createSettledWorld({ devices });
    await world.ceph.admin().command({ prefix: "osd crush rm-device-class", ids: ["osd.0"] });
    await setDeviceClass(world.ceph.admin(), 0, "ssd");
    await world.settle();
    const section = readFileSync("CHANGELOG.md", "utf8").split("### Remove the timers of the")[1];
    const shell = `jackdaw() { shift 3; echo "$@"; }\n${section?.split(/```(?:sh)?/)[1]}`;
    const commands = spawnSync("sh", ["-c", shell], { encoding: "utf8" }).stdout.trim().split("\n");

    for (const [verb, who = "", name = "", value = ""] of commands.map((each) => each.split(" ")))
      await (verb === "rm"
        ? configRemove(world.ceph.admin(), who, name)
        : configSet(world.ceph.admin(), who, name, value));

    const byHand = await timers(world);
    await world.settle();
    expect(await timers(world)).toContain("osd osd_pool_default_read_lease_ratio=0.4");
    await change(world, annotated("false"));
    expect(byHand.sort()).toEqual((await timers(world)).sort());
  });

  test("are off with any other value than true, and the status says what to write", async () => {
    const world = await createSettledWorld({ devices });

    await change(world, annotated("off"));

    expect(await restFiles(world)).toHaveLength(1);
    expect((await world.cluster()).status?.message).toContain(
      'ceph.rook.io/witness is "off", so the witnesses are off; set it to "true" or "false"',
    );
  });

  test("can be turned off while the spec is refused", async () => {
    const world = await createSettledWorld({ devices });

    await change(world, { ...annotated("false"), spec: { cephVersion: { image: "" } } });

    expect(await world.condition("Progressing")).toMatchObject({ reason: "InvalidSpec" });
    expect(await restFiles(world)).toHaveLength(1);
  });

  test("rest while the cluster is paused or shut down", async () => {
    const world = await createSettledWorld({ devices });

    await change(world, { metadata: { labels: { [doNotReconcileLabel]: "true" } } });
    expect(await restFiles(world)).toEqual(["jackdaw-witness-rest"]);

    await change(world, { metadata: { labels: { [doNotReconcileLabel]: null } } });
    const metadata = { ...key, name: "jackdaw-shutdown" };
    const data = { phase: "shutdown" };
    await world.kube.create(ConfigMap, { apiVersion: "v1", kind: "ConfigMap", metadata, data });
    expect(await restFiles(world)).toEqual(["jackdaw-shutdown"]);
  });

  test("bring no timers to a cluster with one mon", async () => {
    const world = await createSettledWorld({ devices, spec: { mon: { count: 1 } } });

    expect(await timers(world)).not.toContain(longerWait);
  });
});

test("a witness starts again after it has failed, but not while it must rest", () => {
  // the second look finds a file
  const standIns = `set -eu; looks=0
sleep() { (( ++looks <= 3 )); }
ls() { (( looks != 2 )) || echo file; }
python3() { echo "look $looks: \${@: -3}"; return 1; }
`;
  const env = { ...process.env, WITNESS: "program", MON_ID: "a", WITNESS_REST: "/rest" };

  const ran = spawnSync("bash", ["-c", `${standIns}${script}keep_witness`], {
    env,
    encoding: "utf8",
  });

  expect(ran).toMatchObject({
    status: 0,
    stdout: "look 1: program a /rest\nlook 3: program a /rest\n",
  });
});
