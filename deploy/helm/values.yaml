# deploy/manual/operate/kubernetes.md explains these values.

# 3 or more. 0 installs only the driver, for a cluster outside.
servers: 3
# The directory of the cluster that has all volumes. It cannot change later.
root: /kubernetes
# A second release needs another name here, another root and another class.
driver: zdfs.csi
clusterDomain: cluster.local
# A label of nodes, such as topology.kubernetes.io/zone. Heads, copies and gateways spread over it.
zoneLabel: ""

# The image of deploy/container/Dockerfile. Without a tag, it is the version of the chart.
image:
  repository: zdfs
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

storageClass:
  # An empty name makes no class.
  name: zdfs
  default: false
  pool: ""
  reclaimPolicy: Delete
  mountOptions: []
  annotations: {}

server:
  # The disk of each server. Its class must be another one than that of ZDFS.
  size: 100Gi
  storageClass: ""
  # false lets servers share a node. The loss of that node may then lose files.
  spread: true
  # Settings of dfsd server, as NAME: VALUE.
  settings: {}
  # Each key of these Secrets is a setting too.
  settingsSecrets: []
  # An upgrade waits so long for a server that is not ready, and then fails. 0: it does not look.
  upgradeWaitSeconds: 240
  resources: {requests: {cpu: 250m, memory: 512Mi}}
  podAnnotations: {}
  nodeSelector: {}
  tolerations: []

vault:
  # The Secret that describes the bucket.
  secret: ""
  # true: an empty cluster comes back from the vault.
  restore: false

# S3, WebDAV and the console.
gateway:
  replicas: 2
  serviceType: ClusterIP
  serviceAnnotations: {}
  # WebDAV locks need ClientIP. None spreads the connections of one client over all gateways.
  sessionAffinity: ClientIP
  # For a NodePort or a LoadBalancer. With Local, the gateways see the addresses of the clients.
  externalTrafficPolicy: Cluster
  # A Secret of the type kubernetes.io/tls turns HTTPS on.
  tlsSecret: ""
  # Settings of dfsd gateway, as NAME: VALUE.
  settings: {}
  resources: {requests: {cpu: 100m, memory: 128Mi}}
  podAnnotations: {}
  nodeSelector: {}
  tolerations: []

# A host turns the Ingress on. That of the console has WebDAV too.
ingress:
  consoleHost: ""
  s3Host: ""
  className: ""
  # A Secret of the type kubernetes.io/tls, for both hosts.
  tlsSecret: ""
  annotations: {}

# For the operator of Prometheus.
serviceMonitor:
  enabled: false
  labels: {}
  interval: 30s
  # With gateway.tlsSecret: how Prometheus checks that certificate, such as {serverName: NAME}.
  tlsConfig: {}

controller:
  sidecarRepository: registry.k8s.io/sig-storage
  sidecarTags: {provisioner: v6.0.0, resizer: v2.0.0, snapshotter: v8.4.0}
  resources: {requests: {cpu: 10m, memory: 64Mi}}
  podAnnotations: {}
  nodeSelector: {}
  tolerations: []

node:
  kubeletDirectory: /var/lib/kubelet
  # Kubernetes does not count the memory of mounts. This request keeps room for them.
  resources: {requests: {cpu: 10m, memory: 512Mi}}
  priorityClassName: system-node-critical
  podAnnotations: {}
  nodeSelector: {}
  tolerations: [{operator: Exists}]
