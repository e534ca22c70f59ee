# What Prometheus needs to scrape the operator, and alerts about it, for the Prometheus Operator. docs/reference/alerts.md lists the alerts.
apiVersion: v1
kind: Service
metadata:
  name: rook-ceph-operator
  namespace: rook-ceph
  labels:
    app: rook-ceph-operator
spec:
  selector:
    app: rook-ceph-operator
  ports:
    - name: http-metrics
      port: 8080
      targetPort: health
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: rook-ceph-operator
  namespace: rook-ceph
  labels:
    team: rook
spec:
  namespaceSelector:
    matchNames: [rook-ceph]
  selector:
    matchLabels:
      app: rook-ceph-operator
  endpoints:
    - port: http-metrics
      path: /metrics
      interval: 30s
      # the label `namespace` is that of the object in the metric, not that of the operator
      honorLabels: true
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: rook-ceph-operator-rules
  namespace: rook-ceph
  labels:
    prometheus: rook-prometheus
    role: alert-rules
spec:
  # An AlertmanagerConfig gets only the alerts of its own namespace. So where no series has that label, `label_replace` adds the operator's.
  groups:
    - name: operator
      rules:
        - alert: JackdawNoLeader
          expr: label_replace(absent(leader_election_master_status{name="rook-ceph-operator"} == 1), "namespace", "rook-ceph", "", "")
          for: 5m
          labels:
            severity: critical
          annotations:
            summary: No Ceph operator is working
            description: Ceph continues, but lost mons are not replaced, and changes of specs have no effect. Check that the Pod with the label `app=rook-ceph-operator` runs, and look for errors about its Lease in its log. Prometheus may also have lost the operator; see its page of targets. With `JACKDAW_SERVE_METRICS=false`, this alert always fires.
        - alert: JackdawPassesFailing
          expr: sum by (namespace, controller) (rate(controller_runtime_reconcile_errors_total{job="rook-ceph-operator"}[10m])) > 0
          for: 30m
          labels:
            severity: warning
          annotations:
            summary: The operator's passes for the kind {{ $labels.controller }} keep failing
            description: The operator retries, but some objects do not progress. Their messages and the operator's log contain the error.
        - alert: JackdawPassStuck
          expr: max by (namespace, controller) (workqueue_longest_running_processor_seconds{job="rook-ceph-operator"}) > 180
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: A pass of the operator for the kind {{ $labels.controller }} does not end
            description: Kubernetes should have restarted the operator because of its failing liveness probe. Delete its Pod, and please report the bug with its log.
        - alert: JackdawBug
          expr: sum by (namespace, controller) (increase(controller_runtime_reconcile_panics_total{job="rook-ceph-operator"}[1h])) > 0
          labels:
            severity: warning
          annotations:
            summary: A pass of the operator for the kind {{ $labels.controller }} failed because of a bug
            description: Please report it with the error in the operator's log. The operator retries, and continues with other objects.
        - alert: JackdawCacheNotFollowing
          expr: |-
            min by (kind, namespace) (jackdaw_cache_following{namespace!=""}) == 0
            or label_replace(min by (kind) (jackdaw_cache_following{namespace=""}) == 0, "namespace", "rook-ceph", "", "")
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: The operator does not see changes of the kind {{ $labels.kind }}
            description: It decides by old objects, or waits. The operator's log names the missing permission or CRD; apply `manifests/crds.yaml` and `manifests/common.yaml` of its release. If the alert's `namespace` is not the operator's, see `docs/reference/settings.md`.
        - alert: JackdawObjectNotReady
          expr: max by (kind, namespace, name) (jackdaw_object_not_ready_seconds) > 3600
          labels:
            severity: warning
          annotations:
            summary: "{{ $labels.kind }} {{ $labels.name }} in namespace {{ $labels.namespace }} has not been Ready for {{ humanizeDuration $value }}"
            description: The column MESSAGE of `kubectl get` says why, and what to do. Large updates also take longer than an hour. If the object has the label `ceph.rook.io/do-not-reconcile`, the operator ignores it; remove the label when your maintenance is over.
        - alert: JackdawFencedNodeNeedsReboot
          expr: max by (namespace, node) (jackdaw_fenced_node_needs_reboot) == 1
          for: 2m
          labels:
            severity: critical
          annotations:
            summary: Node {{ $labels.node }} is back without a reboot, and stays fenced
            description: Reboot the node; if fencing is still on, the operator then lifts the fence. Until then, the node can mount no volume of Ceph, its applications may run nowhere, and the operator fences no other node. Do not remove the entries of the blocklist before the reboot, because the old mounts would write stale data. Remove the taint only if you cannot reboot the node, and Ceph needs its mon or OSDs.
        - alert: JackdawCertificateExpiring
          # a short-lived certificate gets a sixth of its life, because cert-manager renews it when a third is left
          expr: |
            max by (namespace, name, secret) (
              jackdaw_certificate_not_after_timestamp_seconds - time()
              < clamp_max((jackdaw_certificate_not_after_timestamp_seconds - jackdaw_certificate_not_before_timestamp_seconds) / 6, 14 * 86400)
            )
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: The certificate of CephObjectStore {{ $labels.name }} in namespace {{ $labels.namespace }} expires soon, or has expired
            description: Clients refuse an expired certificate. Put a new one into the Secret in the alert's label `secret`, or find out why its issuer has not renewed it; the operator then restarts the RGWs. The alert begins 14 days before the end, or for a short-lived certificate when a sixth of its life is left.
        - alert: JackdawMirroringUnwell
          expr: max by (kind, namespace, name) (jackdaw_mirroring_unwell) == 1
          for: 15m
          labels:
            severity: warning
          annotations:
            summary: The mirroring of {{ $labels.kind }} {{ $labels.name }} in namespace {{ $labels.namespace }} is broken, or far behind its schedule
            description: A failover would lose the writes since the last complete copy. Check that both clusters run, and that the CephRBDMirror of the one that receives the images reaches the other. `jackdaw status` shows the details.
