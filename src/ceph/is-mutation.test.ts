import { readdirSync, readFileSync } from "node:fs";
import { expect, test } from "@jest/globals";
import { isMutation } from "./is-mutation.ts";

// A new command belongs in one of these lists. A plan sends the first ones to Ceph, and only records the others.
const reading = [
  "auth get",
  "config dump",
  "config help",
  "config-key exists",
  "dashboard ac-user-show",
  "df",
  "fs dump",
  "fs pin get",
  "fs subvolume ls",
  "fs subvolume snapshot ls",
  "fs subvolumegroup info",
  "fs subvolumegroup ls",
  "getomap",
  "mds metadata",
  "mds ok-to-stop",
  "mgr dump",
  "mgr module ls",
  "mgr stat",
  "mon dump",
  "mon ok-to-stop",
  "osd crush class ls",
  "osd crush dump",
  "osd crush rule dump",
  "osd df",
  "osd dump",
  "osd erasure-code-profile get",
  "osd map",
  "osd ok-to-stop",
  "osd pool get",
  "osd pool ls",
  "osd safe-to-destroy",
  "osd tree",
  "pg dump_stuck",
  "quorum_status",
  "sessions",
  "status",
  "versions",
];
const changing = [
  "auth caps",
  "auth get-or-create",
  "auth import",
  "auth rm",
  "config rm",
  "config set",
  "crush rule create-two-step",
  "dashboard ac-user-create",
  "dashboard ac-user-set-password",
  "dashboard create-self-signed-cert",
  "fs add_data_pool",
  "fs fail",
  "fs flag set",
  "fs new",
  "fs rm",
  "fs set",
  "fs subvolume rm",
  "fs subvolume snapshot rm",
  "fs subvolumegroup create",
  "fs subvolumegroup pin",
  "fs subvolumegroup resize",
  "fs subvolumegroup rm",
  "health mute",
  "health unmute",
  "mgr module disable",
  "mgr module enable",
  "mon rm",
  "mon set",
  "mon set-addrs",
  "nfs config create",
  "nfs config exclude",
  "nfs grace remove",
  "osd crush reweight",
  "osd crush rm",
  "osd crush rm-device-class",
  "osd crush rule create-replicated",
  "osd crush rule rm",
  "osd crush set-device-class",
  "osd erasure-code-profile rm",
  "osd erasure-code-profile set",
  "osd out",
  "osd pool application enable",
  "osd pool create",
  "osd pool delete",
  "osd pool set",
  "osd pool set-quota",
  "osd purge-actual",
  "osd require-osd-release",
  "osd set-${name}-ratio",
  "osd set-group",
  "osd unset-group",
  "rados rm",
  "rbd group rm",
  "rbd namespace create",
  "rbd namespace remove",
  "rbd snap rm",
  "rbd task add remove",
  "rbd task add trash remove",
];

/** The names of all commands that the operator sends, in order. */
function sentCommands(): string[] {
  const folder = new URL("./commands/", import.meta.url);
  const sources = readdirSync(folder).filter((name) => !name.endsWith(".test.ts"));
  const found = sources.flatMap((name) => [...readFileSync(new URL(name, folder), "utf8").matchAll(/\bprefix: ["`]([^"`]+)["`]/g)]);
  return [...new Set(found.map(([, prefix = ""]) => prefix))].sort();
}

test("each command that the operator sends either reads or changes", () => {
  const sent = sentCommands();

  expect(sent.filter((prefix) => !isMutation({ prefix }))).toEqual(reading);
  expect(sent.filter((prefix) => isMutation({ prefix }))).toEqual(changing);
});
