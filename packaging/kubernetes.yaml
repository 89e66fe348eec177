# Three nodes in Kubernetes, without Helm. Push the image to your registry, and put its name below. Then:
#
#   bell ca create .
#   kubectl create secret generic bellwether --from-file=ca.key
#   kubectl apply -f kubernetes.yaml
#   kubectl rollout status statefulset/bellwether
#   kubectl exec bellwether-0 -- cat admin.password
#
# See docs/kubernetes.md. packaging/render-manifest generates this file from the chart.
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: bellwether
  labels:
    app: bellwether
    app.kubernetes.io/name: bellwether
    app.kubernetes.io/instance: "bellwether"
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app: bellwether
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: bellwether
  labels:
    app: bellwether
    app.kubernetes.io/name: bellwether
    app.kubernetes.io/instance: "bellwether"
---
# A change here restarts no pod. Running nodes follow cluster.conf, and only an empty node needs bootstrap.conf.
apiVersion: v1
kind: ConfigMap
metadata:
  name: bellwether
  labels:
    app: bellwether
    app.kubernetes.io/name: bellwether
    app.kubernetes.io/instance: "bellwether"
data:
  bootstrap.conf: |
    bootstrap = true
  cluster.conf: |
    voters = 3
---
# The names of the pods, also before they are ready: nodes find each other by them.
apiVersion: v1
kind: Service
metadata:
  name: bellwether-nodes
  labels:
    app: bellwether
    app.kubernetes.io/name: bellwether
    app.kubernetes.io/instance: "bellwether"
    app.kubernetes.io/component: nodes
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app: bellwether
  ports:
    - {name: peer, port: 7501}
    - {name: etcd, port: 2379}
    - {name: http, port: 7401}
    - {name: redis, port: 6401}
---
# For clients: any node that is ready.
apiVersion: v1
kind: Service
metadata:
  name: bellwether
  labels:
    app: bellwether
    app.kubernetes.io/name: bellwether
    app.kubernetes.io/instance: "bellwether"
spec:
  type: ClusterIP
  selector:
    app: bellwether
  ports:
    - {name: etcd, port: 2379, targetPort: etcd}
    - {name: http, port: 7401, targetPort: http}
    - {name: redis, port: 6401, targetPort: redis}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: bellwether
  labels:
    app: bellwether
    app.kubernetes.io/name: bellwether
    app.kubernetes.io/instance: "bellwether"
spec:
  serviceName: bellwether-nodes
  replicas: 3
  # No pod is ready before a majority runs.
  podManagementPolicy: Parallel
  minReadySeconds: 5
  selector:
    matchLabels:
      app: bellwether
  template:
    metadata:
      labels:
        app: bellwether
        app.kubernetes.io/instance: bellwether
        app.kubernetes.io/name: bellwether
      annotations:
        kubectl.kubernetes.io/default-container: bellwether
        prometheus.io/path: /metrics
        prometheus.io/port: "7401"
        prometheus.io/scheme: https
        prometheus.io/scrape: "true"
    spec:
      enableServiceLinks: false
      securityContext:
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 10001
        runAsNonRoot: true
        runAsUser: 10001
        seccompProfile:
          type: RuntimeDefault
      serviceAccountName: bellwether
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 60
      # On hosts without a zone, the scheduler ignores all constraints with ScheduleAnyway.
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    app: bellwether
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          nodeTaintsPolicy: Honor
          labelSelector:
            matchLabels:
              app: bellwether
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          nodeTaintsPolicy: Honor
          labelSelector:
            matchLabels:
              app: bellwether
      containers:
        - name: bellwether
          image: localhost/bellwether:0.7.0
          imagePullPolicy: IfNotPresent
          terminationMessagePolicy: FallbackToLogsOnError
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef: {fieldPath: metadata.namespace}
            # Empty unless Kubernetes copies this label from the pod's host.
            - name: BELLWETHER_ZONE
              valueFrom:
                fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}
            - name: BELLWETHER_ADVERTISE_HTTP
              value: "$(POD_NAME).bellwether-nodes.$(POD_NAMESPACE).svc:7401"
            - name: BELLWETHER_ADVERTISE_PEER
              value: "$(POD_NAME).bellwether-nodes.$(POD_NAMESPACE).svc:7501"
            - name: BELLWETHER_CA_KEY_FILE
              value: "/secrets/ca.key"
            - name: BELLWETHER_CLUSTER_FILE
              value: "/config/cluster.conf"
            - name: BELLWETHER_CONFIG
              value: "/config/bootstrap.conf"
            - name: BELLWETHER_DRAIN
              value: "10s"
            - name: BELLWETHER_ETCD
              value: "0.0.0.0:2379"
            - name: BELLWETHER_HTTP_HOSTS
              value: "bellwether,bellwether.$(POD_NAMESPACE),bellwether.$(POD_NAMESPACE).svc,bellwether.$(POD_NAMESPACE).svc.cluster.local,bellwether-nodes,bellwether-nodes.$(POD_NAMESPACE),bellwether-nodes.$(POD_NAMESPACE).svc,bellwether-nodes.$(POD_NAMESPACE).svc.cluster.local,$(POD_NAME).bellwether-nodes,$(POD_NAME).bellwether-nodes.$(POD_NAMESPACE),$(POD_NAME).bellwether-nodes.$(POD_NAMESPACE).svc,$(POD_NAME).bellwether-nodes.$(POD_NAMESPACE).svc.cluster.local"
            - name: BELLWETHER_JOIN
              value: "bellwether-0.bellwether-nodes.$(POD_NAMESPACE).svc:7401,bellwether-1.bellwether-nodes.$(POD_NAMESPACE).svc:7401,bellwether-2.bellwether-nodes.$(POD_NAMESPACE).svc:7401,bellwether-nodes.$(POD_NAMESPACE).svc:7401"
            - name: BELLWETHER_LISTEN
              value: "0.0.0.0"
            - name: BELLWETHER_NAME
              value: "$(POD_NAME)"
            - name: BELLWETHER_REJOIN
              value: "true"
            - name: BELLWETHER_RESP_ALL_MASTERS
              value: "true"
          ports:
            - {name: peer, containerPort: 7501}
            - {name: etcd, containerPort: 2379}
            - {name: http, containerPort: 7401}
            - {name: redis, containerPort: 6401}
          resources:
            limits:
              memory: 2Gi
            requests:
              cpu: "1"
              memory: 2Gi
          # A start may take 15 minutes.
          startupProbe:
            httpGet: {path: /livez, port: http, scheme: HTTPS}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 450
          # It needs no quorum: a restart would not bring the other nodes back.
          livenessProbe:
            httpGet: {path: /livez, port: http, scheme: HTTPS}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 12
          readinessProbe:
            httpGet: {path: /readyz, port: http, scheme: HTTPS}
            periodSeconds: 2
            timeoutSeconds: 2
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: tmp, mountPath: /tmp}
            - {name: config, mountPath: /config, readOnly: true}
            - {name: secrets, mountPath: /secrets, readOnly: true}
      volumes:
        # The JVM writes there.
        - name: tmp
          emptyDir: {}
        - name: config
          configMap: {name: bellwether}
        - name: secrets
          secret: {secretName: "bellwether", defaultMode: 288} # 0440
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 10Gi}
