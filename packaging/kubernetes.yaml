# Three nodes in Kubernetes. Push the image to your registry, and put its name below. Then:
#
#   bell ca create .
#   kubectl create secret generic bellwether --from-file=ca.key
#   kubectl apply -f kubernetes.yaml
#   kubectl exec bellwether-0 -- /opt/bellwether/lib/runtime/bin/java -jar /opt/bellwether/lib/bell.jar init
#
# The last command is given once in the life of the cluster, and prints the password of the user admin. A pod that comes back
# with an empty disk joins the others. Clients need ca.pem, and use the name `bellwether`; `bell ca names --add` allows others.
apiVersion: v1
kind: Service
metadata:
  name: bellwether-nodes
  labels: {app: bellwether}
spec:
  # The names of the pods, also before they are ready: nodes find each other by them.
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: bellwether}
  ports:
    - {name: http, port: 7401}
    - {name: peer, port: 7501}
    - {name: redis, port: 6401}
    - {name: etcd, port: 2379}
---
apiVersion: v1
kind: Service
metadata:
  name: bellwether
  labels: {app: bellwether}
spec:
  # For clients: any node that is ready.
  selector: {app: bellwether}
  ports:
    - {name: http, port: 7401}
    - {name: redis, port: 6401}
    - {name: etcd, port: 2379}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: bellwether
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: bellwether}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: bellwether
spec:
  serviceName: bellwether-nodes
  replicas: 3
  # All pods must run before the cluster is founded.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app: bellwether}
  template:
    metadata:
      labels: {app: bellwether}
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/scheme: https
        prometheus.io/port: "7401"
        prometheus.io/path: /metrics
    spec:
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {app: bellwether}
      containers:
        - name: bellwether
          image: bellwether:0.2.0
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            # The pods by name, not the service: it has no address of a pod that is down, so `bell init` could create a
            # second cluster without it.
            - name: BELLWETHER_JOIN
              value: "bellwether-0.bellwether-nodes:7401,bellwether-1.bellwether-nodes:7401,bellwether-2.bellwether-nodes:7401"
            - {name: BELLWETHER_LISTEN, value: "0.0.0.0"}
            - {name: BELLWETHER_ADVERTISE_HTTP, value: "$(POD_NAME).bellwether-nodes:7401"}
            - {name: BELLWETHER_ADVERTISE_PEER, value: "$(POD_NAME).bellwether-nodes:7501"}
            - {name: BELLWETHER_ETCD, value: "2379"}
            - {name: BELLWETHER_CA_KEY_FILE, value: /secrets/ca.key}
            # The service for clients; the name goes into the certificates too.
            - {name: BELLWETHER_HTTP_HOSTS, value: bellwether}
          ports:
            - {name: http, containerPort: 7401}
            - {name: peer, containerPort: 7501}
            - {name: redis, containerPort: 6401}
            - {name: etcd, containerPort: 2379}
          resources:
            requests: {cpu: "1", memory: 2Gi}
            limits: {memory: 2Gi}
          # Neither probe needs a majority: a restart would not help where the others are missing.
          livenessProbe:
            httpGet: {path: /livez, port: http, scheme: HTTPS}
            initialDelaySeconds: 30
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /readyz, port: http, scheme: HTTPS}
            periodSeconds: 2
            timeoutSeconds: 2
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: tmp, mountPath: /tmp}
            - {name: secrets, mountPath: /secrets, readOnly: true}
      volumes:
        - name: secrets
          secret: {secretName: bellwether, defaultMode: 288}    # 0440
        # Netty and RocksDB unpack native code there.
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 10Gi}
