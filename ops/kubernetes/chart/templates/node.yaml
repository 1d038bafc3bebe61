{{- $kubelet := clean .Values.node.kubeletDir }}
{{- $fuse := eq .Values.node.attach "fuse" }}
{{- $nvme := eq .Values.node.attach "nvme" }}
{{- $modprobe := and (not $fuse) .Values.node.loadModule -}}
# The node plugin, on every node. It mounts volumes for other pods, so it needs the host's devices
# and bidirectional mount propagation.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  {{- include "ashlar.objectMeta" (list . "node") | nindent 2 }}
spec:
  updateStrategy:
    type: RollingUpdate
    rollingUpdate:
      maxUnavailable: 1
  selector:
    matchLabels:
      app: ashlar-node
  template:
    metadata:
      {{- include "ashlar.podMeta" (list . "node" "driver") | nindent 6 }}
        {{- if .Values.topology.enabled }}
        {{- $zones := include "ashlar.zones" . | fromJson }}
        {{- $onServers := dict }}
        {{- range $node, $_ := $zones.ofServers }}
          {{- $_ := set $onServers $node (get $zones.reported $node) }}
        {{- end }}
        checksum/zones: {{ toJson $onServers | sha256sum | quote }}
        {{- end }}
    spec:
      hostNetwork: true # connections to volumes outlive the pod
      dnsPolicy: ClusterFirstWithHostNet
      {{- if $fuse }}
      hostPID: true # so do the storage daemons
      {{- end }}
      automountServiceAccountToken: false
      {{- include "ashlar.podSettings" (list . .Values.node) | nindent 6 }}
      securityContext:
        runAsUser: 0
        runAsGroup: 0
      {{- if $modprobe }}
      initContainers:
        # A failure must not stop the plugin, which reports a missing module on each pod that needs it.
        - name: load-module
          {{- include "ashlar.image" . | nindent 10 }}
          command: [sh, -c, modprobe {{ ternary "nvme-tcp" "nbd" $nvme }} || true]
          securityContext:
            privileged: true
          volumeMounts:
            - name: modules
              mountPath: /lib/modules
              readOnly: true
      {{- end }}
      containers:
        - name: driver
          {{- include "ashlar.container" (list . .Values.node) | nindent 10 }}
          {{- if .Values.topology.enabled }}
          command:
            - sh
            - -ec
            - |
              file=/etc/ashlar/zones/$NODE
              [ ! -e "$file" ] || set -- "$@" "--zone=$(cat "$file")"
              exec "$@"
            - sh
            - ashlar
            - csi
          {{- else }}
          command: [ashlar, csi]
          {{- end }}
          args:
            - --mode=node
            - --endpoint=unix:///csi/csi.sock
            - --ready-file=/tmp/ready
            - --node=$(NODE)
            {{- if $fuse }}
            - --attach=fuse
            - --cgroup-root=/host/cgroup
            {{- end }}
            {{- if $nvme }}
            - --attach=nvme
            {{- if has .Values.node.nvmeAuth (list "dhchap" "tls") }}
            - --nvme-auth={{ .Values.node.nvmeAuth }}
            {{- end }}
            {{- end }}
            {{- with .Values.node.trimEvery }}
            - --trim-every={{ . }}
            {{- end }}
            {{- with .Values.node.maxVolumes }}
            - --max-volumes={{ int . }}
            {{- end }}
            {{- if .Values.topology.enabled }}
            - --topology
            {{- end }}
          env:
            {{- include "ashlar.fieldVariable" (list "NODE" "spec.nodeName") | nindent 12 }}
            {{- with .Values.node.javaOptions }}
            - {name: ASHLAR_JAVA_OPTS, value: {{ quote . }}}
            {{- end }}
          {{- include "ashlar.driverProbe" . | nindent 10 }}
          securityContext:
            privileged: true
          volumeMounts:
            - name: socket
              mountPath: /csi
            - name: kubelet
              mountPath: {{ $kubelet }}
              mountPropagation: Bidirectional
            - name: devices
              mountPath: /dev
            - name: state
              mountPath: /run/ashlar/csi
              mountPropagation: Bidirectional
            {{- if $fuse }}
            - name: cgroups
              mountPath: /host/cgroup
            {{- end }}
            {{- if .Values.topology.enabled }}
            - name: zones
              mountPath: /etc/ashlar/zones
              readOnly: true
            {{- end }}
            {{- if include "ashlar.tlsSecret" . }}
            {{- include "ashlar.tlsMount" . | nindent 12 }}
            {{- end }}
        - name: registrar
          image: {{ .Values.sidecars.images.registrar | quote }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args:
            - --csi-address=/csi/csi.sock
            - --timeout={{ .Values.sidecars.timeout }}
            - --kubelet-registration-path={{ $kubelet }}/plugins/csi.ashlar.io/csi.sock
          resources:
            {{- toYaml .Values.sidecars.resources | nindent 12 }}
          securityContext:
            privileged: true # with SELinux, only a privileged container may use the driver's socket
          volumeMounts:
            - name: socket
              mountPath: /csi
            - name: registration
              mountPath: /registration
      volumes:
        - name: socket
          hostPath:
            path: {{ $kubelet }}/plugins/csi.ashlar.io
            type: DirectoryOrCreate
        - name: registration
          hostPath:
            path: {{ $kubelet }}/plugins_registry
            type: Directory
        - name: kubelet
          hostPath:
            path: {{ $kubelet }}
            type: Directory
        - name: devices
          hostPath:
            path: /dev
            type: Directory
        - name: state
          hostPath:
            path: /run/ashlar/csi
            type: DirectoryOrCreate
        {{- if $fuse }}
        - name: cgroups
          hostPath:
            path: /sys/fs/cgroup
            type: Directory
        {{- end }}
        {{- if .Values.topology.enabled }}
        - name: zones
          configMap:
            name: ashlar-zones
        {{- end }}
        {{- if $modprobe }}
        - name: modules
          hostPath:
            path: /lib/modules
        {{- end }}
        {{- if include "ashlar.tlsSecret" . }}
        {{- include "ashlar.nodeTlsVolume" . | nindent 8 }}
        {{- end }}
