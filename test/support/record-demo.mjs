// Records the pictures of the pages: record-demo DEMO.svg STATUS.svg. The first is `make demo` as
// an animation. The second is what `jackdaw status` says when a node of that demo loses its power.
import { spawn, spawnSync } from "node:child_process";
import { writeFile } from "node:fs/promises";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { styleText } from "node:util";
import { CoreV1Api, KubeConfig, PatchStrategy, setHeaderOptions } from "@kubernetes/client-node";
import { wrap } from "../../src/cli/frame/terminal.ts";
import { drawAnimation, drawScreen } from "./terminal-picture.mjs";

const demoWindow = {
  title: "make demo: the operator is killed during an upgrade of Ceph, and a new one continues",
  columns: 118,
  rows: 22,
};
const statusWindow = { title: "jackdaw status: a node has lost its power", columns: 80 };
const textColumn = 19;
const colors = { cluster: "green", event: "magenta", user: "yellow" };

const paint = (color, text) =>
  color === undefined ? text : styleText(color, text, { validateStream: false });

/** A line of the demo as the rows of the window; further rows begin below the text. */
function rowsOf(line) {
  const head = line.slice(0, textColumn);
  return wrap(line.slice(textColumn), demoWindow.columns, head, " ".repeat(textColumn)).split("\n");
}

/** Reads the demo's output until the demo waits for the user. */
async function followDemo(output) {
  const lines = [{ at: 0, text: paint(colors.user, "$ make demo") }];
  let kubeconfig;
  for await (const line of createInterface({ input: output })) {
    if (line.startsWith("Watch it in another terminal")) return { lines, kubeconfig };
    kubeconfig ??= /export KUBECONFIG=(.+)/.exec(line)?.[1];
    const [, seconds, who] = /^ *([\d.]+)s {2}(\w+)/.exec(line) ?? [];
    const add = (text) => lines.push({ at: Number(seconds ?? lines.at(-1).at), text });
    if (seconds !== undefined) for (const row of rowsOf(line)) add(paint(colors[who], row));
    else if (line.startsWith("== ")) add(paint("bold", line));
    // before the first act, the demo names the port and the folder of this run
    else if (lines.length > 1) add(line);
  }
  throw new Error("the demo has ended early");
}

async function cutPower(kubeconfig, name) {
  const config = new KubeConfig();
  config.loadFromFile(kubeconfig);
  const body = { metadata: { annotations: { "sim.jackdaw.dev/power": "off" } } };
  const asMerge = setHeaderOptions("Content-Type", PatchStrategy.MergePatch);
  await config.makeApiClient(CoreV1Api).patchNode({ name, body }, asMerge);
}

/** The screen of `jackdaw status`, once Kubernetes, Ceph and the operator have noticed the loss. */
async function statusAfterLoss(kubeconfig) {
  // the command uses colors only on a terminal
  const asTerminal = "data:text/javascript,process.stdout.isTTY = true; process.stdout.rows = 60";
  const command = ["--import", asTerminal, "dist/main.mjs", "status"];
  const options = { env: { KUBECONFIG: kubeconfig }, encoding: "utf8" };
  const signs = ["NodeNotReady", "MON_DOWN", "OSD_DOWN", "Not Ready"];
  let screen = "";
  for (let attempt = 0; attempt < 12; attempt++) {
    await sleep(15_000);
    screen = spawnSync(process.execPath, command, options).stdout;
    if (signs.every((sign) => screen.includes(sign))) return screen;
  }
  throw new Error(`the status lacks one of ${signs.join(", ")}:\n${screen}`);
}

const [demoFile, statusFile] = process.argv.slice(2);
const demo = spawn(process.execPath, ["dist/main.mjs", "demo"], {
  stdio: ["ignore", "pipe", "inherit"],
});
try {
  const { lines, kubeconfig } = await followDemo(demo.stdout);
  demo.stdout.resume();
  await writeFile(demoFile, drawAnimation(demoWindow, lines));

  await cutPower(kubeconfig, "node3");
  const screen = await statusAfterLoss(kubeconfig);
  const typed = paint(colors.user, "$ jackdaw status");
  await writeFile(statusFile, drawScreen(statusWindow, [typed, ...screen.trimEnd().split("\n")]));
} finally {
  demo.kill("SIGINT");
}
