import { expect, test } from "@jest/globals";
import type { ConfigSetting } from "../../ceph/commands/config.ts";
import { leftOver } from "./leftovers.ts";

const tlsIn = (folder: string) =>
  Object.entries({
    crt_file: `${folder}/tls.crt`,
    key_file: `${folder}/tls.key`,
    ssl: "true",
    ssl_server_port: "9284",
  }).map(
    ([name, value]) =>
      ({ section: "mgr", mask: "", name: `mgr/prometheus/${name}`, value }) as ConfigSetting,
  );
const removed = (options: readonly ConfigSetting[]) =>
  leftOver([], options, { hasExporters: false });

test("the options of Rook's metricsTLS go, the paths last", () => {
  const options = tlsIn("/etc/ceph/metrics-tls");
  const paths = options.slice(0, 2);

  expect(removed(options)).toEqual(options.slice(2));
  expect(removed(paths)).toEqual(paths);
});

test("a user's own options for HTTPS stay", () => {
  expect(removed(tlsIn("/etc/mine"))).toEqual([]);
});
