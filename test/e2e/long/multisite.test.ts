import { readFile } from "node:fs/promises";
import { afterAll, afterEach, beforeAll, describe, expect, test } from "@jest/globals";
import { parseAllDocuments } from "yaml";
import type { KubeObject, Secret } from "../../../src/library/kube/index.ts";
import type { RgwPeriod } from "../../../src/operator/ceph/commands/rgw.ts";
import { copyOfKeys } from "../../support/multisite-objects.ts";
import { bucketClass, claimOf } from "../../support/notification-objects.ts";
import {
  cephCluster,
  clusterName,
  deployToolbox,
  toolbox,
  waitForReady,
} from "../support/ceph-cluster.ts";
import { applyCeph, type CephObject, whenReady } from "../support/child-objects.ts";
import { eventually } from "../support/eventually.ts";
import { applyObjects, applyText, getObject, kubectl } from "../support/kubectl.ts";
import { namespace, operator } from "../support/operator.ts";
import { testCluster } from "../support/test-cluster.ts";

const second = "rook-ceph-second";
const kinds = "cephobjectrealms,cephobjectzonegroups,cephobjectzones,cephobjectstores";
const hosts = {
  west: `rook-ceph-rgw-west-store.${namespace}.svc`,
  east: `rook-ceph-rgw-east-store.${second}.svc`,
};
const config = {
  osd_pool_default_size: "1",
  osd_pool_default_pg_num: "4",
  osd_pool_default_pg_autoscale_mode: "off",
};

const manifest = (name: string) =>
  readFile(new URL(`../../../manifests/${name}`, import.meta.url), "utf8");

/** An example, for one OSD, and with pools that go with their zone. */
const example = async (name: string) =>
  (await manifest(`examples/${name}`))
    .replaceAll("size: 3", "size: 1")
    .replace("preservePoolsOnDelete: true", "preservePoolsOnDelete: false");

/**
 * Runs a script in the toolbox, in which `west` and `east` are s3cmd for the store of that zone.
 */
function withZones(script: string): Promise<string> {
  const keys =
    "--config=/dev/null --no-ssl --region=europe --access_key=tester --secret_key=tester-secret";
  const commands = Object.entries(hosts).map(
    ([zone, host]) => `${zone}() { s3cmd ${keys} --host=${host} --host-bucket=${host} "$@"; }`,
  );
  return toolbox(["bash", "-ec", ["cd /tmp", ...commands, script].join("\n")], { seconds: 60 });
}

const inWest = (...words: string[]) =>
  toolbox([
    "radosgw-admin",
    "--rgw-realm=company",
    "--rgw-zonegroup=europe",
    "--rgw-zone=west",
    ...words,
  ]);
const period = async () => JSON.parse(await inWest("period", "get")) as RgwPeriod;
const zonesOf = ({ period_map }: RgwPeriod) =>
  period_map.zonegroups
    .flatMap(({ zones }) => zones.map(({ name, endpoints }) => [name, ...endpoints].join(" ")))
    .sort();
const patiently = (what: string, script: string) =>
  eventually(what, () => withZones(script), { seconds: 150, everyMs: 4000 });

const hasMessage = (where: string, kind: string, name: string, type: string, text: string) =>
  eventually(
    `${kind} ${name} says: ${text}`,
    async () => {
      const { status } = await getObject<CephObject>(where, kind, name);
      expect(status?.conditions?.find((each) => each.type === type)?.message).toContain(text);
    },
    { seconds: 90, everyMs: 2000 },
  );

const receiver = `
import http.server
class Handler(http.server.BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        with open("/tmp/events", "ab") as events:
            events.write(self.rfile.read(int(self.headers["Content-Length"])) + b"\\n")
        self.send_response(200)
        self.end_headers()
http.server.HTTPServer(("", 8080), Handler).serve_forever()`;

/**
 * Starts a server in the toolbox, and applies the example of a topic for it, a notification and a
 * claim. Returns the example's objects.
 */
async function startNotifications(): Promise<KubeObject[]> {
  const address = (
    await toolbox([
      "bash",
      "-c",
      'setsid python3 -c "$0" </dev/null >/dev/null 2>&1 & hostname -i',
      receiver,
    ])
  ).trim();
  const text = (await manifest("examples/bucket-notification.yaml"))
    .replace("my-store", "west-store")
    .replace("thumbnails.default.svc", address);
  await applyObjects(
    {
      ...bucketClass,
      parameters: { ...bucketClass.parameters, objectStoreName: "west-store" },
    },
    claimOf("default", "pictures", { "bucket-notification-new-pictures": "new-pictures" }),
  );
  // a notification without claims is Ready at once
  await kubectl([
    "wait",
    "-n",
    "default",
    "--for=jsonpath={.status.phase}=Bound",
    "--timeout=100s",
    "objectbucketclaim/pictures",
  ]);
  await applyText(text);
  return parseAllDocuments(text).map((document) => document.toJS() as KubeObject);
}

