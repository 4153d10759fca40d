apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: replicated-log-backups
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests:
      storage: 40Gi # the log's size for each file that is kept, and once more for the file being written
