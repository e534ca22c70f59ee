# Inspects this node's block devices, creates OSDs on each selected device that is empty, and reports its findings.
#
# Environment: WANTED (JSON, see prepare-job.ts), CEPH_ARGS and /etc/ceph.
# Answer (termination message, compact JSON): {"osds": [[id, uuid, device, class]], "refused": [[device, code, arguments…]], "more": N} with
# one entry for every OSD of this cluster on this node, new or old. The uuid is shortened to its beginning, which is enough to distinguish
# the OSD from another one that had its id. If space is short, the answer omits device and class, and only counts refused devices. If Ceph
# does not answer: a code and its facts (see explain-exit.ts).
#
# The script writes to a device only if it is empty: without a signature, partition table, partition, holder or mount. It holds the device
# exclusively (O_EXCL) while it inspects it and creates the OSD, so that no other process can start to use it in between. The only exception
# is another cluster's OSD if the spec allows to wipe it.
import base64, errno, glob, json, os, re, shutil, struct, time

from .devices import (
    ANSWER, COPIES, DEV, Device, GiB, LABEL, PATIENCE, Refused, WANTED, at_once, ceph_json, coded, device_at, devices, entries, erase, hold,
    label, labels, last_error, log, missed_signature, own_uuids, read, run, wipe,
)
from .partitions import (
    MINIMUM, divider_of, is_part_of, is_whole_disk, partitions_of, possible_labels, remove_table, share_of, wait_for_udev, write_table,
)

SECONDS = 1500  # after 1,800 s, which include pulling the image, Kubernetes ends the Job (see prepare-job.ts), and its findings are lost
LEAST_SECONDS = 60  # with less time left, the script starts nothing on another device
MKFS_SECONDS = 600
ONLY_BY_NAME = ("loop", "lvm")  # the operator uses these only if devices names them
ROOM = 4000  # bytes; the kubelet truncates an answer after 4,096 bytes

clock = time.monotonic
STARTED = clock()


def seconds_left():
    return STARTED + SECONDS - clock()


class Foreign(Refused):
    """The device contains another cluster's OSD."""

    def __init__(self, fsid):
        super().__init__("foreign", fsid)
        self.fsid = fsid


class Unreachable(Exception):
    """Ceph does not answer: this is not the device's fault."""


def named(entry):
    """The device that an entry of `devices` names, or None."""
    name = entry.get("fullpath") or entry.get("name") or ""
    return device_at(name if name.startswith("/") else "/dev/" + name)


def mounts():
    found = {}
    for process in ("/proc/1/mountinfo", "/proc/self/mountinfo"):
        for line in read(process).splitlines():
            fields = line.split()
            found.setdefault(fields[2], fields[4])
    for line in read("/proc/swaps").splitlines()[1:]:
        try:
            info = os.stat(line.split()[0])
            found["%d:%d" % (os.major(info.st_rdev), os.minor(info.st_rdev))] = "swap"
        except OSError:
            pass
    return found


def signature(path):
    """What libblkid or udev finds on the device: a code and its argument, or None. Distinguishes an empty device from a failed probe."""
    probe = run("blkid", "--probe", "--output", "export", path, seconds=PATIENCE)
    if probe.returncode == 2:
        return missed_signature(path)
    if probe.returncode != 0 and not probe.stdout:
        return "ambivalent", probe.stderr.strip() or "ambivalent result"
    values = dict(line.split("=", 1) for line in probe.stdout.splitlines() if "=" in line)
    if "TYPE" in values:
        kind = values["TYPE"]
        if values.get("USAGE") == "filesystem":
            return "fileSystem", kind
        return "signature", kind
    if "PTTYPE" in values:
        return "partitionTable", values["PTTYPE"]
    # the partition itself does not contain its entry in the partition table
    others = [name for name in sorted(values) if name != "DEVNAME" and not name.startswith("PART_ENTRY_")]
    return ("signatureFields", ", ".join(others)) if others else missed_signature(path)


def held_by(device):
    """A code and its argument for a device that other devices use, or None."""
    holders = device.holders()
    for name in holders:
        folder = "%s/holders/%s/dm/" % (device.sys, name)
        if read(folder + "uuid").startswith("mpath-"):
            return "path", "/dev/mapper/" + read(folder + "name")
    return ("held", ", ".join(holders[:4])) if holders else None


