import { spawn } from "node:child_process";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "@jest/globals";
import { type ConfigMap, type Secret, secretText } from "../../../src/library/kube/index.ts";
import { toolbox } from "../support/ceph-cluster.ts";
import { whenReady } from "../support/child-objects.ts";
import { eventually } from "../support/eventually.ts";
import { getObject, kubectl } from "../support/kubectl.ts";
import { namespace } from "../support/operator.ts";
import { commandsOf, Reader } from "../support/reader.ts";
import { hostOf } from "../support/s3-client.ts";
import { installS3Programs, s3Programs } from "../support/s3-programs.ts";
import {
  createSmallStore,
  patchStore,
  replacingRgws,
  startSmallCluster,
} from "../support/small-store.ts";
import { testCluster } from "../support/test-cluster.ts";
import { startVault, type Vault } from "../support/vault.ts";

const page = "docs/s3/encryption.md";
const hello = "hello from Ceph\n";

let vault: Vault;
let reader: Reader;
let address: string;
let env: Record<string, string>;

/** Runs commands as an administrator of Kubernetes and Vault, who has the keys of the claim. */
const shell = (commands: string) => reader.do(commands, { env });
const follow = (section: string) => shell(commandsOf(page, section).join(""));

/** The status and the body of an S3 request. curl starts much sooner than the AWS CLI. */
async function request(key: string, flags: string, protocol = "https") {
  const answer = await shell(`nsenter --net=/run/netns/tc-node1 curl -sS -w '%{http_code}' \
    --cacert tls.crt --aws-sigv4 aws:amz:my-store:s3 --user "$AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY" \
    -H x-amz-content-sha256:UNSIGNED-PAYLOAD ${flags} "${protocol}://${address}/$BUCKET_NAME/${key}"`);
  return { status: Number(answer.slice(-3)), body: answer.slice(0, -3) };
}

const served = { status: 200, body: hello };
const read = (key: string) => request(key, "");
const upload = async (key: string, flags = "") =>
  (await request(key, `-T files/hello.txt ${flags}`)).status;
const withS3 = "-H x-amz-server-side-encryption:AES256";
/** curl 7 signs the headers of SSE-KMS in the wrong order. */
const uploadWithKms = (key: string, keyId: string) =>
  shell(`aws s3 cp --no-progress files/hello.txt "s3://$BUCKET_NAME/${key}" \
    --sse aws:kms --sse-kms-key-id ${keyId}`);
const keysInVault = async () =>
  JSON.parse(await vault.run(["list", "-format=json", "transit/keys"])) as string[];

/** The bytes of an S3 object as an OSD has them. */
const storedBytes = (key: string) =>
  toolbox([
    "bash",
    "-ec",
    `in="rados -p my-store.rgw.buckets.data"; $in get "$($in ls | grep _${key}$)" - | base64`,
  ]).then((text) => Buffer.from(text, "base64"));

async function expectEncrypted(key: string): Promise<void> {
  const stored = await storedBytes(key);
  expect(stored).toHaveLength(hello.length);
  expect(stored.toString()).not.toContain("hello");
  expect(await read(key)).toEqual(served);
}

/** The variables of the AWS CLI for the claim `photos`. */
async function claimBucket(): Promise<Record<string, string>> {
  await reader.do(`kubectl apply --server-side -f manifests/bucket-claims.yaml
    kubectl wait --for=condition=Established crd/objectbucketclaims.objectbucket.io
    kubectl apply -f manifests/buckets/class-and-claim.yaml`);
  await whenReady("default", "obc", "photos", 300);
  const keys = await getObject<Secret>("default", "secret", "photos");
  const { data: bucket } = await getObject<ConfigMap>("default", "configmap", "photos");
  return {
    BUCKET_NAME: bucket?.["BUCKET_NAME"] ?? "",
    AWS_ACCESS_KEY_ID: secretText(keys, "AWS_ACCESS_KEY_ID") ?? "",
    AWS_SECRET_ACCESS_KEY: secretText(keys, "AWS_SECRET_ACCESS_KEY") ?? "",
    // the machine's programs cannot ask the cluster's DNS
    AWS_ENDPOINT_URL: `https://${address}`,
    AWS_CA_BUNDLE: join(reader.folder, "tls.crt"),
    AWS_DEFAULT_REGION: "my-store",
    AWS_EC2_METADATA_DISABLED: "true",
    AWS_MAX_ATTEMPTS: "1",
    no_proxy: "*",
  };
}

