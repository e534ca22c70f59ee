"""Writes 4 KiB again and again in four threads, and prints a JSON line for each write that is acknowledged.

Each thread is a client of its own. CEPH_ARGS has the mons and the admin's key. The arguments are one of:

    RBD [MON_NAME]               CephFS [MON_NAME]
    kernel-RBD MON KEY           kernel-CephFS MON KEY
    S3 HOST:PORT ACCESS_KEY SECRET_KEY

The libraries reconnect only to MON_NAME until SIGUSR1. MON is the address of the mon with which the kernel begins.
After SIGTERM, it finishes its writes, and unmounts and unmaps.
"""
import atexit
import base64
import functools
import hmac
import json
import mmap
import os
import random
import signal
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Callable
from email.utils import formatdate
from pathlib import Path
from typing import NamedTuple, Optional

import cephfs
import rados
import rbd
import urllib3

THREADS, PLACES, REST_SECONDS = 4, 64, 0.25
OBJECT_SIZE = 4 << 20
DATA = os.urandom(4096)
RUN = os.urandom(4).hex()
FAILURES = (OSError, rbd.Error, cephfs.Error, urllib3.exceptions.HTTPError)


class Client(NamedTuple):
    global_id: Optional[int]
    write: Callable[[int], object]


def connect() -> rados.Rados:
    cluster = rados.Rados(name="client.admin", conf={"rbd_cache": "false"})
    cluster.conf_parse_env()
    cluster.connect()
    return cluster


def stay_with_mon(cluster: rados.Rados) -> None:
    """If a ping is answered before the library has looked at the last answer, it takes the mon for dead, and chooses any mon."""
    if len(sys.argv) == 2:
        return
    _, monmap, _ = cluster.mon_command(json.dumps({"prefix": "mon dump", "format": "json"}), b"")
    rank = next(mon["rank"] for mon in json.loads(monmap)["mons"] if mon["name"] == sys.argv[2])
    cluster.conf_set("mon_client_target_rank", str(rank))
    staying.append(cluster)


def allow_any_mon(*_: object) -> None:
    for cluster in staying:
        cluster.conf_set("mon_client_target_rank", "-1")


def create_image(pool: rados.Ioctx, thread: int) -> str:
    name = f"steady-{RUN}-{thread}"
    rbd.RBD().create(pool, name, PLACES * OBJECT_SIZE, old_format=False, features=rbd.RBD_FEATURE_LAYERING)
    return name


def rbd_client(thread: int) -> Client:
    cluster = connect()
    stay_with_mon(cluster)
    pool = cluster.open_ioctx("images")
    image = rbd.Image(pool, create_image(pool, thread))
    return Client(cluster.get_instance_id(), lambda place: image.write(DATA, place * OBJECT_SIZE))


def cephfs_client(thread: int) -> Client:
    cluster = connect()
    files = cephfs.LibCephFS(rados_inst=cluster)
    files.mount()
    # the mount shares these options, but knows the ranks of the mons only now
    stay_with_mon(cluster)
    atexit.register(files.shutdown)
    # clients that share a directory wait for each other's locks
    folder = f"/steady-{RUN}-{thread}"
    files.mkdir(folder, 0o755)

    def write(place: int) -> None:
        # a new file, because the client could change an open one without the MDS
        name = f"{folder}/{place}"
        file = files.open(f"{name}.new", "w", 0o644)
        try:
            files.write(file, DATA, 0)
            files.fsync(file, 0)
        finally:
            files.close(file)
        files.rename(f"{name}.new", name)

    return Client(files.get_instance_id(), write)


@functools.cache
def shared_pool() -> rados.Ioctx:
    return connect().open_ioctx("images")


def kernel_arguments() -> tuple[str, str]:
    """The mon and the options for the kernel. Without `noshare`, all images and mounts of a node would be one client."""
    mon, key = sys.argv[2:]
    return f"{mon}:6789", f"name=admin,secret={key},noshare"


