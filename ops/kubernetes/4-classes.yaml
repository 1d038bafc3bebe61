# Generated from the Helm chart by ops/kubernetes/generate.
# The snapshot class is in the directory snapshots.
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata:
  name: "ashlar"
provisioner: csi.ashlar.io
parameters:
  csi.storage.k8s.io/fstype: ext4
  mirrors: "3"
allowVolumeExpansion: true
reclaimPolicy: Delete
volumeBindingMode: Immediate
