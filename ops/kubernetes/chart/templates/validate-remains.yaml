{{- /*
Refuses to use what an earlier release has left. Helm would adopt a PersistentVolume that is about to disappear or
that no claim can bind, and report success. This file renders nothing, and 'lookup' finds nothing in 'helm template'.
*/}}
{{- $namespace := .Release.Namespace }}
{{- range $component, $helper := dict "metadata" "ashlar.peers" "server" "ashlar.servers" }}
  {{- range $i, $daemon := include $helper $ | fromJsonArray }}
    {{- $name := include "ashlar.volumeName" (list $component $i $daemon) }}
    {{- $claimName := printf "data-ashlar-%s-%d" $component $i }}
    {{- $volume := lookup "v1" "PersistentVolume" "" $name }}
    {{- $boundTo := dig "spec" "claimRef" "uid" "" $volume }}
    {{- $claim := dig "metadata" dict (lookup "v1" "PersistentVolumeClaim" $namespace $claimName) }}
    {{- $claimIsDeleted := or (ne $boundTo (dig "uid" "" $claim)) $claim.deletionTimestamp }}
    {{- if and (dig "metadata" "deletionTimestamp" "" $volume) (or $.Release.IsInstall $claimIsDeleted) }}
      {{- fail (printf "the PersistentVolume %s is still being deleted: wait until it is gone, and try again. It stays as long as its claim %s exists" $name $claimName) }}
    {{- end }}
    {{- if and $.Release.IsInstall $boundTo $claimIsDeleted }}
      {{- fail (printf "the PersistentVolume %s belongs to a deleted claim. Delete the volumes of the earlier release, which keeps their data: kubectl delete pv --selector app.kubernetes.io/name=ashlar" $name) }}
    {{- end }}
  {{- end }}
{{- end }}

{{- /* An old node plugin would run beside the new one, with the same socket and devices. */}}
{{- if .Release.IsInstall }}
  {{- range (lookup "v1" "Pod" $namespace "").items }}
    {{- if and .metadata.deletionTimestamp (eq (dig "labels" "app.kubernetes.io/name" "" .metadata) "ashlar") }}
      {{- fail (printf "the pod %s of an earlier release is still terminating: wait until it is gone, and try again. If its node is down, delete it with --force" .metadata.name) }}
    {{- end }}
  {{- end }}
{{- end }}
