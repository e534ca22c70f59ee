import type { WhyNotCase } from "../why-not-case.ts";
import { changeSpec, fewDaemons, taint } from "./plant.ts";

const mayGoAnywhere = [{ operator: "Exists" as const }];
const longNames = Array.from({ length: 600 }, (_, index) => ({
  fullpath: `/dev/disk/by-id/${"x".repeat(200)}${index}`,
}));
const usual = { storage: { useAllNodes: true, useAllDevices: true } };

/** Causes that lie in what the spec selects. */
export const selectionCases: readonly WhyNotCase[] = [
  {
    cause: "a filter that no device matches",
    reason: "NoUsableDevices",
    message:
      "Starting OSDs: no device can be used; no device of <node> matches <field> <value>; correct it, or add a disk and delete Job rook-ceph-osd-prepare-<node>",
    isThereBefore: true,
    spec: { ...fewDaemons, storage: { useAllNodes: true, deviceFilter: "^nvme" } },
    plant: () => {},
    cure: (world) => changeSpec(world, usual),
    values: { node: "node1", field: "deviceFilter", value: "^nvme" },
  },
  {
    cause: "a loop device that devices does not name",
    reason: "NoUsableDevices",
    message:
      "Starting OSDs: no device can be used; <node> <device> (also <others>) is a loop device that devices does not name; name it in devices, for tests only",
    isThereBefore: true,
    disks: () => "loop0",
    spec: { ...fewDaemons, storage: { useAllNodes: true, deviceFilter: "^loop" } },
    plant: () => {},
    cure: (world) =>
      changeSpec(world, {
        storage: {
          useAllNodes: false,
          nodes: [1, 2, 3].map((n) => ({ name: `node${n}`, devices: [{ name: "loop0" }] })),
        },
      }),
    values: { node: "node1", device: "/dev/loop0" },
  },
  {
    cause: "useAllNodes without a usable node",
    reason: "NoUsableDevices",
    message:
      "Starting OSDs: no device can be used; storage.useAllNodes is true, but none of <count> nodes takes OSDs; <node> (also <others>) has an untolerated taint: <taint>; tolerate it in placement.osd.tolerations, or remove it",
    isThereBefore: true,
    spec: {
      ...fewDaemons,
      ...usual,
      placement: { mon: { tolerations: mayGoAnywhere }, mgr: { tolerations: mayGoAnywhere } },
    },
    plant: (world) => {
      const ends = ["node1", "node2", "node3"].map((node) => taint(world, node, "dedicated"));
      return () => ends.forEach((end) => end());
    },
    values: { count: "3", node: "node1" },
  },
  {
    cause: "useAllDevices without nodes",
    reason: "NoUsableDevices",
    message:
      "Starting OSDs: no device can be used; storage.<field> is <value>, but storage selects no nodes; set storage.useAllNodes to true, or name nodes in storage.nodes",
    isThereBefore: true,
    spec: { ...fewDaemons, storage: { useAllDevices: true } },
    plant: () => {},
    cure: (world) => changeSpec(world, usual),
    values: { field: "useAllDevices", value: "true" },
  },
  {
    cause: "a selection that is too large for a Job",
    reason: "DevicesRefused",
    message:
      "the operator cannot inspect <node>: devices needs <bytes> bytes in a variable of the Job, and Linux allows 131,064; list fewer devices, or use devicePathFilter",
    isThereBefore: true,
    spec: { ...fewDaemons, storage: { nodes: [{ name: "node1", devices: longNames }] } },
    plant: () => {},
    cure: (world) =>
      changeSpec(world, {
        storage: {
          nodes: [1, 2, 3].map((n) => ({ name: `node${n}`, devices: [{ name: "sdb" }] })),
        },
      }),
    values: { node: "node1" },
  },
  {
    cause: "an unknown name in storage.nodes",
    reason: "DevicesRefused",
    message:
      "Starting OSDs: 2 of at least 3 up; storage.nodes names <name>, but no node has this name, or this value in its label kubernetes.io/hostname; correct the name, or add the node",
    isThereBefore: true,
    spec: {
      ...fewDaemons,
      storage: {
        nodes: ["node1", "node2", "nodeX"].map((name) => ({ name, devices: [{ name: "sdb" }] })),
      },
    },
    plant: () => {},
    cure: (world) =>
      changeSpec(world, {
        storage: {
          nodes: ["node1", "node2", "node3"].map((name) => ({ name, devices: [{ name: "sdb" }] })),
        },
      }),
    values: { name: "nodeX" },
  },
];
