# Generated from the Helm chart by ops/kubernetes/generate.
# Replace the addresses in ASHLAR_METADATA with your own.
apiVersion: v1
kind: Namespace
metadata:
  name: ashlar
  labels:
    pod-security.kubernetes.io/enforce: privileged # the node plugin mounts volumes for other pods
---
# The addresses of the metadata peers.
apiVersion: v1
kind: ConfigMap
metadata:
  name: ashlar
  namespace: "ashlar"
data:
  ASHLAR_METADATA: "metadata-1:10801,metadata-2:10801,metadata-3:10801"
---
apiVersion: storage.k8s.io/v1
kind: CSIDriver
metadata:
  name: csi.ashlar.io
spec:
  attachRequired: true
  podInfoOnMount: false
  fsGroupPolicy: File
  storageCapacity: false
  volumeLifecycleModes: [Persistent]
