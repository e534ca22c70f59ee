/** The part of docs/reference/settings.md about Ceph's options that the operator sets. */
export function defaultsSection(): string {
  return `## Defaults for logs, open files and the allocator

The operator changes a few of Ceph's default settings. Your own [settings](../operate/settings.md) override them.

| The operator's default | How to change it |
| --- | --- |
| The mons print a message from Ceph's cluster log only if its level is \`info\` or higher. Ceph versions older than 18.2.5 ignore this default, and print all levels. Versions 19.2.0 to 19.2.2 also ignore this default. | Set \`mon_cluster_log_level\` in \`cephConfig.mon\`. |
| The metrics exporters use the log level 0. | Set \`debug_ceph_exporter\` in \`cephConfig.global\`. |
| Each daemon may open up to 1,048,576 files. | To allow fewer files, reduce the hard limit for open files in your container runtime. |
| In each OSD, the memory allocator may use up to 128 MiB for its thread caches. | In \`annotations.osd\` of the CephCluster, add the annotation \`TCMALLOC_MAX_TOTAL_THREAD_CACHE_BYTES\`. Its value is a number of bytes. Adding the annotation restarts the OSDs. |

The option \`auth_allow_insecure_global_id_reclaim\` lets very old Ceph clients connect in an insecure way. If no client needs this option, the operator sets it to \`false\` in the section \`mon\` of Ceph's configuration. To use your own value, set the option in \`cephConfig.mon\`.

## The operator's defaults for Ceph's timers

When a daemon stops or a node dies, [reads and writes pause](../start/performance.md#what-applications-feel) until Ceph has noticed the failure. The operator sets the following options to shorten that pause.

| Section | Option | The operator's value | Ceph's default | What the option shortens | In clusters with more than 100 OSDs |
| --- | --- | --- | --- | --- | --- |
| \`mon\` | \`paxos_propose_interval\` | 0.125 s | 1 s | The time until the mons publish new cluster maps, which tell clients which daemons are running | not set |
| \`osd\` | \`osd_heartbeat_interval\` | 2 s | 6 s | The time until a dead OSD misses a heartbeat | not set |
| \`osd\` | \`osd_mon_report_interval\` | 1 s | 5 s | The time until other OSDs report a dead OSD | not set |
| \`osd\`, \`mgr\` | \`mon_client_ping_interval\`, \`mon_client_ping_timeout\` | 3 s, 12 s | 10 s, 30 s | The time that an OSD or a mgr waits for a dead mon | not set |
| \`mds\` | \`mon_client_ping_interval\`, \`mon_client_ping_timeout\` | 3 s, 12 s | 10 s, 30 s | The time that an MDS waits for a dead mon | set |
| \`mds\` | \`mds_replay_interval\` | 0.25 s | 1 s | The time until an MDS in standby-replay takes over. That MDS sends the OSDs 12 instead of 3 requests a second | set |
| \`mon\` | \`mds_beacon_mon_down_grace\` | 15 s | 60 s | The time until a dead MDS is replaced while a mon is also down | set |
| \`mon\` | \`mon_mgr_beacon_grace\` | 15 s | 30 s | The time until a dead mgr is replaced | not set |

In a cluster with [witnesses](../operate/node-loss.md), the operator also sets the following options.

| Section | Option | The operator's value | Ceph's default | Why | Not set if you have set |
| --- | --- | --- | --- | --- | --- |
| \`osd\`, \`mds\`, \`mgr\`, \`client\` | \`mon_client_ping_interval\`, \`mon_client_ping_timeout\` | 1 s, 4 s | 10 s, 30 s | A daemon or a client has left a dead mon when the early election ends | one of the two, or \`mon_client_hunt_interval\` or its multiples |
| \`osd\` | \`osd_pool_default_read_lease_ratio\` | 0.4 | 0.8 | A PG waits at most 8 s for the read lease of a dead OSD. The operator sets this only if all OSDs have the device class \`ssd\` or \`nvme\` | \`osd_heartbeat_grace\` |
| \`mds\` | \`mds_reconnect_timeout\` | 75 s | 45 s | An earlier failover does not evict clients earlier | \`mds_beacon_grace\` below 15 s |

Wherever the operator sets the pings, it also sets \`mon_client_hunt_interval_max_multiple\`: to 3 with the timeout of 12 s, and to 1 with a shorter timeout, even if you have set that timeout. Ceph's default is 10. If you choose your own values, keep the timeout above this multiple times \`mon_client_hunt_interval\`, which is 3 s. Otherwise a daemon that has lost its mon once may never stop reconnecting.

Each mon starts with an \`ms_connection_idle_timeout\` of 30 s, and returns to Ceph's 900 s after a minute, once it is in the quorum. The connections that it has made until then keep the short timeout.
This lets another mon [rejoin the quorum after a loss of power](../troubleshoot/dead-nodes.md#the-mons-hold-elections-after-a-node-has-returned). If you set this option for the mons, your value replaces both.

To use your own value, set the option in \`cephConfig\`. Avoid setting the option directly in Ceph, because Ceph does not record who set a value. If your value is the same as the operator's value in a table, the operator assumes that it set the value itself, and may remove the value later.

Some of these options work only together, as a group. If a value in your \`cephConfig\` conflicts with one option of a group, the operator also removes its defaults for the other options of that group.
`;
}