def kernel_rbd_client(thread: int) -> Client:
    name = create_image(shared_pool(), thread)
    mon, options = kernel_arguments()
    # `rbd map` writes the same line, but takes seconds to start in the test node's kernel
    bus = Path("/sys/bus/rbd")
    (bus / "add_single_major").write_text(f"{mon} {options} images {name} -")
    device = next(each for each in (bus / "devices").iterdir() if (each / "name").read_text().strip() == name)
    atexit.register((bus / "remove_single_major").write_text, f"{device.name} force")
    disk = os.open(f"/dev/rbd{device.name}", os.O_WRONLY | os.O_DIRECT)
    atexit.register(os.close, disk)
    # O_DIRECT needs memory that begins at a page
    block = mmap.mmap(-1, len(DATA))
    block.write(DATA)
    global_id = int((device / "client_id").read_text().removeprefix("client"))
    return Client(global_id, lambda place: os.pwrite(disk, block, place * OBJECT_SIZE))


def kernel_cephfs_client(thread: int) -> Client:
    mon, options = kernel_arguments()
    mount = tempfile.mkdtemp()
    subprocess.run(["mount", "--internal-only", "-t", "ceph", f"{mon}:/", mount, "-o", options], check=True)
    atexit.register(subprocess.run, ["umount", mount], check=True)
    folder = f"{mount}/steady-{RUN}-{thread}"
    os.mkdir(folder)

    def write(place: int) -> None:
        name = f"{folder}/{place}"
        with open(f"{name}.new", "wb", buffering=0) as file:
            file.write(DATA)
            os.fsync(file.fileno())
        os.rename(f"{name}.new", name)

    return Client(int(os.getxattr(mount, "ceph.client_id").removeprefix(b"client")), write)


def s3_client(thread: int) -> Client:
    address, access_key, secret_key = sys.argv[2:]
    host, port = address.split(":")
    # it keeps its connection, as the SDKs do, but hides no failure by a retry
    connection = urllib3.HTTPConnectionPool(host, int(port), retries=False, timeout=urllib3.Timeout(connect=2, read=30))

    def put(path: str, body: bytes) -> None:
        date = formatdate(usegmt=True)
        signature = base64.b64encode(hmac.digest(secret_key.encode(), f"PUT\n\n\n{date}\n{path}".encode(), "sha1")).decode()
        answer = connection.urlopen("PUT", path, body, {"Date": date, "Authorization": f"AWS {access_key}:{signature}"})
        if answer.status != 200:
            raise OSError(f"PUT {path} got status {answer.status}")

    create_bucket(lambda: put(f"/steady-{thread}", b""))
    return Client(None, lambda place: put(f"/steady-{thread}/{place}", DATA))


def create_bucket(request: Callable[[], None]) -> None:
    """Repeats the request for up to a minute, because an RGW of the previous scene may still be stopping."""
    deadline = time.monotonic() + 60
    while True:
        try:
            return request()
        except FAILURES as error:
            if time.monotonic() > deadline:
                raise
            print(f"the bucket is not created yet: {error}", file=sys.stderr)
            time.sleep(1)


def work(thread: int, client: Client) -> None:
    began, errors = time.time(), []
    while not ending.is_set():
        try:
            client.write(random.randrange(PLACES))
        except FAILURES as error:
            errors.append(str(error))
            time.sleep(REST_SECONDS)
            continue
        times = {"began": began * 1000, "ended": time.time() * 1000}
        line = json.dumps({"thread": thread, "client": client.global_id, **times, "errors": errors})
        os.write(1, f"{line}\n".encode())
        time.sleep(REST_SECONDS)
        began, errors = time.time(), []


CLIENTS = {
    "RBD": rbd_client,
    "CephFS": cephfs_client,
    "kernel-RBD": kernel_rbd_client,
    "kernel-CephFS": kernel_cephfs_client,
    "S3": s3_client,
}
ending = threading.Event()
staying: list[rados.Rados] = []
signal.signal(signal.SIGTERM, lambda *_: ending.set())
signal.signal(signal.SIGUSR1, allow_any_mon)
threads = [threading.Thread(target=work, args=(number, CLIENTS[sys.argv[1]](number))) for number in range(THREADS)]
for each in threads:
    each.start()
for each in threads:
    each.join()
