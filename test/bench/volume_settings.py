"""`make measure WHAT=volumes`: what settings of pools, images and connections cost, on three real OSDs.

It runs beside test/cluster/ceph-alone. It counts bytes and CPU time, because other work on the
machine distorts durations. The variants take turns, and each figure is the median of the rounds.
"""

import json
import os
import random
import socket
import statistics
import subprocess
import threading
import time
import uuid
from collections.abc import Callable
from typing import Any

import rados
import rbd

KIB, MIB, GIB = 2**10, 2**20, 2**30
IMAGE_SIZE = 128 * MIB
ROUNDS = 3
REQUESTS_AT_ONCE = 16

# erasure coded pools of 2+1 chunks: the stripe unit, and allow_ec_optimizations
CODED_POOLS = {
    "plain-4Ki": ("4Ki", False),
    "plain-16Ki": ("16Ki", False),
    "optimized-4Ki": ("4Ki", True),
    "optimized-16Ki": ("16Ki", True),
}

Cost = dict[str, float]


def shell(command: str) -> str:
    return subprocess.run(command, shell=True, check=True, stdout=subprocess.PIPE, text=True).stdout.strip()


def connect(mode: str) -> Any:  # noqa: ANN401
    """A client without a cache, as the kernel's is. The mode is `crc` or `secure`."""
    client = rados.Rados(conffile="/etc/ceph/ceph.conf", conf={"ms_client_mode": mode, "rbd_cache": "false"})
    client.connect()
    return client


def ceph(prefix: str, **arguments: object) -> Any:  # noqa: ANN401
    code, answer, error = admin.mon_command(json.dumps({"prefix": prefix, "format": "json", **arguments}), b"")
    if code != 0:
        raise RuntimeError(f"{prefix}: {error}")
    return json.loads(answer) if answer.strip() else None


def wait_until(what: str, is_so: Callable[[], bool]) -> None:
    deadline = time.monotonic() + 300
    while not is_so():
        if time.monotonic() > deadline:
            raise RuntimeError(f"waited in vain until {what}")
        time.sleep(1)


def start_osd(number: int) -> "subprocess.Popen[bytes]":
    """An OSD on a loop device in memory, which the kernel detaches when this process ends."""
    loop = shell("file=$(mktemp); truncate --size=6G $file; losetup --find --show $file")
    os.open(loop, os.O_RDONLY)
    shell(f"losetup --detach {loop}")
    identity = str(uuid.uuid4())
    ceph("osd new", uuid=identity, id=number)
    caps = ["mon", "allow profile osd", "mgr", "allow profile osd", "osd", "allow *"]
    key = ceph("auth get-or-create", entity=f"osd.{number}", caps=caps)[0]["key"]
    folder = f"/var/lib/ceph/osd/ceph-{number}"
    os.makedirs(folder)
    os.symlink(loop, f"{folder}/block")
    with open(f"{folder}/keyring", "w") as keyring:
        keyring.write(f"[osd.{number}]\nkey = {key}\n")
    create = f"ceph-osd --id={number} --mkfs --osd-uuid {identity} --key {key}"
    run = f"ceph-osd --id={number} --foreground --crush-location='root=default host=node{number}'"
    return subprocess.Popen(["bash", "-c", f"{create} && exec {run}"], stderr=subprocess.DEVNULL)


def counters_of(number: int) -> Any:  # noqa: ANN401
    with socket.socket(socket.AF_UNIX) as connection:
        connection.connect(f"/run/ceph/ceph-osd.{number}.asok")
        connection.sendall(b'{"prefix": "perf dump"}\0')
        with connection.makefile("rb") as answer:
            return json.loads(answer.read(int.from_bytes(answer.read(4), "big")))


def cpu_seconds_of(pid: int) -> float:
    with open(f"/proc/{pid}/stat") as stat:
        user, system = stat.read().split()[13:15]
    return (int(user) + int(system)) / os.sysconf("SC_CLK_TCK")


