{{/*
What the runners and the controller need to reach the backup stores. 'helm upgrade --reuse-values' from an earlier
chart has no 'backup' and no 'runner'. The controller's Secrets are optional, because it must attach volumes without them.
*/}}

{{/* Not empty if the chart runs runners. */}}
{{- define "ashlar.hasRunners" -}}
{{- if and (or (.Values.backup).store (.Values.replication).secretName) (.Values.runner).replicas }}true{{ end }}
{{- end }}

{{- define "ashlar.backupArguments" -}}
- {{ print "--backup-store=" .Values.backup.store | quote }}
{{- if .Values.backup.keySecretName }}
- --backup-key=/etc/ashlar/backup/backup.key
{{- end }}
{{- range .Values.backup.allowRestore }}
- --allow-restore={{ .from }}:{{ .to }}
{{- end }}
{{- end }}

{{/* An entry of 'envFrom', or nothing. Arguments: the root context, and whether the Secret is optional. */}}
{{- define "ashlar.backupCredentials" -}}
{{- with ((index . 0).Values.backup).credentialsSecretName -}}
secretRef: {name: {{ quote . }}, optional: {{ index $ 1 }}}
{{- end }}
{{- end }}

{{- define "ashlar.backupMounts" -}}
{{- if (.Values.backup).keySecretName }}
- name: backup-key
  mountPath: /etc/ashlar/backup
  readOnly: true
{{- end }}
{{- if (.Values.backup).volume }}
- name: backup-store
  mountPath: /mnt/backup
{{- end }}
{{- end }}

{{/* Arguments: the root context, and whether the Secret is optional. */}}
{{- define "ashlar.backupVolumes" -}}
{{- $backup := (index . 0).Values.backup | default dict }}
{{- with $backup.keySecretName }}
- name: backup-key
  secret:
    secretName: {{ quote . }}
    optional: {{ index $ 1 }}
    defaultMode: 288 # 0440: Ashlar refuses a world-readable key file
    items:
      - {key: backup.key, path: backup.key}
{{- end }}
{{- with $backup.volume }}
- name: backup-store
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{/* A quantity of memory in bytes. */}}
{{- define "ashlar.bytes" -}}
{{- $text := include "ashlar.text" . }}
{{- $unit := regexFind "[A-Za-z]*$" $text }}
{{- $factors := dict "" 1 "m" 0.001 "k" 1e3 "M" 1e6 "G" 1e9 "Ki" 1024 "Mi" 1048576 "Gi" 1073741824 }}
{{- mulf (trimSuffix $unit $text) (get $factors $unit | default 1e12) | int64 }}
{{- end }}
