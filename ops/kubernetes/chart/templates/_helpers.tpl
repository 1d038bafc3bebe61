{{/*
Objects have fixed names, because a Kubernetes cluster can have only one driver named csi.ashlar.io.
*/}}

{{/* The labels of a component. Selectors use only 'app'. Argument: the component's name. */}}
{{- define "ashlar.labels" -}}
app: ashlar-{{ . }}
app.kubernetes.io/name: ashlar
app.kubernetes.io/component: {{ . }}
{{- end }}

{{/* The metadata of a component's namespaced object. Arguments: the root context and the component's name. */}}
{{- define "ashlar.objectMeta" -}}
name: ashlar-{{ index . 1 }}
namespace: {{ (index . 0).Release.Namespace | quote }}
labels:
  {{- include "ashlar.labels" (index . 1) | nindent 2 }}
{{- end }}

{{- define "ashlar.image" -}}
image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
imagePullPolicy: {{ .Values.image.pullPolicy }}
{{- end }}

{{/* A value as text. Helm reads numbers as floats, and would print a million as 1e+06. */}}
{{- define "ashlar.text" -}}
{{ kindIs "float64" . | ternary (int64 .) . }}
{{- end }}

{{/* The parameters of a class, which must be strings. */}}
{{- define "ashlar.parameters" -}}
{{- range $name, $value := . }}
{{ $name }}: {{ include "ashlar.text" $value | quote }}
{{- end }}
{{- end }}

{{/* The metadata peers of mode cluster, as a JSON list of {name, node, path, address}. */}}
{{- define "ashlar.peers" -}}
{{- $peers := list }}
{{- range $i, $node := .Values.metadata.nodes }}
  {{- $name := printf "ashlar-metadata-%d" $i }}
  {{- $peers = append $peers (dict
        "name" $name
        "node" $node
        "path" (printf "%s/metadata-%d" $.Values.metadata.hostPath $i | clean)
        "address" (printf "%s.ashlar-metadata.%s.svc.%s:10801" $name $.Release.Namespace $.Values.clusterDomain)) }}
{{- end }}
{{- toJson $peers }}
{{- end }}

{{/* The entries of server.nodes with their defaults, as a JSON list of {name, node, path, zone, devices}. */}}
{{- define "ashlar.servers" -}}
{{- $servers := list }}
{{- range .Values.server.nodes }}
  {{- $entry := kindIs "string" . | ternary (dict "node" .) . }}
  {{- $name := $entry.name | default (replace "." "-" $entry.node) }}
  {{- $servers = append $servers (dict
        "name" $name
        "node" $entry.node
        "path" ($entry.path | default (printf "%s/server-%s" $.Values.server.hostPath $name) | clean)
        "zone" ($entry.zone | default $entry.node)
        "devices" ($entry.devices | default list)) }}
{{- end }}
{{- toJson $servers }}
{{- end }}

{{- define "ashlar.generatedSecret" -}}
ashlar-credentials
{{- end }}

{{/* The name of the Secret with the pods' certificate; empty without TLS. */}}
{{- define "ashlar.tlsSecret" -}}
{{- if .Values.tls.secretName }}
  {{- .Values.tls.secretName }}
{{- else if and (eq .Values.mode "cluster") (not .Values.trustedNetwork) }}
  {{- include "ashlar.generatedSecret" . }}
{{- end }}
{{- end }}

{{- define "ashlar.generatedNodeSecret" -}}
ashlar-node-credentials
{{- end }}

{{/*
The name of the Secret with the node plugins' certificate. The chart can create one only together with the CA,
whose key it discards. Without access to the cluster, it cannot know whether that CA is new.
*/}}
{{- define "ashlar.nodeTlsSecret" -}}
{{- $shared := include "ashlar.tlsSecret" . }}
{{- $own := include "ashlar.generatedNodeSecret" . }}
{{- if .Values.tls.nodeSecretName }}
  {{- .Values.tls.nodeSecretName }}
{{- else if and (eq .Values.mode "cluster") (eq $shared (include "ashlar.generatedSecret" .)) (include "ashlar.seesCluster" .)
      (or (not (lookup "v1" "Secret" .Release.Namespace $shared)) (lookup "v1" "Secret" .Release.Namespace $own)) }}
  {{- $own }}
{{- else }}
  {{- $shared }}
{{- end }}
{{- end }}

