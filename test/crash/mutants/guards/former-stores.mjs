import { inFile } from "../in-file.mjs";

const folder = "src/operator/cluster/mon/former-stores";
const scripts = "src/operator/scripts";
const of = (file, test, rows) =>
  inFile(
    file,
    test,
    rows.map(([name, ...rest]) => [`former-store-${name}`, ...rest]),
  );

/** The conditions for removing the store of a mon that has left the cluster. */
export const mutants = [
  ...of(`${folder}/decide.ts`, `${folder}/decide.test.ts`, [
    ["in-emergency", "during a recovery", "if (facts.isEmergency)", "if (false)"],
    ["of-other-mons", "other mons answer", "status.fsid !== facts.fsid", "false"],
    ["with-two-mons", "with two mons", "status.monmap.num_mons < fewestMons", "false"],
    [
      "with-a-mon-out",
      "a mon out of quorum",
      "status.quorum_names.length !== status.monmap.num_mons",
      "false",
    ],
    ["within-a-day", "a day old", "!(status.quorum_age >= settledSeconds)", "false"],
    ["of-a-joining-mon", "being added", "[...listed, ...objects", "[...objects"],
    ["with-a-deployment", "has a Deployment", "[...deployments, ...pods", "[...pods"],
    ["with-a-pod", "has a Pod", "(pod) => !hasEnded(pod)", "() => false"],
    ["with-an-osd-down", "down in Ceph", "osdmap.num_up_osds < osdmap.num_osds", "false"],
    ["without-osds", "without any OSD", "osdmap.num_osds === 0", "false"],
    ["with-an-unknown-osd", "do not know an OSD", "osds.length <= osdmap.num_osds", "true"],
    ["with-an-unready-osd", "is not ready", "presenceOf(osd).isUp", "true"],
    ["of-a-member", "the monmap lacks", "!members.includes(id) && ", ""],
    ["of-an-external-mon", "is reserved", " && !externalIds.includes(id))", ")"],
  ]),
  ...of(`${folder}/step.ts`, `${folder}/former-stores.test.ts`, [
    [
      "from-the-cache",
      "has a Deployment again",
      "live.list(Deployment, { namespace, labels }),",
      "live.list(Deployment, { namespace, labels }).then((all) => all.filter((each) => each.spec?.replicas !== 0)),",
    ],
    [
      "from-an-old-answer",
      "has left the quorum",
      "const removable = findRemovable(facts);",
      "const removable = findRemovable({ ...facts, status: world.ceph?.status ?? facts.status });",
    ],
    ["during-a-recovery", "a recovery has begun", "recovery !== undefined || ", ""],
    ["by-a-waiting-job", "no longer holds", "return !hasJobEnded(job);", "return false;"],
  ]),
  ...of(`${scripts}/remove_stores.py`, `${scripts}/unittest.test.ts`, [
    [
      "of-another-cluster",
      "former stores of another cluster",
      "fsid = fsid_of(store)",
      'fsid = fsid_of(store) and WANTED["fsid"]',
    ],
    [
      "unread",
      "former stores that cannot be read",
      "fsid = fsid_of(store)",
      'fsid = fsid_of(store) or WANTED["fsid"]',
    ],
    ["behind-a-link", "former stores behind a link", "path.is_symlink() or ", ""],
    ["on-a-volume", "former stores on a mounted volume", " or is_mount(path)", ""],
    ["with-a-copy", "former stores with a copy inside", 'return "otherFiles"', "pass"],
    ["in-use", "former stores that a process uses", "lambda: lock(store, held)", "lambda: True"],
    ["late", "former stores remain if the pod", 'time.time() <= WANTED["validUntil"]', "True"],
    [
      "set-aside",
      "former stores leave other mons",
      'data = Path(DATA, f"mon-{mon}", "data")',
      'data = next(Path(DATA).glob(f"**/mon-{mon}/data"))',
    ],
  ]),
  ...of(`${scripts}/clean_host.py`, `${scripts}/unittest.test.ts`, [
    ["remains-of-others", "only its own half removed", "lambda: is_own,", "lambda: True,"],
  ]),
];
