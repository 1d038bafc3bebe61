{{- /* The checks of the backup values that values.schema.json cannot express. This file renders nothing. */}}
{{- $backup := .Values.backup | default dict }}
{{- $parameters := .Values.storageClass.create | ternary .Values.storageClass.parameters dict }}

{{- if $backup.store }}
  {{- if not .Values.runner }}
    {{- fail "backup.store needs the values of 'runner': upgrade with --reset-then-reuse-values" }}
  {{- end }}
  {{- range $name, $store := dict "backup.store" $backup.store "storageClass.parameters.backupStore" $parameters.backupStore }}
    {{- if and (hasPrefix "/" (toString $store)) (not $backup.volume) }}
      {{- fail (printf "%s is a directory, so it needs backup.volume" $name) }}
    {{- end }}
    {{- if and $store (not (contains "/" (toString $store))) (not (include "ashlar.sealingSecret" $)) }}
      {{- fail (printf "%s is the name of a registered store, so it needs tls.sealingKeySecretName" $name) }}
    {{- end }}
  {{- end }}
  {{- if and $backup.keySecretName (not (contains "/" $backup.store)) }}
    {{- fail "backup.store is the name of a registered store, which has its own key: remove backup.keySecretName" }}
  {{- end }}
  {{- range list "emptyDir" "ephemeral" }}
    {{- if hasKey ($backup.volume | default dict) . }}
      {{- fail (printf "backup.volume cannot be %s, because the backups would be deleted with the pod" .) }}
    {{- end }}
  {{- end }}
  {{- range list "runner" "controller" }}
    {{- $values := get $.Values . }}
    {{- $limit := (($values.resources).limits).memory }}
    {{- if and $limit (lt (include "ashlar.bytes" $limit | int64) 1342177280) (not (contains "-Xmx" (toString $values.javaOptions))) }}
      {{- fail (printf "%s.resources.limits.memory is %v, but with backup.store it needs 1 GiB of heap: allow at least 1280Mi" . $limit) }}
    {{- end }}
  {{- end }}
  {{- /* 'lookup' finds nothing in 'helm template'. */}}
  {{- range dig "spec" "template" "spec" "containers" list (lookup "apps/v1" "Deployment" .Release.Namespace "ashlar-controller") }}
    {{- $arguments := .args | default list }}
    {{- $same := print "--backup-store=" (trimSuffix "/" $backup.store) }}
    {{- if and (or (has $same $arguments) (has (print $same "/") $arguments)) (eq (has "--backup-key=/etc/ashlar/backup/backup.key" $arguments) (not $backup.keySecretName)) }}
      {{- fail "backup.keySecretName cannot be set or cleared for a store that is in use, because its backups could not be restored: also set backup.store to a new directory or prefix" }}
    {{- end }}
  {{- end }}
  {{- if and (contains "/" $backup.store) (not $backup.keySecretName) (not $backup.unencrypted) }}
    {{- fail "without a key, anyone who can read the backup store can read the volumes. Set backup.keySecretName to a Secret with backup.key, and keep a copy of it outside the cluster. For a store that has unencrypted backups, set backup.unencrypted=true" }}
  {{- end }}
{{- else }}
  {{- range list "volume" "keySecretName" "credentialsSecretName" "allowRestore" }}
    {{- if get $backup . }}
      {{- fail (printf "backup.%s needs backup.store" .) }}
    {{- end }}
  {{- end }}
  {{- if or $parameters.backupEvery $parameters.backupStore }}
    {{- fail "storageClass.parameters.backupEvery and backupStore need backup.store" }}
  {{- end }}
{{- end }}

{{- $api := .Values.api | default dict }}
{{- if and $api.enabled $api.backupStores (not $api.backupKeySecretName) (not $backup.unencrypted) }}
  {{- fail "without a key, anyone who can read api.backupStores can read the volumes. Set api.backupKeySecretName to a Secret with backup.key, and keep a copy of it outside the cluster. For stores that have unencrypted backups, set backup.unencrypted=true" }}
{{- end }}

{{- range $name, $_ := $parameters }}
  {{- $kind := regexFind "^(snapshot|backup)" $name }}
  {{- if and $kind (ne $name "backupStore") (not (hasKey $parameters (print $kind "Every"))) }}
    {{- fail (printf "storageClass.parameters.%s needs %sEvery" $name $kind) }}
  {{- end }}
{{- end }}
{{- if and $parameters.snapshotEvery (not (has (int $parameters.snapshotKeep) (untilStep 1 201 1))) }}
  {{- fail "storageClass.parameters.snapshotEvery needs a snapshotKeep from 1 to 200" }}
{{- end }}
{{- if and $parameters.backupEvery (eq (toString $parameters.encrypted) "true") (not $backup.keySecretName) (contains "/" (toString ($parameters.backupStore | default $backup.store))) }}
  {{- fail "the backups of encrypted volumes need backup.keySecretName" }}
{{- end }}
