{{/*
What the metadata peers and the servers have in common. Each kind is one StatefulSet, so that an update
restarts one pod at a time and waits until it is ready. Pod N gets its node and its directory from a
PersistentVolume that is reserved for its claim.
*/}}

{{/* The name of a daemon's PersistentVolume. Arguments: the component's name, the index, and the daemon. */}}
{{- define "ashlar.volumeName" -}}
{{- $daemon := index . 2 -}}
ashlar-{{ index . 0 }}-{{ index . 1 }}-{{ printf "%s:%s" $daemon.node $daemon.path | sha256sum | trunc 8 }}
{{- end }}

{{/*
Gives a daemon's own directory and its devices to the image's user. The host path may hold other things too.
Arguments: the root context and the component's name.
*/}}
{{- define "ashlar.ownerContainer" -}}
{{- $component := index . 1 -}}
- name: set-owner
  {{- include "ashlar.image" (index . 0) | nindent 2 }}
  command:
    - sh
    - -ec
    - |
      own() { mkdir -p "$1" && chown 10800:10800 "$1" && chmod 750 "$1"; }
      [ "$(stat -c %u /var/lib/ashlar)" = 10800 ] || chmod o+x /var/lib/ashlar
      own /var/lib/ashlar/{{ $component }}
      {{- if eq $component "server" }}
      devices=$(sed -n 's/^device = \([^=]*\).*/\1/p' "/etc/ashlar/servers/$POD_NAME.conf")
      for device in $devices; do
        own "$device" || true # a failed disk must not keep the server from starting
      done
  env:
    {{- include "ashlar.fieldVariable" (list "POD_NAME" "metadata.name") | nindent 4 }}
      {{- end }}
  terminationMessagePolicy: FallbackToLogsOnError
  securityContext:
    runAsUser: 0
    allowPrivilegeEscalation: false
    capabilities:
      drop: [ALL]
      add: [CHOWN, DAC_OVERRIDE, FOWNER]
  volumeMounts:
    - name: data
      mountPath: /var/lib/ashlar
    {{- if eq $component "server" }}
    - name: options
      mountPath: /etc/ashlar/servers
      readOnly: true
    {{- end }}
{{- end }}

{{/* Kubernetes does not relabel host paths, so SELinux would deny them to an ordinary container. */}}
{{- define "ashlar.daemonUser" -}}
{{ include "ashlar.podUser" . }}
  seLinuxOptions: {{ .Values.seLinuxOptions | default (dict "type" "spc_t") | toJson }}
{{- end }}

{{/* A daemon is live while it waits for the metadata group, and ready once it has caught up. */}}
{{- define "ashlar.daemonProbes" -}}
startupProbe:
  httpGet: {path: /livez, port: metrics}
  periodSeconds: 2
  timeoutSeconds: 5
  failureThreshold: 150
livenessProbe:
  httpGet: {path: /livez, port: metrics}
  periodSeconds: 20
  timeoutSeconds: 10
  failureThreshold: 6
readinessProbe:
  httpGet: {path: /readyz, port: metrics}
  periodSeconds: 3
  timeoutSeconds: 5
{{- end }}

