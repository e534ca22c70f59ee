import { run } from "./run.ts";

/**
 * Installs a Debian package with a program of the same name, unless the program is there. For
 * programs that only a few long tests need.
 */
export async function installPackage(
  name:
    | "buildah"
    | "chromium"
    | "docker-registry"
    | "haproxy"
    | "ipset"
    | "nginx"
    | "prometheus"
    | "prometheus-alertmanager"
    | "rclone"
    | "restic",
): Promise<void> {
  await run(
    "bash",
    [
      "-c",
      `command -v ${name} || { apt-get update && apt-get install -y --no-install-recommends ${name}; }`,
    ],
    {
      seconds: 300,
    },
  );
}
