# Values for ChartIT that switch on the chart's optional features.
mode: cluster
image: {repository: "registry.example:5000/ashlar", tag: "1.0", pullSecrets: [registry]}
tls: {secretName: ashlar-tls}
masterKey: {secretName: ashlar-keys}
metadata: {nodes: [a.example, b, c], javaOptions: -Xmx256m}
server:
  nodes:
    - a.example
    - b
    - {node: b, name: second, zone: rack-2, path: /mnt/ashlar, devices: [a, b=500GiB]}
  options:
    device-class: nvme
    shards: 2
    resync-rate: 100MiB
    scrub-rate: 0
    map-memory: 2147483648
    direct-writes: "off"
    inline-io: "on"
    lease-follow-delay: 10
  tolerations: [{key: storage, operator: Exists}]
  podAnnotations: {example.com/owner: storage}
controller: {nodeSelector: {role: control}, javaOptions: -Xmx256m}
node: {attach: fuse, maxVolumes: 100, trimEvery: 1d, kubeletDir: /var/lib/k0s/kubelet}
share: {trustedNetwork: true}
topology: {enabled: true}
storageCapacity: {enabled: true}
healthMonitor: {enabled: true}
replication: {secretName: remotes, csiAddons: true}
snapshotMetadata: {enabled: true, secretName: changed-blocks, caCert: "-----BEGIN CERTIFICATE-----"}
storageClass:
  default: true
  mountOptions: [noatime]
  parameters: {encrypted: true, iops: 1000000, minCopies: "2"}
volumeAttributesClasses: {slow: {iops: 500, bandwidth: 10MiB}}
monitoring: {labels: {release: prometheus}}
networkPolicy: {enabled: true, nodeCIDRs: [10.0.0.0/24]}
backup:
  store: /mnt/backup/ashlar
  volume: {nfs: {server: nas.example, path: /backups}}
  keySecretName: backup-key
  credentialsSecretName: s3
  allowRestore: [{from: production, to: staging}]
runner: {replicas: 2, javaOptions: -Dashlar.log=DEBUG}
api:
  enabled: true
  secretName: api-https
  backupStores: {offsite: "s3://bucket/prefix"}
  resources: {limits: {memory: 1Gi}}
  backupKeySecretName: backup-key
  javaOptions: -Dashlar.log=DEBUG
  env:
    - {name: AWS_ACCESS_KEY_ID, valueFrom: {secretKeyRef: {name: s3, key: id}}}
