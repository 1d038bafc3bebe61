# Generated from the Helm chart by ops/kubernetes/generate.
# Needs the CRDs of Kubernetes' snapshot controller.
apiVersion: snapshot.storage.k8s.io/v1
kind: VolumeSnapshotClass
metadata:
  name: "ashlar"
driver: csi.ashlar.io
deletionPolicy: Delete
