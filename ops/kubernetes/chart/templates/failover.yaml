{{- if (.Values.failover).replicas -}}
# Fences lost nodes, and moves their pods. It is not part of the controller, which may be on such a node.
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "ashlar.objectMeta" (list . "failover") | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: ashlar-failover
rules:
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [get, list]
  - apiGroups: [""]
    resources: [nodes]
    verbs: [get, list, update]
  - apiGroups: [""]
    resources: [nodes/status]
    verbs: [update]
  - apiGroups: [""]
    resources: [pods]
    verbs: [list, delete]
  - apiGroups: [""]
    resources: [persistentvolumeclaims, persistentvolumes]
    verbs: [get]
  - apiGroups: [storage.k8s.io]
    resources: [volumeattachments]
    verbs: [get]
  - apiGroups: [""]
    resources: [events]
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- include "ashlar.objectMeta" (list . "failover") | nindent 2 }}
rules:
  # To remove a node from the clients of an NFS server.
  - apiGroups: [""]
    resources: [configmaps, pods]
    verbs: [get, update]
{{- range $kind := list "ClusterRole" "Role" }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}Binding
metadata:
  name: ashlar-failover
  {{- if eq $kind "Role" }}
  namespace: {{ $.Release.Namespace | quote }}
  {{- end }}
subjects:
  - kind: ServiceAccount
    name: ashlar-failover
    namespace: {{ $.Release.Namespace | quote }}
roleRef:
  kind: {{ $kind }}
  name: ashlar-failover
  apiGroup: rbac.authorization.k8s.io
{{- end }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "ashlar.objectMeta" (list . "failover") | nindent 2 }}
spec:
  replicas: {{ .Values.failover.replicas }}
  strategy:
    rollingUpdate: {maxSurge: 0, maxUnavailable: 1}
  selector:
    matchLabels:
      app: ashlar-failover
  template:
    metadata:
      {{- include "ashlar.podMeta" (list . "failover" "failover") | nindent 6 }}
    spec:
      serviceAccountName: ashlar-failover
      {{- include "ashlar.podSettings" (list . .Values.failover) | nindent 6 }}
      {{- include "ashlar.podUser" . | nindent 6 }}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: DoNotSchedule
          nodeTaintsPolicy: Honor
          matchLabelKeys: [pod-template-hash]
          labelSelector:
            matchLabels:
              app: ashlar-failover
      containers:
        - name: failover
          {{- include "ashlar.container" (list . .Values.failover) | nindent 10 }}
          command: [ashlar, csi-failover]
          args:
            - --service-account=/var/run/secrets/kubernetes.io/serviceaccount
            - --max-lost-percent={{ .Values.failover.maxLostPercent }}
            - --ready-file=/tmp/ready
          {{- with .Values.failover.javaOptions }}
          env:
            - {name: ASHLAR_JAVA_OPTS, value: {{ quote . }}}
          {{- end }}
          {{- include "ashlar.driverProbe" . | nindent 10 }}
          {{- include "ashlar.unprivileged" . | nindent 10 }}
          {{- if include "ashlar.tlsSecret" . }}
          volumeMounts:
            {{- include "ashlar.tlsMount" . | nindent 12 }}
      volumes:
        {{- include "ashlar.tlsVolume" . | nindent 8 }}
          {{- end }}
{{- end }}