{{/* Empty without access to the cluster, as in 'helm template'. With it, even an empty list is found. */}}
{{- define "ashlar.seesCluster" -}}
{{- if lookup "v1" "ConfigMap" .Release.Namespace "" }}true{{ end }}
{{- end }}

{{/* The name of the Secret with the token that opens the metrics; empty if they are open to all. */}}
{{- define "ashlar.metricsSecret" -}}
{{- if .Values.monitoring.tokenSecretName }}
  {{- .Values.monitoring.tokenSecretName }}
{{- else if not .Values.trustedNetwork }}
  {{- "ashlar-metrics" }}
{{- end }}
{{- end }}

{{- define "ashlar.metricsTokenVariable" -}}
{{- with include "ashlar.metricsSecret" . -}}
- name: ASHLAR_METRICS_TOKEN
  valueFrom:
    secretKeyRef: {name: {{ quote . }}, key: token}
{{- end }}
{{- end }}

{{/* The name of the Secret with the sealing key; empty if there is none. */}}
{{- define "ashlar.sealingSecret" -}}
{{- if .Values.tls.sealingKeySecretName }}
  {{- .Values.tls.sealingKeySecretName }}
{{- else if eq (include "ashlar.tlsSecret" .) (include "ashlar.generatedSecret" .) }}
  {{- include "ashlar.generatedSecret" . }}
{{- end }}
{{- end }}

{{/* Not empty if the operator accepts NFS servers that admit clients by address. */}}
{{- define "ashlar.sharesAreTrusted" -}}
{{- if or .Values.trustedNetwork (.Values.share).trustedNetwork }}true{{ end }}
{{- end }}

{{/* The environment of all Ashlar containers: the data of the ConfigMap 'ashlar'. */}}
{{- define "ashlar.environment" -}}
{{- $addresses := .Values.metadata.addresses }}
{{- range include "ashlar.peers" . | fromJsonArray }}
  {{- $addresses = append $addresses .address }}
{{- end -}}
ASHLAR_METADATA: {{ join "," $addresses | quote }}
{{- if include "ashlar.tlsSecret" . }}
ASHLAR_TLS: /etc/ashlar/tls
{{- end }}
{{- end }}

{{/*
A pod's labels and annotations. The checksum restarts the pod when the ConfigMap changes.
Arguments: the root context, the component's name, and its main container.
*/}}
{{- define "ashlar.podMeta" -}}
{{- $root := index . 0 -}}
labels:
  {{- include "ashlar.labels" (index . 1) | nindent 2 }}
annotations:
  kubectl.kubernetes.io/default-container: {{ index . 2 }}
  checksum/environment: {{ include "ashlar.environment" $root | sha256sum | quote }}
  {{- with (get $root.Values (index . 1)).podAnnotations }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
{{- end }}

{{/* The settings that all pods have. Arguments: the root context and the component's values. */}}
{{- define "ashlar.podSettings" -}}
{{- $values := index . 1 -}}
enableServiceLinks: false
{{- with $values.priorityClassName }}
priorityClassName: {{ . | quote }}
{{- end }}
{{- with $values.nodeSelector }}
nodeSelector:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- with $values.tolerations }}
tolerations:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- with (index . 0).Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ . | quote }}
  {{- end }}
{{- end }}
{{- end }}

{{/* The image's user. fsGroup lets it read Secrets of mode 0440; it does not apply to host paths.
Without fsGroupChangePolicy, the kubelet would visit every file of a backup store at each start. */}}
{{- define "ashlar.podUser" -}}
securityContext:
  runAsUser: 10800
  runAsGroup: 10800
  fsGroup: 10800
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault
{{- end }}

{{- define "ashlar.unprivileged" -}}
securityContext:
  allowPrivilegeEscalation: false
  capabilities:
    drop: [ALL]
{{- end }}

