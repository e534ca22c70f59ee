import {
  type CephNVMeOFGateway,
  poolOf,
  portsOf,
} from "../../api/ceph-nvmeof-gateway/ceph-nvmeof-gateway.ts";
import { gatewayName } from "./daemon-type.ts";

/** Options by section. */
export type Sections = Readonly<Record<string, Readonly<Record<string, string | number>>>>;

/** Where a gateway has the files that `configure.sh` writes. */
export const confFolder = "/etc/ceph";

/**
 * The sections of an INI file; the number of the first line that is no section, option or comment.
 */
export function parseSections(text: string): Sections | number {
  const sections = new Map<string, Map<string, string>>();
  let options: Map<string, string> | undefined;
  for (const [index, line] of text.split("\n").entries()) {
    const [, section, name, value = ""] =
      /^(?:\[([\w.-]+)\]$|([\w.-]+)\s*[=:](.*))/.exec(line.trim()) ?? [];
    if (section !== undefined) options = sections.getOrInsert(section, new Map());
    else if (name !== undefined && options !== undefined) options.set(name, value.trim());
    else if (!/^\s*(?:[#;]|$)/.test(line)) return index + 1;
  }
  return Object.fromEntries(
    [...sections].map(([section, each]) => [section, Object.fromEntries(each)]),
  );
}

/** The values with which Rook's gateways run. */
function defaultsOf(object: CephNVMeOFGateway): Sections {
  const ports = portsOf(object);
  return {
    gateway: {
      addr: "@@POD_IP@@",
      port: ports.gateway,
      enable_auth: "False",
      enable_monitor_client: "True",
      enable_spdk_discovery_controller: "False",
      encryption_key: "/etc/ceph/encryption.key",
      max_gws_in_grp: 16,
      max_ns_to_change_lb_grp: 8,
      rebalance_period_sec: 7,
      state_update_interval_sec: 5,
      state_update_notify: "True",
      state_update_timeout_in_msec: 2000,
      verify_listener_ip: "False",
    },
    discovery: { addr: "0.0.0.0", port: ports.discovery },
    monitor: { port: ports.monitor },
    mtls: {
      client_cert: "./client.crt",
      client_key: "./client.key",
      server_cert: "./server.crt",
      server_key: "./server.key",
    },
    spdk: {
      bdevs_per_cluster: 32,
      mem_size: 4096,
      rpc_socket: "/var/tmp/spdk.sock",
      tgt_path: "/usr/local/bin/nvmf_tgt",
      timeout: "60.0",
    },
  };
}

/**
 * The configuration of a gateway: `base` or the defaults, then `nvmeofConfig`, then what must match
 * its entry in the mons and its key. Its Pod replaces `@@POD_IP@@`.
 */
export function gatewayConf(
  object: CephNVMeOFGateway,
  id: string,
  base = defaultsOf(object),
): string {
  const { group, nvmeofConfig = {} } = object.spec;
  const identity = {
    gateway: { name: gatewayName(id), group },
    ceph: { id: `nvmeof.${id}`, pool: poolOf(object), config_file: `${confFolder}/ceph.conf` },
  };
  // a gateway opens only the listeners with its host name, which would be that of its Pod or node
  const host = { gateway: { override_hostname: gatewayName(id) } };
  const sections = Map.groupBy(
    [host, base, nvmeofConfig, identity].flatMap((layer: Sections) => Object.entries(layer)),
    ([section]) => section,
  );
  const texts = [...sections].map(([section, layers]) => {
    const given = layers.flatMap(([, each]) => Object.entries(each));
    // the gateway ignores the letter case of options, and does not start if it finds one twice
    const options = new Map(
      given.map(([name, value]) => [name.toLowerCase(), `${name} = ${value}\n`]),
    );
    return `[${section}]\n${[...options.values()].join("")}`;
  });
  return texts
    .join("\n")
    .replaceAll("@@POD_NAME@@", gatewayName(id))
    .replaceAll("@@ANA_GROUP@@", group);
}
