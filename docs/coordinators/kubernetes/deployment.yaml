# Three replicas, of which one runs the job. Put your own image in, with the incumbent command in it.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: nightly
spec:
  replicas: 3
  selector:
    matchLabels:
      app: nightly
  template:
    metadata:
      labels:
        app: nightly
    spec:
      serviceAccountName: nightly
      # Time for the job to stop and for the election to be given back.
      terminationGracePeriodSeconds: 30
      # Kubernetes' own process 1 then collects the processes that the job leaves behind.
      shareProcessNamespace: true
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: nightly
          image: registry.example/nightly:1
          command: ["incumbent", "run", "nightly", "--coordinator", "kubernetes:/", "--", "./job.sh"]
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
          env:
            # Tells fencing actions which pod a leader of before ran in.
            - name: INCUMBENT_POD_UID
              valueFrom:
                fieldRef:
                  fieldPath: metadata.uid
