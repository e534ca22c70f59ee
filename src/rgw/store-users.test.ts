import { expect, test } from "@jest/globals";
import { objectOf } from "../../test/support/store-objects.ts";
import { CephObjectStore } from "../api/ceph-object-store/ceph-object-store.ts";
import type { Ceph, S3Keys } from "../ceph/ceph.ts";
import { permitted } from "../ceph/permit.ts";
import { revokeKeys } from "./store-users.ts";

const gateway = {
  store: "east",
  url: "http://east",
  keys: { accessKey: "admin", secretKey: "admin" },
};
const given = { accessKey: "OLD", secretKey: "known" };

test.each<CephObjectStore["spec"]>([
  { zone: { name: "east" } },
  { gateway: { externalRgwEndpoints: [{ ip: "192.0.2.1" }] } },
])(
  "a key that is revoked in the store %j no longer works at the master zone, which is changed only once for each holder",
  async (spec) => {
    const atMaster: S3Keys[] = [given];
    // like RGW, it forwards changes of the user, and no request for `?key`
    const command = (sent: Parameters<Ceph["command"]>[0]) => {
      if (sent["key"] === undefined)
        atMaster.unshift({
          accessKey: String(sent["access-key"]),
          secretKey: String(sent["secret-key"]),
        });
      return Promise.resolve("");
    };
    const permit = permitted({
      command: command as Ceph["command"],
      close: () => Promise.resolve(),
    });
    const revoke = (holder: string) =>
      revokeKeys(
        permit,
        { store: objectOf(CephObjectStore, "east", spec), gateway },
        { uid: "ann", keys: atMaster.slice(0, 1), holder },
      );

    for (const holder of ["first", "first", "heir"]) await revoke(holder);

    expect(atMaster.map(({ accessKey }) => accessKey)).toEqual(["OLD", "OLD", "OLD"]);
    expect(new Set(atMaster.map(({ secretKey }) => secretKey)).size).toBe(3);
  },
);
