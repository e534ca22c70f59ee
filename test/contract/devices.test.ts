import { beforeAll, describe } from "@jest/globals";
import { type DeviceSubject, deviceContract, deviceId } from "./device-contract.ts";
import { healthWorld } from "./health-world.ts";

describe("the disks of the simulated Ceph:", () => {
  let subject: DeviceSubject;
  beforeAll(async () => {
    const world = await healthWorld();
    const change = async (fields: object) =>
      Object.assign(world.ceph.state()?.osds.get(0) ?? {}, fields);
    const disk = { name: "sdb", id: deviceId };
    await change({ disk });
    subject = {
      world,
      ceph: world.ceph.admin(),
      storeWear: (percent) => change({ disk: { ...disk, wear: percent / 100 } }),
      write: () => change({ latencyMs: 3 }),
      soon: (check) => check(),
    };
  });

  deviceContract(() => subject);
});
