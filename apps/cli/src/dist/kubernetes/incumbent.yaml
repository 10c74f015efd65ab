# Three nodes of the built-in cluster, in any namespace. docs/operations/deploying.md has the procedure.
apiVersion: v1
kind: ConfigMap
metadata:
  name: incumbent
data:
  server.yaml: |
    listen: ${POD_NAME}.incumbent.${POD_NAMESPACE}.svc:7480
    bind: 0.0.0.0
    peers:
      - incumbent-0.incumbent.${POD_NAMESPACE}.svc:7480
      - incumbent-1.incumbent.${POD_NAMESPACE}.svc:7480
      - incumbent-2.incumbent.${POD_NAMESPACE}.svc:7480
    credential: /etc/incumbent/credential/node.pem
    # Below the volume's root, which belongs to root.
    data: /var/lib/incumbent/data
    # A pod with an empty volume replaces its former self in the running cluster.
    join: yes
    # Pods form a new cluster only while the ConfigMap incumbent-bootstrap exists.
    bootstrap: ${INCUMBENT_BOOTSTRAP:-no}
    http: ":9480"
---
apiVersion: v1
kind: Service
metadata:
  name: incumbent
spec:
  clusterIP: None
  # Nodes become ready only after they have found each other.
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: incumbent
  ports:
    - {name: client, port: 7480}
    - {name: raft, port: 7580}
    - {name: http, port: 9480}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: incumbent
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: incumbent
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: incumbent
spec:
  serviceName: incumbent
  replicas: 3
  # The first pod cannot become ready alone.
  podManagementPolicy: Parallel
  # Lets the peers' DNS caches expire before a rolling update stops the next pod.
  minReadySeconds: 40
  selector:
    matchLabels:
      app.kubernetes.io/name: incumbent
  template:
    metadata:
      labels:
        app.kubernetes.io/name: incumbent
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 15
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: incumbent
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: incumbent
          # Replace this with the image that you built from the Containerfile and pushed.
          image: localhost/incumbent:0.14.0
          args: [server, --config, /etc/incumbent/config/server.yaml]
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef: {fieldPath: metadata.namespace}
            - name: INCUMBENT_BOOTSTRAP
              valueFrom:
                configMapKeyRef: {name: incumbent-bootstrap, key: bootstrap, optional: true}
            # A pod's address changes with every restart, so the JVM must not cache it for long.
            - name: JAVA_TOOL_OPTIONS
              value: -XX:MaxRAMPercentage=60 -Dsun.net.inetaddr.ttl=2 -Dsun.net.inetaddr.negative.ttl=2
          ports:
            - {name: client, containerPort: 7480}
            - {name: raft, containerPort: 7580}
            - {name: http, containerPort: 9480}
          startupProbe:
            httpGet: {path: /health, port: http}
            periodSeconds: 2
            timeoutSeconds: 3
            failureThreshold: 150
          livenessProbe:
            httpGet: {path: /health, port: http}
            periodSeconds: 10
            timeoutSeconds: 3
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /ready, port: http}
            periodSeconds: 2
            timeoutSeconds: 3
          # No CPU limit: throttling causes Raft elections.
          resources:
            requests: {cpu: 500m, memory: 1Gi}
            limits: {memory: 1Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - {name: data, mountPath: /var/lib/incumbent}
            - {name: config, mountPath: /etc/incumbent/config, readOnly: true}
            - {name: credential, mountPath: /etc/incumbent/credential, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: config
          configMap: {name: incumbent}
        - name: credential
          secret: {secretName: incumbent-node, defaultMode: 0440}
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 10Gi}
