import { inFile } from "../in-file.mjs";

const folder = "src/cli/commands/recover";
const of = (file, rows) =>
  inFile(
    `${folder}/${file}`,
    `${folder}/cancel/cancel.test.ts`,
    rows.map(([name, ...rest]) => [`recover-cancel-${name}`, ...rest]),
  );

/** What `jackdaw recover` checks and keeps when it cancels a deletion. */
export const mutants = [
  ...of("recover.ts", [
    [
      "in-deleted-namespace",
      "deletes the namespace",
      "await requireNoDeletion(tools.kube, namespace);",
      "",
    ],
  ]),
  ...of("cancel/cancel.ts", [
    ["in-dry-run", "in a dry run", "if (options.isDryRun) return", "if (false) return"],
    ["unasked", "if the user declines", "!(await tools.confirm())", "false"],
    ["beside-operator", "has seen the pause", "if (rook === undefined) await", "if (false) await"],
    ["beside-pass", "may still run", "[cluster, ...held]", "[cluster]"],
    [
      "late-cleanup",
      "clean-up begins while",
      "const paused = await observeCancellable(tools,",
      "const paused = await observePending(kube,",
    ],
    ["keeps-permissions", "without the permissions", "[...paused.own, ...paused.deleted]", "[]"],
    ["keeps-delete", "as under Retain", "await retainBuckets(kube, objects);", ""],
    [
      "saves-nothing",
      "run again .Background",
      "await save(kube, namespace, { objects, links });",
      "",
    ],
    ["forgets-owners", "GitOps deletes", "allLinks(pending.saved, found)", "found"],
    ["untried", "would reject", "await requireAcceptance(kube, objects);", ""],
    ["detaches-nothing", "of only the CephCluster", "await detach(kube, found);", ""],
    ["attaches-nothing", "of only the CephCluster", "await attach(kube, links);", ""],
    ["deleted-again", "GitOps deletes", "again !== undefined", "false"],
    ["hides-loss", "a deletion ends while", "missed.length > 0", "false"],
    ["hides-lost-mons", "mons are down", " || (await hasLostMons(kube, namespace))", ""],
    ["forms-new-cluster", "form no new cluster", '"recovery" : "pause"', '"recovery" : "recovery"'],
  ]),
  ...of("cancel/decide.ts", [
    ["during-cleanup", "created a clean-up Job", "jobs.length > 0", "false"],
    ["old-cleanup", "of an earlier cluster", "metadata.creationTimestamp >= since", "true"],
    ["with-deleted-crd", "deletes the crd", "crdsGoing.length > 0", "false"],
    [
      "with-deleted-application",
      "in a deleted namespace",
      "namespacesGoing.has(namespaceOf(object))",
      "false",
    ],
    ["keeps-foreground", "in the foreground", '["foregroundDeletion", "orphan"]', "[]"],
  ]),
  ...of("cancel/hand-over.ts", [
    ["takes-borrowed-user", "only borrowed", "hasMark(user, ownerMark(deleted))", "true"],
    ["takes-borrowed-claim", "only borrowed", "isOwnUser(claim, bound, user)", "true"],
    ["leaves-user-read-only", "can write again", "if (mayBePurged) return", "if (false) return"],
  ]),
  ...inFile(`${folder}/cancel/order.ts`, `${folder}/cancel/order.test.ts`, [
    [
      "recover-undoes-meant-deletions",
      "one run repairs the mons",
      " || !(await hasQuorum(tools, namespace))",
      "",
    ],
    ["recover-resumed-undoes-deletions", "unfinished recovery", "sign !== undefined || ", ""],
    [
      "recover-repairs-a-deleted-cluster",
      "still brought back first",
      "neededKinds.includes(kind)",
      "false",
    ],
  ]),
  ...of("cancel/record.ts", [
    ["shows-keys", "but no key", "[Secret.kind, CephBucketTopic.kind]", "[CephBucketTopic.kind]"],
    ["ends-recovery", "unfinished recovery", "if (keepsPause) await", "if (false) await"],
  ]),
  ...of("cancel/replace.ts", [
    ["takes-fields", "their managers", "managers.length > 0", "false"],
    ["drops-status", "records in its status", "status !== undefined", "false"],
  ]),
];
