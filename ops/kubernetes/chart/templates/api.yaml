{{- /* 'helm upgrade --reuse-values' from an earlier chart has no 'api'. */}}
{{- if (.Values.api).enabled }}
{{- $api := .Values.api }}
# The management API and the console. Instances keep no state, so the Service may choose any of them.
apiVersion: v1
kind: Service
metadata:
  {{- include "ashlar.objectMeta" (list . "api") | nindent 2 }}
spec:
  type: {{ $api.serviceType }}
  selector:
    app: ashlar-api
  ports:
    - {name: https, port: 10881, targetPort: https}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "ashlar.objectMeta" (list . "api") | nindent 2 }}
spec:
  replicas: {{ $api.replicas }}
  selector:
    matchLabels:
      app: ashlar-api
  template:
    metadata:
      {{- include "ashlar.podMeta" (list . "api" "api") | nindent 6 }}
    spec:
      automountServiceAccountToken: false
      {{- include "ashlar.podSettings" (list . $api) | nindent 6 }}
      {{- include "ashlar.podUser" . | nindent 6 }}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app: ashlar-api
      containers:
        - name: api
          {{- include "ashlar.container" (list . $api) | nindent 10 }}
          command: [ashlar, api]
          args:
            - --listen=0.0.0.0:10881
            - --https-certificate=/etc/ashlar/https/tls.crt
            - --https-key=/etc/ashlar/https/tls.key
            - --metrics=0.0.0.0:9503
            {{- if .Values.masterKey.secretName }}
            - --master-key=/etc/ashlar/keys/master.keys
            {{- end }}
            {{- range $name, $location := $api.backupStores }}
            - {{ printf "--backup-store=%s=%s" $name $location | quote }}
            {{- end }}
            {{- if $api.backupKeySecretName }}
            - --backup-key=/etc/ashlar/backup/backup.key
            {{- end }}
          env:
            {{- include "ashlar.metricsTokenVariable" . | nindent 12 }}
            {{- with $api.javaOptions }}
            - {name: ASHLAR_DAEMON_JAVA_OPTS, value: {{ quote . }}}
            {{- end }}
            {{- with $api.env }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            - {name: https, containerPort: 10881}
            - {name: metrics, containerPort: 9503}
          startupProbe:
            httpGet: {path: /healthz, port: https, scheme: HTTPS}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 150
          livenessProbe:
            httpGet: {path: /healthz, port: https, scheme: HTTPS}
            periodSeconds: 20
            timeoutSeconds: 10
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /healthz, port: https, scheme: HTTPS}
            periodSeconds: 5
            timeoutSeconds: 5
          {{- include "ashlar.unprivileged" . | nindent 10 }}
          volumeMounts:
            - name: https
              mountPath: /etc/ashlar/https
              readOnly: true
            {{- if include "ashlar.tlsSecret" . }}
            {{- include "ashlar.tlsMount" . | nindent 12 }}
            {{- end }}
            {{- if .Values.masterKey.secretName }}
            {{- include "ashlar.masterKeyMount" . | nindent 12 }}
            {{- end }}
            {{- if $api.backupKeySecretName }}
            - name: backup-key
              mountPath: /etc/ashlar/backup
              readOnly: true
            {{- end }}
      volumes:
        - name: https
          secret:
            secretName: {{ $api.secretName | quote }}
            defaultMode: 288 # 0440
            items:
              - {key: tls.crt, path: tls.crt}
              - {key: tls.key, path: tls.key}
        {{- if include "ashlar.tlsSecret" . }}
        {{- include "ashlar.tlsVolume" . | nindent 8 }}
        {{- end }}
        {{- if .Values.masterKey.secretName }}
        {{- include "ashlar.masterKeyVolume" . | nindent 8 }}
        {{- end }}
        {{- if $api.backupKeySecretName }}
        - name: backup-key
          secret:
            secretName: {{ $api.backupKeySecretName | quote }}
            defaultMode: 288 # 0440
            items:
              - {key: backup.key, path: backup.key}
        {{- end }}
{{- end }}
