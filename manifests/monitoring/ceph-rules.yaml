# Alerts about Ceph, for the Prometheus Operator. docs/reference/alerts.md lists them. One object covers all Ceph clusters.
# Names and labels are those of Rook's alerts, so silences and routes for them continue to work.
# `make manifests` writes the descriptions of the alerts about health checks, from the table in src/cli/diagnosis/health-checks.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: prometheus-ceph-rules
  namespace: rook-ceph
  labels:
    prometheus: rook-prometheus
    role: alert-rules
spec:
  # Most expressions aggregate the metrics of the mgr, because their labels contain its Pod, which changes when another mgr becomes active.
  # All keep the label `namespace`, because an AlertmanagerConfig gets only the alerts of its own namespace.
  groups:
    - name: cluster health
      rules:
        - alert: CephHealthError
          expr: max by (cluster, namespace) (ceph_health_status) == 2
          for: 5m
          labels:
            severity: critical
            type: ceph_default
            oid: 1.3.6.1.4.1.50495.1.2.1.2.1
          annotations:
            summary: Ceph cluster {{ $labels.cluster }} is in HEALTH_ERR
            description: Data may be unavailable or at risk. Run `ceph health detail`, and fix the errors that it lists.
        - alert: CephHealthWarning
          expr: max by (cluster, namespace) (ceph_health_status) == 1
          for: 15m
          labels:
            severity: warning
            type: ceph_default
          annotations:
            summary: Ceph cluster {{ $labels.cluster }} is in HEALTH_WARN
            description: Run `ceph health detail`, and fix what it lists. To accept a warning permanently, add its code to `healthCheck.muteHealthWarning` of the CephCluster.

    - name: mon
      rules:
        - alert: CephMonDownQuorumAtRisk
          expr: |-
            (
              sum by (cluster, namespace) (max by (cluster, namespace, ceph_daemon) (ceph_mon_quorum_status))
              <= floor(count by (cluster, namespace) (max by (cluster, namespace, ceph_daemon) (ceph_mon_quorum_status)) / 2) + 1
            )
            and (min by (cluster, namespace) (max by (cluster, namespace, ceph_daemon) (ceph_mon_quorum_status)) == 0)
          for: 5m
          labels:
            severity: critical
            type: ceph_default
            oid: 1.3.6.1.4.1.50495.1.2.1.3.1
          annotations:
            summary: Ceph cluster {{ $labels.cluster }} stops working if it loses one more mon
            description: The mons that are left are the smallest possible majority. Do not stop or drain any node with a mon. The message of the CephCluster names the mon that is down, and says when the operator replaces it.
        - alert: CephMonDown
          expr: max by (cluster, namespace, ceph_daemon) (ceph_mon_quorum_status) == 0
          for: 5m
          labels:
            severity: warning
            type: ceph_default
          annotations:
            summary: "{{ $labels.ceph_daemon }} of Ceph cluster {{ $labels.cluster }} is not in quorum"
            description: A mon is out of quorum; clients work while most mons are in it. The message of the CephCluster says why. Stop no other node with a mon; after 10 minutes the operator replaces this one, if another node can take it. `jackdaw status` shows the details.
        - alert: CephMonDiskspaceCritical
          expr: max by (cluster, namespace) (ceph_health_detail{name="MON_DISK_CRIT"}) == 1
          for: 1m
          labels:
            severity: critical
            type: ceph_default
            oid: 1.3.6.1.4.1.50495.1.2.1.3.2
          annotations:
            summary: A mon of Ceph cluster {{ $labels.cluster }} has almost no disk space left
            description: A mon stops when so little space is left, and without most mons all clients stop. Free space on the file system of `dataDirHostPath` on the mon's node, such as unused images and old logs, or enlarge it or the mon's PVC; delete nothing in that directory. `jackdaw status` shows the details.
        - alert: CephMonDiskspaceLow
          expr: max by (cluster, namespace) (ceph_health_detail{name="MON_DISK_LOW"}) == 1
          for: 5m
          labels:
            severity: warning
            type: ceph_default
          annotations:
            summary: A mon of Ceph cluster {{ $labels.cluster }} has little disk space left
            description: The disk with a mon's store fills up; the mon stops when 5% are left. Free space on the file system of `dataDirHostPath` on the mon's node, such as unused images and old logs, or enlarge it or the mon's PVC; delete nothing in that directory. If the disk is large and its use is steady, set `cephConfig.mon.mon_data_avail_warn` of the CephCluster to "10". If more than 30% are left, a user has raised that percentage; a value in the ConfigMap `rook-config-override` wins over the spec. `jackdaw status` shows the details.
        - alert: CephMonClockSkew
          expr: max by (cluster, namespace) (ceph_health_detail{name="MON_CLOCK_SKEW"}) == 1
          for: 5m
          labels:
            severity: warning
            type: ceph_default
          annotations:
            summary: The clocks of the mons of Ceph cluster {{ $labels.cluster }} differ
            description: "The clocks of the mons' nodes differ; with a larger difference, the mons lose their quorum and refuse logins. Let all nodes use the same time servers (NTP, chrony); Ceph may need 5 minutes to notice: `ceph time-sync-status`. `jackdaw status` shows the details."

    - name: osd
      rules:
        - alert: CephOSDDownHigh
          expr: |-
            100 * (1 - avg by (cluster, namespace) (max by (cluster, namespace, ceph_daemon) (ceph_osd_up))) >= 10
            and count by (cluster, namespace) (max by (cluster, namespace, ceph_daemon) (ceph_osd_up) == 0) > 1
          for: 5m
          labels:
            severity: critical
            type: ceph_default
            oid: 1.3.6.1.4.1.50495.1.2.1.4.1
          annotations:
            summary: '{{ printf "%.0f" $value }}% of the OSDs of Ceph cluster {{ $labels.cluster }} are down'
            description: Several OSDs are down, so the last replicas of some data may be unavailable. Check nodes, network and power first. `ceph osd tree down` lists the OSDs, and the message of the CephCluster says why they are down.
        - alert: CephOSDHostDown
          expr: max by (cluster, namespace) (ceph_health_detail{name="OSD_HOST_DOWN"}) == 1
          for: 5m
          labels:
            severity: warning
            type: ceph_default
            oid: 1.3.6.1.4.1.50495.1.2.1.4.8
          annotations:
            summary: All OSDs of a node of Ceph cluster {{ $labels.cluster }} are down
            description: "The data of these OSDs is missing a replica, until they return or Ceph has copied it elsewhere. Bring back their nodes and disks; to list these OSDs: `ceph osd tree down`. The message of the CephCluster says why. If a disk is lost, replace one OSD at a time, with the annotation `osd.rook.io/replace` (docs/disks/replace.md). `jackdaw status` shows the details."
        - alert: CephOSDDown
          expr: max by (cluster, namespace, ceph_daemon) (ceph_osd_up) == 0
          for: 5m
          labels:
            severity: warning
            type: ceph_default
            oid: 1.3.6.1.4.1.50495.1.2.1.4.2
          annotations:
            summary: "{{ $labels.ceph_daemon }} of Ceph cluster {{ $labels.cluster }} is down"
            description: "The data of these OSDs is missing a replica, until they return or Ceph has copied it elsewhere. Bring back their nodes and disks; to list these OSDs: `ceph osd tree down`. The message of the CephCluster says why. If a disk is lost, replace one OSD at a time, with the annotation `osd.rook.io/replace` (docs/disks/replace.md). `jackdaw status` shows the details."
        - alert: CephOSDNearFull
          expr: max by (cluster, namespace) (ceph_health_detail{name="OSD_NEARFULL"}) == 1
          for: 5m
          labels:
            severity: warning
            type: ceph_default
            oid: 1.3.6.1.4.1.50495.1.2.1.4.3
          annotations:
            summary: An OSD of Ceph cluster {{ $labels.cluster }} is nearly full
            description: "One full OSD will stop all writes to its pools. Add disks or delete data (docs/disks/free-space.md); see the use of each OSD: `ceph osd df`. If only a few are full, check that the balancer is on: `ceph balancer status`. `jackdaw status` shows the details."
        - alert: CephOSDFull
          expr: max by (cluster, namespace) (ceph_health_detail{name="OSD_FULL"}) == 1
          for: 1m
          labels:
            severity: critical
            type: ceph_default
            oid: 1.3.6.1.4.1.50495.1.2.1.4.6
          annotations:
            summary: An OSD of Ceph cluster {{ $labels.cluster }} is full, and clients cannot write
            description: "Ceph blocks all writes to the pools that use a full OSD. Add disks or delete data (docs/disks/free-space.md); see the use of each OSD: `ceph osd df`. To be able to delete data, raise `storage.fullRatio` of the CephCluster slightly, and lower it afterwards. `jackdaw status` shows the details."
        - alert: CephOSDBackfillFull
          expr: max by (cluster, namespace) (ceph_health_detail{name="OSD_BACKFILLFULL"}) == 1
          for: 1m
          labels:
            severity: warning
            type: ceph_default
          annotations:
            summary: An OSD of Ceph cluster {{ $labels.cluster }} is too full to take data from other OSDs
            description: "Ceph moves no data to these OSDs, so it may be unable to restore the replicas of a lost disk. Add disks or delete data (docs/disks/free-space.md); see the use of each OSD: `ceph osd df`. `jackdaw status` shows the details."
        - alert: CephOSDTooManyRepairs
          expr: max by (cluster, namespace) (ceph_health_detail{name="OSD_TOO_MANY_REPAIRS"}) == 1
          for: 1m
          labels:
            severity: warning
            type: ceph_default
          annotations:
            summary: An OSD of Ceph cluster {{ $labels.cluster }} had to repair many read errors
            description: Ceph has repaired many unreadable objects from other replicas, so the disk is probably failing. Check the disk's SMART data, and the kernel log of its node. If it has errors, replace one OSD at a time, with the annotation `osd.rook.io/replace` (docs/disks/replace.md). `jackdaw status` shows the details.
        - alert: CephOSDTimeoutsPublicNetwork
          expr: max by (cluster, namespace) (ceph_health_detail{name="OSD_SLOW_PING_TIME_FRONT"}) == 1
          for: 1m
          labels:
            severity: warning
            type: ceph_default
          annotations:
            summary: OSDs of Ceph cluster {{ $labels.cluster }} respond slowly to heartbeats on the public network
            description: OSDs answer each other slowly, so clients are slow too; the warning can remain for 15 minutes after a restart. Check the network between these nodes for lost packets, overload and different MTUs, and the nodes for a lack of CPU. `jackdaw status` shows the details.
        - alert: CephOSDTimeoutsClusterNetwork
          expr: max by (cluster, namespace) (ceph_health_detail{name="OSD_SLOW_PING_TIME_BACK"}) == 1
          for: 1m
          labels:
            severity: warning
            type: ceph_default
          annotations:
            summary: OSDs of Ceph cluster {{ $labels.cluster }} respond slowly to heartbeats on the cluster network
            description: OSDs answer each other slowly, so clients are slow too; the warning can remain for 15 minutes after a restart. Check the network between these nodes for lost packets, overload and different MTUs, and the nodes for a lack of CPU. `jackdaw status` shows the details.
        - alert: CephOSDInternalDiskSizeMismatch
          expr: max by (cluster, namespace) (ceph_health_detail{name="BLUESTORE_DISK_SIZE_MISMATCH"}) == 1
          for: 1m
          labels:
            severity: warning
            type: ceph_default
          annotations:
            summary: An OSD of Ceph cluster {{ $labels.cluster }} has a disk of another size than its metadata says
            description: The disk has another size than the OSD has recorded, so the OSD may crash. While all other OSDs are up, replace one OSD at a time, with the annotation `osd.rook.io/replace` (docs/disks/replace.md). `jackdaw status` shows the details.
        - alert: CephDeviceFailurePredicted
          expr: max by (cluster, namespace) (ceph_health_detail{name="DEVICE_HEALTH"}) == 1
          for: 1m
          labels:
            severity: warning
            type: ceph_default
          annotations:
            summary: Ceph cluster {{ $labels.cluster }} expects a disk to fail soon
            description: "Ceph expects a disk to fail soon. See when; `ceph device info DEVICE` has the details: `ceph device ls`. Before then, replace one OSD at a time, with the annotation `osd.rook.io/replace` (docs/disks/replace.md). `jackdaw status` shows the details."
        - alert: CephDeviceFailurePredictionTooHigh
          expr: max by (cluster, namespace) (ceph_health_detail{name="DEVICE_HEALTH_TOOMANY"}) == 1
          for: 1m
          labels:
            severity: critical
            type: ceph_default
            oid: 1.3.6.1.4.1.50495.1.2.1.4.7
          annotations:
            summary: Ceph cluster {{ $labels.cluster }} expects so many disks to fail that it cannot empty all of them
            description: "Ceph expects so many disks to fail that it cannot empty all of them. Add disks first; see which ones fail: `ceph device ls`. Then, replace one OSD at a time, with the annotation `osd.rook.io/replace` (docs/disks/replace.md). `jackdaw status` shows the details."
        - alert: CephDeviceFailureRelocationIncomplete
          expr: max by (cluster, namespace) (ceph_health_detail{name="DEVICE_HEALTH_IN_USE"}) == 1
          for: 1m
          labels:
            severity: warning
            type: ceph_default
          annotations:
            summary: Ceph cluster {{ $labels.cluster }} cannot move all data away from a disk that it expects to fail
            description: "Ceph has marked the OSD of a failing disk out, but the OSD still has data. Add disks or delete data (docs/disks/free-space.md); see the use of each OSD: `ceph osd df`. Keep the disk until `ceph osd safe-to-destroy` allows its removal. `jackdaw status` shows the details."
        - alert: CephOSDFlapping
          expr: max by (cluster, namespace, ceph_daemon) (resets(ceph_osd_up[30m])) >= 3
          labels:
            severity: warning
            type: ceph_default
            oid: 1.3.6.1.4.1.50495.1.2.1.4.4
          annotations:
            summary: "{{ $labels.ceph_daemon }} of Ceph cluster {{ $labels.cluster }} went down {{ $value }} times within 30 minutes"
            description: Its Pod restarts again and again, or other OSDs do not reach it. Check the Pod's restarts and its log, then the network of its node.
        - alert: CephOSDReadErrors
          expr: max by (cluster, namespace) (ceph_health_detail{name="BLUESTORE_SPURIOUS_READ_ERRORS"}) == 1
          for: 1m
          labels:
            severity: warning
            type: ceph_default
          annotations:
            summary: An OSD of Ceph cluster {{ $labels.cluster }} reads wrong data at the first attempt
            description: A read was wrong, and right at the second attempt; no data is lost, but the disk, its controller or the memory may be faulty. Check the disk's SMART data, and the kernel log of its node. `jackdaw status` shows the details.
        # Ceph reports 0 for an OSD that has finished no write, so zeros are left out.
        - record: ceph_daemon:commit_latency_ms:median5m
          expr: |-
            group by (cluster, namespace, ceph_daemon, device_class) (ceph_osd_metadata)
            * on (cluster, namespace, ceph_daemon) group_left ()
            quantile_over_time(0.5, max by (cluster, namespace, ceph_daemon) (ceph_osd_commit_latency_ms > 0)[5m:15s])
            and on (cluster, namespace, ceph_daemon) ceph_osd_up == 1
        # The rule of `jackdaw status`. An OSD is slow if
        # 1. it reaches the limit of its device class,
        # 2. it takes ten times the lower median of the other OSDs, which is the last value before the middle of the class, and
        # 3. some OSD of the class is below the limit.
        # `quantile` rounds when it interpolates between equal values; 1e-6 makes up for that.
        - alert: CephOSDDiskSlow
          expr: |-
            (ceph_daemon:commit_latency_ms:median5m{device_class=~"ssd|nvme"} >= 100 or ceph_daemon:commit_latency_ms:median5m >= 300)
            >= on (cluster, namespace, device_class) group_left ()
            10 * max by (cluster, namespace, device_class) (
              ceph_daemon:commit_latency_ms:median5m
              <= on (cluster, namespace, device_class) group_left ()
              quantile by (cluster, namespace, device_class) (0.49999, ceph_daemon:commit_latency_ms:median5m) + 1e-6
            )
            and on (cluster, namespace, device_class)
            (ceph_daemon:commit_latency_ms:median5m < 100 or ceph_daemon:commit_latency_ms:median5m{device_class!~"ssd|nvme"} < 300)
          for: 15m
          labels:
            severity: warning
            type: ceph_default
          annotations:
            summary: '{{ $labels.ceph_daemon }} of Ceph cluster {{ $labels.cluster }} takes {{ printf "%.0f" $value }} ms for a write, far longer than other OSDs'
            description: One slow disk delays every write that has a replica on it. `jackdaw status` names its node, device and serial number. Check the load of that node, the OSD's CPU limit, and the disk's SMART data and write cache before you replace it (docs/troubleshoot/slow.md).
        - alert: CephPGImbalance
          expr: |-
            abs(
              max by (cluster, namespace, ceph_daemon) (ceph_osd_numpg > 0)
              * on (cluster, namespace, ceph_daemon) group_left (device_class) max by (cluster, namespace, ceph_daemon, device_class) (ceph_osd_metadata)
              / on (cluster, namespace, device_class) group_left () avg by (cluster, namespace, device_class) (
                max by (cluster, namespace, ceph_daemon) (ceph_osd_numpg > 0)
                * on (cluster, namespace, ceph_daemon) group_left (device_class) max by (cluster, namespace, ceph_daemon, device_class) (ceph_osd_metadata)
              )
              - 1
            ) > 0.3
          for: 1h
          labels:
            severity: warning
            type: ceph_default
            oid: 1.3.6.1.4.1.50495.1.2.1.4.5
          annotations:
            summary: "{{ $labels.ceph_daemon }} of Ceph cluster {{ $labels.cluster }} has a very different number of PGs than other OSDs"
            description: Its number of PGs differs by more than 30% from the average of its device class, so some disks fill up earlier. Check that the balancer is on (`ceph balancer status`). Disks of different sizes in one class also cause this.

    - name: mds
      rules:
        - alert: CephFilesystemDamaged
          expr: max by (cluster, namespace) (ceph_health_detail{name="MDS_DAMAGE"}) == 1
          for: 1m
          labels:
            severity: critical
            type: ceph_default
            oid: 1.3.6.1.4.1.50495.1.2.1.5.1
          annotations:
            summary: Metadata of a file system in Ceph cluster {{ $labels.cluster }} is damaged
            description: "Metadata is damaged, so some files cannot be used; a damaged rank does not start at all. If the rank runs, list the damage: `ceph tell mds.FILESYSTEM:0 damage ls`. Check that all PGs are active and consistent, and back up what you can read. Then follow Ceph's page on disaster recovery of CephFS; its tools that reset the journal or tables lose data. `jackdaw status` shows the details."
        - alert: CephFilesystemOffline
          expr: max by (cluster, namespace) (ceph_health_detail{name="MDS_ALL_DOWN"}) == 1
          for: 1m
          labels:
            severity: critical
            type: ceph_default
            oid: 1.3.6.1.4.1.50495.1.2.1.5.3
          annotations:
            summary: A file system of Ceph cluster {{ $labels.cluster }} has no MDS, and its clients wait
            description: "No MDS serves a file system, so all its mounts hang. The message of the CephFilesystem says why. If they run, check that no user has failed it: `ceph fs dump`. `jackdaw status` shows the details."
        - alert: CephFilesystemDegraded
          expr: max by (cluster, namespace) (ceph_health_detail{name="FS_DEGRADED"}) == 1
          for: 5m
          labels:
            severity: critical
            type: ceph_default
            oid: 1.3.6.1.4.1.50495.1.2.1.5.4
          annotations:
            summary: A file system of Ceph cluster {{ $labels.cluster }} is degraded
            description: "An MDS is taking over a rank, whose directories hang until it is active. See the state of each MDS: `ceph fs status`. See whether it advances; a restart begins the replay again, and a reset of the journal loses data: `ceph tell NAME status`. Read its log: `kubectl logs POD -c mds`. If Kubernetes restarts it meanwhile, raise the memory in `metadataServer.resources` of the CephFilesystem, or disable its `livenessProbe` there. `jackdaw status` shows the details."
        - alert: CephFilesystemMDSRanksLow
          expr: max by (cluster, namespace) (ceph_health_detail{name="MDS_UP_LESS_THAN_MAX"}) == 1
          for: 5m
          labels:
            severity: warning
            type: ceph_default
          annotations:
            summary: A file system of Ceph cluster {{ $labels.cluster }} has fewer active MDSs than it should have
            description: "A file system has fewer active MDSs than requested, and is slower. If all its Pods run, compare `metadataServer.activeCount` of the CephFilesystem with Ceph's `max_mds`. See the state of each MDS: `ceph fs status`. `jackdaw status` shows the details."
        - alert: CephFilesystemInsufficientStandby
          expr: max by (cluster, namespace) (ceph_health_detail{name="MDS_INSUFFICIENT_STANDBY"}) == 1
          for: 5m
          labels:
            severity: warning
            type: ceph_default
          annotations:
            summary: A file system of Ceph cluster {{ $labels.cluster }} has too few standby MDSs
            description: "If an active MDS fails now, its file system hangs until Kubernetes has restarted it. If all its Pods run, set `metadataServer.activeStandby` of the CephFilesystem to true, or lower Ceph's `standby_count_wanted`. See the state of each MDS: `ceph fs status`. `jackdaw status` shows the details."
        - alert: CephFilesystemFailureNoStandby
          expr: max by (cluster, namespace) (ceph_health_detail{name="FS_WITH_FAILED_MDS"}) == 1
          for: 1m
          labels:
            severity: critical
            type: ceph_default
            oid: 1.3.6.1.4.1.50495.1.2.1.5.5
          annotations:
            summary: An MDS of Ceph cluster {{ $labels.cluster }} failed, and no standby can replace it
            description: "A rank has lost its MDS, and no standby can take it, so its directories hang. The message of the CephFilesystem says why. See the state of each MDS: `ceph fs status`. `jackdaw status` shows the details."
        - alert: CephFilesystemReadOnly
          expr: max by (cluster, namespace) (ceph_health_detail{name="MDS_READ_ONLY"}) == 1
          for: 1m
          labels:
            severity: critical
            type: ceph_default
            oid: 1.3.6.1.4.1.50495.1.2.1.5.2
          annotations:
            summary: A file system of Ceph cluster {{ $labels.cluster }} is read-only
            description: "An MDS could not write to its metadata pool, and refuses all changes until it restarts. Check that this pool is not full, and that its PGs are active and consistent: `ceph status`. Then restart the MDS: `kubectl delete pod POD`. `jackdaw status` shows the details."

    - name: rgw
      rules:
        - alert: CephRGWsDown
          expr: |
            (group by (cluster, namespace, ceph_daemon) (last_over_time(ceph_rgw_metadata[1h])) unless on (cluster, namespace, ceph_daemon) ceph_rgw_metadata)
              and on (cluster, namespace) ceph_health_status
          for: 5m
          labels:
            severity: critical
            type: ceph_default
          annotations:
            summary: No RGW {{ $labels.ceph_daemon }} runs in Ceph cluster {{ $labels.cluster }}
            description: The clients of its object store get no answer. `kubectl get cephobjectstore` says why. The alert ends after an hour, also if you deleted the store; JackdawObjectNotReady then takes over.

    - name: mgr
      rules:
        - alert: CephMgrModuleCrash
          expr: max by (cluster, namespace) (ceph_health_detail{name="RECENT_MGR_MODULE_CRASH"}) == 1
          for: 5m
          labels:
            severity: critical
            type: ceph_default
            oid: 1.3.6.1.4.1.50495.1.2.1.6.1
          annotations:
            summary: A module of the mgr of Ceph cluster {{ $labels.cluster }} crashed
            description: "A module of the mgr has crashed within two weeks; data is safe. List the crashes; `ceph crash info ID` shows one: `ceph crash ls-new`. When you have read them, end the warning: `ceph crash archive-all`. If it returns, disable the module in `mgr.modules` of the CephCluster; the module `rook` often causes it, and storage does not need it. `jackdaw status` shows the details."
        - alert: CephMgrPrometheusModuleInactive
          expr: |-
            max by (cluster, namespace) (up{job=~"rook-ceph-mgr(-external)?"}) == 0
            or max by (cluster, namespace) (increase(ceph_prometheus_collect_duration_seconds_count{method="get_health"}[5m])) == 0
          for: 2m
          labels:
            severity: critical
            type: ceph_default
            oid: 1.3.6.1.4.1.50495.1.2.1.6.2
          annotations:
            summary: Prometheus gets no new metrics from the mgr of Ceph cluster {{ $labels.cluster }}
            description: No other alert about this cluster works meanwhile, so run `ceph status` now. Either the mgr does not answer, or it repeats old values; Ceph 20 does this while PGs of an RBD pool are inactive. If Ceph is healthy, check the log of the mgr and the network policies.

    - name: pgs
      rules:
        - alert: CephPGsInactive
          expr: |-
            (
              max by (cluster, namespace, pool_id) (ceph_pg_total) - max by (cluster, namespace, pool_id) (ceph_pg_active) > 0
            )
            * on (cluster, namespace, pool_id) group_left (name) max by (cluster, namespace, pool_id, name) (ceph_pool_metadata)
          for: 5m
          labels:
            severity: critical
            type: ceph_default
            oid: 1.3.6.1.4.1.50495.1.2.1.7.1
          annotations:
            summary: "{{ $value }} PGs of pool {{ $labels.name }} in Ceph cluster {{ $labels.cluster }} are inactive"
            description: "Clients cannot read or write the data in these PGs. Bring back the OSDs that are down, and keep their disks; list the PGs: `ceph pg dump_stuck inactive`. See what one waits for: `ceph pg PG query`. `jackdaw status` shows the details."
        - alert: CephPGsUnclean
          expr: |-
            (
              max by (cluster, namespace, pool_id) (ceph_pg_total) - max by (cluster, namespace, pool_id) (ceph_pg_clean) > 0
            )
            * on (cluster, namespace, pool_id) group_left (name) max by (cluster, namespace, pool_id, name) (ceph_pool_metadata)
          for: 1h
          labels:
            severity: warning
            type: ceph_default
            oid: 1.3.6.1.4.1.50495.1.2.1.7.2
          annotations:
            summary: "{{ $value }} PGs of pool {{ $labels.name }} in Ceph cluster {{ $labels.cluster }} are not clean"
            description: Ceph has not restored or moved all replicas for an hour. This is normal after the loss or addition of large disks, while `ceph status` shows progress. Otherwise look for OSDs that are down or full.
        - alert: CephPGsDamaged
          expr: max by (cluster, namespace, name) (ceph_health_detail{name=~"PG_DAMAGED|OSD_SCRUB_ERRORS"}) == 1
          for: 5m
          labels:
            severity: critical
            type: ceph_default
            oid: 1.3.6.1.4.1.50495.1.2.1.7.4
          annotations:
            summary: Replicas of data in Ceph cluster {{ $labels.cluster }} differ ({{ $labels.name }})
            description: "A scrub has found replicas that are unreadable or differ. Where the scrub has marked the bad replica and the others agree, a repair is safe; it takes as long as a deep scrub: `ceph pg repair PG`. Where it has not, a repair may keep the wrong replica; back up the data, and compare the replicas: `rados list-inconsistent-obj PG`. Where Ceph lists no object, scrub again, and read the log of the PG's first OSD: `ceph pg deep-scrub PG`. Check the disk with the bad replica, and replace it if this happens again. `jackdaw status` shows the details."
        - alert: CephPGRecoveryAtRisk
          expr: max by (cluster, namespace) (ceph_health_detail{name="PG_RECOVERY_FULL"}) == 1
          for: 1m
          labels:
            severity: critical
            type: ceph_default
            oid: 1.3.6.1.4.1.50495.1.2.1.7.5
          annotations:
            summary: Ceph cluster {{ $labels.cluster }} has no space to restore missing replicas
            description: "Ceph cannot restore or move replicas, because the OSDs that should get them are too full. Add disks or delete data (docs/disks/free-space.md); see the use of each OSD: `ceph osd df`. `jackdaw status` shows the details."
        - alert: CephPGUnavailableBlockingIO
          expr: max by (cluster, namespace) (ceph_health_detail{name="PG_AVAILABILITY"}) == 1
          for: 1m
          labels:
            severity: critical
            type: ceph_default
            oid: 1.3.6.1.4.1.50495.1.2.1.7.3
          annotations:
            summary: Some data of Ceph cluster {{ $labels.cluster }} is unavailable, and its clients wait
            description: "Clients cannot read or write the data in these PGs. Bring back the OSDs that are down, and keep their disks; list the PGs: `ceph pg dump_stuck inactive`. See what one waits for: `ceph pg PG query`. `jackdaw status` shows the details."
        - alert: CephPGBackfillAtRisk
          expr: max by (cluster, namespace) (ceph_health_detail{name="PG_BACKFILL_FULL"}) == 1
          for: 1m
          labels:
            severity: critical
            type: ceph_default
            oid: 1.3.6.1.4.1.50495.1.2.1.7.6
          annotations:
            summary: Ceph cluster {{ $labels.cluster }} cannot move data, because OSDs are too full
            description: "Ceph cannot restore or move replicas, because the OSDs that should get them are too full. Add disks or delete data (docs/disks/free-space.md); see the use of each OSD: `ceph osd df`. `jackdaw status` shows the details."
        - alert: CephPGNotScrubbed
          expr: max by (cluster, namespace) (ceph_health_detail{name="PG_NOT_SCRUBBED"}) == 1
          for: 5m
          labels:
            severity: warning
            type: ceph_default
          annotations:
            summary: Ceph cluster {{ $labels.cluster }} is late with scrubs
            description: 'Scrubs are late, so damaged replicas remain unnoticed; Ceph scrubs only clean PGs. Remove the flags that stop them: `ceph osd unset FLAG`. Scrub a PG now: `ceph pg deep-scrub PG`. If the disks are too slow for one deep scrub a week, set `cephConfig.global.osd_deep_scrub_interval` of the CephCluster to "1209600". `jackdaw status` shows the details.'
        - alert: CephPGsHighPerOSD
          expr: max by (cluster, namespace) (ceph_health_detail{name="TOO_MANY_PGS"}) == 1
          for: 1m
          labels:
            severity: warning
            type: ceph_default
          annotations:
            summary: The OSDs of Ceph cluster {{ $labels.cluster }} have too many PGs
            description: "Many PGs cost memory and slow down recovery, and above the limit Ceph creates no more. Add disks, delete unused pools, or lower `pg_num` and `pg_num_min` in the pools' `parameters`; see the pools: `ceph osd pool autoscale-status`. If the OSDs have memory to spare, raise `cephConfig.global.mon_max_pg_per_osd` of the CephCluster. `jackdaw status` shows the details."
        - alert: CephPGNotDeepScrubbed
          expr: max by (cluster, namespace) (ceph_health_detail{name="PG_NOT_DEEP_SCRUBBED"}) == 1
          for: 5m
          labels:
            severity: warning
            type: ceph_default
          annotations:
            summary: Ceph cluster {{ $labels.cluster }} is late with deep scrubs
            description: 'Scrubs are late, so damaged replicas remain unnoticed; Ceph scrubs only clean PGs. Remove the flags that stop them: `ceph osd unset FLAG`. Scrub a PG now: `ceph pg deep-scrub PG`. If the disks are too slow for one deep scrub a week, set `cephConfig.global.osd_deep_scrub_interval` of the CephCluster to "1209600". `jackdaw status` shows the details.'

    # These need the node-exporter of Prometheus. They cover every node that it reports, also those without Ceph.
    - name: nodes
      rules:
        - alert: CephNodeRootFilesystemFull
          expr: 100 * node_filesystem_avail_bytes{mountpoint="/"} / node_filesystem_size_bytes{mountpoint="/"} < 5
          for: 5m
          labels:
            severity: critical
            type: ceph_default
            oid: 1.3.6.1.4.1.50495.1.2.1.8.1
          annotations:
            summary: 'The root file system of node {{ $labels.instance }} has only {{ printf "%.1f" $value }}% of its space left'
            description: Mons stop when the disk with their data is full, and Kubernetes evicts Pods. Enlarge the file system, or delete files outside `dataDirHostPath`.
        - alert: CephNodeNetworkPacketDrops
          expr: |-
            sum by (namespace, instance, device) (rate(node_network_receive_drop_total{device!="lo"}[5m]) + rate(node_network_transmit_drop_total{device!="lo"}[5m])) >= 10
            and
            sum by (namespace, instance, device) (rate(node_network_receive_drop_total{device!="lo"}[5m]) + rate(node_network_transmit_drop_total{device!="lo"}[5m]))
            / sum by (namespace, instance, device) (rate(node_network_receive_packets_total{device!="lo"}[5m]) + rate(node_network_transmit_packets_total{device!="lo"}[5m]))
            >= 0.005
          for: 5m
          labels:
            severity: warning
            type: ceph_default
            oid: 1.3.6.1.4.1.50495.1.2.1.8.2
          annotations:
            summary: 'Interface {{ $labels.device }} of node {{ $labels.instance }} drops {{ printf "%.0f" $value }} packets per second'
            description: Dropped packets slow down Ceph, and OSDs may report each other as down. Check the load of the interface, its ring buffers and the switch.
        - alert: CephNodeNetworkPacketErrors
          expr: |-
            sum by (namespace, instance, device) (rate(node_network_receive_errs_total{device!="lo"}[5m]) + rate(node_network_transmit_errs_total{device!="lo"}[5m])) >= 1
            and
            sum by (namespace, instance, device) (rate(node_network_receive_errs_total{device!="lo"}[5m]) + rate(node_network_transmit_errs_total{device!="lo"}[5m]))
            / sum by (namespace, instance, device) (rate(node_network_receive_packets_total{device!="lo"}[5m]) + rate(node_network_transmit_packets_total{device!="lo"}[5m]))
            >= 0.0001
          for: 5m
          labels:
            severity: warning
            type: ceph_default
            oid: 1.3.6.1.4.1.50495.1.2.1.8.3
          annotations:
            summary: 'Interface {{ $labels.device }} of node {{ $labels.instance }} has {{ printf "%.0f" $value }} packet errors per second'
            description: Check the cable, the transceiver and the port of the switch.
        - alert: CephNodeNetworkBondDegraded
          expr: node_bonding_slaves - node_bonding_active > 0
          for: 5m
          labels:
            severity: warning
            type: ceph_default
          annotations:
            summary: Bond {{ $labels.master }} of node {{ $labels.instance }} has lost {{ $value }} of its interfaces
            description: The node has less bandwidth, and may lose its network at the next failure. Check the cables and the ports of the switch.
        - alert: CephNodeDiskspaceWarning
          expr: predict_linear(node_filesystem_avail_bytes{device=~"/.*"}[2d], 5 * 86400) < 0
          for: 1h
          labels:
            severity: warning
            type: ceph_default
            oid: 1.3.6.1.4.1.50495.1.2.1.8.4
          annotations:
            summary: The file system {{ $labels.mountpoint }} of node {{ $labels.instance }} will be full within 5 days
            description: The prediction continues the growth of the last two days. Enlarge the file system, or delete files outside `dataDirHostPath`.
        - alert: CephNodeInconsistentMTU
          expr: |-
            max by (namespace, instance, device) (node_network_mtu_bytes{device!="lo"} and node_network_up == 1)
            != on (device) group_left ()
            quantile by (device) (0.5, max by (namespace, instance, device) (node_network_mtu_bytes{device!="lo"} and node_network_up == 1))
          for: 5m
          labels:
            severity: warning
            type: ceph_default
          annotations:
            summary: Interface {{ $labels.device }} of node {{ $labels.instance }} has an MTU of {{ $value }}, unlike most other nodes
            description: Large packets may be lost between these nodes, so that OSDs connect but do not answer. Set the same MTU on all nodes and switches.

    - name: pools
      rules:
        - alert: CephPoolGrowthWarning
          expr: |-
            100 * (predict_linear(max by (cluster, namespace, pool_id) (ceph_pool_percent_used)[2d:10m], 5 * 86400) >= 0.95)
            * on (cluster, namespace, pool_id) group_left (name) max by (cluster, namespace, pool_id, name) (ceph_pool_metadata)
          for: 1h
          labels:
            severity: warning
            type: ceph_default
            oid: 1.3.6.1.4.1.50495.1.2.1.9.2
          annotations:
            summary: Pool {{ $labels.name }} of Ceph cluster {{ $labels.cluster }} will be full within 5 days
            description: The prediction continues the growth of the last two days. Add disks or delete data.
        - alert: CephPoolBackfillFull
          expr: max by (cluster, namespace) (ceph_health_detail{name="POOL_BACKFILLFULL"}) == 1
          for: 1m
          labels:
            severity: warning
            type: ceph_default
          annotations:
            summary: A pool of Ceph cluster {{ $labels.cluster }} uses OSDs that are too full to take data from others
            description: "Ceph moves no data to these OSDs, so it may be unable to restore the replicas of a lost disk. Add disks or delete data (docs/disks/free-space.md); see the use of each OSD: `ceph osd df`. `jackdaw status` shows the details."
        - alert: CephPoolFull
          expr: max by (cluster, namespace) (ceph_health_detail{name="POOL_FULL"}) == 1
          for: 1m
          labels:
            severity: critical
            type: ceph_default
            oid: 1.3.6.1.4.1.50495.1.2.1.9.1
          annotations:
            summary: A pool of Ceph cluster {{ $labels.cluster }} is full, and clients cannot write to it
            description: "Ceph blocks all writes to a pool that has reached its quota, or has a full OSD. Raise `quotas` in the pool's spec, add disks, or delete data (docs/disks/free-space.md); see the usage: `ceph df detail`. `jackdaw status` shows the details."
        - alert: CephPoolNearFull
          expr: max by (cluster, namespace) (ceph_health_detail{name="POOL_NEARFULL"}) == 1
          for: 5m
          labels:
            severity: warning
            type: ceph_default
          annotations:
            summary: A pool of Ceph cluster {{ $labels.cluster }} is nearly full
            description: "One full OSD will stop all writes to its pools. Add disks or delete data (docs/disks/free-space.md); see the use of each OSD: `ceph osd df`. If only a few are full, check that the balancer is on: `ceph balancer status`. `jackdaw status` shows the details."

    # These need the metrics of the kubelets and of kube-state-metrics.
    - name: volumes
      rules:
        - alert: PersistentVolumeUsageNearFull
          expr: |-
            100 * max by (namespace, persistentvolumeclaim) (kubelet_volume_stats_used_bytes / kubelet_volume_stats_capacity_bytes) > 75
            and on (namespace, persistentvolumeclaim)
            (kube_persistentvolumeclaim_info and on (storageclass) kube_storageclass_info{provisioner=~"(.+[.])?(rbd|cephfs|nfs|nvmeof)[.]csi[.]ceph[.]com"})
          for: 5m
          labels:
            severity: warning
            type: ceph_default
          annotations:
            summary: 'The volume of PVC {{ $labels.namespace }}/{{ $labels.persistentvolumeclaim }} is {{ printf "%.0f" $value }}% full'
            description: A volume of Ceph has passed 75 % of its size. Delete files in it, or raise `spec.resources.requests.storage` of the PVC; `jackdaw capacity` shows whether Ceph has enough free space.
        - alert: PersistentVolumeUsageCritical
          expr: |-
            100 * max by (namespace, persistentvolumeclaim) (kubelet_volume_stats_used_bytes / kubelet_volume_stats_capacity_bytes) > 85
            and on (namespace, persistentvolumeclaim)
            (kube_persistentvolumeclaim_info and on (storageclass) kube_storageclass_info{provisioner=~"(.+[.])?(rbd|cephfs|nfs|nvmeof)[.]csi[.]ceph[.]com"})
          for: 1m
          labels:
            severity: critical
            type: ceph_default
          annotations:
            summary: 'The volume of PVC {{ $labels.namespace }}/{{ $labels.persistentvolumeclaim }} is {{ printf "%.0f" $value }}% full'
            description: A volume of Ceph has passed 85 % of its size, and its application cannot write once it is full. Delete files in it, or raise `spec.resources.requests.storage` of the PVC; `jackdaw capacity` shows whether Ceph has enough free space.

    - name: healthchecks
      rules:
        - alert: CephSlowOps
          expr: max by (cluster, namespace) (ceph_healthcheck_slow_ops) > 0
          for: 1m
          labels:
            severity: warning
            type: ceph_default
          annotations:
            summary: "{{ $value }} requests to Ceph cluster {{ $labels.cluster }} have waited for more than 30 seconds"
            description: "Requests have waited for more than 30 s, and the applications that sent them hang. See what they wait for: `ceph tell NAME ops`. A mon can keep a request whose client is gone; if only a mon is named, restart it: `kubectl delete pod POD`. If the daemons share a node, check its disks, load and clock; otherwise the network between the nodes, and its MTU. `jackdaw status` shows the details."
        - alert: CephDaemonSlowOps
          expr: max by (cluster, namespace, ceph_daemon) (ceph_daemon_health_metrics{type="SLOW_OPS"}) > 0
          for: 1m
          labels:
            severity: warning
            type: ceph_default
          annotations:
            summary: "{{ $labels.ceph_daemon }} of Ceph cluster {{ $labels.cluster }} has {{ $value }} requests that waited for more than 30 seconds"
            description: "Requests have waited for more than 30 s, and the applications that sent them hang. See what they wait for: `ceph tell NAME ops`. A mon can keep a request whose client is gone; if only a mon is named, restart it: `kubectl delete pod POD`. If the daemons share a node, check its disks, load and clock; otherwise the network between the nodes, and its MTU. `jackdaw status` shows the details."

    - name: mirroring
      rules:
        - alert: CephRBDMirrorImagesNotInSync
          # in these series, `namespace` is the RADOS namespace of the image
          expr: |-
            label_replace(
              group by (cluster, pool, image) (
                ceph_rbd_mirror_snapshot_image_remote_timestamp > ceph_rbd_mirror_snapshot_image_local_timestamp
                and changes(ceph_rbd_mirror_snapshot_image_local_timestamp[10m]) == 0
              ),
              "namespace", "$1", "cluster", "(.*)"
            )
          for: 20m
          labels:
            severity: critical
            type: ceph_default
            oid: 1.3.6.1.4.1.50495.1.2.1.10.3
          annotations:
            summary: The copy of image {{ $labels.pool }}/{{ $labels.image }} in Ceph cluster {{ $labels.cluster }} lacks the newest mirror snapshot
            description: A failover would lose the writes since the last complete snapshot. `status.mirroringStatus` of the CephBlockPool counts the images with errors, and the log of the Pod with the label `app=rook-ceph-rbd-mirror` has them. Check the connection to the peer, and its bandwidth.
        - alert: CephFilesystemMirrorSyncFailing
          expr: sum by (cluster, namespace, source_filesystem) (increase(ceph_cephfs_mirror_peers_sync_failures[30m])) > 0
          for: 5m
          labels:
            severity: warning
            type: ceph_default
          annotations:
            summary: Ceph cluster {{ $labels.cluster }} fails to copy snapshots of file system {{ $labels.source_filesystem }}
            description: The peer lacks the newest snapshots. The log of the Pod with the label `app=rook-ceph-fs-mirror` names the directory and the error.

    - name: nvmeof
      rules:
        - alert: NVMeoFGatewayDown
          expr: max by (cluster, namespace) (ceph_health_detail{name="NVMEOF_GATEWAY_DOWN"}) == 1
          for: 5m
          labels:
            severity: warning
            type: ceph_default
          annotations:
            summary: An NVMe-oF gateway of Ceph cluster {{ $labels.cluster }} is down
            description: The other gateways of its group, if any, serve the namespaces of this one. The message of the CephNVMeOFGateway says why. `jackdaw status` shows the details.
        - alert: NVMeoFSingleGateway
          expr: max by (cluster, namespace) (ceph_health_detail{name="NVMEOF_SINGLE_GATEWAY"}) == 1
          for: 5m
          labels:
            severity: warning
            type: ceph_default
          annotations:
            summary: A group of NVMe-oF gateways in Ceph cluster {{ $labels.cluster }} has only one gateway
            description: The clients of a group wait whenever its only gateway restarts. Set `instances` of the CephNVMeOFGateway to 2 or more. `jackdaw status` shows the details.

    - name: PrometheusServer
      rules:
        - alert: PrometheusJobMissing
          expr: |-
            label_replace(absent(up{job="rook-ceph-mgr"}), "namespace", "rook-ceph", "", "") unless on () up{job="rook-ceph-mgr-external"}
            or group by (cluster, namespace) (last_over_time(up{job=~"rook-ceph-mgr(-external)?"}[1d])) unless on (cluster, namespace) up{job=~"rook-ceph-mgr(-external)?"}
          for: 5m
          labels:
            severity: critical
            type: ceph_default
            oid: 1.3.6.1.4.1.50495.1.2.1.12.1
          annotations:
            summary: Prometheus does not find the mgr of a Ceph cluster
            description: No other alert about this cluster works meanwhile. Check that `monitoring.enabled` of the CephCluster is true, that an mgr is active, and that your Prometheus selects the ServiceMonitor `rook-ceph-mgr`, or `rook-ceph-mgr-external` for an external cluster. After the deletion of a cluster, the alert ends within a day.
        - alert: PrometheusJobExporterMissing
          expr: group by (cluster, namespace) (last_over_time(up{job="rook-ceph-exporter"}[1d])) unless on (cluster, namespace) up{job="rook-ceph-exporter"} == 1
          for: 5m
          labels:
            severity: critical
            type: ceph_default
            oid: 1.3.6.1.4.1.50495.1.2.1.12.1
          annotations:
            summary: Prometheus can no longer scrape the ceph-exporters of Ceph cluster {{ $labels.cluster }}
            description: The performance counters of the daemons are missing. Check the Pods with the label `app=rook-ceph-exporter`. If you turned the exporters off, the alert ends within a day.

    - name: rados
      rules:
        - alert: CephObjectMissing
          expr: max by (cluster, namespace) (ceph_health_detail{name="OBJECT_UNFOUND"}) == 1
          for: 5m
          labels:
            severity: critical
            type: ceph_default
            oid: 1.3.6.1.4.1.50495.1.2.1.10.1
          annotations:
            summary: Ceph cluster {{ $labels.cluster }} does not find the latest copy of some objects
            description: "No OSD that is up has the newest version of some objects, and requests for them hang. Bring back the OSDs that are down or removed; giving the objects up loses their data, and is the last resort. List the objects: `ceph pg PG list_unfound`. `jackdaw status` shows the details."

    - name: generic
      rules:
        - alert: CephDaemonCrash
          expr: max by (cluster, namespace) (ceph_health_detail{name="RECENT_CRASH"}) == 1
          for: 1m
          labels:
            severity: critical
            type: ceph_default
            oid: 1.3.6.1.4.1.50495.1.2.1.1.2
          annotations:
            summary: A daemon of Ceph cluster {{ $labels.cluster }} crashed
            description: "A daemon has crashed within two weeks; Kubernetes restarts such daemons. List the crashes; `ceph crash info ID` shows one: `ceph crash ls-new`. When you have read them, end the warning: `ceph crash archive-all`. `jackdaw status` shows the details."
