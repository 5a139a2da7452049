# SPDX-License-Identifier: Apache-2.0
#
# The chart's values and their defaults. docs/guides/kubernetes.md explains how to use them.

image:
  repository: tagbahn
  # Default: the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
  # Names of Secrets with credentials for the image registry.
  pullSecrets: []

# The DNS domain of the Kubernetes cluster.
clusterDomain: cluster.local

# Applies to all pods. The IDs are those of the image's user.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  seccompProfile: {type: RuntimeDefault}
# On OpenShift, leaves out the IDs above that are 10001, so that it can assign its own.
adaptToOpenShift: true

nodes:
  replicas: 3
  # Give 10,000 clients 2Gi. With a request of 1Gi or more, the heap starts at half of it, unless jvmOptions sizes the heap.
  resources:
    requests: {cpu: 250m, memory: 512Mi}
    limits: {memory: 512Mi}
  # Any settings of docs/reference/settings.md that the chart does not set itself.
  settings:
    # Request buffers must fit within the memory limit, half of which is heap.
    rpc.inbound-bytes: 48MiB
    http.body-bytes: 16MiB
    http.inbound-bytes: 32MiB
    http.outbound-bytes: 32MiB
    sparql.copy-bytes: 64MiB
  # Kubernetes does not allow these two to change after the installation. An empty class selects the default one.
  storage:
    size: 1Gi
    className: ""
  # What the scheduler does if it cannot spread the nodes evenly over zones: ScheduleAnyway or DoNotSchedule.
  zoneSpread: ScheduleAnyway
  # Must be longer than the settings cluster.handover and node.drain together.
  terminationGracePeriodSeconds: 60
  jvmOptions: ""
  podAnnotations: {}
  podLabels: {}
  nodeSelector: {}
  tolerations: []
  priorityClassName: ""
  # The Service for clients, with the ports 21300 (Thrift) and 8500 (HTTPS).
  service:
    type: ClusterIP
    annotations: {}
    loadBalancerSourceRanges: []

# Cluster keys protect the traffic between nodes.
keys:
  # A Secret with the files in keys/every-node from `tagbahn keys init`. Default: the chart generates the keys.
  existingSecret: ""

# The certificate for clients.
tls:
  # A Secret with tls.crt and tls.key. Default: the chart generates a CA and a certificate.
  existingSecret: ""
  # Whether clients need ca.crt from that Secret. Set it to false for a certificate from a public CA.
  privateCa: true
  # Further names and addresses for the generated certificate, such as those of a load balancer.
  extraDnsNames: []
  extraIpAddresses: []

# Tagbahn namespaces that can be read without a token. If there are any, they must include default. "*" means all.
anonymousRead: []

# A Service that answers DNS queries on port 53. DNS carries no tokens, so it needs dns.namespaces or anonymousRead.
dns:
  enabled: false
  # The only Tagbahn namespaces that DNS answers for. "*" means all. Unlike anonymousRead, this leaves HTTP and Thrift closed.
  namespaces: []
  service:
    type: ClusterIP
    # A fixed address, for the forwarding rule in the cluster's DNS server.
    clusterIP: ""
    annotations: {}
    loadBalancerSourceRanges: []

router:
  enabled: false
  replicas: 2
  # The Tagbahn namespace in which the router finds its targets.
  namespace: default
  # Rules as in docs/guides/router.md.
  routes: []
  # Lets a request name any service or concept in a header. This is allowed only with a Service of type ClusterIP.
  allowAnyTarget: true
  extraArgs: []
  token:
    # Rules for the generated token. Default: read in the namespaces that the router uses.
    allow: []
    # A Secret whose key "token" holds a token that you created. Default: the chart generates the token.
    existingSecret: ""
  resources:
    requests: {cpu: 100m, memory: 384Mi}
    limits: {memory: 384Mi}
  jvmOptions: ""
  podAnnotations: {}
  podLabels: {}
  nodeSelector: {}
  tolerations: []
  priorityClassName: ""
  # The Service for requests, with the port 80.
  service:
    type: ClusterIP
    annotations: {}
    loadBalancerSourceRanges: []

# Copies the pods behind Kubernetes Services into the registry.
importer:
  enabled: false
  replicas: 1
  # The Kubernetes namespaces to import, with a Role in each. Default: all, with a ClusterRole.
  sourceNamespaces: []
  # The Tagbahn namespace for all copies. Default: the one with the name of the Kubernetes namespace.
  into: ""
  maxStale: 15m
  extraArgs: []
  token:
    # Default: read and register in the namespaces that receive copies. If neither sourceNamespaces nor into is set, the
    # importer has to create namespaces, and the token also has the scope operate.
    allow: []
    existingSecret: ""
  resources:
    requests: {cpu: 100m, memory: 512Mi}
    limits: {memory: 512Mi}
  jvmOptions: -XX:MaxRAMPercentage=50 -XX:+ExitOnOutOfMemoryError
  podAnnotations: {}
  podLabels: {}
  nodeSelector: {}
  tolerations: []
  priorityClassName: ""

metrics:
  # Creates a token with which Prometheus can scrape the nodes.
  enabled: false
  token:
    # Default: read in all namespaces, which the metrics by namespace need.
    allow: []
    existingSecret: ""
  # PodMonitors for the Prometheus Operator.
  podMonitor:
    enabled: false
    interval: 30s
    labels: {}
  # The alerts of files/alerts.yaml, as a PrometheusRule.
  prometheusRule:
    enabled: false
    labels: {}

# Opens the cluster port to nodes only, and the other ports to the release's own pods and to the peers below.
networkPolicy:
  enabled: false
  # Entries of a NetworkPolicy's "from" list. Default: everyone.
  clients: []
