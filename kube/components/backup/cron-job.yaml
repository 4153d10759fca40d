# Each run writes a whole new file: a file cannot be continued after a restore, or once the log has deleted the next entries.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: replicated-log-backup
spec:
  schedule: "17 3 * * *"
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 3
      activeDeadlineSeconds: 21600 # a job that hangs would prevent all later ones
      template:
        metadata:
          labels:
            app.kubernetes.io/name: replicated-log-backup
            replicated-log-client: "true"
        spec:
          restartPolicy: Never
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
            - name: backup
              image: replicated-log
              imagePullPolicy: IfNotPresent
              workingDir: /backups
              command:
                - bash
                - -euc
                - |
                  file=log-$(date -u +%Y%m%dT%H%M%SZ).backup
                  rm -f ./*.partial
                  replicated-log backup "$file.partial"
                  replicated-log check "$file.partial"
                  mv "$file.partial" "$file"
                  ln -sfn "$file" newest.backup
                  sync .
                  printf '%s\n' log-*.backup | head -n "-$KEEP" | xargs -r rm
                  ls -l ./*.backup
              envFrom:
                - configMapRef:
                    name: replicated-log-client
              env:
                - name: KEEP # the number of files, at least 1
                  value: "3"
                - name: REPLICATEDLOG_URL # from the ConfigMap, unless an overlay patches this value
                  value: $(REPLICATEDLOG_URL)
                - name: REPLICATEDLOG_TOKEN # of a log-admin, if the nodes require tokens
                  valueFrom:
                    secretKeyRef:
                      name: replicated-log-backup
                      key: token
                      optional: true
                - name: REPLICATEDLOG_TOKEN_FILE # the ConfigMap's value would override the token above
                  value: ""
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
                - name: nodes-ca
                  mountPath: /run/secrets/client
                  readOnly: true
          volumes:
            - name: backups
              persistentVolumeClaim:
                claimName: replicated-log-backups
            - name: nodes-ca
              secret:
                secretName: replicated-log-0
                optional: true # only overlays/secure has it
                items: # never the node's keys
                  - key: ca.pem
                    path: ca.pem