describe("an object store with its encryption keys in a real Vault", () => {
  beforeAll(async () => {
    await installS3Programs();
    await startSmallCluster();
    vault = await startVault();
    address = await createSmallStore();
    reader = await Reader.create();
    await reader.install("vault", vault.program.join(" "));
    await reader.install("aws", `nsenter --net=/run/netns/tc-node1 ${s3Programs}/aws`);
    await reader.do(`mkdir files; printf '${hello}' >files/hello.txt
      openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=rgw -keyout tls.key -out tls.crt \
        -addext subjectAltName=DNS:${hostOf("my-store")},IP:${address}`);
    env = { ...vault.env, ...(await claimBucket()) };
    await replacingRgws(() => reader.follow("docs/s3/expose.md", "HTTPS and DNS names"));
    await upload("plain");
    await replacingRgws(() => follow("Connect the store to Vault"));
  }, 1_500_000);

  afterAll(async () => {
    await vault?.stop();
    await reader?.leave();
    await testCluster.down();
  });

  test("encrypts the objects for which a client asks, with SSE-KMS and with SSE-S3", async () => {
    expect(await follow("Verify the encryption")).toBe("aws:kms\nAES256\n");

    await expectEncrypted("with-kms");
    await expectEncrypted("with-s3");
    expect((await storedBytes("plain")).toString()).toBe(hello);
  });

  test("returns an encrypted object that was uploaded in parts", async () => {
    await shell(`head -c 10000001 /dev/urandom >large
      aws s3 cp --no-progress large "s3://$BUCKET_NAME/large" --sse AES256
      aws s3 cp "s3://$BUCKET_NAME/large" - | cmp - large`);
  });

  test("refuses a key that Vault does not have", async () => {
    await expect(uploadWithKms("unknown", "unknown")).rejects.toThrow(/calling the PutObject/);
    expect((await read("unknown")).status).toBe(404);
  });

  test("serves SSE-KMS over HTTP only behind a proxy that it trusts", async () => {
    const throughProxy = () => request("with-kms", "-H X-Forwarded-Proto:https", "http");
    expect((await throughProxy()).status).toBe(400);

    await patchStore({ gateway: { rgwConfig: { rgw_trust_forwarded_https: "true" } } });

    await eventually("the RGW trusts the proxy", async () =>
      expect(await throughProxy()).toEqual(served),
    );
  });

  test("serves only the unencrypted objects without a valid token, and all with a new one", async () => {
    const [renew = "", replace = ""] = commandsOf(page, "Renew or replace the token");
    await shell(renew);
    const secret = await getObject<Secret>(namespace, "secret", "rgw-vault-token");
    await vault.run(["token", "revoke", secretText(secret, "token") ?? ""]);

    expect([(await read("with-kms")).status, (await read("with-s3")).status]).toEqual([403, 403]);
    expect(await upload("refused", withS3)).toBe(403);
    expect(await read("plain")).toEqual(served);
    expect(await kubectl(["logs", "-n", namespace, "-l", "rgw=my-store", "--tail=100"])).toContain(
      "Vault",
    );

    await replacingRgws(() => shell(replace));
    expect([await read("with-kms"), await read("with-s3")]).toEqual([served, served]);
  });

  test("reads old objects after Vault has rotated their key", async () => {
    await vault.run(["write", "-f", "transit/keys/photos/rotate"]);

    expect(await read("with-kms")).toEqual(served);
  });

  test("encrypts each new object of a bucket with a default method", async () => {
    await follow("Encrypt all new objects of a bucket");
    await upload("by-default");

    await expectEncrypted("by-default");
  });

  test("reads the same objects through a Vault agent, and takes keys from the engine kv", async () => {
    await shell(`vault secrets enable -path=keys kv-v2
      { vault policy read rgw; echo 'path "keys/data/*" { capabilities = ["read"] }'; } | vault policy write rgw -
      vault token create -policy=rgw -field=token >agent-token`);
    const putKey = () => shell('vault kv put keys/one key="$(openssl rand -base64 32)"');
    await eventually("the engine takes a key", putKey);
    const listener = `${new URL(vault.address).hostname}:8100`;
    await reader.write(
      "agent.hcl",
      `auto_auth {
        method "token_file" { config = { token_file_path = "${reader.folder}/agent-token" } }
      }
      api_proxy { use_auto_auth_token = true }
      listener "tcp" {
        address = "${listener}"
        tls_disable = true
      }`,
    );
    const [program = "", ...args] = vault.program;
    const agent = spawn(program, [...args, "agent", `-config=${reader.folder}/agent.hcl`], {
      env: { ...process.env, ...vault.env, VAULT_TOKEN: "" },
      stdio: "ignore",
    });
    try {
      const ofAgent = {
        VAULT_ADDR: `http://${listener}`,
        VAULT_AUTH_METHOD: "agent",
        VAULT_CACERT: null,
      };
      const ofKv = { VAULT_SECRET_ENGINE: "kv", VAULT_BACKEND_PATH: "keys" };
      const security = {
        kms: { tokenSecretName: null, connectionDetails: { ...ofAgent, ...ofKv } },
        s3: { tokenSecretName: null, connectionDetails: ofAgent },
      };
      await replacingRgws(() => patchStore({ security }));

      expect(await read("with-s3")).toEqual(served);
      await uploadWithKms("with-kv", "one");
      await expectEncrypted("with-kv");

      // the page warns of this
      await putKey();
      expect(await read("with-kv")).toEqual({
        status: 200,
        body: expect.not.stringContaining("hello"),
      });
    } finally {
      agent.kill("SIGKILL");
    }
    expect((await read("with-s3")).body).toContain("<Error>");
  });

  test("deletes the key of a bucket with the bucket, and no other key", async () => {
    const connectionDetails = {
      VAULT_ADDR: vault.address,
      VAULT_AUTH_METHOD: null,
      VAULT_CACERT: "rgw-vault-ca",
    };
    const s3 = { tokenSecretName: "rgw-vault-token", connectionDetails };
    await replacingRgws(() => patchStore({ security: { kms: null, s3 } }));
    expect(await keysInVault()).toHaveLength(2);

    await shell('aws s3 rb --force "s3://$BUCKET_NAME"');

    expect(await keysInVault()).toEqual(["photos"]);
  });
});
