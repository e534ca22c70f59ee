"""Writes 4 KiB again and again in four threads, and prints a JSON line for each write that is acknowledged.

Arguments: RBD, CephFS, or S3 with the store's address and the two keys. CEPH_ARGS has the mons and the admin's key.
After SIGTERM, it finishes its writes and unmounts CephFS.
"""
import atexit
import base64
import hmac
import json
import os
import random
import signal
import sys
import threading
import time
from collections.abc import Callable
from email.utils import formatdate

import cephfs
import rados
import rbd
import urllib3

Write = Callable[[int], None]
THREADS, PLACES, REST_SECONDS = 4, 64, 0.25
OBJECT_SIZE = 4 << 20
DATA = os.urandom(4096)


def connect() -> rados.Rados:
    cluster = rados.Rados(name="client.admin", conf={"rbd_cache": "false"})
    cluster.conf_parse_env()
    cluster.connect()
    return cluster


def rbd_writer(thread: int) -> Write:
    pool, name = connect().open_ioctx("images"), f"steady-{os.getpid()}-{thread}"
    rbd.RBD().create(pool, name, PLACES * OBJECT_SIZE, old_format=False, features=rbd.RBD_FEATURE_LAYERING)
    image = rbd.Image(pool, name)
    return lambda place: image.write(DATA, place * OBJECT_SIZE)


def cephfs_writer(thread: int) -> Write:
    files = cephfs.LibCephFS(rados_inst=connect())
    files.mount()
    atexit.register(files.shutdown)

    def write(place: int) -> None:
        # a new file, because the client could change an open one without the MDS
        name = f"/steady-{os.getpid()}-{thread}-{place}"
        file = files.open(f"{name}.new", "w", 0o644)
        try:
            files.write(file, DATA, 0)
            files.fsync(file, 0)
        finally:
            files.close(file)
        files.rename(f"{name}.new", name)

    return write


def s3_writer(thread: int) -> Write:
    address, access_key, secret_key = sys.argv[2:]
    # it keeps its connection, as the SDKs do, but hides no failure by a retry
    connection = urllib3.HTTPConnectionPool(address, retries=False, timeout=urllib3.Timeout(connect=2, read=30))

    def put(path: str, body: bytes) -> None:
        date = formatdate(usegmt=True)
        signature = base64.b64encode(hmac.digest(secret_key.encode(), f"PUT\n\n\n{date}\n{path}".encode(), "sha1")).decode()
        answer = connection.urlopen("PUT", path, body, {"Date": date, "Authorization": f"AWS {access_key}:{signature}"})
        if answer.status != 200:
            raise OSError(f"PUT {path} got status {answer.status}")

    put(f"/steady-{thread}", b"")
    return lambda place: put(f"/steady-{thread}/{place}", DATA)


def work(thread: int, write: Write) -> None:
    began, errors = time.time(), []
    while not ending.is_set():
        try:
            write(random.randrange(PLACES))
        except (OSError, rbd.Error, cephfs.Error, urllib3.exceptions.HTTPError) as error:
            errors.append(str(error))
            time.sleep(REST_SECONDS)
            continue
        line = json.dumps({"thread": thread, "began": began * 1000, "ended": time.time() * 1000, "errors": errors})
        os.write(1, f"{line}\n".encode())
        time.sleep(REST_SECONDS)
        began, errors = time.time(), []


ending = threading.Event()
signal.signal(signal.SIGTERM, lambda *_: ending.set())
writer = {"RBD": rbd_writer, "CephFS": cephfs_writer, "S3": s3_writer}[sys.argv[1]]
threads = [threading.Thread(target=work, args=(number, writer(number))) for number in range(THREADS)]
for each in threads:
    each.start()
for each in threads:
    each.join()
