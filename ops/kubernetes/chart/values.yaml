# driver:  only the CSI driver, for an Ashlar cluster outside Kubernetes. Set metadata.addresses.
# cluster: the driver, the metadata peers and the servers. Set metadata.nodes and server.nodes.
mode: driver

image:
  repository: localhost/ashlar
  # Default: the chart's appVersion.
  tag: ""
  # Also applies to the sidecars.
  pullPolicy: IfNotPresent
  # The names of Secrets with registry credentials.
  pullSecrets: []

# Admits clients without credentials: any pod that reaches a server can then read and change all volumes.
# It implies share.trustedNetwork. In mode cluster, it also turns TLS off, unless tls.secretName is set.
trustedNetwork: false

tls:
  # A Secret with tls.crt, tls.key and ca.crt, for mutual TLS with the daemons.
  # Default in mode cluster: ashlar-credentials, which the chart creates.
  secretName: ""
  # The same for the node plugins, whose certificate should have the DNS name csi-node.role.ashlar.
  # Default: ashlar-node-credentials, if the chart has created it, and otherwise secretName.
  nodeSecretName: ""
  # A Secret with sealing.key, which encrypts the secrets in the mapping tables. It needs TLS.
  # Default: ashlar-credentials, if that has the certificate.
  sealingKeySecretName: ""

masterKey:
  # A Secret with a master key file, for storage classes with 'encrypted: true'.
  # Keep a copy elsewhere: the Secret is deleted with its namespace, and the volumes cannot be read without it.
  secretName: ""
  # The file's name in that Secret.
  key: master.keys

metadata:
  # Mode driver: the HOST:PORT of each metadata peer.
  addresses: []
  # Mode cluster: the node of each peer, by its label kubernetes.io/hostname. Name 3 or 5 nodes, or 1 for a trial.
  nodes: []
  # Peer N keeps its data in the directory metadata-N below this path on its node.
  hostPath: /var/lib/ashlar
  javaOptions: ""
  resources:
    requests: {cpu: 100m, memory: 400Mi}
  priorityClassName: system-cluster-critical
  tolerations: []
  podAnnotations: {}

server:
  # Mode cluster: one entry for each server. Add new entries at the end. An entry is a node's label
  # kubernetes.io/hostname, or an object:
  #   - node: worker-1
  #     name: worker-1-b        # unique and permanent (default: the node, with '-' for '.')
  #     zone: rack-1            # the failure domain (default: the node)
  #     path: /mnt/ashlar       # the directory on the node (default: server-NAME below hostPath)
  #     devices: [a, b=500GiB]  # subdirectories of path, one per disk, with an optional capacity (default: one in path)
  nodes: []
  hostPath: /var/lib/ashlar
  # Options of 'ashlar server' for all servers, such as 'resync-rate: 100MiB'.
  options: {}
  # Uses the nodes' network instead of the pod network. Allows only one server per node.
  hostNetwork: false
  javaOptions: ""
  # A server sizes its heap and its map cache by the memory request. A memory limit would also limit the page cache.
  resources:
    requests: {cpu: 250m, memory: 1Gi}
  priorityClassName: system-cluster-critical
  tolerations: []
  podAnnotations: {}

# Mode cluster: the SELinux context of the metadata peers and servers, which must have access to their host paths.
seLinuxOptions: {type: spc_t}

# Allows an upgrade to restart servers or metadata peers while one of them is not ready.
upgradeWhileDegraded: false

controller:
  javaOptions: ""
  resources:
    requests: {cpu: 100m, memory: 192Mi}
  priorityClassName: system-cluster-critical
  nodeSelector: {}
  tolerations: []
  podAnnotations: {}

