// A mon behind a Service returns in a Pod with another address, so no reset ends the connections
// that the other mons have to its previous Pod. See docs/troubleshoot/dead-nodes.md.
import { join } from "node:path";
import { expect, test } from "@jest/globals";
import monScript from "../../../src/operator/cluster/mon/pod/mon.sh";
import { run } from "../support/run.ts";
import { top } from "../support/test-cluster.ts";

/** Forms a quorum of three. `start` runs a mon with the script in $1, and `lose_c` silences and ends the last mon. */
const scene = `set -eu
launcher=$1
quorum() { timeout 5 ceph daemon mon.a mon_status | jq '.quorum | length'; }
await_all() { for ((end = SECONDS + $1; SECONDS < end; )); do [ "$(quorum)" != 3 ] || return 0; sleep 1; done; }
refusals() { grep -ac "this is a stale connection" /var/log/ceph/ceph-mon.a.log; }
idle_timeout() { ceph daemon mon.a config get ms_connection_idle_timeout | jq -r '.[]'; }
start() { MON_ID=$1 bash -c "keep_witness() { :; }; $launcher" mon -i $1 --public-addr 127.0.0.$2 --pid-file /tmp/$1.pid; }
lose_c() {
  ip rule add pref 100 lookup local; ip rule del pref 0
  ss -Htnp state established | grep "pid=$(</tmp/c.pid)," | while read -r _ _ own peer _; do
    ip rule add pref 10 ipproto tcp sport \${own##*:} dport \${peer##*:} blackhole
    ip rule add pref 10 ipproto tcp sport \${peer##*:} dport \${own##*:} blackhole
  done
  kill -9 $(</tmp/c.pid)
}
command exec 3>&1 >&2
install -D /tmp/mon /etc/ceph/keyring-store/keyring
ceph config set mon debug_ms 1
ceph mon getmap -o /tmp/map
for id in b c; do ceph-mon --mkfs -i $id --monmap /tmp/map --keyring /tmp/mon; done
leader=$(pidof ceph-mon)
start b 2; start c 3; await_all 60

# A mon numbers its connections from its start, and a peer refuses a lower number than that of its
# present connection. The leader learns a high number when it restarts.
python3 -c '
import rados
for _ in range(200):
    client = rados.Rados(conffile="/etc/ceph/ceph.conf", conf={"mon_host_override": "v2:127.0.0.3:3300"})
    client.connect()
    client.shutdown()'
kill -9 $leader; sleep 1; start a 1; await_all 60
`;

/** Resolves to the numbers that `steps` print to descriptor 3. */
async function play(launcher: string, steps: string): Promise<number[]> {
  const command = ["sid", "bash", "-c", scene + steps, "scene", launcher];
  const printed = await run(join(top, "test/cluster/ceph-alone"), command, { seconds: 420 });
  return printed.trim().split("\n").map(Number);
}

test("Ceph's leader refuses a mon that returns after a silent end, until the leader restarts", async () => {
  const steps = `
lose_c; sleep 5; start c 3; await_all 75
{ quorum; refusals; } >&3
kill -9 $(</tmp/a.pid); sleep 1; start a 1; await_all 60
quorum >&3`;

  const [before, refusals, after] = await play('exec ceph-mon "$@"', steps);

  expect(before).toBeLessThan(3);
  expect(refusals).toBeGreaterThan(0);
  expect(after).toBe(3);
}, 450_000);

test("with a Pod's script, the leader accepts that mon within about a minute, and a user's timeout wins", async () => {
  const steps = `
idle_timeout >&3
until [ $(idle_timeout) != 30 ]; do sleep 2; done
idle_timeout >&3
lose_c; sleep 5; start c 3; await_all 75
{ quorum; refusals; } >&3
ceph config set mon ms_connection_idle_timeout 600; sleep 2
idle_timeout >&3`;

  const [atStart, later, quorum, refusals, chosen] = await play(monScript, steps);

  expect({ atStart, later, quorum, chosen }).toEqual({
    atStart: 30,
    later: 900,
    quorum: 3,
    chosen: 600,
  });
  expect(refusals).toBeGreaterThan(0);
}, 450_000);
