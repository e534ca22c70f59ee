import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "@jest/globals";
import { sayHelp } from "../../../daemons/trouble/advice.ts";
import { explainMonExit } from "./explain-exit.ts";
import leaveLastScript from "./leave-last.sh";
import monScript from "./mon.sh";

/**
 * Programs of Ceph and the system. Other mons never answer, and `ceph-mon --mkfs` creates a store
 * only if it should. What the script does in the background ends where it would first sleep.
 */
const programs = `
timeout() { return 1; }
install() {
  if [ "$1" = -m ]; then touch "\${@: -1}"; return; fi
  for word; do case $word in /*) mkdir -p "$word" ;; esac; done
}
monmaptool() {
  case $1 in
    --help) echo "\${MONMAP_FLAGS:-}" ;;
    *) echo "$@" >"\${@: -1}" ;;
  esac
}
ceph-mon() {
  case $1 in
    --mkfs) [ -z "\${MAKES_STORE:-}" ] || mkdir "$5/store.db" ;;
  esac
}
sleep() { exit; }
keep_witness() { :; }
exec() { echo "$@" >&2; }
`;

const mon = "ceph-mon --id=a --default-ms-connection-idle-timeout=30";

let root: string;
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "mon-script-"));
});
afterEach(() => rmSync(root, { recursive: true }));

/**
 * Starts mon a on node1 with a folder instead of the machine's root, and returns what it prints
 * last.
 */
