{{- if .Values.snapshotMetadata.enabled }}
apiVersion: v1
kind: Service
metadata:
  {{- include "ashlar.objectMeta" (list . "snapshot-metadata") | nindent 2 }}
spec:
  selector:
    app: ashlar-controller
  ports:
    - {name: grpc, port: 6443, targetPort: 50051}
---
apiVersion: cbt.storage.k8s.io/v1beta1
kind: SnapshotMetadataService
metadata:
  name: csi.ashlar.io
spec:
  address: ashlar-snapshot-metadata.{{ .Release.Namespace }}:6443
  caCert: {{ b64enc .Values.snapshotMetadata.caCert }}
  audience: {{ .Values.snapshotMetadata.audience | quote }}
{{- end }}
