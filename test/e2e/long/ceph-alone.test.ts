import { join } from "node:path";
import { describe, expect, test } from "@jest/globals";
import { makeCephxKey } from "../../../src/operator/ceph/cephx-key.ts";
import { confMistakeOf } from "../../../src/operator/ceph/conf-mistake.ts";
import monScript from "../../../src/operator/cluster/mon/pod/mon.sh";
import awaitCommitScript from "../../../src/operator/daemons/keys/await-commit.sh";
import { storedValues } from "../../contract/stored-values.ts";
import { generatedConfs, readableConfs, unreadableConfs } from "../../support/conf-samples.ts";
import { run } from "../support/run.ts";
import { top } from "../support/test-cluster.ts";

/** Sets each option, and prints it with the value that Ceph then shows. */
const showValues = `
import json, rados, sys
cluster = rados.Rados(conffile="/etc/ceph/ceph.conf")
cluster.connect()
def ask(**command):
    return cluster.mon_command(json.dumps(dict(command, format="json")), b"")[1]
def show(name, value, _):
    ask(prefix="config set", who="client.forms", name=name, value=value)
    return [name, value] + [option["value"] for option in json.loads(ask(prefix="config dump")) if option["name"] == name]
print(json.dumps([show(*row) for row in json.loads(sys.argv[1])]))
`;

/** Prints for each text whether Ceph reads it as a ceph.conf. */
const readConfs = `
import json, subprocess, sys
def is_readable(text):
    with open("/tmp/sample.conf", "w", newline="", encoding="utf-8") as file:
        file.write(text)
    command = ["ceph-conf", "-c", "/tmp/sample.conf", "--show-config-value", "debug_ms"]
    return subprocess.run(command, capture_output=True).returncode == 0
print(json.dumps([is_readable(text) for text in json.loads(sys.argv[1])]))
`;

/** The same for the texts of its input, with the parser of librados in one process. */
const parseConfs = `
import json, rados, sys
client = rados.Rados()
def is_readable(text: str) -> bool:
    with open("/tmp/sample.conf", "w", newline="", encoding="utf-8") as file:
        file.write(text)
    try:
        client.conf_read_file("/tmp/sample.conf")
    except rados.InvalidArgumentError:
        return False
    return True
print(json.dumps([is_readable(text) for text in json.load(sys.stdin)]))
`;

const fsid = "11111111-2222-3333-4444-555555555555";

/**
 * Starts the first mon of another cluster with the mon's script ($1) and this key ($2), and asks it
 * as the admin.
 */
const startMon = `
mkdir -p /etc/ceph/keyring-store
keyring=/etc/ceph/keyring-store/keyring
printf '[%s]\\n\\tkey = %s\\n\\tcaps mon = "allow *"\\n' mon. "$2" client.admin "$2" >$keyring
export MON_ID=z MON_MEMBERS=z MON_HOST='[v2:127.0.0.2:3300]' FSID=${fsid} MGR_MODULES=iostat
printf '[global]\\nfsid = %s\\nmon_host = %s\\nkeyring = %s\\nmon_data_avail_crit = 0\\n' $FSID "$MON_HOST" $keyring >/etc/ceph/ceph.conf
bash -c "$1" mon --id=z --setuser=ceph --setgroup=ceph >&2
ceph --connect-timeout=30 fsid
`;

/** Runs a Pod's script ($1) with a daemon's present and pending key, and prints which keys Ceph then has. */
const awaitCommits = `
mkdir -p /etc/ceph/keyring-store
export ROOK_CEPH_MON_HOST=$(ceph-conf mon_host)
for type in mgr mds; do
  export KEY_OWNER=$type.z
  present=$(ceph auth get-or-create-key $KEY_OWNER mon "allow profile $type")
  pending=$(ceph auth get-or-create-pending $KEY_OWNER -f json | jq -r '.[0].pending_key')
  for key in "$present" "$pending"; do
    printf '[%s]\\nkey = %s\\n' $KEY_OWNER "$key" >/etc/ceph/keyring-store/keyring
    bash -c "$1"
    ceph auth get $KEY_OWNER -f json | jq -r --arg key "$key" '.[0] | "\\(.entity) \\(.key == $key) \\(has("pending_key"))"'
  done
done
`;

