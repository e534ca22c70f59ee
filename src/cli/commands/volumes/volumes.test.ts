import { describe, expect, test } from "@jest/globals";
import {
  block,
  cephWith,
  classOf,
  name,
  observe,
  other,
  outcomeOf,
  planOf,
  type Scene,
  secret,
  teamId,
  usualClasses,
  uuid,
  volumeName,
} from "../../../../test/support/volume-scene.ts";
import { type VolumeAttachment } from "../../../library/kube/index.ts";
import type { Ceph } from "../../../operator/ceph/ceph.ts";
import { CephError } from "../../../operator/ceph/ceph-error.ts";
import type { RbdImage } from "../../../operator/ceph/commands/csi-volumes.ts";
import { plainScreen } from "../../frame/terminal.ts";
import { explainVolumePlan } from "./explain.ts";
import { formatVolumes, volumeRows } from "./list.ts";
import { formatPlace } from "./observe.ts";
import { accessFlag, readPairs } from "./run.ts";

const specOf = async (scene: Scene) => (await planOf(scene)).volumes[0]?.spec;

describe("the PersistentVolume", () => {
  test("of an image is that of the provisioner, with Retain, and reserved for its claim", async () => {
    const { volumes } = await planOf({ stored: [{ place: "images/team" }] });

    expect(volumes.map(({ metadata, spec }) => ({ name: metadata.name, ...spec }))).toEqual([
      {
        name: volumeName,
        claimRef: {
          apiVersion: "v1",
          kind: "PersistentVolumeClaim",
          namespace: "apps",
          name: "data",
        },
        persistentVolumeReclaimPolicy: "Retain",
        storageClassName: "team",
        capacity: { storage: "1Gi" },
        accessModes: ["ReadWriteOnce"],
        volumeMode: "Filesystem",
        csi: {
          driver: "rook-ceph.rbd.csi.ceph.com",
          volumeHandle:
            "0001-0020-f996dd16ada65060cb37a600c01f4854-0000000000000005-7e569273-67c6-48ae-8afd-797060699e65",
          fsType: "ext4",
          volumeAttributes: {
            clusterID: teamId,
            imageFeatures: "layering",
            imageName: name,
            journalPool: "images",
            pool: "images",
            radosNamespace: "team",
          },
          controllerExpandSecretRef: secret("rook-csi-rbd-provisioner"),
          nodeStageSecretRef: secret("rook-csi-rbd-node"),
        },
      },
    ]);
  });

  test("of a subvolume has the id of its file system, and serves claims for one node and for many", async () => {
    expect(await specOf({ stored: [{ place: "shared/csi" }] })).toMatchObject({
      storageClassName: "files",
      capacity: { storage: "2Gi" },
      accessModes: ["ReadWriteMany", "ReadWriteOnce"],
      csi: {
        volumeHandle: `0001-0009-rook-ceph-0000000000000001-${uuid}`,
        volumeAttributes: {
          fsName: "shared",
          pool: "data",
          subvolumeName: name,
          subvolumePath: `/volumes/csi/${name}/x`,
        },
      },
    });
  });

  test("of an exported subvolume is one of the NFS driver", async () => {
    const classes = [
      ...usualClasses,
      classOf("nfs", "nfs", { fsName: "shared", nfsCluster: "my-nfs" }),
    ];
    const spec = await specOf({
      stored: [{ place: "shared/csi", journal: { "csi.nfs.cluster": "my-nfs" } }],
      classes,
    });

    expect([spec?.csi?.driver, spec?.csi?.volumeAttributes?.["share"]]).toEqual([
      "rook-ceph.nfs.csi.ceph.com",
      `/${spec?.csi?.volumeHandle}`,
    ]);
  });

  test("has the class and access modes of a claim that exists, and its UID only if the claim names it", async () => {
    const claim = { storageClassName: "second", accessModes: ["ReadWriteOncePod"] };
    const classes = [
      block("block"),
      block("second", { "csi.storage.k8s.io/node-stage-secret-name": `of-\${pvc.name}` }),
    ];
    const waiting = await specOf({ claim, classes });
    const lost = await specOf({ claim: { volumeName }, stored: [{ metadata: {} }] });

    expect(waiting).toMatchObject({ ...claim, csi: { nodeStageSecretRef: secret("of-data") } });
    expect([waiting?.claimRef?.uid, lost?.claimRef?.uid]).toEqual([undefined, "new"]);
  });

  test("gets the class with its data pool, and the user hears of classes that fit equally", async () => {
    const classes = [
      block("a"),
      block("b", { dataPool: "bulk" }),
      block("c", { dataPool: "bulk" }),
      block("d", { pool: "elsewhere" }),
    ];
    const stored = [{ dataPool: "bulk" }];

    expect((await planOf({ stored, classes })).ambiguous).toMatchObject([{ classes: ["b", "c"] }]);
    expect(await specOf({ stored, classes, choices: { classes: { [name]: "c" } } })).toMatchObject({
      storageClassName: "c",
    });
    expect(await outcomeOf({ stored, classes, choices: { classes: { [name]: "d" } } })).toEqual([
      "noClass",
    ]);
  });
});

