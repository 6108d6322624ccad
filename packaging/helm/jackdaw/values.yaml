# See docs/install/kubernetes.md. Values marked "fixed" cannot be changed by an upgrade.

image:
  repository: jackdaw
  tag: latest  # if empty, the chart's appVersion
  reference: ""  # a full image name with a tag or digest, which overrides repository and tag
  pullPolicy: IfNotPresent
  pullSecrets: []  # Secret names

# Name of the bootstrap Service and prefix of all other names. Default: the release name. Fixed.
fullnameOverride: ""
clusterDomain: cluster.local
# Default: derived from the namespace, the name and the controller layout. Fixed.
clusterId: ""
# Converts Apache Kafka's data on existing volumes, and rejects empty volumes. Disable it after the migration.
importKafka: false
# The log directory within each volume, in which {id} stands for the node ID. Default: the volume's root. Fixed.
logDirectory: ""

brokers:
  count: 3
  # A node derives its shard count and memory budgets from the limits.
  resources:
    requests: {cpu: 100m, memory: 256Mi}
    limits: {memory: 2Gi}
  storage:  # fixed
    size: 10Gi
    className: ""  # default: the default StorageClass
  nodeSelector: {}
  tolerations: []
  affinity: {}

controllers:
  # 3, 5 or 7; or 1 for a single-node cluster. Fixed.
  count: 3
  # If false, the first brokers are also the controllers. Fixed.
  dedicated: false
  # The remaining values apply only to dedicated controllers.
  firstId: 9000  # fixed
  resources:
    requests: {cpu: 100m, memory: 256Mi}
    limits: {memory: 2Gi}
  storage:  # fixed
    size: 5Gi
    className: ""
  nodeSelector: {}
  tolerations: []
  affinity: {}

# Server settings for all nodes, such as `log.retention.hours: 72`. Quote integers above 2^53.
# Self-healing is on in a new cluster, unless you set jackdaw.self.healing.enable here.
config: {}

tls:
  # A Secret with tls.key, tls.crt and ca.crt. Enables TLS on every port. Whether it is set is fixed.
  existingSecret: ""
  # A ConfigMap with the trusted CA certificates, which replaces the Secret's ca.crt. Needed to rotate the CA.
  trustBundle:
    configMap: ""
    key: ca.crt

auth:
  # A Secret with one key per user, including `admin`, whose value is the password. Enables authentication on every
  # port. Whether it is set is fixed.
  existingSecret: ""
  # Super users. Nodes accept all of them and authenticate as the first. A second one is needed only for a rotation.
  admins: [admin]
  # Whether the other users need ACLs.
  authorization: true

kerberos:
  # A Secret with krb5.conf and kafka.keytab. Adds GSSAPI to the client and external listeners. Requires `auth`.
  existingSecret: ""

# SCRAM-SHA-512 users. An ACL has the fields of `jackdaw acl add`: operations, topic, group, transactionalId, cluster
# and prefix.
#   - name: alice
#     acls:
#       - {operations: [produce, consume], topic: orders, group: billing}
users: []

#   - {name: orders, partitions: 6, replicationFactor: 3, config: {retention.ms: 86400000}}
topics: []

# A Service per broker for clients outside Kubernetes. In `host` and `annotations`, {id} stands for the broker ID.
external:
  # NodePort, LoadBalancer or PortForward
  type: ""
  # The advertised host. Default: the Kubernetes node's IP address for NodePort, and localhost for PortForward.
  host: ""
  # Broker N advertises firstPort + N. A load balancer always uses port 9094.
  firstPort: 30092
  annotations: {}
  loadBalancerSourceRanges: []

# The source of broker.rack. Set at most one.
rack:
  # A label of the broker's pod, such as topology.kubernetes.io/zone.
  podLabel: ""
  # Assigned to brokers in round-robin order. This does not affect scheduling.
  names: []

# For each node label, what the scheduler does if it cannot spread pods evenly: ScheduleAnyway or DoNotSchedule.
# The hostname entry also adds a preferred anti-affinity, unless `affinity` has a podAntiAffinity.
# Add topology.kubernetes.io/zone only if your nodes have it: the scheduler ignores nodes that lack a listed label.
topologySpread:
  kubernetes.io/hostname: ScheduleAnyway

# See docs/operations/tiered-storage.md.
tieredStorage:
  url: ""  # s3://BUCKET/PREFIX, azblob://CONTAINER/PREFIX or gs://BUCKET/PREFIX
  azureAccount: ""
  region: ""  # of an S3 bucket
  endpoint: ""  # for servers other than the cloud's public endpoint
  # Not needed with a workload identity. A Secret with, for s3://, AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY; for
  # azblob://, AZURE_STORAGE_KEY, AZURE_STORAGE_SAS_TOKEN or AZURE_STORAGE_CONNECTION_STRING; for gs://,
  # credentials.json.
  existingSecret: ""

# The web console and the admin API, on port 9680. Without `auth`, anyone who can reach it has full access.
console:
  enabled: false
  readOnly: false
  hostNames: []  # of an Ingress or a proxy, such as kafka.example.com
  publicUrl: ""  # such as https://kafka.example.com/; required for `oidc`
  # Single sign-on. Set other jackdaw.console.oidc.* settings in `config`. See docs/security/single-sign-on.md.
  oidc:
    issuerUrl: ""
    clientId: ""
    existingSecret: ""  # a Secret with the key client-secret

# The audit log of each broker and controller. See docs/security/audit.md.
audit:
  enabled: false
  maxBytes: 1073741824  # per pod
  directory: ""  # on one of `extraVolumeMounts`, for a log shipper; empty: `audit` on the data volume

# These objects require the Prometheus Operator.
metrics:
  labels: {}  # for the selectors of your Prometheus
  serviceMonitor:
    enabled: false
    interval: 30s
    user: ""  # with authentication: one of `users`, which is granted Describe on the cluster
  prometheusRule:
    enabled: false

# Restricts the inter-broker and controller ports to the nodes. The lists contain NetworkPolicy peers; an empty list
# allows all sources. Egress, such as to tiered storage, is not restricted.
networkPolicy:
  enabled: false
  # Opens port 15008 for Istio ambient mode. The lists below then do not restrict traffic from within the mesh.
  istioAmbient: false
  clients: []  # ports 9092 and 8081
  external: []  # port 9094
  metrics: []  # port 9644
  console: []  # port 9680; if empty, the same sources as `clients`

# Broker and controller pods
podLabels: {}
podAnnotations: {}
priorityClassName: ""
serviceAccountName: ""  # an existing one
serviceAccountAnnotations: {}  # creates a service account with these, such as eks.amazonaws.com/role-arn
# A stopping broker waits for other replicas to catch up, for at most this time minus 60 seconds (at least half of it).
terminationGracePeriodSeconds: 360
extraEnv: []
extraVolumes: []
extraVolumeMounts: []

# Hook and test pods
jobs:
  # Replication throttle for draining brokers before a scale-in, in bytes per second.
  drainThrottle: 50M
  labels: {}  # of the Jobs and their pods
  podAnnotations: {}
  resources:
    requests: {cpu: 10m, memory: 32Mi}
    limits: {memory: 512Mi}

# Omits runAsUser, runAsGroup and fsGroup, which OpenShift assigns. global.openShift has the same effect.
openShift: false

# All pods
podSecurityContext:
  runAsUser: 1000
  runAsGroup: 1000
  fsGroup: 1000
  fsGroupChangePolicy: OnRootMismatch
  runAsNonRoot: true
  seccompProfile: {type: RuntimeDefault}