def totals() -> Cost:
    """What all OSDs and this client have done since their start."""
    stores = [counters_of(number)["bluestore"] for number in range(len(osds))]
    return {
        "KiB read": sum(each["buffer_hit_bytes"] + each["buffer_miss_bytes"] for each in stores) / KIB,
        "KiB written": sum(each["write_big_bytes"] + each["write_small_bytes"] for each in stores) / KIB,
        "OSDs' CPU ms": sum(cpu_seconds_of(osd.pid) for osd in osds) * 1000,
        "client's CPU ms": time.process_time() * 1000,
    }


def cost_of(work: Callable[[], object], operations: int = 1) -> Cost:
    before = totals()
    work()
    return {name: (value - before[name]) / operations for name, value in totals().items()}


def cost_of_random_io(image: Any, verb: str, size: int, count: int) -> Cost:  # noqa: ANN401
    """The cost of one `read` or `write` of `size` bytes, at an offset that is a multiple of that."""
    data = os.urandom(size)
    free = threading.Semaphore(REQUESTS_AT_ONCE)
    results: list[int] = []

    def on_end(completion: Any, *_: object) -> None:  # noqa: ANN401
        results.append(completion.get_return_value())
        free.release()

    def work() -> None:
        for _ in range(count):
            offset = random.randrange(IMAGE_SIZE // size) * size
            free.acquire()
            if verb == "write":
                image.aio_write(data, offset, on_end)
            else:
                image.aio_read(offset, size, on_end)
        for _ in range(REQUESTS_AT_ONCE):
            free.acquire()

    cost = cost_of(work, count)
    if min(results) < 0:
        raise RuntimeError(f"a {verb} has failed with code {min(results)}")
    return cost


def compare(title: str, variants: dict[str, Any], measure: Callable[[Any], Cost]) -> None:
    """Prints each variant's costs, and its CPU time in the OSDs relative to the first variant's."""
    rounds: dict[str, list[Cost]] = {name: [] for name in variants}
    for _ in range(ROUNDS):
        for name, variant in variants.items():
            rounds[name].append(measure(variant))
    first = next(iter(rounds.values()))
    print(f"\n{title:<24}" + "".join(f"{column:>17}" for column in first[0]) + "   ratio (range)")
    for name, costs in rounds.items():
        medians = [statistics.median(cost[column] for cost in costs) for column in first[0]]
        ratios = [cost["OSDs' CPU ms"] / max(base["OSDs' CPU ms"], 1e-9) for cost, base in zip(costs, first)]
        spread = f"   {statistics.median(ratios):.2f} ({min(ratios):.2f} to {max(ratios):.2f})"
        print(f"{name:<24}" + "".join(f"{median:>17.2f}" for median in medians) + spread, flush=True)


def create_pool(name: str, **arguments: object) -> None:
    ceph("osd pool create", pool=name, pg_num=8, pgp_num=8, **arguments)
    ceph("osd pool application enable", pool=name, app="rbd")


def create_coded_pool(name: str, stripe_unit: str, is_optimized: bool) -> None:
    ceph("osd erasure-code-profile set", name=name, profile=["k=2", "m=1", f"stripe_unit={stripe_unit}"])
    create_pool(name, pool_type="erasure", erasure_code_profile=name)
    ceph("osd pool set", pool=name, var="allow_ec_overwrites", val="true")
    if is_optimized:
        ceph("osd pool set", pool=name, var="allow_ec_optimizations", val="true")


def are_pgs_clean() -> bool:
    pgs = ceph("status")["pgmap"]
    clean = sum(each["count"] for each in pgs.get("pgs_by_state", []) if each["state_name"] == "active+clean")
    return bool(clean == sum(pool["pg_num"] for pool in ceph("osd dump")["pools"]))


def print_wanted_pgs() -> None:
    """The PGs that the autoscaler wants for the only pool of the users, while it is empty."""
    for bulk in ("false", "true"):
        ceph("osd pool set", pool="copies", var="bulk", val=bulk)

        def wanted(bulk: str = bulk) -> list[int]:
            pools = ceph("osd pool autoscale-status") or []
            return [each["pg_num_final"] for each in pools if each["pool_name"] == "copies" and each["bulk"] == (bulk == "true")]

        wait_until("the autoscaler knows the pool", lambda: len(wanted()) > 0)
        print(f"with bulk={bulk}, the autoscaler wants {wanted()[0]} PGs", flush=True)


def filled_image(data_pool: str) -> Any:  # noqa: ANN401
    """An image with the features of the example's StorageClass, and data in every block."""
    features = rbd.RBD_FEATURE_LAYERING
    rbd.RBD().create(pool, data_pool, IMAGE_SIZE, old_format=False, features=features, data_pool=data_pool)
    image = rbd.Image(pool, data_pool)
    data = os.urandom(4 * MIB)
    for offset in range(0, IMAGE_SIZE, len(data)):
        image.write(data, offset)
    return image


def cost_of_deletion(features: int) -> Cost:
    """Deletes an image of 10 GiB with 16 MiB of data."""
    rbd.RBD().create(pool, "deleted", 10 * GIB, old_format=False, features=features)
    with rbd.Image(pool, "deleted") as image:
        image.write(os.urandom(16 * MIB), 0)
    return cost_of(lambda: rbd.RBD().remove(pool, "deleted"))


shell("mount -t sysfs none /sys")
admin = connect("crc")
options = {
    "osd_mclock_skip_benchmark": "true",
    "osd_pool_default_pg_autoscale_mode": "off",
    "paxos_propose_interval": "0.05",
}
for option, setting in options.items():
    ceph("config set", who="global", name=option, value=setting)
osds = [start_osd(number) for number in range(3)]
wait_until("the OSDs are up", lambda: ceph("osd stat")["num_up_osds"] == len(osds))
# a scrub would count as the cost of a request
for flag in ("noscrub", "nodeep-scrub"):
    ceph("osd set", key=flag)
print(shell("ceph-osd --version"))

create_pool("copies")
wait_until("the PGs are clean", are_pgs_clean)
print_wanted_pgs()

for pool_name, (unit, optimized) in CODED_POOLS.items():
    create_coded_pool(pool_name, unit, optimized)
wait_until("the PGs are clean", are_pgs_clean)
pool = admin.open_ioctx("copies")
images = {name: filled_image(name) for name in [*CODED_POOLS, "copies"]}
compare("a write of 4 KiB", images, lambda image: cost_of_random_io(image, "write", 4 * KIB, 600))
compare("a write of 16 KiB", images, lambda image: cost_of_random_io(image, "write", 16 * KIB, 400))
compare("a read of 4 KiB", images, lambda image: cost_of_random_io(image, "read", 4 * KIB, 1500))
compare("a read of 16 KiB", images, lambda image: cost_of_random_io(image, "read", 16 * KIB, 1000))

# a read from a replicated pool uses only the client's connection, whose mode the client chooses
secure_client = connect("secure")
by_mode = {"crc": images["copies"], "secure": rbd.Image(secure_client.open_ioctx("copies"), "copies")}
compare("a read of 4 KiB", by_mode, lambda image: cost_of_random_io(image, "read", 4 * KIB, 3000))
compare("a read of 1 MiB", by_mode, lambda image: cost_of_random_io(image, "read", MIB, 500))

with_object_map = rbd.RBD_FEATURE_EXCLUSIVE_LOCK | rbd.RBD_FEATURE_OBJECT_MAP | rbd.RBD_FEATURE_FAST_DIFF
by_features = {"layering": rbd.RBD_FEATURE_LAYERING, "object-map": rbd.RBD_FEATURE_LAYERING | with_object_map}
compare("a deletion", by_features, cost_of_deletion)

for opened in [*images.values(), by_mode["secure"]]:
    opened.close()
