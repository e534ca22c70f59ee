"""Keeps images and a subvolume busy at known rates, for volumes-alone.test.ts.

The argument is the folder of CephFS to mount. The file /tmp/busy appears when all clients run.
"""

import sys
import threading
import time
from collections.abc import Callable
from pathlib import Path

import cephfs
import rados
import rbd

SMALL = b"a" * 4096
MIB = 2**20


def repeat(per_second: float, request: Callable[[], object]) -> None:
    def run() -> None:
        due = time.monotonic()
        while True:
            request()
            due += 1 / per_second
            time.sleep(max(0, due - time.monotonic()))

    threading.Thread(target=run).start()


cluster = rados.Rados(conffile="", conf={"rbd_cache": "false"})
cluster.connect()
pool = cluster.open_ioctx("images")
team = cluster.open_ioctx("images")
team.set_namespace("team")


def create(place: "rados.Ioctx", name: str, **options: str) -> "rbd.Image":
    rbd.RBD().create(place, name, MIB, features=rbd.RBD_FEATURE_LAYERING, **options)
    return rbd.Image(place, name)


coded = create(team, "coded", data_pool="chunks")
crowd = [create(pool, f"crowd{number}") for number in range(70)]
source = create(pool, "source")
source.write(b"a" * MIB, 0)
source.create_snap("backup")
source.protect_snap("backup")
rbd.RBD().clone(pool, "source", "backup", pool, "clone", rbd.RBD_FEATURE_LAYERING)
clone = rbd.Image(pool, "clone")

with cephfs.LibCephFS(conffile="") as whole:
    whole.mkdirs(sys.argv[1], 0o755)
mount = cephfs.LibCephFS(conffile="")
mount.mount(sys.argv[1].encode())
file = mount.open("file", "w", 0o644)

repeat(4, lambda: clone.read(0, MIB))
repeat(20, lambda: mount.write(file, SMALL, 0))
repeat(10, lambda: coded.write(SMALL, 0))
repeat(0.4, lambda: [image.write(SMALL, 0) for image in crowd])
Path("/tmp/busy").touch()
