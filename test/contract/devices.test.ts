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
    const smartSamples: Record<string, object> = {};
    subject = {
      world,
      ceph: world.ceph.admin(),
      storeWear: (percent) => change({ disk: { ...disk, wear: percent / 100 } }),
      storeVerdict: (passed) => {
        const day = Object.keys(smartSamples).length + 1;
        smartSamples[`2026010${day}-000000`] = { smart_status: { passed } };
        return change({ smartSamples });
      },
      write: () => change({ latencyMs: 3 }),
      soon: (check) => check(),
    };
  });

  deviceContract(() => subject);
});
