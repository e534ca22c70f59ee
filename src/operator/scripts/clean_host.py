# Removes a deleted cluster's data from this node: its OSDs' devices and its folders. Data of others is not touched.
#
# Environment: WANTED (JSON, see deletion/build.ts). The cluster's mon key is in
# /etc/ceph-identity/mon-secret, and the node's dataDirHostPath is mounted at /data-dir. Answer (termination message, compact JSON):
# {"wiped": [device], "removed": [folder], "kept": [[device or folder, code]], "fates": {device: what has become of its data}}; or, if
# something cannot be cleaned, a line for each failure with a code and its facts. deletion/explain.ts has the words.
#
# The script can be interrupted at any point and run again: what identifies a device is erased last, and so is the key in a mon's folder.
import errno, fcntl, fnmatch, glob, json, os, re, shutil, sys
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress

from .devices import ANSWER, Refused, Unreadable, WANTED, at_once, coded, devices, entries, label, log, own_uuids, read, run
from .gate import Evidence, Unproven, closing_view, gate, unless_held, wipe, writing
from .luks import below, header_of
from .lvm import Lvm, own_volumes
from .lvm_osds import remove_group, remove_volume
from .partitions import divider_of, partitions_of, remove_table
from .sanitize import FATES, sanitize

DATA = "/data-dir"
# those of mons, and those that `jackdaw recover` has set aside or has not finished
MON_FOLDERS = ("mon-*", "set-aside/*/mon-*", "recovery-unfinished")
# the operator starts this program for no other reason
REQUEST = "cleanupPolicy.confirmation"
mon_key = read("/etc/ceph-identity/mon-secret")
# the devices whose owner is unknown, with a code that says why
unread = {}
# what has become of the data on each device
fates = {}


def fail(*failures):
    log("\n".join(failures))
    # the operator reads whole lines
    while len("\n".join(failures)) > 4000 and len(failures) > 1:
        failures = failures[:-1]
    with open(ANSWER, "w") as f:
        f.write("\n".join(failures))
    sys.exit(1)


def label_of(device):
    if device.path in unread:
        return None
    try:
        # the data of a device that others hold belongs to them: the paths of a multipath device show its old label after it was wiped
        return None if device.is_served() or device.holders() else label(device.path)
    except (OSError, Unreadable) as e:
        log(device.path, "could not be read:", e)
        unread[device.path] = "unreadable"
    except Refused:
        unread[device.path] = "silent"
    return None


def is_ours(device, found, uuids):
    if found is None:
        return False
    if found.get("ceph_fsid"):
        return found["ceph_fsid"] == WANTED["fsid"]
    # an unfinished OSD, and the separate database device of an OSD, contain no cluster fsid
    return found.get("osd_uuid") in uuids or found.get("osd_uuid") in own_uuids(device)


def note_fate(fate: str, *paths: str) -> None:
    """A disk with several OSDs has the least thorough of their fates."""
    for path in paths:
        fates[path] = min(fate, fates.get(path, fate), key=FATES.index)


def clean(device, uuids):
    """Returns why the device could not be cleaned, as a line of the answer, or None."""
    try:
        with writing(device, Evidence(REQUEST, lambda: is_ours(device, label_of(device), uuids), unless_held)) as disk:
            note_fate(sanitize(disk), device.path)
            wipe(disk)
        log("wiped", device.path)
        # the view of an encrypted volume claim would keep its volume on the node
        lower = below(device) if device.shown.endswith("-dmcrypt") else None
        if lower:
            with writing(lower, closing_view(lower, Evidence(REQUEST, lambda: header_of(lower) is not None, unless_held))) as disk:
                wipe(disk)
        return None
    except Unproven:
        # another path to it has been wiped meanwhile
        return None
    except (Refused, OSError) as error:
        return failure_of(device, error)


def failure_of(device, error):
    """An error while cleaning a device, as a line of the answer."""
    if isinstance(error, OSError):
        return coded("unwritable", device=device.path, words=error.strerror)
    if error.answer == ["inUse"]:
        return coded("inUse", device=device.path)
    if error.answer[0] == "podVolume":
        return coded("podVolume", device=device.path, volume=error.answer[1])
    if error.answer[0] == "silent":
        return coded("unwritable", device=device.path, words="no answer within %s s" % error.answer[1])
    return coded("unopenable", device=device.path, words=error.answer[-1])


