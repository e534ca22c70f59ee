import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parse, stringify } from "yaml";
import { listenOnLoopback } from "../../support/mock-proxies.ts";
import { eventually } from "./eventually.ts";
import { installPackage } from "./install-package.ts";
import { run } from "./run.ts";
import { testCluster } from "./test-cluster.ts";

/** HAProxy and nginx, one behind the other, in front of an API server. */
export interface Gateways {
  /** The path of a kubeconfig that leads through both. */
  readonly kubeconfig: string;
  readonly stop: () => Promise<void>;
}

/**
 * Starts both on loopback, in front of the server of a kubeconfig whose user has a token. HAProxy
 * closes a connection after 20 s of silence, as in kubeadm's guide, and nginx has its default
 * limits, such as 8 KiB for a URL. A new test cluster has a new token, and so needs new gateways.
 */
export async function startGateways(direct = testCluster.kubeconfig): Promise<Gateways> {
  await installPackage("nginx");
  await installPackage("haproxy");
  const folder = await mkdtemp(join(tmpdir(), "jackdaw-gateways-"));
  const kubeconfig = join(folder, "kubeconfig");
  const certificate = join(folder, "tls.crt");
  const subject = ["-subj", "/CN=gateway", "-addext", "subjectAltName=IP:127.0.0.1"];
  await run("openssl", [
    "req",
    "-x509",
    "-newkey",
    "rsa:2048",
    "-nodes",
    ...subject,
    "-keyout",
    `${folder}/tls.key`,
    "-out",
    certificate,
  ]);
  const free = await listenOnLoopback(createServer());
  await free.close();
  const config = parse(await readFile(direct, "utf8")) as {
    clusters: [{ cluster: { server: string; "certificate-authority"?: string } }];
  };
  await writeFile(`${folder}/nginx.conf`, nginxConfig(folder, config.clusters[0].cluster.server));
  await writeFile(`${folder}/haproxy.cfg`, haproxyConfig(folder, free.port));
  const server = `https://127.0.0.1:${free.port}`;
  config.clusters[0].cluster = { server, "certificate-authority": certificate };
  await writeFile(kubeconfig, stringify(config), { mode: 0o600 });

  const children = [
    spawn("nginx", ["-e", "stderr", "-c", `${folder}/nginx.conf`], {
      stdio: ["ignore", "ignore", "inherit"],
    }),
    spawn("haproxy", ["-db", "-f", `${folder}/haproxy.cfg`], {
      stdio: ["ignore", "ignore", "inherit"],
    }),
  ];
  const ended = Promise.all(children.map((child) => once(child, "close")));
  const stop = async () => {
    for (const child of children) child.kill("SIGKILL");
    await ended;
    await rm(folder, { recursive: true });
  };
  try {
    await eventually("the gateways answer", () =>
      run("curl", ["--silent", "--show-error", "--cacert", certificate, `${server}/version`]),
    );
  } catch (error) {
    await stop();
    throw error;
  }
  return { kubeconfig, stop };
}

const haproxyConfig = (folder: string, port: number) => `
global
  maxconn 200
listen api
  mode tcp
  bind 127.0.0.1:${port}
  timeout connect 5s
  timeout client 20s
  timeout server 20s
  server nginx unix@${folder}/nginx.sock
`;

const nginxConfig = (folder: string, server: string) => `
daemon off;
master_process off;
pid ${folder}/nginx.pid;
error_log stderr crit;
events {}
http {
  access_log off;
  client_body_temp_path ${folder}/bodies;
  map $http_upgrade $connection_header { default upgrade; "" close; }
  server {
    listen unix:${folder}/nginx.sock ssl;
    ssl_certificate ${folder}/tls.crt;
    ssl_certificate_key ${folder}/tls.key;
    location / {
      proxy_pass ${server};
      proxy_ssl_protocols TLSv1.2 TLSv1.3;
      proxy_http_version 1.1;
      proxy_buffering off;
      proxy_set_header Upgrade $http_upgrade;
      proxy_set_header Connection $connection_header;
    }
  }
}
`;
