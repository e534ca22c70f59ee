import { expect, test } from "@jest/globals";
import {
  applicationScene,
  problemsOf,
  summariesOf,
} from "../../../../test/support/application-scene.ts";
import { commandsOf, namespace } from "../../../../test/support/status-scene.ts";
import { keyOf } from "../../../../test/support/store-objects.ts";
import { PersistentVolumeClaim, Secret } from "../../../library/kube/index.ts";
import { authGetOrCreate } from "../../../operator/ceph/commands/auth.ts";
import { base64 } from "../../../operator/text.ts";

const denied = "rpc error: code = Internal desc = rados: ret=-1, Operation not permitted";
const caps = { mon: "profile rbd", osd: "profile rbd pool=other" };
const right = (userKey: string) => ({ userID: "app", userKey });

test.each<readonly [string, (key: string) => Record<string, string>]>([
  ["does not have userID or userKey", (adminKey) => ({ adminID: "app", adminKey })],
  ['the driver adds "client." by itself', (userKey) => ({ userID: "client.app", userKey })],
  ["looks like a key", (userID) => ({ userID, userKey: "app" })],
  ["is not that of client.app", () => right("other")],
  ["the caps of client.app do not allow it", right],
])("a driver that Ceph refuses is told: %s", async (words, fieldsOf) => {
  const { kube, world, addClass, addClaim, tell, look } = await applicationScene();
  const { key } = await authGetOrCreate(world.ceph.admin(), "client.app", caps);
  const data = Object.fromEntries(
    Object.entries(fieldsOf(key)).map(([name, text]) => [name, base64(text)]),
  );
  await kube.create(Secret, { apiVersion: "v1", kind: "Secret", metadata: keyOf("own"), data });
  const secret = {
    "csi.storage.k8s.io/provisioner-secret-name": "own",
    "csi.storage.k8s.io/provisioner-secret-namespace": namespace,
  };
  await addClass("own", { pool: "images", ...secret });
  expect(summariesOf(await look())).toEqual([]);
  await tell(await addClaim("own"), "ProvisioningFailed", denied);
  const sent: unknown[] = [];
  world.ceph.intercept((command) => void sent.push(command));
  const status = await look();

  expect(summariesOf(status)).toEqual([expect.stringContaining(words)]);
  expect(JSON.stringify([status, sent])).not.toContain(key);
});

test("a volume that names no Secret for its growth gets a command that adds one", async () => {
  const { kube, setStatus, timeAt, look } = await applicationScene();
  const conditions = [
    {
      type: "ControllerResizeError",
      status: "True",
      lastTransitionTime: timeAt(0),
      message: "provided secret is empty",
    },
  ];
  for (const claim of await kube.list(PersistentVolumeClaim, { fields: { "metadata.name": "db" } }))
    await setStatus(PersistentVolumeClaim, claim, { conditions });
  const status = await look();

  expect(problemsOf(status)[0]?.summary).toContain(
    "its PersistentVolume specifies no Secret for controller-expand",
  );
  expect(commandsOf(status)).toEqual([
    expect.stringMatching(/^kubectl patch pv pvc-block .*"name":"rook-csi-rbd-provisioner"/),
  ]);
});