def is_divided_by_us(disk):
    try:
        return not disk.is_served() and not disk.holders() and divider_of(disk) == WANTED["fsid"]
    except (OSError, Refused) as e:
        unread[disk.path] = "silent" if isinstance(e, Refused) else "unreadable"
        return False


def on_each(disks, work):
    """The results of `work` for each disk. Ends the script at the first error."""
    results = []
    for disk in disks:
        try:
            results.append(work(disk))
        except (Refused, OSError) as error:
            fail(failure_of(disk, error))
    return results


def divided_disks():
    """The disks that this cluster divided. The kernel knows their partitions afterwards, so that the script finds the OSDs on them."""
    present = devices()
    disks = [disk for disk, is_divided in zip(present, at_once(is_divided_by_us, present)) if is_divided]
    on_each(disks, partitions_of)
    return disks


def clean_volumes():
    """Removes the logical volumes of OSDs, and the groups that were created for them. Returns what it wiped."""
    lvm, wiped = Lvm(), []
    unread.update({device.path: "unreadable" for device in lvm.members if lvm.failure})
    try:
        for volume in own_volumes(lvm):
            path = volume.path
            # afterwards only this tag says whose group it is
            if volume.is_cephs() and "cluster_fsid" not in volume.group.tags:
                lvm.change("vgchange", "--addtag", "ceph.cluster_fsid=" + WANTED["fsid"], volume.group.name)
            names = [device.path for device in volume.group.members] if volume.is_cephs() else [path]
            evidence = Evidence(REQUEST, lambda: lvm.current(volume) in own_volumes(lvm), unless_held)
            remove_volume(lvm, volume, evidence, lambda held: note_fate(sanitize(held), *names))
            wiped += [] if volume.is_cephs() else [path]
        for group in [group for group in lvm.groups if group.tags.get("cluster_fsid") == WANTED["fsid"]]:
            path = group.name
            wiped += [device.path for device in remove_group(lvm, group, REQUEST)]
    except (Refused, OSError) as error:
        fail(coded("lvmStays", device=path, words=getattr(error, "strerror", None) or " ".join(error.args)))
    return wiped


def clean_devices():
    present = devices()
    found = list(zip(present, at_once(label_of, present)))
    uuids = {own["osd_uuid"] for _, own in found if own and own.get("ceph_fsid") == WANTED["fsid"] and own.get("osd_uuid")}
    ours = [device for device, own in found if is_ours(device, own, uuids)]
    # devices on top of others go first
    over = [device for device in ours if device.name.startswith("dm-")]
    under = [device for device in ours if device not in over]
    failures = [clean(device, uuids) for device in over]
    with ThreadPoolExecutor(max_workers=32) as pool:
        failures += pool.map(lambda device: clean(device, uuids), under)
    return [device.path for device in ours if device.path not in unread], [failure for failure in failures if failure]


def key_in(keyring):
    inside = re.search(r"^\[mon\.\]$(.*?)(?=^\[|\Z)", read(keyring), re.M | re.S)
    key = inside and re.search(r"^\s*key\s*=\s*(\S+)", inside.group(1), re.M)
    return key.group(1) if key else None


def has_fsid(store):
    """Whether a mon's store belongs to this cluster: it contains the cluster's fsid as text. Opening it as a database would change it."""
    return run("grep", "--quiet", "--recursive", "--text", "--fixed-strings", "-e", WANTED["fsid"], store).returncode == 0


def why_kept(folder):
    """Returns a code for a mon's folder that has to stay, or None if it belongs to this cluster or has no files."""
    data = folder + "/data"
    key = key_in(data + "/keyring") or key_in(data + "/new/keyring")
    stores = [store for store in (data + "/store.db", data + "/new/store.db") if os.path.exists(store)]
    # Rook does not write a rotated key to this file
    if key == mon_key or any(has_fsid(store) for store in stores):
        return None
    if key:
        return "foreignMon"
    if stores:
        return "unknownOwner"
    return "otherFiles" if any(files for _, _, files in os.walk(folder)) else None


def real(path):
    return WANTED["dataDir"] + path[len(DATA):]


