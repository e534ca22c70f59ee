import { createHash } from "node:crypto";
import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { createServer, type IncomingMessage } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { runBytes } from "./run.ts";

interface Content {
  readonly mediaType: string;
  readonly body: Buffer;
}

/** Serves Git repositories and an OCI registry for charts, read-only, by HTTP on loopback. */
export interface SourceServer {
  /** `127.0.0.1:PORT`. */
  readonly address: string;
  /** Serves the archive of a chart as `oci://ADDRESS/NAME:TAG`. */
  readonly addChart: (name: string, tag: string, archive: string) => Promise<void>;
  readonly stop: () => Promise<void>;
}

export const chartMediaType = "application/vnd.cncf.helm.chart.content.v1.tar+gzip";

const digestOf = (body: Buffer) => `sha256:${createHash("sha256").update(body).digest("hex")}`;

const json = (mediaType: string, value: object): Content => ({
  mediaType,
  body: Buffer.from(JSON.stringify(value)),
});

/** Each Git repository `NAME` in the folder has the address `http://ADDRESS/NAME`. */
export async function startSourceServer(folder: string): Promise<SourceServer> {
  const registry = new Map([["/v2/", json("application/json", {})]]);
  const answer = async (request: IncomingMessage) =>
    registry.get(request.url ?? "") ?? (await answerGit(folder, request));
  const server = createServer((request, response) => {
    answer(request).then(
      ({ mediaType, body }) => {
        response.setHeader("Content-Type", mediaType);
        response.setHeader("Content-Length", body.length);
        response.setHeader("Docker-Content-Digest", digestOf(body));
        return response.end(body);
      },
      (error: unknown) => response.writeHead(404).end(String(error)),
    );
  });
  await once(server.listen(0, "127.0.0.1"), "listening");

  return {
    address: `127.0.0.1:${(server.address() as AddressInfo).port}`,
    async addChart(name, tag, archive) {
      const addBlob = (blob: Content) => {
        const digest = digestOf(blob.body);
        registry.set(`/v2/${name}/blobs/${digest}`, blob);
        return { mediaType: blob.mediaType, digest, size: blob.body.length };
      };
      const manifest = json("application/vnd.oci.image.manifest.v1+json", {
        schemaVersion: 2,
        config: addBlob(json("application/vnd.cncf.helm.config.v1+json", {})),
        layers: [addBlob({ mediaType: chartMediaType, body: await readFile(archive) })],
      });
      for (const reference of [tag, digestOf(manifest.body)])
        registry.set(`/v2/${name}/manifests/${reference}`, manifest);
    },
    async stop() {
      server.closeAllConnections();
      await once(server.close(), "close");
    },
  };
}

/** Answers the two requests of a clone in Git's smart protocol, and rejects all others. */
async function answerGit(folder: string, request: IncomingMessage): Promise<Content> {
  const [, name] =
    /^\/(\w+)\/(?:info\/refs\?service=)?git-upload-pack$/.exec(request.url ?? "") ?? [];
  if (name === undefined) throw new Error("there is no such source");
  const command = ["upload-pack", "--stateless-rpc", join(folder, name)];
  if (request.method === "POST")
    return {
      mediaType: "application/x-git-upload-pack-result",
      body: await runBytes("git", command, { input: await buffer(request) }),
    };
  const references = await runBytes("git", [...command, "--advertise-refs"]);
  return {
    mediaType: "application/x-git-upload-pack-advertisement",
    body: Buffer.concat([Buffer.from("001e# service=git-upload-pack\n0000"), references]),
  };
}