def check_table(partition):
    """The kernel's partitions may outlive their table, and a disk that is used as a whole may seem to have partitions: raises Refused for both."""
    disk = os.path.basename(os.path.dirname(partition.sys)).replace("!", "/")
    found = signature("%s/%s" % (DEV, disk))
    if found not in (("partitionTable", "gpt"), ("partitionTable", "dos")):
        raise Refused("stray", disk, found[1] if found else "nothing")


def inspect(device, mounted, asked_by_name):
    """Returns the label of an OSD of this cluster, or None for an empty device; raises Refused."""
    kind = device.kind()
    if device.is_served():
        raise Refused("type", kind)
    # its content belongs to the upper device: the label of an OSD on a multipath device is visible on each path
    held = held_by(device)
    if held:
        raise Refused(*held)
    own = label(device.path)
    if own is not None:
        if own.get("ceph_fsid") == WANTED["fsid"]:
            return own
        if own.get("ceph_fsid"):
            raise Foreign(own["ceph_fsid"])
        if str(own.get("description", "")).startswith("bluefs"):
            raise Refused("companion", {"bluefs db": "DB", "bluefs wal": "WAL"}.get(own["description"], "BlueFS"), own.get("osd_uuid", ""))
        if own.get("osd_uuid") not in own_uuids(device):
            raise Refused("unfinished")
        # an interrupted mkfs of this cluster on this device: the uuid proves it, and the OSD never stored data
        return None
    if kind == "loop" and not asked_by_name:
        raise Refused("loop")
    if kind == "lvm" and not asked_by_name:
        raise Refused("lvm")
    if kind in ("crypt", "dm"):
        raise Refused("type", kind)
    if device.number in mounted:
        raise Refused("mounted", mounted[device.number]) if mounted[device.number] != "swap" else Refused("swap")
    parts = sorted(os.path.basename(os.path.dirname(p)) for p in glob.glob(glob.escape(device.sys) + "/*/partition"))
    if parts:
        raise Refused("partitions", ", ".join(parts[:4]))
    found = signature(device.path)
    if found:
        raise Refused(*found)
    if device.is_partition():
        check_table(device)
    if read(device.sys + "/ro") == "1":
        raise Refused("readOnly")
    if device.size() < MINIMUM:
        raise Refused("tooSmall", "%.1f" % (device.size() / 1024 ** 3))
    return None


