{{- range list "snapshot.storage.k8s.io/v1/VolumeSnapshotClass" "groupsnapshot.storage.k8s.io/v1/VolumeGroupSnapshotClass" }}
{{- if and $.Values.snapshotClass.create ($.Capabilities.APIVersions.Has .) }}
---
apiVersion: {{ dir . }}
kind: {{ base . }}
metadata:
  name: {{ $.Values.snapshotClass.name | quote }}
driver: csi.ashlar.io
deletionPolicy: {{ $.Values.snapshotClass.deletionPolicy }}
{{- end }}
{{- end }}
