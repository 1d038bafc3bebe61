{{- define "ashlar.metadataPod" -}}
{{- $peers := list }}
{{- range include "ashlar.peers" . | fromJsonArray }}
  {{- $peers = append $peers (printf "%s@%s" .name .address) }}
{{- end -}}
metadata:
  {{- include "ashlar.podMeta" (list . "metadata" "metadata") | nindent 2 }}
spec:
  {{- include "ashlar.podSettings" (list . .Values.metadata) | nindent 2 }}
  {{- include "ashlar.daemonUser" . | nindent 2 }}
  automountServiceAccountToken: false
  initContainers:
    {{- include "ashlar.ownerContainer" (list . "metadata") | nindent 4 }}
  containers:
    - name: metadata
      {{- include "ashlar.container" (list . .Values.metadata) | nindent 6 }}
      command: [ashlar, metadata]
      args:
        - --id=$(POD_NAME)
        - --peers={{ join "," $peers }}
        - --listen=0.0.0.0:10801
        - --dir=/var/lib/ashlar/metadata
        - --metrics=0.0.0.0:9500
        {{- if not (include "ashlar.tlsSecret" .) }}
        - --trusted-network
        {{- end }}
      env:
        {{- include "ashlar.fieldVariable" (list "POD_NAME" "metadata.name") | nindent 8 }}
        {{- include "ashlar.metricsTokenVariable" . | nindent 8 }}
        # The heap follows the pod's settings, not the size of the node.
        - {name: ASHLAR_JAVA_OPTS, value: -Xmx128m -XX:+UseSerialGC}
        {{- with .Values.metadata.javaOptions }}
        - {name: ASHLAR_DAEMON_JAVA_OPTS, value: {{ quote . }}}
        {{- end }}
      ports:
        - {name: raft, containerPort: 10801}
        - {name: metrics, containerPort: 9500}
      {{- include "ashlar.daemonProbes" . | nindent 6 }}
      {{- include "ashlar.unprivileged" . | nindent 6 }}
      volumeMounts:
        - name: data
          mountPath: /var/lib/ashlar
        {{- if include "ashlar.tlsSecret" . }}
        {{- include "ashlar.tlsMount" . | nindent 8 }}
        {{- end }}
  {{- if include "ashlar.tlsSecret" . }}
  volumes:
    {{- include "ashlar.tlsVolume" . | nindent 4 }}
  {{- end }}
{{- end }}

{{- if eq .Values.mode "cluster" }}
{{- include "ashlar.daemons" (dict
      "root" .
      "component" "metadata"
      "daemons" (include "ashlar.peers" . | fromJsonArray)
      "ports" (dict "raft" 10801 "metrics" 9500)
      "pod" (include "ashlar.metadataPod" .)) }}
{{- end }}
