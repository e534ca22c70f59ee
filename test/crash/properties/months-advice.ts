// A user who follows `jackdaw status` after a restore of etcd, when no disk is broken.

import { start } from "../../../src/cli/commands/shutdown/start.ts";
import { decide, type Status } from "../../../src/cli/diagnosis/decide.ts";
import { observe } from "../../../src/cli/diagnosis/observe.ts";
import type { Step } from "../../../src/cli/findings/remedy.ts";
import { Deployment, PersistentVolumeClaim, Secret } from "../../../src/library/kube/kinds.ts";
import { passphraseName } from "../../../src/operator/cluster/storage/osd-claims.ts";
import { recoverIn } from "../../support/recover-world.ts";
import { toolsIn } from "../../support/shutdown-scene.ts";
import { awaited } from "./months-deeds.ts";
import { type Errand, type Life, minute } from "./months-life.ts";
import { namespace } from "./months-site.ts";

/** The commands that give up an OSD, a claim, a pool, or the mons' stores. */
const destructive = /osd (purge|destroy|rm|lost)|delete pvc|pool (rm|delete)|--rebuild/;

/**
 * Kubernetes cannot tell a lost disk from one in a renamed node, or from one with a later OSD. So the
 * status may offer to remove or replace an OSD if its disk is lost. The operator does either only
 * when Ceph has copied the data.
 */
function isDestructive({ text, commands }: Step): boolean {
  const isForLostDisk = /if (it is|the disks are) lost, (remove|replace) the OSD$/.test(text);
  const givesUpOsd = commands.some((each) => each.includes("osd.rook.io/"));
  return commands.some((each) => destructive.test(each)) || (givesUpOsd && !isForLostDisk);
}

/** @throws Error if any remedy of the status has a destructive command */
export async function safeStatus(life: Life): Promise<Status> {
  const { kube, ceph: connector, clock } = life.world;
  const status = decide(await observe({ kube, connector, clock, namespace }));
  for (const { summary, remedy } of status.problems) {
    const step = remedy.find(isDestructive);
    if (step !== undefined)
      throw new Error(`where ${summary}, the advice is: ${step.text}: ${step.commands.join("; ")}`);
  }
  return status;
}

/** The start waits for a mon that was replaced after the snapshot, until the user forces it. */
function* startCluster(life: Life): Errand {
  const tools = () => toolsIn(life.world, (line) => life.note(line));
  if ((yield* awaited(start(tools(), { timeoutMs: minute, isForced: false }))) === 0) return;
  yield 30 * minute;
  if (life.isShutDown) yield* awaited(start(tools(), { timeoutMs: minute, isForced: true }));
}

/** `jackdaw recover` does not ask Vault, so the user copies its passphrases into Secrets. */
function copyFromVault({ user, world }: Life): Secret[] {
  return user.list(PersistentVolumeClaim, namespace).flatMap((claim) => {
    const { passphrase } = world.disks.volume(claim);
    const metadata = { namespace, name: passphraseName(claim.metadata.name ?? "") };
    if (passphrase === undefined || user.get(Secret, metadata) !== undefined) return [];
    const data = { "dmcrypt-key": passphrase };
    return user.create(Secret, { apiVersion: "v1", kind: "Secret", metadata, data });
  });
}

/** Runs a command if it is one that changes something. */
async function run(life: Life, line: string): Promise<void> {
  const [, name = ""] = /delete deployment (\S+)/.exec(line) ?? [];
  const deployment = life.user.get(Deployment, { namespace, name });
  if (deployment !== undefined) life.user.remove(Deployment, deployment);
  if (line.startsWith("jackdaw start")) life.start(startCluster(life));
  if (!line.startsWith("jackdaw recover")) return;
  const copies = copyFromVault(life);
  const { output } = await recoverIn(life.world, {}, { startsDaemons: false });
  for (const copy of copies) life.user.remove(Secret, copy);
  life.note(output);
  if (output.includes("--rebuild")) throw new Error("jackdaw recover advises a rebuild");
}

/**
 * Follows the first problem's remedy. Gives its code, or undefined if there are at most warnings.
 *
 * @throws Error if any advice is destructive
 */
export async function followStatus(life: Life): Promise<string | undefined> {
  const { state, problems } = await safeStatus(life);
  const [first] = problems;
  if (state === "healthy" || first === undefined) return undefined;
  const commands = first.remedy.flatMap((step) => step.commands);
  const told = [first.summary, first.detail, ...commands].join(" | ");
  if (life.diary.at(-1)?.endsWith(told) !== true) life.note(told);
  for (const line of commands) await run(life, line);
  return state === "warning" ? undefined : first.code;
}
