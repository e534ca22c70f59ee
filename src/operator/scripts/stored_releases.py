"""
Reads the releases of Ceph of the cluster's mon stores in /data-dir, a folder like dataDirHostPath. It changes nothing.

Environment: WANTED (JSON, see version/build.ts). Answer (termination message): the names of the releases, such as ["reef"]. A store that
cannot be read adds none.
"""

import json
from contextlib import suppress
from pathlib import Path

from .devices import WANTED, read
from .find_stores import DATA, contains
from .program import answer, answering


def release_of(data: str) -> str:
    """
    The name of a store's release; `data` is the folder with store.db. A mon writes this file when it gets a new monmap, as it does once
    all mons have a later release. A store that has never been in a quorum has no such file, and its name is empty.
    """
    name = read(f"{data}/min_mon_release")
    return name if name.isascii() and name.isalpha() and len(name) <= 20 else ""


def is_own(data: Path) -> bool:
    """Each store contains its cluster's fsid as text; opening it as a database would change it."""
    return any(contains(file, WANTED["fsid"]) for file in (data / "store.db").iterdir() if file.is_file())


def main() -> None:
    # a mon that has left the cluster leaves its store behind, with the release of that time
    folders = [Path(DATA, f"mon-{name}") for name in WANTED["mons"]] or Path(DATA).glob("mon-*")
    releases = set()
    for folder in folders:
        with suppress(OSError):
            if is_own(folder / "data"):
                releases.add(release_of(f"{folder}/data"))
    answer(json.dumps(sorted(releases - {""})))


if __name__ == "__main__":
    answering(main)
