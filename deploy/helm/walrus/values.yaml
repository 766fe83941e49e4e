# The Secret that you create before installing. It has these keys:
#   cluster-secret        every key of the cluster derives from it
#   database-password     for the chart's single PostgreSQL, or
#   database-connection   a connection string, with database.external
secretName: walrus

image:
  repository: walrus-server
  # Empty: the chart's appVersion.
  tag: ""
  pullSecrets: []

# The identity of the nodes and gateways. With neither create nor name, they use the namespace's default.
serviceAccount:
  create: false
  # Empty: the release's name.
  name: ""
  annotations: {}
# More labels for their pods, such as azure.workload.identity/use: "true"
podLabels: {}
# Spreads them evenly over zones. Set it before the first install, and only if the machines have a zone label.
spreadOverZones: false
# How long a stopping server lets its requests finish. The pods' grace period is 25 seconds longer. An idle server stops at once.
drainSeconds: 90

# The first start fixes these.
network:
  shards: 301
  epoch: 1d

nodes:
  # The cluster is founded when all of them have started. Later ones wait for `walrus node add`.
  count: 4
  # Encoded bytes that each node offers, such as 900GB. Empty: 90% of its volume.
  capacity: ""
  storage:
    size: 1Ti
    # Empty: the default class. Use block storage, not a network file system.
    className: ""
  # More volumes for each node. They take the slivers, and the one above keeps the ledger and the indexes. Fixed at the first install.
  disks:
    count: 0
    size: 1Ti
    className: ""
  # The server's budgets follow the memory limit, or else the request. It needs at least 384Mi.
  resources:
    requests:
      cpu: 500m
      memory: 1Gi
  nodeSelector: {}
  tolerations: []

gateways:
  count: 2
  # Stores at the gateway need a token that is signed with the key token-secret of this Secret. Empty: the chart makes the Secret
  # RELEASE-tokens, unless the settings choose otherwise. A public service sets Walrus__OpenGateway: "true" there. A tool that only renders
  # the chart makes no Secret.
  tokenSecretName: ""
  storage:
    size: 100Gi
    className: ""
  # The server's budgets follow the memory limit, or else the request. It needs at least 384Mi.
  resources:
    requests:
      cpu: 500m
      memory: 3Gi
  nodeSelector: {}
  tolerations: []

dashboard:
  # Serves it on port 31416 of each gateway's pod, always with sign-in.
  enabled: false
  # A Secret with the key dashboard-token. Empty: RELEASE-tokens, unless the settings choose otherwise, such as OpenID Connect.
  tokenSecretName: ""

notify:
  # A Secret with the key notify-url. The gateways then post a message to that URL when an incident begins or ends.
  secretName: ""

s3:
  # NodePort and LoadBalancer need tls.secretName, or allowCleartext.
  serviceType: ClusterIP
  # For its Service, such as those that make a load balancer internal.
  annotations: {}
  # The encoding of new buckets: full, balanced or compact. Empty: balanced, or full if chart 1.5 or older installed the release.
  encoding: ""
  # Buckets that are created if they are missing, as in --s3-buckets: [photos+undo=7d, backups+encoding=compact]. Giving an existing bucket
  # another encoding converts it, and earlier backups then no longer cover it.
  buckets: []
  # Keys for applications, by name: gallery: {secretName: gallery-s3, buckets: [photos], readOnly: false, policyKey: policy.json}
  # The Secret has AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, and the policy under policyKey. Restart the gateways after you change it.
  keys: {}

backup:
  # A bucket of another service, such as s3://backups/walrus. A CronJob then copies the whole cluster there.
  to: ""
  # A Secret with backup-key (from `openssl rand -hex 32`), AWS_ENDPOINT_URL, AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and, if the service
  # needs it, AWS_REGION. Keep a copy of backup-key outside the cluster, because no backup can be read without it.
  secretName: ""
  schedule: "0 3 * * *"
  # How far back the backups reach. Empty: none is removed, so the bucket's key need not be allowed to delete.
  keep: 30d
  resources:
    requests:
      cpu: 500m
      memory: 1Gi

tls:
  # A Secret of type kubernetes.io/tls. With it, the gateways serve only HTTPS, and pick up a renewed certificate.
  secretName: ""
# Lets S3's Service or the ingress expose plain HTTP. Set it if the network is private, or if something in front of them has the certificate.
allowCleartext: false

ingress:
  # Each host that is set gets a rule, and needs tlsSecretName or allowCleartext.
  s3Host: ""
  gatewayHost: ""
  className: ""
  annotations: {}
  # The certificate for these hosts.
  tlsSecretName: ""
  # The addresses of the ingress controller's pods, such as [10.244.0.0/16]. Their X-Forwarded-For and X-Forwarded-Proto then count.
  trustedProxies: []

networkPolicy:
  # Admits connections only from the release's own pods, and from the peers below. Outgoing connections stay open.
  enabled: false
  # Each is a list as in a NetworkPolicy's `from`: [{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: shop}}}]
  # List the ingress controller, Prometheus, and a load balancer's clients too. A port forward needs no entry.
  s3Clients: []
  gatewayClients: []
  dashboardClients: []
  nodeClients: []

# A new release must set one of the first three values.
database:
  # Runs three members with the operator CloudNativePG, on three machines. Every commit waits for a standby.
  cloudNativePG: false
  # Uses database-connection from the Secret. Give that database a synchronous standby.
  external: false
  # Runs one PostgreSQL. If its volume is lost, so are the latest acknowledged writes.
  acceptSingle: false
  # This and readOnlyRoot are for the single PostgreSQL.
  image: postgres:17
  # Null: true for a new database, and unchanged for a running one. A change restarts it. The servers always have a read-only root.
  readOnlyRoot: null
  storage:
    size: 50Gi
    className: ""
  resources:
    requests:
      cpu: 500m
      memory: 1Gi

# Any other server option, as a variable of every process: Walrus__ScrubRate: 16MiB
# These replace the chart's own variables. Pods with IPv6 addresses need Walrus__Bind: "::"
settings: {}
# The name of a Secret with more such variables.
settingsSecretName: ""
