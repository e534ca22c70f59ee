# Replaces the functions of prepare_osds.py that open a device or ask Ceph, for the devices of a recorded tree. The variable ON has their content.
DEV, SYS, UDEV, PROC, ANSWER = [os.environ["ROOT"] + path for path in ("/dev", "/sys", "/udev", "/proc", "/answer")]
ON = json.loads(os.environ["ON"])
opened = []
def number_of(path):
    return read(path) or None
def see(path):
    opened.append(os.path.basename(path))
    return ON.get(os.path.basename(path), {})
def label(path):
    found = see(path)
    if "silent" in found:
        raise Refused("silent", "30")
    return found.get("label")
def label_uuids(device):
    return set(ON.get(device.name, {}).get("copies", []))
def possible_labels(disk):
    return []
def run(*command, seconds=None, **_):
    # the scripts write to a device only with dd
    name = next(os.path.basename(word) for word in command if word.startswith("of="))
    if ON[name].get("writes") == "hang":
        assert seconds, "the script would wait forever"
        raise Refused("silent", str(seconds))
    ON[name] = {"wiped": True}
    return subprocess.CompletedProcess(command, 0, "", "")
def signature(path):
    found = see(path).get("signature")
    return tuple(found) if found else None
def retired_id(path):
    return see(path).get("retired")
def is_physical_volume(device):
    return False
def partition_names(disk):
    see(disk.path)
    return {}
def partition_type(partition):
    return "0x83"
def hold(device):
    if device.name in ON.get("inUse", []):
        raise Refused("inUse")
    return os.open(os.devnull, os.O_RDONLY)
def mounts():
    return {}
now = 0
def clock():
    return now
STARTED = 0
class Cluster:
    def __init__(self):
        self.osds = set(ON.get("osds", []))
        begun = [device for device in devices() if device.name in ON.get("begun", [])]
        self.known = [{"osd": 900 + index, "uuid": own_uuids(device)[0]} for index, device in enumerate(begun)] + ON.get("known", [])
    def command(self, prefix, data=b"", uuid=None, id=None, **_):
        if prefix == "osd dump":
            return {"osds": self.known}
        if prefix == "osd purge-new":
            self.known = [osd for osd in self.known if osd["osd"] != id]
            self.osds.discard(id)
            return None
        number = id if id is not None else next(n for n in range(1000) if n not in self.osds)
        if number in self.osds:
            raise Refused("cephRefused", prefix, "EINVAL", "id %d already in use and does not match uuid" % number)
        if number in ON.get("users", []):
            raise Refused("cephRefused", prefix, "EEXIST", "entity osd.%d exists but key does not match" % number)
        self.osds.add(number)
        return {"osdid": number}
def make(device, entry, cluster, taken):
    global now
    why = ON.get(device.name, {}).get("fails")
    if why == "hangs":
        seconds = mkfs_seconds()
        now += seconds
        raise Refused("silent", str(seconds))
    if why:
        raise OSError(why)
    assert not label_uuids(device), "the remains of an OSD are still on " + device.name
    value, _ = begin(own_uuids(device), cluster, taken)
    return [new_osd(cluster, ON.get("osds", []), "", {}, [device]), value, device.shown, ""]