{{/*
The settings that all Ashlar containers have. Arguments: the root context, the component's values, and
optionally a further entry of 'envFrom'.
*/}}
{{- define "ashlar.container" -}}
{{ include "ashlar.image" (index . 0) }}
envFrom:
  - configMapRef:
      name: ashlar
  {{- range compact (slice . 2) }}
  - {{ . }}
  {{- end }}
terminationMessagePolicy: FallbackToLogsOnError
resources:
  {{- toYaml (index . 1).resources | nindent 2 }}
{{- end }}

{{/* An entry of 'env' from a field of the pod. Arguments: the variable and the field. */}}
{{- define "ashlar.fieldVariable" -}}
- name: {{ index . 0 }}
  valueFrom:
    fieldRef:
      fieldPath: {{ index . 1 }}
{{- end }}

{{/* The driver writes this file once it accepts calls. A restarted container starts without it. */}}
{{- define "ashlar.driverProbe" -}}
startupProbe:
  exec:
    command: [test, -e, /tmp/ready]
  periodSeconds: 2
  timeoutSeconds: 5
  failureThreshold: 150
{{- end }}

{{- define "ashlar.tlsMount" -}}
- name: tls
  mountPath: /etc/ashlar/tls
  readOnly: true
{{- end }}

{{- define "ashlar.tlsItems" -}}
- {key: tls.crt, path: cert.pem}
- {key: tls.key, path: key.pem}
- {key: ca.crt, path: ca.pem}
{{- end }}

{{- define "ashlar.tlsVolume" -}}
{{- include "ashlar.tlsVolumeOf" (dict "tls" (include "ashlar.tlsSecret" .) "sealing" (include "ashlar.sealingSecret" .)) }}
{{- end }}

{{/* A node plugin with a certificate of its own gets the sealing key only for the key of its NVMe host. */}}
{{- define "ashlar.nodeTlsVolume" -}}
{{- $tls := include "ashlar.nodeTlsSecret" . }}
{{- $seals := or (eq $tls (include "ashlar.tlsSecret" .)) (has .Values.node.nvmeAuth (list "dhchap" "tls")) }}
{{- include "ashlar.tlsVolumeOf" (dict "tls" $tls "sealing" (ternary (include "ashlar.sealingSecret" .) "" $seals)) }}
{{- end }}

{{- define "ashlar.tlsVolumeOf" -}}
- name: tls
  {{- if .sealing }}
  projected:
    defaultMode: 288 # 0440
    sources:
      - secret:
          name: {{ quote .tls }}
          items:
            {{- include "ashlar.tlsItems" . | nindent 12 }}
      - secret:
          name: {{ quote .sealing }}
          items:
            - {key: sealing.key, path: sealing.key}
  {{- else }}
  secret:
    secretName: {{ quote .tls }}
    defaultMode: 288 # 0440
    items:
      {{- include "ashlar.tlsItems" . | nindent 6 }}
  {{- end }}
{{- end }}

{{- define "ashlar.masterKeyMount" -}}
- name: master-key
  mountPath: /etc/ashlar/keys
  readOnly: true
{{- end }}

{{- define "ashlar.masterKeyVolume" -}}
- name: master-key
  secret:
    secretName: {{ .Values.masterKey.secretName | quote }}
    defaultMode: 288 # 0440: Ashlar refuses a world-readable key file
    items:
      - {key: {{ .Values.masterKey.key | quote }}, path: master.keys}
{{- end }}

{{/* A sidecar of the controller. Arguments: the root context, its key in sidecars.images, and further flags. */}}
{{- define "ashlar.sidecar" -}}
{{- $values := (index . 0).Values -}}
- name: {{ kebabcase (index . 1) }}
  image: {{ get $values.sidecars.images (index . 1) | quote }}
  imagePullPolicy: {{ $values.image.pullPolicy }}
  args:
    - --csi-address=/csi/csi.sock
    - --timeout={{ $values.sidecars.timeout }}
    {{- range index . 2 }}
    - {{ . }}
    {{- end }}
  resources:
    {{- toYaml $values.sidecars.resources | nindent 4 }}
  {{- include "ashlar.unprivileged" . | nindent 2 }}
  volumeMounts:
    - name: socket
      mountPath: /csi
{{- end }}
