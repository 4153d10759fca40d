# The nodes, all alike: which of them leads, they decide.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: replicated-log
spec:
  replicas: 3
  serviceName: replicated-log-nodes
  # After an outage any majority goes on; in order, all would wait for the first. Updates are one by one nevertheless.
  podManagementPolicy: Parallel
  minReadySeconds: 30 # until every node reaches the new pod: cluster DNS caches the old address for up to 30 s
  selector:
    matchLabels:
      app.kubernetes.io/name: replicated-log
  template:
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      # 3 s as below; a primary hands over for up to 10 s; then requests may take up to 30 s to end.
      terminationGracePeriodSeconds: 50
      securityContext:
        runAsNonRoot: true
        runAsUser: 1001
        runAsGroup: 0
        fsGroup: 1001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      # A log survives the loss of a zone that has fewer than half of its nodes. A cluster without zones still runs the pods.
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: replicated-log
      # Two nodes on one machine go down together.
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: replicated-log
      containers:
        - name: node
          image: replicated-log
          imagePullPolicy: IfNotPresent
          ports:
            - name: http
              containerPort: 8080
          envFrom:
            - configMapRef:
                name: replicated-log
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: REPLICATEDLOG_ADVERTISED_URL
              value: http://$(POD_NAME).replicated-log-nodes:8080
            - name: VARIABLE_SOURCE_DIRS # where the server finds the secret
              value: /run/secrets/replicated-log
          # The Service goes on sending clients to a pod that stops, for a moment.
          lifecycle:
            preStop:
              exec:
                command: [sleep, "3"]
          # A first start took 6 to 20 s with the half of two busy cores; a log of many segments takes longer.
          startupProbe:
            httpGet:
              path: /health/started
              port: http
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 90
          # Longer than any pause of a healthy node. Not /health/live, which also reports a failed disk: a restart does not repair it.
          livenessProbe:
            httpGet:
              path: /health/started
              port: http
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 6
          # Not /health/ready, which is also up on a node without the log. The disruption budget counts ready pods.
          readinessProbe:
            httpGet:
              path: /api/v1/ready
              port: http
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 2
          resources:
            requests:
              cpu: 500m
              memory: 1Gi # twice the heap
            limits:
              memory: 1Gi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: data
              mountPath: /data
            - name: cluster-secret
              mountPath: /run/secrets/replicated-log
              readOnly: true
            - name: scratch
              mountPath: /opt/ol/wlp/output
              subPath: output
            - name: scratch
              mountPath: /logs
              subPath: logs
            - name: scratch
              mountPath: /tmp
              subPath: tmp
      volumes:
        - name: cluster-secret
          secret:
            secretName: replicated-log-cluster
            items: # a node without it does not start
              - key: replicatedlog.cluster-secret
                path: replicatedlog.cluster-secret
        - name: scratch
          emptyDir:
            sizeLimit: 1Gi
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 10Gi
