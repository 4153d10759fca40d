# Checks the whole file before it writes, and refuses a volume that is not empty. It needs no network.
apiVersion: batch/v1
kind: Job
metadata:
  name: replicated-log-restore
spec:
  backoffLimit: 0
  template:
    metadata:
      labels:
        app.kubernetes.io/name: replicated-log-restore
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext: # the nodes' user
        runAsNonRoot: true
        runAsUser: 1001
        runAsGroup: 0
        fsGroup: 1001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: restore
          image: replicated-log
          imagePullPolicy: IfNotPresent
          command: [replicated-log, restore, /backups/$(FILE), /data]
          env:
            - name: FILE
              value: newest.backup
          resources:
            requests:
              cpu: 100m
              memory: 512Mi
            limits:
              memory: 512Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: backups
              mountPath: /backups
              readOnly: true
            - name: data
              mountPath: /data
      volumes:
        - name: backups
          persistentVolumeClaim:
            claimName: replicated-log-backups
        - name: data
          persistentVolumeClaim:
            claimName: data-replicated-log-0
