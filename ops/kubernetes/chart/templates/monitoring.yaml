{{- $cluster := eq .Values.mode "cluster" }}
{{- if and (or $cluster (include "ashlar.hasRunners" .)) .Values.monitoring.enabled }}
{{- $labels := mergeOverwrite (include "ashlar.labels" "monitoring" | fromYaml) .Values.monitoring.labels }}
{{- if .Capabilities.APIVersions.Has "monitoring.coreos.com/v1/ServiceMonitor" }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: ashlar
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- toYaml $labels | nindent 4 }}
spec:
  jobLabel: app # the alerts expect the job ashlar-metadata
  selector:
    matchExpressions:
      - {key: app, operator: In, values: [ashlar-metadata, ashlar-server, ashlar-runner]}
  endpoints:
    - port: metrics
      interval: {{ .Values.monitoring.interval }}
      {{- with include "ashlar.metricsSecret" . }}
      authorization:
        credentials: {name: {{ quote . }}, key: token}
      {{- end }}
      relabelings:
        # A pod's address changes at each restart, but its name does not.
        - {action: replace, sourceLabels: [__meta_kubernetes_pod_name], targetLabel: instance}
{{- end }}
{{- if and $cluster (.Capabilities.APIVersions.Has "monitoring.coreos.com/v1/PrometheusRule") }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: ashlar
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- toYaml $labels | nindent 4 }}
spec:
  {{- .Files.Get "files/alerts.yaml" | nindent 2 }}
{{- end }}
{{- end }}
