{{- $serves := or (eq .Values.mode "cluster") (include "ashlar.hasRunners" .) (.Values.api).enabled }}
{{- if and $serves (include "ashlar.metricsSecret" .) (not .Values.monitoring.tokenSecretName) }}
{{- $known := lookup "v1" "Secret" .Release.Namespace (include "ashlar.metricsSecret" .) -}}
# The bearer token for the daemons' metrics.
apiVersion: v1
kind: Secret
metadata:
  {{- include "ashlar.objectMeta" (list . "metrics") | nindent 2 }}
immutable: true # 'helm template' cannot see the Secret, and running pods would not read a new token
data:
  token: {{ dig "data" "token" (randAlphaNum 43 | b64enc) $known }}
{{- end }}
