# The StatefulSet uses an existing claim of this name for its first pod, which creates the log.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data-replicated-log-0
  labels:
    app.kubernetes.io/name: replicated-log
spec: # replaced by the StatefulSet's template
  accessModes: [ReadWriteOnce]
