import { join } from "node:path";
import { expect, test } from "@jest/globals";
import { timerGroups } from "../../../src/operator/cluster/config/default-timers.ts";
import { run } from "../support/run.ts";
import { top } from "../support/test-cluster.ts";

/** Freezes the mon for $2 seconds, and prints how often a client leaves it in the $3 seconds after. */
const script = `
python3 -c '
import json, sys, time, rados
log = {"debug_monc": "1", "log_file": "/tmp/client.log", "log_to_file": "true"}
client = rados.Rados(conffile="/etc/ceph/ceph.conf", conf={**json.loads(sys.argv[1]), **log})
client.connect()
time.sleep(600)' "$1" >/dev/null &
until grep -qs "found mon" /tmp/client.log; do sleep 1; done
mon=$(pidof ceph-mon)
kill -STOP $mon
sleep "$2"
kill -CONT $mon
# With any timers, Ceph also reconnects if an answer overtakes its own check. It then logs a silence until the year 2106.
reconnections() { grep "no keepalive since" /tmp/client.log | grep -vc "(2106-"; }
before=$(reconnections)
sleep "$3"
echo "$before $(($(reconnections) - before))"`;

const pingsOf = (groups: ReturnType<typeof timerGroups>) =>
  groups
    .flatMap(({ options }) => options)
    .filter(({ section, name }) => section === "osd" && name.startsWith("mon_client_"));

test.concurrent.each([
  ["with witnesses", pingsOf(timerGroups({ deviceClasses: [] }, [])), 7, 20],
  ["without witnesses", pingsOf(timerGroups(undefined, [])), 45, 70],
])(
  "the pings %s let a client leave a frozen mon, and stay once it answers again",
  async (_, pings, frozen, watched) => {
    const options = JSON.stringify(Object.fromEntries(pings.map((p) => [p.name, p.value])));
    const command = ["sid", "bash", "-c", script, "-", options, `${frozen}`, `${watched}`];

    const printed = await run(join(top, "test/cluster/ceph-alone"), command, { seconds: 200 });

    expect(printed.trim()).toBe("1 0");
  },
);
