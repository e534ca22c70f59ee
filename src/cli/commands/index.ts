// All commands. The operator loads this file too, so a command imports its code and its libraries
// in `run`.
import { commit, version } from "../../operator/version.ts";
import {
  type Command,
  clusterFlags,
  defineCommand,
  kubeFlags,
  outputFlag,
} from "../frame/command.ts";
import { type Flags, SettingsError } from "../frame/read-flags.ts";
import { namespaceOf, readSettings, settingFlags } from "../settings/settings.ts";

const namespaceFlag = (about: string) =>
  ({ namespace: { short: "n", value: "NAME", about } }) as const satisfies Flags;

const listFlags = {
  ...clusterFlags,
  output: {
    ...outputFlag.output,
    choices: ["text", "wide", "json"],
    about: "text, wide or json; default: text",
  },
} as const satisfies Flags;

/**
 * The commands by their names. The help and docs/reference/commands.md list those of a group in
 * this order.
 */
export const commands = {
  status: defineCommand({
    group: "Look at a cluster",
    summary: "show what is wrong with a cluster, and what to do",
    details:
      "It changes nothing. The exit code is 0 if nothing is worse than a warning, 2 if you have to act or to wait, and 3 if clients cannot read or write. See docs/operate/check.md.",
    flags: {
      ...clusterFlags,
      ...outputFlag,
      all: {
        about: "show all problems, PVCs and bucket claims, even if they do not fit on the screen",
      },
      watch: { short: "w", about: "repeat the check until you stop the command" },
      wait: { about: "wait until nothing is worse than a warning" },
      "wait-for-rebalance": { about: "like --wait, and also wait until Ceph moves no data" },
      timeout: { value: "TIME", about: "how long to wait, such as 90s or 1h; default: 10m" },
    },
    operands: "[pvc/NAME | pod/NAME]",
    examples: [
      ["status", "the first look when something is wrong"],
      ["status pod/db-0 -n shop", "follow a Pod's volumes from its PVCs to Ceph"],
      ["status --watch", "follow an update"],
      ["status --wait --timeout 30m", "in a script, after kubectl apply"],
      ["status --wait-for-rebalance --timeout 12h", "after adding a disk"],
    ],
    run: async ({ flags, operands }, io) =>
      (await import("./status/run.ts")).runStatus(flags, io, operands),
  }),

  disks: defineCommand({
    group: "Look at a cluster",
    summary: "list the OSDs' disks, and say why others are unused",
    details:
      "If Ceph does not answer, the command lists only what Kubernetes knows about the disks, and exits with code 2.",
    flags: {
      ...listFlags,
      node: { value: "NAME", repeats: true, about: "list only the disks of this node" },
      problems: { about: "list only OSDs that are down, out, nearly full, slow or worn" },
    },
    examples: [
      ["disks --problems", "find the serial number of a failed disk"],
      ["disks -o wide", "also show what to do about each unused disk"],
    ],
    run: async ({ flags }, io) => (await import("./disks/run.ts")).runDisks(flags, io),
  }),

  capacity: defineCommand({
    group: "Look at a cluster",
    summary: "estimate the free space, and the effect of a lost disk",
    details:
      "It changes nothing. The exit code is 0 whatever the estimates say, or 1 if Ceph does not answer. See docs/disks/capacity.md.",
    flags: {
      ...clusterFlags,
      ...outputFlag,
      without: {
        value: "A,B",
        repeats: true,
        about: "estimate the loss of these OSDs, nodes or zones together, such as osd.3,node2",
      },
    },
    examples: [
      [
        "capacity",
        "see how much more data fits, and whether the cluster can lose a disk or a node",
      ],
      ["capacity --without osd.3", "before you remove an OSD"],
    ],
    run: async ({ flags }, io) => (await import("./capacity/run.ts")).runCapacity(flags, io),
  }),

  volumes: defineCommand({
    group: "Look at a cluster",
    summary: "list the PVCs with their images and subvolumes",
    details:
      "It also lists the images and subvolumes that no PersistentVolume refers to. It exits with code 2 if a pool or file system does not answer, if --usage reaches its timeout, or if --io cannot find some counters or Pods.",
    flags: {
      ...listFlags,
      usage: { about: "measure what each volume, its snapshots and the trash use" },
      timeout: { value: "TIME", about: "how long --usage may take, such as 90s; default: 2m" },
      io: { about: "count each volume's reads and writes for about 20 s" },
    },
    examples: [
      ["volumes", "see which node uses which volume"],
      ["volumes --usage", "find the volumes that use most space"],
      ["volumes --io", "find the busiest PVCs, and their Pods"],
      ["volumes -o wide", "also show the pools and the full names that rbd needs"],
    ],
    run: async ({ flags }, io) => (await import("./volumes/run.ts")).runVolumes(flags, io),
  }),

  probe: defineCommand({
    group: "Look at a cluster",
    summary: "test the nodes, the network and the volumes",
    details:
      "After you confirm, it starts Pods and creates PVCs. It removes these objects at the end. It also works before an installation, and if Rook is the operator. The exit code is 0 if nothing is worse than a warning, 2 if a check fails, and 1 if the command cannot check or is stopped. See docs/troubleshoot/slow.md.",
    flags: {
      ...clusterFlags,
      ...outputFlag,
      node: { value: "NAME", repeats: true, about: "test only this node" },
      class: { value: "NAME", repeats: true, about: "test only this StorageClass" },
      "no-volumes": { about: "create no PVC; test only the nodes and the network" },
      speed: {
        about: "also measure the speed of each StorageClass; this puts load on the cluster",
      },
      peers: { value: "N", about: "how many other nodes each node connects to; default: 4" },
      mounts: { value: "N", about: "how many nodes mount a volume of each driver; default: 6" },
      image: { value: "IMAGE", about: "an image with python3 for the Pods; default: Ceph's" },
      "data-dir": {
        value: "PATH",
        about: "the dataDirHostPath of a cluster that does not exist yet; default: /var/lib/rook",
      },
      timeout: { value: "TIME", about: "how long each step may take; default: 2m" },
      strict: { about: "also exit with code 2 after a warning, or if something was not checked" },
      clean: { about: "only remove the objects that interrupted runs have left behind" },
      "dry-run": { about: "print what it would do" },
      yes: { about: "do not ask" },
    },
    examples: [
      ["probe", "does storage work on every node?"],
      ["probe --image quay.io/ceph/ceph:v20.2.6", "before an installation"],
      ["probe --class ceph-block --speed", "how long a database waits for each commit"],
    ],
    run: async ({ flags }, io) => (await import("./probe/run.ts")).runProbe(flags, io),
  }),

  report: defineCommand({
    group: "Look at a cluster",
    summary: "write an archive for a bug report, without secrets",
    details:
      "The archive contains versions, objects, events, logs and Ceph's state. It also lists the information that the command could not collect. The command changes nothing.",
    flags: {
      write: {
        value: "FILE",
        about: "a new file for the archive; default: jackdaw-report-TIME.tar.gz",
      },
      "log-lines": {
        value: "N",
        about:
          "how many of the newest lines of each log to include, or 0 for no logs; default: 2000",
      },
      ...clusterFlags,
    },
    examples: [
      ["report", "write the archive to this directory"],
      ["report -n storage --log-lines 0", "for the cluster in the namespace storage, without logs"],
    ],
    run: async ({ flags }, io) => (await import("./report/run.ts")).runReport(flags, io),
  }),

  tools: defineCommand({
    group: "Look at a cluster",
    summary: "run ceph, rbd, rados or radosgw-admin without a toolbox",
    details:
      "The program runs as the admin in a mon's Pod, and gets all arguments after its name. This command exits with the program's exit code. File names refer to files in the Pod: name \"-\" for standard input or output. The program shares the mon's memory, so use a toolbox for benchmarks and large images.",
    flags: clusterFlags,
    operands: "PROGRAM [ARGUMENT...]",
    passesOn: true,
    examples: [
      ["tools ceph osd tree", "the OSDs of each node"],
      [
        "tools -n storage rbd ls images",
        "the images of a pool, in the cluster of the namespace storage",
      ],
      ["tools ceph osd setcrushmap -i - <crush.bin", "pass a local file to Ceph"],
    ],
    run: async ({ flags, operands }, io) =>
      (await import("./tools/run.ts")).runTool(flags, operands, io),
  }),

  manifests: defineCommand({
    group: "Install and run",
    summary: "print the objects that install the operator",
    details:
      "It prints the CRDs, the operator with its permissions, and the CSI drivers. Apply the CRDs first.",
    flags: {
      image: {
        value: "IMAGE",
        about:
          "the operator's image; default: the image of this version. If you built the CLI from a clone, this flag is required, except with --crds",
      },
      ...namespaceFlag("the operator's namespace; default: rook-ceph"),
      crds: { about: "print only the CRDs" },
      "no-csi": { about: "leave out the CSI drivers" },
      "bucket-claims": { about: "add the permissions for bucket claims in all namespaces" },
      "fence-dead-nodes": {
        about:
          "let the operator move applications off a dead node, and add the permissions for that",
      },
      "no-protection": {
        about:
          "leave out the policy that blocks the deletion of the namespace and the CRDs while a CephCluster exists",
      },
    },
    examples: [
      ["manifests --crds | kubectl apply --server-side -f -", "install the CRDs"],
      [
        "manifests --image IMAGE | kubectl apply --server-side -f -",
        "then install everything else",
      ],
    ],
    run: async ({ flags }, { print }) =>
      print((await import("./manifests/run.ts")).runManifests(flags)),
  }),

  check: defineCommand({
    group: "Install and run",
    summary: "check an installation, or manifests without a cluster",
    details:
      "Before and after an installation, it checks Kubernetes, Rook, CRDs, permissions, Pod Security, the protection against deletions, what Helm no longer manages, drivers, snapshots, kernels and nodes. With -f, it checks files that contain objects or Helm values; see docs/install/check-manifests.md. It changes nothing. The exit code is 2 if a check fails, and 1 if the command cannot run the checks.",
    flags: {
      filename: {
        short: "f",
        value: "PATH",
        repeats: true,
        about: "check the manifests in these files and directories; - means standard input",
      },
      exclude: {
        value: "PATTERN",
        repeats: true,
        about:
          "skip the files and directories whose paths end with this pattern; it can contain * and **",
      },
      operator: {
        value: "NAME",
        choices: ["jackdaw", "rook"],
        about: "the operator to check for: jackdaw or rook; default: jackdaw",
      },
      strict: { about: "fail on warnings, too" },
      output: {
        ...outputFlag.output,
        choices: ["text", "json", "github"],
        about: "text, json, or github, which prints annotations and needs -f; default: text",
      },
      ...namespaceFlag("the namespace in which you will install the operator; default: rook-ceph"),
      ...kubeFlags,
    },
    operands: "[PATH...]",
    examples: [
      ["check", "before or after an installation"],
      ["check -f . --strict", "in the CI of a repository; needs no cluster"],
      [
        "check -f . --operator rook --exclude archive",
        "check the files of a cluster that Rook runs, and skip one directory",
      ],
    ],
    run: async ({ flags, operands }, io) =>
      (await import("./check/run.ts")).runCheck(flags, operands, io),
  }),

  plan: defineCommand({
    group: "Install and run",
    summary: "print what the operator would do, and do nothing",
    details:
      "It takes the flags of the operator, and exits with code 2 if the operator would change something.",
    flags: {
      details: { about: "show every object, field and command, not only the summary" },
      ...outputFlag,
      ...settingFlags,
    },
    examples: [
      ["plan", "before an update, or before the operator takes over from Rook"],
      ["plan --details | less", "all differences"],
      ["plan --watch-namespace storage -o json", "the plan for one namespace, for a script"],
    ],
    run: async ({ flags }, io) => (await import("./plan/run.ts")).runPlan(flags, io),
  }),

  shutdown: defineCommand({
    group: "Install and run",
    summary: "unmount all volumes, so that you can power off all nodes",
    details:
      "It works on all CephClusters, and asks before it changes anything. It cordons the nodes, evicts the Pods that use Ceph volumes, and sets Ceph's noout flag. It exits with code 0 when you can power off the nodes. It exits with code 2 if volumes might still be mounted, or if a power-off would destroy a volume. It exits with code 1 if it refuses to shut down, or fails. See docs/operate/shutdown.md.",
    flags: {
      timeout: { value: "TIME", about: "how long to wait, such as 90s or 1h; default: 5m" },
      force: { about: "also delete Pods that have no controller; these Pods do not come back" },
      "ignore-budgets": {
        about: "delete the Pods whose PodDisruptionBudget refuses their eviction",
      },
      "dry-run": { about: "print what it would do" },
      yes: { about: "do not ask" },
      ...kubeFlags,
    },
    examples: [
      ["shutdown", "before a planned power-off"],
      ["shutdown --yes --force --ignore-budgets --timeout 3m", "in the script of a UPS"],
    ],
    run: async ({ flags }, io) => (await import("./shutdown/run.ts")).runShutdown(flags, io),
  }),

  start: defineCommand({
    group: "Install and run",
    summary: "undo a shutdown when the nodes are on again",
    details:
      "It uncordons the nodes that the shutdown has cordoned, waits for Ceph, and removes Ceph's noout flag. If the cluster is not shut down, it does nothing. It exits with code 2 if the timeout passes.",
    flags: {
      timeout: { value: "TIME", about: "how long to wait, such as 90s or 1h; default: 30m" },
      force: { about: "do not wait for Ceph, for example if a node will not come back" },
      ...kubeFlags,
    },
    examples: [["start", "after the power is back, or in a script at each boot"]],
    run: async ({ flags }, io) => (await import("./shutdown/run.ts")).runStart(flags, io),
  }),

  operator: defineCommand({
    group: "Install and run",
    summary: "run the operator",
    details: "docs/reference/settings.md has the default of each flag.",
    flags: settingFlags,
    examples: [
      [
        "operator --context test --log-level debug",
        "run it on this machine, for the cluster of a context",
      ],
    ],
    run: async ({ flags }, { env, untilStopped }) =>
      (await import("./operator/run.ts")).runOperator(
        (config) => readSettings(flags, { ...env, ...config }),
        env,
        untilStopped(),
      ),
  }),

  crds: defineCommand({
    group: "Install and run",
    summary: "print the CustomResourceDefinitions of Ceph's kinds",
    flags: { write: { value: "FILE", about: "write the CRDs to this file" } },
    examples: [["crds --write crds.yaml", "save the CRDs in a file"]],
    run: async ({ flags }, { print }) =>
      print(await (await import("./crds/run.ts")).runCrds(flags.write)),
  }),

  rights: defineCommand({
    group: "Install and run",
    summary: "print the objects that a CephCluster's namespace needs",
    operands: "NAMESPACE",
    examples: [["rights storage | kubectl apply -f -", "prepare the namespace storage"]],
    run: async ({ operands: [namespace, ...more] }, { env, print }) => {
      if (namespace === undefined || more.length > 0)
        throw new SettingsError(
          "jackdaw rights requires exactly one argument: the namespace of a CephCluster",
        );
      const { renderRights } = await import("../../operator/rights.ts");
      return print(
        renderRights(namespaceOf("the argument", namespace), readSettings({}, env).namespace),
      );
    },
  }),

  "export-external": defineCommand({
    group: "Install and run",
    summary: "let another Kubernetes cluster use a Ceph cluster",
    details:
      "It creates users in the Ceph cluster, and prints the objects for the other Kubernetes cluster. These objects contain secret keys. The users get access only to what --pools and --filesystem list, so pass at least one of these two flags.",
    flags: {
      ...namespaceFlag("the namespace of the printed objects; default: rook-ceph-external"),
      name: {
        value: "NAME",
        about:
          "the suffix of the users' names; use a different suffix for each Kubernetes cluster; default: the value of --namespace",
      },
      pools: { value: "A,B", about: "the pools for block volumes, or '*' for all; default: none" },
      filesystem: {
        value: "NAME",
        about:
          "the file system for shared volumes, or '*' for all; the command creates the subvolume group csi in it; default: none",
      },
      "storage-classes": { about: "also print a StorageClass for each pool and file system" },
      force: {
        about:
          "remove existing users' access to a pool or file system, even if it might have volumes",
      },
      "operator-namespace": {
        value: "NAME",
        about: "the operator's namespace in the other Kubernetes cluster; default: rook-ceph",
      },
      "from-namespace": {
        value: "NAME",
        about: "the namespace of the CephCluster that provides the storage; default: rook-ceph",
      },
      ...kubeFlags,
      conf: { value: "FILE", about: "the ceph.conf of a cluster outside Kubernetes" },
      keyring: { value: "FILE", about: "the admin's keyring of the cluster outside Kubernetes" },
    },
    examples: [
      [
        "export-external --name east --pools images >external.yaml",
        "share a pool of a CephCluster",
      ],
      [
        "export-external --conf /etc/ceph/ceph.conf --name east --pools rbd --storage-classes",
        "share a pool of this machine's cluster, with a StorageClass",
      ],
    ],
    run: async ({ flags }, io) =>
      io.print(await (await import("./export-external/run.ts")).runExport(flags, io)),
  }),

  completion: defineCommand({
    group: "Install and run",
    summary: "print the script that completes commands and flags",
    details:
      "The script for zsh needs compinit. If you run the command as a kubectl plugin, it prints a script that sets up kubectl's completion for the plugin, in any shell.",
    operands: "bash|zsh",
    examples: [
      ["completion bash >>~/.bashrc", "complete in every new bash"],
      ["completion zsh >>~/.zshrc", "complete in every new zsh"],
    ],
    run: async ({ operands }, { print, program }) =>
      print((await import("../frame/completion.ts")).scriptFor(operands, program)),
  }),

  version: defineCommand({
    group: "Install and run",
    summary: "print the version and the commit; the same as --version",
    passesOn: true,
    examples: [["version", "for a bug report"]],
    run: async (_given, { print }) =>
      print(
        `rook: v${version}\njackdaw: v${version}\nnode: ${process.version}\ncommit: ${commit}\n`,
      ),
  }),

  backup: defineCommand({
    group: "Repair",
    summary: "save what a recovery needs in one encrypted file",
    details:
      "The file contains keys, disk passphrases, settings, Ceph's custom resources and PersistentVolumes. It does not contain the data in Ceph. The file is encrypted in the format of the tool age. See docs/operate/back-up.md.",
    flags: {
      to: {
        value: "KEY",
        repeats: true,
        about: "a public key whose private key opens the file; repeat the flag for each key",
      },
      file: {
        short: "f",
        value: "FILE",
        about: "the file to create, or its directory; default: standard output",
      },
      "new-key": {
        value: "FILE",
        about: "only write a new private key to this file, and print its public key",
      },
      ...clusterFlags,
    },
    examples: [
      ["backup --new-key backup.key", "create a pair of keys, once"],
      ["backup --to age1… --file ceph.age", "save the cluster"],
    ],
    run: async ({ flags }, io) => (await import("./backup/run.ts")).runBackup(flags, io),
  }),

  recover: defineCommand({
    group: "Repair",
    summary: "bring back a cluster after a disaster",
    details:
      "It cancels a pending deletion of a cluster or of its objects. It also restores a Ceph cluster that has lost its Kubernetes cluster, its quorum, its Secret or its mon stores, and then undoes no deletion unless you ask for that. It asks before it changes anything. It exits with code 2 if the mons are back, but something keeps other daemons from starting. See docs/recover/README.md.",
    flags: {
      ...namespaceFlag("the namespace of the CephCluster; default: rook-ceph"),
      fsid: {
        value: "FSID",
        about: "the cluster to bring back, if the nodes have data of several clusters",
      },
      without: {
        value: "A,B",
        about:
          "what to leave out: nodes, PVCs, mon stores, OSDs or file systems, such as node3,pvc/NAME,mon.a,osd.2,fs.NAME",
      },
      trust: {
        value: "mon.ID",
        about:
          "use this mon store even if no OSD can be compared with it, or if an OSD in --without has a newer map; the OSDs then delete all pools that are missing from this store",
      },
      abandon: {
        value: "FSID",
        about: "replace this new cluster although it has OSDs; you lose their data",
      },
      "first-pool": {
        value: "FS=POOL",
        repeats: true,
        about: "the data pool that a file system was created with, if a rebuild cannot tell",
      },
      "fs-id": {
        value: "FS=ID",
        repeats: true,
        about: "the id that a rebuild gives a file system, if its PersistentVolumes disagree",
      },
      "one-rank": {
        value: "FS",
        repeats: true,
        about:
          "confirm that this file system last had only one rank, although a backup or its status shows more",
      },
      from: {
        value: "FILE",
        about:
          "a backup file, from which to restore what is no longer on the disks or in Kubernetes",
      },
      key: { value: "FILE", about: "the file with the private key that opens the backup" },
      ...kubeFlags,
      rebuild: { about: "allow the command to rebuild the mons' store from the OSDs" },
      "without-backup": {
        about: "finish a recovery that began with --from, but without that backup",
      },
      timeout: {
        value: "DURATION",
        about: "how long to wait at the end for the daemons to start; default: 10m",
      },
      "dry-run": { about: "print what it would do" },
      yes: { about: "do not ask" },
    },
    examples: [
      ["recover --dry-run", "see what is lost, and what would bring it back"],
      [
        "recover --from ceph.age --key backup.key",
        "also bring back passphrases, users, objects and PersistentVolumes",
      ],
      ["recover -n storage", "bring back the cluster in the namespace storage"],
    ],
    run: async ({ flags }, io) => (await import("./recover/run.ts")).runRecover(flags, io),
  }),

  "recover volumes": defineCommand({
    group: "Repair",
    summary: "print the PersistentVolumes that Kubernetes has lost",
    details:
      "It changes nothing. Each PersistentVolume has the reclaim policy Retain, and is reserved for its previous PVC. Apply the PersistentVolumes before the PVCs. Standard error says what the command leaves out, and why. It exits with code 2 if a pool or file system does not answer.",
    flags: {
      ...clusterFlags,
      claim: {
        value: "VOLUME=NS/NAME",
        repeats: true,
        about: "the PVC of an image or subvolume",
      },
      class: {
        value: "VOLUME=CLASS",
        repeats: true,
        about: "the volume's StorageClass, if several classes match",
      },
      mode: {
        value: "VOLUME=MODE",
        repeats: true,
        about: "the volumeMode of an image: Block or Filesystem",
      },
      access: {
        value: "VOLUME=MODES",
        repeats: true,
        about: "the volume's accessModes, such as ReadWriteMany",
      },
    },
    examples: [
      ["recover volumes | kubectl apply -f -", "give the PVCs their data back"],
      ["recover volumes --claim IMAGE=apps/data", "name a PVC that the driver has not recorded"],
    ],
    run: async ({ flags }, io) => (await import("./volumes/run.ts")).runRecoverVolumes(flags, io),
  }),

  "recover buckets": defineCommand({
    group: "Repair",
    summary: "give bucket claims their previous buckets and keys",
    details:
      "It asks before it changes anything, and deletes nothing. It exits with code 2 if an object store does not answer.",
    flags: {
      ...clusterFlags,
      only: {
        value: "NS[/NAME]",
        repeats: true,
        about: "only the bucket claims of this namespace, or this bucket claim",
      },
      claim: { value: "BUCKET=NS/NAME", repeats: true, about: "a bucket claim" },
      "dry-run": { about: "print what it would do" },
      yes: { about: "do not ask" },
    },
    examples: [
      ["recover buckets --dry-run", "see which bucket claim would get which bucket"],
      ["recover buckets --only apps", "give back the buckets of the namespace apps"],
    ],
    run: async ({ flags }, io) => (await import("./volumes/run.ts")).runRecoverBuckets(flags, io),
  }),

  "ceph osd remove": defineCommand({
    group: "Repair",
    summary: "remove OSDs that are down",
    details:
      "It runs in a Pod of the operator's image: Rook's Job and Rook's kubectl plugin call it. It exits with code 1 if one of the listed OSDs is up.",
    flags: {
      "osd-ids": { value: "0,3", about: "the OSDs to remove" },
      "force-osd-removal": {
        value: "BOOL",
        about: "true: remove the OSDs even if Ceph says that data would be lost",
      },
      "preserve-pvc": { value: "BOOL", about: "accepted for Rook's Job; it has no effect" },
    },
    examples: [["ceph osd remove --osd-ids 0,3", "remove osd.0 and osd.3"]],
    run: async ({ flags }, io) =>
      (await import("./osd-removal/run.ts")).runOsdRemoval(flags, io.env, io, io.untilStopped()),
  }),

  demo: defineCommand({
    group: "Try and develop",
    summary: "start a simulated cluster, and show the operator at work",
    flags: {
      nodes: { value: "N", about: "the number of nodes; default: 3" },
      "osds-per-node": { value: "N", about: "the empty disks on each node; default: 2" },
      operator: {
        value: "yes|no",
        about: "no: start only the cluster, for an operator that you run; default: yes",
      },
      upgrade: {
        value: "yes|no",
        about:
          "show an upgrade of Ceph and a bucket; default: yes with the operator, up to 30 OSDs",
      },
      once: { about: "exit at the end of the demo" },
      timeout: {
        value: "TIME",
        about:
          "the time that --once allows for each part of the demo; default: no limit while the part makes progress",
      },
    },
    examples: [
      ["demo", "three nodes with two OSDs each"],
      ["demo --operator no", "wait for your own jackdaw operator"],
      ["demo --nodes 50 --osds-per-node 4 --once", "bring up 200 OSDs, and exit"],
    ],
    run: async ({ flags }, io) =>
      (await import("./demo/demo.ts")).runDemo(flags, io.stdout, io.untilStopped("unread")),
  }),

  init: defineCommand({
    group: "Try and develop",
    summary: "create a project for a controller of your own",
    operands: "NAME",
    examples: [["init backups", "create the directory backups"]],
    run: async ({ operands }, { print }) =>
      print(
        (await import("./init/run.ts")).runInit(operands, {
          cwd: process.cwd(),
          program: process.argv[1] ?? "",
        }),
      ),
  }),
} as const satisfies Readonly<Record<string, Command>>;