describe("a realm with zones in two CephClusters", () => {
  beforeAll(async () => {
    await testCluster.up(1);
    const disks = [await testCluster.addDisk(1), await testCluster.addDisk(1)] as const;
    await operator.deploy();
    await applyText(await manifest("bucket-claims.yaml"));
    const objects = parseAllDocuments(await manifest("second-cluster.yaml")).map(
      (document) => document.toJS() as KubeObject,
    );
    await applyObjects(...objects.filter(({ kind }) => kind !== "CephCluster"));
    for (const [index, where] of [namespace, second].entries()) {
      const { spec } = await cephCluster({
        mons: 1,
        mgrs: 1,
        devices: { node1: disks.slice(index, index + 1) },
        config,
      });
      const small = { dashboard: { enabled: false }, crashCollector: { disable: true } };
      await applyCeph(where, "CephCluster", clusterName, {
        ...spec,
        ...small,
        dataDirHostPath: `/var/lib/${where}`,
      });
    }
    await waitForReady(300);
    await deployToolbox();
  }, 600_000);

  afterEach(async () => console.log(await kubectl(["get", kinds, "--all-namespaces"])));
  afterAll(() => testCluster.down());

  test("pulls the realm once the second cluster has its keys", async () => {
    await applyText(await example("multisite.yaml"));
    await whenReady(namespace, "cephobjectstore", "west-store", 240);
    await applyObjects(
      copyOfKeys(second, { data: { "access-key": btoa("OTHER"), "secret-key": btoa("other") } }),
    );
    await applyText(await example("multisite-second-zone.yaml"));
    await hasMessage(second, "cephobjectrealm", "company", "Ready", "the gateway refuses the keys");

    await applyObjects(
      copyOfKeys(second, await getObject<Secret>(namespace, "secret", "company-keys")),
    );
    await whenReady(second, "cephobjectstore", "east-store", 240);

    expect(zonesOf(await period())).toEqual([
      `east http://${hosts.east}:80`,
      `west http://${hosts.west}:80`,
    ]);
  }, 600_000);

  test("replicates users, buckets and objects both ways, and commits nothing meanwhile", async () => {
    const { epoch } = await period();
    await inWest(
      "user",
      "create",
      "--uid=tester",
      "--display-name=tester",
      "--access-key=tester",
      "--secret-key=tester-secret",
    );
    await withZones(
      "head -c 1000000 /dev/urandom >sent; west mb s3://shared; west put sent s3://shared/from-west",
    );
    await patiently(
      "east has the object of west",
      "east get --force s3://shared/from-west got; cmp sent got",
    );

    await withZones(
      "head -c 1000000 /dev/urandom >sent; east put sent s3://shared/from-east; east mb s3://made-in-east",
    );
    await patiently(
      "west has the object of east",
      "west get --force s3://shared/from-east got; cmp sent got; west ls s3://made-in-east",
    );

    expect((await period()).epoch).toBe(epoch);
  }, 400_000);

  test("manages a user through the second zone's store", async () => {
    await applyCeph(second, "CephObjectStoreUser", "from-east", { store: "east-store" });
    await whenReady(second, "cephobjectstoreuser", "from-east", 90);

    expect(await inWest("user", "list")).toContain("from-east");
    await kubectl(["delete", "-n", second, "cephobjectstoreuser", "from-east", "--timeout=50s"]);
  });

  test("sends the uploads to a labelled claim's bucket to an HTTP server, until the notification is deleted", async () => {
    const [topic, notification] = await startNotifications();
    await whenReady("default", "cephbucketnotification", "new-pictures");
    const { data = {} } = await getObject<Secret>("default", "secret", "pictures");
    const keys = `--access_key=${atob(data["AWS_ACCESS_KEY_ID"] ?? "")} --secret_key=${atob(data["AWS_SECRET_ACCESS_KEY"] ?? "")}`;
    await withZones(
      `echo picture >sent; for name in note.txt cat.png; do west ${keys} put sent s3://pictures/$name; done`,
    );

    const received = await eventually(
      "the server has the event",
      () => withZones("grep cat.png events"),
      { seconds: 90, everyMs: 3000 },
    );
    expect(JSON.parse(received)).toMatchObject({
      Records: [{ eventName: "ObjectCreated:Put", s3: { configurationId: "new-pictures" } }],
    });
    expect(await withZones("cat events")).not.toContain("note.txt");

    await kubectl(["delete", "--timeout=50s", "-f", "-"], {
      input: JSON.stringify({ apiVersion: "v1", kind: "List", items: [topic, notification] }),
    });
    expect(
      [
        await inWest("topic", "list"),
        await inWest("notification", "list", "--bucket=pictures"),
      ].join(),
    ).not.toContain("arn:aws");
    const claim = ["-n", "default", "objectbucketclaim", "pictures"];
    await kubectl(["annotate", ...claim, "rook.io/force-deletion=true"]);
    await kubectl(["delete", ...claim, "--timeout=50s"]);
  }, 400_000);

  test("keeps the master zone until the other has left, and then leaves nothing", async () => {
    await withZones("west rb --recursive --force s3://shared; west rb s3://made-in-east");
    await kubectl(["delete", "-n", namespace, kinds, "--all", "--wait=false"]);
    await hasMessage(
      namespace,
      "cephobjectstore",
      "west-store",
      "DeletionIsBlocked",
      "other zones of the realm: [east]",
    );

    await kubectl(["delete", "-n", second, "secret", "company-keys"]);
    await kubectl(["delete", "-n", second, kinds, "--all", "--wait=false"]);

    const allGone = async () =>
      expect(await kubectl(["get", kinds, "--all-namespaces", "-o", "name"])).toBe("");
    // in turn, each RGW takes up to 60 s to end, and the master's pauses for 35 s after the commit
    await eventually("all objects are gone", allGone, { seconds: 360, everyMs: 4000 });
    expect(await toolbox(["ceph", "osd", "pool", "ls"])).not.toContain("rgw");
  }, 520_000);
});
