{{- define "ashlar.serverPod" -}}
metadata:
  {{- include "ashlar.podMeta" (list . "server" "server") | nindent 2 }}
spec:
  {{- include "ashlar.podSettings" (list . .Values.server) | nindent 2 }}
  {{- include "ashlar.daemonUser" . | nindent 2 }}
  automountServiceAccountToken: false
  terminationGracePeriodSeconds: 60 # a server hands its leases over on SIGTERM
  {{- if .Values.server.hostNetwork }}
  hostNetwork: true
  dnsPolicy: ClusterFirstWithHostNet
  {{- end }}
  initContainers:
    {{- include "ashlar.ownerContainer" (list . "server") | nindent 4 }}
  containers:
    - name: server
      {{- include "ashlar.container" (list . .Values.server) | nindent 6 }}
      command: [ashlar, server]
      args:
        - --config=/etc/ashlar/servers/$(POD_NAME).conf
        - --dir=/var/lib/ashlar/server
        - --peer=0.0.0.0:10808
        - --nbd=0.0.0.0:10809
        - --metrics=0.0.0.0:9501
        - --advertise-peer=$(POD_IP):10808
        - --advertise-nbd=$(POD_IP):10809
        {{- if eq .Values.node.attach "nvme" }}
        - --nvme=0.0.0.0:4420
        - --advertise-nvme=$(POD_IP):4420
        {{- if not .Values.trustedNetwork }}
        - --nvme-tls={{ eq .Values.node.nvmeAuth "tls" | ternary "required" "optional" }}
        - --nvme-require-auth=on
        {{- else if include "ashlar.sealingSecret" . }}
        {{- /* Nodes keep their paths during the change. Each then makes its own key required. */}}
        - --nvme-tls=optional
        {{- end }}
        {{- end }}
        {{- if include "ashlar.tlsSecret" . }}
        {{- /* A certificate cannot name the pod's changing address. */}}
        - --peer-tls-name=ashlar-server
        - --nbd-tls={{ if .Values.trustedNetwork }}optional{{ else }}mutual{{ end }}
        {{- end }}
        {{- if .Values.trustedNetwork }}
        - --trusted-network
        {{- end }}
        {{- if .Values.masterKey.secretName }}
        - --master-key=/etc/ashlar/keys/master.keys
        {{- end }}
        {{- range $name, $value := .Values.server.options }}
        - --{{ $name }}={{ include "ashlar.text" $value }}
        {{- end }}
      env:
        {{- include "ashlar.fieldVariable" (list "POD_NAME" "metadata.name") | nindent 8 }}
        {{- include "ashlar.fieldVariable" (list "POD_IP" "status.podIP") | nindent 8 }}
        {{- include "ashlar.metricsTokenVariable" . | nindent 8 }}
        {{- if dig "requests" "memory" "" (.Values.server.resources | default dict) }}
        - name: ASHLAR_MEMORY_MIB
          valueFrom:
            resourceFieldRef: {resource: requests.memory, divisor: 1Mi}
        {{- end }}
        {{- with .Values.server.javaOptions }}
        - {name: ASHLAR_DAEMON_JAVA_OPTS, value: {{ quote . }}}
        {{- end }}
      ports:
        - {name: peer, containerPort: 10808}
        - {name: nbd, containerPort: 10809}
        {{- if eq .Values.node.attach "nvme" }}
        - {name: nvme, containerPort: 4420}
        {{- end }}
        - {name: metrics, containerPort: 9501}
      {{- include "ashlar.daemonProbes" . | nindent 6 }}
      {{- include "ashlar.unprivileged" . | nindent 6 }}
      volumeMounts:
        - name: data
          mountPath: /var/lib/ashlar
        - name: options
          mountPath: /etc/ashlar/servers
          readOnly: true
        {{- if include "ashlar.tlsSecret" . }}
        {{- include "ashlar.tlsMount" . | nindent 8 }}
        {{- end }}
        {{- if .Values.masterKey.secretName }}
        {{- include "ashlar.masterKeyMount" . | nindent 8 }}
        {{- end }}
  volumes:
    - name: options
      configMap:
        name: ashlar-server
    {{- if include "ashlar.tlsSecret" . }}
    {{- include "ashlar.tlsVolume" . | nindent 4 }}
    {{- end }}
    {{- if .Values.masterKey.secretName }}
    {{- include "ashlar.masterKeyVolume" . | nindent 4 }}
    {{- end }}
{{- end }}

{{- if eq .Values.mode "cluster" }}
{{- $servers := include "ashlar.servers" . | fromJsonArray -}}
# Each server's own options. They are not in the pod template, so that adding a server restarts no other.
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "ashlar.objectMeta" (list . "server") | nindent 2 }}
data:
  {{- range $i, $server := $servers }}
  ashlar-server-{{ $i }}.conf: |
    name = {{ $server.name }}
    zone = {{ $server.zone }}
    {{- range $server.devices }}
    device = /var/lib/ashlar/{{ . }}
    {{- end }}
  {{- end }}
---
{{ include "ashlar.daemons" (dict
      "root" .
      "component" "server"
      "daemons" $servers
      "ports" (dict "peer" 10808 "nbd" 10809 "metrics" 9501)
      "pod" (include "ashlar.serverPod" .)) }}
{{- end }}
