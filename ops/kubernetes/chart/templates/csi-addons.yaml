{{- if (.Values.replication).csiAddons }}
# The sidecar fails every replication call unless it can read the Secret that the class names. Ashlar needs nothing from it.
apiVersion: v1
kind: Secret
metadata:
  {{- include "ashlar.objectMeta" (list . "csi-addons") | nindent 2 }}
type: Opaque
{{- end }}
