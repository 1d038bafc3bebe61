# A storage class for volumes with three mirrors, and a snapshot class.
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata:
  name: ashlar
provisioner: csi.ashlar.io
parameters:
  mirrors: "3"
  csi.storage.k8s.io/fstype: ext4
allowVolumeExpansion: true
reclaimPolicy: Delete
volumeBindingMode: Immediate
---
# Requires the custom resource definitions of the Kubernetes snapshot controller.
apiVersion: snapshot.storage.k8s.io/v1
kind: VolumeSnapshotClass
metadata:
  name: ashlar
driver: csi.ashlar.io
deletionPolicy: Delete