describe("a volume that a populator has filled", () => {
  const filledThrough = (claim: string) => {
    const recorded = Object.entries({
      "pv/name": volumeName,
      "pvc/name": claim,
      "pvc/namespace": "apps",
    });
    return [
      {
        metadata: Object.fromEntries(
          recorded.map(([key, value]) => [`csi.storage.k8s.io/${key}`, value]),
        ),
      },
    ];
  };

  test.each(["vs-prime", "prime", "tmp-pvc"])(
    "is not reserved for the temporary claim %s-UID, but for the user's",
    async (prefix) => {
      const stored = filledThrough(`${prefix}-${uuid}`);
      const plan = await planOf({ stored });

      expect(plan.volumes).toEqual([]);
      expect(explainVolumePlan(plan)[0]).toEqual({
        text: expect.stringMatching(/populator.* --claim/),
        items: [expect.stringContaining(name)],
      });
      expect(
        (await specOf({ stored, choices: { claims: { [name]: "apps/data" } } }))?.claimRef?.name,
      ).toBe("data");
      expect((await specOf({ stored, claim: { volumeName } }))?.claimRef?.name).toBe("data");
    },
  );

  test.each(["prime-video", `my-prime-${uuid}`])(
    "is told from that of a claim with the name %s",
    async (claim) => {
      expect((await specOf({ stored: filledThrough(claim) }))?.claimRef?.name).toBe(claim);
    },
  );
});

describe("the access modes of an image without a claim", () => {
  const stored = [{ content: "other" }] as const;
  const shared = { access: { [name]: "ReadWriteMany,ReadWriteOnce" } };
  const hintsFor = async (scene: Scene) =>
    explainVolumePlan(await planOf(scene)).filter(({ text }) => text.includes("add --access"));

  test("are the user's, who hears of the flag if a block device gets the default", async () => {
    expect(await hintsFor({ stored })).toMatchObject([{ items: [`images/${name}`] }]);
    expect((await specOf({ stored, choices: shared }))?.accessModes).toEqual([
      "ReadWriteMany",
      "ReadWriteOnce",
    ]);
    for (const scene of [
      {},
      { stored, choices: shared },
      { stored, claim: { volumeMode: "Block" } },
    ])
      expect(await hintsFor(scene)).toEqual([]);
  });

  test("never let several nodes write one file system", async () => {
    expect(await outcomeOf({ choices: shared })).toEqual(["wouldShare"]);
    expect(await outcomeOf({ stored: [{ place: "shared/csi" }], choices: shared })).toEqual([
      "Filesystem",
    ]);
  });

  test.each(["RWX", "", "ReadWriteOncePod,ReadWriteOnce"])("cannot be %j", (modes) => {
    expect(() => readPairs(accessFlag, [`${name}=${modes}`], [name])).toThrow(
      /^--access is .* write it as VOLUME=/,
    );
  });
});

describe("the driver formats nothing on a guess:", () => {
  test.each<[RbdImage["content"], string | undefined, string]>([
    ["xfs", undefined, "Filesystem xfs"],
    ["ext4", "Block", "Block"],
    ["other", undefined, "Block"],
    ["luks", undefined, "Block"],
    ["zeros", undefined, "modeUnknown"],
    ["other", "Filesystem", "wouldFormat"],
    ["zeros", "Filesystem", "wouldFormat"],
    ["luks", "Filesystem", "wouldFormat"],
  ])(
    "an image with %s, whose claim asks for %s, gives %s",
    async (content, volumeMode, outcome) => {
      expect(
        await outcomeOf({
          stored: [{ content }],
          ...(volumeMode !== undefined && { claim: { volumeMode } }),
        }),
      ).toEqual([outcome]);
    },
  );

  test("an encrypted image needs a class with its key service, and its mode from the claim or the user", async () => {
    const stored = [
      {
        content: "luks",
        journal: { "csi.volume.encryptKMS": "vault", "csi.volume.encryptionType": "block" },
      },
    ] as const;
    const classes = [
      block("plain"),
      block("other", { encrypted: "true" }),
      block("safe", { encrypted: "true", encryptionKMSID: "vault" }),
    ];

    expect(await outcomeOf({ stored, classes: classes.slice(0, 2), claim: {} })).toEqual([
      "noClass",
    ]);
    expect(await outcomeOf({ classes: classes.slice(1) })).toEqual(["noClass"]);
    expect(await outcomeOf({ stored, classes })).toEqual(["modeUnknown"]);
    expect(await outcomeOf({ stored, classes, choices: { modes: { [name]: "Block" } } })).toEqual([
      "Block",
    ]);
    expect(await specOf({ stored, classes, claim: {} })).toMatchObject({
      storageClassName: "safe",
      volumeMode: "Filesystem",
    });
  });
});

