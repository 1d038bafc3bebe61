{{/*
The zones of the nodes, as JSON: {"reported": {NODE: ZONE}, "ofServers": {NODE: ZONE}}, by node name.

The kubelet stores the first zone that a node plugin reports in a label, and refuses to register a plugin that reports
another. So a node reports its label if it has one, and otherwise the zone of its first server. 'lookup' finds nothing
in 'helm template', where a node's name is assumed to be its label kubernetes.io/hostname.
*/}}
{{- define "ashlar.zones" -}}
{{- $names := dict }}
{{- $labels := dict }}
{{- range (lookup "v1" "Node" "" "").items }}
  {{- $name := .metadata.name }}
  {{- $_ := set $names (dig "labels" "kubernetes.io/hostname" $name .metadata) $name }}
  {{- with dig "labels" "topology.csi.ashlar.io/zone" "" .metadata }}
    {{- $_ := set $labels $name . }}
  {{- end }}
{{- end }}
{{- $ofServers := dict }}
{{- range include "ashlar.servers" . | fromJsonArray }}
  {{- $name := get $names .node | default .node }}
  {{- if or (not (hasKey $ofServers $name)) (eq .zone (get $labels $name)) }}
    {{- $_ := set $ofServers $name .zone }}
  {{- end }}
{{- end }}
{{- toJson (dict "reported" (merge $labels $ofServers) "ofServers" $ofServers) }}
{{- end }}
