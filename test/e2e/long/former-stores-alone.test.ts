// What the removal of a former mon's store believes of Ceph, and its program on real stores.

import { join } from "node:path";
import { beforeAll, describe, expect, test } from "@jest/globals";
import { pythonProgram } from "../../../src/operator/scripts/python-program.ts";
import { run } from "../support/run.ts";
import { top } from "../support/test-cluster.ts";

/** Mons b and c join mon a, with their stores where a node has them. Then mon b leaves. */
const script = `
own=$(ceph fsid) other=$(cat /proc/sys/kernel/random/uuid)
kill "$(cat /run/ceph/mgr.pid)"
status() { ceph --connect-timeout=10 status -f json | jq -c "$1"; }
await_quorum() { until [ "$(status '.quorum_names | sort | join("")')" = "\\"$1\\"" ]; do sleep 0.5; done; }
create() { mkdir -p /data-dir/mon-$1/data; ceph-mon --mkfs -i $1 --mon-data /data-dir/mon-$1/data --keyring /tmp/mon "\${@:2}" >&2; }
start() { ceph-mon -i $1 --mon-data /data-dir/mon-$1/data --public-addrv "[v2:127.0.0.1:$2]" --pid-file /tmp/$1.pid >&2; }
add() { ceph mon getmap -o /tmp/map; create $1 --monmap /tmp/map --public-addrv "[v2:127.0.0.1:$2]"; start $1 $2; }
# NAME FSID MON SECONDS: prints the program's answer for a check that is valid so much longer
remove() {
  WANTED='{"fsid": "'$2'", "mons": ["'$3'"], "validUntil": '$(($(date +%s) + $4))'}' python3 -c "$PROGRAM" >&2 || true
  echo "$1=$(cat /tmp/termination-log)"
}
content() { tar -C /data-dir/mon-$1 -c . | sha256sum; }

add b 3401; await_quorum ab
add c 3402; await_quorum abc
ceph config-key set peer "$other" >&2
sleep 20
echo "ageBefore=$(status .quorum_age)"
remove running $own b 600

kill -9 "$(cat /tmp/c.pid)"; await_quorum ab
echo "withoutOne=$(status '[(.quorum_names | length), .monmap.num_mons]')"
sleep 20
start c 3402; await_quorum abc
echo "ageAfterReturn=$(status .quorum_age)"
sleep 20
pid=$(cat /tmp/b.pid)
ceph mon remove b >&2 || true
await_quorum ac
echo "ageAfterRemoval=$(status .quorum_age)"
while kill -0 $pid 2>/dev/null && ! grep -q zombie /proc/$pid/status; do sleep 0.2; done

before=$(content b)
echo "namesPeer=$(grep -qra "$other" /data-dir/mon-b/data/store.db && echo true)"
remove ofPeer $other b 600
remove late $own b -1
mount --bind /data-dir/mon-b /data-dir/mon-b
remove mounted $own b 600
umount /data-dir/mon-b
echo "isUnchanged=$([ "$before" = "$(content b)" ] && echo true)"

cp -a /data-dir/mon-b /data-dir/mon-d
ceph-kvstore-tool rocksdb /data-dir/mon-d/data/store.db compact >&2 || true
echo "tables=$(ls /data-dir/mon-d/data/store.db | grep -c sst)"
remove compacted $own d 600
cp -a /data-dir/mon-b /data-dir/mon-e
echo damaged >/data-dir/mon-e/data/store.db/CURRENT
remove damaged $own e 600
ceph mon getmap -o /tmp/map
create f --monmap /tmp/map
remove neverJoined $own f 600
remove former $own b 600
echo "left=$(echo $(ls /data-dir))"

add b 3401; await_quorum abc
echo "rejoined=$(status .monmap.num_mons)"`;

describe.each(["trixie", "sid"])("with the Ceph of Debian's %s", (suite) => {
  let seen: Readonly<Record<string, string | undefined>>;

  beforeAll(async () => {
    const how = { env: { PROGRAM: pythonProgram("remove_stores") }, seconds: 400 };
    const alone = join(top, "test/cluster/ceph-alone");
    const output = await run(alone, [suite, "bash", "-ec", script], how);
    const lines = [...output.matchAll(/^(\w+)=(.*)$/gm)];
    seen = Object.fromEntries(lines.map(([, name = "", value]) => [name, value]));
  }, 420_000);

  const removed = (mon: string) => `{"removed": ["${mon}"], "kept": []}`;
  const kept = (mon: string, why: string) => `{"removed": [], "kept": [["${mon}", "${why}"]]}`;

  test("quorum_age counts seconds, and begins again when a mon returns or is removed", () => {
    expect(Number(seen["ageBefore"])).toBeGreaterThanOrEqual(20);
    expect(Number(seen["ageAfterReturn"])).toBeLessThan(20);
    expect(Number(seen["ageAfterRemoval"])).toBeLessThan(20);
  });

  test("the status counts a mon that is out of quorum", () => {
    expect(seen["withoutOne"]).toBe("[2,3]");
  });

  test("the program keeps the store of a mon that runs", () => {
    expect(seen["running"]).toBe("a process uses the store of mon b");
  });

  test("a store that only names a cluster is not that cluster's", () => {
    expect(seen).toMatchObject({ namesPeer: "true", ofPeer: '{"removed": [], "kept": []}' });
  });

  test("the program keeps a store if it starts late, and one that is mounted or damaged", () => {
    expect(seen).toMatchObject({
      late: "the Pod has started too late",
      mounted: kept("b", "elsewhere"),
      damaged: kept("e", "unreadable"),
      isUnchanged: "true",
    });
  });

  test("it removes the stores of former mons, wherever RocksDB has their fsid", () => {
    expect(Number(seen["tables"])).toBeGreaterThan(0);
    expect(seen).toMatchObject({
      former: removed("b"),
      compacted: removed("d"),
      neverJoined: removed("f"),
      left: "mon-c mon-e",
    });
  });

  test("a removed mon that starts without its store joins again", () => {
    expect(seen["rejoined"]).toBe("3");
  });
});
