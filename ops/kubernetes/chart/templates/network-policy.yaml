{{- if .Values.networkPolicy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: ashlar
  namespace: {{ .Release.Namespace | quote }}
spec:
  podSelector:
    matchExpressions:
      - {key: app, operator: In, values: [ashlar-metadata, ashlar-server, ashlar-runner]}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: ashlar
        {{- range .Values.networkPolicy.nodeCIDRs }}
        - ipBlock:
            cidr: {{ . | quote }}
        {{- end }}
    - ports:
        - port: metrics
{{- end }}
