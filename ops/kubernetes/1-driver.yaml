# Registers the CSI driver with Kubernetes, with its namespace and configuration.
apiVersion: v1
kind: Namespace
metadata:
  name: ashlar
  labels:
    pod-security.kubernetes.io/enforce: privileged # the node plugin mounts volumes for other pods
---
apiVersion: storage.k8s.io/v1
kind: CSIDriver
metadata:
  name: csi.ashlar.io
spec:
  attachRequired: true
  podInfoOnMount: false
  fsGroupPolicy: File
  volumeLifecycleModes: [Persistent]
---
# The addresses of the metadata peers. Replace them with your own.
apiVersion: v1
kind: ConfigMap
metadata:
  name: ashlar
  namespace: ashlar
data:
  ASHLAR_METADATA: metadata-1:7100,metadata-2:7100,metadata-3:7100
