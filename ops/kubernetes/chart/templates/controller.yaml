{{- $backup := (.Values.backup).store }}
{{- $share := (.Values.share).enabled -}}
# The controller plugin, one per cluster: the driver and the standard CSI sidecars that call it.
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "ashlar.objectMeta" (list . "controller") | nindent 2 }}
spec:
  replicas: 1
  strategy:
    type: Recreate
  selector:
    matchLabels:
      app: ashlar-controller
  template:
    metadata:
      {{- include "ashlar.podMeta" (list . "controller" "driver") | nindent 6 }}
        {{- if $share }}
        checksum/share: {{ include "ashlar.sharePod" . | sha256sum | quote }}
        {{- end }}
    spec:
      serviceAccountName: ashlar-controller
      {{- include "ashlar.podSettings" (list . .Values.controller) | nindent 6 }}
      {{- include "ashlar.podUser" . | nindent 6 }}
      containers:
        - name: driver
          {{- include "ashlar.container" (list . .Values.controller (include "ashlar.backupCredentials" (list . true))) | nindent 10 }}
          command: [ashlar, csi]
          args:
            - --mode=controller
            - --endpoint=unix:///csi/csi.sock
            - --ready-file=/tmp/ready
            - --service-account=/var/run/secrets/kubernetes.io/serviceaccount
            {{- if $share }}
            - --share-template=/etc/ashlar/share/pod.json
            {{- if include "ashlar.sharesAreTrusted" . }}
            - --trusted-network
            {{- end }}
            {{- end }}
            {{- if $backup }}
            {{- include "ashlar.backupArguments" . | nindent 12 }}
            {{- end }}
            {{- if .Values.topology.enabled }}
            - --topology
            {{- end }}
            {{- if .Values.masterKey.secretName }}
            - --master-key=/etc/ashlar/keys/master.keys
            {{- end }}
          {{- with .Values.controller.javaOptions }}
          env:
            - {name: ASHLAR_JAVA_OPTS, value: {{ quote . }}}
          {{- end }}
          {{- include "ashlar.driverProbe" . | nindent 10 }}
          {{- include "ashlar.unprivileged" . | nindent 10 }}
          volumeMounts:
            - name: socket
              mountPath: /csi
            {{- if $share }}
            - name: share
              mountPath: /etc/ashlar/share
              readOnly: true
            {{- end }}
            {{- if include "ashlar.tlsSecret" . }}
            {{- include "ashlar.tlsMount" . | nindent 12 }}
            {{- end }}
            {{- if .Values.masterKey.secretName }}
            {{- include "ashlar.masterKeyMount" . | nindent 12 }}
            {{- end }}
            {{- with include "ashlar.backupMounts" . | trim }}
            {{- nindent 12 . }}
            {{- end }}
        {{- $elected := list "--leader-election" }}
        {{- $provisioner := concat $elected (list "--default-fstype=ext4" "--extra-create-metadata") }}
        {{- if $backup }}
        {{- /* A restored claim is bound at the next retry, which by default may take 5 minutes. */}}
        {{- $provisioner = append $provisioner "--retry-interval-max=30s" }}
        {{- end }}
        {{- if .Values.storageCapacity.enabled }}
        {{- $provisioner = concat $provisioner (list "--enable-capacity" "--capacity-ownerref-level=2") }}
        {{- end }}
        {{- include "ashlar.sidecar" (list . "provisioner" $provisioner) | nindent 8 }}
          {{- if .Values.storageCapacity.enabled }}
          env:
            {{- include "ashlar.fieldVariable" (list "POD_NAME" "metadata.name") | nindent 12 }}
            {{- include "ashlar.fieldVariable" (list "NAMESPACE" "metadata.namespace") | nindent 12 }}
          {{- end }}
        {{- include "ashlar.sidecar" (list . "attacher" $elected) | nindent 8 }}
        {{- /* Volumes grow while in use, so the resizer need not watch all pods. */}}
        {{- include "ashlar.sidecar" (list . "resizer" (append $elected "--handle-volume-inuse-error=false")) | nindent 8 }}
        {{- if .Capabilities.APIVersions.Has "snapshot.storage.k8s.io/v1/VolumeSnapshotClass" }}
        {{- $snapshotter := $elected }}
        {{- /* Without this version of the group CRDs, the feature gate would stop all snapshots. */}}
        {{- if .Capabilities.APIVersions.Has "groupsnapshot.storage.k8s.io/v1/VolumeGroupSnapshotClass" }}
        {{- $snapshotter = append $elected "--feature-gates=CSIVolumeGroupSnapshot=true" }}
        {{- end }}
        {{- include "ashlar.sidecar" (list . "snapshotter" $snapshotter) | nindent 8 }}
        {{- end }}
        {{- if (.Values.replication).csiAddons }}
        - name: csi-addons
          image: {{ required "replication.csiAddons needs sidecars.images.csiAddons" .Values.sidecars.images.csiAddons | quote }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args:
            - --csi-addons-address=/csi/csi.sock
            - --controller-port=9070
            - --node-id=$(NODE)
            - --namespace=$(NAMESPACE)
            - --pod=$(POD)
            - --pod-uid=$(POD_UID)
          env:
            {{- range $name, $field := dict "NODE" "spec.nodeName" "NAMESPACE" "metadata.namespace" "POD" "metadata.name" "POD_UID" "metadata.uid" }}
            {{- include "ashlar.fieldVariable" (list $name $field) | nindent 12 }}
            {{- end }}
          resources:
            {{- toYaml .Values.sidecars.resources | nindent 12 }}
          {{- include "ashlar.unprivileged" . | nindent 10 }}
          volumeMounts:
            - name: socket
              mountPath: /csi
        {{- end }}
        {{- if .Values.healthMonitor.enabled }}
        {{- include "ashlar.sidecar" (list . "healthMonitor" $elected) | nindent 8 }}
        {{- end }}
        {{- if .Values.snapshotMetadata.enabled }}
        {{- $flags := list "--port=50051" "--tls-cert=/tls/tls.crt" "--tls-key=/tls/tls.key" }}
        {{- include "ashlar.sidecar" (list . "snapshotMetadata" $flags) | nindent 8 }}
            - name: snapshot-metadata-tls
              mountPath: /tls
              readOnly: true
        {{- end }}
      volumes:
        - name: socket
          emptyDir: {}
        {{- if $share }}
        - name: share
          configMap:
            name: ashlar-share
        {{- end }}
        {{- with include "ashlar.backupVolumes" (list . true) | trim }}
        {{- nindent 8 . }}
        {{- end }}
        {{- if include "ashlar.tlsSecret" . }}
        {{- include "ashlar.tlsVolume" . | nindent 8 }}
        {{- end }}
        {{- if .Values.masterKey.secretName }}
        {{- include "ashlar.masterKeyVolume" . | nindent 8 }}
        {{- end }}
        {{- if .Values.snapshotMetadata.enabled }}
        - name: snapshot-metadata-tls
          secret:
            secretName: {{ .Values.snapshotMetadata.secretName | quote }}
            defaultMode: 288 # 0440
        {{- end }}
