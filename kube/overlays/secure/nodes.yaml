apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: replicated-log
spec:
  template:
    spec:
      containers:
        - name: node
          command: [replicated-log, --config, /run/nodes/$(POD_NAME)]
          env:
            - name: REPLICATEDLOG_ADVERTISED_URL
              $patch: delete
            - name: VARIABLE_SOURCE_DIRS
              $patch: delete
          startupProbe:
            httpGet:
              scheme: HTTPS
          livenessProbe:
            httpGet:
              scheme: HTTPS
          readinessProbe:
            httpGet:
              scheme: HTTPS
          # All pods of a StatefulSet have the same mounts.
          volumeMounts:
            - mountPath: /run/secrets/replicated-log
              $patch: delete
            - name: node-0
              mountPath: /run/nodes/replicated-log-0
              readOnly: true
            - name: node-1
              mountPath: /run/nodes/replicated-log-1
              readOnly: true
            - name: node-2
              mountPath: /run/nodes/replicated-log-2
              readOnly: true
      volumes:
        - name: cluster-secret
          $patch: delete
        - name: node-0
          secret:
            secretName: replicated-log-0
            defaultMode: 0440 # the node reads as a member of fsGroup
        - name: node-1
          secret:
            secretName: replicated-log-1
            defaultMode: 0440
        - name: node-2
          secret:
            secretName: replicated-log-2
            defaultMode: 0440