describe.each(["sid", "trixie"])("the Ceph of Debian %s", (suite) => {
  const beside = (...command: string[]) =>
    run(join(top, "test/cluster/ceph-alone"), [suite, ...command], { seconds: 180 });

  test("shows the values of options as the simulation does", async () => {
    expect(
      JSON.parse(await beside("python3", "-c", showValues, JSON.stringify(storedValues))),
    ).toEqual(storedValues);
  });

  test("refuses the texts of a ceph.conf in which the operator finds a mistake, and reads the others", async () => {
    const texts = [...readableConfs, ...unreadableConfs.map(([text]) => text)];

    expect(JSON.parse(await beside("python3", "-c", readConfs, JSON.stringify(texts)))).toEqual(
      texts.map((text) => readableConfs.includes(text)),
    );
  });

  test("agrees with the operator about each generated ceph.conf", async () => {
    const texts = generatedConfs();
    const printed = await run(
      join(top, "test/cluster/ceph-alone"),
      [suite, "python3", "-c", parseConfs],
      { input: JSON.stringify(texts), seconds: 900 },
    );
    const verdicts = JSON.parse(printed) as boolean[];
    const read = texts.filter((_, index) => verdicts[index] === true);
    const refused = texts.filter((_, index) => verdicts[index] === false);

    expect({
      wronglyHeld: read.filter((text) => confMistakeOf(text) !== undefined).slice(0, 20),
      missed: refused.filter((text) => confMistakeOf(text) === undefined).slice(0, 20),
    }).toEqual({ wronglyHeld: [], missed: [] });
    expect(Math.min(read.length, refused.length)).toBeGreaterThan(5_000);
  }, 960_000);

  test("commits a pending key while a Pod's script waits, but only if the Pod has that key", async () => {
    const said = await beside("bash", "-c", awaitCommits, "start", awaitCommitScript);

    expect(said.trim().split("\n")).toEqual(
      ["mgr.z", "mds.z"].flatMap((user) => [`${user} true true`, `${user} true false`]),
    );
  });

  test("lets the admin of a new cluster in with an aes key", async () => {
    const key = makeCephxKey({
      type: "aes",
      random: (n) => new Uint8Array(n).fill(7),
      nowSeconds: 1,
    });

    expect((await beside("bash", "-c", startMon, "start", monScript, key)).trim()).toBe(fsid);
  });
});

/**
 * Replaces the key of a mgr and an MDS, with a commit before the start and then without one. Prints
 * whether each new process could read the mons' keys for tickets at its first attempt.
 */
const restartWithNextKeys = `
start() {
  ceph-$1 -f -i z --keyring /tmp/$1.keyring --log-file /tmp/$1.log --debug-auth 10 >/dev/null 2>&1 &
  for ((tries = 0; tries < 300; tries++)); do
    grep -qs 'could not set rotating key' /tmp/$1.log && { result=fails; return; }
    grep -qs 'dump_rotating' /tmp/$1.log && { result=reads; return; }
    sleep 0.1
  done
  result=silent
}
# at their tick, the mons would commit a pending key that was used
ceph config set mon mon_tick_interval 600
for type in mgr mds; do
  mkdir -p /var/lib/ceph/$type/ceph-z
  ceph auth get-or-create $type.z mon "allow profile $type" osd 'allow *' mds 'allow *' -o /tmp/$type.keyring
  start $type
  for order in commit commit pending; do
    key=$(ceph auth get-or-create-pending $type.z -f json | jq -r '.[0].pending_key')
    printf '[%s]\\nkey = %s\\n' $type.z "$key" >/tmp/$type.keyring
    kill $!
    [ $order = pending ] || ceph auth commit-pending $type.z >&2
    wait $!
    rm /tmp/$type.log
    start $type
    echo $type $order $result
  done
  kill -9 $!
done
`;

test("a mgr and an MDS of Ceph 20 start cleanly only if their next keys are committed before", async () => {
  const said = await run(
    join(top, "test/cluster/ceph-alone"),
    ["sid", "bash", "-c", restartWithNextKeys],
    { seconds: 300 },
  );

  expect(said.trim().split("\n")).toEqual(
    ["mgr", "mds"].flatMap((type) => [
      `${type} commit reads`,
      `${type} commit reads`,
      `${type} pending fails`,
    ]),
  );
});
