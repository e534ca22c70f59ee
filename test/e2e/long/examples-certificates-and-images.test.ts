import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "@jest/globals";
import { Certificate, Issuer } from "../../../src/library/examples/certificates/kinds.ts";
import { buildahImage, gitImage } from "../../../src/library/examples/images/build-job.ts";
import { type Ensure, Image } from "../../../src/library/examples/images/kinds.ts";
import type { Secret } from "../../../src/library/kube/index.ts";
import { currentCondition } from "../../../src/library/runtime/index.ts";
import { whenCrdsAreEstablished } from "../support/established.ts";
import { eventually } from "../support/eventually.ts";
import { installPackage } from "../support/install-package.ts";
import { applyObjects, applyText, getObject, kubectl, listObjects } from "../support/kubectl.ts";
import { run } from "../support/run.ts";
import { testCluster, top } from "../support/test-cluster.ts";

/**
 * Servers and operators run in the network of the control plane, which Pods reach at this address.
 */
const host = "198.18.0.1";
const inCluster = "--net=/run/netns/tc-control";
const processes: ChildProcess[] = [];
let folder = "";
let output = "";

function serve(...command: string[]): void {
  const child = spawn("nsenter", [inCluster, ...command], { stdio: ["ignore", "pipe", "pipe"] });
  for (const stream of [child.stdout, child.stderr])
    stream.on("data", (chunk: Buffer) => (output += chunk.toString()));
  processes.push(child);
}

/** Runs an example as its users do, with the rights of its own manifests. */
async function startExample(name: string): Promise<void> {
  const program = join(folder, `${name}.mjs`);
  await run(process.execPath, [
    join(top, "test/support/bundle.mjs"),
    join(top, `src/library/examples/${name}/main.ts`),
    program,
  ]);
  const manifests = await run(process.execPath, [
    program,
    "manifests",
    "--image",
    "example.org/unused",
  ]);
  await applyText(
    manifests
      .split("---\n")
      .filter((object) => !/^kind: Deployment$/m.test(object))
      .join("---\n"),
  );
  await whenCrdsAreEstablished();
  const token = (await kubectl(["create", "token", name, "-n", `${name}-system`])).trim();
  const cluster = {
    server: `https://${host}:6443`,
    "certificate-authority": join(testCluster.state, "pki/apiserver.crt"),
  };
  const named = {
    clusters: [{ name, cluster }],
    users: [{ name, user: { token } }],
    contexts: [{ name, context: { cluster: name, user: name } }],
  };
  await writeFile(
    `${program}.kubeconfig`,
    JSON.stringify({ apiVersion: "v1", kind: "Config", "current-context": name, ...named }),
  );
  serve(process.execPath, program, "--kubeconfig", `${program}.kubeconfig`);
}

/** `eventually`, with the logs of operators and Jobs if it fails. */
async function soon<T>(what: string, attempt: () => Promise<T>, seconds = 90): Promise<T> {
  try {
    return await eventually(what, attempt, { seconds, everyMs: 1000 });
  } catch (error) {
    const pods = await kubectl([
      "logs",
      "--all-containers",
      "--ignore-errors",
      "--prefix",
      "-l",
      "job-name",
    ]).catch(String);
    throw new Error(
      `${String(error)}\n${await kubectl(["get", "pods"])}\n${pods}\n${output.slice(-4000)}`,
      { cause: error },
    );
  }
}

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "examples-"));
  await testCluster.up(1);
});

afterAll(async () => {
  const running = processes.filter(
    ({ exitCode, signalCode }) => exitCode === null && signalCode === null,
  );
  await Promise.all(running.map(async (child) => child.kill() && (await once(child, "exit"))));
  await testCluster.down();
  await rm(folder, { recursive: true });
});