node:
  # kernel: the kernel's NBD driver. fuse: qemu-storage-daemon and a loop device, for nodes without that driver.
  # nvme: the kernel's NVMe over TCP driver. In mode cluster, the servers then also listen for NVMe on port 4420.
  attach: kernel
  # How nodes authenticate with 'attach: nvme': none, dhchap or tls. Only tls encrypts, and it needs tlshd on each node.
  # Both need a sealing key. In mode cluster, none needs trustedNetwork.
  nvmeAuth: none
  # Runs 'modprobe nbd' or 'modprobe nvme-tcp' when the node plugin starts, unless 'attach' is fuse.
  loadModule: true
  # The maximum number of volumes per node; 0 means no limit.
  maxVolumes: 0
  # Trims the mounted file systems at this interval, such as 1d, to free the space of deleted files. Default: never.
  trimEvery: ""
  kubeletDir: /var/lib/kubelet
  javaOptions: ""
  resources:
    requests: {cpu: 100m, memory: 192Mi}
  priorityClassName: system-node-critical
  nodeSelector: {}
  tolerations:
    - operator: Exists
  podAnnotations: {}

# Moves the pods of a lost node, if their storage class has the parameter 'failover: "true"'.
failover:
  # Each runs on another node, so that one is left. 0 turns failover off, also for the NFS servers.
  replicas: 2
  # No pod moves if more than one node, and more than this share of the nodes, vanish at once.
  maxLostPercent: 49
  javaOptions: ""
  resources:
    requests: {cpu: 20m, memory: 128Mi}
  priorityClassName: system-cluster-critical
  nodeSelector: {}
  tolerations: []
  podAnnotations: {}

# The NFS servers of ReadWriteMany file systems: one pod for each claim that is in use.
# A change applies to a server when its pod is next created.
share:
  enabled: true
  # Such claims are refused until you set this. NFS admits nodes by their addresses, so a pod whose traffic is
  # translated to a node's address can read and change the files.
  trustedNetwork: false
  javaOptions: ""
  # A memory limit would also limit the page cache.
  resources:
    requests: {cpu: 20m, memory: 192Mi}
  priorityClassName: system-cluster-critical
  # It applies in addition to node.nodeSelector.
  nodeSelector: {}
  tolerations: []
  podAnnotations: {}

# Backups by storage class, and restores of claims. See the manual's protect/kubernetes-backups.md.
backup:
  # The store of classes that name none: a name from 'ashlar store list', s3://BUCKET/PREFIX, or a directory in 'volume'.
  # Setting it starts the runners.
  store: ""
  # The volume of a directory store, such as 'nfs: {server: nas, path: /backups}'. The runners and the controller
  # mount it at /mnt/backup, so all their nodes must see the same files.
  volume: {}
  # A Secret with backup.key, the key file of the stores. A directory or an S3 location needs it.
  # Keep a copy elsewhere: the Secret is deleted with its namespace, and no backup can be restored without it.
  keySecretName: ""
  # Allows stores without a key, here and in api.backupStores. Anyone who can read such a store can read the volumes.
  unencrypted: false
  # A Secret with environment variables for S3, such as AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and AWS_REGION.
  credentialsSecretName: ""
  # Lets claims restore the backups of another namespace. For example: [{from: production, to: staging}]
  allowRestore: []

# Replication with a second cluster. That cluster must reach this one's API.
replication:
  # A Secret with the remotes' tokens and CA certificates. Setting it starts the runners, which mount it at /etc/ashlar/remotes.
  secretName: ""
  # Adds the sidecar for VolumeReplication objects. It needs the CRDs and the controller of csi-addons.
  csiAddons: false

# The daemons that make scheduled backups and pull replicas, if backup.store or replication.secretName is set.
runner:
  # Each makes up to two backups at a time. 0 leaves the backups to runners outside Kubernetes.
  replicas: 1
  javaOptions: ""
  # The heap grows to 1 GiB during two backups, or to a quarter of a limit above 4Gi (at most 8 GiB).
  resources:
    requests: {cpu: 100m, memory: 512Mi}
    limits: {memory: 1536Mi}
  priorityClassName: ""
  nodeSelector: {}
  tolerations: []
  podAnnotations: {}

