# A Grafana dashboard for the operator. Grafana's sidecar loads it because of its label; you can also import the JSON in Grafana.
apiVersion: v1
kind: ConfigMap
metadata:
  name: rook-ceph-operator-dashboard
  namespace: rook-ceph
  labels:
    grafana_dashboard: "1"
  annotations:
    # Flux would take Grafana's variables for its own
    kustomize.toolkit.fluxcd.io/substitute: disabled
data:
  ceph-operator.json: |
    {
      "uid": "jackdaw-operator",
      "title": "Ceph operator",
      "tags": ["ceph"],
      "schemaVersion": 39,
      "editable": true,
      "refresh": "30s",
      "time": { "from": "now-6h", "to": "now" },
      "templating": { "list": [{ "name": "datasource", "label": "Data source", "type": "datasource", "query": "prometheus" }] },
      "panels": [
        {
          "id": 1,
          "type": "stat",
          "title": "Leader",
          "description": "The Pod that works. Other replicas are on standby.",
          "gridPos": { "x": 0, "y": 0, "w": 8, "h": 4 },
          "datasource": { "type": "prometheus", "uid": "${datasource}" },
          "targets": [
            {
              "refId": "A",
              "instant": true,
              "legendFormat": "{{pod}}",
              "expr": "max by (pod) (leader_election_master_status{name=\"rook-ceph-operator\"}) == 1"
            }
          ],
          "options": { "graphMode": "none", "textMode": "name" }
        },
        {
          "id": 2,
          "type": "stat",
          "title": "Objects that are not Ready",
          "gridPos": { "x": 8, "y": 0, "w": 8, "h": 4 },
          "datasource": { "type": "prometheus", "uid": "${datasource}" },
          "targets": [{ "refId": "A", "expr": "sum(max by (kind, namespace, name) (jackdaw_object_not_ready_seconds) > bool 0)" }],
          "fieldConfig": {
            "defaults": {
              "thresholds": {
                "mode": "absolute",
                "steps": [
                  { "value": null, "color": "green" },
                  { "value": 1, "color": "orange" }
                ]
              }
            },
            "overrides": []
          }
        },
        {
          "id": 3,
          "type": "stat",
          "title": "Kinds whose changes the operator does not see",
          "gridPos": { "x": 16, "y": 0, "w": 8, "h": 4 },
          "datasource": { "type": "prometheus", "uid": "${datasource}" },
          "targets": [{ "refId": "A", "expr": "sum(min by (kind, namespace) (jackdaw_cache_following) == bool 0)" }],
          "options": { "graphMode": "none" },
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
          "id": 4,
          "type": "timeseries",
          "title": "Time since objects were last Ready",
          "description": "`kubectl get` shows in the column MESSAGE what an object waits for.",
          "gridPos": { "x": 0, "y": 4, "w": 12, "h": 8 },
          "datasource": { "type": "prometheus", "uid": "${datasource}" },
          "targets": [
            {
              "refId": "A",
              "legendFormat": "{{kind}} {{namespace}}/{{name}}",
              "expr": "max by (kind, namespace, name) (jackdaw_object_not_ready_seconds) > 0"
            }
          ],
          "fieldConfig": { "defaults": { "unit": "s", "min": 0 }, "overrides": [] }
        },
        {
          "id": 5,
          "type": "timeseries",
          "title": "Passes per second",
          "gridPos": { "x": 12, "y": 4, "w": 12, "h": 8 },
          "datasource": { "type": "prometheus", "uid": "${datasource}" },
          "targets": [
            {
              "refId": "A",
              "legendFormat": "{{controller}}",
              "expr": "sum by (controller) (rate(controller_runtime_reconcile_total{job=\"rook-ceph-operator\"}[$__rate_interval]))"
            },
            {
              "refId": "B",
              "legendFormat": "{{controller}}, failed",
              "expr": "sum by (controller) (rate(controller_runtime_reconcile_errors_total{job=\"rook-ceph-operator\"}[$__rate_interval])) > 0"
            }
          ],
          "fieldConfig": { "defaults": { "unit": "ops", "min": 0 }, "overrides": [] }
        },
        {
          "id": 6,
          "type": "timeseries",
          "title": "Duration of passes",
          "description": "95 of 100 passes are shorter.",
          "gridPos": { "x": 0, "y": 12, "w": 12, "h": 8 },
          "datasource": { "type": "prometheus", "uid": "${datasource}" },
          "targets": [
            {
              "refId": "A",
              "legendFormat": "{{controller}}",
              "expr": "histogram_quantile(0.95, sum by (controller, le) (rate(controller_runtime_reconcile_time_seconds_bucket{job=\"rook-ceph-operator\"}[$__rate_interval])))"
            }
          ],
          "fieldConfig": { "defaults": { "unit": "s", "min": 0 }, "overrides": [] }
        },
        {
          "id": 7,
          "type": "timeseries",
          "title": "Objects that wait for a worker",
          "gridPos": { "x": 12, "y": 12, "w": 12, "h": 8 },
          "datasource": { "type": "prometheus", "uid": "${datasource}" },
          "targets": [
            { "refId": "A", "legendFormat": "{{controller}}", "expr": "sum by (controller) (workqueue_depth{job=\"rook-ceph-operator\"})" }
          ],
          "fieldConfig": { "defaults": { "min": 0, "decimals": 0 }, "overrides": [] }
        },
        {
          "id": 8,
          "type": "timeseries",
          "title": "Requests to the API server",
          "gridPos": { "x": 0, "y": 20, "w": 12, "h": 8 },
          "datasource": { "type": "prometheus", "uid": "${datasource}" },
          "targets": [
            {
              "refId": "A",
              "legendFormat": "{{verb}} {{code}}",
              "expr": "sum by (verb, code) (rate(jackdaw_kube_requests_total[$__rate_interval]))"
            }
          ],
          "fieldConfig": { "defaults": { "unit": "reqps", "min": 0 }, "overrides": [] }
        },
        {
          "id": 9,
          "type": "timeseries",
          "title": "Memory",
          "gridPos": { "x": 12, "y": 20, "w": 6, "h": 8 },
          "datasource": { "type": "prometheus", "uid": "${datasource}" },
          "targets": [{ "refId": "A", "legendFormat": "{{pod}}", "expr": "process_resident_memory_bytes{job=\"rook-ceph-operator\"}" }],
          "fieldConfig": { "defaults": { "unit": "bytes", "min": 0 }, "overrides": [] }
        },
        {
          "id": 10,
          "type": "timeseries",
          "title": "CPU",
          "gridPos": { "x": 18, "y": 20, "w": 6, "h": 8 },
          "datasource": { "type": "prometheus", "uid": "${datasource}" },
          "targets": [
            {
              "refId": "A",
              "legendFormat": "{{pod}}",
              "expr": "sum by (pod) (rate(process_cpu_seconds_total{job=\"rook-ceph-operator\"}[$__rate_interval]))"
            }
          ],
          "fieldConfig": { "defaults": { "unit": "percentunit", "min": 0 }, "overrides": [] }
        }
      ]
    }