describe("certificates", () => {
  const spec = {
    secretName: "web-tls",
    issuerName: "root",
    dnsNames: ["web.example.org", "*.web.example.org"],
  };

  /**
   * Has openssl check the Secret as a client and a server would, and returns the certificate's
   * serial number.
   */
  async function verify(hostname: string): Promise<string> {
    const { data = {} } = await getObject<Secret>("default", "secret", spec.secretName);
    for (const [name, value] of Object.entries(data))
      await writeFile(join(folder, name), atob(value));
    const ca = join(folder, "ca.crt");
    const certificate = join(folder, "tls.crt");
    const key = join(folder, "tls.key");
    await run("openssl", [
      "verify",
      "-x509_strict",
      "-purpose",
      "sslserver",
      "-verify_hostname",
      hostname,
      "-CAfile",
      ca,
      certificate,
    ]);
    expect(await run("openssl", ["x509", "-in", certificate, "-noout", "-pubkey"])).toBe(
      await run("openssl", ["pkey", "-in", key, "-pubout"]),
    );
    return run("openssl", ["x509", "-in", certificate, "-noout", "-serial"]);
  }

  beforeAll(() => startExample("certificates"));

  test("a Certificate waits for its Issuer, and then gets a certificate that openssl accepts", async () => {
    await applyObjects(Certificate.build({ name: "web" }, spec));
    await soon("it says what is missing", async () =>
      expect(await kubectl(["get", "certificates"])).toContain("Issuer root does not exist."),
    );
    await applyObjects(Issuer.build({ name: "root" }, {}));
    await soon("it is issued", () => verify("shop.web.example.org"));
    await expect(verify("other.example.org")).rejects.toThrow("hostname mismatch");
    await kubectl(["wait", "certificate/web", "--for=condition=Ready"]);
    await kubectl(["wait", "certificate/web", "--for=condition=Issuing=False"]);
  });

  test("it is issued again after a change, and renewed before it expires", async () => {
    await applyObjects(
      Certificate.build(
        { name: "web" },
        { ...spec, dnsNames: ["other.example.org"], durationSeconds: 60 },
      ),
    );
    const serial = await soon("it has the new name", () => verify("other.example.org"));
    const dateOf = async (flag: string) =>
      Date.parse(
        (await run("openssl", ["x509", "-in", join(folder, "tls.crt"), "-noout", flag])).replace(
          /^\w+=/,
          "",
        ),
      );
    const end = await dateOf("-enddate");
    await soon("it is renewed", async () =>
      expect(await verify("other.example.org")).not.toBe(serial),
    );
    expect(await dateOf("-startdate")).toBeLessThan(end);
  });

  test("its Secrets and its request are deleted with it", async () => {
    await kubectl(["delete", "certificate", "web"]);
    await soon("only the authority is left", async () =>
      expect(await kubectl(["get", "secrets,certificaterequests", "-o", "name"])).toBe(
        "secret/root-ca\n",
      ),
    );
  });
});

/**
 * The cluster reaches no public registry, so Debian's git and buildah stand in for the two images
 * of the Job.
 */
const standIn = `
  for program in $(command -v git buildah); do
    install -D "$program" "$0$program"
    for library in $(ldd "$program" | grep -o '/[^ ]*lib\\(gpgme\\|assuan\\|gpg-error\\|seccomp\\|devmapper\\)[^ ]*'); do
      install -D "$library" "$0/opt/lib/\${library##*/}"
    done
  done
  install -D /etc/containers/policy.json "$0/etc/containers/policy.json"
  # without this file, buildah ignores STORAGE_DRIVER
  printf '%s\\n' '[storage]' 'driver = "overlay"' 'runroot = "/run/containers/storage"' 'graphroot = "/var/lib/containers/storage"' \\
    > "$0/etc/containers/storage.conf"`;

