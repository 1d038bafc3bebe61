{{- $name := "ashlar-metrics" }}
{{- $serves := or (eq .Values.mode "cluster") (include "ashlar.hasRunners" .) (.Values.api).enabled }}
{{- if and $serves (eq $name (include "ashlar.metricsSecret" .)) }}
{{- if not (or .Values.monitoring.tokenSecretName (include "ashlar.seesCluster" .)) }}
  {{- fail (printf "without access to the cluster, as in 'helm template', the chart cannot see the token for the metrics. Set monitoring.tokenSecretName to a Secret of your own with the key 'token', or to %s for a new token" $name) }}
{{- end }}
{{- $known := lookup "v1" "Secret" .Release.Namespace $name -}}
# The bearer token for the daemons' metrics. It outlives the release, because a Prometheus may have a copy.
apiVersion: v1
kind: Secret
metadata:
  {{- include "ashlar.objectMeta" (list . "metrics") | nindent 2 }}
  annotations:
    helm.sh/resource-policy: keep
immutable: true # running pods would not read a new token
data:
  token: {{ dig "data" "token" (randAlphaNum 43 | b64enc) $known }}
{{- end }}
