import { describe, expect, test } from "@jest/globals";
import type { CephClusterSpec } from "./ceph-cluster.ts";
import { unmetOsdDemands } from "./unmet-demands.ts";

describe("unsupported demands on OSDs", () => {
  const demandsOf = (encryptedDevice: string) => unmetOsdDemands({ storage: { config: { encryptedDevice } } });

  test.each(["True", "TRUE", "yes", "1", "true ", "on", "enabled", "luks"])("encryptedDevice: %j asks for encryption", (value) => {
    expect(demandsOf(value)).toMatchObject([{ type: "encryptedOsds", value }]);
  });

  test.each(["", "False", "no", "0", "false ", "off"])("encryptedDevice: %j does not", (value) => {
    expect(demandsOf(value)).toEqual([]);
  });

  test.each<[string, CephClusterSpec["storage"], string[]]>([
    ["nothing", undefined, []],
    ["what is switched off", { config: { encryptedDevice: "false", metadataDevice: "", osdsPerDevice: "1" } }, []],
    ["all OSDs", { config: { encryptedDevice: "true" } }, ["encryptedOsds storage.config.encryptedDevice everywhere"]],
    ["several a device", { config: { osdsPerDevice: "4" } }, []],
    [
      "those of a node",
      { nodes: [{ name: "a" }, { name: "b", config: { metadataDevice: "nvme0n1" } }] },
      ['metadataDevice storage.nodes[1].config.metadataDevice {"node":"b"}'],
    ],
    [
      "one of a node",
      { nodes: [{ name: "a", devices: [{ name: "sdb" }, { name: "sdc", config: { encryptedDevice: "true" } }] }] },
      ['encryptedOsds storage.nodes[0].devices[1].config.encryptedDevice {"node":"a"}'],
    ],
    [
      "all but a node that says otherwise",
      { config: { encryptedDevice: "true" }, nodes: [{ name: "a" }, { name: "b", config: { encryptedDevice: "false" } }] },
      ['encryptedOsds storage.config.encryptedDevice {"node":"a"}'],
    ],
    [
      "a node, but for a device that says otherwise",
      {
        nodes: [
          { name: "a", config: { metadataDevice: "sdz" }, devices: [{ name: "sdb", config: { metadataDevice: "" } }] },
          { name: "b", config: { metadataDevice: "sdz" }, devices: [{ name: "sdb" }, { name: "sdc" }] },
        ],
      },
      ['metadataDevice storage.nodes[1].config.metadataDevice {"node":"b"}'],
    ],
    [
      "encryption on a node whose other settings useAllNodes overrides",
      { useAllNodes: true, nodes: [{ name: "a", config: { encryptedDevice: "true", metadataDevice: "sdz" } }] },
      ['encryptedOsds storage.nodes[0].config.encryptedDevice {"node":"a"}'],
    ],
    [
      "also a node whose own value is empty",
      { config: { encryptedDevice: "true" }, nodes: [{ name: "a", config: { encryptedDevice: "" } }] },
      ['encryptedOsds storage.config.encryptedDevice {"node":"a"}'],
    ],
    ["a key in another case", { config: { EncryptedDevice: "true" } }, ["encryptedOsds storage.config.EncryptedDevice everywhere"]],
    [
      "those on claims",
      { storageClassDeviceSets: [{ name: "set1", count: 3, volumeClaimTemplates: [] }] },
      ["deviceSets storage.storageClassDeviceSets claims"],
    ],
  ])("%s", (_name, storage, demands) => {
    expect(
      unmetOsdDemands({ storage }).map(
        ({ type, field, where }) => `${type} ${field} ${typeof where === "string" ? where : JSON.stringify(where)}`,
      ),
    ).toEqual(demands);
  });
});
