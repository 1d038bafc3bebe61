{{/*
The pod template of the NFS servers. The controller adds the volumes 'data' and 'share'. The pod has no credentials.
Ganesha needs the capabilities to act as each client's user, and to open files by their handles.
The default seccomp profile of containerd 1.6 forbids name_to_handle_at.
*/}}
{{- define "ashlar.sharePod" -}}
metadata:
  labels:
    {{- include "ashlar.labels" "share" | nindent 4 }}
  {{- with .Values.share.podAnnotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  automountServiceAccountToken: false
  {{- $nodes := merge dict (.Values.share.nodeSelector | default dict) (.Values.node.nodeSelector | default dict) }}
  {{- include "ashlar.podSettings" (list . (merge (dict "nodeSelector" $nodes) .Values.share)) | nindent 2 }}
  securityContext:
    runAsUser: 0
    runAsGroup: 0
    seccompProfile:
      type: Unconfined
  containers:
    - name: nfs
      {{- include "ashlar.image" . | nindent 6 }}
      command: [ashlar, csi-share]
      args: [--mount=/data, --share=/etc/ashlar/share/share.json]
      {{- with .Values.share.javaOptions }}
      env:
        - {name: ASHLAR_JAVA_OPTS, value: {{ quote . }}}
      {{- end }}
      terminationMessagePolicy: FallbackToLogsOnError
      resources:
        {{- toYaml .Values.share.resources | nindent 8 }}
      ports:
        - {name: nfs, containerPort: 2049}
        - {name: status, containerPort: 2050}
      startupProbe:
        tcpSocket: {port: status}
        periodSeconds: 2
        failureThreshold: 300
      securityContext:
        allowPrivilegeEscalation: false
        capabilities:
          drop: [ALL]
          add: [CHOWN, DAC_OVERRIDE, DAC_READ_SEARCH, FOWNER, FSETID, SETGID, SETUID]
      volumeMounts:
        - {name: data, mountPath: /data}
        - {name: share, mountPath: /etc/ashlar/share, readOnly: true}
{{- end }}
