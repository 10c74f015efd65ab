# Reports all elections of this namespace at :9481/metrics. Build the image from the distribution's Containerfile.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: incumbent-exporter
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: incumbent-exporter
rules:
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: incumbent-exporter
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: incumbent-exporter}
subjects:
  - {kind: ServiceAccount, name: incumbent-exporter}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: incumbent-exporter
spec:
  replicas: 1
  selector:
    matchLabels: {app: incumbent-exporter}
  template:
    metadata:
      labels: {app: incumbent-exporter}
    spec:
      serviceAccountName: incumbent-exporter
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001 # the Containerfile's user
        runAsGroup: 10001
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: exporter
          image: registry.example/incumbent:1
          args: [exporter, --coordinator, "kubernetes:/", --http, "0.0.0.0:9481"]
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          ports:
            - {name: metrics, containerPort: 9481}
          # Not /ready: an exporter that cannot read must still be scraped, to raise that alert.
          livenessProbe:
            httpGet: {path: /health, port: metrics}
            initialDelaySeconds: 30
