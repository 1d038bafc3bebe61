{{- with .Values.storageClass }}
{{- if .create }}
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata:
  name: {{ .name | quote }}
  {{- if .default }}
  annotations:
    storageclass.kubernetes.io/is-default-class: "true"
  {{- end }}
provisioner: csi.ashlar.io
parameters:
  csi.storage.k8s.io/fstype: {{ .fsType }}
  {{- include "ashlar.parameters" .parameters | trim | nindent 2 }}
{{- with .mountOptions }}
mountOptions: {{ toJson . }}
{{- end }}
allowVolumeExpansion: true
reclaimPolicy: {{ .reclaimPolicy }}
volumeBindingMode: {{ .volumeBindingMode }}
{{- end }}
{{- end }}
{{- if .Capabilities.APIVersions.Has "storage.k8s.io/v1/VolumeAttributesClass" }}
{{- range $name, $parameters := .Values.volumeAttributesClasses }}
---
apiVersion: storage.k8s.io/v1
kind: VolumeAttributesClass
metadata:
  name: {{ $name | quote }}
driverName: csi.ashlar.io
parameters:
  {{- include "ashlar.parameters" $parameters | trim | nindent 2 }}
{{- end }}
{{- end }}
