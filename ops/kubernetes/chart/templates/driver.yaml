apiVersion: storage.k8s.io/v1
kind: CSIDriver
metadata:
  name: csi.ashlar.io
spec:
  attachRequired: true
  podInfoOnMount: false
  fsGroupPolicy: File
  storageCapacity: {{ .Values.storageCapacity.enabled }}
  volumeLifecycleModes: [Persistent]
---
# The addresses of the metadata peers.
apiVersion: v1
kind: ConfigMap
metadata:
  name: ashlar
  namespace: {{ .Release.Namespace | quote }}
data:
  {{- include "ashlar.environment" . | nindent 2 }}
