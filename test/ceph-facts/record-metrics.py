# Prints what Prometheus gets from the mgr of a small Ceph, a sample a line. Comments name what looks like a health check in Ceph's programs.
import glob, os, re, shutil, subprocess, sys, time, urllib.request

programs = ["/usr/bin/ceph-mon", "/usr/bin/ceph-mgr", "/usr/lib/*/ceph/libceph-common.so.2", "/usr/share/ceph/mgr/*/module.py"]
checks = rb"(?<!\w)(?:BLUE(?:FS|STORE)|DEVICE|FS|MDS|MON|NVMEOF|OBJECT|OSD|PG|POOL|RECENT|SLOW|TOO)(?:_[A-Z]+)+(?!\w)"
# the counters of daemons that alerts and dashboards use
counters = r"ceph_(%s)\{" % "|".join([
    "osd_(numpg|stat_bytes|stat_bytes_used|op_[rw]|op_[rw]_latency_(sum|count)|op_r_out_bytes|op_w_in_bytes)",
    "rgw_(req|failed_req|qlen|qactive)",
    "mds_(caps|inodes|request|reply_latency_(sum|count)|sessions_session_count)",
])


def run(*command):
    done = subprocess.run(command, capture_output=True, text=True)
    if done.returncode != 0:
        raise SystemExit("%s: %s" % (" ".join(command), done.stderr.strip()[-500:]))
    return done.stdout


def ceph(*words):
    return run("ceph", *words)


def until(what, holds, seconds=600):
    end = time.monotonic() + seconds
    while not holds():
        if time.monotonic() > end:
            raise SystemExit("%s: not within %d s; %s" % (what, seconds, ceph("health", "detail")))
        time.sleep(1)


def scrape():
    with urllib.request.urlopen("http://127.0.0.1:9283/metrics", timeout=30) as answer:
        return [line for line in answer.read().decode().splitlines() if line and not line.startswith("#")]


def scraped(*parts):
    """Whether each of these patterns has a sample."""
    try:
        found = scrape()
    except OSError:
        return False
    return all(any(re.match(part, line) for line in found) for part in parts)


def start(daemon, name):
    return subprocess.Popen(["ceph-" + daemon, "-f", "-i", name], stdout=sys.stderr, stderr=sys.stderr)


def user(daemon, name):
    folder = "/var/lib/ceph/%s/ceph-%s" % (daemon, name)
    os.makedirs(folder)
    caps = ["mon", "allow profile " + daemon, "mgr", "allow profile " + daemon, "osd", "allow *"] + (["mds", "allow"] if daemon == "mds" else [])
    ceph("auth", "get-or-create", "%s.%s" % (daemon, name), *caps, "-o", folder + "/keyring")


def make_osd(name):
    with open("/proc/sys/kernel/random/uuid") as file:
        uuid = file.read().strip()
    ceph("osd", "new", uuid)
    user("osd", name)
    run("ceph-osd", "--mkfs", "--osd-uuid", uuid, "-i", name)


def all_clean():
    return re.match(r"\d+ pgs: \d+ active\+clean;", ceph("pg", "stat").strip()) is not None


def serves():
    """Whether the mgr serves metrics. Restarts it if it could not load its modules."""
    if "do not yet support subinterpreters" in ceph("health", "detail"):
        ceph("mgr", "fail")
        time.sleep(30)
    return scraped("ceph_health_status")


# Debian's bcrypt can be loaded only once in a process, but every module of the mgr of Ceph 18 loads it; only the dashboard uses it
shutil.rmtree("/usr/lib/python3/dist-packages/bcrypt", ignore_errors=True)
open("/usr/lib/python3/dist-packages/bcrypt.py", "w").close()
ceph("mgr", "fail")
for option, value in {"osd_objectstore": "memstore", "memstore_device_bytes": "1G", "osd_fast_shutdown": "false", "osd_pool_default_crush_rule": "1"}.items():
    ceph("config", "set", "global", option, value)
ceph("config", "set", "mon", "auth_allow_insecure_global_id_reclaim", "false")
until("the mons know the modules of the mgr", lambda: "mgr/prometheus/scrape_interval" in ceph("config", "ls"))
ceph("config", "set", "mgr", "mgr/prometheus/scrape_interval", "5")
ceph("mgr", "module", "enable", "prometheus")
until("the mgr serves metrics", serves)
ceph("osd", "crush", "rule", "create-replicated", "flat", "default", "osd")
names = ["0", "1", "2"]
for name in names:
    make_osd(name)
osds = [start("osd", name) for name in names]
for pool in ("rbd", "fs-metadata", "fs-data"):
    ceph("osd", "pool", "create", pool, "8", "8", "replicated", "flat")
    ceph("osd", "pool", "set", pool, "pg_autoscale_mode", "off")
ceph("fs", "new", "fs", "fs-metadata", "fs-data")
user("mds", "a")
mds = start("mds", "a")
ceph("config", "set", "global", "osd_pool_default_pg_num", "1")
ceph("config", "set", "global", "osd_pool_default_pg_autoscale_mode", "off")
ceph("auth", "get-or-create", "client.rgw.a", "mon", "allow rw", "osd", "allow rwx", "-o", "/etc/ceph/ceph.client.rgw.a.keyring")
rgw = subprocess.Popen(["radosgw", "-f", "--id", "rgw.a", "--keyring", "/etc/ceph/ceph.client.rgw.a.keyring"], stdout=sys.stderr, stderr=sys.stderr)
until("the mgr knows the RGW", lambda: scraped("ceph_rgw_metadata"))
until("the file system has its MDS", lambda: scraped("ceph_mds_metadata.* 1"))
until("every PG is clean", all_clean)
run("rados", "-p", "rbd", "bench", "3", "write", "--no-cleanup", "-b", "4096")

for osd in osds:
    osd.terminate()
    osd.wait()
until("the mgr reports OSDs as down", lambda: scraped(*['ceph_osd_up{ceph_daemon="osd.%s"} 0' % name for name in names], 'ceph_health_detail{name="OSD_HOST_DOWN".* 1'))
osds = [start("osd", name) for name in names]
until("the OSDs are up again", lambda: scraped(*['ceph_osd_up{ceph_daemon="osd.%s"} 1' % name for name in names], 'ceph_health_detail{name="OSD_HOST_DOWN".* 0'))
until("every PG is clean", all_clean)
# only now: while PGs of such a pool are inactive, the mgr waits for them, and its metrics do not change
ceph("osd", "pool", "application", "enable", "rbd", "rbd")
ceph("health", "mute", "MGR_MODULE_DEPENDENCY", "--sticky")  # another module of Debian's Ceph 18 that cannot run
until("Ceph is healthy", lambda: scraped("ceph_health_status 0"))
samples = scrape()

# in a Kubernetes cluster, ceph-exporter serves the counters of the daemons
ceph("config", "set", "mgr", "mgr/prometheus/exclude_perf_counters", "false")
ceph("mgr", "fail")
until("the mgr serves the counters of the daemons", lambda: scraped("ceph_osd_numpg", "ceph_mds_caps", "ceph_rgw_req"))
samples += [line for line in scrape() if re.match(counters, line)]

words = set()
for path in [path for pattern in programs for path in glob.glob(pattern)]:
    with open(path, "rb") as file:
        words.update(word.decode() for word in re.findall(checks, file.read()))
print("\n".join(["# health check " + word for word in sorted(words)] + samples))
