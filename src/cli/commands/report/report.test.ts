import { mkdtempSync, readFileSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { afterAll, describe, expect, test } from "@jest/globals";
import { unpackTar } from "modern-tar";
import { parseAllDocuments } from "yaml";
import { createSettledWorld, type TestWorld } from "../../../../test/support/test-world.ts";
import {
  type Kind,
  KubeError,
  type KubeObject,
  type KubeReader,
  Secret,
  type Stored,
} from "../../../library/kube/index.ts";
import type { Ceph, CephCommand } from "../../../operator/ceph/ceph.ts";
import { base64 } from "../../../operator/text.ts";
import { wrap } from "../../frame/terminal.ts";
import { writeArchive } from "./archive.ts";
import { collectReport, type Sources } from "./collect.ts";
import { createScrubber } from "./scrub.ts";
import { withholdIn } from "./withhold.ts";

const folder = mkdtempSync(join(tmpdir(), "report-"));
afterAll(() => rmSync(folder, { recursive: true }));

const namespace = "rook-ceph";
const settled = () =>
  createSettledWorld({ devices: { node1: ["sdb"], node2: ["sdb"], node3: ["sdb"] } });

/**
 * The world's objects, and after them these, which need not be valid: an older CRD or another
 * program may have stored them.
 */
function withObjects(
  { kube }: TestWorld,
  more: Readonly<Record<string, readonly object[]>>,
): KubeReader {
  const list = async <T extends KubeObject>(kind: Kind<T>, selection = {}) => [
    ...(await kube.list(kind, selection).catch(() => [])),
    ...((more[kind.kind] ?? []) as readonly Stored<T>[]),
  ];
  return { ...kube, list };
}

function sourcesOf(world: TestWorld, own: Partial<Sources> = {}): Sources {
  const reader = {
    read: async (path: string) =>
      path === "/version" ? '{"gitVersion":"v1.34.4"}' : `GET ${path.replace("?", " ")}\n`,
  };
  return {
    kube: world.kube,
    reader,
    reachCeph: async () => world.ceph.admin(),
    namespace,
    logLines: 50,
    outputs: {},
    ownSecrets: [],
    ...own,
  };
}

let archives = 0;

/** The texts in the archive, by path. */
async function archived(sources: Sources): Promise<Record<string, string>> {
  archives += 1;
  const file = join(folder, `${archives}.tar.gz`);
  await writeArchive(file, await collectReport(sources), "report", new Date(0));
  const entries = await unpackTar(gunzipSync(readFileSync(file)));
  return Object.fromEntries(
    entries.map(({ header, data }) => [
      header.name.replace("report/", ""),
      Buffer.from(data ?? []).toString(),
    ]),
  );
}

/** Gives a new secret that has no telling shape. */
type Plant = (place: string) => string;

const metadataWith = (plant: Plant) => (name: string) => ({
  namespace,
  name,
  annotations: { note: plant(`note of ${name}`) },
});

/** Objects of Kubernetes' own kinds with a secret in each place that can hold one. */
function plantedInKubernetes(plant: Plant): Record<string, readonly object[]> {
  const metadata = metadataWith(plant);
  const secret = (name: string, data: Record<string, string>, type = "Opaque") => ({
    metadata: {
      namespace,
      name,
      annotations: {
        "kubectl.kubernetes.io/last-applied-configuration": `{"x":"${plant(`applied ${name}`)}"}`,
      },
    },
    type,
    data: Object.fromEntries(Object.entries(data).map(([key, text]) => [key, base64(text)])),
  });
  const container = {
    name: "main",
    command: ["sh", "-c", `login ${plant("script")}`],
    args: [`--extra=${plant("flag")}`, "--flag", plant("argument")],
    env: [
      { name: "ANYTHING", value: plant("variable") },
      { name: "VAULT_SECRET_ID", value: plant("id of a secret") },
    ],
    livenessProbe: {
      httpGet: { httpHeaders: [{ name: "X-Custom", value: plant("header") }] },
      exec: { command: [plant("probe")] },
    },
  };
  const pod = {
    containers: [container],
    volumes: [{ csi: { volumeAttributes: { extra: plant("attribute") } } }],
  };
  const ended = (message: string) => ({
    name: "main",
    restartCount: 1,
    state: { terminated: { message } },
    lastState: { terminated: {} },
  });
  const override = `[global]\nrgw_ldap_secret = ${plant("override")}\n# once ${plant("comment")}\nosd_memory_target = 4G\nx = "${plant("option")}"`;
  return {
    Secret: [
      secret("plain", {
        anything: plant("Secret"),
        keyring: `[client.a]\n\tkey = ${plant("keyring")}\n`,
        url: `amqp://a:${plant("URL")}@b`,
      }),
      secret("pool-peer-token", {
        token: base64(JSON.stringify({ fsid: "f", key: plant("key in a token") })),
      }),
      secret(
        "sh.helm.release.v1.rook-ceph.v1",
        { release: plant("Helm's release") },
        "helm.sh/release.v1",
      ),
    ],
    ConfigMap: [
      { metadata: metadata("rook-config-override"), data: { config: override } },
      {
        metadata: metadata("rook-ceph-operator-config"),
        data: { MY_NAME: plant("setting"), ROOK_LOG_LEVEL: "DEBUG" },
      },
      {
        metadata: metadata("rook-ceph-csi-kms-config"),
        data: { "config.json": plant("KMS of CSI") },
        binaryData: { b: base64("binary") },
      },
    ],
    Pod: [
      plant("end of a log"),
      JSON.stringify({ found: [{ passphrase: plant("result"), more: plant("unknown result") }] }),
    ].map((end, n) => ({
      metadata: metadata(`rook-ceph-job-${n}`),
      spec: pod,
      status: { containerStatuses: [ended(end)] },
    })),
    CronJob: [
      {
        metadata: metadata("rook-ceph-cron"),
        spec: { jobTemplate: { spec: { template: { metadata: metadata("x"), spec: pod } } } },
      },
    ],
  };
}

/** The same for the operator's kinds, and for those outside namespaces. */
function plantedElsewhere(plant: Plant): Record<string, readonly object[]> {
  const metadata = metadataWith(plant);
  const kms = {
    connectionDetails: {
      IBM_KP_SERVICE_API_KEY: plant("KMS"),
      VAULT_ADDR: `https://me:${plant("Vault's URL")}@vault`,
    },
  };
  const topic = (uri: string) => ({
    metadata: metadata("topic"),
    spec: { opaqueData: plant("opaque data"), endpoint: { http: { uri } } },
  });
  return {
    CephCluster: [
      {
        metadata: metadata("other"),
        spec: {
          cephConfig: {
            mgr: {
              "mgr/dashboard/GRAFANA_API_PASSWORD": plant("cephConfig"),
              "mgr/telemetry/proxy": plant("any option"),
            },
          },
          annotations: { all: { name: plant("annotation of daemons") } },
          security: { kms },
          network: { unknown: plant("unknown field") },
        },
      },
    ],
    CephObjectStore: [
      {
        metadata: metadata("store"),
        spec: { gateway: { rgwCommandFlags: { rgw_keystone_admin_token: plant("RGW") } } },
      },
    ],
    CephBucketTopic: [
      topic(
        `https://user:${plant("password in a URI")}@hooks.example.com/${plant("webhook")}?sig=${plant("query")}`,
      ),
      topic(`amqp://user:a/${plant("password with a slash")}@broker`),
    ],
    CephBlockPool: [
      {
        metadata: metadata("pool"),
        status: {
          info: { token: plant("info") },
          mirroringInfo: { peers: [{ key: plant("peer") }] },
        },
      },
    ],
    ObjectBucket: [
      {
        metadata: metadata("bucket"),
        spec: { authentication: { accessKeys: { accessKeyID: plant("ObjectBucket") } } },
      },
    ],
    ObjectBucketClaim: [
      {
        metadata: metadata("claim"),
        spec: { additionalConfig: { bucketPolicy: `{"Referer":"${plant("policy")}"}` } },
      },
    ],
    StorageClass: [
      {
        metadata: metadata("class"),
        provisioner: "a.csi.ceph.com",
        mountOptions: [`secret=${plant("mount option")}`],
      },
    ],
    PersistentVolume: [
      {
        metadata: metadata("pv"),
        spec: { csi: { driver: "a.csi.ceph.com", volumeAttributes: { userKey: plant("PV") } } },
      },
    ],
    Node: [{ metadata: metadata("node") }],
  };
}

describe("a report", () => {
  test("has no secret, wherever it is planted", async () => {
    const world = await settled();
    const planted = new Map<string, string>();
    const plant = (place: string) => {
      const secret = `hush-${planted.size + 100}-${place
        .replaceAll(/[^a-z]/gi, "")
        .toLowerCase()
        .slice(0, 4)}`;
      planted.set(secret, place);
      return secret;
    };
    const objects = { ...plantedInKubernetes(plant), ...plantedElsewhere(plant) };
    const token = plant("kubeconfig");
    const option = plant("config dump");
    const real = (await world.kube.list(Secret)).flatMap(({ data }) =>
      Object.values(data ?? {}).map((each) => atob(each)),
    );
    const keys = real.flatMap((text) => text.match(/A[Qg][\w+/]{36,}/g) ?? []);
    expect(keys.length).toBeGreaterThan(3);
    // programs print values, but not the parts of texts whose form they do not know
    const whole = /^(script|comment|applied|policy|mount option)/;
    const quoted = `it says ${[...[...planted].flatMap(([secret, place]) => (whole.test(place) ? [] : [secret])), ...keys].join(" and ")}`;
    const answers: Record<string, unknown> = {
      "config dump": [{ section: "mgr", name: "mgr/x/y", value: option }],
    };
    const ceph: Ceph = {
      command: async <T>({ prefix }: CephCommand) => (answers[prefix] ?? { said: quoted }) as T,
      close: async () => {},
    };
    const said = {
      metadata: { namespace, name: "said" },
      message: quoted,
      status: { conditions: [{ message: quoted }] },
    };
    const files = await archived(
      sourcesOf(world, {
        kube: withObjects(world, { ...objects, Event: [said], CephClient: [said] }),
        reader: { read: async () => `${quoted}\n${base64(token)}\n` },
        reachCeph: async () => ceph,
        outputs: {
          "status.txt": async () => (scrubbed) => wrap(scrubbed(quoted), 30),
          "check.txt": () => Promise.reject(new Error(quoted)),
        },
        ownSecrets: [token],
      }),
    );
    const leaks = Object.entries(files).flatMap(([path, text]) =>
      [...planted.keys(), ...keys].flatMap((each) =>
        text.includes(each) || text.includes(base64(each))
          ? [`${planted.get(each)} in ${path}`]
          : [],
      ),
    );
    expect(leaks.slice(0, 20)).toEqual([]);
    // each place is in the archive, and only its secret is not
    const plurals = Object.keys(objects).map(
      (kind) => `${kind.toLowerCase().replace(/ss$/, "sse")}s.yaml`,
    );
    expect(Object.keys(files).map((path) => path.replace(/.*\//, ""))).toEqual(
      expect.arrayContaining([...plurals, "main.previous.log"]),
    );
    for (const path of [
      "status.txt",
      "missing.txt",
      "ceph/df.json",
      "namespaces/rook-ceph/events.yaml",
    ])
      expect(files[path]).toContain("it says [withheld] and");
    expect(files["namespaces/rook-ceph/configmaps.yaml"]).toMatch(
      /osd_memory_target = 4G[^]*ROOK_LOG_LEVEL: DEBUG/,
    );
    expect(files["namespaces/rook-ceph/cephbuckettopics.yaml"]).toContain(
      "https://[withheld]@hooks.example.com/[withheld]",
    );
  });

  test("shows the cluster's spec and state, and changes nothing", async () => {
    const world = await settled();
    const files = await archived(sourcesOf(world));
    const [cluster] = parseAllDocuments(files["namespaces/rook-ceph/cephclusters.yaml"] ?? "").map(
      (each) => each.toJS() as object,
    );
    const { spec, status } = await world.cluster();
    expect(cluster).toMatchObject({ spec, status: { conditions: status?.conditions } });
    expect(files["ceph/status.json"]).toContain(status?.ceph?.fsid);
    expect(files["versions.json"]).toContain("v1.34.4");
    expect(Object.values(files).join("")).toMatch(
      /pods\/rook-ceph-mon-a\S+\/log container=mon&\S*tailLines=/,
    );
    expect(world.kube.writes()).toEqual([]);
  });

  test("has no logs if it cannot know the Secrets, and says what else it lacks", async () => {
    const world = await settled();
    const list = <T extends KubeObject>(kind: Kind<T>, selection = {}) =>
      kind.kind === Secret.kind
        ? Promise.reject(new KubeError("forbidden", "not allowed"))
        : world.kube.list(kind, selection);
    const files = await archived(
      sourcesOf(world, {
        kube: { ...world.kube, list },
        reachCeph: () => Promise.reject(new Error("no quorum")),
      }),
    );
    expect(Object.keys(files).filter((path) => /\.log$|^ceph\//.test(path))).toEqual([]);
    expect(files["namespaces/rook-ceph/pods.yaml"]).toContain("rook-ceph-osd-0");
    expect(files["missing.txt"]).toMatch(
      /^ceph: no quorum\nlogs: without the permission.*\nnamespaces\/rook-ceph\/secrets.yaml: not allowed\n$/,
    );
  });

  test("drops the last line of a log that the limit has cut", async () => {
    const log = `${"a line\n".repeat(150_000)}the half of a sec`;
    const world = await settled();
    const { files, missing } = await collectReport(
      sourcesOf(world, { reader: { read: async (path) => (path.includes("=mon&") ? log : "") } }),
    );
    expect([...files].find(([path]) => path.endsWith("/mon.log"))?.[1]).toMatch(/a line\n$/);
    expect(missing.join()).toContain("mon.log: its newest lines are beyond 1 MiB");
  });

  test("finds a secret with blanks before a command breaks its lines", async () => {
    const secret = "correct horse battery";
    const outputs: Sources["outputs"] = {
      "status.txt": async () => (scrubbed) => wrap(scrubbed(`is ${secret}`), 13),
    };
    const { files } = await collectReport(
      sourcesOf(await settled(), { outputs, ownSecrets: [secret], logLines: 0 }),
    );
    expect(files.get("status.txt")).toBe("is [withheld]");
  });

  test("is readable only by its owner, and replaces no file", async () => {
    const write = () =>
      writeArchive(
        join(folder, "own.tar.gz"),
        { files: new Map(), missing: [] },
        "report",
        new Date(0),
      );
    await write();
    expect(statSync(join(folder, "own.tar.gz")).mode & 0o777).toBe(0o600);
    await expect(write()).rejects.toThrow("which exists; the command overwrites nothing");
  });
});

describe("a secret that no object has any more", () => {
  const scrub = createScrubber().finish([]);
  const key = base64(
    String.fromCharCode(1, 0, 0, ...Array.from({ length: 25 }, (_, index) => index * 4)),
  );

  test.each([
    [`imported ${key} for osd.0`, "imported [withheld] for osd.0"],
    [
      'cmd=[{"prefix":"config set","name":"a","value":"b c"}]',
      'cmd=[{"prefix":"config set","name":"a","value":[withheld]}]',
    ],
    ['{"msg":"got {\\"secret_key\\":\\"b c\\"}"}', '{"msg":"got {\\"secret_key\\":[withheld]}"}'],
    [
      "PUT /admin/user?uid=a&access-key=b HTTP/1.1",
      "PUT /admin/user?uid=[withheld]&access-key=[withheld] HTTP/1.1",
    ],
    [
      "push to kafka://me:p@ss/word@broker:9092 failed",
      "push to kafka://[withheld]@broker:9092 failed",
    ],
    ["opened with AGE-SECRET-KEY-1ABC", "opened with [withheld]"],
    ["Authorization: AWS a:b", "Authorization: [withheld]"],
    ["mount --secret abc --name a", "mount --secret [withheld] --name a"],
    [
      "-----BEGIN EC PRIVATE KEY-----\nabc\n-----END EC PRIVATE KEY-----",
      "-----BEGIN EC PRIVATE KEY-----[withheld]-----END EC PRIVATE KEY-----",
    ],
    [`user ${"A1".repeat(10)} has ${"aB3".repeat(13)}`, "user [withheld] has [withheld]"],
  ])("is found by its shape in %s", (text, scrubbed) => expect(scrub(text)).toBe(scrubbed));

  test("is no switch, and no name that the report shows anyway", () => {
    const scrubber = createScrubber();
    scrubber.learn({
      apiVersion: "v1",
      kind: "Secret",
      metadata: {},
      data: { a: base64("true"), b: base64(namespace) },
    });
    for (const fate of ["secret", "kept"] as const) scrubber.witness("replicapool", fate);
    expect(scrubber.finish([namespace])("true rook-ceph replicapool")).toBe(
      "true rook-ceph replicapool",
    );
  });

  test("is none of the operator's own notes, paths and ids", () => {
    const scrubber = createScrubber();
    const annotations = { "cephx-key-identifier": "pending", "cephx-status": '{"keyType":"aes"}' };
    const shown = withholdIn({ annotations, args: ["/etc/ceph/keyring"] }, scrubber.witness);
    expect(shown).toMatchObject({
      annotations: { "cephx-status": { keyType: "aes" } },
      args: ["/etc/ceph/keyring"],
    });
    const text = `pg_num_pending /etc/ceph/keyring-store RGW${"1".repeat(17)}`;
    expect(scrubber.finish([])(text)).toBe(text);
  });

  test("is not seen in digests, paths and Ceph's warnings", () => {
    const text = `ceph@sha256:${"0a".repeat(32)} /var/lib/rook/rook-ceph/log AUTH_INSECURE_GLOBAL_ID_RECLAIM: keyring: /etc/ceph/keyring`;
    expect(scrub(text)).toBe(text);
  });
});
