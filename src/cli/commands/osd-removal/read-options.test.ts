import { describe, expect, test } from "@jest/globals";
import { readFlags } from "../../frame/read-flags.ts";
import { commands } from "../index.ts";
import { readRemovalOptions, secretFile } from "./read-options.ts";

const flags = (args: readonly string[]) => readFlags(commands["ceph osd remove"], args).flags;
const mons = { ROOK_MON_ENDPOINTS: "a=10.0.0.1:6789,b=10.0.0.2:6789" };
const monHost = "[v2:10.0.0.1:3300,v1:10.0.0.1:6789],[v2:10.0.0.2:3300,v1:10.0.0.2:6789]";

describe("the options of rook ceph osd remove", () => {
  test("come from the kubectl plugin: the key is in a variable", () => {
    const env = {
      ...mons,
      ROOK_CEPH_USERNAME: "client.admin",
      ROOK_CEPH_SECRET: "AQ==",
      ROOK_CONFIG_DIR: "/var/lib/rook",
    };

    expect(
      readRemovalOptions(
        flags(["--osd-ids=0,3", "--force-osd-removal=false"]),
        env,
        () => undefined,
      ),
    ).toEqual({
      ids: [0, 3],
      force: false,
      identity: { namespace: "rook-ceph", fsid: "", monHost, user: "client.admin", key: "AQ==" },
    });
  });

  test("come from Rook's Job: the key is in a file", () => {
    const args = ["--preserve-pvc", "false", "--force-osd-removal", "true", "--osd-ids", "7"];
    const read = (path: string) => (path === secretFile ? "AQ==\n" : undefined);

    expect(
      readRemovalOptions(flags(args), { ...mons, POD_NAMESPACE: "storage", ROOK_FSID: "f1" }, read),
    ).toMatchObject({
      ids: [7],
      force: true,
      identity: { namespace: "storage", fsid: "f1", key: "AQ==" },
    });
  });

  test("force only with the values with which Rook does", () => {
    const forces = (value: string) =>
      readRemovalOptions(flags(["--osd-ids=0", `--force-osd-removal=${value}`]), mons, () => "AQ==")
        .force;

    expect(["true", "True", "T", "1", "tRUE", " true", "yes", "false", "0"].filter(forces)).toEqual(
      ["true", "True", "T", "1"],
    );
  });

  test("contain each mon address once, which librados requires", () => {
    const env = {
      ROOK_MON_ENDPOINTS: `${mons.ROOK_MON_ENDPOINTS},d=10.0.0.2:6789`,
      ROOK_CEPH_SECRET: "AQ==",
    };
    expect(readRemovalOptions(flags(["--osd-ids=0"]), env, () => undefined).identity.monHost).toBe(
      monHost,
    );
  });

  test.each([
    [
      ["--osd-ids", "<OSD-IDs>"],
      mons,
      '--osd-ids contains "<OSD-IDs>"; it must be a list of numbers, such as 0,3',
    ],
    [[], mons, '--osd-ids contains ""'],
    [["--osd-ids", "1"], {}, "ROOK_MON_ENDPOINTS lists no mon"],
    [["--osd-ids", "1"], mons, "there is no key of the admin"],
    [["--all"], mons, 'unknown argument "--all"'],
  ])("are refused: %j", (args, env, message) => {
    expect(() => readRemovalOptions(flags(args), env, () => undefined)).toThrow(message);
  });
});
