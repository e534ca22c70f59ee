# The Prometheus Operator for tests, the rights of its Prometheus, and a webhook that prints what it receives.
apiVersion: v1
kind: Namespace
metadata: { name: monitoring }
---
apiVersion: v1
kind: ServiceAccount
metadata: { name: prometheus-operator, namespace: monitoring }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: { name: prometheus-operator }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: cluster-admin }
subjects: [{ kind: ServiceAccount, name: prometheus-operator, namespace: monitoring }]
---
apiVersion: v1
kind: ServiceAccount
metadata: { name: prometheus, namespace: monitoring }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: prometheus }
rules: [{ apiGroups: [""], resources: [services, endpoints, pods], verbs: [get, list, watch] }]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: { name: prometheus }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: prometheus }
subjects: [{ kind: ServiceAccount, name: prometheus, namespace: monitoring }]
---
apiVersion: v1
kind: Pod
metadata: { name: prometheus-operator, namespace: monitoring }
spec:
  serviceAccountName: prometheus-operator
  containers:
    - name: operator
      image: example.com/monitoring:test
      command:
        - prometheus-operator
        - --prometheus-config-reloader=example.com/monitoring:test
        - --config-reloader-cpu-limit=0
        - --config-reloader-memory-limit=0
---
apiVersion: v1
kind: ServiceAccount
metadata: { name: pager, namespace: monitoring }
---
apiVersion: v1
kind: Service
metadata: { name: pager, namespace: monitoring }
spec:
  selector: { app: pager }
  ports: [{ port: 8080 }]
---
apiVersion: v1
kind: Pod
metadata: { name: pager, namespace: monitoring, labels: { app: pager } }
spec:
  serviceAccountName: pager
  containers:
    - name: pager
      image: example.com/monitoring:test
      command:
        - python3
        - -c
        - |
          from http.server import BaseHTTPRequestHandler, HTTPServer

          class Pager(BaseHTTPRequestHandler):
              def do_POST(self) -> None:
                  print(self.rfile.read(int(self.headers["Content-Length"])).decode(), flush=True)
                  self.send_response(200)
                  self.end_headers()

          HTTPServer(("", 8080), Pager).serve_forever()
