apiVersion: apps/v1
kind: Deployment
metadata:
  name: rook-ceph-mon-a
  namespace: rook-ceph
  labels:
    app: rook-ceph-mon
    rook_cluster: rook-ceph
    ceph_daemon_id: a
    mon: a
    mon_cluster: rook-ceph
    ceph_daemon_type: mon
    app.kubernetes.io/name: ceph-mon
    app.kubernetes.io/instance: a
    app.kubernetes.io/component: cephclusters.ceph.rook.io
    app.kubernetes.io/part-of: my-cluster
    app.kubernetes.io/managed-by: rook-ceph-operator
    app.kubernetes.io/created-by: rook-ceph-operator
    rook.io/operator-namespace: rook-operator
    mon_daemon: "true"
    ceph-version: 20.2.4-0
  ownerReferences:
    - apiVersion: ceph.rook.io/v1
      kind: CephCluster
      name: my-cluster
      uid: cluster-uid
      controller: true
      blockOwnerDeletion: true
spec:
  strategy:
    type: Recreate
  revisionHistoryLimit: 3
  selector:
    matchLabels:
      app: rook-ceph-mon
      rook_cluster: rook-ceph
      ceph_daemon_id: a
      mon: a
      mon_cluster: rook-ceph
  template:
    metadata:
      labels:
        team: storage
        tier: mon
        app: rook-ceph-mon
        rook_cluster: rook-ceph
        ceph_daemon_id: a
        mon: a
        mon_cluster: rook-ceph
        ceph_daemon_type: mon
        app.kubernetes.io/name: ceph-mon
        app.kubernetes.io/instance: a
        app.kubernetes.io/component: cephclusters.ceph.rook.io
        app.kubernetes.io/part-of: my-cluster
        app.kubernetes.io/managed-by: rook-ceph-operator
        app.kubernetes.io/created-by: rook-ceph-operator
        rook.io/operator-namespace: rook-operator
        mon_daemon: "true"
      annotations:
        contact: storage
    spec:
      affinity:
        nodeAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms:
              - matchExpressions:
                  - key: zone
                    operator: In
                    values:
                      - a
                      - b
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 50
              podAffinityTerm:
                labelSelector:
                  matchLabels:
                    app: rook-ceph-mon
                    rook_cluster: rook-ceph
                topologyKey: kubernetes.io/hostname
      tolerations:
        - key: ceph
          operator: Exists
        - key: mon
          operator: Exists
      serviceAccountName: rook-ceph-default
      nodeSelector:
        kubernetes.io/hostname: node1
      enableServiceLinks: false
      containers:
        - name: mon
          image: quay.io/ceph/ceph:v20.2.4
          imagePullPolicy: Always
          command:
            - /bin/bash
            - -c
            - <open-files.sh><own-address.sh><bind-msgr2.sh><keep-witness.sh><mon.sh>
            - mon
          args:
            - --fsid=11111111-2222-3333-4444-555555555555
            - --keyring=/etc/ceph/keyring-store/keyring
            - --default-log-to-stderr=true
            - --default-err-to-stderr=true
            - --default-mon-cluster-log-to-stderr=true
            - "--default-log-stderr-prefix=debug "
            - --default-log-to-file=false
            - --default-mon-cluster-log-to-file=false
            - --mon-host=$(ROOK_CEPH_MON_HOST)
            - --mon-initial-members=$(ROOK_CEPH_MON_INITIAL_MEMBERS)
            - --id=a
            - --setuser=ceph
            - --setgroup=ceph
            - --ms-bind-ipv4=false
            - --ms-bind-ipv6=true
            - --ms-bind-msgr1=false
            - --ms-cluster-mode=secure
            - --ms-service-mode=secure
            - --ms-client-mode=secure
            - --ms-mon-cluster-mode=secure
            - --ms-mon-service-mode=secure
            - --ms-mon-client-mode=secure
            - --ms-osd-compress-mode=force
            - --foreground
            - --public-addr=10.96.0.1
            - --setuser-match-path=/var/lib/ceph/mon/ceph-a/store.db
          env:
            - name: CONTAINER_IMAGE
              value: quay.io/ceph/ceph:v20.2.4
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  apiVersion: v1
                  fieldPath: metadata.name
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  apiVersion: v1
                  fieldPath: metadata.namespace
            - name: NODE_NAME
              valueFrom:
                fieldRef:
                  apiVersion: v1
                  fieldPath: spec.nodeName
            - name: ROOK_POD_IP
              valueFrom:
                fieldRef:
                  apiVersion: v1
                  fieldPath: status.podIP
            - name: POD_MEMORY_LIMIT
              valueFrom:
                resourceFieldRef:
                  resource: limits.memory
                  divisor: "0"
            - name: POD_MEMORY_REQUEST
              valueFrom:
                resourceFieldRef:
                  resource: requests.memory
                  divisor: "0"
            - name: POD_CPU_LIMIT
              valueFrom:
                resourceFieldRef:
                  resource: limits.cpu
                  divisor: "0"
            - name: POD_CPU_REQUEST
              valueFrom:
                resourceFieldRef:
                  resource: requests.cpu
                  divisor: "0"
            - name: CEPH_USE_RANDOM_NONCE
              value: "true"
            - name: ROOK_CEPH_MON_HOST
              valueFrom:
                secretKeyRef:
                  name: rook-ceph-config
                  key: mon_host
            - name: ROOK_CEPH_MON_INITIAL_MEMBERS
              valueFrom:
                secretKeyRef:
                  name: rook-ceph-config
                  key: mon_initial_members
            - name: POD_IPS
              valueFrom:
                fieldRef:
                  apiVersion: v1
                  fieldPath: status.podIPs
            - name: IP_FAMILY
              value: IPv6
            - name: ADDRESS_FLAG
              value: --public-bind-addr
            - name: MON_ID
              value: a
            - name: MON_HOST
              value: $(ROOK_CEPH_MON_HOST)
            - name: MON_MEMBERS
              value: $(ROOK_CEPH_MON_INITIAL_MEMBERS)
            - name: FSID
              value: 11111111-2222-3333-4444-555555555555
            - name: ADMIN_SOCKET
              value: <admin-socket.py>
            - name: CLUSTER_EXISTS
              valueFrom:
                secretKeyRef:
                  name: rook-ceph-config
                  key: mon_cluster_exists
                  optional: true
            - name: MGR_MODULES
              valueFrom:
                secretKeyRef:
                  name: rook-ceph-config
                  key: mgr_initial_modules
                  optional: true
            - name: WITNESS
              value: |
                """The beginning of every program: imports this package from texts, because a container has none of its files and may be read-only."""

                import sys
                from importlib.machinery import ModuleSpec, SourceFileLoader
                from types import CodeType

                PACKAGE = "scripts"


                class EmbeddedPackage(SourceFileLoader):
                    """Finds and loads the modules. It has this base class because importlib.abc takes longer to import than a Ceph command to run."""

                    def __init__(self, sources: "dict[str, str]") -> None:
                        super().__init__(PACKAGE, "")
                        self.sources = {PACKAGE: "", **{f"{PACKAGE}.{name}": source for name, source in sources.items()}}

                    def find_spec(self, fullname: str, path: object = None, target: object = None) -> "ModuleSpec | None":
                        return ModuleSpec(fullname, self, is_package=fullname == PACKAGE) if fullname in self.sources else None

                    def get_code(self, fullname: str) -> CodeType:
                        code: CodeType = compile(self.sources[fullname], fullname.replace(".", "/") + ".py", "exec")
                        return code


                def run_module(name: str, sources: "dict[str, str]") -> None:
                    """Runs one of the modules, as `python3 -m` does."""
                    package = EmbeddedPackage(sources)
                    sys.meta_path.insert(0, package)
                    exec(package.get_code(f"{PACKAGE}.{name}"), {"__name__": "__main__", "__package__": PACKAGE})


                run_module("witness", {
                "witness": '''"""
                The witness: runs beside a mon, and tells Ceph about a node whose kernel no longer answers, long before Ceph's own timers end.

                Arguments: the mon's name, and a folder. The witness ends as soon as that folder has a file.
                """

                import os
                import pwd
                import signal
                import sys
                import time

                from .witness_ceph import Json, OwnMon, Session, in_session
                from .witness_connections import Connections
                from .witness_decision import Act, Daemon, Evidence, decide, silent_members, silent_node
                from .witness_maps import Maps, missed_mons, quorum_of, read_maps, suits_witness

                # The maps are read often after a change, and ever more rarely while nothing changes.
                SHORTEST_REST, LONGEST_REST = 2, 60
                # the seconds for which a new connection may stay unanswered: at first, and in each later round
                FIRST_DIAL, ROUND = 1, 0.2
                # by then Ceph's own timers end
                EVIDENCE_LIFE = 15
                # a witness that hangs for so long is ended, and the mon's script starts it again
                WATCHDOG = 300

                DEEDS = {"mon": "called an election without", "osd": "marked down", "mgr": "failed", "mds": "failed"}


                class Witness:
                    def __init__(self, name: str, rest_folder: str) -> None:
                        self.name = name
                        self.rest_folder = rest_folder
                        self.mon = OwnMon(name)
                        self.connections = Connections()
                        self.maps = Maps()
                        self.first_seen: dict[tuple[str, int], int] = {}
                        self.changed_at = time.monotonic()
                        # the acts that the cluster log does not have yet, in words
                        self.unlogged: list[str] = []
                        # a predecessor may have left one
                        self.may_have_vote = True
                        self.last_said = ""

                    def say(self, words: str) -> None:
                        """Writes to the mon's log, and does not repeat itself."""
                        if words != self.last_said:
                            print(f"witness of mon.{self.name}: {words}", file=sys.stderr, flush=True)
                        self.last_said = words

                    def run(self) -> None:
                        self.mon.restore_election_timeout()
                        next_reading = time.monotonic()
                        while not self.must_rest():
                            signal.alarm(WATCHDOG)
                            if self.connections.listen(max(0, next_reading - time.monotonic())):
                                self.changed_at = time.monotonic()
                                next_reading = min(next_reading, self.changed_at + SHORTEST_REST)
                            if self.connections.lost:
                                self.follow_silence()
                            elif time.monotonic() >= next_reading:
                                self.watch_current_daemons()
                                quiet = time.monotonic() - self.changed_at
                                next_reading = time.monotonic() + min(max(quiet / 4, SHORTEST_REST), LONGEST_REST)
                        self.say("rests")

                    def must_rest(self) -> bool:
                        # the kubelet's own entries begin with a dot
                        return any(not name.startswith(".") for name in os.listdir(self.rest_folder))

                    def watch_current_daemons(self) -> None:
                        """Reads the maps, and connects to the daemons that are new in them. It also writes what is left from a silent node."""
                        try:
                            status = self.mon.ask("mon_status")
                            if not quorum_of(status).members:
                                return
                            options = self.mon.options()

                            def work(session: Session) -> Maps:
                                for line in self.unlogged:
                                    session.log(line)
                                if self.may_have_vote:
                                    session.withdraw_vote()
                                return read_maps(status, options, session.ask)

                            if suits_witness(status):
                                # a reading that waits for a dead mon must not delay the election
                                self.take(in_session(status, work, unless=self.connections.open.values()))
                                self.unlogged, self.may_have_vote = [], False
                            else:
                                self.take(Maps())
                        except InterruptedError:
                            return
                        except OSError as error:
                            self.say(f"cannot read the maps: {error}")
                            return
                        self.connections.dial(self.maps.watched - self.connections.open.keys(), FIRST_DIAL)
                        self.say(f"watches {len(self.connections.open)} of {len(self.maps.watched)} daemons")

                    def take(self, maps: Maps) -> None:
                        """An OSD exits after six markdowns in ten minutes. So once one was marked down, its node is left to Ceph until it restarts."""
                        for each in maps.watched:
                            if each.kind == "osd":
                                self.first_seen.setdefault((each.name, each.process), each.up_from)
                        marked = {each.node for each in maps.watched if self.first_seen.get((each.name, each.process), each.up_from) != each.up_from}
                        if maps.watched != self.maps.watched:
                            self.changed_at = time.monotonic()
                        self.maps = maps.sparing(marked)
                        self.connections.keep_only(maps.watched)

                    def follow_silence(self) -> None:
                        """Stays with lost connections until they work again, the witness has done its part, or they are no evidence any more."""
                        connections = self.connections
                        dial_seconds: float = FIRST_DIAL
                        while connections.lost and not self.must_rest():
                            nodes = {daemon.node for daemon in connections.lost}
                            if len(nodes) > 1 or time.monotonic() - min(connections.lost.values()) > EVIDENCE_LIFE:
                                self.say(f"leaves {', '.join(sorted(map(str, connections.lost)))} to Ceph")
                                # what is left of the connections may show only a part of the trouble
                                connections.keep_only(frozenset())
                                return
                            round_ends = time.monotonic() + ROUND
                            if silent_node(frozenset(connections.lost), frozenset(connections.open)) is not None:
                                connections.dial(connections.lost, dial_seconds)
                                dial_seconds = ROUND
                                connections.listen(0)
                                try:
                                    self.judge()
                                except OSError as error:
                                    self.say(f"cannot act on the silence of node {nodes.pop()}: {error}")
                            connections.listen(max(0, round_ends - time.monotonic()))

                    def evidence(self, status: Json) -> Evidence:
                        return Evidence(quorum_of(status), frozenset(self.connections.lost), frozenset(self.connections.open), self.maps.expendable)

                    def judge(self) -> None:
                        """One round about a silent node: observes, decides and acts."""
                        checked_at = time.time()
                        status = self.mon.ask("mon_status")
                        evidence = self.evidence(status)
                        if not evidence.quorum.members or silent_node(evidence.silent, evidence.answering) is None:
                            return
                        if silent_members(evidence.quorum, evidence.silent):
                            for act in decide(evidence._replace(missed=missed_mons(status, self.mon.ask("connection scores dump")))):
                                # this mon is a suspect again only after a new connection has worked
                                self.maps = self.maps._replace(expendable=self.maps.expendable - {act.daemon})
                                self.mon.elect_briefly()
                                self.note(act)
                            return

                        options = self.mon.options()

                        def consult(session: Session) -> tuple[Maps, Evidence]:
                            if not evidence.quorum.is_leader:
                                session.vote([daemon.in_vote for daemon in evidence.silent], checked_at)
                            return read_maps(status, options, session.ask), evidence._replace(votes=session.votes(), now=time.time())

                        self.may_have_vote = True
                        maps, voted = in_session(status, consult)
                        self.take(maps)
                        self.act(status, decide(self.evidence(status)._replace(votes=voted.votes, now=voted.now)))
                        if not self.connections.lost.keys() & self.maps.expendable:
                            self.connections.lost.clear()

                    def act(self, status: Json, acts: list[Act]) -> None:
                        """Each act is tried once, whatever becomes of it. All OSDs share one command, and so one new map."""
                        osds = [act.daemon for act in acts if act.daemon.kind == "osd"]
                        commands = [*([osds] if osds else []), *([act.daemon] for act in acts if act.daemon.kind != "osd")]

                        def work(session: Session) -> dict[Daemon, str]:
                            refusals: dict[Daemon, str] = {}
                            for daemons in commands:
                                try:
                                    session.give_up(daemons)
                                except OSError as error:
                                    refusals |= dict.fromkeys(daemons, str(error))
                            return refusals

                        if not acts:
                            return
                        for act in acts:
                            del self.connections.lost[act.daemon]
                        try:
                            refusals = in_session(status, work)
                        except OSError:
                            for act in acts:
                                self.note(act, "may have ")
                            raise
                        for act in acts:
                            if act.daemon in refusals:
                                self.say(f"leaves {act.daemon} to Ceph: {refusals[act.daemon]}")
                            else:
                                self.note(act)

                    def note(self, act: Act, doubt: str = "") -> None:
                        daemon = act.daemon
                        words = (
                            f"{doubt}{DEEDS[daemon.kind]} {daemon}: node {daemon.node} answers neither three TCP keepalives nor a new connection"
                            f" at {daemon.address[0]} port {daemon.address[1]}, and mon.{act.seconded_by} finds it silent too"
                        )
                        self.say(words)
                        self.unlogged.append(f"witness of mon.{self.name}: {words}")


                def become_ceph() -> None:
                    """The container starts as root, and the witness needs no more than its mon."""
                    if os.getuid() == 0:
                        user = pwd.getpwnam("ceph")
                        os.setgid(user.pw_gid)
                        os.setuid(user.pw_uid)


                if __name__ == "__main__":
                    become_ceph()
                    witness = Witness(*sys.argv[1:])
                    try:
                        witness.run()
                    except OSError as error:
                        witness.say(f"cannot start: {error}")
                ''',
                "witness_ceph": '''"""How a witness talks to Ceph: to its own mon through the admin socket, and to the quorum through librados."""

                import json
                import os
                import pickle
                import select
                import signal
                import socket
                from collections.abc import Callable, Collection
                from typing import Any, TypeVar

                import rados

                from .witness_decision import Daemon, Vote
                from .witness_maps import Options, local_options, quorum_of

                Json = Any
                Result = TypeVar("Result")

                VOTE_PREFIX = "jackdaw/witness/"
                CONF = "/etc/ceph/ceph.conf"
                KEYRING = "/etc/ceph/keyring-store/keyring"
                # librados would wait for minutes
                PATIENCE = 10


                class OwnMon:
                    """The admin socket, which answers without a quorum."""

                    def __init__(self, name: str) -> None:
                        self.path = f"/run/ceph/ceph-mon.{name}.asok"

                    def send(self, prefix: str, **arguments: object) -> bytes:
                        with socket.socket(socket.AF_UNIX) as connection:
                            connection.settimeout(PATIENCE)
                            connection.connect(self.path)
                            connection.sendall(json.dumps({"prefix": prefix, **arguments}).encode() + b"\\0")
                            with connection.makefile("rb") as answer:
                                return answer.read(int.from_bytes(answer.read(4), "big"))

                    def ask(self, prefix: str) -> Json:
                        """Raises OSError also while the mon starts or ends, and so does not know the command."""
                        try:
                            return json.loads(self.send(prefix))
                        except ValueError:
                            raise OSError(f"the mon does not answer {prefix}") from None

                    def options(self) -> Options:
                        with open(CONF, errors="replace") as conf:
                            return local_options(self.ask("config diff"), conf.read())

                    def elect_briefly(self) -> None:
                        """Calls an election that waits one second for the other mons. Mons with lasting differences in this timeout may never elect."""
                        try:
                            self.send("config set", var="mon_election_timeout", val=["1"])
                            self.send("quorum enter")
                        finally:
                            self.restore_election_timeout()

                    def restore_election_timeout(self) -> None:
                        self.send("config unset", var="mon_election_timeout")


                class Session:
                    """A connection to the mons that `status`, an answer to `mon_status`, shows in the quorum."""

                    def __init__(self, status: Json) -> None:
                        self.own: str = status["name"]
                        members = [mon for mon in status["monmap"]["mons"] if mon["name"] in quorum_of(status).members]
                        addresses = [",".join(f"{each['type']}:{each['addr']}" for each in mon["public_addrs"]["addrvec"]) for mon in members]
                        conf = {
                            "keyring": KEYRING,
                            "mon_host_override": ",".join(f"[{each}]" for each in addresses),
                            # the cluster's options for clients must not make this one write files
                            "admin_socket": "",
                            "log_to_file": "false",
                        }
                        self.rados = rados.Rados(name="mon.", conffile=CONF, conf=conf)
                        self.rados.connect()

                    def ask(self, prefix: str, **arguments: object) -> Json:
                        """Raises OSError if Ceph refuses the command."""
                        code, out, words = self.rados.mon_command(json.dumps({"prefix": prefix, "format": "json", **arguments}), b"")
                        if code != 0:
                            raise OSError(f"Ceph refuses {prefix}: {words}")
                        return json.loads(out.strip() or "null")

                    def vote(self, silent: Collection[str], at: float) -> None:
                        self.ask("config-key set", key=VOTE_PREFIX + self.own, val=json.dumps({"silent": sorted(silent), "at": at}))

                    def withdraw_vote(self) -> None:
                        self.ask("config-key rm", key=VOTE_PREFIX + self.own)

                    def votes(self) -> tuple[Vote, ...]:
                        stored = {key.removeprefix(VOTE_PREFIX): json.loads(value) for key, value in self.ask("config-key dump", key=VOTE_PREFIX).items()}
                        return tuple(Vote(mon, frozenset(vote["silent"]), vote["at"]) for mon, vote in stored.items())

                    def give_up(self, daemons: list[Daemon]) -> None:
                        """Takes OSDs, or one other daemon. No command is forced, so the read lease and the blocklist protect the data if a daemon lives."""
                        kind, process = daemons[0].kind, daemons[0].process
                        if kind == "osd":
                            self.ask("osd down", ids=[each.name for each in daemons])
                        elif kind == "mgr":
                            self.ask("mgr fail", who=str(process))
                        else:
                            self.ask("mds fail", role_or_gid=str(process))

                    def log(self, line: str) -> None:
                        self.ask("log", logtext=[line])


                def in_session(status: Json, work: Callable[[Session], Result], unless: Collection[socket.socket] = ()) -> Result:
                    """
                    Runs `work` in a process of its own, so that librados can neither block the witness nor keep memory in the mon's container.
                    Raises OSError if it fails, and InterruptedError as soon as one of the sockets `unless` has news.
                    """
                    reading, writing = os.pipe()
                    child = os.fork()
                    if child == 0:
                        try:
                            signal.alarm(PATIENCE)
                            try:
                                outcome: object = work(Session(status))
                            except Exception as error:
                                outcome = OSError(f"{type(error).__name__}: {error}")
                            with open(writing, "wb") as pipe:
                                pickle.dump(outcome, pipe)
                        finally:
                            os._exit(0)
                    os.close(writing)
                    try:
                        with open(reading, "rb") as pipe:
                            if pipe not in select.select([pipe, *unless], [], [])[0]:
                                raise InterruptedError
                            answer = pipe.read()
                    finally:
                        os.kill(child, signal.SIGKILL)
                        os.waitpid(child, 0)
                    if not answer:
                        raise OSError(f"no answer from the mons within {PATIENCE} s")
                    result: Result = pickle.loads(answer)
                    if isinstance(result, OSError):
                        raise result
                    return result
                ''',
                "witness_connections": '''"""A witness's idle TCP connections. The two kernels exchange the keepalives, so neither the daemon nor the witness has to run in time."""

                import errno
                import select
                import socket
                import time
                from collections.abc import Iterable

                from .witness_decision import Daemon

                # After a second of quiet, the kernel sends a keepalive each second. Three unanswered ones end the connection.
                KEEPALIVES = {socket.TCP_KEEPIDLE: 1, socket.TCP_KEEPINTVL: 1, socket.TCP_KEEPCNT: 3}

                # The errors that mean no answer. A refusal or a reset comes from a living kernel, and other errors are the witness's own.
                SILENCE = (errno.ETIMEDOUT, errno.EHOSTUNREACH, errno.ENETUNREACH)


                class Connections:
                    """One connection to each daemon. Only one that once worked can be lost, so a firewall does not look like a death."""

                    def __init__(self) -> None:
                        self.open: dict[Daemon, socket.socket] = {}
                        # the daemons whose keepalives went unanswered, with the monotonic time at which the kernel gave up
                        self.lost: dict[Daemon, float] = {}

                    def keep_only(self, daemons: frozenset[Daemon]) -> None:
                        for daemon in self.open.keys() - daemons:
                            self.open.pop(daemon).close()
                        self.lost = {daemon: since for daemon, since in self.lost.items() if daemon in daemons}

                    def dial(self, daemons: Iterable[Daemon], seconds: float) -> None:
                        """Connects to all of them at the same time. A daemon whose kernel answers in any way is no longer lost."""
                        waiting = {}
                        for daemon in list(daemons):
                            connection = socket.socket(socket.AF_INET6 if ":" in daemon.address[0] else socket.AF_INET)
                            connection.setblocking(False)
                            connection.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
                            for option, value in KEEPALIVES.items():
                                connection.setsockopt(socket.IPPROTO_TCP, option, value)
                            error = connection.connect_ex(daemon.address)
                            if error == errno.EINPROGRESS:
                                waiting[connection] = daemon
                            else:
                                self.settle(daemon, connection, error)
                        deadline = time.monotonic() + seconds
                        # a starved witness asks once more after the deadline, so it misses no answer
                        while waiting and (done := select.select([], list(waiting), [], max(0, deadline - time.monotonic()))[1]):
                            for connection in done:
                                self.settle(waiting.pop(connection), connection, connection.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR))
                        for connection in waiting:
                            connection.close()

                    def settle(self, daemon: Daemon, connection: socket.socket, error: int) -> None:
                        if error == 0:
                            self.open[daemon] = connection
                        else:
                            connection.close()
                        if error not in SILENCE:
                            self.lost.pop(daemon, None)

                    def listen(self, seconds: float) -> bool:
                        """Waits until something happens to a connection, and returns whether one has ended."""
                        readable = select.select(list(self.open.values()), [], [], seconds)[0]
                        count = len(self.open)
                        for daemon, connection in list(self.open.items()):
                            if connection not in readable:
                                continue
                            try:
                                # a daemon sends its banner, and then waits for ours
                                if connection.recv(4096):
                                    continue
                            except OSError as error:
                                if error.errno in SILENCE:
                                    self.lost[daemon] = time.monotonic()
                            self.open.pop(daemon).close()
                        return len(self.open) < count
                ''',
                "witness_decision": '''"""What a witness knows about a silent node, and what it does about it. Nothing here reads or changes anything."""

                from typing import NamedTuple, Optional

                # A vote counts for this many seconds. A witness renews its vote several times a second.
                VOTE_LIFE = 2.5


                class Daemon(NamedTuple):
                    """A daemon as one entry of Ceph's maps shows it. After a restart, or after it was marked down, it is another one."""

                    kind: str
                    name: str
                    node: str
                    address: tuple[str, int]
                    # tells the processes of one name apart: the nonce of an OSD, the gid of an MDS or a mgr, and 0 for a mon
                    process: int = 0
                    # the epoch in which an OSD came up
                    up_from: int = 0

                    def __str__(self) -> str:
                        return f"{self.kind}.{self.name}"

                    @property
                    def in_vote(self) -> str:
                        return f"{self} {self.process} {self.up_from}"


                class Quorum(NamedTuple):
                    """The mons, as the witness's own mon sees them."""

                    own: str
                    # in the order of their ranks; empty while this mon is in no quorum
                    members: tuple[str, ...]
                    is_leader: bool
                    mon_count: int


                class Vote(NamedTuple):
                    """The daemons that another mon's witness found silent, each as `Daemon.in_vote`, and the time of that on its clock."""

                    mon: str
                    silent: frozenset[str]
                    at: float


                class Evidence(NamedTuple):
                    """All that a decision rests on."""

                    quorum: Quorum
                    # daemons whose kernel once answered, and now answers neither keepalives nor a new connection
                    silent: frozenset[Daemon]
                    answering: frozenset[Daemon]
                    # daemons that the maps, the flags and the user's timers allow to give up early
                    expendable: frozenset[Daemon]
                    # without a quorum there are no votes, but the mons ping each other: pairs of a mon and a mon that it misses
                    missed: frozenset[tuple[str, str]] = frozenset()
                    votes: tuple[Vote, ...] = ()
                    now: float = 0


                class Act(NamedTuple):
                    """Gives up on a daemon: elects without a mon, marks an OSD down, or fails an MDS or a mgr."""

                    daemon: Daemon
                    # the second mon that finds the daemon silent
                    seconded_by: str


                def silent_node(silent: frozenset[Daemon], answering: frozenset[Daemon]) -> Optional[str]:
                    """The only silent node, if none of its daemons answers. Several silent nodes point to the network, and one silent daemon to its Pod."""
                    nodes = {daemon.node for daemon in silent}
                    if len(nodes) != 1 or any(daemon.node in nodes for daemon in answering):
                        return None
                    return nodes.pop()


                def silent_members(quorum: Quorum, silent: frozenset[Daemon]) -> set[str]:
                    """The mons that still count as members of the quorum, although they are silent. No map changes while there is one."""
                    return {daemon.name for daemon in silent if daemon.kind == "mon" and daemon.name in quorum.members}


                def decide(evidence: Evidence) -> list[Act]:
                    """What this witness does now: first one election if a mon is silent, and then the rest. Each act falls to only one witness."""
                    quorum, silent = evidence.quorum, evidence.silent
                    if silent_node(silent, evidence.answering) is None:
                        return []
                    suspects = sorted(silent & evidence.expendable)
                    lost_mons = silent_members(quorum, silent)
                    survivors = [mon for mon in quorum.members if mon not in lost_mons]
                    others = [mon for mon in survivors if mon != quorum.own]

                    if lost_mons:
                        # the lowest rank wins an election, so only its timeout matters
                        would_win = len(survivors) * 2 > quorum.mon_count and survivors[0] == quorum.own
                        elections = [Act(each, mon) for each in suspects if each.kind == "mon" for mon in others if (mon, each.name) in evidence.missed]
                        return elections[:1] if would_win else []

                    if not quorum.is_leader:
                        return []
                    votes = [vote for vote in evidence.votes if vote.mon in others and abs(evidence.now - vote.at) < VOTE_LIFE]
                    seconders = {each: vote.mon for vote in votes for each in suspects if each.kind != "mon" and each.in_vote in vote.silent}
                    # The next MDS needs the OSDs, and would wait for the mgr, which is one of its clients.
                    return [Act(each, mon) for kind in ("osd", "mgr", "mds") for each, mon in seconders.items() if each.kind == kind]
                ''',
                "witness_maps": '''"""Reads from Ceph's answers which daemons a witness watches, and which of them it may give up early."""

                import re
                from collections.abc import Callable, Iterator
                from typing import Any, NamedTuple

                from .witness_decision import Daemon, Quorum

                Json = Any
                # sends a command without arguments, and returns the answer
                Ask = Callable[[str], Json]

                # The same limits as in the operator's `hasWitnesses`.
                FEWEST_MONS, MOST_OSDS = 3, 100

                # Ceph's defaults of the timers after which it gives up on a daemon. A user who has set a longer one wants that patience.
                USUAL_TIMERS = {
                    "mon": {"mon_lease": 5, "mon_lease_ack_timeout_factor": 2, "mon_election_timeout": 5},
                    "osd": {"osd_heartbeat_grace": 20},
                    "mds": {"mds_beacon_grace": 15},
                    "mgr": {"mon_mgr_beacon_grace": 30},
                }

                # A new MDS evicts the clients that do not reconnect in time. It starts up to 25 s earlier with a witness, so it must wait that much longer.
                # These are the operator's values, for which that holds. With others, a client might survive a cut only without the witness.
                RECONNECT_SECONDS, MON_DOWN_GRACE = 70, 15

                Options = list[tuple[str, str]]

                # the flag of an MDS that `ceph mds freeze` protects from being replaced
                MDS_FROZEN = 1


                class Maps(NamedTuple):
                    """The daemons that are up, and those of them that a witness may give up. Both are empty if it must not act at all."""

                    watched: frozenset[Daemon] = frozenset()
                    expendable: frozenset[Daemon] = frozenset()

                    def sparing(self, nodes: set[str]) -> "Maps":
                        return Maps(self.watched, frozenset(each for each in self.expendable if each.node not in nodes))


                def quorum_of(status: Json) -> Quorum:
                    """Reads the answer to `mon_status`."""
                    names = {mon["rank"]: mon["name"] for mon in status["monmap"]["mons"]}
                    ranks = sorted(status["quorum"]) if status["state"] in ("leader", "peon") else []
                    return Quorum(status["name"], tuple(names[rank] for rank in ranks), status["state"] == "leader", len(names))


                def missed_mons(status: Json, scores: Json) -> frozenset[tuple[str, str]]:
                    """Reads the answer to `connection scores dump`: pairs of a mon and a mon that does not answer its pings."""
                    names = {mon["rank"]: mon["name"] for mon in status["monmap"]["mons"]}
                    return frozenset(
                        (names[report["rank"]], names[peer["peer_rank"]])
                        for report in scores["reports"]
                        for peer in report["peer_scores"]
                        if not peer["peer_alive"] and {report["rank"], peer["peer_rank"]} <= names.keys()
                    )


                def suits_witness(status: Json) -> bool:
                    """Whether the mons of this `mon_status` can agree without one of them, and are in one place."""
                    return len(status["monmap"]["mons"]) >= FEWEST_MONS and not status["monmap"]["stretch_mode"]


                def local_options(diff: Json, conf: str) -> Options:
                    """The options of the own mon, from its answer to `config diff`, and the numbers in all sections of the daemons' ceph.conf."""
                    of_mon = [(name, str(values["final"])) for name, values in diff["diff"].items() if "final" in values]
                    numbers = re.findall(r"""^[ \\t]*([\\w -]+?)[ \\t]*=[ \\t"']*(\\d+\\.?\\d*)""", conf, re.MULTILINE)
                    return of_mon + [(re.sub("[ -]+", "_", name), value) for name, value in numbers]


                def read_maps(status: Json, local: Options, ask: Ask) -> Maps:
                    """`status` is the own mon's answer to `mon_status`."""
                    if not suits_witness(status) or ask("osd stat")["num_osds"] > MOST_OSDS:
                        return Maps()
                    osd_map = ask("osd dump")
                    if forbids_acts(osd_map):
                        return Maps()
                    nodes = {(kind, str(name)): node for kind, hosts in ask("node ls").items() for node, names in hosts.items() for name in names}
                    options = local + [(each["name"], each["value"]) for each in ask("config dump")]

                    watched, expendable = set(), set()
                    # An early election alone lets Ceph replace an MDS earlier. So a node is left to Ceph if the successor of its MDS would not wait longer.
                    spared_nodes = set()
                    waits_longer = set(values_of("mds_reconnect_timeout", options)) == {RECONNECT_SECONDS}
                    for entry in (*mons_in(status), *osds_in(osd_map), *mdss_in(ask("fs dump")), *mgrs_in(ask("mgr dump"))):
                        node = nodes.get((entry.kind, entry.name))
                        if node is None:
                            continue
                        host, _, port = entry.addresses["addrvec"][0]["addr"].rpartition(":")
                        daemon = Daemon(entry.kind, entry.name, node, (host.strip("[]"), int(port)), entry.process, entry.up_from)
                        watched.add(daemon)
                        # Ceph chooses the successor, so all of them must be elsewhere
                        are_successors_elsewhere = all(nodes.get((entry.kind, name), node) != node for name in entry.successors)
                        if entry.is_replaceable and are_successors_elsewhere and timers_allow(entry.kind, options):
                            expendable.add(daemon)
                        if entry.kind == "mds" and entry.has_any_standby and not waits_longer:
                            spared_nodes.add(node)
                    return Maps(frozenset(watched), frozenset(expendable)).sparing(spared_nodes)


                def forbids_acts(osd_map: Json) -> bool:
                    """Whether a user has paused the clients, or has set `nodown` anywhere. The command `osd down` would ignore that flag."""
                    flags = [
                        osd_map["flags_set"],
                        *(osd["state"] for osd in osd_map["osds"]),
                        *osd_map["crush_node_flags"].values(),
                        *osd_map["device_class_flags"].values(),
                    ]
                    return any({"nodown", "pauserd", "pausewr"} & set(each) for each in flags)


                def values_of(option: str, options: Options) -> list[float]:
                    return [float(value) for name, value in options if name == option]


                def timers_allow(kind: str, options: Options) -> bool:
                    """Whether the options, of whichever section, allow giving up on a daemon of this kind early."""
                    if any(value > usual for name, usual in USUAL_TIMERS[kind].items() for value in values_of(name, options)):
                        return False
                    # Ceph's default is 60 s
                    return kind != "mds" or max(values_of("mds_beacon_mon_down_grace", options), default=60) <= MON_DOWN_GRACE


                class Entry(NamedTuple):
                    """A daemon in its map."""

                    kind: str
                    name: str
                    addresses: Json
                    process: int = 0
                    up_from: int = 0
                    is_replaceable: bool = True
                    # the names of the standbys that may take its place
                    successors: tuple[str, ...] = ()
                    # as a last resort, Ceph takes the standby MDS of another file system
                    has_any_standby: bool = False


                def mons_in(status: Json) -> Iterator[Entry]:
                    quorum = quorum_of(status)
                    for mon in status["monmap"]["mons"]:
                        if mon["name"] in quorum.members and mon["name"] != quorum.own:
                            yield Entry("mon", mon["name"], mon["public_addrs"])


                def osds_in(osd_map: Json) -> Iterator[Entry]:
                    for osd in osd_map["osds"]:
                        if osd["up"]:
                            # an OSD that was wrongly marked down keeps the nonce of this address
                            yield Entry("osd", str(osd["osd"]), osd["public_addrs"], osd["public_addrs"]["addrvec"][0]["nonce"], osd["up_from"])


                def mdss_in(fs_map: Json) -> Iterator[Entry]:
                    for fs in fs_map["filesystems"]:
                        infos = fs["mdsmap"]["info"].values()
                        for info in infos:
                            if info["state"] != "up:active":
                                continue
                            # in the order in which Ceph looks for a successor
                            successors = (
                                [each for each in infos if each["state"] == "up:standby-replay" and each["rank"] == info["rank"]]
                                or [each for each in fs_map["standbys"] if each["join_fscid"] == fs["id"]]
                                or [each for each in fs_map["standbys"] if each["join_fscid"] == -1]
                            )
                            is_frozen = any(each["flags"] & MDS_FROZEN for each in (info, *successors))
                            is_replaceable = bool(successors) and fs["mdsmap"]["flags_state"]["joinable"] and not is_frozen
                            names = tuple(each["name"] for each in successors)
                            yield Entry("mds", info["name"], info["addrs"], info["gid"], 0, is_replaceable, names, bool(successors or fs_map["standbys"]))


                def mgrs_in(mgr_map: Json) -> Iterator[Entry]:
                    if mgr_map["available"]:
                        standbys = tuple(each["name"] for each in mgr_map["standbys"])
                        yield Entry("mgr", mgr_map["active_name"], mgr_map["active_addrs"], mgr_map["active_gid"], 0, bool(standbys), standbys)
                ''',
                })
            - name: WITNESS_REST
              value: /var/lib/ceph/witness-rest
          ports:
            - name: tcp-msgr2
              containerPort: 3300
              protocol: TCP
          workingDir: /var/log/ceph
          terminationMessagePath: /tmp/termination-log
          terminationMessagePolicy: FallbackToLogsOnError
          securityContext:
            privileged: false
            readOnlyRootFilesystem: false
            capabilities:
              drop:
                - NET_RAW
            allowPrivilegeEscalation: false
            seccompProfile:
              type: RuntimeDefault
          volumeMounts:
            - name: rook-config-override
              mountPath: /etc/ceph
              readOnly: true
            - name: rook-ceph-log
              mountPath: /var/log/ceph
            - name: rook-ceph-crash
              mountPath: /var/lib/ceph/crash
            - name: ceph-daemons-sock-dir
              mountPath: /run/ceph
            - name: rook-ceph-mons-keyring
              mountPath: /etc/ceph/keyring-store/
              readOnly: true
            - name: ceph-daemon-data
              mountPath: /var/lib/ceph/mon/ceph-a
            - name: witness-rest
              mountPath: /var/lib/ceph/witness-rest
              readOnly: true
          resources:
            requests:
              cpu: 100m
              memory: 2Gi
            limits:
              memory: 2Gi
          startupProbe:
            exec:
              command:
                - python3
                - -E
                - -S
                - -c
                - <await-start.py>
                - /run/ceph/ceph-mon.a.asok
                - mon_status
                - "10"
                - leader
                - peon
            timeoutSeconds: 20
            successThreshold: 1
            periodSeconds: 1
            failureThreshold: 7
      volumes:
        - name: rook-config-override
          projected:
            defaultMode: 292
            sources:
              - configMap:
                  name: rook-config-override
                  items:
                    - key: config
                      path: ceph.conf
                      mode: 292
        - name: rook-ceph-log
          hostPath:
            path: /var/lib/rook/rook-ceph/log
            type: DirectoryOrCreate
        - name: rook-ceph-crash
          hostPath:
            path: /var/lib/rook/rook-ceph/crash
            type: DirectoryOrCreate
        - name: ceph-daemons-sock-dir
          hostPath:
            path: /var/lib/rook/exporter
            type: DirectoryOrCreate
        - name: rook-ceph-mons-keyring
          secret:
            secretName: rook-ceph-mons-keyring
            defaultMode: 292
        - name: ceph-daemon-data
          hostPath:
            path: /var/lib/rook/mon-a/data
            type: DirectoryOrCreate
        - name: witness-rest
          projected:
            defaultMode: 292
            sources:
              - configMap:
                  name: jackdaw-witness-rest
                  optional: true
                  items:
                    - key: reason
                      path: jackdaw-witness-rest
              - configMap:
                  name: jackdaw-shutdown
                  optional: true
                  items:
                    - key: phase
                      path: jackdaw-shutdown
      priorityClassName: ceph
