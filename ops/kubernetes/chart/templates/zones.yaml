{{- if .Values.topology.enabled }}
# The zone that each node plugin reports.
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "ashlar.objectMeta" (list . "zones") | nindent 2 }}
data: {{ (include "ashlar.zones" . | fromJson).reported | toJson }}
{{- end }}
