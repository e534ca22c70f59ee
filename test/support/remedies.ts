/**
 * A `ceph` or `rbd` command that a page has in a sentence or table, and how
 * `test/e2e/long/remedies.test.ts` runs it in the toolbox.
 */
export interface Remedy {
  /** As the page has it, with its placeholders. */
  readonly command: string;
  /** Shell commands that create the situation. */
  readonly before?: string;
  /** Arguments that the page leaves to the reader. */
  readonly rest?: string;
  /** A shell command that shows the effect, if the command itself prints none. */
  readonly after?: string;
  /** What `after` prints, or else the command; on standard output or standard error. */
  readonly prints: RegExp;
}

const crash = {
  crash_id: "example",
  timestamp: "2099-01-01T00:00:00.000000Z",
  entity_name: "osd.0",
  backtrace: [],
};

/** What the reader puts in. */
export const remedyPlaceholders = {
  " ID": " example",
  "<uuid>": "example",
  DEVICE: "disk",
  FILESYSTEM: "myfs",
  PG: "1.0",
  NEW: "0.25",
  FLAG: "noin",
  NODE: "node3",
  mirrored: "images",
  "NAME compact": "mon.a compact",
  "tell NAME": "tell mds.myfs:0",
};

const inspection: readonly Remedy[] = [
  { command: "ceph status", prints: /3 osds: 3 up/ },
  { command: "ceph health detail", prints: /HEALTH_/ },
  { command: "ceph versions", prints: /"overall"/ },
  { command: "ceph config dump", prints: /mon_data_avail_warn/ },
  { command: "ceph config-key ls", before: "ceph config-key set example 1", prints: /"example"/ },
  {
    command: "ceph config-key rm",
    rest: "example",
    after: "ceph config-key ls | grep -c '\"example\"' || true",
    prints: /^0$/m,
  },
  { command: "ceph time-sync-status", prints: /"timechecks"/ },
  {
    command: "ceph balancer on",
    before: "ceph balancer off",
    after: "ceph balancer status",
    prints: /"active": true/,
  },
  { command: "ceph balancer status", prints: /"active": true/ },
  {
    command: "ceph crash ls-new",
    before: `echo '${JSON.stringify(crash)}' | ceph crash post -i -`,
    prints: /example +osd\.0/,
  },
  { command: "ceph crash info ID", prints: /"entity_name": "osd\.0"/ },
  { command: "ceph crash archive-all", after: "ceph crash info example", prints: /"archived"/ },
  // loop devices have no SMART data, so Ceph gives none of them a life expectancy
  {
    command: "ceph device ls",
    before: "ceph device set-life-expectancy disk 2099-01-01 2099-02-01",
    prints: /^disk /m,
  },
  { command: "ceph device info DEVICE", prints: /life_expectancy 2099/ },
  { command: "ceph device ls-lights", prints: /"fault"/ },
  { command: "ceph telemetry off", prints: /nothing to turn off/ },
  { command: "ceph mon enable-msgr2", after: "ceph mon dump", prints: /v2:/ },
  { command: "ceph df detail", prints: /QUOTA BYTES/ },
  { command: "ceph osd df", prints: /%USE/ },
  { command: "ceph osd df tree", prints: /host node2/ },
  {
    command: "ceph pg ls laggy",
    after: "ceph pg ls laggy --format json",
    prints: /"pg_ready":true/,
  },
  { command: "ceph pg repeer PG", after: "ceph pg 1.0 query", prints: /"state": "active/ },
  { command: "ceph osd pool ls detail", prints: /'images' replicated size 3/ },
  { command: "ceph mon dump", prints: /mon\.a/ },
  { command: "ceph osd dump", prints: /nearfull_ratio/ },
  { command: "ceph osd tree", prints: /host node2/ },
  { command: "ceph osd pool autoscale-status", prints: /^images /m },
  { command: "ceph pg PG query", prints: /"recovery_state"/ },
  { command: "ceph pg PG list_unfound", prints: /"num_unfound": 0/ },
  { command: "ceph pg dump_stuck inactive", prints: /^ok$/m },
  { command: "ceph pg deep-scrub PG", prints: /instructing pg 1\.0 .* to deep-scrub/ },
  { command: "ceph pg repair PG", prints: /instructing pg 1\.0 .* to repair/ },
];

const pools: readonly Remedy[] = [
  { command: "ceph osd pool set", rest: "images noscrub true", prints: /noscrub to true/ },
  {
    command: "ceph osd pool application enable",
    rest: "images rbd",
    prints: /enabled application 'rbd'/,
  },
  { command: "ceph rbd task list", prints: /^\[\]$/m },
  {
    command: "rbd trash rm --force",
    before: "rbd create --size 1 images/old && rbd trash mv --expires-at 2099-01-01 images/old",
    rest: "images/$(rbd trash ls images | cut -d ' ' -f 1)",
    prints: /100% complete/,
  },
  {
    command: "rbd ls mirrored",
    before: "rbd create --size 1 images/NAME-older-TIME",
    prints: /^NAME-older-TIME$/m,
  },
  {
    command: "rbd rm mirrored/NAME-older-TIME",
    after: "rbd ls images | grep -c older || true",
    prints: /^0$/m,
  },
  {
    command: "rbd namespace remove",
    before: "rbd namespace create images/old",
    rest: "images/old",
    after: "rbd namespace ls images --format json",
    prints: /^\[\]$/m,
  },
];

const isActive = "until ceph fs get myfs | grep -q up:active; do sleep 1; done; ceph fs get myfs";

const filesystems: readonly Remedy[] = [
  {
    command: "ceph fs set myfs refuse_standby_for_another_fs false",
    before: "ceph fs set myfs refuse_standby_for_another_fs true",
    after: "ceph fs get myfs -f json",
    prints: /"refuse_standby_for_another_fs":false/,
  },
  {
    command: "ceph fs set myfs refuse_client_session false",
    before: "ceph fs set myfs refuse_client_session true",
    after: "ceph fs get myfs -f json",
    prints: /"refuse_client_session":false/,
  },
  { command: "ceph fs status", prints: /active\S* +myfs-/ },
  { command: "ceph mds metadata", prints: /"name": "myfs-a"/ },
  { command: "ceph tell mds.FILESYSTEM:0 damage ls", prints: /^\[\]$/m },
  { command: "ceph fs dump", prints: /^fs_name\smyfs$/m },
  { command: "ceph tell NAME status", prints: /"state": "up:active"/ },
  { command: "ceph tell NAME ops", prints: /"num_ops"/ },
  { command: "ceph tell NAME objecter_requests", prints: /"linger_ops"/ },
  {
    command: "ceph fs clone cancel",
    before: `ceph config set mgr mgr/volumes/snapshot_clone_delay 20
      ceph fs subvolume create myfs first
      ceph fs subvolume snapshot create myfs first today
      ceph fs subvolume snapshot clone myfs first today second`,
    rest: "myfs second",
    after: "ceph fs clone status myfs second",
    prints: /"canceled"/,
  },
  {
    command: "ceph fs set myfs max_mds 1 --yes-i-really-mean-it",
    before: "ceph fs set myfs max_mds 2",
    after: "ceph fs get myfs",
    prints: /max_mds\s1/,
  },
  { command: "ceph fs fail myfs", prints: /marked not joinable/ },
  { command: "ceph fs set myfs joinable true", after: isActive, prints: /up:active/ },
  { command: "ceph fs set myfs down true", prints: /marked down/ },
  { command: "ceph fs set myfs down false", prints: /marked up/ },
];

const osdsAndKeys: readonly Remedy[] = [
  {
    command: "ceph osd safe-to-destroy",
    // Ceph answers only while all PGs are clean
    before: "ceph osd create && until ceph osd safe-to-destroy 3; do sleep 1; done",
    rest: "3",
    prints: /are safe to destroy/,
  },
  {
    command: "ceph osd crush rm",
    before: "ceph osd crush add osd.3 0 host=node1",
    rest: "osd.3",
    prints: /removed item id 3/,
  },
  { command: "ceph osd rm", rest: "3", prints: /removed osd\.3/ },
  {
    command: "ceph osd set-full-ratio 0.96",
    after: "ceph osd dump",
    prints: /^full_ratio 0\.96$/m,
  },
  { command: "ceph osd set pause", prints: /pauserd,pausewr is set/ },
  { command: "ceph osd unset pause", prints: /pauserd,pausewr is unset/ },
  { command: "ceph osd unset FLAG", before: "ceph osd set noin", prints: /noin is unset/ },
  {
    command: "ceph osd unset-group FLAG NODE",
    before: "ceph osd set-group noin node3",
    after: "ceph osd dump --format json",
    prints: /"crush_node_flags":\{\}/,
  },
  { command: "ceph tell NAME compact", prints: /compacted/ },
  { command: "ceph osd set noout", prints: /noout is set/ },
  { command: "ceph osd add-noout osd.1", after: "ceph osd dump", prints: /^osd\.1 .*noout/m },
  {
    command: "ceph osd set-group noout node1",
    after: "ceph health detail",
    prints: /host node1 has flags noout/,
  },
  {
    command: "ceph osd unset-group noout node2",
    before: "ceph osd set-group noout node2",
    after: "ceph osd dump --format json",
    prints: /"crush_node_flags":\{"node1":\["noout"\]\}/,
  },
  { command: "ceph osd crush reweight osd.1 NEW", prints: /'osd\.1' to 0\.25/ },
  {
    command: "ceph osd crush move node2 root=default zone=b",
    after: "ceph osd tree",
    prints: /zone b\s.*\n.*host node2/,
  },
  { command: "ceph osd down 1", before: "ceph osd set noup", prints: /marked down osd\.1/ },
  { command: "ceph osd tree down", prints: /osd\.1 +down/ },
  {
    command: "ceph auth rm osd.1",
    after: "! ceph auth get osd.1",
    prints: /failed to find osd\.1/,
  },
  {
    command: "ceph auth rm client.csi-rbd-node",
    before: "ceph auth get-or-create client.csi-rbd-node",
    after: "! ceph auth get client.csi-rbd-node",
    prints: /failed to find client\.csi-rbd-node/,
  },
  {
    command: "ceph auth get-or-create client.osd-lockbox.<uuid>",
    prints: /\[client\.osd-lockbox\.example\]/,
  },
  { command: "ceph osd destroy 1 --force", prints: /destroyed osd\.1/ },
  {
    command: "ceph auth rotate --key-type=aes256k client.x",
    before: "ceph auth get-or-create client.x",
    prints: /\[client\.x\]/,
  },
  { command: "ceph auth rotate osd.0", prints: /\[osd\.0\]/ },
  {
    command: "ceph mgr fail",
    before: "ceph mgr stat >/tmp/mgr",
    after: "ceph mgr stat | cmp - /tmp/mgr || true",
    prints: /differ/,
  },
];

/** In the order in which they run: the last ones damage the cluster. */
export const remedies: readonly Remedy[] = [
  ...inspection,
  ...pools,
  ...filesystems,
  ...osdsAndKeys,
];

/** The command that runs in the Pod of a daemon, not in the toolbox. */
export const daemonRemedy = "ceph daemon NAME ops";