describe("an image gets no PersistentVolume", () => {
  test("if it has one, even with a cluster id that has no ClientProfile, or a static one", async () => {
    const volumeOf = (volumeHandle: string, volumeAttributes: object) => ({
      metadata: { name: volumeHandle },
      spec: { csi: { driver: "rbd.csi.ceph.com", volumeHandle, volumeAttributes } },
    });
    const volumes = [
      volumeOf(`0001-0004-lost-0000000000000005-${uuid}`, {}),
      volumeOf(other, { clusterID: "rook-ceph", pool: "images", staticVolume: "true" }),
    ];

    expect(
      await outcomeOf({ stored: [{}, { name: other }, { name: `${name}-temp` }], volumes }),
    ).toEqual([]);
  });

  test("for the claim that a clone has inherited, or from the journal of the image that it is a copy of", async () => {
    const stored = [
      { journal: { "csi.volname": "pvc-clone" } },
      { name: `copy-${uuid}`, journal: { "csi.imagename": name } },
    ];

    expect(await outcomeOf({ stored })).toEqual(["claimUnknown", "notOfDriver"]);
  });

  test("while another one has recorded the same claim; the user's choice holds after it was applied", async () => {
    const stored = [{}, { name: other }];
    const chosen = await planOf({ stored, choices: { claims: { [name]: "apps/data" } } });

    expect(await outcomeOf({ stored })).toEqual(["severalVolumes", "severalVolumes"]);
    expect(chosen.volumes.map(({ metadata }) => metadata.name)).toEqual([volumeName]);
    expect(await outcomeOf({ stored, volumes: chosen.volumes })).toEqual(["claimServed"]);
  });

  test("for a claim that names it from another namespace, unless the user says so", async () => {
    const recorded = { "pv/name": volumeName, "pvc/name": "data", "pvc/namespace": "team" };
    const metadata = Object.fromEntries(
      Object.entries(recorded).map(([key, value]) => [`csi.storage.k8s.io/${key}`, value]),
    );
    const claim = { volumeName };

    for (const image of [{ metadata }, { metadata: {}, journal: { "csi.volume.owner": "team" } }]) {
      expect(await outcomeOf({ stored: [image], claim })).toEqual(["otherNamespace"]);
      expect(
        await outcomeOf({ stored: [image], claim, choices: { claims: { [name]: "apps/data" } } }),
      ).toEqual(["Filesystem ext4"]);
    }
    expect(await outcomeOf({ claim })).toEqual(["Filesystem ext4"]);
  });

  test("while the driver is creating it, or another volume has its name", async () => {
    expect(
      await outcomeOf({
        stored: [{ journal: { "csi.volname": "pvc-new" } }],
        claim: {},
        choices: { claims: { [name]: "apps/data" } },
      }),
    ).toEqual(["beingProvisioned"]);
    expect(await outcomeOf({ volumes: [{ metadata: { name: volumeName } }] })).toEqual([
      "nameTaken",
    ]);
  });
});

test("the user hears of a claim that has got a new volume or cannot bind, also after applying", async () => {
  const fresh = {
    metadata: { name: "pvc-new" },
    spec: { persistentVolumeReclaimPolicy: "Delete" },
  };
  const claim = {
    volumeName: "pvc-new",
    accessModes: ["ReadWriteOncePod"],
    resources: { requests: { storage: "2Gi" } },
  };
  const before = await planOf({ claim, volumes: [fresh] });
  const after = await planOf({ claim, volumes: [fresh, ...(await planOf({})).volumes] });

  expect(explainVolumePlan(before).flatMap(({ items }) => items)).toEqual([
    "apps/data: asks for 2Gi, and the volume has 1Gi",
    "apps/data: has pvc-new, which is deleted with the PVC",
  ]);
  expect([before.volumes.length, after.volumes.length]).toEqual([1, 0]);
  expect(after.mismatches.map(({ type }) => type)).toEqual([
    "otherMode",
    "tooSmall",
    "boundToOther",
  ]);
});

