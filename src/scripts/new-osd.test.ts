import { describe, expect, test } from "@jest/globals";
import { hasPython } from "../../test/support/has-python.ts";
import { onFiles } from "../../test/support/on-files.ts";

const withPython = hasPython ? describe : describe.skip; // without python3 the scripts cannot run

/** A destroyed OSD in `osd tree`. */
const place = (id: number, deviceClass: string, gib: number) => ({
  id,
  name: `osd.${id}`,
  status: "destroyed",
  device_class: deviceClass,
  crush_weight: gib / 1024,
});

withPython("a hard disk of 512 GiB that takes the id of a destroyed OSD", () => {
  const reclassed = (name: string) =>
    `osd crush rm-device-class, osd crush set-device-class ${name}`;

  test.each([
    ["takes one of its class", [place(1, "ssd", 512), place(2, "hdd", 400)], "", "osd new 2"],
    [
      "takes one of the class that the spec requests",
      [place(1, "hdd", 512), place(2, "cold", 400)],
      "cold",
      "osd new 2",
    ],
    [
      "takes the one with the nearest weight",
      [place(1, "hdd", 100), place(2, "hdd", 500)],
      "",
      "osd new 2",
    ],
    [
      "keeps no weight above its size",
      [place(1, "hdd", 4000)],
      "",
      "osd new 1, osd crush reweight 0.5000",
    ],
    [
      "gets the class that the spec requests",
      [place(1, "hdd", 512)],
      "cold",
      `osd new 1, ${reclassed("cold")}`,
    ],
    [
      "does not keep the class of another kind of disk",
      [place(1, "ssd", 100)],
      "",
      `osd new 1, ${reclassed("hdd")}`,
    ],
    ["keeps the class of a disk like itself", [place(1, "ssd", 512)], "", "osd new 1"],
    ["keeps a user's own class", [place(1, "cold", 100)], "", "osd new 1"],
  ])("%s", (_, tree, deviceClass, expected) => {
    const run = `
device, Cluster.tree = disk(gib=512), WANTED["tree"]
device.sys = folder.name
os.mkdir(device.sys + "/queue")
with open(device.sys + "/queue/rotational", "w") as file:
    file.write("1")
new_osd(Cluster(), [], OURS, secrets_of("key", WANTED["deviceClass"]), [device])
print(*sent, sep=", ")`;
    expect(onFiles("new_osd", run, { tree, deviceClass, reuse: [1, 2] })).toBe(expected);
  });
});
