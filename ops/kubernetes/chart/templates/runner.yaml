{{- if include "ashlar.hasRunners" . }}
# The runners make the scheduled backups and pull replicas. They keep no state, and accept connections only for metrics and probes.
apiVersion: v1
kind: Service
metadata:
  {{- include "ashlar.objectMeta" (list . "runner") | nindent 2 }}
spec:
  clusterIP: None
  selector:
    app: ashlar-runner
  ports:
    - {name: metrics, port: 9502}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "ashlar.objectMeta" (list . "runner") | nindent 2 }}
spec:
  replicas: {{ .Values.runner.replicas }}
  selector:
    matchLabels:
      app: ashlar-runner
  template:
    metadata:
      {{- include "ashlar.podMeta" (list . "runner" "runner") | nindent 6 }}
    spec:
      automountServiceAccountToken: false
      {{- include "ashlar.podSettings" (list . .Values.runner) | nindent 6 }}
      {{- include "ashlar.podUser" . | nindent 6 }}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app: ashlar-runner
      containers:
        - name: runner
          {{- include "ashlar.container" (list . .Values.runner (include "ashlar.backupCredentials" (list . false))) | nindent 10 }}
          command: [ashlar, runner]
          args:
            - --metrics=0.0.0.0:9502
          env:
            {{- include "ashlar.metricsTokenVariable" . | nindent 12 }}
            {{- with .Values.runner.javaOptions }}
            - {name: ASHLAR_DAEMON_JAVA_OPTS, value: {{ quote . }}}
            {{- end }}
          ports:
            - {name: metrics, containerPort: 9502}
          {{- include "ashlar.daemonProbes" . | nindent 10 }}
          {{- include "ashlar.unprivileged" . | nindent 10 }}
          volumeMounts:
            {{- if include "ashlar.tlsSecret" . }}
            {{- include "ashlar.tlsMount" . | nindent 12 }}
            {{- end }}
            {{- if (.Values.replication).secretName }}
            - {name: remotes, mountPath: /etc/ashlar/remotes, readOnly: true}
            {{- if .Values.masterKey.secretName }}
            {{- include "ashlar.masterKeyMount" . | nindent 12 }}
            {{- end }}
            {{- end }}
            {{- include "ashlar.backupMounts" . | trim | nindent 12 }}
      volumes:
        {{- if include "ashlar.tlsSecret" . }}
        {{- include "ashlar.tlsVolume" . | nindent 8 }}
        {{- end }}
        {{- if (.Values.replication).secretName }}
        - name: remotes
          secret:
            secretName: {{ .Values.replication.secretName | quote }}
            defaultMode: 288 # 0440
        {{- if .Values.masterKey.secretName }}
        {{- include "ashlar.masterKeyVolume" . | nindent 8 }}
        {{- end }}
        {{- end }}
        {{- include "ashlar.backupVolumes" (list . false) | trim | nindent 8 }}
{{- end }}
