# See docs/how-to/kubernetes.md.

image:
  # Required: the repository to which you pushed the image.
  repository: ""
  # The default is the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []

# 3 or 5. To change it later, follow "Change the number of nodes" in the guide.
replicas: 3
# Lets the nodes form a new cluster if all volumes are empty. Set it to false once the cluster exists.
bootstrap: true
# The new node ids of pods that lost their volume or were added later, by pod number, such as {"1": n1b}.
# Otherwise, pod N runs as node nN.
replacements: {}
# The ids that you have removed with "caxton cluster remove", such as [n3, n4]. Required to lower replicas.
removedNodes: []
# RollingUpdate restarts the pods one at a time after a change. With OnDelete, a pod changes only when you delete it.
updateStrategy: RollingUpdate
# Runs idle pods instead of servers, so that you can restore a backup or rescue a node.
maintenance: false
clusterDomain: cluster.local

tls:
  # A Secret with ca.crt, tls.crt and tls.key (PKCS#8) for all nodes. Required unless insecure is true.
  secretName: ""
  # The certificate names that identify nodes and operators.
  nodeNames: [caxton-node]
  operatorNames: [caxton-operator]
# Runs without TLS. Anyone who can reach the pods then has full access.
# The console and the HTTP API then also need settings.admin-public-origins.
insecure: false

# Secrets with the key "token", for the settings admin-token-file and operator-token-file.
adminTokenSecretName: ""
operatorTokenSecretName: ""

# More server settings, such as {streams-max: 50000}: see docs/reference/settings.md.
settings: {}
# More environment variables of the servers, as in a container specification.
env: []
# More volumes of the servers and their mounts, as in a pod specification.
extraVolumes: []
extraVolumeMounts: []

# The heap follows the memory limit: see docs/how-to/size-memory.md. A CPU limit can cause needless elections.
resources:
  requests: {cpu: "1", memory: 2Gi}
  limits: {memory: 2Gi}
storage:
  # To change it later, follow "Grow the volumes" in the guide.
  size: 20Gi
  # The default is the Kubernetes cluster's default storage class.
  className: ""

# No two pods run on machines with the same value of this label. Use "" on a test cluster with one machine.
antiAffinityTopologyKey: kubernetes.io/hostname
# As in a pod specification. The default labelSelector matches this release's servers.
topologySpreadConstraints: []
# An existing PriorityClass and ServiceAccount for the servers.
priorityClassName: ""
serviceAccountName: ""
# More labels of the server and backup pods.
podLabels: {}
nodeSelector: {}
tolerations: []
podAnnotations: {}
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}

# One Service for each pod, for gRPC clients outside Kubernetes. Requires TLS.
external:
  enabled: false
  type: LoadBalancer
  annotations: {}
  # Annotations of single Services by pod number, such as {"0": {external-dns.alpha.kubernetes.io/hostname: c0.example.com}}.
  annotationsByPod: {}

# A PodMonitor for the Prometheus Operator. With TLS, it requires adminTokenSecretName.
podMonitor:
  enabled: false
  # The labels by which your Prometheus selects PodMonitors.
  labels: {}

backup:
  enabled: false
  schedule: "0 * * * *"
  keep: 48
  # Set one of these two: s3://BUCKET/FOLDER, or the name of an existing PersistentVolumeClaim.
  bucket: ""
  claimName: ""
  # A Secret whose keys become environment variables, such as AWS_ACCESS_KEY_ID.
  envSecretName: ""
  # An existing ServiceAccount, for example one that is bound to a cloud role.
  serviceAccountName: ""
  # A Secret like tls.secretName with an operator's certificate. The default is the nodes' certificate.
  tlsSecretName: ""
  # A backup that takes longer is stopped, so that it cannot block the following ones.
  deadlineSeconds: 21600
  resources:
    requests: {cpu: 250m, memory: 1Gi}
    limits: {memory: 1Gi}