function start(
  env: Readonly<Record<string, string>>,
  storeOf?: "its cluster" | "another cluster",
  fsid = "another-fsid",
): string {
  const write = (path: string, key: string) => {
    mkdirSync(join(root, path, ".."), { recursive: true });
    writeFileSync(join(root, path), `[mon.]\n\tkey = ${key}\n`);
  };
  write("etc/ceph/keyring-store/keyring", env["KEY"] ?? "its cluster");
  if (storeOf !== undefined) {
    mkdirSync(join(root, "var/lib/ceph/mon/ceph-a/store.db"), { recursive: true });
    writeFileSync(
      join(root, "var/lib/ceph/mon/ceph-a/store.db/000013.sst"),
      `cluster_uuid\0${fsid}\n`,
    );
    write("var/lib/ceph/mon/ceph-a/keyring", storeOf);
  }
  const script = monScript.replaceAll(/(?<=[\s"'=])\/(?=(?:etc|var|run|tmp)\/)/g, `${root}/`);
  mkdirSync(join(root, "tmp"));
  const { stderr } = spawnSync(
    "bash",
    ["--norc", "-c", programs + (env["PROGRAMS"] ?? "") + script, "mon", "--id=a"],
    {
      encoding: "utf8",
      env: {
        PATH: process.env["PATH"],
        MON_ID: "a",
        MON_HOST: "[v2:192.0.2.1:3300]",
        MON_MEMBERS: "a",
        FSID: "its-fsid",
        ...env,
      },
    },
  );
  return stderr.trim();
}

test("a mon starts with its store, and creates it first if it is missing", () => {
  // a new cluster has no mon z, so the mon keeps the usual timeouts
  const node = { NODE_NAME: "node1", MGR_MODULES: "iostat", MON_MEMBERS: "z" };

  expect(start(node, "its cluster")).toBe(mon);
  rmSync(join(root, "var"), { recursive: true });
  rmSync(join(root, "tmp"), { recursive: true });
  expect(start({ ...node, MAKES_STORE: "yes" })).toBe(`${mon} --mgr-initial-modules=iostat`);
});

test.each([
  [
    "gets the new key in its file",
    { MONMAP_FLAGS: "[--auth-preferred-cipher <cipher>]" },
    "its cluster",
  ],
  ["keeps its file with a Ceph release whose mons compare these files", {}, "another cluster"],
])("a mon whose key was rotated starts, and %s", (_name, env, key) => {
  expect(start({ NODE_NAME: "node1", ...env }, "another cluster", "its-fsid")).toBe(mon);
  expect(readFileSync(join(root, "var/lib/ceph/mon/ceph-a/keyring"), "utf8")).toContain(
    `[mon.]\n\tkey = ${key}\n`,
  );
});

test("a new cluster's mon has short timeouts for a minute, and then nothing outranks the configuration", () => {
  // the admin socket is silent at first, and again after the minute
  const later = `
command exec 3>&2
sleep() { [ "\${FUNCNAME[1]:-}" != restore_idle_timeout ] || exit; echo "sleep $1" >&3; slept=$1; }
python3() { [ "\${slept:-60}" != 60 ] && echo "\${@: -3}" >&3; }
keep_witness() { echo witness >&3; }
exec() { wait; echo "$@" >&3; }
`;

  expect(
    start({
      MGR_MODULES: "",
      MAKES_STORE: "yes",
      ADMIN_SOCKET: "",
      PROGRAMS: later,
    }).split("\n"),
  ).toEqual([
    "sleep 0.1",
    "config set mon_probe_timeout 0.2",
    "config set mon_election_timeout 0.3",
    "config set paxos_min_wait 0.01",
    "sleep 60",
    "sleep 1",
    "config unset mon_probe_timeout 0.2",
    "config unset mon_election_timeout 0.3",
    "config unset paxos_min_wait 0.01",
    "witness",
    `${mon} --mgr-initial-modules=`,
  ]);
});

test("a mon that gets a new store in an existing cluster keeps the timeouts of the others", () => {
  // the other mons have a quorum, and their monmap still has this mon
  const withQuorum = `
command exec 3>&2
timeout() { return 0; }
python3() { echo "\${@: -3}" >&3; }
keep_witness() { echo witness >&3; }
exec() { wait; echo "$@" >&3; }
`;

  expect(
    start({
      MON_HOST: "[v2:192.0.2.1:3300],[v2:192.0.2.2:3300],[v2:192.0.2.3:3300]",
      MON_MEMBERS: "a,b,c",
      CLUSTER_EXISTS: "true",
      MGR_MODULES: "",
      MAKES_STORE: "yes",
      ADMIN_SOCKET: "",
      PROGRAMS: withQuorum,
    }),
  ).toBe(`witness\n${mon} --mgr-initial-modules=`);
});

test("a mon returns to Ceph's idle timeout once it is in the quorum", () => {
  // the admin socket is silent at first, and the first change fails
  const answers = `
command exec 3>&2
states=(silent probing synchronizing peon peon) round=-1
sleep() { echo "sleep $1" >&3; round=$((round + 1)); }
timeout() {
  case $6,$round in
    mon_status,0) return 124 ;;
    mon_status,*) echo '{"name":"a","state":"'\${states[round]}'"}' ;;
    *) echo "\${@:6}" >&3; [ $round = 4 ] ;;
  esac
}
keep_witness() { wait; }
exec() { wait; }
`;

  expect(start({ PROGRAMS: answers }, "its cluster").split("\n")).toEqual([
    "sleep 60",
    "sleep 20",
    "sleep 20",
    "sleep 20",
    "injectargs --default-ms-connection-idle-timeout=900",
    "sleep 20",
    "injectargs --default-ms-connection-idle-timeout=900",
  ]);
});

test.each([
  ["an OSD is down", 'echo \'{"checks":{"OSD_DOWN":{}}}\'', "2 8 "],
  ["an MDS takes over", 'echo \'{"checks":{"FS_DEGRADED":{}}}\'', "2 8 "],
  ["an MDS has taken over", 'echo \'{"checks":{"MDS_INSUFFICIENT_STANDBY":{}}}\'', "2 8 "],
  ["no other daemon ends", 'echo \'{"checks":{"MON_DISK_LOW":{}}}\'', "2 "],
  ["the answer takes too long", "return 124", "2 8 "],
  ["the mons refuse the question", "return 13", "2 "],
])("if %s, a mon delays its end by these seconds", (_, answer, seconds) => {
  const standIns = `sleep() { printf '%s ' "$1"; }; timeout() { ${answer}; }\n`;

  expect(
    spawnSync("bash", ["--norc", "-c", standIns + leaveLastScript], { encoding: "utf8" }),
  ).toMatchObject({
    status: 0,
    stdout: seconds,
  });
});

const ciphers = "[--auth-allowed-ciphers <cipher1,cipher2,...>]";

test.each([
  [
    "accepts aes keys if the cluster has them",
    "AQBz",
    ciphers,
    " --auth-allowed-ciphers aes,aes256k",
  ],
  ["keeps Ceph's default with aes256k keys", "AgBz", ciphers, ""],
  ["names no key types with a Ceph release that has none", "AQBz", "", ""],
])("the first monmap %s", (_name, KEY, MONMAP_FLAGS, flag) => {
  start({ NODE_NAME: "node1", MGR_MODULES: "iostat", MAKES_STORE: "yes", KEY, MONMAP_FLAGS });

  const path = join(root, "tmp/monmap");
  expect(readFileSync(path, "utf8")).toBe(
    `--create --clobber --fsid its-fsid --addv a [v2:192.0.2.1:3300]${flag} ${path}\n`,
  );
});

const claim = { MON_CLAIM: "rook-ceph-mon-a" };
const exists = { CLUSTER_EXISTS: "yes" };
const wayBack =
  "to get that cluster back with its data, as after a reinstallation: jackdaw recover";
const lost = "it has no store, but its cluster exists and no quorum of other mons answers";
const quorum = "to restore the quorum from the stores or OSDs that are left: jackdaw recover";

test.each<[string, string, string, Parameters<typeof start>]>([
  [
    "with the folder of another cluster",
    "its store in dataDirHostPath belongs to another cluster",
    `${wayBack}; to leave it as it is, use another dataDirHostPath; only if nobody needs that cluster's data, remove folder mon-a on node1`,
    [{}, "another cluster"],
  ],
  [
    "with the volume claim of another cluster",
    "its store belongs to another cluster",
    `${wayBack}; only if nobody needs that cluster's data, remove PVC rook-ceph-mon-a`,
    [claim, "another cluster"],
  ],
  [
    "that has lost its folder, without a quorum of the others",
    lost,
    `${quorum}; or bring back folder mon-a on node1`,
    [exists],
  ],
  [
    "that has lost its volume, without a quorum of the others",
    lost,
    `${quorum}; or bring back PVC rook-ceph-mon-a`,
    [{ ...claim, ...exists }],
  ],
  [
    "whose store Ceph does not create",
    "ceph-mon --mkfs created no store on node node1",
    "see its log",
    [{}],
  ],
])("a mon %s gives up, and the status says why", (_which, what, help, [env, storeOf]) => {
  const message = start({ NODE_NAME: "node1", ...env }, storeOf);

  const trouble = {
    what: "terminated",
    since: undefined,
    help: "see its log",
    exit: { how: "exit code 1", message, namespace: "storage" },
  };
  const explained = explainMonExit(trouble);
  expect([explained.detail, sayHelp(explained.help)]).toEqual([`exit code 1: ${what}`, help]);
});
