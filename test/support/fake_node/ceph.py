"""A Ceph that has only an OSD map."""

from scripts.devices import Refused
from scripts.program import Cluster, Json

from . import OSD_UUID


def osd(uuid: str = OSD_UUID, **facts: object) -> Json:
    """The entry of osd.3 in `osd dump`. By default the OSD has run, and is down."""
    return {"osd": 3, "uuid": uuid, "up": 0, "up_from": 22, "state": ["exists"], **facts}


class FakeCeph(Cluster):
    """Its map is at epoch 30."""

    def __init__(self) -> None:
        self.osds: list[Json] = []
        # the mons lack every earlier epoch that is not here
        self.osds_by_epoch: dict[int, list[Json]] = {}
        self.max_osd = 4
        self.tree: list[Json] = []
        # the commands that would change Ceph, such as `osd new 3`
        self.changes: list[str] = []
        # the users for which `auth get` has asked
        self.users_read: list[str] = []

    def command(self, prefix: str, data: bytes = b"", **arguments: Json) -> Json:
        if prefix == "osd dump":
            epoch = arguments.get("epoch")
            if epoch is not None and epoch not in self.osds_by_epoch:
                raise Refused("cephRefused", prefix, "ENOENT", "")
            return {"epoch": 30, "max_osd": self.max_osd, "osds": self.osds_by_epoch[epoch] if epoch else self.osds}
        if prefix == "osd tree":
            return {"nodes": self.tree, "stray": []}
        if prefix == "auth get":
            self.users_read.append(arguments["entity"])
            return []
        words = [str(arguments[name])[:6] for name in ("id", "class", "weight") if name in arguments]
        self.changes.append(" ".join([prefix, *words]))
        return {"osdid": arguments.get("id", 4)}

    text = command