def label_uuids(device):
    """The uuids of OSDs in BlueStore's label and its copies, which remain if only the start of the device was wiped."""
    found = set()
    for start in (0, *COPIES, *possible_labels(device)):
        if start < device.size():
            copy = run("dd", "if=" + device.path, "bs=4096", "skip=%d" % (start // 4096), "count=1", "status=none", seconds=PATIENCE)
            if copy.returncode != 0:
                raise OSError(copy.stderr.strip().split(": ")[-1])
            uuids = re.match(LABEL.decode() + r"\n([0-9a-f-]{36})\n", copy.stdout)
            found.update(uuids.groups() if uuids else ())
    return found


def has_remains(device, cluster, taken):
    """
    Whether a device that is empty, or has an unfinished OSD, still has an OSD's label: `ceph-osd --mkfs` would read it and may fail. Raises
    Refused if Ceph has that OSD, and may need its data.
    """
    uuids = label_uuids(device)
    for osd in cluster.command("osd dump")["osds"] if uuids else []:
        # an OSD that was never up has no data
        if osd["uuid"] in uuids and osd.get("up_from", 0) > 0 and not is_elsewhere(osd, device, taken):
            # earlier releases gave a new disk the uuid of the one that had its name before: the OSD may not need this one
            if osd["uuid"] in taken or (osd["up"] and not is_in_use(device)):
                raise Refused("otherDisk", str(osd["osd"]))
            raise Refused("halfWiped", str(osd["osd"]))
    return bool(uuids)


def is_in_use(device):
    """Whether a process of this node uses the device, for example the OSD whose label was overwritten while it runs."""
    try:
        os.close(hold(device))
    except Refused as why:
        if why.answer != ["inUse"]:
            raise
        return True
    return False


def is_elsewhere(osd, device, taken):
    """Whether an OSD certainly runs on another disk. One on another node may not: two nodes can reach the same disk, as can two names."""
    return bool(osd["up"]) and taken.get(osd["uuid"], {""}).isdisjoint({"", device.serial()})


def may_wipe(fsid):
    keep = WANTED.get("wipeOthersBut")
    return keep is not None and not WANTED.get("findOnly") and fsid not in keep


def make_room(device, foreign, asked_by_name):
    """
    Wipes another cluster's OSD if the spec allows it (cleanupPolicy.wipeDevicesFromOtherClusters) and the cluster is not known to exist.
    Raises Refused.
    """
    kind = device.kind()
    may_use = kind in ("disk", "part") or (kind in ONLY_BY_NAME and asked_by_name)
    if not may_wipe(foreign.fsid) or not may_use:
        raise foreign
    handle = hold(device)
    try:
        log(device.path, "will be wiped: it contains an OSD of cluster", foreign.fsid)
        wipe(device)
    finally:
        os.close(handle)


def matches(text: str) -> bool:
    """
    Whether the spec's filter matches a part of the text. The filter comes as an automaton (see schema/regex-automaton.ts): following all its
    states at once takes linear time, whereas `re` may backtrack for hours.
    """
    automaton = WANTED["automaton"]
    states, waiting = automaton["states"], []
    for before, after in zip(["", *text], [*text, ""]):
        is_boundary = bool(re.match(r"\w", before, re.A)) != bool(re.match(r"\w", after, re.A))
        conditions = (before in ("", "\n"), after in ("", "\n"), not before, not after, is_boundary, not is_boundary)
        holds = sum(1 << bit for bit, is_true in enumerate(conditions) if is_true)
        seen, todo, waiting = set(), [automaton["start"], *waiting], []
        while todo:
            index = todo.pop()
            if index in seen:
                continue
            seen.add(index)
            kind, *facts = states[index]
            if kind == "match":
                return True
            if kind == "go":
                todo += facts
            elif kind == "if" and facts[1] & ~holds == 0:
                todo.append(facts[0])
            elif kind == "read" and after:
                bounds = automaton["classes"][facts[1]]
                if any(first <= ord(after) <= last for first, last in zip(bounds[::2], bounds[1::2])):
                    waiting.append(facts[0])
    return False


def selected():
    """Pairs of a selected device (or the name of a missing one) and the settings of its entry."""
    found, seen = [], set()
    if WANTED["devices"]:
        for entry in WANTED["devices"]:
            device = named(entry)
            if device is None:
                found.append((entry.get("fullpath") or entry.get("name"), entry))
            elif device.number not in seen:
                seen.add(device.number)
                found.append((device, entry))
        return found
    for device in devices():
        if WANTED["deviceFilter"]:
            wanted = matches(device.name)
        elif WANTED["devicePathFilter"]:
            wanted = any(map(matches, [device.path] + device.links()))
        else:
            wanted = WANTED["useAllDevices"]
        # do not report these unless a filter matches them: a node has many that are not for Ceph, such as the mapped volumes of its Pods
        is_common = not WANTED["deviceFilter"] and not WANTED["devicePathFilter"] and (device.kind() in ONLY_BY_NAME or device.is_served())
        if wanted and device.number not in seen and not is_common:
            seen.add(device.number)
            found.append((device, {}))
    return found


class Cluster:
    """The mon commands that this script needs, through librados: starting the ceph CLI takes 0.2 s each time."""

    def __init__(self):
        import rados
        conf = {"keyring": "/etc/ceph/admin-keyring-store/keyring", "rados_mon_op_timeout": "60"}
        self.rados = rados.Rados(name="client.admin", conffile="/etc/ceph/ceph.conf", conf=conf)
        self.rados.connect(timeout=60)

    def command(self, prefix, data=b"", **arguments):
        code, out, words = self.rados.mon_command(json.dumps(dict(arguments, prefix=prefix, format="json")), data)
        if abs(code) == errno.ETIMEDOUT:
            raise Unreachable(coded("cephSilent", command=prefix))
        if code:
            raise Refused("cephRefused", prefix, errno.errorcode.get(abs(code), str(code)), words)
        return ceph_json(out) if out else None


def make_key():
    kind, length = {"aes": (1, 16), "aes256k": (2, 32)}[WANTED["keyType"]]
    return base64.b64encode(struct.pack("<HIIH", kind, int(time.time()), 0, length) + os.urandom(length)).decode()


def begin(device, cluster, taken):
    """
    Returns the uuid of the new OSD on a device, and the ids that Ceph has given to others. Releases the ids of attempts on this device that
    were interrupted after Ceph assigned the id and before the OSD ever ran.
    """
    osds = cluster.command("osd dump")["osds"]
    own = [value for value in own_uuids(device) if value not in taken]
    begun = [osd for osd in osds if osd["uuid"] in own and osd.get("up_from", 0) == 0]
    for osd in begun:
        cluster.command("osd purge-new", id=osd["osd"], yes_i_really_mean_it=True)
    others = [osd for osd in osds if osd not in begun]
    free = set(own).difference(osd["uuid"] for osd in others)
    if not free:
        raise RuntimeError("no free uuid for %s" % device.path)
    return min(free, key=own.index), {osd["osd"] for osd in others}


def new_osd(cluster, ids, uuid, secrets):
    """
    Returns the id that Ceph assigns to the OSD. Ceph assigns the lowest free id, but refuses if the user of an incompletely removed OSD
    still has it. Then the script requests the next id, as it does if another node's Job was faster. `ids` are in use: also those of
    destroyed OSDs, which wait for their new disks.
    """
    taken, asked = set(ids), {}
    for _ in range(100):
        try:
            return cluster.command("osd new", json.dumps(secrets).encode(), uuid=uuid, **asked)["osdid"]
        except Refused as why:
            number = re.search(r"\b(?:entity osd\.|id )(\d+) (?:exists|already in use)\b", why.answer[-1])
            if number is None:
                raise
            log("Ceph refuses osd new:", why.answer[-1])
            taken.add(int(number.group(1)))
            asked = {"id": next(number for number in range(len(taken) + 1) if number not in taken)}
    raise Refused("unmade", "Ceph still has the users of more than 100 removed OSDs")


def mkfs_seconds():
    return int(max(LEAST_SECONDS, min(MKFS_SECONDS, seconds_left())))


def mkfs(number: int, uuid: str, data: str, key: str) -> None:
    """
    Creates the OSD's store. ceph-osd asks the mons for its options, because some cannot be changed later. They and ceph.conf override
    `mkfsDefaults`. Raises Refused.
    """
    defaults = ["--default-%s=%s" % option for option in WANTED.get("mkfsDefaults", {}).items()]
    command = ["ceph-osd", "--mkfs", "-i", str(number), "--osd-uuid", uuid, "--osd-data", data, "--osd-objectstore", "bluestore", *defaults,
               "--fsid", WANTED["fsid"], "--keyring", data + "/keyring", "--keyfile", "-", "--setuser", "ceph", "--setgroup", "ceph"]
    seconds = mkfs_seconds()
    try:
        made = run(*command, input=key, seconds=seconds)
    except Refused:
        raise Refused("mkfsSilent", str(seconds))
    if made.returncode != 0:
        log(made.stdout, made.stderr)
        raise Refused("mkfsFailed", str(made.returncode), last_error(made.stderr))


def make(device, entry, cluster, taken):
    value, ids = begin(device, cluster, taken)
    key = make_key()
    secrets = {"cephx_secret": key}
    device_class = entry.get("deviceClass") or WANTED.get("deviceClass")
    if device_class:
        secrets["crush_device_class"] = device_class
    number = new_osd(cluster, ids, value, secrets)
    log("creating osd.%d on %s (uuid %s)" % (number, device.path, value))
    data = "/var/lib/ceph/osd/ceph-%d" % number
    shutil.rmtree(data, ignore_errors=True)
    os.makedirs(data)
    shutil.chown("/var/lib/ceph/osd", "ceph", "ceph")
    shutil.chown(data, "ceph", "ceph")
    os.symlink(device.path, data + "/block")
    shutil.chown(device.path, "ceph", "ceph")
    with open(data + "/keyring", "w") as f:
        os.fchmod(f.fileno(), 0o600)
        f.write("[osd.%d]\n\tkey = %s\n" % (number, key))
    shutil.chown(data + "/keyring", "ceph", "ceph")
    mkfs(number, value, data, key)
    return [number, value, device.shown, device_class or ""]


def told(osds, refused, more):
    return json.dumps({"osds": [[o[0], o[1][:6]] + [word for word in o[2:] if word] for o in osds], "refused": refused, "more": more}, separators=(",", ":"))


def fitted(osds, refused):
    """
    Shortens the answer to the available space. It always contains what the operator needs: the id and the beginning of the uuid of each
    OSD. First long reasons are shortened, then all but a few refused devices are only counted. Finally the devices of OSDs are omitted,
    because OSDs also find them by their labels.
    """
    more = 0
    if len(told(osds, refused, more)) > ROOM:
        refused = [[words if len(words) <= 100 else words[:97] + "..." for words in each] for each in refused]
    for few in (5, 0):
        while len(told(osds, refused, more)) > ROOM and len(refused) > few:
            refused, more = refused[:-1], more + 1
        for index in reversed(range(len(osds))):
            if len(told(osds, refused, more)) <= ROOM:
                break
            osds = osds[:index] + [osds[index][:2]] + osds[index + 1:]
    return told(osds, refused, more)


def answer(text):
    log(text)
    with open(ANSWER, "w") as f:
        f.write(text)


class Findings:
    """Collects the answer."""

    def __init__(self):
        self.osds, self.refused, self.names, self.disks = [], [], set(), {}
        # why the labels of devices could not be read, by their kernel names
        self.unread = {}

    def add(self, device, osd, why=None):
        """Adds the OSD on a device, or why the device is refused. `device` is a name if there is no such device."""
        if why:
            self.refused.append((device, [getattr(device, "shown", device)] + why))
            if why[0] in ("labelUnreadable", "unreadable", "silent") and not isinstance(device, str):
                self.add_unread(device, why)
            return
        self.names.add(device.name)
        self.disks.setdefault(osd[1], set()).add(device.serial())
        if all(osd[1] != other[1] for other in self.osds):
            self.osds.append(osd)

    def add_unread(self, device: Device, why: list) -> None:
        self.unread[device.name] = "no answer within %s s" % why[-1] if why[0] == "silent" else why[-1]

    def check_disk_of(self, device):
        """Raises Refused for a partition whose disk has already hung: its partitions would use up the time of the other disks."""
        for other, (_, *why) in self.refused if device.is_partition() else ():
            if why[0] in ("silent", "mkfsSilent") and os.path.dirname(other.sys) == os.path.dirname(device.sys):
                raise Refused(*why)

    def unused(self):
        """The refusals, except for devices below an OSD of this cluster, for example the paths of a multipath device."""
        unused = [(device, words) for device, words in self.refused if isinstance(device, str) or not self.is_below(device.sys)]
        return [[shown, *self.final(device, why)] for device, (shown, *why) in unused]

    def final(self, device, why):
        """Why a device is refused, now that all OSDs are known: a user must not wipe a disk that has some on it, or may have."""
        used = sorted(self.names.intersection(entries(device.sys))) if why[0] == "partitions" else []
        if used:
            return "osdPartitions", ", ".join(used[:4])
        over = entries(device.sys) + entries(device.sys + "/holders") if why[0] in ("partitions", "held") else []
        for name in sorted(self.unread.keys() & over):
            return "labelUnreadable", "%s: %s" % (name, self.unread[name])
        return why

    def is_below(self, folder):
        over = entries(folder + "/holders")
        return any(name in self.names or self.is_below(os.path.realpath("%s/holders/%s" % (folder, name))) for name in over)


def attempt(code, work):
    """
    Runs work on one device; returns its result, or why it failed: a code with its arguments, by default this code. So an error of one
    device does not affect the others.
    """
    try:
        if seconds_left() < LEAST_SECONDS:
            raise Refused("unreached")
        return work(), None
    except Refused as why:
        return None, why.answer
    except Unreachable:
        raise
    except Exception as e:
        return None, [code, str(e)]


def osd_on(device, own):
    """The OSD in the answer, from the device's label; None without one."""
    return own and [int(own["whoami"]), own["osd_uuid"], device.shown, ""]


def examine(device, by_name):
    """Inspects a selected device: returns its OSD, or None if it is empty, and why it is refused."""
    def work():
        if isinstance(device, str):
            raise Refused("absent")
        try:
            return osd_on(device, inspect(device, mounts(), by_name))
        except Foreign as foreign:
            make_room(device, foreign, by_name)
            return osd_on(device, inspect(device, mounts(), by_name))
    return attempt("unreadable", work)


def examine_all(chosen, by_name):
    """Inspects the selected devices: returns (device, entry, OSD, why it is refused) for each. The partitions of a divided disk replace it."""
    def examined(pairs):
        return [pair + result for pair, result in zip(pairs, at_once(lambda pair: examine(pair[0], by_name), pairs))]

    def inside(disk, entry):
        owner = divider_of(disk)
        if owner is None or not (owner == WANTED["fsid"] or may_wipe(owner)):
            return None
        own_entries = {device.number: own for device, own in chosen if is_part_of(device, disk)}
        parts = examined([(part, own_entries.get(part.number, entry)) for part in partitions_of(disk)])
        if owner == WANTED["fsid"]:
            return parts
        return examined([(disk, entry)]) if remove_table(disk) else None

    found = examined(chosen)
    for disk, entry, _, _ in [each for each in found if each[3] and each[3][0] in ("partitions", "partitionTable")]:
        rows, why = attempt("unmade", lambda: inside(disk, entry))
        if rows or why:
            found = [each for each in found if each[0] is not disk and not (rows and is_part_of(each[0], disk))]
            found += rows or [(disk, entry, None, why)]
    return found


def osds_for(device, entry):
    """The number of OSDs that an empty device gets. Raises Refused if it cannot have as many as the spec asks for."""
    count = int(entry.get("osdsPerDevice") or WANTED.get("osdsPerDevice", 1))
    if count == 1 or any(is_part_of(device, disk) and divider_of(disk) == WANTED["fsid"] for disk in devices()):
        return 1
    if not is_whole_disk(device):
        raise Refused("indivisible", str(count))
    if share_of(device, count) < MINIMUM:
        raise Refused("tooSmallToDivide", "%.1f" % (device.size() / GiB), str(count))
    return count


def use(device, entry, by_name, cluster, findings):
    """Creates the OSDs of an empty device, and adds them to the findings, or why the device is refused."""
    def work():
        findings.check_disk_of(device)
        count = osds_for(device, entry)
        remains = has_remains(device, cluster, findings.disks)
        handle = hold(device)
        try:
            # another path to the same disk may have become an OSD meanwhile
            osd = osd_on(device, inspect(device, mounts(), by_name))
            if remains and not osd:
                log(device.path, "will be wiped completely: it contains the remains of an OSD that no longer exists, never ran, or runs on another disk")
                for start in possible_labels(device):
                    erase(device, start, start + 4096)
                wipe(device)
            if count > 1 and not osd:
                log("dividing", device.path, "into", count, "partitions")
                write_table(device, count)
        finally:
            # mkfs opens the device exclusively itself: release it only now
            os.close(handle)
        if osd or count == 1:
            findings.add(device, osd or make(device, entry, cluster, findings.disks))
            return
        wait_for_udev()
        for partition in partitions_of(device):
            use(partition, entry, by_name, cluster, findings)

    _, why = attempt("unmade", work)
    if why:
        findings.add(device, None, why)


def new_ones_first(empty, cluster):
    """
    Devices on which an earlier Job began an OSD that never ran come last: if their disks hang, they use up the time of each Job, and the
    others would never have their turn.
    """
    dump, _ = attempt("unmade", lambda: cluster.command("osd dump"))
    begun = {o["uuid"] for o in (dump or {"osds": []})["osds"] if o.get("up_from", 0) == 0}
    return sorted(empty, key=lambda each: not begun.isdisjoint(own_uuids(each[0])))


def main():
    findings, empty = Findings(), []
    by_name = bool(WANTED["devices"])
    chosen = examine_all(selected(), by_name)
    for device, entry, osd, why in chosen:
        if osd or why:
            findings.add(device, osd, why)
        # do not create OSDs with unsupported settings
        elif not WANTED.get("findOnly"):
            empty.append((device, entry))
    # existing OSDs stay in the cluster, whatever the spec selects now
    seen = {device.number for device, *_ in chosen if not isinstance(device, str)}
    others = [device for device in devices() if device.number not in seen and not device.is_served() and not device.holders()]
    unread = {}
    for device, own in zip(others, labels(others, unread)):
        if own and own.get("ceph_fsid") == WANTED["fsid"] and "whoami" in own:
            findings.add(device, osd_on(device, own))
    for device, why in unread.items():
        findings.add_unread(device, why.answer if isinstance(why, Refused) else ["unreadable", str(why)])
    if empty:
        cluster = Cluster()
        for device, entry in new_ones_first(empty, cluster):
            use(device, entry, by_name, cluster, findings)
    answer(fitted(findings.osds, findings.unused()))


if __name__ == "__main__":
    try:
        main()
    except Unreachable as silence:
        answer(str(silence))
        raise
    except Exception as e:
        # the operator reports it and retries
        answer("%s: %s" % (type(e).__name__, e))
        raise
