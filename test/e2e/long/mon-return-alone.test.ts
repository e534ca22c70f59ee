// A mon behind a Service returns in a Pod with another address, so no reset ends the connections
// that the other mons have to its previous Pod. See docs/troubleshoot/dead-nodes.md.
import { join } from "node:path";
import { expect, test } from "@jest/globals";
import { run } from "../support/run.ts";
import { top } from "../support/test-cluster.ts";

/**
 * Silences mon c, the last of three, and starts it again. Prints the size of the quorum half a minute
 * later, how often the leader has refused mon c, and the size after a restart of the leader.
 */
const script = `set -eu
quorum() { timeout 5 ceph daemon mon.a mon_status | jq '.quorum | length'; }
await_all() { for ((tries = 0; tries < 30; tries++)); do [ "$(quorum)" != 3 ] || return 0; sleep 1; done; }
start() { ceph-mon -i $1 --public-addr 127.0.0.$2 --pid-file /tmp/$1.pid; }
{
  ceph config set mon debug_ms 1
  ceph mon getmap -o /tmp/map
  for id in b c; do ceph-mon --mkfs -i $id --monmap /tmp/map --keyring /tmp/mon; done
  leader=$(pidof ceph-mon)
  start b 2; start c 3; await_all

  # A mon numbers its connections from its start, and a peer refuses a lower number than that of its
  # present connection. The leader learns a high number when it restarts.
  python3 -c '
import rados
for _ in range(100):
    client = rados.Rados(conffile="/etc/ceph/ceph.conf", conf={"mon_host_override": "v2:127.0.0.3:3300"})
    client.connect()
    client.shutdown()'
  kill -9 $leader; sleep 1; start a 1; await_all

  ip rule add pref 100 lookup local; ip rule del pref 0
  ss -Htnp state established | grep "pid=$(</tmp/c.pid)," | while read -r _ _ own peer _; do
    ip rule add pref 10 ipproto tcp sport \${own##*:} dport \${peer##*:} blackhole
    ip rule add pref 10 ipproto tcp sport \${peer##*:} dport \${own##*:} blackhole
  done
  kill -9 $(</tmp/c.pid); sleep 20; start c 3; await_all
} >&2
quorum
grep -ac "this is a stale connection" /var/log/ceph/ceph-mon.a.log
{ kill -9 $(</tmp/a.pid); sleep 1; start a 1; await_all; } >&2
quorum`;

test("Ceph's leader refuses a mon that returns after a silent end, until the leader restarts", async () => {
  const command = ["sid", "bash", "-c", script];

  const printed = await run(join(top, "test/cluster/ceph-alone"), command, { seconds: 280 });

  const [before, refusals, after] = printed.trim().split("\n").map(Number);
  expect(before).toBeLessThan(3);
  expect(refusals).toBeGreaterThan(0);
  expect(after).toBe(3);
});
