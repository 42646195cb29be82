# Three servers in Kubernetes, as a StatefulSet. Build an image with "dotnet publish src/Akka.Zab.Server
# /t:PublishContainer", and replace "registry.example.com/akka-zab:latest" with its name. Then:
#
#   kubectl create secret generic zab --from-literal=secret="$(openssl rand -base64 24)"
#   kubectl apply -f kubernetes.yaml
#
# Clients inside the cluster connect to zab-client:2181. See src/docs/operate/deployment.md.
apiVersion: v1
kind: ConfigMap
metadata:
  name: zab
data:
  zab.conf: |
    # All servers share this file; zab-0 is server 1.
    akka.zab {
      server-id = auto
      secret = ${ZAB_SECRET}
      data-dir = "/data"
      members = [
        { id = 1, address = "akka.tcp://zab@zab-0.zab:4051" }
        { id = 2, address = "akka.tcp://zab@zab-1.zab:4051" }
        { id = 3, address = "akka.tcp://zab@zab-2.zab:4051" }
      ]
      client-port { host = "0.0.0.0", port = 2181 }

      # The port for the probes. Without TLS, other machines only get /health from it.
      admin { host = "0.0.0.0", port = 8080 }
    }

    # Listen on all addresses, because the pod's DNS name does not resolve yet when the pod starts.
    akka.remote.dot-netty.tcp { hostname = "0.0.0.0", port = 4051 }
---
# The DNS names of the pods. They must resolve before the pods are ready, because a server is ready only once it has
# found the others.
apiVersion: v1
kind: Service
metadata:
  name: zab
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app: zab }
  ports:
    - { name: akka, port: 4051 }
---
# The service for clients. It routes only to servers that are ready.
apiVersion: v1
kind: Service
metadata:
  name: zab-client
spec:
  selector: { app: zab }
  ports:
    - { name: zookeeper, port: 2181 }
---
# When nodes are drained, only one server is stopped at a time.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: zab
spec:
  maxUnavailable: 1
  selector: { matchLabels: { app: zab } }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: zab
spec:
  replicas: 3
  serviceName: zab
  # Start all pods at once, because the first one waits for the others. An update still replaces them one by one.
  podManagementPolicy: Parallel
  selector: { matchLabels: { app: zab } }
  template:
    metadata:
      labels: { app: zab }
    spec:
      # A server stops within 8 seconds.
      terminationGracePeriodSeconds: 15
      # The image's user.
      securityContext: { runAsNonRoot: true, runAsUser: 1654, runAsGroup: 1654, fsGroup: 1654 }
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector: { matchLabels: { app: zab } }
      containers:
        - name: zab
          image: registry.example.com/akka-zab:latest
          args: [server, --config, /etc/zab/zab.conf]
          env:
            - name: ZAB_SECRET
              valueFrom: { secretKeyRef: { name: zab, key: secret } }
          ports:
            - { name: zookeeper, containerPort: 2181 }
            - { name: akka, containerPort: 4051 }
            - { name: http, containerPort: 8080 }
          # Loading a large tree can take a long time.
          startupProbe:
            httpGet: { path: /health/live, port: http }
            periodSeconds: 2
            failureThreshold: 300
          livenessProbe:
            httpGet: { path: /health/live, port: http }
            periodSeconds: 10
            failureThreshold: 6
          readinessProbe:
            httpGet: { path: /health/ready, port: http }
            periodSeconds: 2
          resources:
            requests: { cpu: 250m, memory: 512Mi }
            limits: { memory: 2Gi }
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: config, mountPath: /etc/zab, readOnly: true }
      volumes:
        - name: config
          configMap: { name: zab }
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources: { requests: { storage: 10Gi } }