# The management API and the console, at https://ashlar-api.NAMESPACE.svc:10881.
api:
  enabled: false
  # A Secret with tls.crt and tls.key, for the names by which callers reach the Service.
  secretName: ""
  replicas: 2
  serviceType: ClusterIP
  # The S3 backup stores that callers may name, such as 'offsite: s3://bucket/prefix'. They need a memory limit of 1536Mi.
  backupStores: {}
  # A Secret with backup.key, the key file of these stores, which they need.
  backupKeySecretName: ""
  # Further entries of the container's 'env', such as S3 credentials from a Secret.
  env: []
  javaOptions: ""
  resources:
    requests: {cpu: 100m, memory: 256Mi}
    # Enough to serve replication. The jobs of backupStores need 1536Mi.
    limits: {memory: 520Mi}
  priorityClassName: ""
  nodeSelector: {}
  tolerations: []
  podAnnotations: {}

# Restricts pods with volumes to zones that have servers.
topology:
  enabled: false

# Publishes the free space to the scheduler. Off by default, because volumes are thin.
storageCapacity:
  enabled: false

# Reports abnormal volumes as events on their claims.
healthMonitor:
  enabled: false

# Serves the changed blocks between snapshots to backup programs. Needs the SnapshotMetadataService CRD.
snapshotMetadata:
  enabled: false
  # A Secret with tls.crt and tls.key, for the name ashlar-snapshot-metadata.NAMESPACE.
  secretName: ""
  # The CA of that certificate, as PEM: --set-file snapshotMetadata.caCert=ca.pem
  caCert: ""
  audience: csi.ashlar.io

sidecars:
  images:
    provisioner: registry.k8s.io/sig-storage/csi-provisioner:v6.3.0
    attacher: registry.k8s.io/sig-storage/csi-attacher:v4.12.0
    resizer: registry.k8s.io/sig-storage/csi-resizer:v2.2.1
    snapshotter: registry.k8s.io/sig-storage/csi-snapshotter:v8.6.0
    registrar: registry.k8s.io/sig-storage/csi-node-driver-registrar:v2.17.0
    healthMonitor: registry.k8s.io/sig-storage/csi-external-health-monitor-controller:v0.18.0
    snapshotMetadata: registry.k8s.io/sig-storage/csi-snapshot-metadata:v1.1.0
    csiAddons: quay.io/csiaddons/k8s-sidecar:v0.14.0
  # The time limit for a call to the driver.
  timeout: 60s
  resources:
    requests: {cpu: 10m, memory: 32Mi}

storageClass:
  create: true
  name: ashlar
  # Makes it the class of claims that name none.
  default: false
  fsType: ext4
  reclaimPolicy: Delete
  volumeBindingMode: Immediate
  mountOptions: []
  parameters:
    mirrors: 3

# A VolumeSnapshotClass and a VolumeGroupSnapshotClass, each only if the cluster has its CRD.
snapshotClass:
  create: true
  name: ashlar
  deletionPolicy: Delete

# VolumeAttributesClasses by name, if the cluster has that API. For example: {slow: {iops: 500}}
volumeAttributesClasses: {}

# A ServiceMonitor for the daemons, and in mode cluster a PrometheusRule with the alerts, each only if the cluster has its CRD.
monitoring:
  enabled: true
  interval: 30s
  # The labels by which your Prometheus selects these objects.
  labels: {}
  # A Secret whose key 'token' is the bearer token for all metrics, even without these objects.
  # Default: ashlar-metrics, which the chart creates unless trustedNetwork is set.
  tokenSecretName: ""

# Mode cluster: admits only Ashlar's own pods and the nodes to the daemons. Any pod can still reach the metrics ports.
networkPolicy:
  enabled: false
  # The addresses from which the nodes' host network reaches pods.
  nodeCIDRs: []

clusterDomain: cluster.local
