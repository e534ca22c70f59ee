// Messages are sentences, because a status has only one line. These functions take them apart for a screen.

import { type Advice, type Command, sayCommand } from "../../daemons/diagnosis/advice.ts";
import { accessFlags } from "../connect.ts";

/** A part of a remedy: words, and the commands to which they lead. */
export interface Step {
  readonly text: string;
  readonly commands: readonly string[];
}

/** What a copied command needs to reach the cluster that the user looks at. */
export interface Target {
  readonly namespace: string;
  /** How the user starts this program; `jackdaw` by default. */
  readonly program?: string;
  readonly kubeconfig?: string | undefined;
  readonly context?: string | undefined;
}

/** How the operator's remedies begin. */
const imperative =
  /^(add|allow|attach|bring|change|check|choose|correct|create|delete|detach|fix|free|give|if|install|keep|kubectl|lower|make|name|raise|reattach|reduce|remove|renew|repair|replace|restore|revert|run|see|set|stop|switch|to|tolerate|uncordon|undo|unmount|update|use|wipe) /;

/** A command at the end of its clause, or before a comma. One that a colon follows is part of an error. */
const commandPattern = /(?:^|(?<=: )|\b(?:run|see) )(?:"((?:kubectl|ceph|jackdaw) .*)"|((?:kubectl|ceph|jackdaw) (?:(?!: |, ).)+))(?:$|, )/;

/** Where the message of another step of a pass begins, such as `Updating RGWs: …`. */
const nextMessage = /; (?=(?:[A-Z][a-z]+ing|Pool|Clients) )/;

/** The clauses of a message that state what is wrong, and those from each remedy on. `help` is empty if it has no remedy. */
export function splitMessage(message: string): { readonly cause: string; readonly help: string } {
  const parts = message.split(nextMessage).map((part) => {
    const clauses = part.split("; ");
    const at = clauses.findIndex((clause, index) => index > 0 && imperative.test(clause));
    return { help: at < 0 ? [] : clauses.splice(at), cause: clauses };
  });
  return { cause: parts.flatMap(({ cause }) => cause).join("; "), help: parts.flatMap(({ help }) => help).join("; ") };
}

/** The steps of remedies, with commands that work as they are. Remedies with the same words share a step. */
export function stepsOf(remedies: readonly (Advice | string)[], target: Target): Step[] {
  const steps = new Map<string, Set<string>>();
  const add = (words: readonly string[], command?: string) => {
    const text = words.filter((each) => each !== "").join("; ");
    if (text === "" && command === undefined) return;
    steps.set(text, new Set([...(steps.get(text) ?? []), ...(command === undefined ? [] : [complete(command, target)])]));
  };
  for (const remedy of remedies) {
    if (typeof remedy !== "string") {
      const lines = (remedy.commands ?? []).filter(({ isSound }) => isSound).map((each) => sayCommand(each, (one) => aimAt(target, one)));
      if (remedy.text !== "" || lines.length > 0) steps.set(remedy.text, new Set([...(steps.get(remedy.text) ?? []), ...lines]));
      continue;
    }
    let words: string[] = [];
    for (const clause of remedy.split("; ")) {
      const match = commandPattern.exec(clause);
      if (match === null) {
        words.push(clause);
        continue;
      }
      const verb = /^(run|see) /.exec(match[0])?.[1] ?? "";
      add([...words, `${clause.slice(0, match.index)}${verb}`.replace(/:? $/, "")], match[1] ?? match[2]);
      words = [clause.slice(match.index + match[0].length)];
    }
    add(words);
  }
  return [...steps].map(([text, commands]) => ({ text, commands: [...commands] }));
}

function complete(command: string, { namespace, program = "jackdaw", ...flags }: Target): string {
  const access = accessFlags(flags);
  const hasNamespace = / (-n|--namespace) /.test(command);
  const own = `${hasNamespace || namespace === "rook-ceph" ? "" : ` -n ${namespace}`}${access}`;
  if (command.startsWith("ceph ")) return `${program} tools${own} ${command}`;
  if (command.startsWith("jackdaw ")) return `${program}${command.slice("jackdaw".length)}${own}`;
  const needsNamespace = !hasNamespace && !/ (nodes?|uncordon|storageclass|auth) /.test(command);
  return command
    .replace(/^kubectl/, needsNamespace ? `kubectl -n ${namespace}` : "kubectl")
    .replaceAll(/(^|\| )kubectl/g, (all) => all + access);
}

/** The verbs and resources of kubectl that have no namespace. */
const clusterScoped = /^(auth|cordon|uncordon|drain|taint|nodes?|csinodes?|csidrivers?|storageclass(es)?|pv|volumeattachments?)(\/|$)/;

/** The words of a command that reaches the user's cluster. It gets the CephCluster's namespace, unless it names one or needs none. */
function aimAt({ namespace, program: self = "jackdaw", kubeconfig, context }: Target, { program, args }: Command): string[] {
  const access = [...(kubeconfig ? ["--kubeconfig", kubeconfig] : []), ...(context ? ["--context", context] : [])];
  const hasNamespace = args.some((arg) => ["-n", "--namespace", "-A"].includes(arg));
  if (program === "kubectl") {
    const needsNamespace = !hasNamespace && args[0] !== "apply" && !args.slice(0, 2).some((arg) => clusterScoped.test(arg));
    // kubectl takes no flag before the name of a plugin
    if (args[0] === "rook-ceph") return [program, "rook-ceph", ...access, ...args.slice(1)];
    return [program, ...access, ...(needsNamespace ? ["-n", namespace] : []), ...args];
  }
  const where = namespace === "rook-ceph" ? [] : ["-n", namespace];
  if (program === "jackdaw") return [...self.split(" "), ...args, ...(hasNamespace ? [] : where), ...access];
  return [...self.split(" "), "tools", ...where, ...access, program, ...args];
}
