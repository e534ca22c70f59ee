// An offline tool such as ceph-objectstore-tool needs a daemon's Pod without the daemon. Users get
// one by replacing the container's command with `sleep infinity`.

import { type Container, type Deployment, ownerOfField } from "../../../library/kube/index.ts";
import { doNotReconcileLabel } from "../labels.ts";
import { applier } from "../names.ts";
import { daemonContainer } from "./daemon-container.ts";
import { timeOf } from "./pods.ts";

/** Who has replaced a daemon's command, and when, in milliseconds since 1970. */
export interface Sleep {
  readonly manager: string | undefined;
  readonly since: number | undefined;
}

/**
 * Who has replaced the command of a daemon with one that only waits; undefined if nobody has. A
 * Deployment that was created with such a command is no repair: Rook's canaries sleep, and so does
 * a Deployment from a backup that was made during a repair.
 */
export function putToSleep(deployment: Deployment): Sleep | undefined {
  const container = daemonContainer(deployment);
  if (container === undefined || !onlyWaits(container)) return undefined;
  const editor = editorOfCommand(deployment, container);
  return editor && { manager: editor.manager, since: timeOf(editor.time) };
}

/**
 * When a user has restored a daemon's command, as `kubectl rollout undo` does, in milliseconds since
 * 1970; undefined if the Deployment shows no such edit.
 */
export function wokenAt(deployment: Deployment): number | undefined {
  const container = daemonContainer(deployment);
  if (container === undefined || onlyWaits(container)) return undefined;
  return timeOf(editorOfCommand(deployment, container)?.time);
}

/** The client that has set the container's command, unless it is an operator or the author. */
function editorOfCommand(deployment: Deployment, { name }: Container) {
  // the selector cannot change, so its owner has created the Deployment or taken it over
  const author = ownerOfField(deployment, ["f:spec", "f:selector"])?.manager;
  const programs = [author, applier.fieldManager, ...(applier.predecessors ?? [])];
  const managedFields = (deployment.metadata.managedFields ?? []).filter(
    ({ manager }) => !programs.includes(manager),
  );
  // an operator shares a field with a user who has set the same value
  const edited = { ...deployment, metadata: { managedFields } };
  const path = ["f:spec", "f:template", "f:spec", "f:containers", `k:${JSON.stringify({ name })}`];
  return ownerOfField(edited, [...path, "f:command"]) ?? ownerOfField(edited, [...path, "f:args"]);
}

/** Whether a user has put the daemon to sleep. Its Pod may be ready, but the daemon is down. */
export function isAsleep(deployment: Deployment | undefined): boolean {
  return deployment !== undefined && putToSleep(deployment) !== undefined;
}

/**
 * Whether the operator must not write to a Deployment: it has the label do-not-reconcile, or sleeps.
 * That is a permission, and no state. A daemon that `heldBy` finds only scaled to 0 or paused is
 * still managed.
 */
export function isUnmanaged(deployment: Deployment): boolean {
  return deployment.metadata.labels?.[doNotReconcileLabel] !== undefined || isAsleep(deployment);
}

const shell = /^(\S*\/)?(ba|da|a)?sh$/;
const waiting = /^(exec )?(\S*\/)?(sleep|pause|tail -[fF] \/dev\/null)( |$)/;
/** What stands around the wait in scripts such as `while true; do sleep 1; done`. */
const idle = /^(while (true|:)$|done$|wait\b|trap |echo\b|true$|:$|set -|$)/;
/** Characters. The scripts that start daemons are far longer, and each pass looks at all of them. */
const longestScript = 300;

/** Whether a container runs nothing but a program that waits, alone or in a shell's script. */
export function onlyWaits({ command = [], args = [], stdin }: Container): boolean {
  const words = [...command, ...args];
  const [program = "", option = "", script = ""] = words;
  if (!shell.test(program)) return waiting.test(words.slice(0, 3).join(" "));
  // a shell without a script waits for its input
  if (words.length === 1) return stdin === true;
  if (!/^-\w*c\w*$/.test(option)) return false;
  // `--` may stand between the option and the script
  const text = script === "--" ? (words[3] ?? "") : script;
  if (text.length > longestScript) return false;
  const statements = text.split(/[;&|\n]/).map((each) => each.trim().replace(/^do\b\s*/, ""));
  const waits = (statement: string) => waiting.test(statement);
  return statements.some(waits) && statements.every((each) => waits(each) || idle.test(each));
}
