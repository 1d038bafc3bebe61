{{- $name := include "ashlar.generatedSecret" . }}
{{- if and (eq .Values.mode "cluster") (eq $name (include "ashlar.tlsSecret" .)) }}
{{- $data := (lookup "v1" "Secret" .Release.Namespace $name).data }}
{{- $nodeName := include "ashlar.generatedNodeSecret" . }}
{{- $nodeData := (lookup "v1" "Secret" .Release.Namespace $nodeName).data }}
{{- if not $data }}
  {{- /* The CA's key is discarded, so no other certificate can ever get access. */}}
  {{- $days := 18250 }}
  {{- $ca := genCAWithKey "ashlar-chart-ca" $days (genPrivateKey "ecdsa") }}
  {{- $names := list "ashlar-server" (printf "*.ashlar-metadata.%s.svc.%s" .Release.Namespace .Values.clusterDomain) }}
  {{- $own := genSignedCertWithKey "ashlar" nil $names $days $ca (genPrivateKey "ecdsa") }}
  {{- $data = dict
        "ca.crt" (b64enc $ca.Cert)
        "tls.crt" (b64enc $own.Cert)
        "tls.key" (b64enc $own.Key)
        "sealing.key" (b64enc (randBytes 32)) }}
  {{- $node := genSignedCertWithKey "ashlar-node" nil (list "csi-node.role.ashlar") $days $ca (genPrivateKey "ecdsa") }}
  {{- $nodeData = dict "ca.crt" (b64enc $ca.Cert) "tls.crt" (b64enc $node.Cert) "tls.key" (b64enc $node.Key) }}
{{- end -}}
# The certificate and the sealing key that the pods share. Like the data, they outlive the release.
apiVersion: v1
kind: Secret
metadata:
  {{- include "ashlar.objectMeta" (list . "credentials") | nindent 2 }}
  annotations:
    helm.sh/resource-policy: keep
immutable: true # 'helm template' cannot see the Secret, and its new keys must not replace those in use
data:
  {{- toYaml $data | nindent 2 }}
{{- if eq $nodeName (include "ashlar.nodeTlsSecret" .) }}
---
# The node plugins' certificate, which imposes their role. A node can read every Secret that one of its pods uses.
apiVersion: v1
kind: Secret
metadata:
  {{- include "ashlar.objectMeta" (list . "node-credentials") | nindent 2 }}
  annotations:
    helm.sh/resource-policy: keep
immutable: true
data:
  {{- toYaml $nodeData | nindent 2 }}
{{- end }}
{{- end }}
