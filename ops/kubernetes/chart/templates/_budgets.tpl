{{/*
Groups daemons so that no group has two on one node: the first daemon of each node, the second of each, and so on.
Returns a JSON list of lists of indexes. Argument: the daemons.
*/}}
{{- define "ashlar.disruptionGroups" -}}
{{- $counts := dict }}
{{- $members := dict }}
{{- range $i, $daemon := . }}
  {{- $position := get $counts $daemon.node | default 0 }}
  {{- $_ := set $counts $daemon.node (add1 $position) }}
  {{- $_ := set $members (toString $position) (append (get $members (toString $position) | default list) $i) }}
{{- end }}
{{- $groups := list }}
{{- range until (len $members) }}
  {{- $groups = append $groups (get $members (toString .)) }}
{{- end }}
{{- toJson $groups }}
{{- end }}

{{/*
The disruption budgets of one kind of daemon. An evicted daemon cannot run on another node, so a drain ends only if each
daemon of the node has a budget of its own. Argument: that of ashlar.daemons.
*/}}
{{- define "ashlar.budgets" -}}
{{- $component := .component }}
{{- $groups := include "ashlar.disruptionGroups" .daemons | fromJsonArray }}
{{- $losesQuorum := and (eq $component "metadata") (ge (mul 2 (len $groups)) (len .daemons)) }}
{{- if or (eq (len $groups) 1) $losesQuorum }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "ashlar.objectMeta" (list .root $component) | nindent 2 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app: ashlar-{{ $component }}
{{- else }}
{{- range $position, $group := $groups }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: ashlar-{{ $component }}-group-{{ add1 $position }}
  namespace: {{ $.root.Release.Namespace | quote }}
  labels:
    {{- include "ashlar.labels" $component | nindent 4 }}
spec:
  minAvailable: {{ sub (len $group) 1 }} # maxUnavailable would refer to the whole StatefulSet
  selector:
    matchExpressions:
      - key: statefulset.kubernetes.io/pod-name
        operator: In
        values:
          {{- range $group }}
          - ashlar-{{ $component }}-{{ int . }}
          {{- end }}
{{- end }}
{{- end }}
{{- end }}
