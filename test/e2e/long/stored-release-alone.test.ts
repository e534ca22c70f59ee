// What a mon's file min_mon_release holds, and when it changes. The operator reads it while a
// cluster has no Deployments, and `releaseOfStores` simulates it.

import { join } from "node:path";
import { beforeAll, expect, test } from "@jest/globals";
import { pythonProgram } from "../../../src/operator/scripts/python-program.ts";
import { run } from "../support/run.ts";
import { top } from "../support/test-cluster.ts";

/** `report NAME` prints the answer of the operator's program for the stores in /data-dir. */
const helpers = `
data=/data-dir/mon-a/data
report() {
  WANTED='{"fsid": "'"$FSID"'", "mons": []}' python3 -c "$PROGRAM" >&2
  echo "$1=$(cat /tmp/termination-log)"
}
stop_mon() {
  kill "$(pidof ceph-mon)"
  while pidof ceph-mon >/dev/null; do sleep 0.2; done
}
mkdir -p $data`;

const withCeph18 = `${helpers}
FSID=$(ceph fsid)
ceph mon getmap -o /tmp/map
ceph-mon --mkfs -i a --mon-data $data --monmap /tmp/map --keyring /tmp/mon >&2
report created
mount --bind /var/lib/ceph/mon/ceph-a $data
report running
echo "file=$(cat $data/min_mon_release)"
stop_mon
echo "fsid=$FSID"
echo "store=$(tar -C $data -cz . | base64 -w0)"`;

/** Its input is the store. At first, two more mons in the monmap keep the mon from a quorum. */
const withCeph20 = `${helpers}
base64 -d >/tmp/store.tgz
tar -C $data -xzf /tmp/store.tgz
content() { tar -C $data -c . | sha256sum; }
before=$(content)
report stopped
echo "isUnchanged=$([ "$before" = "$(content)" ] && echo true)"
FSID=$(ceph fsid) report ofOtherCluster
stop_mon
mon() { ceph-mon -i a --mon-data $data --conf=/dev/null --no-mon-config --mon-data-avail-crit=0 "$@" >&2; }
monmaptool --create --fsid "$FSID" --addv a '[v2:127.0.0.1:3401]' --addv b '[v2:127.0.0.1:3402]' --addv c '[v2:127.0.0.1:3403]' /tmp/map >&2
# some builds crash on exit, after their work
mon --inject-monmap /tmp/map || true
report injected
mon --admin-socket /tmp/mon.asok
status() { ceph --admin-daemon /tmp/mon.asok mon_status | jq -r "$1"; }
echo "state=$(status .state)"
report withoutQuorum
stop_mon
rm -r $data/*
tar -C $data -xzf /tmp/store.tgz
mon --admin-socket /tmp/mon.asok
until [ "$(status .monmap.min_mon_release_name)" = tentacle ]; do sleep 0.2; done
report upgraded`;

type Lines = Readonly<Record<string, string | undefined>>;

/** Runs a script beside that suite's Ceph, and gives its lines of the form `name=value`. */
async function runBeside(suite: string, script: string, former: Lines = {}): Promise<Lines> {
  const env = { PROGRAM: pythonProgram("stored_releases"), FSID: former["fsid"] ?? "" };
  const how = { env, input: former["store"] ?? "", seconds: 180 };
  const output = await run(
    join(top, "test/cluster/ceph-alone"),
    [suite, "bash", "-ec", script],
    how,
  );
  const lines = [...output.matchAll(/^(\w+)=(.*)$/gm)];
  return Object.fromEntries(lines.map(([, name = "", value]) => [name, value]));
}

let of18: Lines;
let of20: Lines;

beforeAll(async () => {
  of18 = await runBeside("trixie", withCeph18);
  of20 = await runBeside("sid", withCeph20, of18);
}, 400_000);

test("a store that has never been in a quorum tells no release", () => {
  expect(of18["created"]).toBe("[]");
});

test("a store has the name of its mon's release, also while that mon runs", () => {
  expect(of18).toMatchObject({ file: "reef", running: '["reef"]' });
});

test("the image of a later release reads it, and changes nothing", () => {
  expect(of20).toMatchObject({ stopped: '["reef"]', isUnchanged: "true", ofOtherCluster: "[]" });
});

test("a later release that only replaces the monmap, as a recovery does, keeps the name", () => {
  expect(of20["injected"]).toBe('["reef"]');
});

test("a mon of a later release keeps the name while it has no quorum", () => {
  expect(of20).toMatchObject({ state: "probing", withoutQuorum: '["reef"]' });
});

test("the name changes with the monmap's min_mon_release, once all mons have the later release", () => {
  expect(of20["upgraded"]).toBe('["tentacle"]');
});
