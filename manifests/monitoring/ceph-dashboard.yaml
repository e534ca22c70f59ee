# A Grafana dashboard for Ceph clusters. Grafana's sidecar loads it because of its label; you can also import the JSON in Grafana.
apiVersion: v1
kind: ConfigMap
metadata:
  name: ceph-dashboard
  namespace: rook-ceph
  labels:
    grafana_dashboard: "1"
  annotations:
    # Flux would take Grafana's variables for its own
    kustomize.toolkit.fluxcd.io/substitute: disabled
data:
  ceph.json: |
    {
      "uid": "jackdaw-ceph",
      "title": "Ceph",
      "tags": ["ceph"],
      "schemaVersion": 39,
      "editable": true,
      "refresh": "30s",
      "time": { "from": "now-6h", "to": "now" },
      "templating": {
        "list": [
          { "name": "datasource", "label": "Data source", "type": "datasource", "query": "prometheus" },
          {
            "name": "cluster",
            "label": "Cluster",
            "type": "query",
            "datasource": { "type": "prometheus", "uid": "${datasource}" },
            "query": { "query": "label_values(ceph_health_status, cluster)", "refId": "clusters" },
            "refresh": 2,
            "sort": 1
          }
        ]
      },
      "panels": [
        {
          "id": 1,
          "type": "stat",
          "title": "Health",
          "gridPos": { "x": 0, "y": 0, "w": 4, "h": 4 },
          "datasource": { "type": "prometheus", "uid": "${datasource}" },
          "targets": [{ "refId": "A", "expr": "max(ceph_health_status{cluster=\"$cluster\"})" }],
          "options": { "colorMode": "background", "graphMode": "none" },
          "fieldConfig": {
            "defaults": {
              "mappings": [
                {
                  "type": "value",
                  "options": {
                    "0": { "text": "OK", "color": "green" },
                    "1": { "text": "Warning", "color": "orange" },
                    "2": { "text": "Error", "color": "red" }
                  }
                }
              ]
            },
            "overrides": []
          }
        },
        {
          "id": 2,
          "type": "stat",
          "title": "OSDs",
          "gridPos": { "x": 4, "y": 0, "w": 6, "h": 4 },
          "datasource": { "type": "prometheus", "uid": "${datasource}" },
          "targets": [
            { "refId": "A", "legendFormat": "up", "expr": "sum(max by (ceph_daemon) (ceph_osd_up{cluster=\"$cluster\"}))" },
            { "refId": "B", "legendFormat": "in", "expr": "sum(max by (ceph_daemon) (ceph_osd_in{cluster=\"$cluster\"}))" },
            { "refId": "C", "legendFormat": "all", "expr": "count(max by (ceph_daemon) (ceph_osd_up{cluster=\"$cluster\"}))" }
          ],
          "options": { "graphMode": "none", "textMode": "value_and_name" }
        },
        {
          "id": 3,
          "type": "stat",
          "title": "Mons in quorum",
          "gridPos": { "x": 10, "y": 0, "w": 4, "h": 4 },
          "datasource": { "type": "prometheus", "uid": "${datasource}" },
          "targets": [{ "refId": "A", "expr": "sum(max by (ceph_daemon) (ceph_mon_quorum_status{cluster=\"$cluster\"}))" }],
          "options": { "graphMode": "none" }
        },
        {
          "id": 4,
          "type": "gauge",
          "title": "Used space",
          "gridPos": { "x": 14, "y": 0, "w": 5, "h": 4 },
          "datasource": { "type": "prometheus", "uid": "${datasource}" },
          "targets": [
            {
              "refId": "A",
              "expr": "max(ceph_cluster_total_used_raw_bytes{cluster=\"$cluster\"}) / max(ceph_cluster_total_bytes{cluster=\"$cluster\"})"
            }
          ],
          "fieldConfig": {
            "defaults": {
              "unit": "percentunit",
              "min": 0,
              "max": 1,
              "thresholds": {
                "mode": "absolute",
                "steps": [
                  { "value": null, "color": "green" },
                  { "value": 0.75, "color": "orange" },
                  { "value": 0.85, "color": "red" }
                ]
              }
            },
            "overrides": []
          }
        },
        {
          "id": 5,
          "type": "stat",
          "title": "Slow requests",
          "gridPos": { "x": 19, "y": 0, "w": 5, "h": 4 },
          "datasource": { "type": "prometheus", "uid": "${datasource}" },
          "targets": [{ "refId": "A", "expr": "max(ceph_healthcheck_slow_ops{cluster=\"$cluster\"})" }],
          "fieldConfig": {
            "defaults": {
              "thresholds": {
                "mode": "absolute",
                "steps": [
                  { "value": null, "color": "green" },
                  { "value": 1, "color": "red" }
                ]
              }
            },
            "overrides": []
          }
        },
        {
          "id": 6,
          "type": "timeseries",
          "title": "Health checks",
          "description": "The active health checks. `ceph health detail` explains them.",
          "gridPos": { "x": 0, "y": 4, "w": 12, "h": 7 },
          "datasource": { "type": "prometheus", "uid": "${datasource}" },
          "targets": [
            { "refId": "A", "legendFormat": "{{name}}", "expr": "max by (name) (ceph_health_detail{cluster=\"$cluster\"}) > 0" }
          ],
          "fieldConfig": { "defaults": { "min": 0, "max": 1, "decimals": 0, "custom": { "fillOpacity": 20 } }, "overrides": [] }
        },
        {
          "id": 7,
          "type": "timeseries",
          "title": "Capacity",
          "description": "Raw space, which includes all replicas. When an OSD reaches the nearfull ratio, Ceph warns. Ceph 18 does not report the ratio, so the panel shows its default.",
          "gridPos": { "x": 12, "y": 4, "w": 12, "h": 7 },
          "datasource": { "type": "prometheus", "uid": "${datasource}" },
          "targets": [
            { "refId": "A", "legendFormat": "used", "expr": "max(ceph_cluster_total_used_raw_bytes{cluster=\"$cluster\"})" },
            { "refId": "B", "legendFormat": "total", "expr": "max(ceph_cluster_total_bytes{cluster=\"$cluster\"})" },
            {
              "refId": "C",
              "legendFormat": "nearfull",
              "expr": "max(ceph_cluster_total_bytes{cluster=\"$cluster\"}) * (max(ceph_osd_nearfull_ratio{cluster=\"$cluster\"}) or vector(0.85))"
            }
          ],
          "fieldConfig": { "defaults": { "unit": "bytes", "min": 0 }, "overrides": [] }
        },
        {
          "id": 8,
          "type": "timeseries",
          "title": "Client throughput",
          "gridPos": { "x": 0, "y": 11, "w": 8, "h": 7 },
          "datasource": { "type": "prometheus", "uid": "${datasource}" },
          "targets": [
            { "refId": "A", "legendFormat": "read", "expr": "sum(rate(ceph_pool_rd_bytes{cluster=\"$cluster\"}[$__rate_interval]))" },
            { "refId": "B", "legendFormat": "write", "expr": "sum(rate(ceph_pool_wr_bytes{cluster=\"$cluster\"}[$__rate_interval]))" }
          ],
          "fieldConfig": { "defaults": { "unit": "Bps", "min": 0 }, "overrides": [] }
        },
        {
          "id": 9,
          "type": "timeseries",
          "title": "Client requests",
          "gridPos": { "x": 8, "y": 11, "w": 8, "h": 7 },
          "datasource": { "type": "prometheus", "uid": "${datasource}" },
          "targets": [
            { "refId": "A", "legendFormat": "read", "expr": "sum(rate(ceph_pool_rd{cluster=\"$cluster\"}[$__rate_interval]))" },
            { "refId": "B", "legendFormat": "write", "expr": "sum(rate(ceph_pool_wr{cluster=\"$cluster\"}[$__rate_interval]))" }
          ],
          "fieldConfig": { "defaults": { "unit": "iops", "min": 0 }, "overrides": [] }
        },
        {
          "id": 10,
          "type": "timeseries",
          "title": "Write latency of the disks",
          "description": "How long OSDs take to commit a write to their disk.",
          "gridPos": { "x": 16, "y": 11, "w": 8, "h": 7 },
          "datasource": { "type": "prometheus", "uid": "${datasource}" },
          "targets": [
            { "refId": "A", "legendFormat": "average", "expr": "avg(ceph_osd_commit_latency_ms{cluster=\"$cluster\"})" },
            { "refId": "B", "legendFormat": "{{ceph_daemon}}", "expr": "topk(3, max by (ceph_daemon) (ceph_osd_commit_latency_ms{cluster=\"$cluster\"}))" }
          ],
          "fieldConfig": { "defaults": { "unit": "ms", "min": 0 }, "overrides": [] }
        },
        {
          "id": 11,
          "type": "timeseries",
          "title": "PGs that are not clean",
          "description": "A PG can have several of these states.",
          "gridPos": { "x": 0, "y": 18, "w": 12, "h": 7 },
          "datasource": { "type": "prometheus", "uid": "${datasource}" },
          "targets": [
            { "refId": "A", "legendFormat": "inactive", "expr": "sum(max by (pool_id) (ceph_pg_total{cluster=\"$cluster\"}) - max by (pool_id) (ceph_pg_active{cluster=\"$cluster\"}))" },
            { "refId": "B", "legendFormat": "degraded", "expr": "sum(max by (pool_id) (ceph_pg_degraded{cluster=\"$cluster\"}))" },
            { "refId": "C", "legendFormat": "undersized", "expr": "sum(max by (pool_id) (ceph_pg_undersized{cluster=\"$cluster\"}))" },
            { "refId": "D", "legendFormat": "remapped", "expr": "sum(max by (pool_id) (ceph_pg_remapped{cluster=\"$cluster\"}))" },
            { "refId": "E", "legendFormat": "inconsistent", "expr": "sum(max by (pool_id) (ceph_pg_inconsistent{cluster=\"$cluster\"}))" }
          ],
          "fieldConfig": { "defaults": { "min": 0, "decimals": 0 }, "overrides": [] }
        },
        {
          "id": 12,
          "type": "timeseries",
          "title": "Recovery",
          "description": "Data that Ceph copies to restore or move replicas.",
          "gridPos": { "x": 12, "y": 18, "w": 12, "h": 7 },
          "datasource": { "type": "prometheus", "uid": "${datasource}" },
          "targets": [
            { "refId": "A", "legendFormat": "recovery", "expr": "sum(max by (pool_id) (ceph_pool_recovering_bytes_per_sec{cluster=\"$cluster\"}))" }
          ],
          "fieldConfig": { "defaults": { "unit": "Bps", "min": 0 }, "overrides": [] }
        },
        {
          "id": 13,
          "type": "bargauge",
          "title": "Use of pools",
          "description": "The share of the space that a pool can use, as Ceph estimates it from the fullest OSD.",
          "gridPos": { "x": 0, "y": 25, "w": 12, "h": 8 },
          "datasource": { "type": "prometheus", "uid": "${datasource}" },
          "targets": [
            {
              "refId": "A",
              "instant": true,
              "legendFormat": "{{name}}",
              "expr": "sort_desc(max by (pool_id) (ceph_pool_percent_used{cluster=\"$cluster\"}) * on (pool_id) group_left (name) max by (pool_id, name) (ceph_pool_metadata{cluster=\"$cluster\"}))"
            }
          ],
          "options": { "orientation": "horizontal" },
          "fieldConfig": { "defaults": { "unit": "percentunit", "min": 0, "max": 1 }, "overrides": [] }
        },
        {
          "id": 14,
          "type": "timeseries",
          "title": "Data in pools",
          "description": "Without replicas.",
          "gridPos": { "x": 12, "y": 25, "w": 12, "h": 8 },
          "datasource": { "type": "prometheus", "uid": "${datasource}" },
          "targets": [
            {
              "refId": "A",
              "legendFormat": "{{name}}",
              "expr": "max by (pool_id) (ceph_pool_stored{cluster=\"$cluster\"}) * on (pool_id) group_left (name) max by (pool_id, name) (ceph_pool_metadata{cluster=\"$cluster\"})"
            }
          ],
          "fieldConfig": { "defaults": { "unit": "bytes", "min": 0 }, "overrides": [] }
        }
      ]
    }