def is_closed(store):
    """Raises OSError while a mon has its store open: RocksDB locks this file."""
    with suppress(FileNotFoundError), open(store + "/LOCK", "r+") as lock:
        try:
            fcntl.lockf(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except OSError:
            raise OSError(errno.EBUSY, "a mon still uses it", store)
    return True


def remove_path(path, evidence, before=lambda path: None):
    """Removes a file, or a folder with all that it contains, and returns whether the gate allowed it."""
    try:
        gate("remove " + real(path), evidence)
    except Unproven:
        return False
    before(path)
    unlink(path)
    return True


def unlink(path):
    shutil.rmtree(path) if os.path.isdir(path) and not os.path.islink(path) else os.unlink(path)


def empty_mon(folder):
    # the key, which proves that the folder belongs to this cluster, goes last
    data = folder + "/data"
    if os.path.isdir(data) and key_in(data + "/keyring") != mon_key:
        with open(data + "/keyring", "w", opener=lambda path, flags: os.open(path, flags, 0o600)) as f:
            f.write("[mon.]\n\tkey = %s\n" % mon_key)
    for path in glob.glob(glob.escape(data) + "/*"):
        if os.path.basename(path) != "keyring":
            unlink(path)


def folders_at(pattern: str) -> list[str]:
    """The folders in dataDirHostPath that match, unless a link leads to them."""
    top = os.path.realpath(DATA)
    found = sorted(glob.glob(glob.escape(DATA) + "/" + pattern))
    return [path for path in found if os.path.isdir(path) and os.path.realpath(path) == top + path[len(DATA):]]


def clean_folders():
    removed, kept = [], []
    for folder in [folder for pattern in MON_FOLDERS for folder in folders_at(pattern)]:
        why = why_kept(folder)
        if remove_path(folder, Evidence(REQUEST, lambda: why is None, lambda: is_closed(folder + "/data/store.db")), empty_mon):
            removed.append(real(folder))
        else:
            kept.append([real(folder), why])
    # what remove_stores.py has left when it was interrupted
    for folder in folders_at("removing-*"):
        is_own = os.path.basename(folder).startswith("removing-%s-" % WANTED["fsid"])
        if remove_path(folder, Evidence(REQUEST, lambda: is_own, lambda: True)):
            removed.append(real(folder))
    for folder in folders_at("set-aside/*") + folders_at("set-aside"):
        if not entries(folder):
            os.rmdir(folder)
    # only what Ceph and its operators create there: dataDirHostPath and namespace together may name any folder on the node
    own = DATA + "/" + WANTED["namespace"]
    patterns = ["log", "crash", "[!.]*.config", "[!.]*.keyring", WANTED["fsid"] + "_*"]
    for name in entries(own):
        remove_path(own + "/" + name, Evidence(REQUEST, lambda: any(fnmatch.fnmatchcase(name, each) for each in patterns), lambda: True))
    if os.path.isdir(own) and not os.path.islink(own):
        if os.listdir(own):
            kept.append([real(own), "otherFiles"])
        else:
            os.rmdir(own)
            removed.append(real(own))
    # sockets of all clusters that share this folder
    if remove_path(DATA + "/exporter", Evidence(REQUEST, lambda: "exporter" in entries(DATA), lambda: len(entries(DATA)) == 1)):
        removed.append(real(DATA + "/exporter"))
    return removed, kept


def main():
    if not mon_key:
        fail(coded("keyUnknown"))
    volumes = clean_volumes()
    disks = divided_disks()
    partitions = dict(zip((disk.path for disk in disks), on_each(disks, partitions_of)))
    wiped, failures = clean_devices()
    if failures:
        fail(*failures)
    emptied = [disk.path for disk, is_empty in zip(disks, on_each(disks, lambda disk: remove_table(disk, WANTED["fsid"], REQUEST))) if is_empty]
    for path in emptied:
        # an earlier run or a removal may have wiped some of its partitions
        for partition in partitions[path]:
            note_fate(fates.get(partition.path, "untouched"), path)
    divided = [[disk.path, "otherData"] for disk in disks if disk.path not in emptied]
    try:
        removed, kept = clean_folders()
    except OSError as e:
        fail(coded("folderStays", path=str(e.filename).replace(DATA, WANTED["dataDir"], 1), words=e.strerror))
    found = {"wiped": volumes + wiped + emptied, "removed": removed, "kept": sorted(unread.items()) + divided + kept, "fates": dict(sorted(fates.items()))}
    text = json.dumps(found, separators=(",", ":"))
    log(text)
    with open(ANSWER, "w") as f:
        f.write(text if len(text) <= 4000 else "{}")


if __name__ == "__main__":
    main()
