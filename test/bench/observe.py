"""Tells, as a client of the Ceph cluster, what it has reached and when: one JSON line for each new answer to `status`.

CEPH_ARGS has the mons and the key.
"""
import json
import time

import rados

settings = {"client_mount_timeout": "1", "mon_client_hunt_interval": "0.2", "rados_mon_op_timeout": "5"}


def connect():
    while True:
        client = rados.Rados(name="client.admin", conf=settings)
        client.conf_parse_env()
        try:
            client.connect(timeout=2)
            return client
        except rados.Error:
            client.shutdown()
            time.sleep(0.05)


client, before = connect(), None
while True:
    code, out, _ = client.mon_command(json.dumps({"prefix": "status", "format": "json"}), b"", timeout=5)
    if code == 0:
        status = json.loads(out)
        mdss = status["fsmap"]["by_rank"]
        seen = {
            "quorum": len(status["quorum"]),
            "leader": next(iter(status["quorum_names"]), ""),
            "mgr": status["mgrmap"]["available"],
            "osds": min(status["osdmap"]["num_up_osds"], status["osdmap"]["num_in_osds"]),
            "pgs": status["pgmap"]["num_pgs"],
            "clean": sum(state["count"] for state in status["pgmap"]["pgs_by_state"] if state["state_name"].startswith("active+clean")),
            "activeMdss": [mds["name"] for mds in mdss if mds["status"] == "up:active"],
            "replayingMdss": sum(mds["status"] == "up:standby-replay" for mds in mdss),
        }
        if seen != before:
            print(json.dumps({"time": time.time() * 1000, **seen}), flush=True)
            before = seen
    time.sleep(0.1)
