{{- if (.Values.share).enabled -}}
# The pod template of the NFS servers, which the controller starts for ReadWriteMany file systems.
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "ashlar.objectMeta" (list . "share") | nindent 2 }}
data:
  pod.json: |
    {{- include "ashlar.sharePod" . | fromYaml | toPrettyJson | nindent 4 }}
{{- else if .Values.share }}
  {{- /* Without its NFS servers, the controller would fence one when it detaches a client from that node. */}}
  {{- range (lookup "v1" "ConfigMap" .Release.Namespace "").items }}
    {{- if dig "labels" "csi.ashlar.io/share" "" .metadata }}
      {{- fail (printf "share.enabled cannot be false while the NFS server %s runs: stop the pods that use ReadWriteMany file systems first, and delete any lost node that had one" .metadata.name) }}
    {{- end }}
  {{- end }}
{{- end }}
