# No probes: a command waits through outages, and ends if it needs an operator. An old and a new pod may run at once.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: NAME
spec:
  minReadySeconds: 15 # so that a rollout notices a command that ends at its start
  selector:
    matchLabels:
      app.kubernetes.io/name: NAME
  template:
    metadata:
      labels:
        app.kubernetes.io/name: NAME
        replicated-log-client: "true"
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1001
        runAsGroup: 0
        fsGroup: 1001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: command
          image: replicated-log
          imagePullPolicy: IfNotPresent
          envFrom:
            - configMapRef:
                name: replicated-log-client
            - secretRef:
                name: NAME-settings
          resources:
            requests:
              cpu: 100m
              memory: 384Mi # the image gives 60 % to the heap
            limits:
              memory: 384Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: files # no subPath: Kubernetes would not update a renewed token
              mountPath: /run/secrets/client
              readOnly: true
      volumes:
        - name: files
          secret:
            secretName: NAME-files
            defaultMode: 0440
            optional: true # for a log without TLS and tokens
