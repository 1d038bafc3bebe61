{{- /*
Refuses an upgrade that changes an immutable field of a class. The API server would refuse it only after Helm
has changed other objects. This file renders nothing, and 'lookup' finds nothing in 'helm template'.
*/}}
{{- $immutable := dict
      "StorageClass" (list "provisioner" "parameters" "reclaimPolicy" "volumeBindingMode")
      "VolumeAttributesClass" (list "driverName" "parameters")
      "VolumeGroupSnapshotClass" (list "driver" "parameters" "deletionPolicy") }}
{{- $documents := list }}
{{- range list "classes.yaml" "snapshot-classes.yaml" }}
  {{- $documents = concat $documents (include (print $.Template.BasePath "/" .) $ | splitList "\n---\n") }}
{{- end }}

{{- range $documents }}
  {{- $wanted := fromYaml . }}
  {{- if hasKey $immutable (toString $wanted.kind) }}
    {{- $name := $wanted.metadata.name }}
    {{- $existing := lookup $wanted.apiVersion $wanted.kind "" $name }}
    {{- range $field := get $immutable $wanted.kind }}
      {{- $old := get $existing $field | default dict | toJson }}
      {{- $new := get $wanted $field | default dict | toJson }}
      {{- if and $existing (ne $old $new) }}
        {{- $remedy := printf "first run 'kubectl delete %s %s', which does not affect what was created with it" (lower $wanted.kind) $name }}
        {{- if eq $wanted.kind "VolumeAttributesClass" }}
          {{- $remedy = "add a class with another name, and move the claims to it" }}
        {{- end }}
        {{- fail (printf "Kubernetes cannot change '%s' of the %s %s from %s to %s. Keep the value, or %s" $field $wanted.kind $name $old $new $remedy) }}
      {{- end }}
    {{- end }}
  {{- end }}
{{- end }}
