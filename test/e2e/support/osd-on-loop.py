"""Beside test/cluster/ceph-alone: a loop device as the volume of a claim, and a real OSD on it."""

import json
import os
import shutil
import stat
import subprocess
import time
from typing import Any


def sh(command: str) -> str:
    return subprocess.run(command, shell=True, check=True, stdout=subprocess.PIPE, text=True).stdout.strip()


def ceph(command: str) -> Any:  # noqa: ANN401
    return json.loads(sh(f"ceph --format=json {command}") or "null")


def set_up() -> None:
    sh("mount -t sysfs none /sys; mkdir -p /etc/ceph/admin-keyring-store /var/lib/ceph/osd")
    shutil.copy("/etc/ceph/ceph.client.admin.keyring", "/etc/ceph/admin-keyring-store/keyring")


def attach(gib: int) -> None:
    """Gives the claim an empty volume, which the kernel detaches when this process ends."""
    loop = sh(f"file=$(mktemp); truncate --size={gib}G $file; losetup --find --show $file")
    os.open(loop, os.O_RDONLY)
    sh(f"losetup --detach {loop}; rm -f /mnt/data")
    os.mknod("/mnt/data", stat.S_IFBLK | 0o600, os.stat(loop).st_rdev)


def lose_first_block() -> None:
    sh("dd if=/dev/zero of=/mnt/data bs=4096 count=1 oflag=direct status=none")


def run_osd(number: int) -> None:
    """Starts the OSD in the folder in which it was created, and stops it once it is up."""
    flags = ["--foreground", f"--id={number}", "--osd-mclock-skip-benchmark=true", "--crush-location=root=default host=claim"]
    process = subprocess.Popen(["ceph-osd", *flags], stderr=subprocess.DEVNULL)
    while not ceph(f"osd info {number}")["up"]:
        assert process.poll() is None, "the OSD has exited"
        time.sleep(0.5)
    process.kill()
    process.wait()
    sh(f"ceph osd down {number} 2>&1")