test("the user hears of a released volume, and a copy of its image does not count as that", async () => {
  const volumes = (await planOf({})).volumes.map((volume) => ({
    ...volume,
    status: { phase: "Released" },
  }));
  const { mismatches, held } = await planOf({
    volumes,
    stored: [{ name: `before-${uuid}` }, {}, { name: `after-${uuid}` }],
  });

  expect(mismatches).toEqual([{ type: "released", claim: "apps/data", volume: volumeName }]);
  expect(held.map(({ orphan }) => orphan.name)).toEqual([`before-${uuid}`, `after-${uuid}`]);
});

test("a static volume refers to the image or subvolume of its name only in its own place and cluster", async () => {
  const volumeOf = (volumeHandle: string, attributes: object) => ({
    metadata: { name: volumeHandle },
    spec: {
      csi: {
        driver: "a.csi.ceph.com",
        volumeHandle,
        volumeAttributes: { clusterID: "rook-ceph", staticVolume: "true", ...attributes },
      },
    },
  });
  const stored = [
    { name: "one" },
    { name: "one", place: "images/team" },
    { name: "two" },
    { name: "home", place: "shared/csi" },
  ];
  const { orphans } = await observe(cephWith(stored), [
    volumeOf("one", { pool: "images", clusterID: teamId }),
    volumeOf("two", { pool: "images", clusterID: "other" }),
    volumeOf("any", { fsName: "shared", rootPath: "/volumes/csi/home/x" }),
  ]);

  expect(new Set(orphans.map(formatPlace))).toEqual(new Set(["images/one", "images/two"]));
});

test("a thousand images take four requests", async () => {
  const asked: string[] = [];
  const stored = Array.from({ length: 1000 }, (_, at) => ({ name: `image-${at}` }));

  expect((await observe(cephWith(stored, asked))).orphans).toHaveLength(1000);
  expect(asked.filter((prefix) => prefix === "csi image get")).toHaveLength(4);
});

describe("the list of volumes", () => {
  const bound = async () =>
    (await planOf({})).volumes.map((volume) => ({ ...volume, status: { phase: "Bound" } }));

  test("has the claims with their nodes, and then what has no PersistentVolume", async () => {
    const attachments = ["node2", "node1"].map((nodeName) => ({
      spec: { nodeName, source: { persistentVolumeName: volumeName } },
      status: { attached: true },
    }));
    const rows = volumeRows(
      await observe(cephWith([{ name: other, metadata: {} }, {}]), await bound()),
      attachments as VolumeAttachment[],
    );

    expect(formatVolumes(rows, plainScreen, false).split("\n")).toEqual([
      "PVC        IMAGE OR SUBVOLUME   SIZE  NODE      STATE",
      "apps/data  csi-vol-7e569273…   1 GiB  node1 +1  Bound",
      "-          csi-vol-26bd6a1e…   1 GiB  -         NoPV",
      "",
    ]);
    expect(formatVolumes(rows, plainScreen, true)).toContain(`images/${name}  1 GiB  node1,node2`);
  });

  test("calls an image missing only if Ceph has listed its pools", async () => {
    const ceph = cephWith([]);
    const silent: Ceph = {
      ...ceph,
      command: (command) =>
        command.prefix === "getomap"
          ? Promise.reject(new CephError("timedOut", "getomap", "no answer"))
          : ceph.command(command),
    };
    const read = await observe(ceph, await bound());
    const unread = await observe(silent, await bound());

    expect([read, unread].map((inventory) => volumeRows(inventory, [])[0]?.state)).toEqual([
      "Missing",
      "Bound",
    ]);
    expect(unread.unread).toEqual([{ type: "rbd", parent: "images", why: "no answer" }]);
  });
});

test("a flag about a volume takes its name as printed, and refuses what the command has not found", () => {
  const read = (pair: string) => [
    ...readPairs(
      { flag: "mode", form: "VOLUME=Block", isValid: (it) => it === "Block" },
      [pair],
      ["one"],
    ),
  ];

  expect(read("images/team/one=Block")).toEqual([["one", "Block"]]);
  expect(() => read("one=block")).toThrow('--mode is "one=block"; write it as VOLUME=Block');
  expect(() => read("two=Block")).toThrow(
    '--mode specifies "two", which the command has not found',
  );
});