{{/*
The Service, StatefulSet, disruption budgets and volumes of one kind of daemon. Argument: a dictionary with
root, component, daemons, ports (by name) and pod (the pod template, as text).
*/}}
{{- define "ashlar.daemons" -}}
{{- $root := .root }}
{{- $component := .component }}
{{- $checksum := sha256sum .pod }}
{{- include "ashlar.checkUpgrade" (merge (dict "checksum" $checksum) .) -}}
apiVersion: v1
kind: Service
metadata:
  {{- include "ashlar.objectMeta" (list $root $component) | nindent 2 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true # a daemon becomes ready only after the others have reached it
  selector:
    app: ashlar-{{ $component }}
  ports:
    {{- range $name, $port := .ports }}
    - {name: {{ $name }}, port: {{ $port }}}
    {{- end }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "ashlar.objectMeta" (list $root $component) | nindent 2 }}
  annotations:
    checksum/pod: {{ $checksum | quote }}
spec:
  serviceName: ashlar-{{ $component }}
  replicas: {{ len .daemons }}
  podManagementPolicy: Parallel # applies to starts; updates still go one pod at a time
  updateStrategy:
    type: RollingUpdate
  # Deleting a claim keeps the data, because its volume has the reclaim policy Retain.
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Delete
    whenScaled: Retain # a released volume would not bind to a new claim after scaling up again
  selector:
    matchLabels:
      app: ashlar-{{ $component }}
  template:
    {{- .pod | nindent 4 }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec:
        storageClassName: ""
        accessModes: [ReadWriteOnce]
        selector: # while its own volume is missing, the claim must not take a foreign one
          matchLabels:
            app: ashlar-{{ $component }}
        resources:
          requests:
            storage: 1Gi
{{- include "ashlar.budgets" . }}
{{- range $i, $daemon := .daemons }}
---
apiVersion: v1
kind: PersistentVolume
metadata:
  name: {{ include "ashlar.volumeName" (list $component $i $daemon) }}
  labels:
    {{- include "ashlar.labels" $component | nindent 4 }}
spec:
  storageClassName: ""
  accessModes: [ReadWriteOnce]
  capacity:
    storage: 1Gi # required, but no limit for a host path
  persistentVolumeReclaimPolicy: Retain
  claimRef:
    namespace: {{ $root.Release.Namespace | quote }}
    name: data-ashlar-{{ $component }}-{{ $i }}
  hostPath:
    path: {{ $daemon.path | quote }}
    type: DirectoryOrCreate
  nodeAffinity:
    required:
      nodeSelectorTerms:
        - matchExpressions:
            - {key: kubernetes.io/hostname, operator: In, values: [{{ $daemon.node | quote }}]}
{{- end }}
{{- end }}

{{/*
Refuses changes that would harm the running daemons. 'lookup' finds nothing in 'helm template'.
Argument: that of ashlar.daemons, with the pod template's checksum.
*/}}
{{- define "ashlar.checkUpgrade" -}}
{{- $namespace := .root.Release.Namespace }}
{{- $component := .component }}
{{- range $i, $daemon := .daemons }}
  {{- $pod := printf "ashlar-%s-%d" $component $i }}
  {{- $bound := dig "spec" "volumeName" "" (lookup "v1" "PersistentVolumeClaim" $namespace (print "data-" $pod)) }}
  {{- if and $bound (ne $bound (include "ashlar.volumeName" (list $component $i $daemon))) }}
    {{- fail (printf "%s.nodes[%d] is now %s:%s, but the pod %s has its data in another place. Keep the order of the entries, and add new ones at the end. To replace this one, first delete the claim data-%s and the pod" $component $i $daemon.node $daemon.path $pod $pod) }}
  {{- end }}
{{- end }}
{{- with lookup "apps/v1" "StatefulSet" $namespace (print "ashlar-" $component) }}
  {{- $replicas := int .spec.replicas }}
  {{- $ready := int (dig "status" "readyReplicas" 0 .) }}
  {{- if and (eq $component "metadata") $replicas (ne $replicas (len $.daemons)) }}
    {{- fail (printf "metadata.nodes has %d entries, but the metadata group has %d peers, and the chart cannot change that number" (len $.daemons) $replicas) }}
  {{- end }}
  {{- if and (eq $component "server") (gt (sub $replicas (len $.daemons)) 1) }}
    {{- fail (printf "server.nodes has %d entries, so this upgrade would stop several of the %d servers at once. Drain and remove one server at a time" (len $.daemons) $replicas) }}
  {{- end }}
  {{- $running := (lookup "v1" "ConfigMap" $namespace "ashlar").data }}
  {{- if and (eq $component "metadata") $running (lt 0 $ready) }}
    {{- $wanted := include "ashlar.environment" $.root | fromYaml }}
    {{- if ne $running.ASHLAR_METADATA $wanted.ASHLAR_METADATA }}
      {{- fail (printf "clusterDomain cannot change, because the metadata peers are identified by their addresses: %s" $running.ASHLAR_METADATA) }}
    {{- end }}
  {{- end }}
  {{- range dig "spec" "template" "spec" "volumes" list . }}
    {{- if and (eq .name "master-key") (not $.root.Values.masterKey.secretName) }}
      {{- fail (printf "masterKey.secretName cannot be cleared, because the servers need the Secret %s for encrypted volumes" .secret.secretName) }}
    {{- end }}
  {{- end }}
  {{- /* Kubernetes would restart the last pod even while another one is down. */}}
  {{- $restarts := ne $.checksum (dig "metadata" "annotations" "checksum/pod" "" .) }}
  {{- if and $restarts (lt 0 $ready) (lt $ready $replicas) (not $.root.Values.upgradeWhileDegraded) }}
    {{- fail (printf "this upgrade restarts the pods of ashlar-%s, but only %d of %d are ready. Wait until all are, or set upgradeWhileDegraded=true" $component $ready $replicas) }}
  {{- end }}
{{- end }}
{{- end }}
