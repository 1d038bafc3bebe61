{{- /*
Refuses values that leave volumes open without consent, and upgrades that would lock the running pods out.
This file renders nothing, and 'lookup' finds nothing in 'helm template'.
*/}}
{{- $values := .Values }}
{{- $namespace := .Release.Namespace }}
{{- $tls := include "ashlar.tlsSecret" . }}
{{- $generated := include "ashlar.generatedSecret" . }}
{{- $consent := "trustedNetwork=true" }}
{{- if eq $tls $generated }}
  {{- $consent = printf "%s,tls.secretName=%s" $consent $generated }}
{{- end }}

{{- if and $tls (not $values.tls.secretName) (not (include "ashlar.seesCluster" .)) }}
  {{- fail (printf "without access to the cluster, as in 'helm template', the chart cannot see whether a running release has TLS, or which keys. Set tls.secretName to a Secret of your own, or to %s for new keys. For a release without TLS, set trustedNetwork=true" $generated) }}
{{- end }}

{{- $peers := lookup "apps/v1" "StatefulSet" $namespace "ashlar-metadata" }}
{{- $running := (lookup "v1" "ConfigMap" $namespace "ashlar").data }}
{{- if and $running (dig "spec" "replicas" 0 $peers) }}
  {{- $volume := dict }}
  {{- range dig "spec" "template" "spec" "volumes" list $peers }}
    {{- if eq .name "tls" }}{{ $volume = . }}{{ end }}
  {{- end }}
  {{- $sources := dig "projected" "sources" (list $volume) $volume }}
  {{- $used := dig "secret" "secretName" (dig "secret" "name" "" (first $sources)) $volume }}
  {{- $ready := dig "status" "readyReplicas" 0 $peers }}
  {{- $reinstall := "stop the pods that use volumes, run 'helm uninstall', and install the chart again, which keeps the data" }}

  {{- if and (not $running.ASHLAR_TLS) $tls (or $ready (not $values.tls.secretName)) }}
    {{- fail (printf "this release runs without TLS, so any pod that reaches a server can read and change all volumes. An upgrade cannot turn TLS on, because daemons with and without it cannot reach each other. To go on without it, set trustedNetwork=true, and no tls.secretName. To turn it on, %s" $reinstall) }}
  {{- end }}
  {{- if and $running.ASHLAR_TLS $ready (ne $tls $used) (has $tls (list "" $generated)) }}
    {{- fail (printf "the daemons use the certificate in the Secret %s, and could not reach those without it: set tls.secretName=%s" $used $used) }}
  {{- end }}
  {{- if and $ready (eq $tls $generated) (not (lookup "v1" "Secret" $namespace $generated)) }}
    {{- fail (printf "the Secret %s is missing, and the daemons would refuse a new certificate: restore it, or %s" $generated $reinstall) }}
  {{- end }}
  {{- $sealing := dig "secret" "name" "" (last $sources) }}
  {{- if and $ready (eq $sealing $generated) (ne $sealing (include "ashlar.sealingSecret" .)) }}
    {{- fail (printf "the secrets in the mapping tables are encrypted with the sealing key in the Secret %s: set tls.sealingKeySecretName=%s" $sealing $sealing) }}
  {{- end }}
{{- end }}

{{- if and (eq $values.mode "cluster") (eq $values.node.attach "nvme") (not $values.trustedNetwork) }}
  {{- $auth := $values.node.nvmeAuth }}
  {{- if not (has $auth (list "dhchap" "tls")) }}
    {{- fail "node.attach=nvme needs node.nvmeAuth=tls or dhchap, or any pod could read and change the attached volumes. To accept that, set trustedNetwork=true" }}
  {{- end }}
  {{- range dig "spec" "template" "spec" "containers" list (lookup "apps/v1" "DaemonSet" $namespace "ashlar-node") }}
    {{- $arguments := .args | default list }}
    {{- if and (has "--attach=nvme" $arguments) (not (has (print "--nvme-auth=" $auth) $arguments)) }}
      {{- fail (printf "the servers would refuse the nodes before these use node.nvmeAuth=%s. First upgrade with %s. Set trustedNetwork=false once 'ashlar host-key list' shows all keys as required" $auth $consent) }}
    {{- end }}
  {{- end }}
{{- end }}

{{- if and ($values.share).enabled (not (include "ashlar.sharesAreTrusted" .)) }}
  {{- range (lookup "v1" "PersistentVolume" "" "").items }}
    {{- $spec := .spec }}
    {{- if and (eq (dig "csi" "driver" "" $spec) "csi.ashlar.io") (has "ReadWriteMany" $spec.accessModes) (ne (toString $spec.volumeMode) "Block") }}
      {{- fail (printf "the PersistentVolume %s is a ReadWriteMany file system. Its NFS server has no authentication, so a pod that can pose as a node could read it. To accept that, set share.trustedNetwork=true" .metadata.name) }}
    {{- end }}
  {{- end }}
{{- end }}
