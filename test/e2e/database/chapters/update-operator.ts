// docs/operate/upgrade-the-operator.md, "Upgrade the operator".

import { cp } from "node:fs/promises";
import { join } from "node:path";
import { expect } from "@jest/globals";
import { withCheckout } from "../../../releases/check-out.ts";
import { commandsOf, filledIn, type Reader } from "../../support/reader.ts";
import { run } from "../../support/run.ts";
import { expectNothingLost, expectUneventful, observe } from "../chapter.ts";
import {
  installJackdaw,
  ownImage,
  restartingAllDaemons,
  startNodes,
  startWitnesses,
} from "../cluster.ts";

/** Its daemons have other Pods than today's, so each change of the operator restarts them all. */
const release = "bdbeb5e5";

/** Builds the release's image, and gives its tar. The reader gets its manifests in a subfolder. */
function buildRelease(reader: Reader): Promise<string> {
  return withCheckout(release, async (tree) => {
    const tar = join(reader.folder, "operator.tar");
    await run("npm", ["run", "--silent", "--prefix", tree, "build"]);
    await run(join(tree, "test/cluster/operator-image"), [tar, `jackdaw/operator:${release}`]);
    await cp(join(tree, "manifests"), join(reader.folder, release, "manifests"), {
      recursive: true,
    });
    return tar;
  });
}

/** Starts a cluster and its witnesses with the operator of the release. */
export async function startWithRelease(reader: Reader): Promise<void> {
  const disks = await startNodes(3, [await buildRelease(reader)]);
  await installJackdaw(reader, release, release);
  await startWitnesses(reader, disks);
}

/** Updates the operator of `startWithRelease`, goes back, and updates it again. */
export async function updateOperator(reader: Reader): Promise<void> {
  const [, , fromFiles = ""] = commandsOf(
    "docs/operate/upgrade-the-operator.md",
    "Upgrade the operator",
  );
  const apply = filledIn(fromFiles, ownImage);
  const change = (title: string, commands: string) =>
    observe(reader, title, () => restartingAllDaemons(() => reader.do(commands)));

  const episodes = [
    await change("update of the operator", apply),
    await change("back to the release", `cd ${release}; TAG=${release}\n${apply}`),
    await change("second update of the operator", apply),
  ];

  await expectNothingLost();
  const tags = episodes.map(({ statuses }) => statuses.at(-1)?.operatorProgram?.version);
  expect(tags).toEqual(["dev", release, "dev"]);
  expectUneventful(...episodes);
}
