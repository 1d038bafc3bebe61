{{- if .Values.networkPolicy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: ashlar
  namespace: {{ .Release.Namespace | quote }}
spec:
  podSelector:
    matchExpressions:
      - {key: app, operator: In, values: [ashlar-metadata, ashlar-server, ashlar-runner, ashlar-share]}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: ashlar
            matchExpressions:
              - {key: app, operator: NotIn, values: [ashlar-share]}
        {{- range .Values.networkPolicy.nodeCIDRs }}
        - ipBlock:
            cidr: {{ . | quote }}
        {{- end }}
    - ports:
        - port: metrics
{{- end }}
