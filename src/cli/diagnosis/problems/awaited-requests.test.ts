import { expect, test } from "@jest/globals";
import { statusScene } from "../../../../test/support/status-scene.ts";
import { keyOf } from "../../../../test/support/store-objects.ts";
import { Deployment } from "../../../library/kube/index.ts";
import { awaitedIn } from "../../commands/status/verdict.ts";

test.each([
  ["osd-1", "osd.rook.io/replace", "yes-really-replace-osd-1", "replace osd.1"],
  ["osd-1", "osd.rook.io/remove", "yes-really-remove-osd-1", "remove osd.1"],
  ["mon-b", "mon.rook.io/replace", "yes-really-replace-mon-b", "replace mon b"],
])(
  "a wait does not end before the operator has seen a request on %s: %s",
  async (daemon, name, value, request) => {
    const { kube, look, after } = await statusScene();
    const annotate = (text: string) =>
      kube.mergePatch(Deployment, keyOf(`rook-ceph-${daemon}`), {
        metadata: { annotations: { [name]: text } },
      });

    await annotate("yes");
    expect(awaitedIn(await look())).toBeUndefined();

    await annotate(value);
    expect(awaitedIn(await look())?.summary).toBe(`The operator has yet to ${request}`);

    const { problems } = await after(1, 1);
    expect(problems.map(({ code }) => code)).not.toContain("RequestPending");
  },
);