describe("images", () => {
  const spec = {
    repository: `git://${host}/app`,
    destination: `${host}:5000/team/app`,
    insecure: true,
    intervalSeconds: 2,
  };
  const git = (...args: string[]) =>
    run("git", [
      "-C",
      join(folder, "app"),
      "-c",
      "user.name=test",
      "-c",
      "user.email=test@example.org",
      ...args,
    ]);
  const ask = (path: string, ...more: string[]) =>
    run("nsenter", [
      inCluster,
      "curl",
      "-fsS",
      "--noproxy",
      "*",
      ...more,
      `http://${host}:5000/v2/team/app/${path}`,
    ]);
  const readyOf = async (name: string) =>
    currentCondition(await getObject<Image>("default", "images", name), "Ready");

  async function commit(
    text: string,
    containerfile = "FROM scratch\nCOPY greeting /\n",
  ): Promise<string> {
    await writeFile(join(folder, "app/greeting"), text);
    await writeFile(join(folder, "app/Containerfile"), containerfile);
    await git("add", ".");
    await git("commit", "-m", text);
    return (await git("rev-parse", "HEAD")).trim();
  }

  /** The file in the image of a commit, when the Image is Ready with it. */
  async function greetingOf(revision: string): Promise<string> {
    const ready = { status: "True", message: `The registry has ${spec.destination}:${revision}.` };
    await soon(
      "the Image is Ready",
      async () => expect(await readyOf("app")).toMatchObject(ready),
      150,
    );
    const manifest = await ask(
      `manifests/${revision}`,
      "-H",
      "Accept: application/vnd.oci.image.manifest.v1+json",
    );
    const { layers } = JSON.parse(manifest) as { layers: { digest: string }[] };
    await ask(`blobs/${layers[0]?.digest}`, "-o", join(folder, "layer.tgz"));
    return run("tar", ["-xzOf", join(folder, "layer.tgz"), "greeting"]);
  }

  beforeAll(async () => {
    await installPackage("buildah");
    await installPackage("docker-registry");
    const layer = join(folder, "layer");
    const tar = join(folder, "builder.tar");
    const config = join(folder, "registry.yaml");
    await run("bash", ["-ec", standIn, layer]);
    const options = [
      "--base",
      join(testCluster.state, "images/ceph-sid.tar"),
      "--env",
      "LD_LIBRARY_PATH=/opt/lib",
    ];
    await run(join(top, "test/cluster/image"), [
      layer,
      tar,
      ...options,
      "--tag",
      gitImage,
      "--tag",
      buildahImage,
    ]);
    await testCluster.loadImage(tar);
    const storage = { filesystem: { rootdirectory: join(folder, "registry") } };
    await writeFile(
      config,
      JSON.stringify({
        version: "0.1",
        storage,
        http: { addr: `${host}:5000` },
        log: { level: "error", accesslog: { disabled: true } },
      }),
    );
    serve("docker-registry", "serve", config);
    await soon("the registry answers", () => ask("../../"), 30);
    await mkdir(join(folder, "app"));
    await git("init", "--initial-branch=main");
    serve(
      join((await git("--exec-path")).trim(), "git-daemon"),
      `--listen=${host}`,
      `--base-path=${folder}`,
      "--export-all",
      folder,
    );
    await startExample("images");
  });

  test("each commit gets an image", async () => {
    await applyObjects(Image.build({ name: "app" }, spec));
    await soon("it misses the branch", async () =>
      expect(await readyOf("app")).toMatchObject({ reason: "NoBranch" }),
    );
    expect(await greetingOf(await commit("Hello"))).toBe("Hello");
    const second = await commit("Good evening");
    expect(await greetingOf(second)).toBe("Good evening");
    await soon("the first Ensure is gone", async () =>
      expect(
        (await listObjects<Ensure>("default", "ensures")).map((ensure) => ensure.spec.revision),
      ).toEqual([second]),
    );
  });

  test("an image that exists is not built again", async () => {
    await applyObjects(Image.build({ name: "twin" }, spec));
    await soon("the Image is Ready", async () =>
      expect(await readyOf("twin")).toMatchObject({ status: "True" }),
    );
    expect(output).toContain("Build default/app-");
    expect(output).not.toContain("Build default/twin-");
    await kubectl(["delete", "images", "twin"]);
  });

  test("a failed build is reported, and deleting the Image leaves nothing", async () => {
    await commit("Broken", "FROM scratch\nCOPY missing /\n");
    await soon(
      "it reports the failure",
      async () => expect(await readyOf("app")).toMatchObject({ reason: "BuildFailed" }),
      150,
    );
    await kubectl(["delete", "images", "app"]);
    await soon("all is gone", async () =>
      expect(await kubectl(["get", "ensures,checks,builds,jobs,pods", "-o", "name"])).toBe(""),
    );
  });
});
